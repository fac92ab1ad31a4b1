package apiclient

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Target is what a write is for: a resource, one of its subresources if that is not empty, and
// the namespace and name of the object. To create an object under a name that it
// bears itself, or is to be given, Name is empty.
type Target struct {
	schema.GroupVersionResource
	Subresource, Namespace, Name string
}

// Writer does the writes of one user as requests do them, with the same outcome and errors,
// but without any. Objects that are given stay the caller's; those that are returned become it.
type Writer interface {
	// Serves tells whether it writes a resource: custom and aggregated ones need requests.
	Serves(schema.GroupVersionResource) bool
	Create(context.Context, Target, runtime.Object, metav1.CreateOptions) (runtime.Object, error)
	Update(context.Context, Target, runtime.Object, metav1.UpdateOptions) (runtime.Object, error)
	Delete(context.Context, Target, metav1.DeleteOptions) error
}
