package plugins

import (
	"math"
	"slices"

	v1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/framework"
)

// NodeResourcesBalancedAllocation prefers nodes on which the pod brings the
// used shares of CPU and memory closer together. Pods that request nothing
// are not scored, or they would all go to one node.
type NodeResourcesBalancedAllocation struct {
	// Resources are balanced instead of CPU and memory, if there are any.
	Resources []v1.ResourceName
}

// Name implements framework.Plugin.
func (NodeResourcesBalancedAllocation) Name() string { return "NodeResourcesBalancedAllocation" }

// Events implements framework.Plugin; it rejects nothing.
func (NodeResourcesBalancedAllocation) Events() []framework.EventHint { return nil }

// Shape implements framework.Plugin.
func (NodeResourcesBalancedAllocation) Shape(key framework.Key, pod *framework.Pending) framework.Key {
	return key.Resources(pod.Requests)
}

// Prepare implements framework.Plugin.
func (p NodeResourcesBalancedAllocation) Prepare(pod *framework.Pending, _ *framework.Cluster) framework.Prepared {
	if len(p.Resources) > 0 {
		return p.among(pod.Requests)
	}
	cpu, memory := pod.Requests.MilliCPU, pod.Requests.Memory
	if cpu == 0 && memory == 0 {
		return framework.Prepared{}
	}
	return framework.Prepared{Score: func(n *framework.Node) int64 {
		with := balance(n, n.Requested.MilliCPU+cpu, n.Requested.Memory+memory)
		without := balance(n, n.Requested.MilliCPU, n.Requested.Memory)
		return gain(with, without)
	}}
}

// balance is MaxNodeScore less the standard deviation of the used shares.
func balance(n *framework.Node, cpu, memory int64) int64 {
	if n.Allocatable.MilliCPU == 0 || n.Allocatable.Memory == 0 {
		return framework.MaxNodeScore
	}
	a := min(1, float64(cpu)/float64(n.Allocatable.MilliCPU))
	b := min(1, float64(memory)/float64(n.Allocatable.Memory))
	return int64((1 - math.Abs(a-b)/2) * float64(framework.MaxNodeScore))
}

// gain is the score for a change of balance.
func gain(with, without int64) int64 {
	const half = framework.MaxNodeScore / 2
	return half + (half+with-without)/2
}

// among is Prepare for any resources. Extended ones count only for pods that ask for them.
func (p NodeResourcesBalancedAllocation) among(asked framework.Resources) framework.Prepared {
	if !slices.ContainsFunc(p.Resources, func(name v1.ResourceName) bool { return amount(asked, name) > 0 }) {
		return framework.Prepared{}
	}
	return framework.Prepared{Score: func(n *framework.Node) int64 {
		var with, without []float64
		for _, name := range p.Resources {
			all, used, more := amount(n.Allocatable, name), amount(n.Requested, name), amount(asked, name)
			if all == 0 || more == 0 && n.Allocatable.Scalar[name] > 0 {
				continue
			}
			with, without = append(with, min(1, float64(used+more)/float64(all))), append(without, min(1, float64(used)/float64(all)))
		}
		return gain(evenness(with), evenness(without))
	}}
}

// evenness is balance for any number of shares.
func evenness(shares []float64) int64 {
	var deviation float64
	switch n := float64(len(shares)); {
	case n == 2:
		deviation = math.Abs(shares[0]-shares[1]) / 2
	case n > 2:
		var sum, squares float64
		for _, s := range shares {
			sum += s
		}
		for _, s := range shares {
			off := s - sum/n
			squares += off * off
		}
		deviation = math.Sqrt(squares / n)
	}
	return int64((1 - deviation) * float64(framework.MaxNodeScore))
}

func amount(r framework.Resources, name v1.ResourceName) int64 {
	switch name {
	case v1.ResourceCPU:
		return r.MilliCPU
	case v1.ResourceMemory:
		return r.Memory
	case v1.ResourceEphemeralStorage:
		return r.EphemeralStorage
	}
	return r.Scalar[name]
}
