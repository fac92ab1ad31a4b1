package controllers

import (
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	resourcev1 "k8s.io/api/resource/v1"
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	storagev1 "k8s.io/api/storage/v1"
	migrationv1 "k8s.io/api/storagemigration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"proa.dev/proa/controllers/admissionregistration"
	"proa.dev/proa/controllers/apps"
	"proa.dev/proa/controllers/autoscaling"
	"proa.dev/proa/controllers/batch"
	"proa.dev/proa/controllers/bootstrap"
	"proa.dev/proa/controllers/certificates"
	"proa.dev/proa/controllers/control"
	"proa.dev/proa/controllers/core"
	"proa.dev/proa/controllers/discovery"
	"proa.dev/proa/controllers/garbagecollector"
	"proa.dev/proa/controllers/networking"
	"proa.dev/proa/controllers/node"
	"proa.dev/proa/controllers/podgc"
	"proa.dev/proa/controllers/policy"
	"proa.dev/proa/controllers/resource"
	"proa.dev/proa/controllers/scheduling"
	"proa.dev/proa/controllers/serviceaccount"
	"proa.dev/proa/controllers/storage"
	"proa.dev/proa/controllers/storagemigration"
)

// Entry is one controller of the list.
type Entry struct {
	// Name as in --controllers; upstream's where it has one.
	Name string
	// Needs are the resources without which the controller is not started.
	Needs []schema.GroupVersionResource
	// Setup registers the controller with env.Manager.
	Setup func(env *control.Env) error
}

// missing lists the resources that the API server does not serve.
func (e Entry) missing(served map[schema.GroupVersionResource]bool) []schema.GroupVersionResource {
	var out []schema.GroupVersionResource
	for _, gvr := range e.Needs {
		if !served[gvr] {
			out = append(out, gvr)
		}
	}
	return out
}

func v1(resources ...string) []schema.GroupVersionResource { return in("", resources...) }

// in lists resources of version v1 of a group.
func in(group string, resources ...string) []schema.GroupVersionResource {
	var out []schema.GroupVersionResource
	for _, r := range resources {
		out = append(out, schema.GroupVersionResource{Group: group, Version: "v1", Resource: r})
	}
	return out
}

// with is a setup function that gets something of its own beside what all get.
func with[T any](setup func(*control.Env, T) error, own T) func(*control.Env) error {
	return func(env *control.Env) error { return setup(env, own) }
}

