package scheduler

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	"k8s.io/apimachinery/pkg/api/meta"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/queue"
)

// Manager is the scheduler's name in managed fields.
const Manager = "kube-scheduler"

// Scheduler is the component: the core, its informers and its writers.
type Scheduler struct {
	options  Options
	client   kubernetes.Interface
	cache    cache.Cache
	ownCache bool
	metrics  *metrics
	events   events.EventBroadcaster
	// recorders are by the profiles' names.
	recorders map[string]events.EventRecorder
	ready     chan struct{}

	mu   sync.Mutex // guards core
	core *core
	wake chan struct{} // capacity 1: something for the loop to look at

	// What the API is still to be told: where pods go, and why they go nowhere.
	// Those with volumes or devices that are still to be had have their own outbox, as that may take long.
	bindings, reserved, failures, evictions, gangs *outbox
}

// New returns a scheduler that waits for Run.
func New(options Options) (*Scheduler, error) {
	if err := options.complete(); err != nil {
		return nil, err
	}
	config := apiclient.Unlimited(options.Config)
	config.UserAgent = Manager
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("scheduler: client: %w", err)
	}
	if options.Cache != nil {
		return newScheduler(options, apiclient.Direct(client, options.Writer), options.Cache)
	}
	own, err := cache.New(config, cache.Options{Scheme: scheme.Scheme, DefaultTransform: cache.TransformStripManagedFields()})
	if err != nil {
		return nil, fmt.Errorf("scheduler: cache: %w", err)
	}
	s, err := newScheduler(options, client, own)
	if err != nil {
		return nil, err
	}
	s.ownCache = true
	return s, nil
}

func newScheduler(options Options, client kubernetes.Interface, cache cache.Cache) (*Scheduler, error) {
	s := &Scheduler{
		options: options, client: client, cache: cache,
		core:      newCore(options.Profiles, options.queue(), rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))),
		recorders: map[string]events.EventRecorder{}, ready: make(chan struct{}),
		wake:     make(chan struct{}, 1),
		bindings: newOutbox(), reserved: newOutbox(), failures: newOutbox(), evictions: newOutbox(), gangs: newOutbox(),
	}
	s.core.extenders = options.Extenders
	var err error
	if s.metrics, err = newMetrics(options.Registerer, s.counts); err != nil {
		return nil, fmt.Errorf("scheduler: metrics: %w", err)
	}
	s.events = events.NewBroadcaster(newBoundedSink(&events.EventSinkImpl{Interface: client.EventsV1()}))
	for _, p := range options.Profiles {
		s.recorders[p.Name] = s.events.NewRecorder(scheme.Scheme, p.Name)
	}
	return s, nil
}

// Name is the component's name.
func (s *Scheduler) Name() string { return "scheduler" }

// Ready is closed once nodes and pods are known and pods are being scheduled
// (or, with leader election, could be).
func (s *Scheduler) Ready() <-chan struct{} { return s.ready }

// Run schedules pods until ctx is done. It returns an error when the leader's
// Lease was lost.
func (s *Scheduler) Run(ctx context.Context) error {
	parent := klog.NewContext(ctx, klog.FromContext(ctx).WithName(s.Name()))
	group, ctx := errgroup.WithContext(parent)
	if s.ownCache {
		group.Go(func() error { return s.cache.Start(ctx) })
	}
	if err := s.events.StartRecordingToSinkWithContext(ctx); err != nil {
		return fmt.Errorf("scheduler: events: %w", err)
	}
	defer s.events.Shutdown()

	group.Go(func() error {
		synced, err := s.watch(ctx)
		if err != nil {
			return err
		}
		if !toolscache.WaitFor(ctx, "", synced...) {
			return nil
		}
		close(s.ready)
		if s.options.LeaderElect {
			return s.lead(ctx, s.schedule)
		}
		s.schedule(ctx)
		return nil
	})
	if err := group.Wait(); parent.Err() == nil {
		return err
	}
	return nil // told to stop
}

// informer asks for an informer until the API server, which may start later,
// says that it serves the kind; nil for one that not every server has.
func (s *Scheduler) informer(ctx context.Context, obj client.Object) (cache.Informer, error) {
	for {
		i, err := s.cache.GetInformer(ctx, obj, cache.BlockUntilSynced(false))
		if err == nil || ctx.Err() != nil {
			return i, err
		}
		switch obj.(type) {
		case *resourcev1.DeviceTaintRule, *schedulingv1beta1.PodGroup:
			if meta.IsNoMatchError(err) {
				return nil, nil
			}
		}
		klog.FromContext(ctx).Info("Waiting for the API server", "err", err)
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-s.options.Clock.After(time.Second):
		}
	}
}

