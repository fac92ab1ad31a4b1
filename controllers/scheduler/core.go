package scheduler

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/extender"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
	"proa.dev/proa/controllers/scheduler/plugins"
	"proa.dev/proa/controllers/scheduler/queue"
	"proa.dev/proa/podfacts"
)

// core is the scheduler without I/O and without a clock: what is told to it,
// and what it decides. It is not safe for concurrent use.
type core struct {
	// profiles are by their names.
	profiles map[string]*profile
	cluster  *framework.Cluster
	queue    *queue.Queue
	// pending has every pod that is not bound and is ours, assumed ones included.
	pending map[types.UID]*v1.Pod
	// assumed has the pods that were given a node here, until the API confirms it.
	assumed map[types.UID]*queue.Item
	// nominated has the nodes on which others are evicted for a pod. The cluster has it there
	// already, so that only pods of higher priority take its place.
	nominated map[types.UID]string
	// reserved is what was set aside for pods that are assumed on a node.
	reserved map[types.UID][]framework.Reservation
	held     held
	// extenders are asked about pods, too; the core only looks which pods concern them.
	extenders []*extender.Extender
	// asked are the pods about which somebody else is being asked, and whether they have changed
	// since.
	asked map[types.UID]bool
	// deadlines say until when gangs keep their places while others go for them.
	deadlines map[types.NamespacedName]time.Time
	// decided are attempts of a group of pods that next has not told yet.
	decided []*attempt
	// choices are how the last pods got their nodes.
	choices choices
	// leaving are victims that the API is being told to evict, or that have not gone yet.
	leaving map[types.UID]bool
}

// profile is one of the schedulers that this one is.
type profile struct {
	Profile
	engine    *placement.Engine
	reservers []framework.Reserver
	gates     []framework.Gate
	gangs     bool // pods of a group are placed together
}

// shape is the class key of a pod, in which profiles differ.
func (p *profile) shape(pod *framework.Pending) string { return p.Name + "\x00" + p.engine.Shape(pod) }

func newCore(profiles []Profile, times queue.Options, random *rand.Rand) *core {
	cluster := framework.NewCluster()
	byName, all := map[string]*profile{}, []framework.Weighted(nil)
	for _, p := range profiles {
		one := &profile{Profile: p, engine: placement.New(p.Plugins, cluster, random)}
		for _, plugin := range p.Plugins {
			if r, ok := plugin.Plugin.(framework.Reserver); ok {
				one.reservers = append(one.reservers, r)
			}
			one.gangs = one.gangs || plugin.Name() == plugins.GangScheduling{}.Name()
			if g, ok := plugin.Plugin.(framework.Gate); ok {
				one.gates = append(one.gates, g)
			}
			if !slices.ContainsFunc(all, func(w framework.Weighted) bool { return w.Name() == plugin.Name() }) {
				all = append(all, plugin)
			}
		}
		byName[p.Name] = one
	}
	return &core{
		profiles:  byName,
		cluster:   cluster,
		queue:     queue.New(append(all, framework.Weighted{Plugin: extenders{}}), times),
		pending:   map[types.UID]*v1.Pod{},
		assumed:   map[types.UID]*queue.Item{},
		nominated: map[types.UID]string{},
		leaving:   map[types.UID]bool{},
		asked:     map[types.UID]bool{},
		deadlines: map[types.NamespacedName]time.Time{},
		held:      held{map[string]map[types.UID]bool{}, map[types.UID]string{}},
		reserved:  map[types.UID][]framework.Reservation{},
	}
}

// of is the profile of a pod, nil if it is another scheduler's.
func (c *core) of(pod *v1.Pod) *profile { return c.profiles[pod.Spec.SchedulerName] }

// attempt is one try to place one pod.
type attempt struct {
	item *queue.Item
	// node is where the pod is assumed to be now; empty if none took it.
	node string
	fit  *placement.FitError
	// reserved has to be written before the pod is bound.
	reserved []framework.Reservation
	// victims have to be evicted from the node for which the pod is nominated now.
	victims []*framework.Pod
	// idle is a claim whose devices are on no node that suits the pod, and that nobody else uses.
	idle *resourcev1.ResourceClaim
	// question is set instead of node and fit where extenders have a say: see settle.
	question *question
	// gang is set on the first attempt of a group's.
	gang *gangOutcome
	// err is why what the pod needs could not be set aside on its node; it is tried again.
	err error
}

