package scheduler

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/queue"
)

// nominate keeps a place on a node for the pod.
func (c *core) nominate(pod *framework.Pending, node string) {
	c.cluster.SetPod(pod.AsNominated(), node)
	c.nominated[pod.UID] = node
}

// unnominate gives up the place that is kept for a pod, and returns who was there; nil if none is.
func (c *core) unnominate(uid types.UID) *framework.Pod {
	if _, ok := c.nominated[uid]; !ok {
		return nil
	}
	delete(c.nominated, uid)
	return c.cluster.RemovePod(uid)
}

// withdraw gives the places that pods of lower priority were to have on a node to somebody
// else, and has them tried again.
func (c *core) withdraw(now time.Time, priority int32, node string) {
	for uid, at := range c.nominated {
		if pod := c.pending[uid]; at == node && pod != nil && corev1helpers.PodPriority(pod) < priority {
			c.cluster.RemovePod(uid)
			delete(c.nominated, uid)
			c.queue.Wake(now, uid)
		}
	}
}

// waits reports whether somebody on the node is about to go for a pod of that priority.
func (c *core) waits(priority int32, node string) bool {
	i, ok := c.cluster.Index(node)
	if !ok {
		return false
	}
	for _, p := range c.cluster.At(i).Pods {
		if p.Priority < priority && (p.Terminating || c.leaving[p.UID]) {
			return true
		}
	}
	return false
}

// cleared has the pods tried again for which nobody is to go from a node any more.
func (c *core) cleared(now time.Time, node string) {
	for uid, at := range c.nominated {
		if pod := c.pending[uid]; at == node && pod != nil && !c.waits(corev1helpers.PodPriority(pod), node) {
			c.queue.Wake(now, uid)
		}
	}
}

// spare takes back that pods have to go.
func (c *core) spare(victims []*framework.Pod) {
	for _, v := range victims {
		delete(c.leaving, v.UID)
	}
}

// evictionFailed lets another attempt choose victims anew.
func (c *core) evictionFailed(now time.Time, item *queue.Item, victims []*framework.Pod) {
	c.spare(victims)
	uid := item.Pod.UID
	if c.nominated[uid] == "" || c.assumed[uid] != nil {
		return
	}
	delete(c.nominated, uid)
	c.released(now, c.cluster.RemovePod(uid))
}