// watch connects the core to the informers.
func (s *Scheduler) watch(ctx context.Context) ([]toolscache.DoneChecker, error) {
	var synced []toolscache.DoneChecker
	for _, w := range []struct {
		object  client.Object
		handler toolscache.ResourceEventHandler
	}{
		{&v1.Node{}, s.nodeHandler()},
		{&v1.Namespace{}, s.namespaceHandler()},
		{&policyv1.PodDisruptionBudget{}, s.budgetHandler()},
		{&v1.Service{}, s.ownerHandler()},
		{&v1.ReplicationController{}, s.ownerHandler()},
		{&appsv1.ReplicaSet{}, s.ownerHandler()},
		{&appsv1.StatefulSet{}, s.ownerHandler()},
		{&v1.PersistentVolumeClaim{}, s.storageHandler(framework.ClaimChanged, 0)},
		{&v1.PersistentVolume{}, s.storageHandler(framework.VolumeChanged, 0)},
		{&storagev1.StorageClass{}, s.storageHandler(framework.ClassChanged, 0)},
		{&storagev1.CSINode{}, s.storageHandler(framework.CSINodeChanged, 0)},
		{&storagev1.CSIDriver{}, s.storageHandler(framework.CSIDriverChanged, 0)},
		{&storagev1.CSIStorageCapacity{}, s.storageHandler(framework.CapacityChanged, 0)},
		{&storagev1.VolumeAttachment{}, s.storageHandler(0, framework.AttachmentGone)},
		{&resourcev1.DeviceClass{}, s.deviceHandler(framework.DeviceClassChanged)},
		{&resourcev1.ResourceSlice{}, s.deviceHandler(framework.SliceChanged)},
		{&resourcev1.ResourceClaim{}, s.deviceHandler(framework.ResourceClaimChanged)},
		{&resourcev1.DeviceTaintRule{}, s.deviceHandler(framework.SliceChanged)},
		{&schedulingv1beta1.PodGroup{}, s.podGroupHandler()},
		{&v1.Pod{}, s.podHandler()},
	} {
		informer, err := s.informer(ctx, w.object)
		if err != nil {
			return nil, err
		}
		if informer == nil {
			continue
		}
		registration, err := informer.AddEventHandler(w.handler)
		if err != nil {
			return nil, fmt.Errorf("scheduler: event handler: %w", err)
		}
		context.AfterFunc(ctx, func() { _ = informer.RemoveEventHandler(registration) })
		synced = append(synced, registration.HasSyncedChecker())
	}
	return synced, nil
}

// schedule runs the loop and its writers until ctx is done.
func (s *Scheduler) schedule(ctx context.Context) {
	s.bindings.open(ctx, bindWriters, s.bind)
	defer s.bindings.close()
	s.reserved.open(ctx, reservedWriters, s.bindReserved)
	defer s.reserved.close()
	s.failures.open(ctx, failureWriters, s.reportFailure)
	defer s.failures.close()
	s.evictions.open(ctx, evictionWriters, s.evict)
	defer s.evictions.close()
	s.gangs.open(ctx, failureWriters, s.reportGang)
	defer s.gangs.close()
	s.loop(ctx)
}

// loop tries pods one after the other, as long as some are ready.
func (s *Scheduler) loop(ctx context.Context) {
	for ctx.Err() == nil {
		start := s.options.Clock.Now()
		s.mu.Lock()
		a := s.core.next(start)
		var wait time.Duration
		if a == nil {
			if at, ok := s.core.due(); ok {
				wait = max(at.Sub(start), time.Millisecond)
			}
		}
		s.mu.Unlock()
		if a == nil {
			s.sleep(ctx, wait)
			continue
		}
		s.metrics.passed("Filter", a, a.err, s.options.Clock.Since(start))
		for a != nil && a.question != nil {
			a = s.consult(ctx, a.question)
		}
		if a == nil {
			continue
		}
		s.metrics.attempted(a, s.options.Clock.Since(start))
		if a.gang != nil {
			s.gangs.put(&attempt{item: a.item, gang: a.gang})
		}
		if a.fit != nil || a.err != nil {
			if len(a.victims) > 0 {
				s.evictions.put(&attempt{item: a.item, victims: a.victims})
			}
			s.failures.put(a)
			continue
		}
		s.failures.forget(a.item.Pod.UID)
		if len(a.reserved) > 0 {
			s.reserved.put(a)
			continue
		}
		s.bindings.put(a)
	}
}

// sleep waits for a change, or for at most d unless d is 0.
func (s *Scheduler) sleep(ctx context.Context, d time.Duration) {
	var timeout <-chan time.Time
	if d > 0 {
		timer := s.options.Clock.NewTimer(d)
		defer timer.Stop()
		timeout = timer.C()
	}
	select {
	case <-ctx.Done():
	case <-s.wake:
	case <-timeout:
	}
}

// change applies something that was learned to the core.
func (s *Scheduler) change(apply func(c *core, now time.Time)) {
	s.mu.Lock()
	apply(s.core, s.options.Clock.Now())
	s.mu.Unlock()
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func (s *Scheduler) counts() (pending map[string]int, incoming map[queue.Entry]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.core.queue.Counts(), s.core.queue.Incoming()
}
