package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"sync"
	"time"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/apis/server/direct"

	extensionsapi "k8s.io/apiextensions-apiserver/pkg/apiserver"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/authentication/user"
	genericapifilters "k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/features"
	genericapiserver "k8s.io/apiserver/pkg/server"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/apiserver/pkg/util/notfoundhandler"
	utilproxy "k8s.io/apiserver/pkg/util/proxy"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"
	aggregatorapi "k8s.io/kube-aggregator/pkg/apiserver"
	"k8s.io/utils/clock"

	"proa.dev/proa/apis/kind"
	"proa.dev/proa/apis/store"
)

// stepRetry is the pause before a failed start-up step is tried again.
const stepRetry = 200 * time.Millisecond

// At the end, watches are told to end and have watchGrace for it; shutdownTimeout
// is how long open connections are waited for, which logs and shells would hold
// forever. Requests that write are waited for as long as they may take.
const (
	watchGrace      = 500 * time.Millisecond
	shutdownTimeout = time.Second
)

// Server is the API server as a component.
type Server struct {
	clock     clock.WithTicker
	transport *inMemory
	loopback  *rest.Config
	// users are those of this process, by name; direct is nil where they may not write without requests.
	users     map[string]localUser
	direct    *direct.Operations
	chain     *aggregatorapi.APIAggregator
	stores    *store.Stores
	informers informers.SharedInformerFactory
	kinds     map[schema.GroupVersionKind]runtime.Object
	off       map[reflect.Type]bool
	// followed are further informers.
	followed []cache.SharedIndexInformer
	address  net.Addr
	ready    chan struct{}
}

// New builds the server and opens its listener; ctx ends background work that
// building starts.
func New(ctx context.Context, o Options) (*Server, error) {
	scheme, err := NewScheme(o.Groups)
	if err != nil {
		return nil, err
	}
	codecs := NewCodecs(scheme)
	s := &Server{clock: o.Clock, transport: newInMemory(), users: map[string]localUser{}, ready: make(chan struct{})}
	c, err := genericConfig(o, scheme, codecs, s.transport)
	if err != nil {
		return nil, err
	}
	s.loopback, s.address = c.LoopbackClientConfig, c.SecureServing.Listener.Addr()
	c.SecureServing.Listener = gathering{c.SecureServing.Listener}

	client, err := kubernetes.NewForConfig(s.loopback)
	if err != nil {
		return nil, err
	}
	s.stores = store.NewStores(ctx, o.Member, c.StorageObjectCountTracker, o.Clock)
	s.informers = newInformers(client, s.stores, kind.All(o.Groups))

	if err := o.Settings.applyWithClient(c, client, s.informers); err != nil {
		return nil, err
	}
	c.MergedResourceConfig, err = enabledAPIs(o.Settings.APIs.RuntimeConfig, kind.All(o.Groups), scheme, c.FlowControl != nil)
	if err != nil {
		return nil, err
	}
	served := enabledKinds(kind.All(o.Groups), c.MergedResourceConfig)
	s.kinds, s.off = prototypes(served), turnedOff(kind.All(o.Groups), served)
	addPreviews(c, served)
	etcd := o.Settings.storage(c)
	factory := storageFactory(etcd, c, served, scheme, codecs)
	if err := etcd.ApplyWithStorageFactoryTo(factory, c); err != nil {
		return nil, fmt.Errorf("etcd at %v: %w", etcd.StorageConfig.Transport.ServerList, err)
	}
	if c.RESTOptionsGetter, err = keep(c.RESTOptionsGetter, s.stores, etcd); err != nil {
		return nil, err
	}

	local, mark, err := s.localUsers(o.LocalUsers)
	if err != nil {
		return nil, err
	}
	self := loopback(s.address)
	dialer, err := newNodeDialer(client, o, reach{
		always: o.OwnAgent, simulated: o.NoDial, services: o.ServiceCIDRs, apiPort: self.Port(), own: machineAddresses,
	}, c.EgressSelector)
	if err != nil {
		return nil, err
	}
	// Administrators say which services are aggregated and asked; who may be tenants
	// are those who write their endpoints.
	toServices := &http.Transport{DialContext: reach{always: self, simulated: o.NoDial}.dial()}
	services := s.informers.Core().V1().Services().Lister()
	resolver := aggregatorapi.NewEndpointServiceResolver(services, s.endpointSlices())
	if o.ClusterIPRouting {
		resolver = aggregatorapi.NewClusterIPServiceResolver(services)
	}
	resolver = aggregatorapi.NewLoopbackServiceResolver(resolver, &url.URL{Scheme: "https", Host: self.String()})
	auth := webhook.NewDefaultAuthenticationInfoResolverWrapper(toServices, c.EgressSelector, s.loopback, c.TracerProvider)

	security, err := o.Security(Parts{
		Context: ctx, Loopback: s.loopback, Client: client, Informers: s.informers, Local: local,
		Follow:   func(i cache.SharedIndexInformer) { s.followed = append(s.followed, i) },
		Services: resolver, WebhookAuthentication: auth, Drained: c.DrainedNotify(), ServerID: c.APIServerID,
	})
	if err != nil {
		return nil, err
	}
	security.Authorizer = noticing{Authorizer: security.Authorizer, mark: mark, logger: klog.FromContext(ctx)}
	applySecurity(c, security)

	chain := c.BuildHandlerChainFunc
	c.BuildHandlerChainFunc = func(h http.Handler, c *genericapiserver.Config) http.Handler {
		return withClient(chain(withOtherGroups(h, o.Groups), c))
	}
	if c.AuditBackend == nil { // what is recorded are objects
		build, kinds := c.BuildHandlerChainFunc, resources(served)
		c.BuildHandlerChainFunc = func(h http.Handler, c *genericapiserver.Config) http.Handler {
			return build(newAnswers(h, s.stores.State, kinds, o.Clock), c)
		}
	}
	last := genericapiserver.NewEmptyDelegateWithCustomHandler(notfoundhandler.New(codecs, genericapifilters.NoMuxAndDiscoveryIncompleteKey))
	extensions, err := newExtensions(*c, *etcd, s.stores, s.informers, resolver, auth, last)
	if err != nil {
		return nil, fmt.Errorf("custom resource server: %w", err)
	}
	kinds, err := s.newKinds(c, o, scheme, codecs, security, dialer, extensions)
	if err != nil {
		return nil, err
	}
	s.chain, err = newAggregator(*c, *etcd, s.stores, o, s.informers, resolver, toServices, kinds,
		extensions.Informers.Apiextensions().V1().CustomResourceDefinitions())
	if err != nil {
		return nil, fmt.Errorf("aggregator: %w", err)
	}
	return s, nil
}

