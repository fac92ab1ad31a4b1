package apps

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"proa.dev/proa/apis/kind"
	"proa.dev/proa/apis/kind/kindtest"
)

func TestDeployment(t *testing.T)  { kindtest.Run(t, Deployment(), "testdata/deployment") }
func TestReplicaSet(t *testing.T)  { kindtest.Run(t, ReplicaSet(), "testdata/replicaset") }
func TestDaemonSet(t *testing.T)   { kindtest.Run(t, DaemonSet(), "testdata/daemonset") }
func TestStatefulSet(t *testing.T) { kindtest.Run(t, StatefulSet(), "testdata/statefulset") }
func TestControllerRevision(t *testing.T) {
	kindtest.Run(t, ControllerRevision(), "testdata/controllerrevision")
}

// TestMaxUnavailable: with its gate the field has a default, and is kept.
func TestMaxUnavailable(t *testing.T) {
	kindtest.GateOn(t, kind.MaxUnavailableStatefulSet)
	var s appsv1.StatefulSet
	defaultStatefulSet(&s)
	dropMaxUnavailable(&s.Spec, nil)
	if got := s.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable.String(); got != "1" {
		t.Errorf("maxUnavailable is %s", got)
	}
}
