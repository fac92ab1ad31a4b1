package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/controllers/autoscaling"
	"proa.dev/proa/controllers/certificates"
	"proa.dev/proa/controllers/control"
	"proa.dev/proa/controllers/node"
)

// userAgent is what the API server records as the field manager of our writes;
// clients such as kubectl know the name.
const userAgent = "kube-controller-manager"

// Options are what the controllers are built from. Config is required.
type Options struct {
	// Config reaches the API server. Rate limits in it are ignored.
	Config *rest.Config
	// As returns a configuration that reaches it as the service account of that name
	// in kube-system; nil makes every controller act as Config's user. The cache and
	// the events are Config's in any case.
	As func(account string) (*rest.Config, error)
	// Writer, if given, returns what writes as a user without requests, or nil: it is for events,
	// and for deletions by metadata, such as the garbage collector's.
	Writer func(user, manager string) apiclient.Writer
	// Informer returns an informer of all objects of a kind that reads them where they are in
	// this process, or nil if they are not; nil reads all with Config.
	Informer InformerFunc
	// Clock is the source of time; nil means the real one.
	Clock clock.WithTicker
	// LeaderElect makes the controllers wait for the Lease
	// kube-system/kube-controller-manager, for more than one process.
	LeaderElect bool
	// Registerer receives the controllers' own metrics; nil leaves them to Gatherer, which
	// has those of the library underneath in any case.
	Registerer prometheus.Registerer
	// Only names the controllers to run, "*" for all; "-name" leaves one out.
	// Empty means all.
	Only []string

	// ClusterCIDR and ServiceCIDR are the pod and service ranges, comma
	// separated for two families.
	ClusterCIDR string
	ServiceCIDR string
	// AllocateNodeCIDRs gives every node a part of ClusterCIDR, of prefix
	// length NodeCIDRMaskSize (0: the default, 24 or 64 bits).
	AllocateNodeCIDRs bool
	NodeCIDRMaskSize  int
	// ControlPlaneNode is the name of the node that runs this process, if one does; it gets
	// the role control-plane.
	ControlPlaneNode string
	// RootCA is the PEM bundle that is published in every namespace; empty
	// turns the publisher off.
	RootCA []byte
	// Signers are the CAs that certificate requests are signed with, by signer name; others
	// stay unsigned. SigningDuration is the longest life of a certificate, 0 for a year.
	Signers         map[string]certificates.CA
	SigningDuration time.Duration
	// Joining is what nodes' certificates must respect; nil leaves upstream's behaviour.
	Joining *certificates.Joining
	// ServiceAccountKeyFile is the PEM file of the private key that signs the tokens in
	// Secrets; empty turns them off. LegacyTokenCleanUp is how long such a token may be
	// unused; 0 means a year.
	ServiceAccountKeyFile string
	LegacyTokenCleanUp    time.Duration
	// NodeSettings are those of the watch over nodes; nil means upstream's. TerminatedPods is
	// how many ended pods are kept; 0 means upstream's number, less than 0 all.
	NodeSettings   *node.Settings
	TerminatedPods int
	// PatientDetach leaves volumes attached to nodes that are not healthy until these have
	// unmounted them, or have the taint node.kubernetes.io/out-of-service; see storage.AttachDetach.
	PatientDetach bool
	// NoLocalStorage leaves out what makes volumes of the nodes' own storage.
	NoLocalStorage bool
	// Autoscaling are the settings of horizontal pod autoscalers; nil means upstream's.
	Autoscaling *autoscaling.Settings
	// LeaseNamespace and LeaseName name another Lease to hold. LeaseDuration,
	// RenewDeadline and RetryPeriod are the election's times; 15, 10 and 2 seconds
	// where they are 0.
	LeaseNamespace, LeaseName                 string
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
}

// Controllers is the component that runs the control loops.
type Controllers struct {
	opts     Options
	manager  manager.Manager
	kube     kubernetes.Interface
	metadata metadata.Interface
	ready    chan struct{}
	metrics  prometheus.Gatherers
}

