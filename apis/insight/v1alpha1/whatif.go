package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// WhatIf asks what would happen. The answer is made on the cluster as it is, changes nothing, and is
// not stored: it comes back in the status of what was created.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type WhatIf struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              WhatIfSpec   `json:"spec"`
	Status            WhatIfStatus `json:"status,omitempty"`
}

// WhatIfSpec are changes. Those of nodes come first; then the pods of DaemonSets on added nodes,
// those that wait already and those that have lost their nodes; then added pods in their order.
type WhatIfSpec struct {
	// Pods are added.
	// +listType=atomic
	Pods []PodSet `json:"pods,omitempty"`
	// Workloads are Deployments, ReplicaSets, StatefulSets, Jobs or Pods as they would be applied; the
	// pods that they make are added after Pods. All claims of a StatefulSet count as new ones.
	// +listType=atomic
	Workloads []runtime.RawExtension `json:"workloads,omitempty"`
	// AddNodes are added, ChangeNodes changed.
	// +listType=atomic
	AddNodes []NodeSet `json:"addNodes,omitempty"`
	// +listType=atomic
	ChangeNodes []NodeChange `json:"changeNodes,omitempty"`
	// RemoveNodes are gone with their pods, whose controllers make others; CordonNodes take no new
	// pods; from DrainNodes the pods are evicted as kubectl drain does it.
	// +listType=atomic
	RemoveNodes []string `json:"removeNodes,omitempty"`
	// +listType=atomic
	CordonNodes []string `json:"cordonNodes,omitempty"`
	// +listType=atomic
	DrainNodes []string `json:"drainNodes,omitempty"`
}

// PodSet are equal pods.
type PodSet struct {
	// Name is how the answer calls them.
	Name string `json:"name"`
	// Namespace is the question's where it is empty, or default.
	Namespace string `json:"namespace,omitempty"`
	// Count is 1 where it is 0.
	Count    int32                  `json:"count,omitempty"`
	Template corev1.PodTemplateSpec `json:"template"`
}

// NodeSet are equal nodes.
type NodeSet struct {
	// Count is 1 where it is 0.
	Count int32 `json:"count,omitempty"`
	// Like names a node of the cluster that they are like, in all that is not said here.
	Like string `json:"like,omitempty"`
	// Labels are added.
	Labels map[string]string `json:"labels,omitempty"`
	// +listType=atomic
	Taints []corev1.Taint `json:"taints,omitempty"`
	// Allocatable is what they offer to pods.
	Allocatable corev1.ResourceList `json:"allocatable,omitempty"`
}

// NodeChange changes a node.
type NodeChange struct {
	Name string `json:"name"`
	// Labels are set; an empty value takes the label away.
	Labels map[string]string `json:"labels,omitempty"`
	// Allocatable replaces what the node offers of the resources that are named.
	Allocatable corev1.ResourceList `json:"allocatable,omitempty"`
}

// WhatIfStatus is the answer.
type WhatIfStatus struct {
	// Placed says how many pods would go to which nodes.
	// +listType=atomic
	Placed []PlacedPods `json:"placed,omitempty"`
	// Pending would wait, and why.
	// +listType=atomic
	Pending []PendingPods `json:"pending,omitempty"`
	// Evicted are pods, as namespace/name, that would go for those of higher priority.
	// +listType=atomic
	Evicted []string `json:"evicted,omitempty"`
	// Blocked are pods that a drain would not get rid of, and why.
	// +listType=atomic
	Blocked []BlockedPod `json:"blocked,omitempty"`
	// Before and After are how much of the nodes is asked for.
	Before Use `json:"before"`
	After  Use `json:"after"`
	// Nodes are those whose use would change, the first 1,000 by name; MoreNodes counts the rest.
	// +listType=atomic
	Nodes     []NodeUse `json:"nodes,omitempty"`
	MoreNodes int32     `json:"moreNodes,omitempty"`
	// Caveats say what the answer leaves out, such as extenders, which are not asked.
	// +listType=atomic
	Caveats []string `json:"caveats,omitempty"`
}

// NodeUse is how much of one node is asked for. Before is empty for one that is added, After for
// one that is removed.
type NodeUse struct {
	Name   string `json:"name"`
	Before Use    `json:"before"`
	After  Use    `json:"after"`
}

// PlacedPods are pods of a set on a node.
type PlacedPods struct {
	Pods  string `json:"pods"`
	Node  string `json:"node"`
	Count int32  `json:"count"`
}

// PendingPods are pods of a set that no node would take.
type PendingPods struct {
	Pods   string `json:"pods"`
	Count  int32  `json:"count"`
	Reason string `json:"reason"`
}

// BlockedPod is a pod that would stay.
type BlockedPod struct {
	// Pod is namespace/name.
	Pod    string `json:"pod"`
	Node   string `json:"node"`
	Reason string `json:"reason"`
}

// Use is how much of some nodes is asked for.
type Use struct {
	Nodes int32 `json:"nodes"`
	Pods  int32 `json:"pods"`
	// Requested and Allocatable are sums of cpu and memory.
	Requested   corev1.ResourceList `json:"requested,omitempty"`
	Allocatable corev1.ResourceList `json:"allocatable,omitempty"`
}
