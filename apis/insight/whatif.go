package insight

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"proa.dev/proa/apis/core"
	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/apis/kind"
)

// whatIf says what would happen.
func whatIf() *kind.Virtual {
	return &kind.Virtual{
		GVK:       v1alpha1.GroupVersion.WithKind("WhatIf"),
		Resource:  "whatifs",
		Prototype: &v1alpha1.WhatIf{},
		Always:    true,
		New:       func(d *kind.Deps) (rest.Storage, error) { return &whatIfREST{kind.NewTable(whatIfColumns()), d}, nil },
	}
}

func whatIfColumns() []kind.Column[*v1alpha1.WhatIf] {
	count := func(name string, of func(*v1alpha1.WhatIfStatus) int) kind.Column[*v1alpha1.WhatIf] {
		return kind.Column[*v1alpha1.WhatIf]{Name: name, Type: "integer", Description: "Number of pods", Value: func(w *v1alpha1.WhatIf) any { return int64(of(&w.Status)) }}
	}
	return []kind.Column[*v1alpha1.WhatIf]{
		kind.NameColumn[*v1alpha1.WhatIf](),
		count("Placed", func(s *v1alpha1.WhatIfStatus) (n int) {
			for _, p := range s.Placed {
				n += int(p.Count)
			}
			return n
		}),
		count("Pending", func(s *v1alpha1.WhatIfStatus) (n int) {
			for _, p := range s.Pending {
				n += int(p.Count)
			}
			return n
		}),
		count("Evicted", func(s *v1alpha1.WhatIfStatus) int { return len(s.Evicted) }),
		count("Blocked", func(s *v1alpha1.WhatIfStatus) int { return len(s.Blocked) }),
	}
}

type whatIfREST struct {
	rest.TableConvertor
	d *kind.Deps
}

// New implements rest.Storage.
func (r *whatIfREST) New() runtime.Object { return &v1alpha1.WhatIf{} }

// Destroy implements rest.Storage.
func (r *whatIfREST) Destroy() {}

// NamespaceScoped implements rest.Scoper.
func (r *whatIfREST) NamespaceScoped() bool { return true }

// GetSingularName implements rest.SingularNameProvider.
func (r *whatIfREST) GetSingularName() string { return "whatif" }

// Create implements rest.Creater: it answers.
func (r *whatIfREST) Create(ctx context.Context, o runtime.Object, _ rest.ValidateObjectFunc, _ *metav1.CreateOptions) (runtime.Object, error) {
	s, err := scheduling(r.d)
	if err != nil {
		return nil, err
	}
	question, ok := o.(*v1alpha1.WhatIf)
	if !ok {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("not a WhatIf: %T", o))
	}
	answer := question.DeepCopy()
	namespace, spec := request.NamespaceValue(ctx), question.Spec.DeepCopy()
	for i := range spec.Workloads {
		set, err := podsOf(spec.Workloads[i].Raw)
		if err != nil {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("spec.workloads[%d]: %v", i, err))
		}
		if set.Count > 0 {
			spec.Pods = append(spec.Pods, set)
		}
	}
	spec.Workloads = nil
	for i := range spec.Pods {
		if err := r.complete(ctx, namespace, i, &spec.Pods[i]); err != nil {
			return nil, err
		}
	}
	if answer.Status, err = s.WhatIf(ctx, namespace, *spec); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return answer, nil
}

// complete makes of a template what it would be as a pod: with defaults, priority, tolerations and
// all that admission adds. What the API would refuse is refused.
func (r *whatIfREST) complete(ctx context.Context, namespace string, i int, set *v1alpha1.PodSet) error {
	set.Name = cmp.Or(set.Name, fmt.Sprintf("pods-%d", i))
	pod := &corev1.Pod{ObjectMeta: set.Template.ObjectMeta, Spec: set.Template.Spec}
	if r.d.Client == nil { // of a scheduler that runs alone, which may not make pods
		core.DefaultPod(pod)
		set.Template.Spec = pod.Spec
		return nil
	}
	pod.Namespace, pod.Name, pod.GenerateName, pod.OwnerReferences = "", "", set.Name+"-", nil
	made, err := r.d.Client.CoreV1().Pods(cmp.Or(set.Namespace, namespace)).Create(ctx, pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err != nil {
		return apierrors.NewBadRequest(fmt.Sprintf("pods %s: %v", set.Name, err))
	}
	set.Template.ObjectMeta, set.Template.Spec = metav1.ObjectMeta{Labels: made.Labels, Annotations: made.Annotations, OwnerReferences: set.Template.OwnerReferences}, made.Spec
	return nil
}
