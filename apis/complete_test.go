package apis

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/kubernetes/scheme"

	"proa.dev/proa/apis/kind"
)

// TestComplete knows of every kind of k8s.io/api whether it is served: those that are not are in
// testdata/unserved.txt, with the reason.
func TestComplete(t *testing.T) {
	served := map[string]bool{}
	for _, k := range kind.All(Groups()) {
		gvk := k.Description().GVK
		served[gvk.GroupVersion().String()+" "+gvk.Kind] = true
	}
	data, err := os.ReadFile("testdata/unserved.txt")
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{}
	for line := range strings.Lines(string(data)) {
		if name, _, ok := strings.Cut(line, ":"); ok && !strings.HasPrefix(line, "#") {
			known[name] = true
		}
	}
	all := map[string]bool{}
	for gvk, t := range scheme.Scheme.AllKnownTypes() {
		if _, object := t.FieldByName("ObjectMeta"); object {
			all[gvk.GroupVersion().String()+" "+gvk.Kind] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if served[name] == known[name] {
			t.Errorf("%s: served: %t, in testdata/unserved.txt: %t", name, served[name], known[name])
		}
	}
	for name := range known {
		if !all[name] {
			t.Errorf("testdata/unserved.txt: there is no %s", name)
		}
	}
}
