package clustertest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"proa.dev/proa/apis/insight/v1alpha1"
)

// TestWhatIfOfWorkloads asks about manifests and a drain, and then does it. No two nodes are equally
// good where it matters: among such the scheduler throws dice.
func TestWhatIfOfWorkloads(t *testing.T) {
	api := newAPI(t, Simulated(3))
	send := func(method, path, manifest string, answer any) {
		t.Helper()
		body, err := yaml.YAMLToJSON([]byte(manifest))
		if err != nil {
			t.Fatal(err)
		}
		code, text := api.do(method, path, string(body))
		if code != http.StatusOK && code != http.StatusCreated || json.Unmarshal([]byte(text), &answer) != nil {
			t.Fatalf("%s %s: %d %s", method, path, code, text)
		}
	}
	const pods, apps = "/api/v1/namespaces/default/pods", "/apis/apps/v1/namespaces/default/"
	// foretold waits until the scheduler has heard of all that was made, and so gives the answer.
	foretold := func(spec string, want map[string]int32) (told v1alpha1.WhatIf) {
		t.Helper()
		eventually(t, func() error {
			told = v1alpha1.WhatIf{}
			send("POST", "/apis/insight.proa.dev/v1alpha1/namespaces/default/whatifs", `{metadata: {name: q}, spec: {`+spec+`}}`, &told)
			would := map[string]int32{}
			for _, p := range told.Status.Placed {
				would[p.Node] += p.Count
			}
			for _, p := range told.Status.Pending {
				would[""] += p.Count
			}
			if !maps.Equal(would, want) {
				return fmt.Errorf("%s: %+v, want %v", spec, told.Status, want)
			}
			return nil
		})
		return told
	}
	happens := func(app string, want map[string]int32) {
		t.Helper()
		eventually(t, func() error {
			var list corev1.PodList
			send("GET", pods+"?labelSelector=app="+app, "", &list)
			are := map[string]int32{}
			for i := range list.Items {
				if len(list.Items[i].Status.Conditions) > 0 { // it was tried
					are[list.Items[i].Spec.NodeName]++
				}
			}
			if !maps.Equal(are, want) {
				return fmt.Errorf("pods of %s: %v, want %v", app, are, want)
			}
			return nil
		})
	}
	workload := func(version, kind, app, spec, cpu, pod string) string {
		return fmt.Sprintf(`{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: {%s, selector: {matchLabels: {app: %[3]s}},
  template: {metadata: {labels: {app: %[3]s}}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: %[5]s}}}], %[6]s}}}}`, version, kind, app, spec, cpu, pod)
	}
	both := func(path, app, manifest string, want map[string]int32) {
		t.Helper()
		foretold("workloads: ["+manifest+"]", want)
		send("POST", path, manifest, nil)
		happens(app, want)
	}
	api.becomes(t, "/api/v1/namespaces/default/serviceaccounts/default", http.StatusOK, "")
	var nodes corev1.NodeList
	eventually(t, func() error {
		if send("GET", "/api/v1/nodes", "", &nodes); len(nodes.Items) < 3 {
			return fmt.Errorf("%d nodes", len(nodes.Items))
		}
		return nil
	})
	a, b, c := nodes.Items[0].Name, nodes.Items[1].Name, nodes.Items[2].Name

	// There is one volume for two.
	send("POST", "/apis/storage.k8s.io/v1/storageclasses", `{metadata: {name: late}, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}`, nil)
	send("POST", "/api/v1/persistentvolumes", `{metadata: {name: disk}, spec: {storageClassName: late, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, local: {path: /disk},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [`+a+`]}]}]}}}}`, nil)
	both(apps+"statefulsets", "db", workload("apps/v1", "StatefulSet", "db",
		`replicas: 2, volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]`, "4", ""),
		map[string]int32{a: 1, "": 1})
	// They are spread, also to the node that is fuller.
	both(apps+"deployments", "web", workload("apps/v1", "Deployment", "web", "replicas: 3", "100m", ""), map[string]int32{a: 1, b: 1, c: 1})
	both("/apis/batch/v1/namespaces/default/jobs", "job", workload("batch/v1", "Job", "job", "parallelism: 3, manualSelector: true", "31900m", "restartPolicy: Never"),
		map[string]int32{b: 1, c: 1, "": 1})

	told := foretold("drainNodes: ["+b+"]", map[string]int32{a: 1, "": 1})
	if _, err := kubernetes.NewForConfigOrDie(api.Config).CoreV1().Nodes().Patch(t.Context(), b, types.MergePatchType, []byte(`{"spec":{"unschedulable":true}}`), metav1.PatchOptions{}); err != nil {
		t.Fatal(err)
	}
	foretold(`pods: [{template: {spec: {nodeSelector: {kubernetes.io/hostname: `+b+`}, containers: [{name: c, image: i}]}}}]`, map[string]int32{"": 1})
	for _, pod := range []string{told.Status.Placed[0].Pods, told.Status.Pending[0].Pods} {
		name := strings.TrimPrefix(pod, "default/")
		send("POST", pods+"/"+name+"/eviction", `{apiVersion: policy/v1, kind: Eviction, metadata: {name: `+name+`}}`, nil)
	}
	happens("web", map[string]int32{a: 2, c: 1})

	// A new node gets its daemon, which leaves room for one of two pods that wait.
	const pool = "nodeSelector: {pool: new}"
	send("DELETE", "/apis/batch/v1/namespaces/default/jobs/job", "{propagationPolicy: Background}", nil)
	send("POST", apps+"daemonsets", workload("apps/v1", "DaemonSet", "agent", "minReadySeconds: 0", "1", pool+", tolerations: [{operator: Exists}]"), nil)
	both(apps+"deployments", "late", workload("apps/v1", "Deployment", "late", "replicas: 2", "2", pool), map[string]int32{"": 2})
	foretold("addNodes: [{labels: {pool: new}, allocatable: {cpu: 4}}]", map[string]int32{"new-1": 2, "": 2}) // and db-1 waits on
	send("POST", "/api/v1/nodes", `{metadata: {name: new-1, labels: {pool: new}}, status: {capacity: {cpu: 4, pods: 110}}}`, nil)
	happens("agent", map[string]int32{"new-1": 1})
	ready := []byte(`{"status":{"conditions":[{"type":"Ready","status":"True"}]}}`)
	if _, err := kubernetes.NewForConfigOrDie(api.Config).CoreV1().Nodes().PatchStatus(t.Context(), "new-1", ready); err != nil {
		t.Fatal(err)
	}
	happens("late", map[string]int32{"new-1": 1, "": 1})

	var why v1alpha1.SchedulingExplanation
	if send("GET", "/apis/insight.proa.dev/v1alpha1/namespaces/default/schedulingexplanations/db-0", "", &why); why.Choice == nil || len(why.Choice.Scores) == 0 {
		t.Errorf("no scores were recorded: %+v", why.Choice)
	}
}
