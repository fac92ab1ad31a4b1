package placement

import (
	"cmp"
	"math"
	"slices"
	"sync/atomic"

	"proa.dev/proa/controllers/scheduler/framework"
)

// Preemption is the least that has to go for a pod to fit somewhere, by the rules of upstream's
// plugin DefaultPreemption.
type Preemption struct {
	Node string
	// Victims are the pods to evict, the most important first; none if only pods that are not
	// there yet (see framework.Pod.Nominated) are in the way.
	Victims []*framework.Pod
	// OverBudget is how many of them no disruption budget allows to go.
	OverBudget int
}

// search has what was found on every node for pods of one class and priority.
type search struct {
	seen    []*framework.Node
	found   []*Preemption
	why     []*framework.Status // the pod does not fit even without all that could go
	budgets uint64
}

// Preempt looks for pods to evict for one that Place has just rejected. If none help it
// completes the explanation and returns nil. Places of pods of lower priority that are
// only nominated count as free.
func (e *Engine) Preempt(pod *framework.Pending, shape string, fit *FitError) *Preemption {
	if fit.PostFilter != "" || fit.Nodes == 0 {
		return nil // nothing has changed since it was searched
	}
	if e.preemptor == nil {
		fit.PostFilter, fit.Deallocation = fit.Deallocation, ""
		return nil
	}
	if neverPreempts(pod) {
		fit.PostFilter = "preemption: not eligible due to preemptionPolicy=Never."
		return nil
	}
	s, nodes, verdicts := e.search(pod, shape)
	best := Cheapest(s.found)
	if best == nil {
		fit.PostFilter = "preemption: " + s.failure(fit.Nodes, nodes, verdicts).Error()
	}
	return best
}

// Preemptions are all with victims among which Preempt chooses, one for each node; never nil.
func (e *Engine) Preemptions(pod *framework.Pending, shape string) []*Preemption {
	s, _, _ := e.search(pod, shape)
	return slices.DeleteFunc(append([]*Preemption{}, s.found...), func(p *Preemption) bool { return p == nil || len(p.Victims) == 0 })
}

// search looks for victims; nodes and their verdicts are parallel to what it finds.
func (e *Engine) search(pod *framework.Pending, shape string) (*search, []*framework.Node, []*framework.Status) {
	if c := e.classes[e.situate(pod, shape)]; c != nil {
		if len(c.observers) == 0 {
			return c.searched(pod, e.cluster), c.seen, c.verdict
		}
		return e.searchSome(pod, c.opinions, c.seen, c.verdict), c.seen, c.verdict
	}
	o := e.prepare(pod)
	if o.reject != nil {
		return &search{}, nil, nil
	}
	nodes, verdicts := e.among(o)
	return e.searchSome(pod, o, nodes, verdicts), nodes, verdicts
}

// searched looks again at nodes that changed since the last search for this priority.
func (c *class) searched(pod *framework.Pending, cluster *framework.Cluster) *search {
	s := c.searches[pod.Priority]
	if s == nil || s.budgets != cluster.BudgetsVersion() {
		if len(c.searches) >= 8 || c.searches == nil {
			c.searches = map[int32]*search{}
		}
		s = &search{budgets: cluster.BudgetsVersion()}
		c.searches[pod.Priority] = s
	}
	for len(s.seen) < len(c.seen) {
		s.seen, s.found, s.why = append(s.seen, nil), append(s.found, nil), append(s.why, nil)
	}
	for i, n := range c.seen {
		if s.seen[i] == n {
			continue
		}
		s.seen[i], s.found[i], s.why[i] = n, nil, nil
		if helpful(n, c.verdict[i]) {
			s.found[i], s.why[i] = c.victims(pod, n, cluster)
		}
	}
	return s
}

