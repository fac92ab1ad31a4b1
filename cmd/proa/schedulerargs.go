package main

import (
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	schedconfig "k8s.io/kube-scheduler/config/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

// applyArgs gives a plugin its arguments.
func applyArgs(all []framework.Weighted, c *schedconfig.PluginConfig) error {
	args := func(into any) error {
		if err := yaml.UnmarshalStrict(c.Args.Raw, into); err != nil {
			return fmt.Errorf("args of %s: %w", c.Name, err)
		}
		return nil
	}
	var plugin framework.Plugin
	var err error
	switch c.Name {
	case "NodeResourcesFit":
		var a schedconfig.NodeResourcesFitArgs
		if err = args(&a); err == nil {
			plugin, err = resourcesFit(&a)
		}
	case "PodTopologySpread":
		var a schedconfig.PodTopologySpreadArgs
		if err = args(&a); err == nil {
			plugin, err = topologySpread(&a)
		}
	case "InterPodAffinity":
		var a schedconfig.InterPodAffinityArgs
		if err = args(&a); err == nil {
			plugin, err = podAffinity(&a)
		}
	case "NodeAffinity":
		var a schedconfig.NodeAffinityArgs
		if err = args(&a); err == nil {
			plugin, err = addedAffinity(&a)
		}
	case "NodeResourcesBalancedAllocation":
		var a schedconfig.NodeResourcesBalancedAllocationArgs
		if err = args(&a); err == nil {
			plugin, err = balancedAllocation(&a)
		}
	case "VolumeBinding":
		var a schedconfig.VolumeBindingArgs
		if err = args(&a); err == nil {
			plugin, err = volumeBinding(&a)
		}
	case "DynamicResources":
		var a schedconfig.DynamicResourcesArgs
		if err = args(&a); err == nil {
			plugin, err = dynamicResources(&a)
		}
	case "DefaultPreemption":
		var a schedconfig.DefaultPreemptionArgs
		if err = args(&a); err == nil {
			plugin, err = defaultPreemption(&a)
		}
	default:
		return fmt.Errorf("name: there is no plugin %s with arguments here; leave it out", c.Name)
	}
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(w framework.Weighted) bool { return w.Name() == c.Name })
	all[i].Plugin = plugin
	return nil
}

func sameResources(have []schedconfig.ResourceSpec, want ...v1.ResourceName) bool {
	return len(have) == len(want) && !slices.ContainsFunc(have, func(r schedconfig.ResourceSpec) bool {
		return r.Weight > 1 || !slices.Contains(want, v1.ResourceName(r.Name))
	})
}

func resourcesFit(a *schedconfig.NodeResourcesFitArgs) (framework.Plugin, error) {
	p := plugins.NodeResourcesFit{Ignored: a.IgnoredResources, IgnoredGroups: a.IgnoredResourceGroups}
	s := a.ScoringStrategy
	if s == nil {
		return p, nil
	}
	if (s.Type == "" || s.Type == schedconfig.LeastAllocated) && (len(s.Resources) == 0 || sameResources(s.Resources, v1.ResourceCPU, v1.ResourceMemory)) {
		return p, nil // the default, which has a way of its own
	}
	p.Strategy.Type = string(s.Type)
	for i, r := range s.Resources {
		if r.Weight < 0 || r.Weight > 100 {
			return nil, fmt.Errorf("args of NodeResourcesFit: scoringStrategy.resources[%d].weight: %d: must be from 1 to 100", i, r.Weight)
		}
		p.Strategy.Resources = append(p.Strategy.Resources, plugins.WeightedResource{Name: v1.ResourceName(r.Name), Weight: max(r.Weight, 1)})
	}
	if len(p.Strategy.Resources) == 0 {
		p.Strategy.Resources = []plugins.WeightedResource{{Name: v1.ResourceCPU, Weight: 1}, {Name: v1.ResourceMemory, Weight: 1}}
	}
	switch s.Type {
	case schedconfig.LeastAllocated, schedconfig.MostAllocated:
	case schedconfig.RequestedToCapacityRatio:
		if s.RequestedToCapacityRatio == nil || len(s.RequestedToCapacityRatio.Shape) == 0 {
			return nil, fmt.Errorf("args of NodeResourcesFit: scoringStrategy.requestedToCapacityRatio.shape: at least one point must be specified")
		}
		last := int32(-1)
		for i, point := range s.RequestedToCapacityRatio.Shape {
			if point.Utilization <= last || point.Utilization > 100 || point.Score < 0 || point.Score > 10 {
				return nil, fmt.Errorf("args of NodeResourcesFit: scoringStrategy.requestedToCapacityRatio.shape[%d]: utilizations must rise from 0 to 100, scores are from 0 to 10", i)
			}
			last = point.Utilization
			p.Strategy.Shape = append(p.Strategy.Shape, plugins.ShapePoint{Utilization: int64(point.Utilization), Score: int64(point.Score) * framework.MaxNodeScore / 10})
		}
	default:
		return nil, fmt.Errorf("args of NodeResourcesFit: scoringStrategy.type: %s: must be LeastAllocated, MostAllocated or RequestedToCapacityRatio", s.Type)
	}
	return p, nil
}

