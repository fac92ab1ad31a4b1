package insight

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestPodsOf: how many pods each workload makes, and what is refused.
func TestPodsOf(t *testing.T) {
	for manifest, want := range map[string]string{
		`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, template: {spec: {containers: [{name: c}]}}}}`:              "web 3 1 0",
		`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {containers: [{name: c}]}}}}`:                           "web 1 1 0",
		`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 0}}`:                                                           "web 0 0 0",
		`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 2, volumeClaimTemplates: [{metadata: {name: data}}]}}`:         "db 2 0 1",
		`{apiVersion: batch/v1, kind: Job, metadata: {name: job}, spec: {parallelism: 9, completions: 4, template: {spec: {containers: [{name: c}]}}}}`: "job 4 1 0",
		`{apiVersion: batch/v1, kind: Job, metadata: {name: job}, spec: {suspend: true}}`:                                                               "job 0 0 0",
		`{apiVersion: v1, kind: Pod, metadata: {name: one}, spec: {containers: [{name: c}, {name: d}]}}`:                                                "one 1 2 0",
		`{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: d}}`:                                                                                   "apps/v1 DaemonSet: give a Deployment, ReplicaSet, StatefulSet, Job or Pod, of its stable version",
		`{apiVersion: apps/v1, kind: Deployment, spec: {replicas: many}}`:                                                                               "json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32",
	} {
		raw, err := yaml.YAMLToJSON([]byte(manifest))
		if err != nil {
			t.Fatal(err)
		}
		set, err := podsOf(raw)
		got := fmt.Sprintf("%s %d %d %d", set.Name, set.Count, len(set.Template.Spec.Containers), len(set.Template.Spec.Volumes))
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: %s, want %s", manifest, got, want)
		}
	}
}
