package decisions

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	toolscache "k8s.io/client-go/tools/cache"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	"k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/defaultpreemption"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodevolumelimits"
	"k8s.io/kubernetes/pkg/scheduler/framework/preemption"
	"k8s.io/kubernetes/pkg/scheduler/framework/runtime"
	"k8s.io/kubernetes/pkg/scheduler/metrics"
)

// upstream is upstream's framework with the plugins of its default profile.
type upstream struct {
	framework  framework.Framework
	cluster    *snapshot
	informers  informers.SharedInformerFactory
	preemption *defaultpreemption.DefaultPreemption
}

// nobody is nominated for any node.
type nobody struct{ fwk.PodNominator }

func (nobody) NominatedPodsForNode(string) []fwk.PodInfo { return nil }

// snapshot is the framework's view of the cluster, replaced for every question.
type snapshot struct{ fwk.SharedLister }

func newUpstream(ctx context.Context) (*upstream, error) {
	metrics.Register()
	defaults, err := latest.Default()
	if err != nil {
		return nil, err
	}
	profile := defaults.Profiles[0]
	// Claims of devices need a manager of their own, and no case here has any.
	profile.Plugins.MultiPoint.Enabled = slices.DeleteFunc(profile.Plugins.MultiPoint.Enabled, func(p config.Plugin) bool { return p.Name == "DynamicResources" })
	client := fake.NewClientset()
	u := &upstream{cluster: &snapshot{cache.NewEmptySnapshot()}, informers: informers.NewSharedInformerFactory(client, 0)}
	u.framework, err = runtime.NewFramework(ctx, plugins.NewInTreeRegistry(), &profile,
		runtime.WithClientSet(client), runtime.WithInformerFactory(u.informers), runtime.WithSnapshotSharedLister(u.cluster),
		runtime.WithPodNominator(nobody{}), runtime.WithParallelism(1),
		runtime.WithSharedCSIManager(nodevolumelimits.NewCSIManager(u.informers.Storage().V1().CSINodes().Lister())))
	if err != nil {
		return nil, err
	}
	for _, c := range profile.PluginConfig {
		if c.Name == defaultpreemption.Name {
			u.preemption, err = defaultpreemption.New(ctx, c.Args, u.framework, feature.NewSchedulerFeaturesFromGates(utilfeature.DefaultFeatureGate))
		}
	}
	return u, err
}

// load replaces what is known besides nodes and pods. The informers never run: what they would
// have is put into their stores.
func (u *upstream) load(w *world) error {
	core := u.informers.Core().V1()
	var all, services []any
	for _, n := range w.namespaces {
		all = append(all, n)
	}
	for _, s := range w.services {
		services = append(services, s)
	}
	if err := core.Namespaces().Informer().GetStore().Replace(all, ""); err != nil {
		return err
	}
	byType, storage := map[string][]any{}, u.informers.Storage().V1()
	for _, o := range w.storage {
		kind := reflect.TypeOf(o).Elem().Name()
		byType[kind] = append(byType[kind], o)
	}
	for kind, informer := range map[string]toolscache.SharedIndexInformer{
		"PersistentVolume": core.PersistentVolumes().Informer(), "PersistentVolumeClaim": core.PersistentVolumeClaims().Informer(),
		"StorageClass": storage.StorageClasses().Informer(), "CSINode": storage.CSINodes().Informer(), "CSIDriver": storage.CSIDrivers().Informer(),
		"CSIStorageCapacity": storage.CSIStorageCapacities().Informer(), "VolumeAttachment": storage.VolumeAttachments().Informer(),
	} {
		if err := informer.GetStore().Replace(byType[kind], ""); err != nil {
			return err
		}
	}
	return core.Services().Informer().GetStore().Replace(services, "")
}

