package watchcache

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/tools/cache"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/utils/clock"
)

// rig is a cache of upstream's example pods over an etcd of the test's own.
type rig struct {
	*Storage
	codec  runtime.Codec
	server *member
	line   line // to the store, for watches
}

func exampleCodec(t testing.TB) runtime.Codec {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(example.AddToScheme(scheme), examplev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	pb := protobuf.NewSerializer(scheme, scheme)
	return serializer.NewCodecFactory(scheme).CodecForVersions(pb, pb, schema.GroupVersions{examplev1.SchemeGroupVersion}, nil)
}

func attributes(o runtime.Object) (labels.Set, fields.Set, error) {
	pod, ok := o.(*example.Pod)
	if !ok {
		return nil, nil, fmt.Errorf("%T is no pod", o)
	}
	return pod.Labels, fields.Set{
		"metadata.name": pod.Name, "metadata.namespace": pod.Namespace,
		"spec.nodeName": pod.Spec.NodeName, "spec.restartPolicy": string(pod.Spec.RestartPolicy), "status.phase": string(pod.Status.Phase),
	}, nil
}

func nodeName(o runtime.Object) string { return o.(*example.Pod).Spec.NodeName }

func newRig(t testing.TB, change ...func(*Resource)) *rig {
	t.Helper()
	return byWire.rig(t, change...)
}

// rig configures the store as upstream's own tests of its cache do.
func (by way) rig(t testing.TB, change ...func(*Resource)) *rig {
	t.Helper()
	r := &rig{codec: exampleCodec(t), server: newMember(t, by)}
	r.line.Watcher = r.server.client.Watcher
	compactor := etcd3.NewCompactor(r.server.client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	newPod, newList := func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} }
	pods, versioner := schema.GroupResource{Resource: "pods"}, storage.APIObjectVersioner{}
	resource := Resource{
		GroupResource: pods, Root: "/registry", Prefix: "/pods/", New: newPod, NewList: newList, Codec: r.codec,
		Transformer: identity.NewEncryptCheckTransformer(), Attributes: attributes, History: 75 * time.Second,
	}
	for _, f := range change {
		f(&resource)
	}
	store, err := etcd3.New(r.server.client, compactor, r.codec, newPod, newList, "/registry", "/pods/", pods,
		resource.Transformer, etcd3.NewDefaultLeaseManagerConfig(), etcd3.NewDefaultDecoder(r.codec, versioner), versioner)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(store.Close)
	c := New(t.Context(), Options{Client: &kubernetes.Client{
		Client: &clientv3.Client{Watcher: &r.line, KV: r.server.client.KV}, Kubernetes: r.server.client.Kubernetes,
	}, Clock: clock.RealClock{}})
	t.Cleanup(c.Close)
	r.Storage = c.Storage(resource, store)
	if _, err := r.table.state(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

// byNode selects by node as the kind Pod does.
func byNode(r *Resource) {
	r.Trigger = storage.IndexerFuncs{"spec.nodeName": nodeName}
	r.Indexes = cache.Indexers{
		"f:spec.nodeName":      func(o any) ([]string, error) { return []string{nodeName(o.(runtime.Object))}, nil },
		"f:metadata.namespace": func(o any) ([]string, error) { return []string{o.(*example.Pod).Namespace}, nil },
	}
}

// compact has the store forget what was before a revision, and waits until the cache knows.
func (r *rig) compact(ctx context.Context, t *testing.T, version string) {
	t.Helper()
	rev, err := r.Versioner().ParseResourceVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	var at int64
	at, _, _, err = etcd3.Compact(ctx, r.server.client.Client, at, int64(rev))
	if err != nil {
		_, _, _, err = etcd3.Compact(ctx, r.server.client.Client, at, int64(rev))
	}
	if err != nil {
		t.Fatal(err)
	}
	for r.table.cache.compacted.Load() != rev || r.Interface.CompactRevision() != int64(rev) {
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			t.Fatal(ctx.Err())
		}
	}
}

// write makes a revision that changes no pod, which the cache hears of, too.
func (r *rig) write(ctx context.Context, t *testing.T) int64 {
	t.Helper()
	answer, err := r.server.client.KV.Put(ctx, "increaseRV", "ok")
	if err != nil {
		t.Fatal(err)
	}
	if err := r.table.cache.reach(ctx, uint64(answer.Header.Revision)); err != nil {
		t.Fatal(err)
	}
	return answer.Header.Revision
}

// TestStorage is upstream's own suite for a storage.Interface, all that its cache runs and
// more, on both ways to the store. What cannot apply to a cache, and upstream's does not run:
//
//   - ListInconsistentContinuation asks for pages at version 0, which caches give whole.
//   - GuaranteedUpdateChecksStoredData has objects stored as JSON with other blanks.
//   - ProgressNotify wants etcd's own notes of progress as bookmarks.
//   - WatchError, WatchErrorIsBlockingFurtherEvents, WatchWithUnsafeDelete, TransformationFailure and
//     GetListWith(out)ErrorAggregation spoil the decryption of what a cache has read already.
func TestStorage(t *testing.T) {
	for _, by := range []way{byCalls, byWire} {
		t.Run(string(by), func(t *testing.T) {
			suite(t, by)
			transformingSuite(t, by)
		})
	}
}

func suite(t *testing.T, by way) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.ListFromCacheSnapshot, true)
	calls := func(*testing.T, uint64, uint64) {}
	for name, run := range map[string]func(context.Context, *testing.T, *rig){
		"Create": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestCreate(ctx, t, r, func(context.Context, *testing.T, string) {})
		},
		"CreateWithTTL":        func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestCreateWithTTL(ctx, t, r) },
		"CreateWithKeyExist":   func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestCreateWithKeyExist(ctx, t, r) },
		"Get":                  func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestGet(ctx, t, r) },
		"UnconditionalDelete":  func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestUnconditionalDelete(ctx, t, r) },
		"ConditionalDelete":    func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestConditionalDelete(ctx, t, r) },
		"DeleteWithSuggestion": func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestDeleteWithSuggestion(ctx, t, r) },
		"DeleteWithSuggestionAndConflict": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestDeleteWithSuggestionAndConflict(ctx, t, r)
		},
		"DeleteWithConflict": func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestDeleteWithConflict(ctx, t, r) },
		"DeleteWithSuggestionOfDeleted": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestDeleteWithSuggestionOfDeletedObject(ctx, t, r)
		},
		"ValidateDeletionWithSuggestion": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestValidateDeletionWithSuggestion(ctx, t, r)
		},
		"ValidateDeletionWithOnlySuggestion": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestValidateDeletionWithOnlySuggestionValid(ctx, t, r)
		},
		"PreconditionalDelete": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestPreconditionalDeleteWithSuggestion(ctx, t, r)
		},
		"PreconditionalDeletePass": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestPreconditionalDeleteWithOnlySuggestionPass(ctx, t, r)
		},
		"List": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestList(ctx, t, r, r.compact, true, r.server.client.Kubernetes.(*storagetesting.KubernetesRecorder))
		},
		"ConsistentList": func(ctx context.Context, t *testing.T, r *rig) {
			// This cache is as new as the store, which upstream's is not.
			storagetesting.RunTestConsistentList(ctx, t, r, r.write, false, true, true)
		},
		"GetListNonRecursive": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestGetListNonRecursive(ctx, t, r.write, r)
		},
		"GetListRecursivePrefix": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestGetListRecursivePrefix(ctx, t, r)
		},
		"ListContinuation": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestListContinuation(ctx, t, r, calls)
		},
		"ListPaginationRareObject": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestListPaginationRareObject(ctx, t, r, calls)
		},
		"ListContinuationWithFilter": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestListContinuationWithFilter(ctx, t, r, calls)
		},
		"ListPaging": func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestListPaging(ctx, t, r) },
		"GuaranteedUpdateWithTTL": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestGuaranteedUpdateWithTTL(ctx, t, r)
		},
		"GuaranteedUpdateWithConflict": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestGuaranteedUpdateWithConflict(ctx, t, r)
		},
		"GuaranteedUpdateWithSuggested": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestGuaranteedUpdateWithSuggestionAndConflict(ctx, t, r)
		},
		"Stats": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestStats(ctx, t, r, r.codec, identity.NewEncryptCheckTransformer(), true)
		},
		"CompactRevision": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestCompactRevision(ctx, t, r, r.write, r.compact)
		},
		"KeySchema":            func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestKeySchema(ctx, t, r) },
		"Watch":                func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestWatch(ctx, t, r) },
		"WatchFromZero":        func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestWatchFromZero(ctx, t, r, nil) },
		"DeleteTriggerWatch":   func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestDeleteTriggerWatch(ctx, t, r) },
		"WatchFromNonZero":     func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestWatchFromNonZero(ctx, t, r) },
		"DelayedWatchDelivery": func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestDelayedWatchDelivery(ctx, t, r) },
		"WatchContextCancel":   func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestWatchContextCancel(ctx, t, r) },
		"WatcherTimeout":       func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunTestWatcherTimeout(ctx, t, r) },
		"WatchDeleteEventHasLatest": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestWatchDeleteEventObjectHaveLatestRV(ctx, t, r)
		},
		"WatchInitializationSignal": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestWatchInitializationSignal(ctx, t, r)
		},
		"WatchDispatchBookmarkEvents": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestWatchDispatchBookmarkEvents(ctx, t, r, true)
		},
		"WatchBookmarksWithVersion": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunTestOptionalWatchBookmarksWithCorrectResourceVersion(ctx, t, r)
		},
		"SendInitialEventsCompatibly": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunSendInitialEventsBackwardCompatibility(ctx, t, r)
		},
		"WatchSemantics": func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunWatchSemantics(ctx, t, r) },
		"WatchSemanticsExtended": func(ctx context.Context, t *testing.T, r *rig) {
			storagetesting.RunWatchSemanticInitialEventsExtended(ctx, t, r)
		},
		"WatchListMatchSingle": func(ctx context.Context, t *testing.T, r *rig) { storagetesting.RunWatchListMatchSingle(ctx, t, r) },
	} {
		t.Run(name, func(t *testing.T) {
			run(t.Context(), t, by.rig(t))
		})
	}
	t.Run("NamespaceScopedList", func(t *testing.T) { storagetesting.RunTestNamespaceScopedList(t.Context(), t, by.rig(t, byNode)) })
	t.Run("NamespaceScopedWatch", func(t *testing.T) { storagetesting.RunTestNamespaceScopedWatch(t.Context(), t, by.rig(t, byNode)) })
	t.Run("ClusterScopedWatch", func(t *testing.T) {
		storagetesting.RunTestClusterScopedWatch(t.Context(), t, by.rig(t, byNode))
	})
}
