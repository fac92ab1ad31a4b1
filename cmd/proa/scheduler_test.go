package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	schedconfig "k8s.io/kube-scheduler/config/v1"

	"proa.dev/proa/controllers/scheduler"
)

// schedulerFrom is what a configuration file means.
func schedulerFrom(t *testing.T, file string, args ...string) (*schedulerFlags, scheduler.Options, error) {
	t.Helper()
	set := programFlags(t, nil)
	set.Bool("profiling", true, "")
	set.Bool("contention-profiling", true, "")
	s, o := &schedulerFlags{set: set}, scheduler.Options{}
	s.api.flags(set)
	s.election.flags(set, "kube-scheduler")
	if err := set.Parse(args); err != nil {
		return s, o, err
	}
	var c schedconfig.KubeSchedulerConfiguration
	if err := readConfiguration(write(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+file),
		schedconfig.SchemeGroupVersion.WithKind("KubeSchedulerConfiguration"), &c, schedulerRules(), io.Discard); err != nil {
		return s, o, err
	}
	return s, o, s.merge(&c, &o)
}

func TestSchedulerConfiguration(t *testing.T) {
	set, o, err := schedulerFrom(t, `
clientConnection: {kubeconfig: /k, qps: 100}
leaderElection: {leaderElect: false, resourceName: second, leaseDuration: 30s}
enableProfiling: false
podInitialBackoffSeconds: 2
podMaxBackoffSeconds: 20
percentageOfNodesToScore: 50
profiles:
- schedulerName: second
  plugins:
    multiPoint:
      disabled: [{name: ImageLocality}, {name: DefaultPreemption}]
      enabled: [{name: TaintToleration, weight: 7}]
    score:
      disabled: [{name: NodeAffinity}]
      enabled: [{name: PodTopologySpread}]
  pluginConfig:
  - name: NodeResourcesFit
    args: {scoringStrategy: {type: LeastAllocated, resources: [{name: cpu, weight: 1}, {name: memory, weight: 1}]}}
  - {name: InterPodAffinity, args: {hardPodAffinityWeight: 5}}
  - {name: VolumeBinding, args: {bindTimeoutSeconds: 60}}
- schedulerName: packing
  plugins: {postFilter: {disabled: [{name: DefaultPreemption}]}}
  pluginConfig:
  - name: NodeResourcesFit
    args: {ignoredResources: [a/b], scoringStrategy: {type: MostAllocated, resources: [{name: cpu, weight: 3}]}}
  - {name: PodTopologySpread, args: {defaultingType: List}}
  - {name: NodeResourcesBalancedAllocation, args: {resources: [{name: cpu}, {name: a/b}]}}
`, "--leader-elect-lease-duration=40s")
	if err != nil {
		t.Fatal(err)
	}
	if set.api.kubeconfig != "/k" || set.election.elect || set.election.name != "second" || set.election.lease != 40*time.Second ||
		set.set.Lookup("profiling").Value.String() != "false" || o.InitialBackoff != 2*time.Second || o.MaxBackoff != 20*time.Second || len(o.Profiles) != 2 || o.Profiles[0].Name != "second" || o.Profiles[1].Name != "packing" {
		t.Errorf("%+v, %+v", set, o)
	}
	var plugins []string
	for _, p := range o.Profiles[0].Plugins {
		plugins = append(plugins, fmt.Sprint(p.Name(), "=", p.Weight))
	}
	const want = "NodeUnschedulable=0 NodeName=0 TaintToleration=7 NodeAffinity=0 NodePorts=0 NodeResourcesFit=1 VolumeRestrictions=0 NodeVolumeLimits=0 VolumeBinding=0 VolumeZone=0 PodTopologySpread=1 InterPodAffinity=2 DynamicResources=2 NodeResourcesBalancedAllocation=1 NodeDeclaredFeatures=0"
	if got := strings.Join(plugins, " "); got != want {
		t.Errorf("plugins\n%s\nwant\n%s", got, want)
	}
	args := map[string]string{}
	for _, p := range slices.Concat(o.Profiles[0].Plugins, o.Profiles[1].Plugins) {
		args[p.Name()] += fmt.Sprintf(" %+v", p.Plugin)
	}
	for name, want := range map[string]string{
		"NodeResourcesFit":                " {Strategy:{Type: Resources:[] Shape:[]} Ignored:[] IgnoredGroups:[]} {Strategy:{Type:MostAllocated Resources:[{Name:cpu Weight:3}] Shape:[]} Ignored:[a/b] IgnoredGroups:[]}",
		"PodTopologySpread":               " {Defaults:[]} {Defaults:[]}",
		"DefaultPreemption":               "",
		"NodeResourcesBalancedAllocation": " {Resources:[]} {Resources:[cpu a/b]}",
		"VolumeBinding":                   " {Timeout:1m0s} {Timeout:0s}",
	} {
		if args[name] != want {
			t.Errorf("%s is%s, want%s", name, args[name], want)
		}
	}
}

