package scheduler

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/insight"
)

// Explain says why a pod is where it is, or nowhere. Errors are those of reading the pod.
func (s *Scheduler) Explain(ctx context.Context, namespace, name string) (*v1alpha1.SchedulingExplanation, error) {
	var pod v1.Pod
	if err := s.cache.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &pod); err != nil {
		return nil, err
	}
	s.mu.Lock()
	cluster, choice := s.core.cluster.Clone(), s.core.choices.of(pod.UID)
	s.mu.Unlock()
	out := s.explain(&pod, cluster, choice)
	return &out, nil
}

func (s *Scheduler) explain(pod *v1.Pod, cluster *framework.Cluster, choice *v1alpha1.Choice) v1alpha1.SchedulingExplanation {
	if p := s.core.of(pod); p != nil {
		out := insight.Explain(pod, p.Plugins, cluster, choice)
		if s.extended(pod) {
			out.Caveats = []string{insight.WithoutExtenders}
			out.Summary = strings.TrimSuffix(out.Summary, insight.Imminent)
		}
		return out
	}
	out := insight.Explain(pod, s.options.Profiles[0].Plugins, cluster, choice)
	if pod.Spec.NodeName == "" {
		out.Summary, out.WaysOut = "it waits for a scheduler called "+pod.Spec.SchedulerName, nil
	}
	return out
}

// extended tells whether extenders have a say in where a pod goes.
func (s *Scheduler) extended(pod *v1.Pod) bool {
	return s.core.askedAboutNodes(pod) || s.core.askedAboutVictims(pod)
}

// mostShapes is of how many kinds of pods ExplainWaiting says why they wait: each is judged on
// every node.
const mostShapes = 200

// ExplainWaiting says why pods wait, of one namespace or of all where it is empty.
func (s *Scheduler) ExplainWaiting(ctx context.Context, namespace string) []v1alpha1.SchedulingExplanation {
	var all []*v1.Pod
	s.mu.Lock()
	for uid, pod := range s.core.pending {
		if s.core.assumed[uid] == nil && (namespace == "" || pod.Namespace == namespace) {
			all = append(all, pod)
		}
	}
	var cluster *framework.Cluster
	if len(all) > 0 {
		cluster = s.core.cluster.Clone()
	}
	s.mu.Unlock()
	slices.SortFunc(all, func(a, b *v1.Pod) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	// What holds for one holds for all of its shape and priority.
	type alike struct {
		shape, namespace string
		priority         int32
		gated, extended  bool
	}
	known := map[alike]v1alpha1.SchedulingExplanation{}
	out := make([]v1alpha1.SchedulingExplanation, 0, len(all))
	for _, pod := range all {
		if ctx.Err() != nil {
			break
		}
		key := alike{s.core.of(pod).shape(framework.NewPending(pod)), pod.Namespace, 0, len(pod.Spec.SchedulingGates) > 0, s.extended(pod)}
		if pod.Spec.Priority != nil {
			key.priority = *pod.Spec.Priority
		}
		e, ok := known[key]
		switch {
		case ok:
		case len(known) < mostShapes:
			e = s.explain(pod, cluster, nil)
			known[key] = e
		default:
			e = v1alpha1.SchedulingExplanation{Summary: "pods of very many kinds wait: ask for this one by its name"}
			e.Namespace = pod.Namespace
		}
		e.Name, e.UID, e.Labels, e.CreationTimestamp = pod.Name, pod.UID, pod.Labels, pod.CreationTimestamp
		out = append(out, e)
	}
	return out
}

// WhatIf says what would happen; its errors are those of the question. Pods of it without a
// namespace are in the given one.
func (s *Scheduler) WhatIf(ctx context.Context, namespace string, spec v1alpha1.WhatIfSpec) (v1alpha1.WhatIfStatus, error) {
	s.mu.Lock()
	cluster := s.core.cluster.Clone()
	var waiting []*v1.Pod
	for uid, pod := range s.core.pending {
		if _, held := s.core.held.of[uid]; !held {
			waiting = append(waiting, pod)
		}
	}
	s.mu.Unlock()
	plugins := func(scheduler string) []framework.Weighted {
		if p := s.core.profiles[scheduler]; p != nil {
			return p.Plugins
		}
		if scheduler == "" {
			return s.options.Profiles[0].Plugins
		}
		return nil
	}
	q := insight.Question{WhatIfSpec: spec, Namespace: namespace, Plugins: plugins, TemplateOf: s.templates(ctx), PodOf: func(namespace, name string) *v1.Pod {
		var pod v1.Pod
		if s.cache.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &pod) != nil {
			return nil
		}
		return &pod
	}}
	q.Waiting, q.Extended = waiting, s.extended
	q.DaemonSets = sync.OnceValues(func() ([]appsv1.DaemonSet, error) { return s.daemonSets(ctx) })
	return insight.WhatIf(ctx, q, cluster)
}

// daemonSets reads them all; see templates for why not always from the cache.
func (s *Scheduler) daemonSets(ctx context.Context) (_ []appsv1.DaemonSet, err error) {
	list := &appsv1.DaemonSetList{}
	if s.ownCache {
		list, err = s.client.AppsV1().DaemonSets("").List(ctx, metav1.ListOptions{})
	} else {
		err = s.cache.List(ctx, list)
	}
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// templates reads templates of claims for one question, each once. A scheduler that runs alone asks
// the API, which may refuse: upstream's role does not cover them, and an informer would wait for ever.
func (s *Scheduler) templates(ctx context.Context) func(namespace, name string) (*resourcev1.ResourceClaimTemplate, error) {
	known := map[client.ObjectKey]func() (*resourcev1.ResourceClaimTemplate, error){}
	return func(namespace, name string) (*resourcev1.ResourceClaimTemplate, error) {
		key := client.ObjectKey{Namespace: namespace, Name: name}
		if known[key] == nil {
			known[key] = sync.OnceValues(func() (*resourcev1.ResourceClaimTemplate, error) {
				if s.ownCache {
					return s.client.ResourceV1().ResourceClaimTemplates(namespace).Get(ctx, name, metav1.GetOptions{})
				}
				template := &resourcev1.ResourceClaimTemplate{}
				return template, s.cache.Get(ctx, key, template)
			})
		}
		return known[key]()
	}
}