// New builds the component without talking to the API server.
func New(opts Options) (*Controllers, error) {
	if opts.Config == nil {
		return nil, errors.New("controllers: Options.Config is nil: give a rest.Config that reaches the API server")
	}
	if opts.Clock == nil {
		opts.Clock = clock.RealClock{}
	}
	opts.Config = ours(opts.Config)
	metrics := prometheus.Gatherers{ctrlmetrics.Registry}
	if opts.Registerer == nil {
		own := prometheus.NewRegistry()
		opts.Registerer, metrics = own, append(metrics, own)
	}

	mgr, err := manager.New(opts.Config, manager.Options{
		Scheme:                        clientgoscheme.Scheme,
		Logger:                        klog.Background(),
		Metrics:                       metricsserver.Options{BindAddress: "0"},
		HealthProbeBindAddress:        "0",
		PprofBindAddress:              "0",
		LeaderElection:                opts.LeaderElect,
		LeaderElectionID:              cmp.Or(opts.LeaseName, "kube-controller-manager"),
		LeaderElectionNamespace:       cmp.Or(opts.LeaseNamespace, "kube-system"),
		LeaseDuration:                 ptr.To(cmp.Or(opts.LeaseDuration, 15*time.Second)),
		RenewDeadline:                 ptr.To(cmp.Or(opts.RenewDeadline, 10*time.Second)),
		RetryPeriod:                   ptr.To(cmp.Or(opts.RetryPeriod, 2*time.Second)),
		LeaderElectionReleaseOnCancel: true,
		GracefulShutdownTimeout:       ptr.To(10 * time.Second),
		Controller: ctrlconfig.Controller{
			// Names are unique within one list; tests make several managers in one process.
			SkipNameValidation: ptr.To(true),
			Logger:             klog.Background(),
		},
		Cache: cache.Options{
			DefaultTransform: stripManagedFields,
			// Nobody changes what the cache returned, so nobody pays for copies.
			DefaultUnsafeDisableDeepCopy: ptr.To(true),
		},
		NewCache: newCache(opts.Informer),
	})
	if err != nil {
		return nil, fmt.Errorf("controllers: manager: %w", err)
	}

	kube, err := kubernetes.NewForConfigAndClient(apiclient.Protobuf(opts.Config), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("controllers: client: %w", err)
	}
	meta, err := metadata.NewForConfigAndClient(metadata.ConfigFor(opts.Config), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("controllers: metadata client: %w", err)
	}
	return &Controllers{opts: opts, manager: mgr, kube: kube, metadata: meta, ready: make(chan struct{}), metrics: metrics}, nil
}

// stripManagedFields keeps the field managers, which no controller reads, out of the cache.
func stripManagedFields(obj any) (any, error) { return cache.TransformStripManagedFields()(obj) }

// Name of the component.
func (c *Controllers) Name() string { return "controllers" }

// Ready is closed once the caches are filled. Where LeaderElect is set this
// does not wait for leadership.
func (c *Controllers) Ready() <-chan struct{} { return c.ready }

// Cache is the informer cache that all controllers share. It starts with Run
// and returns its own objects: copy before changing one.
func (c *Controllers) Cache() cache.Cache { return c.manager.GetCache() }

// Gatherer returns the metrics of the library underneath (workqueues, reconciliations, REST
// client), and the controllers' own unless Options.Registerer has them.
func (c *Controllers) Gatherer() prometheus.Gatherer { return c.metrics }

