package scheduler

import (
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/extender"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
	"proa.dev/proa/controllers/scheduler/queue"
)

// extenders stands for those that are asked over HTTP where plugins are named: whom they rejected
// is tried again after any change, as nobody knows what they go by.
type extenders struct{}

// Name implements framework.Plugin.
func (extenders) Name() string { return "Extenders" }

// Events implements framework.Plugin.
func (extenders) Events() []framework.EventHint {
	return []framework.EventHint{{Kind: ^framework.EventKind(0)}}
}

// Shape implements framework.Plugin.
func (extenders) Shape(key framework.Key, _ *framework.Pending) framework.Key { return key }

// Prepare implements framework.Plugin.
func (extenders) Prepare(*framework.Pending, *framework.Cluster) framework.Prepared {
	return framework.Prepared{}
}

// question is one to extenders: which of some nodes, or which of some preemptions. No other pod is
// tried until it is answered, but the cluster changes.
type question struct {
	nodes       placement.Candidates
	preemptions []*placement.Preemption

	about    chosen
	position uint64 // of the cluster's changes
}

// answer has nodes or victims, as it was asked, or an error.
type answer struct {
	nodes   extender.Choice
	victims extender.Victims
	err     error
}

func (c *core) askedAboutNodes(pod *v1.Pod) bool {
	return slices.ContainsFunc(c.extenders, func(e *extender.Extender) bool { return (e.Filter != "" || e.Prioritize != "") && e.Concerns(pod) })
}

func (c *core) askedAboutVictims(pod *v1.Pod) bool {
	return slices.ContainsFunc(c.extenders, func(e *extender.Extender) bool { return e.Preempt != "" && e.Concerns(pod) })
}

// waiting are the pods that are out of the queue until the question is answered.
func (q *question) waiting() []*queue.Item {
	if q.about.gang != nil {
		return q.about.gang.items
	}
	return []*queue.Item{q.about.item}
}

// inquire hands a pod's question out.
func (c *core) inquire(one chosen) *attempt {
	q := one.question
	one.question = nil
	q.about, q.position = one, c.cluster.Position()
	for _, item := range q.waiting() {
		c.asked[item.Pod.UID] = false
	}
	return &attempt{item: one.item, question: q}
}

// settle goes on as extenders say, maybe with another question. It returns nil if the answer is
// about a pod or a node that is another by now.
func (c *core) settle(now time.Time, q *question, a answer) *attempt {
	one, err := q.about, a.err
	holds := !slices.ContainsFunc(q.waiting(), func(item *queue.Item) bool {
		changed, waits := c.asked[item.Pod.UID]
		return changed || !waits
	})
	one.stale = one.stale || q.position != c.cluster.Position()
	switch {
	case !holds || err != nil:
	case q.preemptions != nil:
		one, err = c.withVictims(now, one, a.victims)
	default:
		one, holds = c.withNodes(now, one, a.nodes)
	}
	if !holds || err != nil {
		if c.abandon(now, q); !holds {
			return nil
		}
		return &attempt{item: one.item, err: err}
	}
	clear(c.asked)
	if one.gang == nil || one.question != nil {
		return c.conclude(now, one)
	}
	for i := range one.gang.all {
		one.gang.all[i].stale = one.gang.all[i].stale || one.stale
	}
	c.seat(one)
	return c.placeTogether(now, one.gang)
}

// abandon has the pods of a question tried anew, but for those that are gone or bound.
func (c *core) abandon(now time.Time, q *question) {
	c.cluster.Devices().Together(false)
	for _, item := range q.waiting() {
		uid := item.Pod.UID
		c.release(uid)
		if _, waits := c.asked[uid]; !waits {
			continue
		}
		delete(c.nominated, uid)
		c.cluster.RemovePod(uid)
		object := c.pending[uid]
		if object.DeletionTimestamp != nil {
			continue
		}
		item.Pod = framework.NewPending(object)
		item.Shape = c.of(object).shape(item.Pod)
		if node := object.Status.NominatedNodeName; node != "" {
			c.nominate(item.Pod, node) // or it would evict a second time
		}
		c.queue.Fail(now, item)
	}
	clear(c.asked)
}

// withNodes chooses among the nodes that extenders left; false if the best is full by now.
func (c *core) withNodes(now time.Time, one chosen, choice extender.Choice) (chosen, bool) {
	pod, engine := one.item.Pod, c.of(one.item.Pod.Object).engine
	one.found = placement.Placement{Feasible: len(choice.Scores)}
	for name, score := range choice.Scores { // the order is random, and so are ties
		if one.found.Node == "" || score > one.found.Score {
			one.found.Node, one.found.Score = name, score
		}
	}
	if score, ok := choice.Scores[one.expected]; ok {
		one.found.Node, one.found.Score = one.expected, score
	}
	still, fit := engine.PlaceOn(one.found.Node, pod, one.item.Shape)
	if len(choice.Scores) > 0 {
		return one, fit == nil && still.Node == one.found.Node
	}
	one.fit = engine.Rejected(pod, one.item.Shape, extenders{}.Name(), choice.Failed)
	return c.makeRoom(now, one), true
}

// withVictims chooses among the preemptions that extenders left, with the victims that they name.
func (c *core) withVictims(now time.Time, one chosen, victims extender.Victims) (chosen, error) {
	var all []*placement.Preemption
	for node, named := range victims {
		i, ok := c.cluster.Index(node)
		if !ok {
			return one, fmt.Errorf("an extender claims to preempt pods on node: %s, but there is no such node", node)
		}
		p, there := &placement.Preemption{Node: node, OverBudget: int(named.NumPDBViolations)}, c.cluster.At(i).Pods
		for _, v := range named.Pods {
			k := slices.IndexFunc(there, func(p *framework.Pod) bool { return string(p.UID) == v.UID && !p.Nominated })
			if k < 0 {
				return one, fmt.Errorf("an extender claims to preempt pod (UID: %s) on node: %s, but the pod is not found on that node", v.UID, node)
			}
			p.Victims = append(p.Victims, there[k])
		}
		slices.SortStableFunc(p.Victims, placement.MoreImportant)
		all = append(all, p)
	}
	if best := placement.Cheapest(all); best != nil {
		return c.preempt(now, one, best), nil
	}
	one.fit = one.fit.And(extenders{}.Name()).After("preemption: no candidate node for preemption")
	return one, nil
}
