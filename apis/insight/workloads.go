package insight

import (
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"proa.dev/proa/apis/insight/v1alpha1"
)

// podsOf are the pods that a workload would make at once.
func podsOf(manifest []byte) (v1alpha1.PodSet, error) {
	var kind metav1.TypeMeta
	if err := json.Unmarshal(manifest, &kind); err != nil {
		return v1alpha1.PodSet{}, err
	}
	read := func(into any) error { return json.Unmarshal(manifest, into) }
	set := func(o metav1.ObjectMeta, template corev1.PodTemplateSpec, count int32) v1alpha1.PodSet {
		return v1alpha1.PodSet{Name: o.Name, Namespace: o.Namespace, Count: count, Template: template}
	}
	switch kind.APIVersion + " " + kind.Kind {
	case "apps/v1 Deployment":
		var d appsv1.Deployment
		err := read(&d)
		metav1.SetMetaDataLabel(&d.Spec.Template.ObjectMeta, appsv1.DefaultDeploymentUniqueLabelKey, "what-if")
		return set(d.ObjectMeta, of("ReplicaSet", d.Spec.Template), ptr.Deref(d.Spec.Replicas, 1)), err
	case "apps/v1 ReplicaSet":
		var r appsv1.ReplicaSet
		err := read(&r)
		return set(r.ObjectMeta, of("ReplicaSet", r.Spec.Template), ptr.Deref(r.Spec.Replicas, 1)), err
	case "apps/v1 StatefulSet":
		var s appsv1.StatefulSet
		err := read(&s)
		for i := range s.Spec.VolumeClaimTemplates { // to the scheduler they are the same as ephemeral ones
			c, spec := &s.Spec.VolumeClaimTemplates[i], &s.Spec.Template.Spec
			own := corev1.Volume{Name: c.Name}
			own.Ephemeral = &corev1.EphemeralVolumeSource{VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{ObjectMeta: metav1.ObjectMeta{Annotations: c.Annotations}, Spec: c.Spec}}
			spec.Volumes = append(slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == c.Name }), own)
		}
		return set(s.ObjectMeta, of("StatefulSet", s.Spec.Template), ptr.Deref(s.Spec.Replicas, 1)), err
	case "batch/v1 Job":
		var j batchv1.Job
		err := read(&j)
		count := ptr.Deref(j.Spec.Parallelism, 1)
		if ptr.Deref(j.Spec.Suspend, false) {
			count = 0
		}
		return set(j.ObjectMeta, j.Spec.Template, min(count, ptr.Deref(j.Spec.Completions, count))), err
	case "v1 Pod":
		var p corev1.Pod
		err := read(&p)
		return set(p.ObjectMeta, corev1.PodTemplateSpec{ObjectMeta: p.ObjectMeta, Spec: p.Spec}, 1), err
	}
	return v1alpha1.PodSet{}, fmt.Errorf("%s %s: give a Deployment, ReplicaSet, StatefulSet, Job or Pod, of its stable version", kind.APIVersion, kind.Kind)
}

// of says that pods have a controller, by which the scheduler spreads them. It has no UID: it is not
// there yet.
func of(kind string, template corev1.PodTemplateSpec) corev1.PodTemplateSpec {
	template.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Controller: new(true)}}
	return template
}