// searchSome looks at nodes until there are enough to choose from, beginning anywhere. It is for
// pods whose fit on one node depends on others, so that nothing can be remembered.
func (e *Engine) searchSome(pod *framework.Pending, o *opinions, nodes []*framework.Node, verdicts []*framework.Status) *search {
	s := &search{found: make([]*Preemption, len(nodes)), why: make([]*framework.Status, len(nodes))}
	if len(nodes) == 0 {
		return s
	}
	potential := 0
	for i, n := range nodes {
		if helpful(n, verdicts[i]) {
			potential++
		}
	}
	enough := e.preemptor.Candidates(potential)
	begin, candidates := e.random.IntN(len(nodes)), 0
	for k := range nodes {
		i := (begin + k) % len(nodes)
		if candidates == enough {
			break
		}
		if helpful(nodes[i], verdicts[i]) {
			if s.found[i], s.why[i] = o.victims(pod, nodes[i], e.cluster); s.found[i] != nil {
				candidates++
			}
		}
	}
	return s
}

// helpful tells whether a node that rejected a pod may take it once others are gone.
func helpful(n *framework.Node, verdict *framework.Status) bool {
	return n != nil && verdict != nil && verdict.Code == framework.Unschedulable
}

// victims chooses among a node's pods of lower priority: all go, and then come back, the most
// important first, as long as the pod still fits; before others those that a budget protects.
func (o *opinions) victims(pod *framework.Pending, n *framework.Node, cluster *framework.Cluster) (*Preemption, *framework.Status) {
	rest := n
	var lower []*framework.Pod
	for _, p := range n.Pods {
		if p.Priority < pod.Priority {
			rest = rest.Without(p.UID)
			if !p.Nominated {
				lower = append(lower, p)
			}
		}
	}
	if rest == n {
		return nil, nil
	}
	if status := o.filterInstead(n, rest); status != nil {
		return nil, status
	}
	slices.SortStableFunc(lower, MoreImportant)
	over := cluster.OverBudget(lower)
	found := &Preemption{Node: n.Name()}
	for _, protected := range []bool{true, false} {
		for i, p := range lower {
			if over[i] != protected {
				continue
			}
			if with := rest.With(p); o.filterInstead(n, with) == nil {
				rest = with
				continue
			}
			found.Victims = append(found.Victims, p)
			if protected {
				found.OverBudget++
			}
		}
	}
	slices.SortStableFunc(found.Victims, MoreImportant)
	return found, nil
}

// MoreImportant sorts pods by priority, and then those first that have run for longest.
func MoreImportant(a, b *framework.Pod) int {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(started(a), started(b)))
}

func started(p *framework.Pod) int64 {
	start := atomic.LoadInt64(&p.Start)
	if start == 0 {
		return math.MaxInt64 // it is about to
	}
	return start
}

// Cheapest chooses among preemptions, of which some may be nil; nil if all are.
func Cheapest(all []*Preemption) (best *Preemption) {
	for _, p := range all {
		if p != nil && (best == nil || p.cheaper(best)) {
			best = p
		}
	}
	return best
}

// failure says why nothing was found in a cluster of so many nodes.
func (s *search) failure(count int, nodes []*framework.Node, verdicts []*framework.Status) *FitError {
	no := &FitError{Nodes: count, Reasons: map[string]int{}}
	potential := 0
	for i, n := range nodes {
		if !helpful(n, verdicts[i]) {
			continue
		}
		potential++
		if s.why[i] == nil {
			no.Reasons["No preemption victims found for incoming pod"]++
			continue
		}
		for _, reason := range s.why[i].Reasons {
			no.Reasons[reason]++
		}
	}
	if rest := no.Nodes - potential; rest > 0 {
		no.Reasons["Preemption is not helpful for scheduling"] += rest
	}
	return no
}

// cheaper compares by upstream's criteria, in their order: budgets broken, the highest
// priority among the victims, the sum of priorities, their number, and the latest start of the most
// important ones.
func (p *Preemption) cheaper(than *Preemption) bool {
	a, b := p.Victims, than.Victims
	if len(a) == 0 || len(b) == 0 {
		return len(a) < len(b)
	}
	sum := func(all []*framework.Pod) (sum int64) {
		for _, v := range all {
			sum += int64(v.Priority) + math.MaxInt32 + 1 // so that more pods never weigh less
		}
		return sum
	}
	return cmp.Or(
		cmp.Compare(p.OverBudget, than.OverBudget),
		cmp.Compare(a[0].Priority, b[0].Priority),
		cmp.Compare(sum(a), sum(b)),
		cmp.Compare(len(a), len(b)),
		cmp.Compare(started(b[0]), started(a[0])),
	) < 0
}
