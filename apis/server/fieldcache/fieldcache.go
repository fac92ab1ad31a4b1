// Package fieldcache remembers managed fields (KEP-555). What they are after a write follows from
// what they were, who writes, and which fields the write touches; and controllers touch the same
// ones thousands of times. The library works out each such case once.
package fieldcache

import (
	"cmp"
	"crypto/sha256"
	"reflect"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

const (
	// casesMax is how many cases are remembered, caseMax how long the description of one may be, in
	// bytes: what is remembered of it is about as long.
	casesMax, caseMax = 512, 8 << 10
	// managersMax is from how many entries on the library merges the oldest ones.
	managersMax = 10
)

// Library works managed fields out: a managedfields.FieldManager.
type Library interface {
	Update(live, next runtime.Object, manager string) (runtime.Object, error)
	UpdateNoErrors(live, next runtime.Object, manager string) runtime.Object
}

// Cache has the cases of all kinds.
type Cache struct {
	clock   clock.PassiveClock
	cases   *lru.Cache // key to []outcome
	changes sync.Pool
}

type key struct {
	of     *Manager
	digest [sha256.Size]byte
}

// outcome is an entry after a write.
type outcome struct {
	metav1.ManagedFieldsEntry
	// timeOf is the entry of before whose time it has; -1 for the time of the write.
	timeOf int
}

// New is an empty cache.
func New(c clock.PassiveClock) *Cache {
	return &Cache{clock: c, cases: lru.New(casesMax), changes: sync.Pool{New: func() any { return &change{} }}}
}

// Manager keeps the managed fields of one resource or subresource.
type Manager struct {
	cache   *Cache
	library Library
	scheme  *runtime.Scheme
	version schema.GroupVersion
	form    func() *form
}

// Manager stands in for the library's of a kind, which was made with the same scheme and types.
func (c *Cache) Manager(library Library, kind schema.GroupVersionKind, scheme *runtime.Scheme, types managedfields.TypeConverter) *Manager {
	return &Manager{c, library, scheme, kind.GroupVersion(), sync.OnceValue(func() *form {
		o, err := scheme.New(kind)
		if err != nil {
			return &form{}
		}
		o.GetObjectKind().SetGroupVersionKind(kind)
		t, err := types.ObjectToTyped(o, typed.AllowDuplicates)
		if err != nil {
			return &form{}
		}
		return formOf(reflect.TypeOf(o).Elem(), t.Schema(), t.TypeRef())
	})}
}

// Update gives next, which a manager writes in the place of live, its managed fields, as the
// library's UpdateNoErrors does. It may change next, and the kind that live says it is.
func (m *Manager) Update(live, next runtime.Object, manager string) runtime.Object {
	k, ok := m.caseOf(live, next, manager)
	if !ok {
		return m.library.UpdateNoErrors(live, next, manager)
	}
	before := live.(metav1.Object).GetManagedFields()
	if known, ok := m.cache.cases.Get(k); ok {
		next.(metav1.Object).SetManagedFields(entries(known.([]outcome), before, metav1.NewTime(m.cache.clock.Now().UTC())))
		return next
	}
	out, err := m.library.Update(live, next, manager)
	if err != nil {
		return m.library.UpdateNoErrors(live, next, manager) // which knows what to do then
	}
	m.cache.cases.Add(k, outcomes(before, out.(metav1.Object).GetManagedFields()))
	return out
}

// caseOf is all on which the outcome of a write depends; false if that is not known.
func (m *Manager) caseOf(live, next runtime.Object, manager string) (key, bool) {
	was, ok := live.(metav1.Object)
	is, also := next.(metav1.Object)
	if !ok || !also {
		return key{}, false
	}
	before, given := was.GetManagedFields(), is.GetManagedFields()
	if len(before) >= managersMax || given != nil && (len(given) == 0 || !Equal(before, given)) {
		return key{}, false
	}
	c := m.cache.changes.Get().(*change)
	defer m.cache.changes.Put(c)
	*c = change{text: c.text[:0]}
	c.word(manager)
	c.fact(was.GetUID() == "")
	c.number(len(before))
	for i, e := range before {
		// For entries of another version the objects are compared in that one.
		c.vague = c.vague || e.APIVersion != m.version.String() || e.FieldsV1 == nil || slices.IndexFunc(before, sameManager(e)) != i
		for _, s := range []string{e.Manager, string(e.Operation), e.Subresource, e.FieldsType} {
			c.word(s)
		}
		raw := e.FieldsV1.GetRawBytes()
		c.number(len(raw))
		c.text = append(c.text, raw...)
	}
	a, errLive := m.scheme.UnsafeConvertToVersion(live, m.version)
	b, errNext := m.scheme.UnsafeConvertToVersion(next, m.version)
	if errLive != nil || errNext != nil {
		return key{}, false
	}
	c.part(len(c.text), m.form(), reflect.ValueOf(a).Elem(), reflect.ValueOf(b).Elem())
	return key{m, sha256.Sum256(c.text)}, !c.vague && len(c.text) <= caseMax
}

// Equal tells whether managed fields are the same, times included.
func Equal(a, b []metav1.ManagedFieldsEntry) bool {
	return slices.EqualFunc(a, b, func(a, b metav1.ManagedFieldsEntry) bool {
		return sameManager(a)(b) && a.APIVersion == b.APIVersion && a.FieldsType == b.FieldsType && a.Time.Equal(b.Time) &&
			(a.FieldsV1 == b.FieldsV1 || a.FieldsV1 != nil && b.FieldsV1 != nil && a.FieldsV1.Equal(*b.FieldsV1))
	})
}

func sameManager(a metav1.ManagedFieldsEntry) func(metav1.ManagedFieldsEntry) bool {
	return func(b metav1.ManagedFieldsEntry) bool {
		return a.Manager == b.Manager && a.Operation == b.Operation && a.Subresource == b.Subresource
	}
}

// outcomes is what to remember of the library's answer.
func outcomes(before, after []metav1.ManagedFieldsEntry) (out []outcome) {
	for _, e := range after {
		i := slices.IndexFunc(before, sameManager(e))
		if i >= 0 && !before[i].Time.Equal(e.Time) {
			i = -1
		}
		out = append(out, outcome{*e.DeepCopy(), i})
	}
	return out
}

// entries are remembered ones with the times of this write, in the library's order.
func entries(known []outcome, before []metav1.ManagedFieldsEntry, now metav1.Time) (out []metav1.ManagedFieldsEntry) {
	for _, o := range known {
		o.FieldsV1, o.Time = o.FieldsV1.DeepCopy(), &now
		if o.timeOf >= 0 {
			o.Time = before[o.timeOf].Time.DeepCopy()
		}
		out = append(out, o.ManagedFieldsEntry)
	}
	seconds := func(t *metav1.Time) int64 {
		if t == nil {
			return 0
		}
		return t.Unix()
	}
	slices.SortFunc(out, func(a, b metav1.ManagedFieldsEntry) int {
		return cmp.Or(cmp.Compare(a.Operation, b.Operation), cmp.Compare(seconds(a.Time), seconds(b.Time)),
			cmp.Compare(a.Manager, b.Manager), cmp.Compare(a.Subresource, b.Subresource))
	})
	return out
}
