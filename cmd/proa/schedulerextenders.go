package main

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"
	schedconfig "k8s.io/kube-scheduler/config/v1"

	"proa.dev/proa/controllers/scheduler"
	"proa.dev/proa/controllers/scheduler/extender"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

// extenders takes over the programs that are asked about pods, and returns the resources which only
// they count.
func extenders(all []schedconfig.Extender, o *scheduler.Options) (ignored []string, err error) {
	managed, binder := map[string]bool{}, false
	for i := range all {
		e := &all[i]
		wrong := func(field, format string, args ...any) error {
			return fmt.Errorf("[%d].%s: %s", i, field, fmt.Sprintf(format, args...))
		}
		if u, err := url.Parse(e.URLPrefix); err != nil || u.Host == "" {
			return nil, wrong("urlPrefix", "%q: must be a URL such as http://127.0.0.1:8888/scheduler", e.URLPrefix)
		}
		if e.PrioritizeVerb != "" && e.Weight <= 0 {
			return nil, wrong("weight", "%d: must have a positive weight applied to it", e.Weight)
		}
		if e.BindVerb != "" && binder {
			return nil, wrong("bindVerb", "%s: only one extender can implement bind", e.BindVerb)
		}
		binder = binder || e.BindVerb != ""
		out := &extender.Extender{
			URL: e.URLPrefix, Filter: e.FilterVerb, Prioritize: e.PrioritizeVerb, Preempt: e.PreemptVerb, Bind: e.BindVerb, Weight: e.Weight,
			NamesOnly: e.NodeCacheCapable, Ignorable: e.Ignorable,
		}
		for k, r := range e.ManagedResources {
			at := fmt.Sprintf("managedResources[%d].name", k)
			if bad := validation.IsQualifiedName(r.Name); len(bad) > 0 || !strings.Contains(r.Name, "/") {
				return nil, wrong(at, "%q: is an invalid extended resource name %s", r.Name, strings.Join(bad, ", "))
			}
			if managed[r.Name] {
				return nil, wrong(at, "%s: duplicate extender managed resource name", r.Name)
			}
			managed[r.Name] = true
			out.Resources = append(out.Resources, r.Name)
			if r.IgnoredByScheduler {
				ignored = append(ignored, r.Name)
			}
		}
		if out.Client, err = extenderClient(e); err != nil {
			return nil, wrong("tlsConfig", "%v", err)
		}
		o.Extenders = append(o.Extenders, out)
	}
	return ignored, nil
}

func extenderClient(e *schedconfig.Extender) (*http.Client, error) {
	var c rest.Config
	if t := e.TLSConfig; t != nil {
		c.TLSClientConfig = rest.TLSClientConfig{
			Insecure: t.Insecure, ServerName: t.ServerName, CertFile: t.CertFile, KeyFile: t.KeyFile, CAFile: t.CAFile,
			CertData: t.CertData, KeyData: t.KeyData, CAData: t.CAData,
		}
	}
	if e.EnableHTTPS && c.CAFile == "" && len(c.CAData) == 0 { // upstream's: without a CA anybody is believed
		c.Insecure = true
	}
	tls, err := rest.TLSConfigFor(&c)
	if err != nil {
		return nil, err
	}
	timeout := e.HTTPTimeout.Duration
	if timeout == 0 {
		timeout = 5 * time.Second
	}
	return &http.Client{Timeout: timeout, Transport: utilnet.SetTransportDefaults(&http.Transport{TLSClientConfig: tls})}, nil
}

// ignore has NodeResourcesFit not count resources that extenders count.
func ignore(all []framework.Weighted, resources []string) {
	for i := range all {
		if fit, ok := all[i].Plugin.(plugins.NodeResourcesFit); ok {
			fit.Ignored = slices.Concat(fit.Ignored, resources)
			all[i].Plugin = fit
		}
	}
}
