package kind

import (
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
)

// GenericWorkload is the gate of Workloads and PodGroups, and of pods that are in one (KEP-4671).
const GenericWorkload = "GenericWorkload"

// MaxUnavailableStatefulSet is the gate of rolling updates that take several pods at once (KEP-961).
const MaxUnavailableStatefulSet = "MaxUnavailableStatefulSet"

// GateOn tells whether one of Kubernetes' feature gates is on that are off by default. All
// clusters of a process have the same; one that nobody set is off.
func GateOn(name string) bool {
	gates, gate := utilfeature.DefaultMutableFeatureGate, featuregate.Feature(name)
	return gates.ExplicitlySet(gate) && gates.Enabled(gate)
}
