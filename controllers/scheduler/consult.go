package scheduler

import (
	"context"

	v1 "k8s.io/api/core/v1"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"proa.dev/proa/controllers/scheduler/extender"
)

// consult has the extenders answer a question, and the core go on.
func (s *Scheduler) consult(ctx context.Context, q *question) *attempt {
	var a answer
	pod := q.about.item.Pod.Object
	if q.preemptions == nil {
		a.nodes, a.err = extender.Ask(ctx, s.options.Extenders, pod, q.nodes.Nodes, q.nodes.Scores)
	} else {
		victims := extender.Victims{}
		for _, p := range q.preemptions {
			on := &extenderv1.MetaVictims{NumPDBViolations: int64(p.OverBudget)}
			for _, v := range p.Victims {
				on.Pods = append(on.Pods, &extenderv1.MetaPod{UID: string(v.UID)})
			}
			victims[p.Node] = on
		}
		a.victims, a.err = extender.Review(ctx, s.options.Extenders, pod, victims, func(node, uid string) *v1.Pod { return s.podOn(ctx, node, uid) })
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.core.settle(s.options.Clock.Now(), q, a)
}

// podOn is the whole of a pod of which the core keeps little; nil if it is not on the node.
func (s *Scheduler) podOn(ctx context.Context, node, uid string) *v1.Pod {
	var key client.ObjectKey
	s.mu.Lock()
	if i, ok := s.core.cluster.Index(node); ok {
		for _, p := range s.core.cluster.At(i).Pods {
			if string(p.UID) == uid {
				key = client.ObjectKey{Namespace: p.Namespace, Name: p.Name}
			}
		}
	}
	s.mu.Unlock()
	var pod v1.Pod
	if key.Name == "" || s.cache.Get(ctx, key, &pod) != nil {
		return nil
	}
	return &pod
}
