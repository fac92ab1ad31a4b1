// Package direct lets components of the API server's own process write without requests:
// through the same authorization, admission, field managers and storages as the library's
// handlers (k8s.io/apiserver/pkg/endpoints/handlers), which it follows step by step, but
// without HTTP, encoding, or a place in the queues of priority and fairness.
//
// Requests that ask for no more than that take the same way, once the filters of the server
// have let them through (handler.go).
package direct

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/apis/server/fieldcache"
)

// timeout is how long an operation may take, as a request.
const timeout = 34 * time.Second

// Operations are those on the resources of one API server.
type Operations struct {
	authorizer authorizer.Authorizer
	admission  admission.Interface
	fields     *fieldcache.Cache
	scopes     map[place]*scope
	// ready is closed when the server may be asked.
	ready <-chan struct{}
}

// place is a resource or subresource of one version.
type place struct {
	schema.GroupVersionResource
	subresource string
}

// New has no resources yet.
func New(a authorizer.Authorizer, admit admission.Interface, ready <-chan struct{}, c clock.PassiveClock) *Operations {
	return &Operations{a, admit, fieldcache.New(c), map[place]*scope{}, ready}
}

// Writer writes as a user; manager is whom managed fields name where options do not.
func (o *Operations) Writer(as user.Info, manager string) apiclient.Writer {
	return &writer{Operations: o, user: as, manager: manager}
}

// Serves implements apiclient.Writer. Namespaces are in themselves, which only requests know.
func (o *Operations) Serves(r schema.GroupVersionResource) bool {
	return o.scopes[place{r, ""}] != nil && r.Resource != "namespaces"
}

type writer struct {
	*Operations
	user    user.Info
	manager string
}

// do carries out an operation once its user may do it.
func (w *writer) do(ctx context.Context, verb string, t apiclient.Target, run func(context.Context, *scope) error) (err error) {
	select {
	case <-w.ready:
	case <-ctx.Done():
		return fmt.Errorf("the API server in this process is not serving yet: %w", ctx.Err())
	}
	s := w.scopes[place{t.GroupVersionResource, t.Subresource}]
	if s == nil {
		return apierrors.NewGenericServerResponse(http.StatusNotFound, verb, t.GroupResource(), t.Name, "404 page not found", 0, true)
	}
	// Of what the caller's context bears nothing is this operation's but its end.
	own, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	own = request.WithUser(request.WithNamespace(own, t.Namespace), w.user)
	own = request.WithRequestInfo(own, &request.RequestInfo{
		IsResourceRequest: true, Verb: verb, APIPrefix: s.prefix, APIGroup: t.Group, APIVersion: t.Version, Namespace: t.Namespace,
		Resource: t.Resource, Subresource: t.Subresource, Name: t.Name, Path: s.path(t), Parts: parts(t),
	})
	defer func() {
		if r := recover(); r != nil {
			klog.FromContext(ctx).Error(fmt.Errorf("panic: %v", r), "A write of this process panicked", "verb", verb, "target", t, "stack", string(debug.Stack()))
			err = fmt.Errorf("%v", r)
		}
		if err != nil {
			err = w.told(ctx, err)
		}
	}()
	about := authorizer.AttributesRecord{
		User: w.user, Verb: verb, APIGroup: t.Group, APIVersion: t.Version, Resource: t.Resource, Subresource: t.Subresource,
		Namespace: t.Namespace, Name: t.Name, ResourceRequest: true, Path: s.path(t),
	}
	switch decision, reason, err := w.authorizer.Authorize(own, about); {
	case decision == authorizer.DecisionAllow:
		return run(own, s)
	case err != nil:
		return apierrors.NewInternalError(err)
	default:
		return responsewriters.ForbiddenStatusError(about, reason)
	}
}

// told is an error as clients get it: the API's status, or that their context has ended.
func (w *writer) told(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if known := apierrors.APIStatus(nil); errors.As(err, &known) {
		return &apierrors.StatusError{ErrStatus: known.Status()}
	}
	return &apierrors.StatusError{ErrStatus: *responsewriters.ErrorToAPIStatus(err)}
}

// operation are the attributes that admission gets.
func (w *writer) operation(s *scope, t apiclient.Target, o admission.Operation, now, old, options runtime.Object, dry []string) admission.Attributes {
	return admission.NewAttributesRecord(now, old, s.kind, t.Namespace, t.Name, t.GroupVersionResource, t.Subresource, o, options, len(dry) > 0, w.user)
}
