package insight

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"proa.dev/proa/controllers/scheduler/framework"
)

// ownedBy is the metadata of a claim that a controller would make for a pod.
func ownedBy(pod *v1.Pod, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: pod.Namespace, Name: name, UID: pod.UID + types.UID("/"+name),
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(pod, v1.SchemeGroupVersion.WithKind("Pod"))},
	}
}

// claimVolumes makes the claims of a pod's ephemeral volumes.
func (t *trial) claimVolumes(pod *v1.Pod) {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if v.Ephemeral == nil || v.Ephemeral.VolumeClaimTemplate == nil {
			continue
		}
		template := v.Ephemeral.VolumeClaimTemplate.DeepCopy()
		claim := &v1.PersistentVolumeClaim{ObjectMeta: ownedBy(pod, framework.ClaimOf(pod, v)), Spec: template.Spec}
		claim.Annotations = template.Annotations
		if claim.Spec.StorageClassName == nil {
			claim.Spec.StorageClassName = &t.defaultClass
		}
		t.bindAtOnce(claim)
		t.cluster.SetStorage(claim)
	}
}

// bindAtOnce gives a volume to a claim that does not wait for its pod. Where a provisioner would
// make it nobody knows: every node reaches it.
func (t *trial) bindAtOnce(claim *v1.PersistentVolumeClaim) {
	storage, name := t.cluster.Storage(), volume.GetPersistentVolumeClaimClass(claim)
	class := storage.Class(name)
	if class != nil && ptr.Deref(class.VolumeBindingMode, "") == storagev1.VolumeBindingWaitForFirstConsumer {
		return
	}
	var usable []*v1.PersistentVolume
	for _, v := range storage.VolumesFor(claim, name) {
		if volume.CheckAccessModes(claim, v) {
			usable = append(usable, v)
		}
	}
	v, err := volume.FindMatchingVolume(claim, usable, nil, nil, false, true)
	switch {
	case err == nil && v != nil:
		v = v.DeepCopy()
	case class != nil && class.Provisioner != volume.NotSupportedProvisioner:
		v = &v1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: string(claim.UID)}}
		v.Spec.CSI = &v1.CSIPersistentVolumeSource{Driver: class.Provisioner, VolumeHandle: v.Name}
	default:
		return
	}
	v.Spec.ClaimRef = &v1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID}
	t.cluster.SetStorage(v)
	claim.Spec.VolumeName = v.Name
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, volume.AnnBindCompleted, "yes")
}

// claimDevices makes the claims that a pod has by templates, and names them in its status.
func (t *trial) claimDevices(pod *v1.Pod) error {
	for _, c := range pod.Spec.ResourceClaims {
		if c.ResourceClaimTemplateName == nil {
			continue
		}
		template, err := t.TemplateOf(pod.Namespace, *c.ResourceClaimTemplateName)
		if err != nil {
			return fmt.Errorf("resource claim template %q: %w", *c.ResourceClaimTemplateName, err)
		}
		claim := &resourcev1.ResourceClaim{ObjectMeta: ownedBy(pod, pod.Name+"-"+c.Name), Spec: template.Spec.Spec}
		t.cluster.SetDevice(claim)
		pod.Status.ResourceClaimStatuses = append(pod.Status.ResourceClaimStatuses, v1.PodResourceClaimStatus{Name: c.Name, ResourceClaimName: &claim.Name})
	}
	return nil
}