// newKinds is the server of the built-in kinds.
func (s *Server) newKinds(c *genericapiserver.Config, o Options, scheme *runtime.Scheme, codecs serializer.CodecFactory, security *Security, dialer *nodeDialer, extensions *extensionsapi.CustomResourceDefinitions) (*genericapiserver.GenericAPIServer, error) {
	c.SkipOpenAPIInstallation = true // installOpenAPI does it
	server, err := c.Complete(s.informers).New("proa", extensions.GenericAPIServer)
	if err != nil {
		return nil, err
	}
	client, err := kubernetes.NewForConfig(s.loopback)
	if err != nil {
		return nil, err
	}
	steps, stores := slices.Clone(o.PostStart), map[schema.GroupResource]*kind.REST{}
	deps := &kind.Deps{
		Scheme: scheme, RESTOptions: c.RESTOptionsGetter, Clock: o.Clock, Client: client, Informers: s.informers,
		// Completing the config added the loopback user to both.
		Authenticator: c.Authentication.Authenticator, Authorizer: c.Authorization.Authorizer, RuleResolver: c.RuleResolver,
		APIAudiences: security.Audiences, Tokens: security.Tokens, Nodes: dialer,
		Gates: o.Settings.gates, EventTTL: o.EventTTL, ServiceCIDRs: o.ServiceCIDRs, NodePorts: o.NodePorts,
		Metrics: legacyregistry.Register, Components: o.Components, Scheduling: o.Scheduling,
		StoreOf: func(gr schema.GroupResource) *kind.REST { return stores[gr] },
		AfterStart: func(name string, step func(context.Context) error) {
			steps = append(steps, PostStart{Name: name, Run: func(ctx context.Context, _ kubernetes.Interface) error { return step(ctx) }})
		},
	}
	if o.Deaths != nil {
		deps.Deaths = newWitness(o.Deaths, &owners{deps.StoreOf}, o.Clock)
	}
	operations := direct.New(c.Authorization.Authorizer, c.AdmissionControl, s.transport.serving, o.Clock)
	if c.AuditBackend == nil { // what is recorded are requests
		s.direct = operations
		if o.Settings.Traces.ConfigFile == "" { // spans are those of the library's handlers
			// Behind the aggregator, which has the filters, and may lead a group elsewhere.
			server.Handler.Director = operations.Handler(server.Handler.Director, codecs, c.MaxRequestBodyBytes)
		}
	}
	if err := installKinds(server, c, enabledKinds(kind.All(o.Groups), c.MergedResourceConfig), deps, stores, codecs, operations); err != nil {
		return nil, err
	}
	installHandlers(server, security.Handlers)
	if err := installOpenAPI(server, c.OpenAPIConfig, c.OpenAPIV3Config, o.Clock); err != nil {
		return nil, err
	}
	if err := s.addHooks(server, client, o.Clock); err != nil {
		return nil, err
	}
	for _, step := range steps {
		err := server.AddPostStartHook(step.Name, func(ctx genericapiserver.PostStartHookContext) error {
			return s.runStep(ctx, step)
		})
		if err != nil {
			return nil, err
		}
	}
	return server, nil
}

