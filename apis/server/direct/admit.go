package direct

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/handlers"
	"k8s.io/apiserver/pkg/endpoints/handlers/fieldmanager"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/apis/server/fieldcache"
)

// placed is the metadata of an object that has been given the target's namespace.
func placed(ctx context.Context, t apiclient.Target, o runtime.Object) (metav1.Object, error) {
	m, err := meta.Accessor(o)
	if err != nil {
		return nil, err
	}
	if err := rest.EnsureObjectNamespaceMatchesRequestNamespace(rest.ExpectedNamespaceForResource(t.Namespace, t.GroupVersionResource), m); err != nil {
		return nil, err
	}
	unique(ctx, m, handlers.DuplicateOwnerReferencesWarningFormat)
	return m, nil
}

// admit lets admission change the object, but not spoil its managed fields or owners.
func (w *writer) admit(ctx context.Context, s *scope, about admission.Attributes) error {
	mutating, ok := w.admission.(admission.MutationInterface)
	if !ok || !mutating.Handles(about.GetOperation()) {
		return nil
	}
	m, err := meta.Accessor(about.GetObject())
	if err != nil {
		return err
	}
	before := slices.Clone(m.GetManagedFields())
	if err := mutating.Admit(ctx, about, s); err != nil {
		return err
	}
	if after := m.GetManagedFields(); !fieldcache.Equal(before, after) {
		if err := managedfields.ValidateManagedFields(after); err != nil {
			m.SetManagedFields(before)
			warning.AddWarning(ctx, "", fmt.Sprintf(fieldmanager.InvalidManagedFieldsAfterMutatingAdmissionWarningFormat, err.Error()))
		}
	}
	unique(ctx, m, handlers.DuplicateOwnerReferencesAfterMutatingAdmissionWarningFormat)
	return nil
}

// unique leaves out owners that are there twice, with a warning of that format.
func unique(ctx context.Context, m metav1.Object, format string) {
	owners := m.GetOwnerReferences()
	if len(owners) < 2 {
		return
	}
	var out []metav1.OwnerReference
	var twice []string
	seen := map[types.UID]bool{}
	for _, o := range owners {
		if seen[o.UID] && slices.ContainsFunc(out, func(other metav1.OwnerReference) bool { return reflect.DeepEqual(o, other) }) {
			twice = append(twice, string(o.UID))
		} else {
			out, seen[o.UID] = append(out, o), true
		}
	}
	if len(twice) > 0 {
		warning.AddWarning(ctx, "", fmt.Sprintf(format, strings.Join(twice, ", ")))
		m.SetOwnerReferences(out)
	}
}
