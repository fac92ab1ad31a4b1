package decisions

import (
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

var (
	seeds = flag.Int("seeds", 2000, "how many clusters to make up; ten pods are placed on each")
	seed  = flag.Uint64("seed", 0, "ask about this cluster only")
)

// TestDecisions places made-up pods one after another, and compares every decision.
func TestDecisions(t *testing.T) {
	theirs, err := newUpstream(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	first, last, failed := uint64(1), uint64(*seeds), 0
	if *seed != 0 {
		first, last = *seed, *seed
	}
	for s := first; s <= last; s++ {
		if text := compare(t, theirs, s); text != "" {
			t.Errorf("seed %d: %s", s, text)
			if failed++; failed == 20 {
				t.Fatal("no more are looked at")
			}
		}
	}
}

// compare places ten pods on one cluster; the text says where the two disagreed first.
func compare(t *testing.T, theirs *upstream, seed uint64) string {
	d := newDice(seed)
	w := &world{namespaces: d.namespaces()}
	for i := range 1 + d.IntN(pick(d, 3, 8, 30)) {
		w.nodes = append(w.nodes, d.node(i))
	}
	for i := range d.IntN(3) {
		w.services = append(w.services, d.service(fmt.Sprintf("s%d", i)))
	}
	for i := range d.IntN(3) {
		w.budgets = append(w.budgets, d.budget(fmt.Sprintf("b%d", i)))
	}
	if seed%4 == 0 {
		w.storage = d.storage(w.nodes)
	}
	for i := range d.IntN(3 * len(w.nodes)) {
		p := d.mount(w, d.pod(fmt.Sprintf("there-%d", i)))
		p.Spec.NodeName = pick(d, w.nodes...).Name
		if slices.ContainsFunc(w.pods, func(o *corev1.Pod) bool { return o.Spec.NodeName == p.Spec.NodeName && hasPorts(o) }) {
			dropPorts(p) // no two pods of a node have the same
		}
		if w.taken(p) {
			p.Spec.Volumes = nil
		}
		if d.one(10) {
			p.DeletionTimestamp = &p.CreationTimestamp
		}
		w.pods = append(w.pods, p)
	}
	if err := theirs.load(w); err != nil {
		t.Fatal(err)
	}
	mine := newOurs(w)
	for i := range 10 {
		if i > 0 {
			change(d, w, mine)
		}
		pod := d.mount(w, d.pod(fmt.Sprintf("new-%d", i)))
		want, err := theirs.decide(t.Context(), w, pod)
		if err != nil {
			t.Fatalf("seed %d: upstream: %v", seed, err)
		}
		got, chosen, err := mine.decide(w, pod)
		if err != nil {
			return fmt.Sprintf("pod %d: %v\n%s", i, err, show(w, pod))
		}
		if miscounted(w, pod) {
			got, want = got.withoutPreemption(), want.withoutPreemption()
		}
		if diff := got.diff(want); len(diff) > 0 {
			return fmt.Sprintf("pod %d:\n  %s\n%s", i, strings.Join(diff, "\n  "), show(w, pod))
		}
		if got.message == "" {
			pod.Spec.NodeName = chosen.Node
			w.pods = append(w.pods, pod)
			mine.place(pod)
		}
	}
	return ""
}

// change has something happen between two pods: what the engine remembers of the last must follow.
func change(d dice, w *world, mine *ours) {
	switch d.IntN(8) {
	case 0:
		if len(w.pods) > 0 {
			k := d.IntN(len(w.pods))
			mine.cluster.RemovePod(w.pods[k].UID)
			w.pods = slices.Delete(w.pods, k, k+1)
		}
	case 1:
		k := d.IntN(len(w.nodes))
		now := d.node(k)
		now.Name, now.UID = w.nodes[k].Name, w.nodes[k].UID
		w.nodes[k] = now
		mine.cluster.SetNode(now)
	case 2:
		n := d.node(100 + d.IntN(100))
		if !slices.ContainsFunc(w.nodes, func(o *corev1.Node) bool { return o.Name == n.Name }) {
			w.nodes = append(w.nodes, n)
			mine.cluster.SetNode(n)
		}
	case 3:
		if len(w.nodes) == 1 {
			return
		}
		k := d.IntN(len(w.nodes))
		name := w.nodes[k].Name
		w.nodes = slices.Delete(w.nodes, k, k+1)
		w.pods = slices.DeleteFunc(w.pods, func(p *corev1.Pod) bool {
			if p.Spec.NodeName == name {
				mine.cluster.RemovePod(p.UID)
			}
			return p.Spec.NodeName == name
		})
		mine.cluster.RemoveNode(name)
	}
}

// show prints a case, for -seed.
func show(w *world, pod *corev1.Pod) string {
	if *seed == 0 {
		return ""
	}
	var b strings.Builder
	for _, o := range []any{pod, w.nodes, w.pods, w.services, w.namespaces, w.storage} {
		data, err := json.MarshalIndent(o, "", " ")
		if err != nil {
			return err.Error()
		}
		fmt.Fprintln(&b, string(data))
	}
	return b.String()
}
