package scheduler

import (
	"slices"
	"time"

	"proa.dev/proa/controllers/scheduler/placement"
	"proa.dev/proa/controllers/scheduler/plugins"
)

// gangTimeout is how long a gang keeps places from others while its victims do not go: as long as
// upstream's pods wait for the rest of their gang.
const gangTimeout = 5 * time.Minute

// expire takes the places from gangs whose time is over; they wait for what may help, like any pod.
func (c *core) expire(now time.Time) (out []*attempt) {
	const message = "pod group timed out waiting for preemption to complete"
	for name, deadline := range c.deadlines {
		if deadline.After(now) {
			continue
		}
		delete(c.deadlines, name)
		items := c.takeMembers(now, name)
		slices.SortFunc(items, inTurn)
		for _, item := range items {
			c.released(now, c.unnominate(item.Pod.UID))
		}
		for i, item := range items {
			fit := placement.Refusal(plugins.GangScheduling{}.Name(), message)
			for _, plugin := range item.RejectedBy {
				fit = fit.And(plugin)
			}
			a := c.refuse(now, chosen{item: item, stale: len(item.RejectedBy) == 0}, fit)
			if i == 0 {
				a.gang = &gangOutcome{name: name, message: message}
			}
			out = append(out, a)
		}
	}
	return out
}

// due is when next has something to do without any event; ok is false for never.
func (c *core) due() (at time.Time, ok bool) {
	at, ok = c.queue.Next()
	for _, deadline := range c.deadlines {
		if !ok || deadline.Before(at) {
			at, ok = deadline, true
		}
	}
	return at, ok
}
