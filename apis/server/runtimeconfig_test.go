package server

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"proa.dev/proa/apis/kind"
	"proa.dev/proa/apis/kind/kindtest"
)

func TestRuntimeConfig(t *testing.T) {
	kinds := []kind.Any{
		&kind.Virtual{GVK: corev1.SchemeGroupVersion.WithKind("Binding"), Resource: "bindings"},
		&kind.Virtual{GVK: appsv1.SchemeGroupVersion.WithKind("Deployment"), Resource: "deployments"},
		&kind.Virtual{GVK: appsv1.SchemeGroupVersion.WithKind("DaemonSet"), Resource: "daemonsets"},
		&kind.Virtual{GVK: schema.GroupVersionKind{Group: "flowcontrol.apiserver.k8s.io", Version: "v1", Kind: "FlowSchema"}, Resource: "flowschemas"},
	}
	needs := append(slices.Clone(kinds), &kind.Virtual{GVK: schedulingv1.SchemeGroupVersion.WithKind("PriorityClass"), Resource: "priorityclasses"})
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{corev1.AddToScheme, appsv1.AddToScheme, flowcontrolv1.AddToScheme, schedulingv1.AddToScheme, schedulingv1beta1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	for given, want := range map[string]string{
		"":                                      "bindings deployments daemonsets flowschemas",
		"api/all=true":                          "bindings deployments daemonsets flowschemas",
		"api/beta=true,api/alpha=true":          "bindings deployments daemonsets flowschemas",
		"apps/v1=false":                         "bindings flowschemas",
		"apps/v1/daemonsets=false":              "bindings deployments flowschemas",
		"api/all=false,v1=true":                 "bindings",
		"api/v1=false":                          "deployments daemonsets flowschemas",
		"authentication.k8s.io/v1beta1=false":   "bindings deployments daemonsets flowschemas",
		"authentication.k8s.io/v1beta1=true":    "error: there is no authentication.k8s.io/v1beta1 here",
		"nosuch.example/v1=true":                "error: group versions nosuch.example/v1",
		"apps/v1/daemonsets=true":               "bindings deployments daemonsets flowschemas",
		"apps/v1/ingresses=false":               "bindings deployments daemonsets flowschemas",
		"apiextensions.k8s.io/v1=true":          "bindings deployments daemonsets flowschemas",
		"apps/v1/ingresses=true":                "error: there is no apps/v1/ingresses here",
		"api/v1/gadgets=":                       "error: there is no v1/gadgets here",
		"scheduling.k8s.io/v1beta1=true":        "error: there is no scheduling.k8s.io/v1beta1 here",
		"apps/v9=true":                          "error: group versions apps/v9",
		"api/all=false":                         "error: invalid runtime-config",
		"api/all=maybe":                         "error: invalid value",
		"apiextensions.k8s.io/v1=false":         "error: this group is always served",
		"apiregistration.k8s.io/v1=false":       "error: this group is always served",
		"flowcontrol.apiserver.k8s.io/v1=false": "error: conflicts with --enable-priority-and-fairness",
	} {
		overrides := map[string]string{}
		for _, pair := range strings.Split(given, ",") {
			if k, v, ok := strings.Cut(pair, "="); ok {
				overrides[k] = v
			}
		}
		enabled, err := enabledAPIs(overrides, kinds, scheme, true)
		if message, bad := strings.CutPrefix(want, "error: "); bad {
			if err == nil || !strings.Contains(err.Error(), strings.TrimPrefix(message, "group versions ")) {
				t.Errorf("%q: %v, want %q", given, err, message)
			}
			continue
		}
		if err != nil {
			t.Errorf("%q: %v", given, err)
			continue
		}
		var names []string
		for _, k := range enabledKinds(kinds, enabled) {
			names = append(names, k.Description().Resource)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%q: %s, want %s", given, got, want)
		}
	}
	group := &kind.Kind[*schedulingv1beta1.PodGroup]{GVK: schedulingv1beta1.SchemeGroupVersion.WithKind("PodGroup"), Resource: "podgroups", Gate: kind.GenericWorkload,
		New: func() *schedulingv1beta1.PodGroup { return &schedulingv1beta1.PodGroup{} }}
	kinds = append(kinds, group)
	serves := func(config map[string]string) bool {
		enabled, err := enabledAPIs(config, kinds, scheme, true)
		return err == nil && len(enabledKinds([]kind.Any{group}, enabled)) == 1
	}
	beta, all := map[string]string{"scheduling.k8s.io/v1beta1": "true"}, map[string]string{"api/all": "true"}
	if _, err := enabledAPIs(beta, kinds, scheme, true); err == nil || err.Error() != "--runtime-config=scheduling.k8s.io/v1beta1=true needs --feature-gates=GenericWorkload=true" {
		t.Errorf("without the gate: %v", err)
	}
	if serves(all) {
		t.Error("pod groups are served without their gate")
	}
	t.Run("gate", func(t *testing.T) {
		kindtest.GateOn(t, kind.GenericWorkload)
		if !serves(beta) || !serves(all) || serves(nil) {
			t.Errorf("with the gate pod groups are served: %t, with all versions: %t, with none asked for: %t", serves(beta), serves(all), serves(nil))
		}
	})
	if _, err := enabledAPIs(map[string]string{"scheduling.k8s.io/v1": "false"}, needs, scheme, true); err == nil || !strings.Contains(err.Error(), "priorityclasses of scheduling.k8s.io/v1") {
		t.Errorf("without priority classes: %v", err)
	}
}
