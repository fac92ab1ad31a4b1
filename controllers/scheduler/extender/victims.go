package extender

import (
	"context"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
)

// Victims are, by node, the pods that would have to go for another to be there.
type Victims map[string]*extenderv1.MetaVictims

// Review has one extender after the other strike nodes out, or name other victims on them. find
// returns a pod of a node, nil if it is not there. Every node of the result has a victim.
func Review(ctx context.Context, all []*Extender, pod *v1.Pod, victims Victims, find func(node, uid string) *v1.Pod) (Victims, error) {
	for _, e := range all {
		if e.Preempt == "" || !e.Concerns(pod) || len(victims) == 0 {
			continue
		}
		switch left, err := e.review(ctx, pod, victims, find); {
		case err == nil:
			victims = left
		case !e.Ignorable:
			return nil, fmt.Errorf("extender %s: %w", e.URL, err)
		}
	}
	return victims, nil
}

func (e *Extender) review(ctx context.Context, pod *v1.Pod, victims Victims, find func(node, uid string) *v1.Pod) (Victims, error) {
	args := &extenderv1.ExtenderPreemptionArgs{Pod: pod}
	if e.NamesOnly {
		args.NodeNameToMetaVictims = victims
	} else {
		args.NodeNameToVictims = victims.whole(find)
	}
	var result extenderv1.ExtenderPreemptionResult
	if err := e.send(ctx, e.Preempt, args, &result); err != nil {
		return nil, err
	}
	left := Victims{}
	for node, on := range result.NodeNameToMetaVictims {
		switch {
		case on == nil || len(on.Pods) == 0:
			if !e.Ignorable {
				return nil, fmt.Errorf("expected at least one victim pod on node %q", node)
			}
		case slices.ContainsFunc(on.Pods, func(v *extenderv1.MetaPod) bool { return v == nil || find(node, v.UID) == nil }):
			return nil, fmt.Errorf("claims to preempt a pod on node: %s, but the pod is not found on that node", node)
		default:
			left[node] = on
		}
	}
	return left, nil
}

// whole are the victims for an extender that does not know pods by their UIDs.
func (v Victims) whole(find func(node, uid string) *v1.Pod) map[string]*extenderv1.Victims {
	out := map[string]*extenderv1.Victims{}
	for node, on := range v {
		var pods []*v1.Pod
		for _, named := range on.Pods {
			if pod := find(node, named.UID); pod != nil {
				pods = append(pods, pod)
			}
		}
		if len(pods) > 0 {
			out[node] = &extenderv1.Victims{Pods: pods, NumPDBViolations: on.NumPDBViolations}
		}
	}
	return out
}
