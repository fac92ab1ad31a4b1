package main

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/version"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"

	"proa.dev/proa/apis/server"
)

func TestFeatureGates(t *testing.T) {
	for _, test := range []struct{ given, err string }{
		{given: ""},
		{given: "SidecarContainers=true"}, // locked, to what it is
		{given: "NodeSwap=true,kube:CPUManagerPolicyOptions=true"}, // as it is
		{given: "HPAScaleToZero=true", err: "feature gate HPAScaleToZero=true is not what proa does; leave it out"},
		{given: "kube:HPAScaleToZero=true, InPlacePodVerticalScalingExclusiveCPUs=true", err: "HPAScaleToZero=true, InPlacePodVerticalScalingExclusiveCPUs=true"},
		{given: "HPAScaleToZero=false"},
		{given: "ContainerRestartRules=false", err: "ContainerRestartRules=false"},
		{given: "GenericWorkload=true,GangScheduling=true"},
		{given: "GenericWorkload=true,GangScheduling=false"},
		{given: "GangScheduling=true", err: "GangScheduling is enabled, but depends on features that are disabled: [GenericWorkload]"},
		{given: "AllAlpha=false"},
		{given: "AllAlpha=true", err: "AllAlpha=true is not what proa does; name the gates"},
		{given: "AllBeta=false", err: "AllBeta=false is not what proa does; name the gates"},
		{given: "Fast=true"}, // a library's
		{given: "SidecarContainers=false", err: "cannot set feature gate SidecarContainers to false, feature is locked to true"},
		{given: "NoSuchGate=true", err: "unrecognized feature gate: NoSuchGate"},
		{given: "HPAScaleToZero=maybe", err: "invalid value of HPAScaleToZero=maybe"},
		{given: "HPAScaleToZero", err: "missing bool value for HPAScaleToZero"},
	} {
		gate := featuregate.NewVersionedFeatureGate(version.MajorMinor(1, 36))
		if err := gate.Add(map[featuregate.Feature]featuregate.FeatureSpec{"Fast": {PreRelease: featuregate.Beta}}); err != nil {
			t.Fatal(err)
		}
		f := pflag.NewFlagSet("", pflag.ContinueOnError)
		f.SetOutput(io.Discard)
		addFeatureGates(f, gate)
		err := f.Parse([]string{"--feature-gates=" + test.given})
		if (err != nil) != (test.err != "") || err != nil && !strings.Contains(err.Error(), test.err) {
			t.Errorf("%q: %v, want %q", test.given, err, test.err)
		}
		if test.given == "Fast=true" && !gate.Enabled("Fast") {
			t.Errorf("%q: not set", test.given)
		}
	}
}

// TestEveryGateOfUpstream: every program knows each gate that kube-apiserver 1.36
// lists, and has it at the same default; in the list those are on whose kinds 1.37 made stable.
func TestEveryGateOfUpstream(t *testing.T) {
	programs()[0].asItself()
	for _, p := range programs() {
		if p.asItself().Flags().Lookup("feature-gates") == nil {
			t.Errorf("%s has no --feature-gates", p.name)
		}
	}
	// A test binary has no version stamp, and takes itself for the libraries' release.
	gates := utilfeature.DefaultMutableFeatureGate.DeepCopyAndReset()
	if err := gates.SetEmulationVersion(version.MajorMinor(1, 36)); err != nil {
		t.Fatal(err)
	}
	known := gates.GetAll()
	list, err := os.ReadFile("testdata/feature-gates.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Fields(string(list)) {
		name, value, _ := strings.Cut(line, "=")
		if spec, ok := known[featuregate.Feature(name)]; !ok {
			t.Errorf("gate %s is not known", name)
		} else if got := spec.Default; got != (value == "true") {
			t.Errorf("gate %s is %v by default, want %s", name, got, value)
		}
	}
}

// TestNoGateIsTakenInVain: each gate of kube-apiserver 1.36 can be set to what it is by
// default, or in 1.37 for good; to anything else only where a library asks for it, or else the
// gate is named.
func TestNoGateIsTakenInVain(t *testing.T) {
	list, err := os.ReadFile("testdata/feature-gates.txt")
	if err != nil {
		t.Fatal(err)
	}
	libraries := utilfeature.DefaultMutableFeatureGate.DeepCopyAndReset().GetAll()
	ours := featuregate.NewVersionedFeatureGate(version.MajorMinor(1, 36))
	if err := server.AddKubernetesGates(ours); err != nil {
		t.Fatal(err)
	}
	set := func(text string) error {
		gate := featuregate.NewVersionedFeatureGate(version.MajorMinor(1, 36))
		f := pflag.NewFlagSet("", pflag.ContinueOnError)
		f.SetOutput(io.Discard)
		addFeatureGates(f, gate)
		return f.Parse([]string{"--feature-gates=" + text})
	}
	for _, line := range strings.Fields(string(list)) {
		name, value, _ := strings.Cut(line, "=")
		if _, ok := ours.GetAll()[featuregate.Feature(name)]; !ok {
			if _, ok := libraries[featuregate.Feature(name)]; !ok {
				t.Errorf("%s is nobody's", name)
			}
			continue
		}
		other := name + "=" + map[string]string{"true": "false", "false": "true"}[value]
		if err := set(line); err != nil {
			t.Errorf("%s: %v", line, err)
		}
		if name == "GenericWorkload" || name == "GangScheduling" || name == "MaxUnavailableStatefulSet" { // what they turn on is here
			continue
		}
		if err := set(other); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", other, err)
		}
	}
}
