package scheduler

import (
	"k8s.io/apimachinery/pkg/types"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/placement"
)

// remembered is of how many pods it is known how they got their nodes.
const remembered = 10000

// choices are the last ones, by pod. The zero value is empty.
type choices struct {
	byPod map[types.UID]recorded
	ring  []types.UID
	next  int
}

// recorded has the scores as the engine gave them: few are ever asked for.
type recorded struct {
	choice v1alpha1.Choice
	scores []placement.Score
}

func (c *choices) add(pod types.UID, choice v1alpha1.Choice, scores []placement.Score) {
	if c.byPod == nil {
		c.byPod = map[types.UID]recorded{}
	}
	if _, again := c.byPod[pod]; !again {
		if len(c.ring) < remembered {
			c.ring = append(c.ring, pod)
		} else {
			delete(c.byPod, c.ring[c.next])
			c.ring[c.next] = pod
			c.next = (c.next + 1) % remembered
		}
	}
	c.byPod[pod] = recorded{choice, scores}
}

func (c *choices) of(pod types.UID) *v1alpha1.Choice {
	r, ok := c.byPod[pod]
	if !ok {
		return nil
	}
	for _, s := range r.scores {
		r.choice.Scores = append(r.choice.Scores, v1alpha1.PluginScore(s))
	}
	return &r.choice
}
