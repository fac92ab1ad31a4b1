package scheduler

import (
	"cmp"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
	"proa.dev/proa/controllers/scheduler/plugins"
	"proa.dev/proa/controllers/scheduler/queue"
)

// gangOutcome is what became of an attempt to place a group of pods at once.
type gangOutcome struct {
	name      types.NamespacedName
	scheduled bool
	message   string
}

// gangTrial is an attempt to place a gang. It lasts while extenders are asked about its pods.
type gangTrial struct {
	name    types.NamespacedName
	missing int // how many have to be placed
	items   []*queue.Item
	all     []chosen // for the first of items
}

// gang is the group that a pod belongs to, if that is still to be placed all at once.
func (c *core) gang(pod *framework.Pending) (types.NamespacedName, int) {
	name, ok := framework.GroupOf(pod.Object)
	if g := c.cluster.PodGroup(name); ok && c.of(pod.Object).gangs && g != nil && g.MinCount > 0 {
		return name, g.MinCount - c.cluster.Placed(name)
	}
	return name, 0
}

// gather takes all waiting pods of a group out of the queue.
func (c *core) gather(now time.Time, first *queue.Item, name types.NamespacedName, missing int) *gangTrial {
	items := append(c.takeMembers(now, name), first)
	slices.SortFunc(items, inTurn)
	c.cluster.Devices().Together(true)
	return &gangTrial{name: name, missing: missing, items: items}
}

func (c *core) takeMembers(now time.Time, name types.NamespacedName) (items []*queue.Item) {
	for uid := range c.cluster.Members(name) {
		if item := c.queue.Take(now, uid); item != nil {
			items = append(items, item)
		}
	}
	return items
}

func inTurn(a, b *queue.Item) int {
	return cmp.Or(cmp.Compare(b.Pod.Priority, a.Pod.Priority), cmp.Compare(a.Pod.Name, b.Pod.Name))
}

// placeTogether tries the pods of a gang that are left. They get their nodes if that makes the group
// as many as it needs; otherwise nothing has changed, but that they may expect places on which
// others are evicted. It returns a question, or the first of one attempt for each pod.
func (c *core) placeTogether(now time.Time, g *gangTrial) *attempt {
	for _, item := range g.items[len(g.all):] {
		one := c.choose(now, item, g)
		if one.question != nil {
			return c.inquire(one)
		}
		c.seat(one)
	}
	defer c.cluster.Devices().Together(false)
	placed, expecting := 0, 0
	for _, one := range g.all {
		switch {
		case one.fit == nil:
			placed++
		case one.expects != "":
			expecting++
		}
	}
	deadline := cmp.Or(c.deadlines[g.name], now.Add(gangTimeout))
	delete(c.deadlines, g.name)
	switch {
	case placed >= g.missing:
		c.decided = c.accept(now, g.name, g.all)
	case placed+expecting >= g.missing:
		c.decided, c.deadlines[g.name] = c.expect(now, g.name, g.all), deadline
	default:
		c.decided = c.giveUp(now, g.name, g.all)
	}
	return c.tell()
}

// seat has a pod of a gang where it is to be, so that the next ones see it there.
func (c *core) seat(one chosen) {
	switch {
	case one.fit == nil:
		one = c.settleDown(one)
	case one.expects != "":
		c.nominate(one.item.Pod, one.expects)
	}
	one.gang.all = append(one.gang.all, one)
}

// settleDown puts a pod on the node that was found, with what it needs there.
func (c *core) settleDown(one chosen) chosen {
	pod := one.item.Pod
	if _, err := c.reserve(pod, one.found.Node); err != nil {
		c.release(pod.UID)
		one.fit = &placement.FitError{Nodes: c.cluster.Len(), PreFilter: err.Error()}
		return one
	}
	c.cluster.SetPod(pod.Pod, one.found.Node)
	return one
}

// accept has those that fit on their nodes from now on; the others are tried as any pod.
func (c *core) accept(now time.Time, name types.NamespacedName, all []chosen) (out []*attempt) {
	for _, one := range all {
		if one.fit == nil {
			out = append(out, c.commit(now, one.item, one.found, c.reserved[one.item.Pod.UID]))
			continue
		}
		out = append(out, c.refuse(now, one, one.fit))
	}
	out[0].gang = &gangOutcome{name: name, scheduled: true}
	return out
}

// expect keeps the places that were found until those have gone that are in the way of the others.
func (c *core) expect(now time.Time, name types.NamespacedName, all []chosen) (out []*attempt) {
	const message = "pod group is waiting for preemption to complete"
	for _, one := range all {
		fit := one.fit
		if fit == nil {
			c.takeBack(one)
			c.nominate(one.item.Pod, one.found.Node)
			fit = placement.Refusal(plugins.GangScheduling{}.Name(), message)
		}
		out = append(out, c.refuse(now, one, fit))
	}
	out[0].gang = &gangOutcome{name: name, message: message}
	return out
}

// giveUp has nobody where it was tried.
func (c *core) giveUp(now time.Time, name types.NamespacedName, all []chosen) (out []*attempt) {
	const message = "pod group is unschedulable"
	for _, one := range all { // while the gang is out of the queue: this is no news to it
		if one.expected != "" {
			c.released(now, one.item.Pod.Pod)
		}
	}
	for _, one := range all {
		fit := one.fit
		switch {
		case fit == nil:
			c.takeBack(one)
			fit = placement.Refusal(plugins.GangScheduling{}.Name(), message)
		case one.expects != "":
			c.unnominate(one.item.Pod.UID)
			one.evicts = nil
		}
		out = append(out, c.refuse(now, one, fit.And(plugins.GangScheduling{}.Name())))
	}
	out[0].gang = &gangOutcome{name: name, message: message}
	return out
}

func (c *core) takeBack(one chosen) {
	c.release(one.item.Pod.UID)
	c.cluster.RemovePod(one.item.Pod.UID)
}

// leave chooses those who go, and who goes with them; some may be going for somebody else.
func (c *core) leave(victims []*framework.Pod) (out []*framework.Pod) {
	for _, v := range victims {
		for _, p := range c.cluster.Companions(v) {
			if !c.leaving[p.UID] {
				out = append(out, p)
				c.leaving[p.UID] = true
			}
		}
	}
	return out
}

// setPodGroup takes over a group of pods; nil if it is gone.
func (c *core) setPodGroup(now time.Time, name types.NamespacedName, g *framework.PodGroup) {
	c.cluster.SetPodGroup(name, g)
	if g == nil {
		delete(c.deadlines, name) // it is not that of the next group of this name
	}
	if plugins.Complete(name, c.cluster) {
		c.arrived(now, plugins.GroupIs(name))
	}
	c.queue.Event(now, framework.Event{Kind: framework.PodGroupChanged})
}

// join counts a pod among those of its group, which may have been what the others waited for.
func (c *core) join(now time.Time, pod *v1.Pod) {
	name, ok := framework.GroupOf(pod)
	if !ok || c.cluster.Members(name)[pod.UID] {
		return
	}
	c.cluster.Join(pod)
	if plugins.Complete(name, c.cluster) {
		c.arrived(now, plugins.GroupIs(name))
	}
}
