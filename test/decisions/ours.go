package decisions

import (
	"fmt"
	"math/rand/v2"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
	"proa.dev/proa/controllers/scheduler/plugins"
)

// ours is proa's engine; it keeps what it knows from one question to the next.
type ours struct {
	cluster *framework.Cluster
	engine  *placement.Engine
}

func newOurs(w *world) *ours {
	o := &ours{cluster: framework.NewCluster()}
	for _, n := range w.namespaces {
		o.cluster.SetNamespace(n.Name, n.Labels)
	}
	for _, s := range w.services {
		o.cluster.SetService(s.Namespace, s.Name, s.Spec.Selector)
	}
	for _, b := range w.budgets {
		o.cluster.SetBudget(b)
	}
	for _, s := range w.storage {
		o.cluster.SetStorage(s)
	}
	for _, n := range w.nodes {
		o.cluster.SetNode(n)
	}
	for _, p := range w.pods {
		o.cluster.SetPod(framework.NewPod(p), p.Spec.NodeName)
	}
	o.engine = placement.New(plugins.All(), o.cluster, rand.New(rand.NewPCG(1, 1)))
	return o
}

// decide asks each plugin about each node, and then the engine, which must be of the same opinion.
func (o *ours) decide(w *world, pod *corev1.Pod) (*decision, placement.Placement, error) {
	d := &decision{verdicts: map[string]string{}, scores: map[string]map[string]int64{}, evictions: map[string]eviction{}}
	pending := framework.NewPending(pod)
	shape := o.engine.Shape(pending)
	chosen, unfit := o.engine.Place(pending, shape)
	if unfit != nil {
		if p := o.engine.Preempt(pending, shape, unfit); p != nil {
			d.evicted = p.Node
			d.evictions[p.Node] = newEviction(w.named(p.Victims), 0)
		}
		d.message = unfit.Error()
	}
	judged, reject := placement.Judge(plugins.All(), pending, o.cluster)
	if reject != nil {
		if unfit == nil {
			return nil, chosen, fmt.Errorf("the pod was placed on %s, though %s rejects it", chosen.Node, reject.Plugin)
		}
		return d, chosen, nil
	}
	for _, j := range judged {
		if len(j.Against) > 0 {
			s := j.Against[0]
			d.verdicts[j.Node.Name()] = verdict(s.Plugin, s.Code == framework.Unschedulable, s.Reasons)
			continue
		}
		by := map[string]int64{}
		for _, s := range j.Scores {
			by[s.Plugin] = s.Score
		}
		d.score(j.Node.Name(), by)
	}
	if unfit == nil && (d.best() != chosen.Score || d.total(chosen.Node) != chosen.Score || len(d.scores) != chosen.Feasible) {
		return nil, chosen, fmt.Errorf("the engine chose %s with %d of %d nodes, but the plugins say %v", chosen.Node, chosen.Score, chosen.Feasible, d.scores)
	}
	return d, chosen, nil
}

func (o *ours) place(pod *corev1.Pod) {
	o.cluster.SetPod(framework.NewPod(pod), pod.Spec.NodeName)
}

func (w *world) named(pods []*framework.Pod) []*corev1.Pod {
	var out []*corev1.Pod
	for _, p := range pods {
		out = append(out, w.pods[slices.IndexFunc(w.pods, func(o *corev1.Pod) bool { return o.UID == p.UID })])
	}
	return out
}
