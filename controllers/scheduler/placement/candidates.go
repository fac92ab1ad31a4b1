package placement

import (
	v1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/framework"
)

// Candidates are the nodes that can take a pod, with their scores.
type Candidates struct {
	Nodes  []*v1.Node
	Scores []int64
}

// Candidates returns all nodes that can take the pod, or says why there is none.
func (e *Engine) Candidates(pod *framework.Pending, shape string) (Candidates, *FitError) {
	found, fit := e.Place(pod, shape)
	if fit != nil {
		return Candidates{}, fit
	}
	var out Candidates
	if c := e.classes[e.situate(pod, shape)]; c != nil {
		for i, n := range c.seen {
			if n != nil && c.ranked().has(i) {
				out.Nodes, out.Scores = append(out.Nodes, n.Object), append(out.Scores, c.ranked().scoreOf(i))
			}
		}
		return out, nil
	}
	// It names its nodes: one is as good as the others.
	i, _ := e.cluster.Index(found.Node)
	return Candidates{Nodes: []*v1.Node{e.cluster.At(i).Object}, Scores: []int64{found.Score}}, nil
}

// Rejected explains why no node takes a pod if others reject those that the plugins would take.
func (e *Engine) Rejected(pod *framework.Pending, shape, by string, failed map[string]string) *FitError {
	f := &FitError{Nodes: e.cluster.Len(), Reasons: map[string]int{}, RejectedBy: []string{by}, priority: pod.Priority, never: neverPreempts(pod)}
	f.Deallocation = e.deallocation(len(pod.Object.Spec.ResourceClaims) > 0)
	for _, why := range failed {
		f.Reasons[why]++
	}
	if c := e.classes[e.situate(pod, shape)]; c != nil {
		for i, n := range c.seen {
			if n == nil || c.verdict[i] == nil {
				continue
			}
			for _, why := range c.verdict[i].Reasons {
				f.Reasons[why]++
			}
		}
	}
	return f
}
