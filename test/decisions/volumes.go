package decisions

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"proa.dev/proa/controllers/scheduler/framework"
)

const (
	driver = "disk.example.com"
	claims = 12 // of a cluster, in the namespace default
)

func named(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID(name), ResourceVersion: "1"}
}

// storage makes up classes, claims, volumes and what a driver says.
func (d dice) storage(nodes []*corev1.Node) []framework.Object {
	late := new(storagev1.VolumeBindingWaitForFirstConsumer)
	made := &storagev1.StorageClass{ObjectMeta: named("", "made"), Provisioner: driver, VolumeBindingMode: late}
	if d.one(2) {
		made.AllowedTopologies = []corev1.TopologySelectorTerm{{MatchLabelExpressions: []corev1.TopologySelectorLabelRequirement{{Key: corev1.LabelTopologyZone, Values: []string{"z1", "z2"}}}}}
	}
	all := []framework.Object{
		made,
		&storagev1.StorageClass{ObjectMeta: named("", "given"), Provisioner: "kubernetes.io/no-provisioner", VolumeBindingMode: late},
		&storagev1.StorageClass{ObjectMeta: named("", "early"), Provisioner: driver, VolumeBindingMode: new(storagev1.VolumeBindingImmediate)},
		&storagev1.CSIDriver{ObjectMeta: named("", driver), Spec: storagev1.CSIDriverSpec{StorageCapacity: new(d.one(2))}},
	}
	for _, zone := range []string{"z1", "z3"} {
		all = append(all, &storagev1.CSIStorageCapacity{ObjectMeta: named("default", zone), StorageClassName: "made", Capacity: new(d.quantity("Gi", 1, 10)),
			NodeTopology: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelTopologyZone: zone}}})
	}
	for _, n := range nodes {
		if d.one(4) {
			continue
		}
		all = append(all, &storagev1.CSINode{ObjectMeta: named("", n.Name), Spec: storagev1.CSINodeSpec{Drivers: []storagev1.CSINodeDriver{{
			Name: driver, Allocatable: &storagev1.VolumeNodeResources{Count: new(int32(pick(d, 1, 2, 20)))}}}}})
	}
	for i := range claims {
		claim, volume := d.claim(i), d.volume(i)
		switch d.IntN(8) {
		case 0:
			claim.Annotations = map[string]string{"volume.kubernetes.io/selected-node": pick(d, nodes...).Name}
		case 1, 2: // it waits
		default:
			claim.Annotations = map[string]string{"pv.kubernetes.io/bind-completed": "yes"}
			claim.Spec.VolumeName, claim.Status.Phase = volume.Name, corev1.ClaimBound
			volume.Spec.ClaimRef, volume.Status.Phase = &corev1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID}, corev1.VolumeBound
			if d.one(4) { // one that nobody asks for: upstream would count it twice
				volume := d.volume(claims + i)
				volume.Spec.StorageClassName = ""
				all = append(all, volume, &storagev1.VolumeAttachment{ObjectMeta: named("", volume.Name), Spec: storagev1.VolumeAttachmentSpec{
					Attacher: driver, NodeName: pick(d, nodes...).Name, Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &volume.Name}}})
			}
		}
		for _, o := range []framework.Object{claim, volume} {
			if !d.one(30) {
				all = append(all, o)
			}
		}
	}
	return all
}

func (d dice) claim(i int) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: named("default", fmt.Sprint("claim-", i)), Spec: corev1.PersistentVolumeClaimSpec{
		StorageClassName: new(pick(d, "made", "made", "given", "given", "early")),
		AccessModes:      []corev1.PersistentVolumeAccessMode{pick(d, corev1.ReadWriteOnce, corev1.ReadWriteOnce, corev1.ReadWriteOnce, corev1.ReadWriteOncePod)},
		Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: d.quantity("Gi", 1, 5)}},
	}}
}

func (d dice) volume(i int) *corev1.PersistentVolume {
	v := &corev1.PersistentVolume{ObjectMeta: named("", fmt.Sprint("volume-", i)), Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeAvailable}}
	v.Spec.StorageClassName, v.Spec.AccessModes = pick(d, "given", "given", "made"), []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	v.Spec.Capacity = corev1.ResourceList{corev1.ResourceStorage: d.quantity("Gi", 1+i)} // no two are as good
	v.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: driver, VolumeHandle: v.Name}
	if d.one(3) {
		v.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{d.nodeTerm(false)}}}
	}
	if d.one(4) {
		v.Labels = map[string]string{pick(d, corev1.LabelTopologyZone, corev1.LabelFailureDomainBetaZone): pick(d, "z1", "z2__z3")}
	}
	return v
}

// mount gives some pods of a cluster with storage one claim or two.
func (d dice) mount(w *world, p *corev1.Pod) *corev1.Pod {
	if len(w.storage) == 0 || p.Namespace != "default" {
		return p
	}
	for _, i := range d.Perm(claims)[:d.IntN(3)] {
		name := fmt.Sprint("claim-", i)
		p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}}})
	}
	return p
}

// taken tells whether a pod wants a claim that is for one pod only, and has one.
func (w *world) taken(p *corev1.Pod) bool {
	return slices.ContainsFunc(w.storage, func(o framework.Object) bool {
		c, ok := o.(*corev1.PersistentVolumeClaim)
		has := func(p *corev1.Pod) bool {
			return slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == c.Name })
		}
		return ok && c.Spec.AccessModes[0] == corev1.ReadWriteOncePod && has(p) && slices.ContainsFunc(w.pods, has)
	})
}