func balancedAllocation(a *schedconfig.NodeResourcesBalancedAllocationArgs) (framework.Plugin, error) {
	var p plugins.NodeResourcesBalancedAllocation
	for i, r := range a.Resources {
		if r.Weight != 0 && r.Weight != 1 {
			return nil, fmt.Errorf("args of %s: resources[%d].weight: %d: must be 1", p.Name(), i, r.Weight)
		}
		if slices.Contains(p.Resources, v1.ResourceName(r.Name)) {
			return nil, fmt.Errorf("args of %s: resources[%d].name: %s: is named twice", p.Name(), i, r.Name)
		}
		p.Resources = append(p.Resources, v1.ResourceName(r.Name))
	}
	return p, nil
}

func dynamicResources(a *schedconfig.DynamicResourcesArgs) (framework.Plugin, error) {
	p := plugins.NewDynamicResources()
	for name, t := range map[string]struct {
		given *metav1.Duration
		into  *time.Duration
	}{"filterTimeout": {a.FilterTimeout, &p.FilterTimeout}, "bindingTimeout": {a.BindingTimeout, &p.BindingTimeout}} {
		if t.given == nil {
			continue
		}
		if t.given.Duration <= 0 {
			return nil, fmt.Errorf("args of DynamicResources: %s: %s: must be more than 0", name, t.given.Duration)
		}
		*t.into = t.given.Duration
	}
	return p, nil
}

func topologySpread(a *schedconfig.PodTopologySpreadArgs) (framework.Plugin, error) {
	switch a.DefaultingType {
	case "", schedconfig.SystemDefaulting:
		if len(a.DefaultConstraints) > 0 {
			return nil, fmt.Errorf("args of PodTopologySpread: defaultConstraints: when .defaultingType is System, there must be none; say List")
		}
		return plugins.PodTopologySpread{}, nil
	case schedconfig.ListDefaulting:
	default:
		return nil, fmt.Errorf("args of PodTopologySpread: defaultingType: %s: must be System or List", a.DefaultingType)
	}
	p := plugins.PodTopologySpread{Defaults: []v1.TopologySpreadConstraint{}}
	for i, c := range a.DefaultConstraints {
		if c.MaxSkew < 1 || c.TopologyKey == "" || c.LabelSelector != nil || c.WhenUnsatisfiable != v1.DoNotSchedule && c.WhenUnsatisfiable != v1.ScheduleAnyway {
			return nil, fmt.Errorf("args of PodTopologySpread: defaultConstraints[%d]: needs a maxSkew greater than 0, a topologyKey and whenUnsatisfiable, and no labelSelector: which pods are alike follows from Services and controllers", i)
		}
		p.Defaults = append(p.Defaults, c)
	}
	return p, nil
}

func podAffinity(a *schedconfig.InterPodAffinityArgs) (framework.Plugin, error) {
	weight := int64(ptr.Deref(a.HardPodAffinityWeight, 1))
	if weight < 0 || weight > 100 {
		return nil, fmt.Errorf("args of InterPodAffinity: hardPodAffinityWeight: %d: must be from 0 to 100", weight)
	}
	return plugins.InterPodAffinity{HardWeight: &weight, IgnorePreferred: a.IgnorePreferredTermsOfExistingPods}, nil
}

func addedAffinity(a *schedconfig.NodeAffinityArgs) (framework.Plugin, error) {
	if a.AddedAffinity != nil {
		if r := a.AddedAffinity.RequiredDuringSchedulingIgnoredDuringExecution; r != nil {
			if _, err := nodeaffinity.NewNodeSelector(r); err != nil {
				return nil, fmt.Errorf("args of NodeAffinity: addedAffinity.requiredDuringSchedulingIgnoredDuringExecution: %w", err)
			}
		}
		if _, err := nodeaffinity.NewPreferredSchedulingTerms(a.AddedAffinity.PreferredDuringSchedulingIgnoredDuringExecution); err != nil {
			return nil, fmt.Errorf("args of NodeAffinity: addedAffinity.preferredDuringSchedulingIgnoredDuringExecution: %w", err)
		}
	}
	return plugins.NodeAffinity{Added: a.AddedAffinity}, nil
}

func volumeBinding(a *schedconfig.VolumeBindingArgs) (framework.Plugin, error) {
	seconds := ptr.Deref(a.BindTimeoutSeconds, 600)
	if seconds <= 0 {
		return nil, fmt.Errorf("args of VolumeBinding: bindTimeoutSeconds: %d: must be greater than 0", seconds)
	}
	if len(a.Shape) > 0 {
		return nil, fmt.Errorf("args of VolumeBinding: shape: needs the feature gate StorageCapacityScoring, which is not here; leave it out")
	}
	return plugins.VolumeBinding{Timeout: time.Duration(seconds) * time.Second}, nil
}

func defaultPreemption(a *schedconfig.DefaultPreemptionArgs) (framework.Plugin, error) {
	p := plugins.DefaultPreemption{Percentage: int(ptr.Deref(a.MinCandidateNodesPercentage, 10)), Absolute: int(ptr.Deref(a.MinCandidateNodesAbsolute, 100))}
	switch {
	case p.Percentage < 0 || p.Percentage > 100:
		return nil, fmt.Errorf("args of DefaultPreemption: minCandidateNodesPercentage: %d: must be from 0 to 100", p.Percentage)
	case p.Absolute < 0 || p.Absolute == 0 && p.Percentage == 0:
		return nil, fmt.Errorf("args of DefaultPreemption: minCandidateNodesAbsolute: %d: must be more than 0, or 0 with a minCandidateNodesPercentage", p.Absolute)
	}
	return p, nil
}