// Run sets up the controllers whose kinds the API server serves and runs them
// until ctx is done.
func (c *Controllers) Run(ctx context.Context) error {
	logger := klog.FromContext(ctx).WithName("controllers")
	// The library's package logger prints a stack trace if nobody sets it.
	ctrllog.SetLogger(klog.Background())

	served, err := c.waitForDiscovery(ctx)
	if err != nil {
		return nil // stopped before the API server answered
	}

	sink := apiclient.Direct(c.kube, c.writer(user.KubeControllerManager))
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	defer broadcaster.Shutdown()
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: sink.CoreV1().Events("")})
	eventsBroadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: sink.EventsV1()})
	defer eventsBroadcaster.Shutdown()
	if err := eventsBroadcaster.StartRecordingToSinkWithContext(ctx); err != nil {
		return fmt.Errorf("controllers: event sink: %w", err)
	}

	env := &control.Env{
		Manager:    c.manager,
		Config:     c.opts.Config,
		Kube:       c.kube,
		Metadata:   c.metadata,
		Discovery:  c.kube.Discovery(),
		Clock:      c.opts.Clock,
		Registerer: c.opts.Registerer,
		Recorder: func(component string) record.EventRecorder {
			return broadcaster.NewRecorder(clientgoscheme.Scheme, corev1.EventSource{Component: component})
		},
		Index: func(obj client.Object, field string, values client.IndexerFunc) error {
			return c.manager.GetFieldIndexer().IndexField(ctx, obj, field, values)
		},
		EventsRecorder: func(controller string) events.EventRecorder {
			return eventsBroadcaster.NewRecorder(clientgoscheme.Scheme, controller)
		},
	}
	if err := control.AddIndexes(ctx, c.manager.GetFieldIndexer()); err != nil {
		return fmt.Errorf("controllers: indexes: %w", err)
	}
	for _, entry := range All(c.opts) {
		if !enabled(entry.Name, c.opts.Only) {
			continue
		}
		if missing := entry.missing(served); len(missing) > 0 {
			// What has no stable version is off by default.
			if slices.ContainsFunc(missing, func(r schema.GroupVersionResource) bool { return !strings.Contains(r.Version, "beta") }) {
				logger.Info("Warning: skipping controller: the API server does not serve what it needs", "controller", entry.Name, "missing", missing)
			}
			continue
		}
		own, err := c.as(entry.Name, env)
		if err != nil {
			return fmt.Errorf("controllers: %s: client: %w", entry.Name, err)
		}
		if err := entry.Setup(own); err != nil {
			return fmt.Errorf("controllers: %s: %w", entry.Name, err)
		}
	}
	if err := c.manager.Add(readiness{c}); err != nil {
		return fmt.Errorf("controllers: readiness: %w", err)
	}
	return c.manager.Start(klog.NewContext(ctx, logger))
}

// as is env as the controller's own user.
func (c *Controllers) as(controller string, env *control.Env) (*control.Env, error) {
	account := Account(controller)
	if c.opts.As == nil || account == "" {
		return env, nil
	}
	config, err := c.opts.As(account)
	if err != nil {
		return nil, err
	}
	own, err := env.As(ours(config))
	if err != nil {
		return nil, err
	}
	own.Metadata = apiclient.DirectMetadata(own.Metadata, c.writer(serviceaccount.MakeUsername(metav1.NamespaceSystem, account)))
	return own, nil
}

func (c *Controllers) writer(as string) apiclient.Writer {
	if c.opts.Writer == nil {
		return nil
	}
	return c.opts.Writer(as, userAgent)
}

// ours is the configuration for a client of ours.
func ours(config *rest.Config) *rest.Config {
	config = rest.CopyConfig(config)
	config.QPS, config.RateLimiter = -1, nil
	config.UserAgent = userAgent
	// Deprecation warnings are for users; we write Endpoints on purpose.
	config.WarningHandlerWithContext = rest.NoWarnings{}
	return config
}

// readiness closes the component's channel once the caches are filled. It runs
// without leadership.
type readiness struct{ c *Controllers }

func (r readiness) NeedLeaderElection() bool { return false }

func (r readiness) Start(ctx context.Context) error {
	if r.c.Cache().WaitForCacheSync(ctx) {
		close(r.c.ready)
	}
	return nil
}

// waitForDiscovery asks what the API server serves until it answers.
func (c *Controllers) waitForDiscovery(ctx context.Context) (map[schema.GroupVersionResource]bool, error) {
	for {
		_, lists, err := c.kube.Discovery().ServerGroupsAndResources()
		if err == nil || discovery.IsGroupDiscoveryFailedError(err) {
			served := map[schema.GroupVersionResource]bool{}
			for _, list := range lists {
				gv, err := schema.ParseGroupVersion(list.GroupVersion)
				if err != nil {
					continue
				}
				for i := range list.APIResources {
					served[gv.WithResource(list.APIResources[i].Name)] = true
				}
			}
			return served, nil
		}
		klog.FromContext(ctx).V(2).Info("Waiting for the API server", "err", err)
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-c.opts.Clock.After(500 * time.Millisecond):
		}
	}
}

// enabled says whether the list of names and exclusions includes a controller.
func enabled(name string, only []string) bool {
	if len(only) == 0 {
		return true
	}
	all := false
	for _, o := range only {
		switch o {
		case name:
			return true
		case "-" + name:
			return false
		case "*":
			all = true
		}
	}
	return all
}
