package placement

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/framework"
)

// FitError says why no node can take a pod.
type FitError struct {
	// Nodes is the number of nodes in the cluster.
	Nodes int
	// Reasons counts nodes by reason.
	Reasons map[string]int
	// PreFilter is set instead of Reasons when the pod itself rules out every node.
	PreFilter string
	// PostFilter says why preemption did not help; see Engine.Preempt.
	PostFilter string
	// Deallocation says why no claim gave its devices back instead; it is told with PostFilter.
	Deallocation string
	// RejectedBy names the plugins that rejected a node, sorted.
	RejectedBy []string

	priority int32
	never    bool
	message  string // is all there is to say
}

// Error is the message users see, in upstream's words.
func (f *FitError) Error() string {
	if f.message != "" {
		return f.message
	}
	if f.Nodes == 0 {
		return "no nodes available to schedule pods"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "0/%d nodes are available:", f.Nodes)
	if f.PreFilter != "" {
		fmt.Fprintf(&b, " %s.", f.PreFilter)
	} else if len(f.Reasons) > 0 {
		counted := make([]string, 0, len(f.Reasons))
		for reason, n := range f.Reasons {
			counted = append(counted, fmt.Sprintf("%d %s", n, reason))
		}
		slices.Sort(counted)
		fmt.Fprintf(&b, " %s.", strings.Join(counted, ", "))
	}
	if f.PostFilter != "" {
		b.WriteByte(' ')
		if f.Deallocation != "" {
			b.WriteString(f.Deallocation + ", ")
		}
		b.WriteString(f.PostFilter)
	}
	return b.String()
}

// Refusal is the rejection of a pod that has nothing to do with nodes.
func Refusal(plugin, message string) *FitError {
	return &FitError{message: message, RejectedBy: []string{plugin}}
}

// And is the same rejection, by one plugin more.
func (f *FitError) And(plugin string) *FitError {
	more := *f
	more.RejectedBy = append(slices.Clip(slices.DeleteFunc(slices.Clone(f.RejectedBy), func(name string) bool { return name == plugin })), plugin)
	return &more
}

// After is the same rejection, with what was done about it.
func (f *FitError) After(postFilter string) *FitError {
	with := *f
	with.PostFilter = postFilter
	return &with
}

// sameFor reports whether the explanation also holds for another pod of the
// class; what preemption could do depends on the priority.
func (f *FitError) sameFor(pod *framework.Pending) bool {
	return f.priority == pod.Priority && f.never == neverPreempts(pod)
}

func neverPreempts(pod *framework.Pending) bool {
	policy := pod.Object.Spec.PreemptionPolicy
	return policy != nil && *policy == v1.PreemptNever
}

func (e *Engine) explainReject(pod *framework.Pending, reject *framework.Status) *FitError {
	return &FitError{
		Nodes: e.cluster.Len(), PreFilter: strings.Join(reject.Reasons, ", "), RejectedBy: []string{reject.Plugin},
		priority: pod.Priority, never: neverPreempts(pod), Deallocation: e.deallocation(false),
	}
}

// deallocation is what upstream's plugin DynamicResources says before preemption is tried.
func (e *Engine) deallocation(claims bool) string {
	switch {
	case !e.devices:
		return ""
	case !claims:
		return "no new claims to deallocate"
	}
	return "still not schedulable"
}

// explain counts the verdicts; nodes and verdicts are parallel, nil nodes do not count.
func (e *Engine) explain(pod *framework.Pending, o *opinions, nodes []*framework.Node, verdicts []*framework.Status) *FitError {
	f := &FitError{
		Nodes: e.cluster.Len(), Reasons: map[string]int{},
		priority: pod.Priority, never: neverPreempts(pod), Deallocation: e.deallocation(len(pod.Object.Spec.ResourceClaims) > 0),
	}
	counts := map[*framework.Status]int{}
	looked := 0
	for i, n := range nodes {
		if n != nil {
			counts[verdicts[i]]++
			looked++
		}
	}
	rejectedBy := map[string]bool{}
	for status, n := range counts {
		rejectedBy[status.Plugin] = true
		for _, reason := range status.Reasons {
			f.Reasons[reason] += n
		}
	}
	if len(o.restrictedBy) > 0 {
		for _, name := range o.restrictedBy {
			rejectedBy[name] = true
		}
		if looked < f.Nodes {
			f.Reasons[fmt.Sprintf("node(s) didn't satisfy plugin(s) %v", o.restrictedBy)] += f.Nodes - looked
		}
	}
	f.RejectedBy = slices.Sorted(maps.Keys(rejectedBy))
	return f
}
