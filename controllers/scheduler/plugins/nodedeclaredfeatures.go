package plugins

import (
	"slices"

	"k8s.io/component-helpers/nodedeclaredfeatures"
	"k8s.io/component-helpers/nodedeclaredfeatures/features"

	"proa.dev/proa/controllers/scheduler/framework"
)

// NodeDeclaredFeatures rejects nodes whose status does not name a feature that the pod's spec
// needs (KEP-5328).
type NodeDeclaredFeatures struct{}

// Name implements framework.Plugin.
func (NodeDeclaredFeatures) Name() string { return "NodeDeclaredFeatures" }

// Events implements framework.Plugin.
func (NodeDeclaredFeatures) Events() []framework.EventHint {
	return []framework.EventHint{{Kind: framework.NodeAdd | framework.NodeFeatures | framework.PodSelf}}
}

// Shape implements framework.Plugin.
func (NodeDeclaredFeatures) Shape(key framework.Key, pod *framework.Pending) framework.Key {
	for _, name := range neededFeatures(pod) {
		key = key.String(name)
	}
	return key.String("")
}

// Prepare implements framework.Plugin.
func (p NodeDeclaredFeatures) Prepare(pod *framework.Pending, _ *framework.Cluster) framework.Prepared {
	needed := neededFeatures(pod)
	if len(needed) == 0 {
		return framework.Prepared{}
	}
	rejected := framework.NewStatus(p.Name(), framework.UnschedulableAndUnresolvable, "node(s) didn't match Pod's required features")
	return framework.Prepared{Filter: func(n *framework.Node) *framework.Status {
		for _, name := range needed {
			if !slices.Contains(n.Object.Status.DeclaredFeatures, name) {
				return rejected
			}
		}
		return nil
	}}
}

func neededFeatures(pod *framework.Pending) (names []string) {
	info := &nodedeclaredfeatures.PodInfo{Spec: &pod.Object.Spec}
	for _, f := range features.AllFeatures {
		if f.InferForScheduling(info) {
			names = append(names, f.Name())
		}
	}
	return names
}
