package plugins

import "proa.dev/proa/controllers/scheduler/framework"

// DefaultPreemption has no opinion about nodes: the engine of a profile with it looks for victims
// (placement/preemption.go), that of one without never does.
type DefaultPreemption struct {
	// Percentage and Absolute are minCandidateNodesPercentage and minCandidateNodesAbsolute; if both
	// are 0 upstream's defaults hold.
	Percentage, Absolute int
}

// Candidates implements framework.Preemptor.
func (p DefaultPreemption) Candidates(nodes int) int {
	if p == (DefaultPreemption{}) {
		return max(nodes/10, 100)
	}
	return max(nodes*p.Percentage/100, p.Absolute, 1)
}

// Name implements framework.Plugin.
func (DefaultPreemption) Name() string { return "DefaultPreemption" }

// Events implements framework.Plugin; it rejects nothing.
func (DefaultPreemption) Events() []framework.EventHint { return nil }

// Shape implements framework.Plugin.
func (DefaultPreemption) Shape(key framework.Key, _ *framework.Pending) framework.Key { return key }

// Prepare implements framework.Plugin.
func (DefaultPreemption) Prepare(*framework.Pending, *framework.Cluster) framework.Prepared {
	return framework.Prepared{}
}
