package placement

import (
	"math/rand/v2"
	"testing"

	v1 "k8s.io/api/core/v1"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

func TestCandidatesOfPreemption(t *testing.T) {
	cluster := framework.NewCluster()
	for i := range 200 {
		n := node(i, 1)
		cluster.SetNode(n)
		cluster.SetPod(pod(i, 1000, nil).Pod, n.Name)
	}
	p := pod(200, 1000, func(s *v1.PodSpec) {
		s.Priority = new(int32(1))
		s.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selecting("app", "a")}}
	})
	for args, want := range map[plugins.DefaultPreemption]int{{}: 100, {Percentage: 75, Absolute: 7}: 150, {Percentage: 1, Absolute: 7}: 7} {
		e := New([]framework.Weighted{{Plugin: plugins.NodeResourcesFit{}}, {Plugin: plugins.PodTopologySpread{}}, {Plugin: args}}, cluster, rand.New(rand.NewPCG(1, 1)))
		if _, fit := e.Place(p, e.Shape(p)); fit == nil {
			t.Fatal("the pod fits")
		}
		if got := len(e.Preemptions(p, e.Shape(p))); got != want {
			t.Errorf("%+v: %d candidates, want %d", args, got, want)
		}
	}
}
