package insight

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

func parse[T any](t testing.TB, text string) *T {
	t.Helper()
	var out T
	if err := yaml.UnmarshalStrict([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return &out
}

// TestWhatIfCountsAll: what one pod gets of volumes and devices the next has not, a gang comes whole
// or not at all, and pods go by their profile.
func TestWhatIfCountsAll(t *testing.T) {
	c := framework.NewCluster()
	c.SetNode(node("a", "2", nil))
	c.SetNode(node("b", "4", nil))
	c.SetPodGroup(types.NamespacedName{Namespace: "default", Name: "g"}, &framework.PodGroup{MinCount: 3})
	c.SetStorage(parse[storagev1.StorageClass](t, `{metadata: {name: late, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}`))
	c.SetStorage(parse[storagev1.StorageClass](t, `{metadata: {name: made}, provisioner: disk}`))
	c.SetStorage(parse[storagev1.CSINode](t, `{metadata: {name: a}, spec: {drivers: [{name: disk, allocatable: {count: 0}}]}}`))
	c.SetStorage(parse[storagev1.CSINode](t, `{metadata: {name: b}, spec: {drivers: [{name: disk, allocatable: {count: 2}}]}}`))
	for _, class := range []string{"late", "early"} {
		c.SetStorage(parse[v1.PersistentVolume](t, `{metadata: {name: `+class+`}, status: {phase: Available}, spec: {storageClassName: `+class+`,
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a]}]}]}}}}`))
	}
	c.SetDevice(parse[resourcev1.DeviceClass](t, `{metadata: {name: gpu}}`))
	c.SetDevice(parse[resourcev1.ResourceSlice](t, `{metadata: {name: s}, spec: {driver: gpu, nodeName: a, pool: {name: a, resourceSliceCount: 1}, devices: [{name: one}]}}`))
	template := parse[resourcev1.ResourceClaimTemplate](t, `{spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, allocationMode: ExactCount, count: 1}}]}}}}`)
	c.SetDevice(&resourcev1.ResourceClaim{ObjectMeta: pod("shared", "1", nil).ObjectMeta, Spec: template.Spec.Spec})
	profiles := map[string][]framework.Weighted{
		"":        append(plugins.All(), framework.Weighted{Plugin: plugins.GangScheduling{}}),
		"packing": {{Weight: 1, Plugin: plugins.NodeResourcesFit{Strategy: plugins.ScoringStrategy{Type: "MostAllocated", Resources: []plugins.WeightedResource{{Name: "cpu", Weight: 1}}}}}},
	}
	three := func(cpu, spec string) string {
		return `pods: [{name: p, count: 3, template: {spec: {containers: [{resources: {requests: {cpu: ` + cpu + `}}}], ` + spec + `}}}]`
	}
	claim := func(spec string) string {
		return three("0", `volumes: [{name: v, ephemeral: {volumeClaimTemplate: {spec: {`+spec+`}}}}]`)
	}
	for _, one := range [][2]string{
		{claim(``), "1 on a, 2 wait"},
		{claim(`storageClassName: early`), "1 on a, 2 wait"},
		{claim(`storageClassName: made`), "2 on b, 1 wait"},
		{three("0", `resourceClaims: [{name: c, resourceClaimTemplateName: t}]`) + ", addNodes: [{like: a}]", "1 on a, 1 on new-1, 1 wait"},
		{three("0", `resourceClaims: [{name: c, resourceClaimName: shared}]`), "3 on a"},
		{three("2", `schedulingGroup: {podGroupName: g}`), "1 on a, 2 on b"},
		{three("3", `schedulingGroup: {podGroupName: g}`), "3 wait"},
		{three("0", `schedulingGates: [{name: wait}]`), "3 wait"},
		{three("500m", `schedulerName: packing`), "3 on a"},
	} {
		s, err := WhatIf(t.Context(), Question{
			WhatIfSpec: *parse[v1alpha1.WhatIfSpec](t, "{"+one[0]+"}"),
			Plugins:    func(name string) []framework.Weighted { return profiles[name] },
			TemplateOf: func(_, _ string) (*resourcev1.ResourceClaimTemplate, error) { return template, nil },
		}, c.Clone())
		var got []string
		for _, p := range s.Placed {
			got = append(got, fmt.Sprintf("%d on %s", p.Count, p.Node))
		}
		for _, p := range s.Pending {
			got = append(got, fmt.Sprintf("%d wait", p.Count))
		}
		if err != nil || strings.Join(got, ", ") != one[1] {
			t.Errorf("%s: %v %v %v, want %s", one[0], got, s.Pending, err, one[1])
		}
	}
}

// BenchmarkWhatIf asks about a Deployment of 1,000 pods on 5,000 nodes with 25,000; a second is allowed.
func BenchmarkWhatIf(b *testing.B) {
	c, all := framework.NewCluster(), plugins.All()
	for i := range 5000 {
		name := fmt.Sprint("n", i)
		c.SetNode(node(name, "8", func(n *v1.Node) { n.Labels[v1.LabelTopologyZone] = fmt.Sprint(i % 3) }))
		for k := range 5 {
			c.SetPod(framework.NewPod(pod(fmt.Sprint(name, "-", k), "1", nil)), name)
		}
	}
	q := Question{Plugins: func(string) []framework.Weighted { return all }, WhatIfSpec: *parse[v1alpha1.WhatIfSpec](b, `{pods: [{name: p, count: 1000, template: {
  metadata: {labels: {app: p}, ownerReferences: [{kind: ReplicaSet, controller: true}]}, spec: {containers: [{resources: {requests: {cpu: 1}}}]}}}]}`)}
	for b.Loop() {
		if s, err := WhatIf(b.Context(), q, c.Clone()); err != nil || len(s.Placed) != 1000 {
			b.Fatalf("on %d nodes: %v", len(s.Placed), err)
		}
	}
}