// next tries the next ready pod; nil if none is ready.
func (c *core) next(now time.Time) *attempt {
	if len(c.decided) == 0 {
		c.decided = c.expire(now)
	}
	if len(c.decided) > 0 {
		return c.tell()
	}
	item := c.queue.Pop(now)
	if item == nil {
		return nil
	}
	if name, missing := c.gang(item.Pod); missing > 0 {
		return c.placeTogether(now, c.gather(now, item, name, missing))
	}
	return c.conclude(now, c.choose(now, item, nil))
}

// tell returns the first attempt that is decided.
func (c *core) tell() *attempt {
	a := c.decided[0]
	c.decided = c.decided[1:]
	return a
}

// assume has the pod on a node from now on, with what it needs there.
func (c *core) assume(now time.Time, item *queue.Item, found placement.Placement) *attempt {
	reserved, err := c.reserve(item.Pod, found.Node)
	if err != nil {
		c.release(item.Pod.UID)
		c.queue.Fail(now, item)
		return &attempt{item: item, err: err}
	}
	c.cluster.SetPod(item.Pod.Pod, found.Node)
	return c.commit(now, item, found, reserved)
}

// commit tells that a pod is on its node.
func (c *core) commit(now time.Time, item *queue.Item, found placement.Placement, reserved []framework.Reservation) *attempt {
	c.choices.add(item.Pod.UID, v1alpha1.Choice{Time: metav1.NewTime(now), Feasible: int32(found.Feasible), Nodes: int32(c.cluster.Len()), Attempts: int32(item.Attempts), Score: found.Score}, found.Scores)
	c.assumed[item.Pod.UID] = item
	c.queue.Event(now, framework.Event{Kind: framework.PodAssigned, Pod: item.Pod.Pod})
	return &attempt{item: item, node: found.Node, reserved: reserved}
}

// reserve has plugins set aside what they found for the pod on the node.
func (c *core) reserve(pod *framework.Pending, node string) ([]framework.Reservation, error) {
	if len(pod.Claims) == 0 && len(pod.Object.Spec.ResourceClaims) == 0 && len(pod.Requests.Scalar) == 0 {
		return nil, nil
	}
	i, ok := c.cluster.Index(node)
	if !ok {
		return nil, nil
	}
	for _, r := range c.of(pod.Object).reservers {
		set, err := r.Reserve(pod, c.cluster.At(i), c.cluster)
		if err != nil {
			return nil, fmt.Errorf("running Reserve plugin %q: %w", r.Name(), err)
		}
		if set != nil {
			c.reserved[pod.UID] = append(c.reserved[pod.UID], set)
		}
	}
	return c.reserved[pod.UID], nil
}

// release gives back what was set aside for a pod and is not needed any more.
func (c *core) release(uid types.UID) {
	for _, r := range c.reserved[uid] {
		r.Release(c.cluster)
	}
	delete(c.reserved, uid)
}

// bindFailed takes back an assumption. It reports whether the pod will be tried
// again; it will not if it is gone or bound by now.
func (c *core) bindFailed(now time.Time, item *queue.Item) (again bool) {
	uid := item.Pod.UID
	if c.assumed[uid] != item {
		return false
	}
	delete(c.assumed, uid)
	c.release(uid)
	c.released(now, c.cluster.RemovePod(uid))
	object, ok := c.pending[uid]
	if !ok {
		return false
	}
	item.Pod = framework.NewPending(object)
	item.Shape = c.of(object).shape(item.Pod)
	c.queue.Fail(now, item)
	return true
}

// bindDone notes that the API has accepted the binding; the informer will confirm it.
func (c *core) bindDone(item *queue.Item) {
	if c.assumed[item.Pod.UID] == item {
		delete(c.assumed, item.Pod.UID)
	}
	delete(c.reserved, item.Pod.UID)
}

// setNode takes over a new or changed node; it returns how many waiting pods that woke.
func (c *core) setNode(now time.Time, node *v1.Node) (woken int, label string) {
	old, changed := c.cluster.SetNode(node)
	if !changed {
		return 0, ""
	}
	event, ok := framework.NodeEvent(old, node)
	if !ok {
		return 0, ""
	}
	return c.queue.Event(now, event), event.Label()
}

// setStorage takes over an object that is about volumes.
func (c *core) setStorage(now time.Time, kind framework.EventKind, o client.Object) {
	old := c.cluster.SetStorage(o)
	c.queue.Event(now, framework.Event{Kind: kind, Object: o, Old: old})
}

