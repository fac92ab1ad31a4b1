package direct

import (
	"fmt"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/apis/server/fieldcache"
)

// scope is what operations on a resource or subresource need.
type scope struct {
	admission.ObjectInterfaces
	scheme  *runtime.Scheme
	storage rest.Storage
	kind    schema.GroupVersionKind
	hub     schema.GroupVersion
	fields  *fieldcache.Manager
	prefix  string // "api" or "apis"
	// deprecated tells that the kind is so in some version of Kubernetes.
	deprecated bool
}

// Add adds the storage of a resource, or, after a slash, of a subresource, of a served version.
func (o *Operations) Add(gv schema.GroupVersion, name string, storage rest.Storage, scheme *runtime.Scheme, mapper runtime.EquivalentResourceMapper, types managedfields.TypeConverter) error {
	kind, err := endpoints.GetResourceKind(gv, storage, scheme)
	if err != nil {
		return err
	}
	resource, subresource, _ := strings.Cut(name, "/")
	s := &scope{
		ObjectInterfaces: interfaces{scheme, mapper}, scheme: scheme, storage: storage, kind: kind,
		hub: schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal}, prefix: "apis",
	}
	if gv.Group == "" {
		s.prefix = "api"
	}
	reset := map[fieldpath.APIVersion]fieldpath.Filter(nil)
	if r, ok := storage.(rest.ResetFieldsStrategy); ok {
		reset = fieldpath.NewExcludeFilterSetMap(r.GetResetFields())
	} else if r, ok := storage.(rest.ResetFieldsFilterStrategy); ok {
		reset = r.GetResetFieldsFilter()
	}
	library, err := managedfields.NewDefaultFieldManager(types, runtime.UnsafeObjectConvertor(scheme), scheme, scheme, kind, s.hub, subresource, reset)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	s.fields = o.fields.Manager(library, kind, scheme, types)
	sample, err := scheme.New(kind)
	if err != nil {
		return err
	}
	_, s.deprecated = sample.(interface{ APILifecycleDeprecated() (major, minor int) })
	o.scopes[place{gv.WithResource(resource), subresource}] = s
	return nil
}

// path is where a request of the same meaning would go.
func (s *scope) path(t apiclient.Target) string {
	return path.Join(append([]string{"/", s.prefix, t.Group, t.Version}, parts(t)...)...)
}

func parts(t apiclient.Target) (out []string) {
	if t.Namespace != "" && t.Resource != "namespaces" {
		out = append(out, "namespaces", t.Namespace)
	}
	for _, p := range []string{t.Resource, t.Name, t.Subresource} {
		if p != "" {
			out = append(out, p)
		}
	}
	return out
}

// take makes what a caller gives what a decoder would: a copy, with defaults, in the form in
// which the server works.
func (s *scope) take(o runtime.Object) (runtime.Object, error) {
	own := o.DeepCopyObject()
	s.scheme.Default(own)
	return s.scheme.UnsafeConvertToVersion(own, s.hub)
}

// give makes a result what a client would have decoded, without a kind.
func (s *scope) give(o runtime.Object) (runtime.Object, error) {
	if _, ok := o.(*metav1.Status); ok {
		return o, nil
	}
	out, err := s.scheme.UnsafeConvertToVersion(o, s.kind.GroupVersion())
	if err != nil {
		return nil, err
	}
	out.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return out, nil
}

// interfaces implement admission.ObjectInterfaces.
type interfaces struct {
	scheme *runtime.Scheme
	mapper runtime.EquivalentResourceMapper
}

func (i interfaces) GetObjectCreater() runtime.ObjectCreater                       { return i.scheme }
func (i interfaces) GetObjectTyper() runtime.ObjectTyper                           { return i.scheme }
func (i interfaces) GetObjectDefaulter() runtime.ObjectDefaulter                   { return i.scheme }
func (i interfaces) GetObjectConvertor() runtime.ObjectConvertor                   { return i.scheme }
func (i interfaces) GetEquivalentResourceMapper() runtime.EquivalentResourceMapper { return i.mapper }
