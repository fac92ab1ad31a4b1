package direct

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	requestmetrics "k8s.io/apiserver/pkg/endpoints/handlers/metrics"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/metrics"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"proa.dev/proa/apiclient"
)

// plainMax is the longest body of a plain request, in bytes.
const plainMax = 64 << 10

// Handler answers plain creates and updates, which nearly all are, and leaves all else to the
// library's handlers: it needs no search for the route, no goroutine of its own, and remembers
// managed fields. Requests must have been authorized; bodyMax is the server's limit, 0 for none.
func (o *Operations) Handler(library http.Handler, codecs runtime.NegotiatedSerializer, bodyMax int64) http.Handler {
	if bodyMax <= 0 || bodyMax > plainMax {
		bodyMax = plainMax
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p, ok := o.plain(r, codecs, bodyMax)
		if !ok || !p.decode(r) {
			library.ServeHTTP(w, r)
			return
		}
		t := p.target
		metrics.InstrumentHandlerFunc(r.Method, t.Group, t.Version, t.Resource, t.Subresource, "resource", metrics.APIServerComponent, false, "", p.serve)(w, r)
	})
}

// plainRequest writes one object without fault of form, and wants the result as it is.
type plainRequest struct {
	writer
	codecs  runtime.NegotiatedSerializer
	scope   *scope
	target  apiclient.Target
	options metav1.CreateOptions
	object  runtime.Object
}

// plain judges all of a request but its body.
func (o *Operations) plain(r *http.Request, codecs runtime.NegotiatedSerializer, bodyMax int64) (*plainRequest, bool) {
	if r.Method != http.MethodPost && r.Method != http.MethodPut || r.ContentLength <= 0 || r.ContentLength > bodyMax {
		return nil, false
	}
	info, parsed := request.RequestInfoFrom(r.Context())
	as, known := request.UserFrom(r.Context())
	if !parsed || !known || !info.IsResourceRequest || !plainAnswer(r.Header.Get("Accept")) {
		return nil, false
	}
	t := apiclient.Target{
		GroupVersionResource: schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource},
		Namespace:            info.Namespace, Name: info.Name, Subresource: info.Subresource,
	}
	s := o.scopes[place{t.GroupVersionResource, t.Subresource}]
	if s == nil || s.deprecated || s.path(t) != r.URL.Path || !o.routes(r.Method, s, t) {
		return nil, false
	}
	manager, _, _ := strings.Cut(r.UserAgent(), "/")
	options, ok := plainOptions(r.URL.Query())
	ok = ok && len(validation.ValidateFieldManager(manager, nil)) == 0 && strings.ToValidUTF8(manager, "") == manager
	return &plainRequest{writer: writer{o, as, manager}, codecs: codecs, scope: s, target: t, options: options}, ok
}

// routes tells whether the library has a route for that.
func (o *Operations) routes(method string, s *scope, t apiclient.Target) bool {
	if !o.Serves(t.GroupVersionResource) {
		return false
	}
	if scoper, ok := o.scopes[place{t.GroupVersionResource, ""}].storage.(rest.Scoper); !ok || scoper.NamespaceScoped() != (t.Namespace != "") {
		return false
	}
	_, updates := s.storage.(rest.Updater)
	_, creates := s.storage.(rest.Creater)
	_, createsNamed := s.storage.(rest.NamedCreater)
	if method == http.MethodPut {
		return updates && t.Name != ""
	}
	return creates && t.Name == "" || createsNamed && t.Subresource != ""
}

func plainType(t string) bool {
	return t == runtime.ContentTypeProtobuf || t == runtime.ContentTypeJSON
}

// plainAnswer tells that neither a table nor a part of the object is accepted.
func plainAnswer(accept string) bool {
	first, _, _ := strings.Cut(accept, ",")
	return accept == "" || plainType(first) && !strings.Contains(accept, ";")
}

func plainOptions(query url.Values) (o metav1.CreateOptions, ok bool) {
	for name, values := range query {
		switch name {
		case "fieldManager":
			o.FieldManager = values[0]
		case "fieldValidation":
			o.FieldValidation = values[0]
		case "dryRun":
			o.DryRun = values
		case "timeout": // a filter's
		default:
			return o, false
		}
	}
	return o, true
}

// decode reads the body; if there is anything to say about it, the request has it back.
func (p *plainRequest) decode(r *http.Request) bool {
	as, ok := runtime.SerializerInfoForMediaType(p.codecs.SupportedMediaTypes(), r.Header.Get("Content-Type"))
	if !ok || !plainType(as.MediaType) {
		return false
	}
	body := bytes.NewBuffer(make([]byte, 0, r.ContentLength+bytes.MinRead))
	_, err := body.ReadFrom(io.LimitReader(r.Body, r.ContentLength+1))
	if s := p.scope; err == nil && int64(body.Len()) == r.ContentLength {
		o, kind, err := p.codecs.DecoderToVersion(as.StrictSerializer, s.hub).Decode(body.Bytes(), new(s.kind), s.storage.New())
		if m, ok := o.(metav1.Object); ok && err == nil && *kind == s.kind && (r.Method == http.MethodPost || m.GetName() == p.target.Name) {
			p.object = o
			return true
		}
	}
	r.Body = replayed{body, r.Body, err}
	return false
}

// replayed is a body of which a part was read already, with that outcome.
type replayed struct {
	read *bytes.Buffer
	io.ReadCloser
	err error
}

func (r replayed) Read(p []byte) (int, error) {
	switch {
	case r.read.Len() > 0:
		return r.read.Read(p)
	case r.err != nil:
		return 0, r.err
	}
	return r.ReadCloser.Read(p)
}

func (p *plainRequest) serve(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(request.WithNamespace(r.Context(), p.target.Namespace), timeout)
	defer cancel()
	result, code, err := p.write(ctx, r)
	if err != nil && ctx.Err() != nil {
		err = apierrors.NewTimeoutError(fmt.Sprintf("request did not complete within requested timeout - %s", ctx.Err()), 0)
	}
	if err != nil {
		responsewriters.ErrorNegotiated(err, p.codecs, p.scope.kind.GroupVersion(), w, r)
		return
	}
	responsewriters.WriteObjectNegotiated(p.codecs, negotiation.DefaultEndpointRestrictions, p.scope.kind.GroupVersion(), w, r, code, result, false)
}

func (p *plainRequest) write(ctx context.Context, r *http.Request) (result runtime.Object, code int, err error) {
	if r.Method == http.MethodPost {
		requestmetrics.RecordRequestBodySize(ctx, p.target.GroupResource(), requestmetrics.Create, int(r.ContentLength))
		result, err = p.create(ctx, p.scope, p.target, p.object, p.options)
		if status, ok := result.(*metav1.Status); ok && err == nil && status.Code == 0 {
			status.Code = http.StatusCreated
		}
		return result, http.StatusCreated, err
	}
	requestmetrics.RecordRequestBodySize(ctx, p.target.GroupResource(), requestmetrics.Update, int(r.ContentLength))
	result, created, err := p.update(ctx, p.scope, p.target, p.object, metav1.UpdateOptions(p.options))
	if created {
		return result, http.StatusCreated, err
	}
	return result, http.StatusOK, err
}
