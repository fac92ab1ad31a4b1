package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// SchedulingExplanation says why a pod is on its node, or why it is on none. It has the pod's name,
// is made when somebody asks, and is not stored.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type SchedulingExplanation struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Node is where the pod is; empty while it waits.
	Node string `json:"node,omitempty"`
	// Summary is the answer in one sentence.
	Summary string `json:"summary"`
	// WaysOut are what would let a waiting pod run, the nearest first.
	// +listType=atomic
	WaysOut []string `json:"waysOut,omitempty"`
	// Choice is how the node was chosen. It is known for the last placements only.
	Choice *Choice `json:"choice,omitempty"`
	// Groups are the nodes as they are now, together where the same is said of them; those that
	// can take the pod first, the best before others.
	// +listType=atomic
	Groups []NodeGroup `json:"groups,omitempty"`
	// Caveats say what the answer leaves out, such as extenders, which are not asked.
	// +listType=atomic
	Caveats []string `json:"caveats,omitempty"`
}

// Choice is how a node was chosen.
type Choice struct {
	Time metav1.Time `json:"time"`
	// Feasible is how many of all Nodes could have taken the pod.
	Feasible int32 `json:"feasible"`
	Nodes    int32 `json:"nodes"`
	// Attempts is how often the pod was tried, this time included.
	Attempts int32 `json:"attempts"`
	// Score is the sum of what plugins gave the node, with their weights.
	Score int64 `json:"score"`
	// Scores are its parts. There are none where the pod named its node or extenders chose it.
	// +listType=atomic
	Scores []PluginScore `json:"scores,omitempty"`
}

// PluginScore is what one plugin gives a node: up to 100 times its weight.
type PluginScore struct {
	Plugin string `json:"plugin"`
	Score  int64  `json:"score"`
}

// NodeGroup are nodes of which the same is said.
type NodeGroup struct {
	// Count is how many there are, Nodes are the names of the first ten.
	Count int32 `json:"count"`
	// +listType=atomic
	Nodes []string `json:"nodes"`
	// Verdicts are the reasons against them; none for nodes that can take the pod.
	// +listType=atomic
	Verdicts []Verdict `json:"verdicts,omitempty"`
	// Scores are those of each of the nodes, if they can take the pod, and Total is their sum.
	// +listType=atomic
	Scores []PluginScore `json:"scores,omitempty"`
	Total  int64         `json:"total,omitempty"`
	// Mixed says that these are all nodes that are worse than those of the first twenty groups: Scores
	// and Total are those of the best of them, which is the first of Nodes.
	Mixed bool `json:"mixed,omitempty"`
}

// Verdict is why a plugin rejects nodes.
type Verdict struct {
	Plugin string `json:"plugin"`
	Reason string `json:"reason"`
	// Detail has the numbers of the node that comes nearest.
	Detail string `json:"detail,omitempty"`
}

// SchedulingExplanationList is a list of explanations.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type SchedulingExplanationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []SchedulingExplanation `json:"items"`
}
