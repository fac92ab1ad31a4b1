package direct

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/registry/rest"

	"proa.dev/proa/apiclient"
)

// Update implements apiclient.Writer.
func (w *writer) Update(ctx context.Context, t apiclient.Target, given runtime.Object, options metav1.UpdateOptions) (out runtime.Object, err error) {
	err = w.do(ctx, "update", t, func(ctx context.Context, s *scope) error {
		o, err := s.take(given)
		if err != nil {
			return err
		}
		result, _, err := w.update(ctx, s, t, o, options)
		if err != nil {
			return err
		}
		out, err = s.give(result)
		return err
	})
	return out, err
}

// update stores an object that is its own, for who may do it.
func (w *writer) update(ctx context.Context, s *scope, t apiclient.Target, o runtime.Object, options metav1.UpdateOptions) (result runtime.Object, created bool, err error) {
	if errs := validation.ValidateUpdateOptions(&options); len(errs) > 0 {
		return nil, false, apierrors.NewInvalid(metav1.SchemeGroupVersion.WithKind("UpdateOptions").GroupKind(), "", errs)
	}
	options.SetGroupVersionKind(metav1.SchemeGroupVersion.WithKind("UpdateOptions"))
	storage, ok := s.storage.(rest.Updater)
	if !ok {
		return nil, false, apierrors.NewGenericServerResponse(http.StatusMethodNotAllowed, "update", t.GroupResource(), t.Name, "", 0, true)
	}
	m, err := placed(ctx, t, o)
	if err != nil {
		return nil, false, err
	}
	if m.GetName() != t.Name {
		return nil, false, apierrors.NewBadRequest(fmt.Sprintf("the name of the object (%s) does not match the name on the URL (%s)", m.GetName(), t.Name))
	}
	creating := &metav1.CreateOptions{DryRun: options.DryRun, FieldManager: options.FieldManager, FieldValidation: options.FieldValidation}
	creating.SetGroupVersionKind(metav1.SchemeGroupVersion.WithKind("CreateOptions"))
	noted := true // managed fields are
	change := func(ctx context.Context, now, live runtime.Object) (runtime.Object, error) {
		if noted {
			now = s.fields.Update(live, now, cmp.Or(options.FieldManager, w.manager))
		}
		before, err := meta.Accessor(live)
		if err != nil {
			return nil, err
		}
		about := w.operation(s, t, admission.Update, now, live, &options, options.DryRun)
		if before.GetUID() == "" {
			about = w.operation(s, t, admission.Create, now, nil, creating, options.DryRun)
		}
		return now, w.admit(ctx, s, about)
	}
	update := func() (runtime.Object, bool, error) {
		return storage.Update(ctx, t.Name, rest.DefaultUpdatedObjectInfo(o, change),
			w.mayCreate(s, t, rest.AdmissionToValidateObjectFunc(w.admission, w.operation(s, t, admission.Create, nil, nil, creating, options.DryRun), s)),
			rest.AdmissionToValidateObjectUpdateFunc(w.admission, w.operation(s, t, admission.Update, nil, nil, &options, options.DryRun), s),
			false, &options)
	}
	if result, created, err = update(); tooLarge(err) {
		m.SetManagedFields(nil)
		noted = false
		return update()
	}
	return result, created, err
}

// mayCreate has who updates what is not there be one who may create it.
func (w *writer) mayCreate(s *scope, t apiclient.Target, validate rest.ValidateObjectFunc) rest.ValidateObjectFunc {
	return func(ctx context.Context, o runtime.Object) error {
		about := authorizer.AttributesRecord{
			User: w.user, Verb: "create", APIGroup: t.Group, APIVersion: t.Version, Resource: t.Resource, Subresource: t.Subresource,
			Namespace: t.Namespace, Name: t.Name, ResourceRequest: true, Path: s.path(t),
		}
		switch decision, reason, err := w.authorizer.Authorize(ctx, about); {
		case decision == authorizer.DecisionAllow:
			return validate(ctx, o)
		case err != nil:
			return apierrors.NewInternalError(err)
		default:
			return responsewriters.ForbiddenStatusError(about, reason)
		}
	}
}

// tooLarge tells that an object could not be stored, which it may be without managed fields.
func tooLarge(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "etcdserver: request is too large") || strings.Contains(err.Error(), "trying to send message larger than max"))
}