// addHooks adds what every cluster's API server keeps, under upstream's names.
func (s *Server) addHooks(server *genericapiserver.GenericAPIServer, client kubernetes.Interface, clock clock.WithTicker) error {
	upkeep := fairness{client: client.FlowcontrolV1(), informers: s.informers, clock: clock}
	if err := server.AddPostStartHook(fairnessHook, upkeep.start); err != nil {
		return err
	}
	namespaces := s.informers.Core().V1().Namespaces()
	namespaces.Informer() // started with the others
	err := server.AddPostStartHook(systemNamespacesHook, func(ctx genericapiserver.PostStartHookContext) error {
		return s.runStep(ctx, PostStart{Name: systemNamespacesHook, Run: func(context.Context, kubernetes.Interface) error {
			return keepSystemNamespaces(ctx, client.CoreV1(), namespaces)
		}})
	})
	if err != nil {
		return err
	}
	if err := server.AddPostStartHook("storage-readiness", server.StorageReadinessHook.Hook); err != nil {
		return err
	}
	if utilfeature.DefaultFeatureGate.Enabled(features.APIServerIdentity) {
		return addIdentityLease(server, s.loopback, clock)
	}
	return nil
}

// runStep runs a step until it succeeds: /readyz tells meanwhile that it has
// not, and a passing fault (a store election) does not end the process.
func (s *Server) runStep(ctx context.Context, step PostStart) error {
	client, err := kubernetes.NewForConfig(s.loopback)
	if err != nil {
		return err
	}
	var writer apiclient.Writer
	if s.direct != nil {
		writer = s.direct.Writer(&user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.AllAuthenticated, user.SystemPrivilegedGroup}}, managerName)
	}
	self := apiclient.Direct(client, writer)
	for {
		err := step.Run(ctx, self)
		if err == nil {
			err = s.stores.CatchUp(ctx) // what the step wrote, authorizers and admission know
		}
		if err == nil || ctx.Err() != nil {
			return nil
		}
		klog.FromContext(ctx).Error(err, "Start-up step failed, trying again", "step", step.Name)
		select {
		case <-ctx.Done():
		case <-s.clock.After(stepRetry):
		}
	}
}

func (s *Server) endpointSlices() utilproxy.EndpointSliceGetter {
	getter, err := utilproxy.NewEndpointSliceIndexerGetter(s.informers.Discovery().V1().EndpointSlices())
	if err != nil {
		panic(err) // the indexer is fixed; it cannot clash in a fresh factory
	}
	return getter
}

// Name implements the component.
func (*Server) Name() string { return "apiserver" }

// Ready is closed when /readyz answers ok.
func (s *Server) Ready() <-chan struct{} { return s.ready }

// Address is where TLS is served.
func (s *Server) Address() net.Addr { return s.address }

// loopback is where a listener is reached from its own machine.
func loopback(address net.Addr) netip.AddrPort {
	to, err := netip.ParseAddrPort(address.String())
	if err != nil || !to.Addr().IsUnspecified() {
		return to
	}
	// A listener on [::] serves IPv4 too; one on 0.0.0.0 that alone.
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), to.Port())
}

// Handler is the whole chain, for tests.
func (s *Server) Handler() http.Handler { return s.chain.GenericAPIServer.Handler }

// LocalConfig is an in-memory client configuration for the one of
// Options.LocalUsers that has this name; an error for any other name.
func (s *Server) LocalConfig(userName string) (*rest.Config, error) {
	u, ok := s.users[userName]
	if !ok {
		return nil, fmt.Errorf("API server: %q is no user of a component of this process: name it in Options.LocalUsers", userName)
	}
	return s.transport.config(u.token), nil
}

// LocalWriter writes without requests as the one of Options.LocalUsers that has this name;
// managed fields name the manager. It is nil where requests are audited: those of
// LocalConfig are recorded, too.
func (s *Server) LocalWriter(userName, manager string) apiclient.Writer {
	u, ok := s.users[userName]
	if !ok || s.direct == nil {
		return nil
	}
	return s.direct.Writer(u.as, manager)
}

// Informers are those of built-in kinds, for components of this process: they run until the
// API server ends. Their objects are its own, and nobody may change them.
func (s *Server) Informers() informers.SharedInformerFactory { return s.informers }

// Loopback is an in-memory client configuration of the API server itself, who may
// do everything: for what is part of the API server, not for its clients.
func (s *Server) Loopback() *rest.Config { return rest.CopyConfig(s.loopback) }

// Run serves until ctx ends, then drains.
func (s *Server) Run(ctx context.Context) error {
	defer s.stores.Close()
	s.chain.GenericAPIServer.ShutdownTimeout = shutdownTimeout
	prepared, err := s.chain.PrepareRun()
	if err != nil {
		return err
	}
	var handler http.Handler = s.chain.GenericAPIServer.Handler
	s.transport.serve(handler)
	go s.announce(ctx)
	s.informers.StartWithContext(ctx)
	defer s.informers.Shutdown()
	var following sync.WaitGroup
	defer following.Wait()
	for _, i := range s.followed {
		following.Go(func() { i.Run(ctx.Done()) })
	}
	return prepared.Run(ctx)
}
