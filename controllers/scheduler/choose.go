package scheduler

import (
	"time"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
	"proa.dev/proa/controllers/scheduler/queue"
)

// chosen is what was found for a pod; nothing of it is told to anybody yet.
type chosen struct {
	item     *queue.Item
	gang     *gangTrial // nil for a pod that goes alone
	expected string     // the node for which it was nominated before

	found   placement.Placement // unless there is fit
	fit     *placement.FitError
	evicts  []*framework.Pod
	expects string // the node on which others go for it
	idle    *resourcev1.ResourceClaim

	// question has to be answered by extenders before anything is found.
	question *question
	// stale: the cluster has changed while the pod was out of the queue, maybe by what it waits for.
	stale bool
}

// choose finds where a pod fits, or where it would if others went.
func (c *core) choose(now time.Time, item *queue.Item, gang *gangTrial) chosen {
	pod, engine := item.Pod, c.of(item.Pod.Object).engine
	one := chosen{item: item, gang: gang, expected: c.nominated[pod.UID]}
	c.unnominate(pod.UID) // it does not stand in its own way
	if one.found, one.fit = engine.PlaceOn(one.expected, pod, item.Shape); one.fit != nil {
		return c.makeRoom(now, one)
	}
	if c.askedAboutNodes(pod.Object) {
		all, _ := engine.Candidates(pod, item.Shape) // one was found just now
		one.question = &question{nodes: all}
	}
	return one
}

// makeRoom looks for what has to go for a pod that fits nowhere.
func (c *core) makeRoom(now time.Time, one chosen) chosen {
	pod, engine := one.item.Pod, c.of(one.item.Pod.Object).engine
	if one.gang == nil {
		if one.idle = c.idleClaim(pod, one.fit); one.idle != nil {
			return one
		}
	}
	if one.expected != "" && c.waits(pod.Priority, one.expected) {
		one.expects = one.expected
		return one
	}
	p := engine.Preempt(pod, one.item.Shape, one.fit)
	if p == nil {
		return one
	}
	if len(p.Victims) > 0 && c.askedAboutVictims(pod.Object) {
		one.question = &question{preemptions: engine.Preemptions(pod, one.item.Shape)}
		return one
	}
	return c.preempt(now, one, p)
}

// preempt decides for a node on which others are in the way.
func (c *core) preempt(now time.Time, one chosen, p *placement.Preemption) chosen {
	c.withdraw(now, one.item.Pod.Priority, p.Node)
	if len(p.Victims) > 0 {
		one.expects, one.evicts = p.Node, p.Victims
		return one
	}
	// Only places that others expected were in the way.
	one.found, one.fit = placement.Placement{Node: p.Node, Feasible: 1}, nil
	if i, ok := c.cluster.Index(p.Node); ok && c.askedAboutNodes(one.item.Pod.Object) {
		one.question = &question{nodes: placement.Candidates{Nodes: []*v1.Node{c.cluster.At(i).Object}, Scores: []int64{0}}}
	}
	return one
}

// conclude carries out what was chosen for a pod that goes alone.
func (c *core) conclude(now time.Time, one chosen) *attempt {
	fit := one.fit
	switch {
	case one.question != nil:
		return c.inquire(one)
	case fit == nil:
		return c.assume(now, one.item, one.found)
	case one.idle != nil:
		fit = fit.After("deallocation of ResourceClaim completed")
		fit.Deallocation = ""
	case one.expects != "":
		c.nominate(one.item.Pod, one.expects)
		if len(one.evicts) == 0 {
			fit = fit.After("preemption: not eligible due to a terminating pod on the nominated node.")
		}
	}
	return c.refuse(now, one, fit)
}

// refuse has a pod wait.
func (c *core) refuse(now time.Time, one chosen, fit *placement.FitError) *attempt {
	_, one.item.Expects = c.nominated[one.item.Pod.UID]
	if one.stale {
		c.queue.Fail(now, one.item)
	} else {
		c.queue.Reject(now, one.item, fit.RejectedBy)
	}
	return &attempt{item: one.item, fit: fit, victims: c.leave(one.evicts), idle: one.idle}
}
