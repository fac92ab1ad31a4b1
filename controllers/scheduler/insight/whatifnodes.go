package insight

import (
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
)

// changeNodes does what is asked of nodes and returns the pods that have to go elsewhere.
func (t *trial) changeNodes() (homeless []*v1.Pod, err error) {
	find := func(field string, i int, name string) (*framework.Node, error) {
		if k, ok := t.cluster.Index(name); ok {
			return t.cluster.At(k), nil
		}
		return nil, fmt.Errorf("spec.%s[%d]: there is no node %q", field, i, name)
	}
	total := 0
	for i := range t.AddNodes {
		set := &t.AddNodes[i]
		count := max(1, int(set.Count))
		if total += count; total > mostNodes {
			return nil, fmt.Errorf("spec.addNodes: more than %d nodes; ask for fewer", mostNodes)
		}
		var like *v1.Node
		if set.Like != "" {
			n, err := find("addNodes", i, set.Like)
			if err != nil {
				return nil, err
			}
			like = n.Object
		}
		for range count {
			t.made++
			name := fmt.Sprintf("new-%d", t.made)
			node := newNode(name, like, set)
			t.added = append(t.added, node)
			t.cluster.SetNode(node)
			if like != nil {
				t.equip(name, like.Name)
			}
		}
	}
	for i, change := range t.ChangeNodes {
		n, err := find("changeNodes", i, change.Name)
		if err != nil {
			return nil, err
		}
		object := n.Object.DeepCopy()
		set(object, change.Labels, change.Allocatable)
		t.cluster.SetNode(object)
	}
	for field, names := range map[string][]string{"cordonNodes": t.CordonNodes, "drainNodes": t.DrainNodes} {
		for i, name := range names {
			n, err := find(field, i, name)
			if err != nil {
				return nil, err
			}
			object := n.Object.DeepCopy()
			object.Spec.Unschedulable = true
			t.cluster.SetNode(object)
		}
	}
	homeless = t.drain()
	for i, name := range t.RemoveNodes {
		n, err := find("removeNodes", i, name)
		if err != nil {
			return nil, err
		}
		for _, p := range n.Pods {
			t.cluster.RemovePod(p.UID)
			if pod := t.PodOf(p.Namespace, p.Name); pod != nil && !p.Terminating && owner(pod) != "" && owner(pod) != "DaemonSet" && owner(pod) != "Node" {
				homeless = append(homeless, again(pod))
			}
		}
		t.cluster.RemoveNode(name)
	}
	return homeless, nil
}

// drain evicts the pods of all drained nodes as kubectl does it without further flags but
// --ignore-daemonsets. They share their budgets, of which those that stay anyway use nothing.
func (t *trial) drain() (homeless []*v1.Pod) {
	block := func(p *framework.Pod, reason string) {
		node, _ := t.cluster.NodeOf(p.UID)
		t.status.Blocked = append(t.status.Blocked, v1alpha1.BlockedPod{Pod: p.Namespace + "/" + p.Name, Node: node, Reason: reason})
	}
	var going []*framework.Pod
	var objects []*v1.Pod
	done := map[string]bool{}
	for _, name := range t.DrainNodes {
		if done[name] {
			continue
		}
		done[name] = true
		i, _ := t.cluster.Index(name)
		for _, p := range t.cluster.At(i).Pods {
			switch pod := t.PodOf(p.Namespace, p.Name); {
			case pod == nil, p.Nominated, p.Terminating, owner(pod) == "DaemonSet", owner(pod) == "Node":
			case owner(pod) == "":
				block(p, "no controller would make it anew (--force)")
			case slices.ContainsFunc(pod.Spec.Volumes, func(v v1.Volume) bool { return v.EmptyDir != nil }):
				block(p, "it has local data in an emptyDir (--delete-emptydir-data)")
			default:
				going, objects = append(going, p), append(objects, pod)
			}
		}
	}
	for i, over := range t.cluster.OverBudget(going) {
		if over {
			block(going[i], "its PodDisruptionBudget does not allow it now")
			continue
		}
		t.cluster.RemovePod(going[i].UID)
		homeless = append(homeless, again(objects[i]))
	}
	return homeless
}

// owner is the kind of a pod's controller.
func owner(pod *v1.Pod) string {
	if ref := metav1.GetControllerOfNoCopy(pod); ref != nil {
		return ref.Kind
	}
	return ""
}

// again is the pod that a controller makes in place of one that went.
func again(pod *v1.Pod) *v1.Pod {
	next := pod.DeepCopy()
	next.Spec.NodeName, next.Status, next.DeletionTimestamp = "", v1.PodStatus{}, nil
	return next
}

func newNode(name string, like *v1.Node, s *v1alpha1.NodeSet) *v1.Node {
	node := &v1.Node{}
	if like != nil {
		node = like.DeepCopy()
	}
	node.Name, node.UID, node.Spec.Unschedulable = name, types.UID("what-if-"+name), false
	set(node, s.Labels, s.Allocatable)
	set(node, map[string]string{v1.LabelHostname: name}, nil)
	if s.Taints != nil {
		node.Spec.Taints = s.Taints
	}
	if _, ok := node.Status.Allocatable[v1.ResourcePods]; !ok {
		set(node, nil, v1.ResourceList{v1.ResourcePods: resource.MustParse("110")})
	}
	return node
}

func set(node *v1.Node, labels map[string]string, allocatable v1.ResourceList) {
	if node.Labels == nil {
		node.Labels = map[string]string{}
	}
	for key, value := range labels {
		if node.Labels[key] = value; value == "" {
			delete(node.Labels, key)
		}
	}
	if node.Status.Allocatable == nil {
		node.Status.Allocatable = v1.ResourceList{}
	}
	maps.Copy(node.Status.Allocatable, allocatable)
}

// equip gives a new node the drivers and devices that another has of its own.
func (t *trial) equip(name, like string) {
	if drivers := t.cluster.Storage().CSINode(like).DeepCopy(); drivers != nil {
		drivers.Name = name
		t.cluster.SetStorage(drivers)
	}
	for _, s := range t.cluster.Devices().Near(like) {
		if ptr.Deref(s.Spec.NodeName, "") == like {
			s = s.DeepCopy()
			s.Name, s.Spec.Pool.Name, s.Spec.NodeName = name+"/"+s.Name, name+"/"+s.Spec.Pool.Name, &name
			t.cluster.SetDevice(s)
		}
	}
}
