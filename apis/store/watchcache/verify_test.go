package watchcache

import (
	"testing"

	"k8s.io/apiserver/pkg/apis/example"
)

// TestVerify finds an object that somebody has changed.
func TestVerify(t *testing.T) {
	r := newRig(t)
	r.put(t, "a", "1", "x")
	if err := r.table.cache.CatchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	i := r.table.current.Load().any(0)
	if same, err := r.table.same(t.Context(), i); err != nil || !same {
		t.Fatalf("what nobody has touched: %t, %v", same, err)
	}
	i.object.(*example.Pod).Spec.NodeName = "y"
	if same, err := r.table.same(t.Context(), i); err != nil || same {
		t.Fatalf("what somebody has changed: %t, %v", same, err)
	}
}

// TestChecker finds an object that the cache has lost.
func TestChecker(t *testing.T) {
	r := newRig(t)
	r.put(t, "a", "1", "x")
	rev := r.write(t.Context(), t)
	if err := r.differs(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.table.apply(revision{uint64(rev), []change{{key: "/pods/a/1"}}})
	if r.differs(t.Context()) == nil {
		t.Fatal("the loss is not noticed")
	}
}
