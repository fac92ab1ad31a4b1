package server

import (
	"encoding/json"
	"math/rand"
	"reflect"
	"testing"
	"time"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/utils/clock"

	"proa.dev/proa/apis"
	"proa.dev/proa/apis/server/fieldcache"
)

// asked counts how often the library is.
type asked struct {
	*managedfields.FieldManager
	times int
}

func (a *asked) Update(live, next runtime.Object, by string) (runtime.Object, error) {
	a.times++
	return a.FieldManager.Update(live, next, by)
}

func (a *asked) UpdateNoErrors(live, next runtime.Object, by string) runtime.Object {
	a.times++
	return a.FieldManager.UpdateNoErrors(live, next, by)
}

// TestFieldCache has random writes to all kinds, many of them to the same place of the same
// object, so that they are nearly the same case. More than ten thousand are answered from memory,
// and all, byte by byte, as the library answers.
func TestFieldCache(t *testing.T) {
	scheme, err := NewScheme(apis.Groups())
	if err != nil {
		t.Fatal(err)
	}
	types, err := stableFieldTypes()
	if err != nil {
		t.Fatal(err)
	}
	cache, random, remembered := fieldcache.New(clock.RealClock{}), rand.New(rand.NewSource(1)), 0
	for _, d := range comparedKinds(scheme) {
		library, err := managedfields.NewDefaultFieldManager(types, runtime.UnsafeObjectConvertor(scheme), scheme, scheme, d.GVK, d.GVK.GroupVersion(), "", nil)
		if err != nil {
			t.Fatal(err)
		}
		behind := &asked{FieldManager: library}
		ours, live := cache.Manager(behind, d.GVK, scheme, types), d.New()
		for range 60 {
			place, by := random.Int63n(20), []string{"a", "b", "c"}[random.Intn(3)]
			var want runtime.Object
			for try := range 12 {
				was := live.DeepCopyObject()
				if try%2 == 0 { // as admission or a strategy changes what nobody manages
					alter(reflect.ValueOf(was).Elem(), rand.New(rand.NewSource(place)), random)
				}
				entries := was.(metav1.Object).GetManagedFields()
				for i := range entries {
					entries[i].Time = new(metav1.Unix(random.Int63n(3)+1, 0))
				}
				next, before := was.DeepCopyObject(), behind.times
				alter(reflect.ValueOf(next).Elem(), rand.New(rand.NewSource(place)), random)
				want = library.UpdateNoErrors(was.DeepCopyObject(), next.DeepCopyObject(), by)
				got := ours.Update(was.DeepCopyObject(), next, by)
				if !apiequality.Semantic.DeepEqual(atOneTime(want), atOneTime(got)) {
					text, _ := json.Marshal([]any{was, want, got})
					t.Fatalf("%s: before, by the library, and by the cache: %s", d.GVK, text)
				}
				if behind.times == before {
					remembered++
				}
			}
			live = want
		}
	}
	if remembered < 10000 {
		t.Errorf("only %d writes were answered from memory", remembered)
	}
}

// atOneTime gives the entries of today the same time.
func atOneTime(o runtime.Object) runtime.Object {
	entries := o.(metav1.Object).GetManagedFields()
	for i, e := range entries {
		if e.Time.Year() > 1970 {
			entries[i].Time = new(metav1.Unix(100, 0))
		}
	}
	return o
}

// alter changes one thing in a value, with few values to choose from. place chooses fields, and
// random all else.
func alter(v reflect.Value, place, random *rand.Rand) {
	n := random.Intn(3)
	switch p := v.Addr().Interface().(type) {
	case *metav1.TypeMeta, *[]metav1.ManagedFieldsEntry:
	case *metav1.Time:
		p.Time = []time.Time{{}, time.Unix(1, 0), time.Unix(1, 5000), time.Unix(2, 0)}[random.Intn(4)]
	case *metav1.MicroTime:
		p.Time = []time.Time{{}, time.Unix(1, 0), time.Unix(1, 5000), time.Unix(1, 5)}[random.Intn(4)]
	case *resource.Quantity:
		*p = resource.MustParse([]string{"0", "1", "1000m"}[n])
	case *intstr.IntOrString:
		*p = []intstr.IntOrString{{}, intstr.FromInt32(1), intstr.FromString("1")}[n]
	case *runtime.RawExtension:
		p.Raw = [][]byte{nil, []byte(`{"a":1}`), []byte(`{"b":1}`)}[n]
	case *[]byte:
		*p = [][]byte{nil, {}, {1}, {2}}[random.Intn(4)]
	default:
		alterByKind(v, place, random)
	}
}

func alterByKind(v reflect.Value, place, random *rand.Rand) {
	n, word := random.Intn(8), []string{"", "x", "y"}[random.Intn(3)]
	switch kind := v.Kind(); {
	case kind == reflect.Struct && v.NumField() > 0:
		if v.Field(0).Kind() == reflect.String && v.Field(0).IsZero() && n > 0 {
			v.Field(0).SetString(word + "z") // mostly what an element of a list is known by
		}
		alter(v.Field(place.Intn(v.NumField())), place, random)
	case kind == reflect.String:
		v.SetString(word)
	case kind == reflect.Bool:
		v.SetBool(n%2 == 0)
	case v.CanInt():
		v.SetInt(int64(n % 3))
	case n == 0:
		v.SetZero()
	case kind == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		alter(v.Elem(), place, random)
	case kind == reflect.Slice && n == 1 && v.Len() > 0:
		v.Set(v.Slice(1, v.Len()))
	case kind == reflect.Slice:
		i := min(random.Intn(3), v.Len())
		if i == v.Len() {
			v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
		}
		alter(v.Index(i), place, random)
	case kind == reflect.Map:
		if v.IsNil() {
			v.Set(reflect.MakeMap(v.Type()))
		}
		var value reflect.Value // none deletes
		if n > 2 {
			value = reflect.New(v.Type().Elem()).Elem()
			alter(value, place, random)
		}
		v.SetMapIndex(reflect.ValueOf(word).Convert(v.Type().Key()), value)
	}
}
