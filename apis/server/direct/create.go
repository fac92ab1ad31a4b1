package direct

import (
	"cmp"
	"context"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/registry/rest"

	"proa.dev/proa/apiclient"
)

// Create implements apiclient.Writer.
func (w *writer) Create(ctx context.Context, t apiclient.Target, given runtime.Object, options metav1.CreateOptions) (out runtime.Object, err error) {
	err = w.do(ctx, "create", t, func(ctx context.Context, s *scope) error {
		o, err := s.take(given)
		if err != nil {
			return err
		}
		result, err := w.create(ctx, s, t, o, options)
		if err != nil {
			return err
		}
		out, err = s.give(result)
		return err
	})
	return out, err
}

// create stores an object that is its own, for who may do it.
func (w *writer) create(ctx context.Context, s *scope, t apiclient.Target, o runtime.Object, options metav1.CreateOptions) (runtime.Object, error) {
	if errs := validation.ValidateCreateOptions(&options); len(errs) > 0 {
		return nil, apierrors.NewInvalid(metav1.SchemeGroupVersion.WithKind("CreateOptions").GroupKind(), "", errs)
	}
	options.SetGroupVersionKind(metav1.SchemeGroupVersion.WithKind("CreateOptions"))
	m, err := placed(ctx, t, o)
	if err != nil {
		return nil, err
	}
	if keeps, ok := s.storage.(rest.SubresourceObjectMetaPreserver); !ok || t.Subresource == "" || !keeps.PreserveRequestObjectMetaSystemFieldsOnSubresourceCreate() {
		rest.WipeObjectMetaSystemFields(m)
	}
	if t.Name == "" {
		t.Name = m.GetName()
	}
	var create func(rest.ValidateObjectFunc) (runtime.Object, error)
	switch storage := s.storage.(type) {
	case rest.NamedCreater:
		create = func(v rest.ValidateObjectFunc) (runtime.Object, error) {
			return storage.Create(ctx, t.Name, o, v, &options)
		}
	case rest.Creater:
		create = func(v rest.ValidateObjectFunc) (runtime.Object, error) { return storage.Create(ctx, o, v, &options) }
	default:
		return nil, apierrors.NewGenericServerResponse(http.StatusMethodNotAllowed, "create", t.GroupResource(), t.Name, "", 0, true)
	}
	live, err := s.scheme.New(s.kind)
	if err != nil {
		return nil, err
	}
	o = s.fields.Update(live, o, cmp.Or(options.FieldManager, w.manager))
	about := w.operation(s, t, admission.Create, o, nil, &options, options.DryRun)
	if err := w.admit(ctx, s, about); err != nil {
		return nil, err
	}
	result, err := create(rest.AdmissionToValidateObjectFunc(w.admission, about, s))
	if tooLarge(err) {
		m.SetManagedFields(nil)
		result, err = create(rest.AdmissionToValidateObjectFunc(w.admission, about, s))
	}
	return result, err
}
