package insight

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

func node(name, cpu string, change func(*v1.Node)) *v1.Node {
	n := &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"kubernetes.io/hostname": name}}}
	n.Status.Allocatable = v1.ResourceList{v1.ResourceCPU: resource.MustParse(cpu), v1.ResourceMemory: resource.MustParse("8Gi"), v1.ResourcePods: resource.MustParse("10")}
	if change != nil {
		change(n)
	}
	return n
}

func pod(name, cpu string, change func(*v1.Pod)) *v1.Pod {
	p := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, UID: types.UID(name)}, Spec: v1.PodSpec{Containers: []v1.Container{{Name: "c",
		Resources: v1.ResourceRequirements{Requests: v1.ResourceList{v1.ResourceCPU: resource.MustParse(cpu)}}}}}}
	if change != nil {
		change(p)
	}
	return p
}

// cluster has a node that is half full, one with a taint, one that is cordoned.
func cluster(pods ...*v1.Pod) *framework.Cluster {
	c := framework.NewCluster()
	c.SetNode(node("half", "4", nil))
	c.SetNode(node("tainted", "8", func(n *v1.Node) { n.Spec.Taints = []v1.Taint{{Key: "gpu", Effect: v1.TaintEffectNoSchedule}} }))
	c.SetNode(node("cordoned", "4", func(n *v1.Node) {
		n.Spec.Unschedulable = true
		n.Spec.Taints = []v1.Taint{{Key: v1.TaintNodeUnschedulable, Effect: v1.TaintEffectNoSchedule}}
	}))
	for _, p := range append(pods, pod("there", "2", func(p *v1.Pod) { p.Spec.NodeName, p.Spec.Priority = "half", new(int32(5)) })) {
		c.SetPod(framework.NewPod(p), p.Spec.NodeName)
	}
	return c
}

func TestWaysOut(t *testing.T) {
	for _, c := range []struct {
		pod     *v1.Pod
		summary string
		ways    []string
	}{
		{pod("small", "1", nil), "1 of 3 nodes can take it; it is about to be placed", nil},
		{pod("medium", "2500m", nil), "", []string{
			"fits on half if it asks for 500m less cpu",
			"fits on 1 node if it tolerates the taint gpu:NoSchedule",
			"fits on 1 node once it is uncordoned",
			"would fit on half by evicting 1 pod of priority 5, which its own, 0, forbids",
		}},
		{pod("huge", "9", nil), "", []string{
			"no node of this cluster can ever hold it: cpu: asks for 9, 8 of 8 free on tainted",
			"fits on half if it asks for 7 less cpu",
		}},
		{pod("picky", "1", func(p *v1.Pod) { p.Spec.NodeSelector = map[string]string{"disk": "ssd"} }), "", []string{"fits on 1 node but for its node selector or affinity"}},
		{pod("gated", "1", func(p *v1.Pod) { p.Spec.SchedulingGates = []v1.PodSchedulingGate{{Name: "wait"}} }), "it waits until its scheduling gates are taken away: wait", nil},
		{pod("there", "2", func(p *v1.Pod) { p.Spec.NodeName = "half" }), "it was placed on half before what is remembered; now 1 of 3 nodes could take it", nil},
	} {
		got := Explain(c.pod, plugins.All(), cluster(), nil)
		if !slices.Equal(got.WaysOut, c.ways) {
			t.Errorf("%s:\n%s\nwant:\n%s", c.pod.Name, strings.Join(got.WaysOut, "\n"), strings.Join(c.ways, "\n"))
		}
		if c.summary == "" {
			c.summary = "none of 3 nodes can take it; " + c.ways[0]
		}
		if got.Summary != c.summary {
			t.Errorf("%s: %s, want %s", c.pod.Name, got.Summary, c.summary)
		}
	}
}

