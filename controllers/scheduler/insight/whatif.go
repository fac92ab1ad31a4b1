package insight

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
)

// Question is what is asked, and what of the cluster is not in the scheduler's picture.
type Question struct {
	v1alpha1.WhatIfSpec
	Namespace string // of pods that name none
	// PodOf returns a pod of the cluster, nil if it is gone.
	PodOf func(namespace, name string) *v1.Pod
	// TemplateOf returns a template for claims of devices.
	TemplateOf func(namespace, name string) (*resourcev1.ResourceClaimTemplate, error)
	// Plugins are those of a scheduler's name, nil if it is not ours; "" is the first.
	Plugins func(scheduler string) []framework.Weighted
	// Waiting are the pods that are not bound; they are not changed.
	Waiting []*v1.Pod
	// DaemonSets returns those of the cluster; nil means that there are none.
	DaemonSets func() ([]appsv1.DaemonSet, error)
	// Extended tells whether extenders have a say about a pod; nil means that there are none.
	Extended func(*v1.Pod) bool
}

// mostPods is how many pods one question may add: each is placed one after the other. mostNodes
// is how many nodes.
const mostPods, mostNodes = 20000, 20000

// trial is a question being answered on a copy of the cluster.
type trial struct {
	Question
	// failed are gangs that turned out not to fit, with the reason; refused is the last reason of each group.
	failed, refused map[types.NamespacedName]string
	cluster         *framework.Cluster
	engines         map[string]*placement.Engine // by scheduler; nil for others' than ours
	defaultClass    string                       // of claims
	made            int                          // pods and nodes, for their names
	added           []*v1.Node
	status          v1alpha1.WhatIfStatus
	placed          map[v1alpha1.PlacedPods]int32
	pending         map[v1alpha1.PendingPods]int32
	order           []v1alpha1.PendingPods
}

// WhatIf answers a question. The cluster is the caller's copy.
func WhatIf(ctx context.Context, q Question, cluster *framework.Cluster) (v1alpha1.WhatIfStatus, error) {
	failed := map[types.NamespacedName]string{}
	for {
		t := &trial{
			Question: q, cluster: cluster, failed: failed, refused: map[types.NamespacedName]string{},
			engines: map[string]*placement.Engine{}, placed: map[v1alpha1.PlacedPods]int32{}, pending: map[v1alpha1.PendingPods]int32{},
		}
		if cluster.HasPodGroups() { // what a gang did that does not fit is undone by beginning anew
			t.cluster = cluster.Clone()
		}
		if again, err := t.run(ctx); !again || err != nil {
			return t.status, err
		}
	}
}

// newcomer is a pod to place, with what the answer calls it.
type newcomer struct {
	set string
	pod *v1.Pod
	// exists: the pod is one of the cluster, and has its claims already.
	exists bool
}

// run answers the question, unless one more gang has failed.
func (t *trial) run(ctx context.Context) (again bool, err error) {
	before := loads(t.cluster)
	t.defaultClass = t.cluster.Storage().DefaultClass()
	all, err := t.newcomers(ctx)
	if err != nil {
		return false, err
	}
	t.cluster.Devices().Together(true) // nobody writes claims here, so nobody waits for that
	for _, n := range all {
		t.cluster.Join(n.pod)
	}
	for _, n := range all {
		if ctx.Err() != nil {
			return false, ctx.Err() // nobody waits for the answer
		}
		node, reason := t.place(n.pod, n.exists)
		if node != "" {
			t.placed[v1alpha1.PlacedPods{Pods: n.set, Node: node}]++
			continue
		}
		t.wait(n.set, reason)
		if name, ok := framework.GroupOf(n.pod); ok && t.placesGangs(n.pod) {
			t.refused[name] = reason
		}
	}
	for _, n := range all {
		name, _ := framework.GroupOf(n.pod)
		if g := t.cluster.PodGroup(name); g != nil && t.refused[name] != "" && t.failed[name] == "" && t.cluster.Placed(name) < g.MinCount {
			t.failed[name] = "pod group is unschedulable: " + t.refused[name]
			return true, nil
		}
	}
	t.finish()
	t.compare(before, loads(t.cluster))
	return false, nil
}

func (t *trial) placesGangs(pod *v1.Pod) bool {
	return slices.ContainsFunc(t.Plugins(pod.Spec.SchedulerName), func(w framework.Weighted) bool { return w.Name() == "GangScheduling" })
}

