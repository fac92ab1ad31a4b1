package apiclient

import (
	"context"
	"path"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
)

// DirectMetadata is a client that deletes with w what that serves; with nil it is client itself.
func DirectMetadata(client metadata.Interface, w Writer) metadata.Interface {
	if w == nil {
		return client
	}
	return metadataClient{client, w}
}

type metadataClient struct {
	client metadata.Interface
	w      Writer
}

func (c metadataClient) Resource(r schema.GroupVersionResource) metadata.Getter {
	all := c.client.Resource(r)
	if !c.w.Serves(r) {
		return all
	}
	return deleting{all, all, c.w, Target{GroupVersionResource: r}}
}

type deleting struct {
	metadata.ResourceInterface
	all    metadata.Getter
	w      Writer
	target Target
}

func (d deleting) Namespace(name string) metadata.ResourceInterface {
	d.ResourceInterface, d.target.Namespace = d.all.Namespace(name), name
	return d
}

func (d deleting) Delete(ctx context.Context, name string, o metav1.DeleteOptions, subresources ...string) error {
	d.target.Name, d.target.Subresource = name, path.Join(subresources...)
	return d.w.Delete(ctx, d.target, o)
}
