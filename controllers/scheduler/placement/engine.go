package placement

import (
	"math/rand/v2"
	"slices"

	v1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/framework"
)

// maxCells bounds the memory of remembered classes: one cell is one node in one
// class, about 40 bytes.
const maxCells = 2_000_000

// leastCells is what a class costs at least, however few nodes there are.
const leastCells = 1000

// Engine places pods on the nodes of a cluster. It is not safe for concurrent use.
type Engine struct {
	plugins   []framework.Weighted
	situated  []framework.Situated
	cluster   *framework.Cluster
	random    *rand.Rand
	maxScore  int64
	classes   map[string]*class
	uses      uint64
	devices   bool                // the plugin for devices is one of them
	preemptor framework.Preemptor // nil: nobody is evicted
}

// New returns an engine for the cluster. The random source breaks ties between
// equally good nodes.
func New(plugins []framework.Weighted, cluster *framework.Cluster, random *rand.Rand) *Engine {
	e := &Engine{plugins: plugins, cluster: cluster, random: random, classes: map[string]*class{}}
	for _, p := range plugins {
		e.devices = e.devices || p.Name() == "DynamicResources"
		if preemptor, ok := p.Plugin.(framework.Preemptor); ok {
			e.preemptor = preemptor
		}
		e.maxScore += p.Weight * framework.MaxNodeScore
		if s, ok := p.Plugin.(framework.Situated); ok {
			e.situated = append(e.situated, s)
		}
	}
	return e
}

// Placement is a successful choice.
type Placement struct {
	Node string
	// Feasible is the number of nodes that could have taken the pod, as far as looked.
	Feasible int
	// Score is the node's, the largest among them.
	Score int64
	// Scores are its parts; nil for a pod that names its nodes.
	Scores []Score
}

// Shape returns the pod's class key.
func (e *Engine) Shape(pod *framework.Pending) string {
	var key framework.Key
	for _, p := range e.plugins {
		key = p.Shape(key, pod)
	}
	return string(key)
}

// situate returns the key of the pod's class: its shape, and what the pods in
// the cluster have to say about it.
func (e *Engine) situate(pod *framework.Pending, shape string) string {
	var key framework.Key
	if demand, ok := e.demand(pod); ok {
		bare := *pod
		without := *pod.Pod
		without.Claims, bare.Pod = nil, &without
		pod, shape = &bare, e.Shape(&bare)+"\x00"+string(demand)
	}
	for _, p := range e.situated {
		key = p.Situation(key, pod, e.cluster)
	}
	if len(key) == 0 {
		return shape
	}
	return shape + string(key)
}

// demand is what a pod's claims ask for, where others may ask for the same.
func (e *Engine) demand(pod *framework.Pending) (framework.Key, bool) {
	if len(pod.Claims) == 0 || slices.ContainsFunc(pod.Object.Spec.Volumes, func(v v1.Volume) bool { return v.Ephemeral != nil }) {
		return nil, false
	}
	return e.cluster.Storage().Demand(pod.Pod)
}

// prepare asks all plugins about a pod's class.
func (e *Engine) prepare(pod *framework.Pending) *opinions {
	if _, ok := e.demand(pod); ok {
		alike := *pod
		alike.Alike = true
		pod = &alike
	}
	return prepare(e.plugins, pod, e.cluster)
}

// Place chooses a node for the pod of that shape, or says why there is none. It
// changes nothing in the cluster: the caller puts the pod there.
func (e *Engine) Place(pod *framework.Pending, shape string) (Placement, *FitError) {
	return e.PlaceOn("", pod, shape)
}

// PlaceOn is Place, but for the preferred node if that can take the pod.
func (e *Engine) PlaceOn(preferred string, pod *framework.Pending, shape string) (Placement, *FitError) {
	if e.cluster.Len() == 0 {
		return Placement{}, &FitError{RejectedBy: e.names()}
	}
	shape = e.situate(pod, shape)
	c := e.classes[shape]
	if c == nil {
		o := e.prepare(pod)
		if o.reject != nil {
			return Placement{}, e.explainReject(pod, o.reject)
		}
		if len(o.restrictedBy) > 0 {
			return e.placeAmong(pod, o)
		}
		e.evict()
		c = newClass(o, e.cluster, e.maxScore)
		e.classes[shape] = c
	}
	e.uses++
	c.used = e.uses
	c.sync()
	i, known := e.cluster.Index(preferred)
	if ranking := c.ranked(); ranking.size() > 0 {
		if !known || !ranking.has(i) {
			i = ranking.pick(e.random)
		}
		return Placement{Node: c.seen[i].Name(), Feasible: ranking.size(), Score: ranking.scoreOf(i), Scores: c.parts(i)}, nil
	}
	if c.failure == nil || !c.failure.sameFor(pod) {
		c.failure = e.explain(pod, c.opinions, c.seen, c.verdict)
	}
	return Placement{}, c.failure
}

// Classes is the number of shapes remembered.
func (e *Engine) Classes() int { return len(e.classes) }

// evict makes room for one more class by forgetting those not used for longest.
func (e *Engine) evict() {
	limit := max(8, maxCells/max(leastCells, e.cluster.Slots()))
	for len(e.classes) >= limit {
		var oldest string
		first := true
		for shape, c := range e.classes {
			if first || c.used < e.classes[oldest].used {
				oldest, first = shape, false
			}
		}
		delete(e.classes, oldest)
	}
}

// placeAmong handles pods that name their nodes (those of DaemonSets): few
// nodes, and as many shapes, so nothing is remembered.
func (e *Engine) placeAmong(pod *framework.Pending, o *opinions) (Placement, *FitError) {
	nodes, verdicts := e.among(o)
	var feasible []framework.Alike
	for i, verdict := range verdicts {
		if verdict == nil {
			feasible = append(feasible, framework.Alike{Node: nodes[i], Count: 1})
		}
	}
	if len(feasible) == 0 {
		return Placement{}, e.explain(pod, o, nodes, verdicts)
	}
	totals := make([]int64, len(feasible))
	for i, n := range feasible {
		totals[i] = o.absolute(n.Node)
	}
	for _, s := range o.relative {
		raw := make([]int64, len(feasible))
		var largest int64
		for i, n := range feasible {
			raw[i] = s.score(n.Node)
			largest = max(largest, raw[i])
		}
		for i := range raw {
			totals[i] += s.weight * s.normalize.Apply(raw[i], largest)
		}
	}
	o.addWide(feasible, totals)
	best, ties := 0, 1
	for i := 1; i < len(feasible); i++ {
		switch {
		case totals[i] > totals[best]:
			best, ties = i, 1
		case totals[i] == totals[best]:
			if ties++; e.random.IntN(ties) == 0 {
				best = i
			}
		}
	}
	return Placement{Node: feasible[best].Name(), Feasible: len(feasible), Score: totals[best]}, nil
}

// among asks about the nodes that a pod names.
func (e *Engine) among(o *opinions) (nodes []*framework.Node, verdicts []*framework.Status) {
	if len(o.observers) > 0 {
		for i := range e.cluster.Slots() {
			if n := e.cluster.At(i); n != nil {
				o.observe(nil, n)
			}
		}
	}
	for _, name := range o.nodes {
		if i, ok := e.cluster.Index(name); ok {
			n := e.cluster.At(i)
			nodes, verdicts = append(nodes, n), append(verdicts, o.filter(n))
		}
	}
	return nodes, verdicts
}

func (e *Engine) names() []string {
	names := make([]string, len(e.plugins))
	for i, p := range e.plugins {
		names[i] = p.Name()
	}
	return names
}