func TestWhatIf(t *testing.T) {
	owned := func(kind string) func(*v1.Pod) {
		return func(p *v1.Pod) {
			p.Spec.NodeName = "half"
			p.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Controller: new(true)}}
		}
	}
	all := map[string]*v1.Pod{}
	for _, p := range []*v1.Pod{pod("web", "1", owned("ReplicaSet")), pod("agent", "100m", owned("DaemonSet"))} {
		all[p.Name] = p
	}
	all["there"] = pod("there", "2", func(p *v1.Pod) { p.Spec.NodeName = "half" })
	set := func(name string, count int32, cpu string) v1alpha1.PodSet {
		return v1alpha1.PodSet{Name: name, Count: count, Template: v1.PodTemplateSpec{Spec: pod(name, cpu, nil).Spec}}
	}
	for _, c := range []struct {
		name string
		spec v1alpha1.WhatIfSpec
		want string
	}{
		{"too many", v1alpha1.WhatIfSpec{Pods: []v1alpha1.PodSet{set("new", 3, "400m")}},
			"2 new on half; 1 new wait; 3 nodes"},
		{"another node", v1alpha1.WhatIfSpec{Pods: []v1alpha1.PodSet{set("new", 2, "3")}, AddNodes: []v1alpha1.NodeSet{{Like: "half", Count: 2}}},
			"1 new on new-1; 1 new on new-2; 5 nodes"},
		{"a bigger one", v1alpha1.WhatIfSpec{Pods: []v1alpha1.PodSet{set("new", 1, "12")}, ChangeNodes: []v1alpha1.NodeChange{{Name: "half", Allocatable: v1.ResourceList{v1.ResourceCPU: resource.MustParse("16")}}}},
			"1 new on half; 3 nodes"},
		{"a drain", v1alpha1.WhatIfSpec{DrainNodes: []string{"half"}, AddNodes: []v1alpha1.NodeSet{{Like: "half"}}},
			"1 default/web on new-1; default/there stays on half: no controller would make it anew (--force); 4 nodes"},
		{"one gone", v1alpha1.WhatIfSpec{RemoveNodes: []string{"half"}}, "1 default/web wait; 2 nodes"},
		{"too many nodes", v1alpha1.WhatIfSpec{AddNodes: []v1alpha1.NodeSet{{Count: 2_000_000_000}}}, "spec.addNodes: more than 20000 nodes; ask for fewer"},
		{"another's", v1alpha1.WhatIfSpec{Pods: []v1alpha1.PodSet{{Name: "new", Template: v1.PodTemplateSpec{Spec: v1.PodSpec{SchedulerName: "theirs"}}}}}, "1 new wait; 3 nodes"},
		{"no such node", v1alpha1.WhatIfSpec{DrainNodes: []string{"nowhere"}}, `spec.drainNodes[0]: there is no node "nowhere"`},
	} {
		before := cluster(all["web"], all["agent"])
		s, err := WhatIf(t.Context(), Question{WhatIfSpec: c.spec, PodOf: func(_, name string) *v1.Pod { return all[name] }, Plugins: func(scheduler string) []framework.Weighted {
			if scheduler != "" {
				return nil
			}
			return plugins.All()
		}}, before.Clone())
		var got []string
		for _, p := range s.Placed {
			got = append(got, fmt.Sprintf("%d %s on %s", p.Count, p.Pods, p.Node))
		}
		for _, p := range s.Pending {
			got = append(got, fmt.Sprintf("%d %s wait", p.Count, p.Pods))
		}
		for _, b := range s.Blocked {
			got = append(got, fmt.Sprintf("%s stays on %s: %s", b.Pod, b.Node, b.Reason))
		}
		if got = append(got, fmt.Sprintf("%d nodes", s.After.Nodes)); err != nil {
			got = []string{err.Error()}
		}
		if text := strings.Join(got, "; "); text != c.want {
			t.Errorf("%s: %s\nwant %s", c.name, text, c.want)
		}
		if before.Len() != 3 {
			t.Errorf("%s: the cluster itself was changed", c.name)
		}
		if err := before.Check(); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestVerdictHasNumbers(t *testing.T) {
	const want = "cpu: asks for 3, 400m of 4 free on half; 3600m cpu requested by there (2), c (300m), b (200m), 1 more pod (100m), 1 pod of other namespaces (1)"
	on := func(name, cpu, namespace string) *v1.Pod {
		return pod(name, cpu, func(p *v1.Pod) { p.Namespace, p.Spec.NodeName = namespace, "half" })
	}
	c := cluster(on("a", "100m", "default"), on("b", "200m", "default"), on("c", "300m", "default"), on("secret", "1", "theirs"))
	got := Explain(pod("p", "3", nil), plugins.All(), c, nil)
	if !slices.ContainsFunc(got.Groups, func(g v1alpha1.NodeGroup) bool { return g.Verdicts[0].Detail == want }) {
		t.Errorf("%+v", got.Groups)
	}
}

func TestFeasibleGroupsHaveTheirScores(t *testing.T) {
	c := framework.NewCluster()
	c.SetNode(node("small", "500m", nil))
	for i := range 60 { // in pairs
		name := fmt.Sprint("n", i)
		c.SetNode(node(name, "32", nil))
		c.SetPod(framework.NewPod(pod(name, fmt.Sprint(1+i/2), nil)), name)
	}
	all := Explain(pod("p", "1", nil), plugins.All(), c, nil).Groups
	if len(all) != ranks+2 || !all[ranks].Mixed || all[ranks].Count != 20 || len(all[ranks].Nodes) != named || all[ranks+1].Nodes[0] != "small" {
		t.Fatalf("%+v", all)
	}
	for i, g := range all[:ranks] {
		var sum int64
		for _, s := range g.Scores {
			sum += s.Score
		}
		if g.Count != 2 || g.Mixed || sum == 0 || sum != g.Total || g.Total < all[i+1].Total {
			t.Errorf("group %d: %+v", i, g)
		}
	}
}
