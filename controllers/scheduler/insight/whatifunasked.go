package insight

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/podfacts"
)

// waiting are the pods that try again because nodes were added or changed, the oldest first. Those
// that are expected on a node keep their place there.
func (t *trial) waiting() (all []newcomer) {
	if len(t.AddNodes)+len(t.ChangeNodes) == 0 {
		return nil
	}
	for _, p := range t.Waiting {
		if _, placed := t.cluster.NodeOf(p.UID); !placed && p.DeletionTimestamp == nil && len(p.Spec.SchedulingGates) == 0 {
			all = append(all, newcomer{set: p.Namespace + "/" + p.Name, pod: p, exists: true})
		}
	}
	slices.SortFunc(all, func(a, b newcomer) int {
		return cmp.Or(a.pod.CreationTimestamp.Compare(b.pod.CreationTimestamp.Time), cmp.Compare(a.set, b.set))
	})
	if len(all) > mostPods {
		t.caveat(fmt.Sprintf("of %d pods that wait only the oldest %d were tried", len(all), mostPods))
		return all[:mostPods]
	}
	return all
}

// daemons are the pods that DaemonSets make for the added nodes.
func (t *trial) daemons(ctx context.Context) (all []newcomer, _ error) {
	if len(t.added) == 0 || t.DaemonSets == nil {
		return nil, nil
	}
	sets, err := t.DaemonSets()
	if err != nil {
		t.caveat("added nodes have no pods of DaemonSets: " + err.Error())
	}
	for i := range sets {
		ds := &sets[i]
		where := podfacts.NewDaemonPlacement(ds, klog.FromContext(ctx))
		var model *v1.Pod
		for _, node := range t.added {
			if run, _ := where.At(node); !run || ds.DeletionTimestamp != nil {
				continue
			}
			if len(all) == mostPods {
				return nil, fmt.Errorf("spec.addNodes: they would get more than %d pods of DaemonSets; ask for fewer", mostPods)
			}
			if model == nil {
				model = t.daemonModel(ds)
			}
			pod := again(model)
			pod.Name = ds.Name + "-" + node.Name
			pod.UID = types.UID("what-if/" + ds.Namespace + "/" + pod.Name)
			podfacts.MakeDaemon(pod, node.Name)
			all = append(all, newcomer{set: ds.Namespace + "/daemonset/" + ds.Name, pod: pod})
		}
	}
	slices.SortStableFunc(all, func(a, b newcomer) int { return cmp.Compare(a.set, b.set) })
	return all, nil
}

// daemonModel is a current pod of a DaemonSet, which has all that admission adds, or else its template.
func (t *trial) daemonModel(ds *appsv1.DaemonSet) (model *v1.Pod) {
	selector, generation := labels.ValidatedSetSelector(ds.Spec.Template.Labels), ds.Annotations[appsv1.DeprecatedTemplateGeneration]
	t.cluster.Each(func(n *framework.Node) {
		for _, p := range n.Pods {
			if model != nil || p.Namespace != ds.Namespace || p.Labels["pod-template-generation"] != generation || !selector.Matches(labels.Set(p.Labels)) {
				continue
			}
			if pod := t.PodOf(p.Namespace, p.Name); pod != nil && metav1.IsControlledBy(pod, ds) {
				model = pod
			}
		}
	})
	if model != nil {
		return model
	}
	t.caveat(fmt.Sprintf("DaemonSet %s/%s has no current pod to go by: its template counts, without what admission adds, such as a priority", ds.Namespace, ds.Name))
	template := ds.Spec.Template.DeepCopy()
	template.Namespace = ds.Namespace
	model = &v1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	for _, c := range podfacts.Containers(model) { // limits stand for requests in pods, not yet in templates
		requests := v1.ResourceList{}
		maps.Copy(requests, c.Resources.Limits)
		maps.Copy(requests, c.Resources.Requests)
		c.Resources.Requests = requests
	}
	return model
}