// decide returns what upstream's scheduler thinks of the pod, as its schedulePod does.
func (u *upstream) decide(ctx context.Context, w *world, pod *corev1.Pod) (*decision, error) {
	u.cluster.SharedLister = cache.NewSnapshot(w.pods, w.nodes)
	all, err := u.cluster.NodeInfos().List()
	if err != nil {
		return nil, err
	}
	d := &decision{verdicts: map[string]string{}, scores: map[string]map[string]int64{}, evictions: map[string]eviction{}}
	state := framework.NewCycleState()
	unfit := &framework.FitError{Pod: pod, NumAllNodes: len(all), Diagnosis: framework.Diagnosis{NodeToStatus: framework.NewDefaultNodeToStatus()}}
	narrowed, status, by := u.framework.RunPreFilterPlugins(ctx, state, pod)
	if !status.IsSuccess() {
		if !status.IsRejected() {
			return nil, status.AsError()
		}
		unfit.Diagnosis.PreFilterMsg = status.Message()
		unfit.Diagnosis.NodeToStatus.SetAbsentNodesStatus(status)
		return d, u.preempt(ctx, state, w, unfit, d)
	}
	nodes := all
	if !narrowed.AllNodes() {
		nodes = slices.DeleteFunc(slices.Clone(all), func(n fwk.NodeInfo) bool { return !narrowed.NodeNames.Has(n.Node().Name) })
		unfit.Diagnosis.NodeToStatus.SetAbsentNodesStatus(fwk.NewStatus(fwk.UnschedulableAndUnresolvable, fmt.Sprintf("node(s) didn't satisfy plugin(s) %v", sets.List(by))))
	}
	var feasible []fwk.NodeInfo
	for _, n := range nodes {
		status := u.framework.RunFilterPlugins(ctx, state, pod, n)
		switch {
		case status.IsSuccess():
			feasible = append(feasible, n)
		case !status.IsRejected():
			return nil, status.AsError()
		default:
			unfit.Diagnosis.NodeToStatus.Set(n.Node().Name, status)
			d.verdicts[n.Node().Name] = verdict(status.Plugin(), status.Code() == fwk.Unschedulable, status.Reasons())
		}
	}
	if len(feasible) == 0 {
		return d, u.preempt(ctx, state, w, unfit, d)
	}
	if status := u.framework.RunPreScorePlugins(ctx, state, pod, feasible); !status.IsSuccess() {
		return nil, status.AsError()
	}
	scores, status := u.framework.RunScorePlugins(ctx, state, pod, feasible)
	if !status.IsSuccess() {
		return nil, status.AsError()
	}
	for _, n := range scores {
		by := map[string]int64{}
		for _, s := range n.Scores {
			by[s.Name] = s.Score
		}
		d.score(n.Name, by)
	}
	return d, nil
}

// preempt does what the plugin does until it evicts, but looks at all nodes, so that there is one
// answer. Its explanation is part of the message.
func (u *upstream) preempt(ctx context.Context, state fwk.CycleState, w *world, unfit *framework.FitError, d *decision) error {
	say := func(text string) {
		unfit.Diagnosis.PostFilterMsg = "no new claims to deallocate, preemption: " + text // the first is DynamicResources'
		d.message = unfit.Error()
	}
	if ok, why := u.preemption.PodEligibleToPreemptOthers(ctx, unfit.Pod, nil); !ok {
		say(why)
		return nil
	}
	nodes, err := unfit.Diagnosis.NodeToStatus.NodesForStatusCode(u.cluster.NodeInfos(), fwk.Unschedulable)
	if err != nil {
		return err
	}
	var candidates []preemption.Candidate
	statuses := framework.NewDefaultNodeToStatus()
	if len(nodes) > 0 {
		if candidates, statuses, err = u.preemption.Evaluator.DryRunPreemption(ctx, state, unfit.Pod, nodes, w.budgets, 0, int32(len(nodes)+1)); err != nil {
			return err
		}
	}
	if len(candidates) == 0 {
		statuses.SetAbsentNodesStatus(fwk.NewStatus(fwk.UnschedulableAndUnresolvable, "Preemption is not helpful for scheduling"))
		say((&framework.FitError{Pod: unfit.Pod, NumAllNodes: unfit.NumAllNodes, Diagnosis: framework.Diagnosis{NodeToStatus: statuses}}).Error())
		return nil
	}
	d.message = unfit.Error()
	for _, c := range candidates {
		d.evictions[c.Name()] = newEviction(c.Victims().Pods, c.Victims().NumPDBViolations)
	}
	d.evicted = u.preemption.Evaluator.SelectCandidate(ctx, candidates).Name()
	return nil
}