// newcomers changes the nodes, and returns the pods that this moves and those that are added.
func (t *trial) newcomers(ctx context.Context) (all []newcomer, err error) {
	waiting := t.waiting() // before those that are expected on a removed node count twice
	homeless, err := t.changeNodes()
	if err != nil {
		return nil, err
	}
	if all, err = t.daemons(ctx); err != nil {
		return nil, err
	}
	all = append(all, waiting...)
	for _, p := range homeless {
		all = append(all, newcomer{set: p.Namespace + "/" + p.Name, pod: p})
	}
	slices.SortStableFunc(all, func(a, b newcomer) int {
		return cmp.Compare(corev1helpers.PodPriority(b.pod), corev1helpers.PodPriority(a.pod))
	})
	total := 0
	for i := range t.Pods {
		set := t.Pods[i].DeepCopy()
		count := max(1, int(set.Count))
		if total += count; total > mostPods {
			return nil, fmt.Errorf("spec.pods: more than %d pods; ask for fewer at a time", mostPods)
		}
		set.Template.Namespace = cmp.Or(set.Namespace, t.Namespace, metav1.NamespaceDefault)
		if o := metav1.GetControllerOfNoCopy(&set.Template); o != nil && o.UID == "" { // it comes with its pods, and has them spread
			o.Name = fmt.Sprintf("what-if/%d", i)
			t.cluster.SetController(o.Kind, set.Template.Namespace, o.Name, &metav1.LabelSelector{MatchLabels: set.Template.Labels})
		}
		for range count {
			pod := &v1.Pod{ObjectMeta: set.Template.ObjectMeta, Spec: set.Template.Spec} // they share what it points to
			t.made++
			pod.Name, pod.UID = fmt.Sprintf("%s-%d", set.Name, t.made), types.UID(fmt.Sprintf("what-if-%d", t.made))
			all = append(all, newcomer{set: set.Name, pod: pod})
		}
	}
	return all, nil
}

// engine returns that of a scheduler, nil if it is not ours.
func (t *trial) engine(scheduler string) *placement.Engine {
	e, ok := t.engines[scheduler]
	if !ok {
		if plugins := t.Plugins(scheduler); plugins != nil {
			e = placement.New(plugins, t.cluster, rand.New(rand.NewPCG(1, 1)))
		}
		t.engines[scheduler] = e
	}
	return e
}

func (t *trial) caveat(text string) {
	if !slices.Contains(t.status.Caveats, text) {
		t.status.Caveats = append(t.status.Caveats, text)
	}
}

func (t *trial) wait(set, reason string) {
	key := v1alpha1.PendingPods{Pods: set, Reason: reason}
	if t.pending[key]++; t.pending[key] == 1 {
		t.order = append(t.order, key)
	}
}

// place does what the scheduler would do with a pod; it returns its node, or why it waits.
func (t *trial) place(pod *v1.Pod, exists bool) (node, reason string) {
	engine := t.engine(pod.Spec.SchedulerName)
	switch group, _ := framework.GroupOf(pod); {
	case engine == nil:
		return "", "it waits for a scheduler called " + pod.Spec.SchedulerName
	case len(pod.Spec.SchedulingGates) > 0:
		return "", "it waits until its scheduling gates are taken away"
	case t.failed[group] != "":
		return "", t.failed[group]
	}
	if t.Extended != nil && t.Extended(pod) {
		t.caveat(WithoutExtenders)
	}
	if !exists {
		t.claimVolumes(pod)
		if err := t.claimDevices(pod); err != nil {
			return "", err.Error()
		}
	}
	pending := framework.NewPending(pod)
	shape := engine.Shape(pending)
	found, fit := engine.Place(pending, shape)
	if fit != nil {
		p := engine.Preempt(pending, shape, fit)
		if p == nil {
			return "", fit.Error()
		}
		for _, victim := range p.Victims {
			for _, v := range t.cluster.Companions(victim) {
				t.cluster.RemovePod(v.UID)
				t.status.Evicted = append(t.status.Evicted, v.Namespace+"/"+v.Name)
			}
		}
		found.Node = p.Node
	}
	i, _ := t.cluster.Index(found.Node)
	for _, plugin := range t.Plugins(pod.Spec.SchedulerName) {
		if r, ok := plugin.Plugin.(framework.Reserver); ok {
			if _, err := r.Reserve(pending, t.cluster.At(i), t.cluster); err != nil {
				return "", err.Error()
			}
		}
	}
	t.cluster.SetPod(pending.Pod, found.Node)
	return found.Node, ""
}

func (t *trial) finish() {
	for key, n := range t.placed {
		key.Count = n
		t.status.Placed = append(t.status.Placed, key)
	}
	slices.SortFunc(t.status.Placed, func(a, b v1alpha1.PlacedPods) int {
		return cmp.Or(cmp.Compare(a.Pods, b.Pods), cmp.Compare(a.Node, b.Node))
	})
	for _, key := range t.order {
		n := t.pending[key]
		key.Count = n
		t.status.Pending = append(t.status.Pending, key)
	}
}
