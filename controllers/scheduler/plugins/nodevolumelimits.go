package plugins

import (
	"slices"

	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/component-helpers/storage/volume"

	"proa.dev/proa/controllers/scheduler/framework"
)

// NodeVolumeLimits rejects nodes to which a CSI driver cannot attach one volume more.
type NodeVolumeLimits struct{}

// Name implements framework.Plugin.
func (NodeVolumeLimits) Name() string { return "NodeVolumeLimits" }

// Events implements framework.Plugin.
func (NodeVolumeLimits) Events() []framework.EventHint {
	return []framework.EventHint{
		{Kind: framework.CSINodeChanged, Helps: func(_ *framework.Pending, e framework.Event) bool {
			before, _ := e.Old.(*storagev1.CSINode)
			now, ok := e.Object.(*storagev1.CSINode)
			if before == nil || !ok {
				return true
			}
			old := limits(before)
			for driver, limit := range limits(now) {
				if limit > old[driver] {
					return true
				}
			}
			return false
		}},
		{Kind: framework.PodGone, Helps: func(_ *framework.Pending, e framework.Event) bool { return len(e.Pod.Claims) > 0 }},
		{Kind: framework.ClaimChanged, Helps: hasClaim},
		{Kind: framework.AttachmentGone},
	}
}

// Shape implements framework.Plugin.
func (NodeVolumeLimits) Shape(key framework.Key, pod *framework.Pending) framework.Key {
	return key.Claims(pod)
}

// Situation implements framework.Situated.
func (NodeVolumeLimits) Situation(key framework.Key, pod *framework.Pending, cluster *framework.Cluster) framework.Key {
	return ofStorage(key, pod, cluster)
}

// attached is a volume as a CSI driver knows it, or will.
type attached struct{ driver, volume string }

// Prepare implements framework.Plugin.
func (p NodeVolumeLimits) Prepare(pod *framework.Pending, cluster *framework.Cluster) framework.Prepared {
	storage := cluster.Storage()
	var wanted []attached
	for _, name := range pod.Claims {
		if a, ok := attachedAs(storage, pod.Namespace, name); ok && !slices.Contains(wanted, a) {
			wanted = append(wanted, a)
		}
	}
	if len(wanted) == 0 {
		return framework.Prepared{}
	}
	full := framework.NewStatus(p.Name(), framework.Unschedulable, "node(s) exceed max volume count")
	missing := map[string]*framework.Status{}
	for _, a := range wanted {
		if d := storage.CSIDriver(a.driver); d != nil && d.Spec.PreventPodSchedulingIfMissing != nil && *d.Spec.PreventPodSchedulingIfMissing {
			missing[a.driver] = framework.NewStatus(p.Name(), framework.Unschedulable, a.driver+" CSI driver is not installed on the node")
		}
	}
	return framework.Prepared{Filter: func(n *framework.Node) *framework.Status {
		on := storage.CSINode(n.Name())
		for driver, status := range missing {
			if on == nil || !slices.ContainsFunc(on.Spec.Drivers, func(d storagev1.CSINodeDriver) bool { return d.Name == driver }) {
				return status
			}
		}
		if least, limited := leastOf(on, wanted); !limited || upTo(n, storage, len(wanted)) <= least {
			return nil
		}
		limits, there := limits(on), map[attached]bool{}
		for _, other := range n.Pods {
			for _, name := range other.Claims {
				if a, ok := attachedAs(storage, other.Namespace, name); ok {
					there[a] = true
				}
			}
		}
		// What a pod there has already is not one more, even on a node that has too many.
		more := slices.DeleteFunc(slices.Clone(wanted), func(a attached) bool { return !pod.Alike && there[a] })
		for _, a := range storage.Attachments(n.Name()) {
			if a.Spec.Source.PersistentVolumeName == nil {
				continue
			}
			if v := storage.Volume(*a.Spec.Source.PersistentVolumeName); v != nil && v.Spec.CSI != nil {
				there[attached{a.Spec.Attacher, v.Spec.CSI.VolumeHandle}] = true
			}
		}
		count := map[string]int32{}
		for _, a := range wanted {
			if pod.Alike { // each has volumes of its own, which are not there
				count[a.driver]++
			} else {
				there[a] = true
			}
		}
		for a := range there {
			count[a.driver]++
		}
		for _, a := range more {
			if limit, ok := limits[a.driver]; ok && count[a.driver] > limit {
				return full
			}
		}
		return nil
	}}
}

// leastOf is the smallest limit that a node has for any of the volumes' drivers; false if there is none.
func leastOf(on *storagev1.CSINode, wanted []attached) (least int, limited bool) {
	if on == nil {
		return 0, false
	}
	for i := range on.Spec.Drivers {
		d := &on.Spec.Drivers[i]
		if d.Allocatable == nil || d.Allocatable.Count == nil || !slices.ContainsFunc(wanted, func(a attached) bool { return a.driver == d.Name }) {
			continue
		}
		if n := int(*d.Allocatable.Count); !limited || n < least {
			least, limited = n, true
		}
	}
	return least, limited
}

// upTo is how many volumes there can be on a node at most with so many more: if those are few
// enough, nobody has to find out which of them are the same.
func upTo(n *framework.Node, storage *framework.Storage, more int) int {
	more += len(storage.Attachments(n.Name()))
	for _, p := range n.Pods {
		more += len(p.Claims)
	}
	return more
}

// attachedAs is what a claim attaches; false for what no CSI driver does.
func attachedAs(storage *framework.Storage, namespace, name string) (attached, bool) {
	claim := storage.Claim(namespace, name)
	if claim == nil {
		return attached{}, false
	}
	if v := storage.Volume(claim.Spec.VolumeName); v != nil {
		if v.Spec.CSI == nil {
			return attached{}, false
		}
		return attached{v.Spec.CSI.Driver, v.Spec.CSI.VolumeHandle}, true
	}
	class := storage.Class(volume.GetPersistentVolumeClaimClass(claim))
	if class == nil {
		return attached{}, false
	}
	return attached{class.Provisioner, "claim " + namespace + "/" + name}, true
}

func limits(n *storagev1.CSINode) map[string]int32 {
	out := map[string]int32{}
	if n != nil {
		for _, d := range n.Spec.Drivers {
			if d.Allocatable != nil && d.Allocatable.Count != nil {
				out[d.Name] = *d.Allocatable.Count
			}
		}
	}
	return out
}
