package insight

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/apis/kind"
)

// schedulingExplanation says why a pod is where it is; a list, why pods wait.
func schedulingExplanation() *kind.Virtual {
	return &kind.Virtual{
		GVK:        v1alpha1.GroupVersion.WithKind("SchedulingExplanation"),
		Resource:   "schedulingexplanations",
		ShortNames: []string{"why"},
		Prototype:  &v1alpha1.SchedulingExplanation{},
		Always:     true,
		New: func(d *kind.Deps) (rest.Storage, error) {
			return &explanationsREST{d}, nil
		},
	}
}

type explanationsREST struct {
	d *kind.Deps
}

// New implements rest.Storage.
func (r *explanationsREST) New() runtime.Object { return &v1alpha1.SchedulingExplanation{} }

// NewList implements rest.Lister.
func (r *explanationsREST) NewList() runtime.Object { return &v1alpha1.SchedulingExplanationList{} }

// Destroy implements rest.Storage.
func (r *explanationsREST) Destroy() {}

// NamespaceScoped implements rest.Scoper.
func (r *explanationsREST) NamespaceScoped() bool { return true }

// GetSingularName implements rest.SingularNameProvider.
func (r *explanationsREST) GetSingularName() string { return "schedulingexplanation" }

// ShortNames implements rest.ShortNamesProvider.
func (r *explanationsREST) ShortNames() []string { return []string{"why"} }

// scheduling is the scheduler of this process, or why there is none to ask.
func scheduling(d *kind.Deps) (kind.Scheduling, error) {
	if d.Scheduling != nil {
		if s := d.Scheduling(); s != nil {
			return s, nil
		}
	}
	return nil, apierrors.NewServiceUnavailable("the scheduler does not run in this process, or not yet; for one that runs alone make the APIService of config/samples/scheduler-alone.yaml")
}

// Get implements rest.Getter.
func (r *explanationsREST) Get(ctx context.Context, name string, _ *metav1.GetOptions) (runtime.Object, error) {
	s, err := scheduling(r.d)
	if err != nil {
		return nil, err
	}
	e, err := s.Explain(ctx, request.NamespaceValue(ctx), name)
	if apierrors.IsNotFound(err) {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: "pods"}, name)
	}
	return e, err
}

// List implements rest.Lister: the pods that wait.
func (r *explanationsREST) List(ctx context.Context, options *internalversion.ListOptions) (runtime.Object, error) {
	s, err := scheduling(r.d)
	if err != nil {
		return nil, err
	}
	byLabels, byFields := labels.Everything(), fields.Everything()
	if options != nil && options.LabelSelector != nil {
		byLabels = options.LabelSelector
	}
	if options != nil && options.FieldSelector != nil {
		byFields = options.FieldSelector
	}
	list := &v1alpha1.SchedulingExplanationList{Items: []v1alpha1.SchedulingExplanation{}}
	for _, e := range s.ExplainWaiting(ctx, request.NamespaceValue(ctx)) {
		if byLabels.Matches(labels.Set(e.Labels)) && byFields.Matches(fields.Set{"metadata.name": e.Name, "metadata.namespace": e.Namespace}) {
			list.Items = append(list.Items, e)
		}
	}
	return list, nil
}
