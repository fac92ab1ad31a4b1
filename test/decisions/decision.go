// Package decisions asks proa's scheduler and upstream's the same questions about made-up
// clusters: which nodes can take a pod, why not the others, and which is best. Both answer in
// process; there is no API server.
package decisions

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"proa.dev/proa/controllers/scheduler/framework"
)

// world is one cluster.
type world struct {
	namespaces []*corev1.Namespace
	services   []*corev1.Service
	nodes      []*corev1.Node
	pods       []*corev1.Pod // each on a node
	budgets    []*policyv1.PodDisruptionBudget
	storage    []framework.Object
}

// decision is what a scheduler thinks of a pod.
type decision struct {
	message  string                      // why it fits nowhere, "" if it does
	verdicts map[string]string           // what is against it, by node; not those that a plugin left out beforehand
	scores   map[string]map[string]int64 // of each feasible node by plugin, weighted, without zeros

	evicted   string              // the node on which others have to go, if that helps
	evictions map[string]eviction // what would have to go, by node; ours knows that of the chosen one only
}

// eviction is what has to go from a node.
type eviction struct {
	victims string
	// price is by what nodes are compared; where it is the same either will do.
	price string
}

// newEviction takes the victims in their order.
func newEviction(victims []*corev1.Pod, overBudget int64) eviction {
	var names []string
	var sum int64
	most := *victims[0].Spec.Priority
	start := victims[0].Status.StartTime
	for _, v := range victims {
		names = append(names, v.Name)
		sum += int64(*v.Spec.Priority)
		if *v.Spec.Priority == most && v.Status.StartTime.Before(start) {
			start = v.Status.StartTime
		}
	}
	return eviction{strings.Join(names, ","), fmt.Sprintf("over budget %d, priority %d, sum %d, pods %d, since %d", overBudget, most, sum, len(victims), start.Unix())}
}

func verdict(plugin string, resolvable bool, reasons []string) string {
	return fmt.Sprintf("%s: %s (preemption may help: %t)", plugin, strings.Join(reasons, ", "), resolvable)
}

func (d *decision) score(node string, by map[string]int64) {
	maps.DeleteFunc(by, func(_ string, score int64) bool { return score == 0 })
	d.scores[node] = by
}

func (d *decision) total(node string) int64 {
	var sum int64
	for _, score := range d.scores[node] {
		sum += score
	}
	return sum
}

func (d *decision) best() int64 {
	var most int64
	for node := range d.scores {
		most = max(most, d.total(node))
	}
	return most
}

// diff lists where the two differ.
func (d *decision) diff(o *decision) []string {
	var out []string
	if d.message != o.message {
		out = append(out, fmt.Sprintf("message: %q, upstream %q", d.message, o.message))
	}
	for _, node := range slices.Sorted(maps.Keys(o.verdicts)) {
		if d.verdicts[node] != o.verdicts[node] {
			out = append(out, fmt.Sprintf("%s: %q, upstream %q", node, d.verdicts[node], o.verdicts[node]))
		}
	}
	for _, node := range slices.Sorted(maps.Keys(d.scores)) {
		if _, ok := o.scores[node]; !ok {
			out = append(out, fmt.Sprintf("%s is feasible, not to upstream", node))
		}
	}
	for _, node := range slices.Sorted(maps.Keys(o.scores)) {
		if !maps.Equal(d.scores[node], o.scores[node]) {
			out = append(out, fmt.Sprintf("%s: scores %v, upstream %v", node, d.scores[node], o.scores[node]))
		}
	}
	if d.evicted != o.evicted && o.evictions[d.evicted].price != o.evictions[o.evicted].price {
		out = append(out, fmt.Sprintf("evicts on %q, upstream on %q of %v", d.evicted, o.evicted, o.evictions))
	}
	if ours, theirs := d.evictions[d.evicted].victims, o.evictions[d.evicted].victims; ours != theirs {
		out = append(out, fmt.Sprintf("evicts %q on %s, upstream %q", ours, d.evicted, theirs))
	}
	return out
}

// miscounted tells of a case in which upstream's preemption is wrong: when it tries how pods are
// spread without its victims, it takes off also those that it had not counted, because they are
// ending, or because the constraint selects everything.
func miscounted(w *world, pod *corev1.Pod) bool {
	ending := slices.ContainsFunc(w.pods, func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil })
	return slices.ContainsFunc(pod.Spec.TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
		all := c.LabelSelector != nil && len(c.LabelSelector.MatchLabels)+len(c.LabelSelector.MatchExpressions) == 0
		return c.WhenUnsatisfiable == corev1.DoNotSchedule && (ending || all)
	})
}

// withoutPreemption is the decision up to there.
func (d *decision) withoutPreemption() *decision {
	out := *d
	out.message, _, _ = strings.Cut(d.message, " no new claims to deallocate, preemption: ")
	out.evicted, out.evictions = "", nil
	return &out
}