// removeStorage forgets one that is gone; gone is what that means to pods, 0 for nothing.
func (c *core) removeStorage(now time.Time, gone framework.EventKind, o client.Object) {
	c.cluster.RemoveStorage(o)
	if gone != 0 {
		c.queue.Event(now, framework.Event{Kind: gone, Object: o})
	}
}

// setNamespace takes over the labels of a namespace.
func (c *core) setNamespace(now time.Time, name string, labels map[string]string) {
	if c.cluster.SetNamespace(name, labels) {
		c.queue.Event(now, framework.Event{Kind: framework.NamespaceLabel})
	}
}

// removeNode forgets a node that is gone.
func (c *core) removeNode(now time.Time, name string) {
	if node := c.cluster.RemoveNode(name); node != nil {
		c.queue.Event(now, framework.Event{Kind: framework.NodeGone, OldNode: node})
	}
}

// setPod takes over a new or changed pod.
func (c *core) setPod(now time.Time, pod *v1.Pod) {
	switch {
	case podfacts.Terminal(pod):
		c.removePod(now, pod.UID)
	case pod.Spec.NodeName != "":
		c.setBound(now, pod)
	case c.of(pod) != nil:
		c.setPending(now, pod)
	}
}

func (c *core) setBound(now time.Time, pod *v1.Pod) {
	delete(c.nominated, pod.UID)
	delete(c.pending, pod.UID)
	delete(c.assumed, pod.UID)
	delete(c.asked, pod.UID)
	c.queue.Delete(pod.UID)
	c.join(now, pod)
	p := framework.NewPod(pod)
	old := c.cluster.SetPod(p, pod.Spec.NodeName)
	switch {
	case old == nil:
		c.queue.Event(now, framework.Event{Kind: framework.PodAssigned, Pod: p})
	default:
		if old.Requests.AtLeastSome(old.Requests, p.Requests) {
			c.queue.Event(now, framework.Event{Kind: framework.PodScaledDown, Pod: old})
		}
		if !maps.Equal(old.Labels, p.Labels) {
			c.queue.Event(now, framework.Event{Kind: framework.PodRelabeled, Pod: p})
		}
	}
}

func (c *core) setPending(now time.Time, pod *v1.Pod) {
	old := c.pending[pod.UID]
	c.pending[pod.UID] = pod
	if c.assumed[pod.UID] != nil {
		return
	}
	if changed, ok := c.asked[pod.UID]; ok {
		c.asked[pod.UID] = changed || !onlyStatus(old, pod)
		return
	}
	if _, on := c.cluster.NodeOf(pod.UID); on && c.nominated[pod.UID] == "" {
		return // bound by us; this is an older version of the pod
	}
	if pod.DeletionTimestamp != nil {
		c.queue.Delete(pod.UID)
		return
	}
	if c.queue.Has(pod.UID) && onlyStatus(old, pod) {
		return
	}
	pending := framework.NewPending(pod)
	if node := pod.Status.NominatedNodeName; old == nil && node != "" {
		c.nominate(pending, node) // by a scheduler before this one
	}
	c.join(now, pod)
	pending.Held = c.hold(pending)
	c.queue.Add(now, pending, c.of(pod).shape(pending))
}

// onlyStatus tells whether two versions of a pod are the same to plugins.
func onlyStatus(old, pod *v1.Pod) bool {
	return old != nil && old.Generation == pod.Generation && old.Generation != 0 && framework.SameLabels(old, pod) && framework.SameClaims(old, pod)
}

// removePod forgets a pod that is gone or finished.
func (c *core) removePod(now time.Time, uid types.UID) {
	victim := c.leaving[uid]
	node, _ := c.cluster.NodeOf(uid)
	delete(c.nominated, uid)
	delete(c.leaving, uid)
	delete(c.pending, uid)
	delete(c.asked, uid)
	delete(c.assumed, uid)
	c.release(uid)
	c.queue.Delete(uid)
	c.cluster.Leave(uid)
	c.held.remove(uid)
	pod := c.cluster.RemovePod(uid)
	if pod != nil {
		c.queue.Event(now, framework.Event{Kind: framework.PodGone, Pod: pod, Victim: victim})
	}
	// Who waits for victims waits for others that are ending there, too.
	if victim || pod != nil && pod.Terminating {
		c.cleared(now, node)
	}
}

func (c *core) released(now time.Time, pod *framework.Pod) {
	if pod != nil {
		c.queue.Event(now, framework.Event{Kind: framework.PodGone, Pod: pod})
	}
}