func TestSchedulerPreemptionArgs(t *testing.T) {
	_, o, err := schedulerFrom(t, `profiles: [{pluginConfig: [{name: DefaultPreemption, args: {minCandidateNodesAbsolute: 7}}]}]`)
	if got := fmt.Sprintf("%+v", o.Profiles); err != nil || !strings.Contains(got, "{Percentage:10 Absolute:7}") {
		t.Error(got, err)
	}
}

// TestSchedulerRefuses: what is not carried out is refused by field, value and way out.
func TestSchedulerRefuses(t *testing.T) {
	profile := func(text string) string { return "profiles: [{" + text + "}]" }
	for file, want := range map[string][]string{
		`extenders: [{urlPrefix: "http://x", prioritizeVerb: rate}]`:                                                           {"extenders[0].weight", "positive"},
		`extenders: [{urlPrefix: "http://x", bindVerb: b}, {urlPrefix: "http://y", bindVerb: b}]`:                              {"extenders[1].bindVerb", "only one"},
		`extenders: [{filterVerb: f}]`:                                                                                         {"extenders[0].urlPrefix"},
		`leaderElection: {resourceLock: endpoints}`:                                                                            {"leaderElection.resourceLock", "endpoints", "say leases"},
		`podInitialBackoffSeconds: 0`:                                                                                          {"podInitialBackoffSeconds", "0"},
		`podMaxBackoffSeconds: -1`:                                                                                             {"podMaxBackoffSeconds", "-1"},
		`profiles: [{schedulerName: a}, {schedulerName: a}]`:                                                                   {"profiles[1]", "another profile has that name"},
		`profiles: [{schedulerName: a}, {}]`:                                                                                   {"profiles[1].schedulerName"},
		`percentageOfNodes: 1`:                                                                                                 {"percentageOfNodes"},
		profile(`plugins: {filter: {disabled: [{name: NodePorts}]}}`):                                                          {"profiles[0].plugins.filter.disabled[0].name", "NodePorts", "multiPoint"},
		profile(`plugins: {multiPoint: {enabled: [{name: Coscheduling}]}}`):                                                    {"profiles[0].plugins.multiPoint.enabled", "Coscheduling", "leave it out"},
		profile(`plugins: {multiPoint: {disabled: [{name: DefaultBinder}]}}`):                                                  {"profiles[0].plugins.multiPoint.disabled", "DefaultBinder"},
		profile(`plugins: {score: {enabled: [{name: NodeName}]}}`):                                                             {"profiles[0].plugins.score.enabled", "NodeName does not score"},
		profile(`plugins: {multiPoint: {disabled: [{name: "*"}]}, score: {enabled: [{name: NodeAffinity}]}}`):                  {"NodeAffinity is off in multiPoint"},
		profile(`plugins: {score: {enabled: [{name: PrioritySort}]}}`):                                                         {"PrioritySort does not score"},
		profile(`plugins: {score: {disabled: [{name: ImageLocalty}]}}`):                                                        {"plugins.score.disabled", "ImageLocalty"},
		profile(`plugins: {multiPoint: {disabled: [{name: "*"}], enabled: [{name: DefaultBinder}, {name: PrioritySort}]}}`):    {"SchedulingGates", "cannot be off"},
		profile(`plugins: {preScore: {disabled: [{name: "*"}]}}`):                                                              {"plugins.preScore.disabled[0].name"},
		profile(`plugins: {postFilter: {enabled: [{name: DefaultPreemption}]}}`):                                               {"plugins.postFilter.enabled[0].name"},
		profile(`pluginConfig: [{name: DefaultPreemption, args: {minCandidateNodesPercentage: 101}}]`):                         {"minCandidateNodesPercentage: 101"},
		profile(`pluginConfig: [{name: DefaultPreemption, args: {minCandidateNodesAbsolute: -1}}]`):                            {"minCandidateNodesAbsolute: -1"},
		profile(`pluginConfig: [{name: Other, args: {}}]`):                                                                     {"profiles[0].pluginConfig[0]", "Other", "leave it out"},
		profile(`pluginConfig: [{name: NodeAffinity, args: {addedAffinities: {}}}]`):                                           {"NodeAffinity", "addedAffinities"},
		profile(`pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: Best}}}]`):                             {"profiles[0].pluginConfig[0]", "scoringStrategy.type: Best"},
		profile(`pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: RequestedToCapacityRatio}}}]`):         {"requestedToCapacityRatio.shape"},
		profile(`pluginConfig: [{name: InterPodAffinity, args: {hardPodAffinityWeight: 500}}]`):                                {"hardPodAffinityWeight: 500"},
		profile(`pluginConfig: [{name: PodTopologySpread, args: {defaultingType: List, defaultConstraints: [{maxSkew: 1}]}}]`): {"defaultConstraints[0]", "topologyKey"},
		profile(`pluginConfig: [{name: DynamicResources, args: {filterTimeout: 0s}}]`):                                         {"filterTimeout", "more than 0"},
		profile(`pluginConfig: [{name: VolumeBinding, args: {bindTimeoutSeconds: -1}}]`):                                       {"bindTimeoutSeconds: -1"},
		profile(`pluginConfig: [{name: NodeResourcesBalancedAllocation, args: {resources: [{name: cpu, weight: 2}]}}]`):        {"resources[0].weight", "must be 1"},
	} {
		_, _, err := schedulerFrom(t, file)
		if err == nil {
			t.Errorf("%s is accepted", file)
			continue
		}
		for _, text := range want {
			if !strings.Contains(err.Error(), text) {
				t.Errorf("%s: %q does not say %q", file, err, text)
			}
		}
	}
}

