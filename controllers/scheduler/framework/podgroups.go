package framework

import (
	"cmp"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// PodGroup is what is known of a group of pods (KEP-4671).
type PodGroup struct {
	// MinCount is how many of its pods have to be placed at once, or are placed already; 0: each
	// is placed when it can be.
	MinCount int
	// Together: none of them is evicted without the others.
	Together bool
	// Generation and Scheduled, its condition PodGroupInitiallyScheduled, are as the API has them.
	Generation int64
	Scheduled  *metav1.Condition
}

// podGroups has groups and the pods of each, placed or not.
type podGroups struct {
	known   map[types.NamespacedName]*PodGroup
	members map[types.NamespacedName]map[types.UID]bool
	of      map[types.UID]types.NamespacedName
}

func newPodGroups() podGroups {
	return podGroups{map[types.NamespacedName]*PodGroup{}, map[types.NamespacedName]map[types.UID]bool{}, map[types.UID]types.NamespacedName{}}
}

// GroupOf is the group that a pod names, if it names one.
func GroupOf(pod *v1.Pod) (types.NamespacedName, bool) {
	if g := pod.Spec.SchedulingGroup; g != nil && g.PodGroupName != nil {
		return types.NamespacedName{Namespace: pod.Namespace, Name: *g.PodGroupName}, true
	}
	return types.NamespacedName{}, false
}

// SetPodGroup takes over a group; nil removes it.
func (c *Cluster) SetPodGroup(name types.NamespacedName, g *PodGroup) {
	if delete(c.groups.known, name); g != nil {
		c.groups.known[name] = g
	}
}

// PodGroup returns a group, nil if there is none of that name.
func (c *Cluster) PodGroup(name types.NamespacedName) *PodGroup { return c.groups.known[name] }

// HasPodGroups tells whether there is any group.
func (c *Cluster) HasPodGroups() bool { return len(c.groups.known) > 0 }

// Join counts a pod, placed or not, among those of the group that it names.
func (c *Cluster) Join(pod *v1.Pod) {
	name, ok := GroupOf(pod)
	if !ok {
		return
	}
	if c.groups.members[name] == nil {
		c.groups.members[name] = map[types.UID]bool{}
	}
	c.groups.members[name][pod.UID] = true
	c.groups.of[pod.UID] = name
}

// Leave forgets a pod that is gone.
func (c *Cluster) Leave(uid types.UID) {
	name, ok := c.groups.of[uid]
	if !ok {
		return
	}
	delete(c.groups.of, uid)
	if delete(c.groups.members[name], uid); len(c.groups.members[name]) == 0 {
		delete(c.groups.members, name)
	}
}

// Members are the pods of a group; the map is the cluster's.
func (c *Cluster) Members(name types.NamespacedName) map[types.UID]bool {
	return c.groups.members[name]
}

// Placed counts those of a group that have a node.
func (c *Cluster) Placed(name types.NamespacedName) (n int) {
	for uid := range c.groups.members[name] {
		if at, ok := c.pods[uid]; ok && !at.pod.Nominated {
			n++
		}
	}
	return n
}

// Companions are the placed pods that have to go when one goes, itself included.
func (c *Cluster) Companions(p *Pod) []*Pod {
	name, ok := c.groups.of[p.UID]
	if g := c.groups.known[name]; !ok || g == nil || !g.Together {
		return []*Pod{p}
	}
	var out []*Pod
	for uid := range c.groups.members[name] {
		if at, ok := c.pods[uid]; ok && !at.pod.Nominated {
			out = append(out, at.pod)
		}
	}
	slices.SortFunc(out, func(a, b *Pod) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

func (g podGroups) clone() podGroups {
	out := podGroups{maps.Clone(g.known), map[types.NamespacedName]map[types.UID]bool{}, maps.Clone(g.of)}
	for name, members := range g.members {
		out.members[name] = maps.Clone(members)
	}
	return out
}
