package server

import (
	"encoding/json"
	"math/rand"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	"k8s.io/apimachinery/pkg/api/meta"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"proa.dev/proa/apis"
	"proa.dev/proa/apis/kind"
)

// TestFieldTypes has ten thousand random writes to all kinds, in turn by three managers: their
// managed fields are, byte by byte, those that the library's own structure of fields gives.
func TestFieldTypes(t *testing.T) {
	const writes = 10000
	scheme, err := NewScheme(apis.Groups())
	if err != nil {
		t.Fatal(err)
	}
	codecs := NewCodecs(scheme)
	external, err := externalScheme()
	if err != nil {
		t.Fatal(err)
	}
	c := genericapiserver.NewConfig(codecs)
	setOpenAPI(c, openapinamer.NewDefinitionNamer(external, extensionsScheme(), aggregatorScheme()))
	kinds := comparedKinds(scheme)
	ours, err := stableFieldTypes()
	if err != nil {
		t.Fatal(err)
	}
	library, err := newFieldTypes(c.OpenAPIV3Config, func() (out []runtime.Object, err error) {
		for _, d := range kinds {
			out = append(out, d.New())
		}
		return out, nil
	}).library()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range kinds {
		t.Run(d.GVK.GroupKind().String(), func(t *testing.T) {
			t.Parallel()
			f := fuzzer.FuzzerFor(metafuzzer.Funcs, rand.NewSource(1), codecs)
			f.NilChance(0.3).NumElements(0, 3).MaxDepth(12)
			manager := func(types managedfields.TypeConverter) *managedfields.FieldManager {
				m, err := managedfields.NewDefaultFieldManager(types, runtime.UnsafeObjectConvertor(scheme), scheme, scheme, d.GVK, d.GVK.GroupVersion(), "", nil)
				if err != nil {
					t.Fatal(err)
				}
				return m
			}
			one, other := manager(library), manager(ours)
			live, compared := d.New(), 0
			for i := range writes / len(kinds) {
				next := d.New()
				f.Fill(next)
				scheme.Default(next)
				if m, err := meta.Accessor(next); err == nil {
					m.SetManagedFields(nil)
				}
				by := []string{"a", "b", "c"}[i%3]
				want, err := one.Update(live.DeepCopyObject(), next.DeepCopyObject(), by)
				if err != nil {
					continue // no valid object
				}
				got, err := other.Update(live.DeepCopyObject(), next.DeepCopyObject(), by)
				if err != nil {
					t.Fatal(err)
				}
				if a, b := fieldsOf(t, want), fieldsOf(t, got); a != b {
					t.Fatalf("write %d: the library has\n%s\nwe have\n%s", i, a, b)
				}
				live = want
				compared++
			}
			if compared == 0 {
				t.Error("no write was compared")
			}
		})
	}
}

// comparedKinds are the stable ones that are stored.
func comparedKinds(scheme *runtime.Scheme) (kinds []kind.Description) {
	for _, k := range apis.Kinds() {
		d := k.Description()
		if !d.Stored || preview(d.GVK.Version) {
			continue
		}
		// Those of another version are kept as objects of the first, as which they are compared.
		if own, _, err := scheme.ObjectKinds(d.New()); err == nil && slices.Contains(own, d.GVK) {
			kinds = append(kinds, d)
		}
	}
	return kinds
}

// fieldsOf are an object's managed fields without their times.
func fieldsOf(t *testing.T, o runtime.Object) string {
	m, err := meta.Accessor(o)
	if err != nil {
		t.Fatal(err)
	}
	all := m.GetManagedFields()
	for i := range all {
		all[i].Time = nil
	}
	text, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
