package main

import (
	"fmt"
	"slices"

	schedconfig "k8s.io/kube-scheduler/config/v1"
	"k8s.io/utils/ptr"

	"proa.dev/proa/apis/kind"
	"proa.dev/proa/controllers/scheduler/framework"
)

// profilePlugins are the plugins that a scheduler profile means: those of all that it
// does not turn off, with its weights.
func profilePlugins(all []framework.Weighted, profile *schedconfig.KubeSchedulerProfile) ([]framework.Weighted, error) {
	all = slices.Clone(all)
	for i := range profile.PluginConfig {
		if err := applyArgs(all, &profile.PluginConfig[i]); err != nil {
			return nil, fmt.Errorf("pluginConfig[%d]: %w", i, err)
		}
	}
	sets := profile.Plugins
	if sets == nil {
		return all, nil
	}
	out := slices.Clone(all)
	off := map[string]bool{}
	find := func(name string) *framework.Weighted {
		i := slices.IndexFunc(out, func(w framework.Weighted) bool { return w.Name() == name })
		if i < 0 {
			return nil
		}
		return &out[i]
	}
	scores := func(name string) bool {
		return slices.ContainsFunc(all, func(w framework.Weighted) bool { return w.Name() == name && w.Weight > 0 })
	}
	disable := func(set string, plugins []schedconfig.Plugin, with func(*framework.Weighted)) error {
		for _, p := range plugins {
			switch w := find(p.Name); {
			case p.Name == "*":
				for i := range out {
					with(&out[i])
				}
			case w != nil:
				with(w)
			case p.Name == "GangScheduling" && kind.GateOn(p.Name):
				return fmt.Errorf("plugins.%s.disabled: %s is on for all profiles; turn its feature gate off", set, p.Name)
			case slices.Contains(words(alwaysOn), p.Name):
				return fmt.Errorf("plugins.%s.disabled: %s is a part of the scheduler and cannot be off", set, p.Name)
			case p.Name != "GangScheduling":
				return fmt.Errorf("plugins.%s.disabled: there is no plugin %s here; leave it out", set, p.Name)
			}
		}
		return nil
	}
	enable := func(set string, plugins []schedconfig.Plugin, with func(*framework.Weighted)) error {
		for _, p := range plugins {
			w := find(p.Name)
			switch weight := ptr.Deref(p.Weight, 0); {
			case w == nil && !slices.Contains(words(alwaysOn), p.Name):
				return fmt.Errorf("plugins.%s.enabled: there is no plugin %s here; leave it out, or run upstream's kube-scheduler for this profile", set, p.Name)
			case scores(p.Name):
				with(w)
				w.Weight = int64(max(weight, 1)) // upstream's: a weight of 0 is 1
			case set == "score" || weight != 0:
				return fmt.Errorf("plugins.%s.enabled: %s does not score; leave it out", set, p.Name)
			case w != nil:
				with(w)
			}
		}
		return nil
	}
	if err := disable("multiPoint", sets.MultiPoint.Disabled, func(w *framework.Weighted) { off[w.Name()] = true }); err != nil {
		return nil, err
	}
	if err := enable("multiPoint", sets.MultiPoint.Enabled, func(w *framework.Weighted) { delete(off, w.Name()) }); err != nil {
		return nil, err
	}
	if err := disable("score", sets.Score.Disabled, func(w *framework.Weighted) { w.Weight = 0 }); err != nil {
		return nil, err
	}
	if err := enable("score", sets.Score.Enabled, func(*framework.Weighted) {}); err != nil {
		return nil, err
	}
	for _, p := range sets.Score.Enabled {
		if off[p.Name] {
			return nil, fmt.Errorf("plugins.score.enabled: %s is off in multiPoint; a plugin is on or off as a whole", p.Name)
		}
	}
	for _, p := range sets.PostFilter.Disabled {
		if p.Name != "DefaultPreemption" {
			return nil, fmt.Errorf("plugins.postFilter.disabled: %s: only DefaultPreemption can be named here; others are on or off as a whole, in multiPoint", p.Name)
		}
		off[p.Name] = true
	}
	has := func(plugins []schedconfig.Plugin, name string) bool {
		return slices.ContainsFunc(plugins, func(p schedconfig.Plugin) bool { return p.Name == name })
	}
	for _, name := range words(alwaysOn) {
		if has(sets.MultiPoint.Disabled, "*") && !has(sets.MultiPoint.Enabled, name) {
			return nil, fmt.Errorf("plugins.multiPoint.disabled: *: %s is a part of the scheduler and cannot be off; name it in enabled", name)
		}
	}
	return slices.DeleteFunc(out, func(w framework.Weighted) bool { return off[w.Name()] }), nil
}

// alwaysOn are plugins of upstream's that are no plugins here.
const alwaysOn = `DefaultBinder PrioritySort SchedulingGates`
