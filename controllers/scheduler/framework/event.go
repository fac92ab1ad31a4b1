package framework

import (
	"slices"

	v1 "k8s.io/api/core/v1"
)

// EventKind is a set of kinds of change in the cluster.
type EventKind uint32

const (
	NodeAdd EventKind = 1 << iota
	NodeAllocatable
	NodeLabel
	NodeTaint // taints or spec.unschedulable
	// PodAssigned: a pod was bound by someone, or a bound pod's labels changed.
	PodAssigned
	// PodGone: a pod that took room on a node is gone.
	PodGone
	// PodScaledDown: a bound pod now requests less.
	PodScaledDown
	// PodSelf: the waiting pod itself was changed.
	PodSelf
	// NodeGone: a node was removed.
	NodeGone
	// PodRelabeled: the labels of a bound pod changed.
	PodRelabeled
	// NamespaceLabel: a namespace is new, or its labels changed.
	NamespaceLabel
	// The others are about storage; what is new or changed is in Event.Object, and Event.Old what
	// it was before.
	ClaimChanged
	VolumeChanged
	ClassChanged
	CSINodeChanged
	CSIDriverChanged
	CapacityChanged
	// AttachmentGone: a volume was detached from a node.
	AttachmentGone
	// These are about devices; Event.Object is nil where a claim is gone.
	DeviceClassChanged
	SliceChanged
	ResourceClaimChanged
	// PodGroupChanged: a group of pods is new, or needs another number.
	PodGroupChanged
	// NodeFeatures: a node declares other features.
	NodeFeatures
)

// Event is one change that may make waiting pods schedulable.
type Event struct {
	Kind EventKind
	// OldNode and Node are set for node events; OldNode is nil for NodeAdd,
	// Node is nil for NodeGone.
	OldNode, Node *v1.Node
	Object, Old   Object
	// Pod is set for pod events other than PodSelf: the pod as it was (gone,
	// scaled down) or is (assigned, relabeled).
	Pod *Pod
	// Victim: the pod that is gone was evicted for another one, which has its place.
	Victim bool
}

// Label is upstream's name of the event, for metrics.
func (e Event) Label() string {
	switch {
	case e.Kind&NodeAdd != 0:
		return "NodeAdd"
	case e.Kind&NodeGone != 0:
		return "NodeDelete"
	case e.Kind&NodeTaint != 0:
		return "NodeUpdateNodeTaint"
	case e.Kind&NodeAllocatable != 0:
		return "NodeUpdateNodeAllocatable"
	case e.Kind&NodeLabel != 0:
		return "NodeUpdateNodeLabel"
	case e.Kind&NodeFeatures != 0:
		return "NodeUpdateNodeDeclaredFeature"
	case e.Kind&PodGone != 0:
		return "AssignedPodDelete"
	case e.Kind&PodAssigned != 0:
		return "AssignedPodAdd"
	case e.Kind&(PodScaledDown|PodRelabeled) != 0:
		return "AssignedPodUpdate"
	case e.Kind&NamespaceLabel != 0:
		return "NamespaceUpdate"
	case e.Kind&PodGroupChanged != 0:
		return "scheduling.k8s.io/PodGroupAdd"
	case e.Object != nil || e.Old != nil:
		kind := map[EventKind]string{
			ClaimChanged: "PersistentVolumeClaim", VolumeChanged: "PersistentVolume", ClassChanged: "storage.k8s.io/StorageClass", CSINodeChanged: "storage.k8s.io/CSINode",
			CSIDriverChanged: "storage.k8s.io/CSIDriver", CapacityChanged: "storage.k8s.io/CSIStorageCapacity", AttachmentGone: "storage.k8s.io/VolumeAttachment",
			DeviceClassChanged: "resource.k8s.io/DeviceClass", SliceChanged: "resource.k8s.io/ResourceSlice", ResourceClaimChanged: "resource.k8s.io/ResourceClaim",
		}[e.Kind]
		switch {
		case e.Kind == AttachmentGone, e.Object == nil:
			return kind + "Delete"
		case e.Old == nil:
			return kind + "Add"
		}
		return kind + "Update"
	default:
		return "PodUpdate"
	}
}

// NodeEvent describes the difference between two versions of a node; ok is
// false when no plugin cares.
func NodeEvent(old, node *v1.Node) (e Event, ok bool) {
	e = Event{OldNode: old, Node: node}
	if old == nil {
		e.Kind = NodeAdd
		return e, true
	}
	if !NewResources(old.Status.Allocatable).Equal(NewResources(node.Status.Allocatable)) {
		e.Kind |= NodeAllocatable
	}
	if !equalLabels(old.Labels, node.Labels) {
		e.Kind |= NodeLabel
	}
	if old.Spec.Unschedulable != node.Spec.Unschedulable || !equalTaints(old.Spec.Taints, node.Spec.Taints) {
		e.Kind |= NodeTaint
	}
	if !slices.Equal(old.Status.DeclaredFeatures, node.Status.DeclaredFeatures) {
		e.Kind |= NodeFeatures
	}
	return e, e.Kind != 0
}

func equalLabels(a, b map[string]string) bool {
	if len(a) != len(b) {
		return false
	}
	for k, v := range a {
		if w, ok := b[k]; !ok || v != w {
			return false
		}
	}
	return true
}

func equalTaints(a, b []v1.Taint) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i].Key != b[i].Key || a[i].Value != b[i].Value || a[i].Effect != b[i].Effect {
			return false
		}
	}
	return true
}
