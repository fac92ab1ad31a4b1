package queue

import "maps"

// Entry is a way into a part of the queue, with the labels of upstream's metric.
type Entry struct{ Queue, Event string }

// Incoming says how many pods have come by each way; the map is the caller's.
func (q *Queue) Incoming() map[Entry]int { return maps.Clone(q.incoming) }

func (q *Queue) count(at place, event string) {
	names := [...]string{inActive: "active", inBackoff: "backoff", inUnschedulable: "unschedulable", inGated: "unschedulable"}
	q.incoming[Entry{names[at], event}]++
}
