package insight

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

// answer asks about the nodes a, b and c with those pods, which have a budget of one.
func answer(t *testing.T, q Question, spec string, pods ...*v1.Pod) v1alpha1.WhatIfStatus {
	t.Helper()
	c, byName := framework.NewCluster(), map[string]*v1.Pod{}
	for _, name := range []string{"a", "b", "c"} {
		c.SetNode(node(name, "2", nil))
	}
	for _, p := range pods {
		byName[p.Name] = p
		c.SetPod(framework.NewPod(p), p.Spec.NodeName)
	}
	c.SetBudget(parse[policyv1.PodDisruptionBudget](t, `{metadata: {namespace: default}, spec: {selector: {matchLabels: {app: x}}}, status: {disruptionsAllowed: 1}}`))
	q.WhatIfSpec = *parse[v1alpha1.WhatIfSpec](t, spec)
	q.PodOf = func(_, name string) *v1.Pod { return byName[name] }
	q.Plugins = func(string) []framework.Weighted { return plugins.All() }
	s, err := WhatIf(t.Context(), q, c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func running(name, node, kind string) *v1.Pod {
	return pod(name, "1", func(p *v1.Pod) {
		p.Spec.NodeName, p.Labels = node, map[string]string{"app": "x"}
		p.OwnerReferences = []metav1.OwnerReference{{Kind: kind, UID: "owner", Controller: new(kind != "")}}
	})
}

func uses(s v1alpha1.WhatIfStatus) (out []string) {
	for _, n := range s.Nodes {
		out = append(out, fmt.Sprintf("%s:%s>%s", n.Name, n.Before.Requested.Cpu(), n.After.Requested.Cpu()))
	}
	return out
}

func TestDrainsShareBudgets(t *testing.T) {
	s := answer(t, Question{}, `drainNodes: [a, a, b]`, running("bare", "a", ""), running("one", "a", "ReplicaSet"), running("two", "b", "ReplicaSet"))
	const want = "[{default/one c 1}] [{default/bare a no controller would make it anew (--force)} {default/two b its PodDisruptionBudget does not allow it now}] [a:2>1 c:0>1]"
	if got := fmt.Sprint(s.Placed, s.Blocked, uses(s)); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

func TestAddedNodesFill(t *testing.T) {
	sets := *parse[[]appsv1.DaemonSet](t, `
- {metadata: {namespace: default, name: old, uid: owner}}
- {metadata: {namespace: default, name: fresh}, spec: {template: {spec: {containers: [{resources: {limits: {cpu: 2}}}]}}}}
- {metadata: {namespace: default, name: elsewhere}, spec: {template: {spec: {nodeSelector: {gpu: one}}}}}`)
	q := Question{Waiting: []*v1.Pod{pod("w2", "3", nil), pod("w1", "3", nil)}, DaemonSets: func() ([]appsv1.DaemonSet, error) { return sets, nil }}
	const spec = `addNodes: [{like: a, allocatable: {cpu: 8}}]`
	s := answer(t, q, spec, running("old-a", "a", "DaemonSet"))
	const want = "[{default/daemonset/fresh new-1 1} {default/daemonset/old new-1 1} {default/w1 new-1 1}] [new-1:0>6]"
	if got := fmt.Sprint(s.Placed, uses(s)); got != want || len(s.Pending) != 1 || len(s.Caveats) != 1 {
		t.Errorf("%s %v %v\nwant %s", got, s.Pending, s.Caveats, want)
	}

	q.DaemonSets = func() ([]appsv1.DaemonSet, error) { return nil, errors.New("forbidden") }
	q.Extended = func(*v1.Pod) bool { return true }
	if s := answer(t, q, spec); !slices.Equal(s.Caveats, []string{"added nodes have no pods of DaemonSets: forbidden", WithoutExtenders}) {
		t.Errorf("caveats: %q", s.Caveats)
	}
	if s := answer(t, Question{}, `{addNodes: [{count: 1002}], removeNodes: [a]}`); len(s.Nodes) != mostUses || s.MoreNodes != 3 || s.Nodes[0].After.Nodes != 0 {
		t.Errorf("%d nodes and %d more", len(s.Nodes), s.MoreNodes)
	}
}