func TestElectionTimes(t *testing.T) {
	good := electionFlags{elect: true, namespace: "n", name: "x", lease: 15 * time.Second, renew: 10 * time.Second, retry: 2 * time.Second}
	if err := good.validate(); err != nil {
		t.Error(err)
	}
	for flag, change := range map[string]func(*electionFlags){
		"--leader-elect-lease-duration": func(e *electionFlags) { e.lease = e.renew },
		"--leader-elect-renew-deadline": func(e *electionFlags) { e.retry = 9 * time.Second },
		"--leader-elect-retry-period":   func(e *electionFlags) { e.retry = 0 },
		"--leader-elect-resource-name":  func(e *electionFlags) { e.name = "" },
	} {
		e := good
		change(&e)
		if err := e.validate(); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("%s: %v", flag, err)
		}
		if e.elect = false; e.validate() != nil {
			t.Errorf("%s: refused without an election", flag)
		}
	}
}

func TestControllerNames(t *testing.T) {
	names, err := controllerNames([]string{"*", "bootstrapsigner", "tokencleaner", "-nodelifecycle", "-ttl", "-horizontalpodautoscaling"})
	if got := fmt.Sprint(names, err); got != "[* bootstrap-signer-controller token-cleaner-controller -node-lifecycle-controller -ttl-controller -horizontal-pod-autoscaler-controller] <nil>" {
		t.Error(got)
	}
	if names, _ := controllerNames([]string{"-*"}); fmt.Sprint(names) != "[-*]" {
		t.Error(names)
	}
	for _, name := range []string{"nodelifecicle", "-nodelifecicle", "service-lb-controller", "route"} {
		if _, err := controllerNames([]string{name}); err == nil || !strings.Contains(err.Error(), strings.TrimPrefix(name, "-")) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for alias, name := range controllerAliases() {
		names, err := controllerNames([]string{"-" + alias})
		if err != nil || fmt.Sprint(names) != "[-"+name+"]" && !strings.Contains(absentControllers, name) {
			t.Errorf("-%s: %v, %v", alias, names, err)
		}
	}
}
