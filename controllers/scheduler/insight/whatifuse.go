package insight

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
)

// mostUses is of how many nodes an answer tells the use.
const mostUses = 1000

// load is what some nodes offer and their pods ask for.
type load struct {
	nodes, pods        int32
	requested, offered framework.Resources
}

// loads are by node.
func loads(cluster *framework.Cluster) map[string]load {
	out := make(map[string]load, cluster.Len())
	cluster.Each(func(n *framework.Node) { out[n.Name()] = load{1, int32(len(n.Pods)), n.Requested, n.Allocatable} })
	return out
}

func together(all map[string]load) (sum load) {
	for _, l := range all {
		sum = load{sum.nodes + l.nodes, sum.pods + l.pods, sum.requested.Plus(l.requested, 1), sum.offered.Plus(l.offered, 1)}
	}
	return sum
}

func (l load) use() v1alpha1.Use {
	if l.nodes == 0 {
		return v1alpha1.Use{}
	}
	list := func(r framework.Resources) v1.ResourceList {
		return v1.ResourceList{
			v1.ResourceCPU:    *resource.NewMilliQuantity(r.MilliCPU, resource.DecimalSI),
			v1.ResourceMemory: *resource.NewQuantity(r.Memory, resource.BinarySI),
		}
	}
	return v1alpha1.Use{Nodes: l.nodes, Pods: l.pods, Requested: list(l.requested), Allocatable: list(l.offered)}
}

// compare tells the use of all nodes, and of each where it has changed.
func (t *trial) compare(before, after map[string]load) {
	t.status.Before, t.status.After = together(before).use(), together(after).use()
	names := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		switch b, a := before[name], after[name]; {
		case b.nodes == a.nodes && b.pods == a.pods && b.requested.Equal(a.requested) && b.offered.Equal(a.offered):
		case len(t.status.Nodes) == mostUses:
			t.status.MoreNodes++
		default:
			t.status.Nodes = append(t.status.Nodes, v1alpha1.NodeUse{Name: name, Before: b.use(), After: a.use()})
		}
	}
}