// All is the list of controllers, in the order of their setup.
func All(o Options) []Entry {
	tokens := func(env *control.Env) error {
		return serviceaccount.SetupTokens(env, o.ServiceAccountKeyFile, o.RootCA)
	}
	ranges := func(env *control.Env) error {
		if !o.AllocateNodeCIDRs {
			return nil
		}
		return node.SetupIPAM(env, o.ClusterCIDR, o.NodeCIDRMaskSize)
	}
	local := func(setup func(*control.Env) error) func(*control.Env) error {
		if o.NoLocalStorage {
			return func(*control.Env) error { return nil }
		}
		return setup
	}
	signing := certificates.Options{CAs: o.Signers, MaxLife: o.SigningDuration, Joining: o.Joining, ClusterCIDR: o.ClusterCIDR, ServiceCIDR: o.ServiceCIDR}
	pod, claim, volume := &corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	job, request := &batchv1.Job{}, &certificatesv1.CertificateSigningRequest{}
	return []Entry{
		{"namespace-controller", v1("namespaces", "pods"), core.SetupNamespace},
		{"serviceaccount-controller", v1("namespaces", "serviceaccounts"), core.SetupServiceAccount},
		{"root-ca-certificate-publisher-controller", v1("namespaces", "configmaps"), with(core.SetupRootCA, o.RootCA)},
		{"kube-apiserver-serving-clustertrustbundle-publisher-controller", in("certificates.k8s.io", "clustertrustbundles"), with(certificates.SetupTrustBundle, o.RootCA)},
		{"serviceaccount-token-controller", v1("serviceaccounts", "secrets"), tokens},
		{"legacy-serviceaccount-token-cleaner-controller", v1("serviceaccounts", "secrets", "pods"), with(serviceaccount.SetupCleaner, o.LegacyTokenCleanUp)},
		{"replicaset-controller", append(in("apps", "replicasets"), v1("pods")...), withFirst(apps.SetupReplicaSet, &appsv1.ReplicaSet{})},
		{"deployment-controller", append(in("apps", "deployments", "replicasets"), v1("pods")...), withFirst(apps.SetupDeployment, &appsv1.Deployment{})},

		{"daemonset-controller", append(in("apps", "daemonsets", "controllerrevisions"), v1("nodes", "pods")...), withFirst(apps.SetupDaemonSet, &appsv1.DaemonSet{})},
		{"statefulset-controller", append(in("apps", "statefulsets", "controllerrevisions"), v1("pods", "persistentvolumeclaims")...), withFirst(apps.SetupStatefulSet, &appsv1.StatefulSet{})},
		{"endpointslice-controller", append(in("discovery.k8s.io", "endpointslices"), v1("services", "pods", "nodes")...), discovery.SetupEndpointSlice},
		{"endpointslice-mirroring-controller", append(in("discovery.k8s.io", "endpointslices"), v1("services", "endpoints")...), discovery.SetupEndpointSliceMirroring},
		{"service-cidr-controller", in("networking.k8s.io", "servicecidrs", "ipaddresses"), networking.SetupServiceCIDR},
		{"replicationcontroller-controller", v1("replicationcontrollers", "pods"), withFirst(core.SetupReplicationController, &corev1.ReplicationController{})},
		{"endpoints-controller", v1("services", "pods", "endpoints"), core.SetupEndpoints},

		{"job-controller", append(in("batch", "jobs"), v1("pods")...), withFirst(batch.SetupJob, job)},
		{"cronjob-controller", in("batch", "cronjobs", "jobs"), withFirst(batch.SetupCronJob, &batchv1.CronJob{})},
		{"job-orphans-controller", append(in("batch", "jobs"), v1("pods")...), withFirst(batch.SetupJobOrphans, pod)},
		{"ttl-after-finished-controller", in("batch", "jobs"), withFirst(batch.SetupTTLAfterFinished, job)},
		{"garbage-collector-controller", nil, garbagecollector.Setup},

		{"horizontal-pod-autoscaler-controller", []schema.GroupVersionResource{{Group: "autoscaling", Version: "v2", Resource: "horizontalpodautoscalers"}}, withFirst(with(autoscaling.SetupHorizontalPodAutoscaler, o.Autoscaling), &autoscalingv2.HorizontalPodAutoscaler{})},
		{"disruption-controller", append(in("policy", "poddisruptionbudgets"), append(in("apps", "deployments", "replicasets", "statefulsets"), v1("pods", "replicationcontrollers")...)...), withFirst(policy.SetupDisruption, &policyv1.PodDisruptionBudget{})},
		{"stale-pod-disruption-controller", append(in("policy", "poddisruptionbudgets"), v1("pods")...), withFirst(policy.SetupStaleDisruption, pod)},
		{"resourcequota-controller", v1("resourcequotas", "pods", "services", "persistentvolumeclaims"), withFirst(core.SetupResourceQuota, &corev1.ResourceQuota{})},

		{"node-ipam-controller", v1("nodes"), ranges},
		{"node-lifecycle-controller", append(in("coordination.k8s.io", "leases"), v1("nodes", "pods")...), with(node.SetupLifecycle, o.NodeSettings)},
		{"control-plane-role-controller", v1("nodes"), with(node.SetupRole, o.ControlPlaneNode)},
		{"ttl-controller", v1("nodes"), node.SetupTTL},
		{"taint-eviction-controller", v1("nodes", "pods"), withFirst(node.SetupTaintEviction, pod)},
		{"pod-garbage-collector-controller", v1("nodes", "pods"), withFirst(with(podgc.Setup, o.TerminatedPods), pod)},
		{"certificatesigningrequest-approving-controller", in("certificates.k8s.io", "certificatesigningrequests"), withFirst(with(certificates.SetupApprover, signing), request)},
		{"certificatesigningrequest-signing-controller", in("certificates.k8s.io", "certificatesigningrequests"), withFirst(with(certificates.SetupSigner, signing), request)},
		{"certificatesigningrequest-cleaner-controller", in("certificates.k8s.io", "certificatesigningrequests"), withFirst(certificates.SetupCleaner, request)},
		{"podcertificaterequest-cleaner-controller", in("certificates.k8s.io", "podcertificaterequests"), withFirst(certificates.SetupPodRequestCleaner, &certificatesv1.PodCertificateRequest{})},
		{"node-identity-controller", v1("nodes", "configmaps"), with(certificates.SetupIdentities, signing)},
		{"bootstrap-signer-controller", v1("configmaps", "secrets"), bootstrap.SetupSigner},
		{"token-cleaner-controller", v1("secrets"), bootstrap.SetupTokenCleaner},
		{"persistentvolumeclaim-protection-controller", v1("persistentvolumeclaims", "pods"), withFirst(storage.SetupClaimProtection, claim)},
		{"persistentvolume-protection-controller", v1("persistentvolumes"), withFirst(storage.SetupVolumeProtection, volume)},
		{"volumeattributesclass-protection-controller", append(in("storage.k8s.io", "volumeattributesclasses"), v1("persistentvolumes", "persistentvolumeclaims")...), withFirst(storage.SetupAttributesProtection, &storagev1.VolumeAttributesClass{})},
		{"podgroup-protection-controller", append(v1("pods"), schedulingv1beta1.SchemeGroupVersion.WithResource("podgroups")), scheduling.SetupGroupProtection},
		{"persistentvolume-binder-controller", append(in("storage.k8s.io", "storageclasses"), v1("persistentvolumes", "persistentvolumeclaims", "pods")...), withFirst(storage.SetupBinder, claim, volume)},
		{"persistentvolume-attach-detach-controller", append(in("storage.k8s.io", "volumeattachments", "csidrivers"), v1("nodes", "pods", "persistentvolumes", "persistentvolumeclaims")...), withFirst(with(storage.SetupAttachDetach, o.PatientDetach), pod, volume, &storagev1.VolumeAttachment{})},
		{"persistentvolume-expander-controller", v1("persistentvolumes", "persistentvolumeclaims"), withFirst(storage.SetupExpander, claim)},
		{"local-volume-provisioner-controller", append(in("storage.k8s.io", "storageclasses", "csistoragecapacities"), v1("persistentvolumes", "persistentvolumeclaims", "nodes")...), withFirst(local(storage.SetupLocalProvisioner), claim)},
		{"local-volume-reclaimer-controller", v1("persistentvolumes", "nodes"), withFirst(local(storage.SetupLocalReclaimer), volume)},
		{"local-volume-resizer-controller", v1("persistentvolumes", "persistentvolumeclaims"), withFirst(local(storage.SetupLocalResizer), claim)},
		{"local-storage-capacity-controller", append(in("storage.k8s.io", "storageclasses", "csinodes", "csistoragecapacities"), v1("nodes")...), local(storage.SetupLocalCapacity)},
		{"ephemeral-volume-controller", v1("persistentvolumeclaims", "pods"), withFirst(storage.SetupEphemeralClaims, pod)},
		{"storage-version-migrator-controller", in("storagemigration.k8s.io", "storageversionmigrations"), withFirst(storagemigration.Setup, &migrationv1.StorageVersionMigration{})},
		{"resourceclaim-controller", append(in("resource.k8s.io", "resourceclaims", "resourceclaimtemplates"), v1("pods")...), withFirst(resource.SetupClaims, pod, &resourcev1.ResourceClaim{})},
		{"device-taint-eviction-controller", append(in("resource.k8s.io", "resourceslices", "resourceclaims", "devicetaintrules"), v1("pods")...), withFirst(resource.SetupTaintEviction, &resourcev1.ResourceClaim{}, &resourcev1.DeviceTaintRule{})},
		{"validatingadmissionpolicy-status-controller", in("admissionregistration.k8s.io", "validatingadmissionpolicies"), withFirst(admissionregistration.SetupPolicyStatus, &admissionv1.ValidatingAdmissionPolicy{})},
		{"clusterrole-aggregation-controller", in("rbac.authorization.k8s.io", "clusterroles"), bootstrap.SetupClusterRoleAggregation},
	}
}
