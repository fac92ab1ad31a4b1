package server

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/server/resourceconfig"
	serverstorage "k8s.io/apiserver/pkg/server/storage"

	"proa.dev/proa/apis/kind"
)

// enabledAPIs are the versions and resources that are served: all stable ones, less
// what --runtime-config turns off and with the beta and alpha ones that it turns on.
// It is an error to turn on what this server has not, or what nobody knows.
func enabledAPIs(given map[string]string, kinds []kind.Any, scheme *runtime.Scheme, fairness bool) (*serverstorage.ResourceConfig, error) {
	all := serverstorage.NewResourceConfig()
	for _, k := range kinds {
		gv := k.Description().GVK.GroupVersion()
		if optional(k) {
			all.DisableVersions(gv)
			continue
		}
		all.EnableVersions(gv)
	}
	overrides := maps.Clone(given)
	for key, value := range given {
		switch name := strings.TrimPrefix(key, "api/"); {
		case key == "api/legacy":
			delete(overrides, key)
		case name == "v1" || strings.HasPrefix(name, "v1/"):
			delete(overrides, key)
			overrides["/"+name] = value
		default:
			parts := strings.Split(key, "/")
			if len(parts) < 2 || parts[0] == "api" {
				continue
			}
			gv := schema.GroupVersion{Group: parts[0], Version: parts[1]}
			if extensionsScheme().IsGroupRegistered(gv.Group) || aggregatorScheme().IsGroupRegistered(gv.Group) {
				if value != "true" && value != "" && !preview(gv.Version) {
					return nil, fmt.Errorf("--runtime-config=%s=%s: this group is always served", key, value)
				}
			}
			if slices.Contains(unserved(), gv.String()) {
				if value != "false" {
					return nil, fmt.Errorf("--runtime-config=%s=%s: there is no %s here: leave it out", key, value, gv)
				}
				delete(overrides, key)
			}
			if gate := missingGate(kinds, gv); gate != "" && value != "false" {
				return nil, fmt.Errorf("--runtime-config=%s=%s needs --feature-gates=%s=true", key, value, gate)
			}
			if fairness && strings.HasPrefix(key, "flowcontrol.apiserver.k8s.io/v1") && value == "false" {
				return nil, fmt.Errorf("--runtime-config=%s=false conflicts with --enable-priority-and-fairness=true", key)
			}
		}
	}
	check := options.APIEnablementOptions{RuntimeConfig: overrides}
	if errs := check.Validate(scheme, extensionsScheme(), aggregatorScheme()); len(errs) > 0 {
		return nil, fmt.Errorf("--runtime-config: %w", errors.Join(errs...))
	}
	merged, err := resourceconfig.MergeAPIResourceConfigs(all, overrides, scheme)
	if err != nil {
		return nil, fmt.Errorf("--runtime-config: %w", err)
	}
	for _, key := range slices.Sorted(maps.Keys(overrides)) {
		if on, err := strconv.ParseBool(overrides[key]); (on || err != nil) && !exists(kinds, key) { // no value is true
			name := strings.TrimPrefix(key, "/")
			return nil, fmt.Errorf("--runtime-config=%s=%s: there is no %[1]s here: leave it out", name, overrides[key])
		}
	}
	for _, k := range kinds {
		d := k.Description()
		gvr := d.GVK.GroupVersion().WithResource(d.Resource)
		if d.Gate != "" && !kind.GateOn(d.Gate) { // asked for with all others
			merged.DisableResources(gvr)
		}
		if why := needed(gvr.GroupResource()); why != "" && !optional(k) && !merged.ResourceEnabled(gvr) {
			return nil, fmt.Errorf("--runtime-config turns off %s of %s: %s", gvr.Resource, gvr.GroupVersion(), why)
		}
	}
	return merged, nil
}

// exists says whether something can be served of group/version or group/version/resource. Other
// keys, such as api/all, ask for what there is.
func exists(kinds []kind.Any, key string) bool {
	if !strings.Contains(key, "/") || strings.HasPrefix(key, "api/") {
		return true
	}
	all := []string{"apiextensions.k8s.io/v1/customresourcedefinitions", "apiregistration.k8s.io/v1/apiservices"}
	for _, k := range kinds {
		d := k.Description()
		all = append(all, d.GVK.Group+"/"+d.GVK.Version+"/"+d.Resource)
	}
	return slices.ContainsFunc(all, func(name string) bool { return name == key || strings.HasPrefix(name, key+"/") })
}

// missingGate is the feature gate that is off and without which a version's kinds are not
// served; "" if there is none.
func missingGate(kinds []kind.Any, gv schema.GroupVersion) string {
	for _, k := range kinds {
		if d := k.Description(); d.GVK.GroupVersion() == gv && d.Gate != "" && !kind.GateOn(d.Gate) {
			return d.Gate
		}
	}
	return ""
}

// needed says why no API server starts without a resource, "" of those without which it does.
func needed(r schema.GroupResource) string {
	switch r.String() {
	case "namespaces", "services":
		return "the API server makes its own"
	case "ipaddresses.networking.k8s.io", "servicecidrs.networking.k8s.io":
		return "services get their addresses from them"
	case "clusterroles.rbac.authorization.k8s.io", "clusterrolebindings.rbac.authorization.k8s.io",
		"roles.rbac.authorization.k8s.io", "rolebindings.rbac.authorization.k8s.io":
		return "the cluster's own components get their rights from them"
	case "priorityclasses.scheduling.k8s.io":
		return "the cluster's own pods name two of them"
	}
	return ""
}

// unserved are the versions that upstream's server has and this one has not.
func unserved() []string {
	return []string{
		"authentication.k8s.io/v1beta1", "authentication.k8s.io/v1alpha1",
		"certificates.k8s.io/v1alpha1",
		"coordination.k8s.io/v1beta1", "coordination.k8s.io/v1alpha2",
		"flowcontrol.apiserver.k8s.io/v1beta3", "flowcontrol.apiserver.k8s.io/v1beta2", "flowcontrol.apiserver.k8s.io/v1beta1",
		"internal.apiserver.k8s.io/v1alpha1",
		"resource.k8s.io/v1beta1", "resource.k8s.io/v1alpha3",
		"scheduling.k8s.io/v1alpha3", "scheduling.k8s.io/v1alpha2", "scheduling.k8s.io/v1alpha1",
		"storage.k8s.io/v1alpha1",
	}
}

// preview says whether a version is off by default, being beta or alpha.
func preview(version string) bool {
	return strings.Contains(version, "beta") || strings.Contains(version, "alpha")
}

// optional says whether a kind is served only where somebody asks for its version.
func optional(k kind.Any) bool {
	d := k.Description()
	return preview(d.GVK.Version) && !d.Always
}

// enabledKinds are the kinds that are served.
func enabledKinds(kinds []kind.Any, enabled *serverstorage.ResourceConfig) []kind.Any {
	var out []kind.Any
	for _, k := range kinds {
		d := k.Description()
		if enabled.ResourceEnabled(d.GVK.GroupVersion().WithResource(d.Resource)) {
			out = append(out, k)
		}
	}
	return out
}
