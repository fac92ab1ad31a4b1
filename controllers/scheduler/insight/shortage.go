package insight

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
)

// shortage is what a node lacks for a pod.
type shortage struct {
	node  *framework.Node
	short []lack
	// part is how much less the pod would have to ask for, the sum over resources; never says
	// that even the empty node is too small.
	part  float64
	never bool
}

// lack is of one resource, in its own unit: thousandths of a processor, bytes, pieces.
type lack struct {
	name                       v1.ResourceName
	asked, free, offered, used int64
}

func shortOf(pod *framework.Pending, n *framework.Node) shortage {
	s := shortage{node: n}
	check := func(name v1.ResourceName, asked, offered, used int64) {
		if asked > 0 && asked > offered-used {
			s.short = append(s.short, lack{name, asked, max(0, offered-used), offered, used})
			s.part += float64(asked-max(0, offered-used)) / float64(asked)
			s.never = s.never || asked > offered
		}
	}
	want, has, used := pod.Requests, n.Allocatable, n.Requested
	check(v1.ResourceCPU, want.MilliCPU, has.MilliCPU, used.MilliCPU)
	check(v1.ResourceMemory, want.Memory, has.Memory, used.Memory)
	check(v1.ResourceEphemeralStorage, want.EphemeralStorage, has.EphemeralStorage, used.EphemeralStorage)
	check(v1.ResourcePods, 1, has.Pods, int64(len(n.Pods)))
	for _, name := range slices.Sorted(maps.Keys(want.Scalar)) {
		check(name, want.Scalar[name], has.Scalar[name], used.Scalar[name])
	}
	return s
}

// nearest is the shortage of the node that lacks least.
func nearest(pod *framework.Pending, all []*placement.Judgement) (best shortage) {
	for i, j := range all {
		if s := shortOf(pod, j.Node); i == 0 || s.part < best.part {
			best = s
		}
	}
	return best
}

// String has the numbers of a node.
func (s shortage) String() string {
	var parts []string
	for _, l := range s.short {
		parts = append(parts, fmt.Sprintf("%s: asks for %s, %s of %s free", l.name, amount(l.name, l.asked), amount(l.name, l.free), amount(l.name, l.offered)))
	}
	return fmt.Sprintf("%s on %s", strings.Join(parts, "; "), s.node.Name())
}

// largest is how many of the pods that take a resource are told by name.
const largest = 3

// takers says who has taken what lacks. It names pods of one namespace only: who may ask about a pod
// may not know those of others.
func (s shortage) takers(namespace string) string {
	var out strings.Builder
	for _, l := range s.short {
		if l.used == 0 || l.name == v1.ResourcePods {
			continue
		}
		var own, foreign []*framework.Pod
		for _, p := range s.node.Pods {
			switch {
			case l.takenBy(p) == 0:
			case p.Namespace == namespace:
				own = append(own, p)
			default:
				foreign = append(foreign, p)
			}
		}
		slices.SortFunc(own, func(a, b *framework.Pod) int {
			return cmp.Or(cmp.Compare(l.takenBy(b), l.takenBy(a)), cmp.Compare(a.Name, b.Name))
		})
		var parts []string
		tell := func(who string, pods ...*framework.Pod) {
			var sum int64
			for _, p := range pods {
				sum += l.takenBy(p)
			}
			if sum > 0 {
				parts = append(parts, fmt.Sprintf("%s (%s)", who, amount(l.name, sum)))
			}
		}
		n := min(largest, len(own))
		for _, p := range own[:n] {
			tell(p.Name, p)
		}
		tell(count(len(own)-n, "more pod"), own[n:]...)
		tell(count(len(foreign), "pod")+" of other namespaces", foreign...)
		fmt.Fprintf(&out, "; %s %s requested by %s", amount(l.name, l.used), l.name, strings.Join(parts, ", "))
	}
	return out.String()
}

func (l lack) takenBy(p *framework.Pod) int64 {
	switch l.name {
	case v1.ResourceCPU:
		return p.Requests.MilliCPU
	case v1.ResourceMemory:
		return p.Requests.Memory
	case v1.ResourceEphemeralStorage:
		return p.Requests.EphemeralStorage
	}
	return p.Requests.Scalar[l.name]
}

// less says by how much less the pod would fit.
func (s shortage) less() string {
	var parts []string
	for _, l := range s.short {
		if l.name == v1.ResourcePods {
			return fmt.Sprintf("once one of the %d pods there is gone", l.used)
		}
		parts = append(parts, amount(l.name, l.asked-l.free)+" less "+string(l.name))
	}
	return "if it asks for " + strings.Join(parts, " and ")
}

func amount(name v1.ResourceName, n int64) string {
	switch name {
	case v1.ResourceCPU:
		return resource.NewMilliQuantity(n, resource.DecimalSI).String()
	case v1.ResourceMemory, v1.ResourceEphemeralStorage:
		if n > 1<<20 {
			n = (n + 1<<20 - 1) >> 20 << 20 // whole mebibytes say enough
		}
		return resource.NewQuantity(n, resource.BinarySI).String()
	}
	return resource.NewQuantity(n, resource.DecimalSI).String()
}
