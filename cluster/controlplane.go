package cluster

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"proa.dev/proa/apis"
	"proa.dev/proa/apis/kind"
	"proa.dev/proa/apis/server"
	"proa.dev/proa/apis/server/identity"
	"proa.dev/proa/apis/store"
	"proa.dev/proa/component"
	"proa.dev/proa/config"
	"proa.dev/proa/controllers"
	"proa.dev/proa/controllers/autoscaling"
	signing "proa.dev/proa/controllers/certificates"
	"proa.dev/proa/controllers/scheduler"
	"proa.dev/proa/deaths"
	"proa.dev/proa/nodeagent/simulated"
	"proa.dev/proa/nodeidentity"
)

// controlPlane is what its components offer to those on a node.
type controlPlane struct{ api *server.Server }

func (c *Cluster) startControlPlane(s *component.Starter, trust *certificates) (*controlPlane, error) {
	member, err := c.startStore(s, trust.id)
	if err != nil {
		return nil, err
	}
	// It ends after who tells it.
	remembered, err := component.Start(s, "deaths", func(context.Context) (*deaths.Ledger, error) {
		return deaths.Open(filepath.Join(c.config.DataDir, "deaths", "pods.db"), c.config.Deaths, c.config.Clock), nil
	})
	if err != nil {
		return nil, err
	}
	measured, placing := newMetrics(), &placing{}
	api, err := component.Start(s, "apiserver", func(ctx context.Context) (*server.Server, error) {
		return c.apiServer(ctx, trust.id, member, measured, placing, remembered)
	})
	if err != nil {
		return nil, err
	}
	if _, err := component.Start(s, "join-token", func(ctx context.Context) (*joinToken, error) { return c.joinToken(ctx, api, trust.id) }); err != nil {
		return nil, err
	}
	control, err := component.Start(s, "controllers", func(context.Context) (*controllers.Controllers, error) { return c.controllers(api, trust.id, measured) })
	if err != nil {
		return nil, err
	}
	measured.ofControllers(control.Gatherer())
	schedules, err := component.Start(s, "scheduler", func(context.Context) (*scheduler.Scheduler, error) {
		config, err := api.LocalConfig(user.KubeScheduler)
		if err != nil {
			return nil, err
		}
		return scheduler.New(scheduler.Options{Config: config, Writer: api.LocalWriter(user.KubeScheduler, scheduler.Manager), Cache: control.Cache(), Clock: c.config.Clock, Registerer: measured.scheduler, Gangs: kind.GateOn("GangScheduling")})
	})
	if err != nil {
		return nil, err
	}
	placing.Store(schedules)
	if err := c.startManifests(s, api, trust); err != nil {
		return nil, err
	}
	return &controlPlane{api}, c.startSimulated(s, api, control)
}

// startStore starts the store in this process; nil if it is elsewhere.
func (c *Cluster) startStore(s *component.Starter, id *identity.Identity) (*store.Etcd, error) {
	if len(c.config.Etcd.Servers) > 0 {
		return nil, nil
	}
	return component.Start(s, "etcd", func(context.Context) (*store.Etcd, error) {
		return store.New(store.Options{
			Dir: filepath.Join(c.config.DataDir, "etcd"), ClientPort: c.config.Etcd.Port, PeerPort: c.config.Etcd.PeerPort,
			CAFile: id.EtcdCA.CertFile, Unsynced: c.config.Etcd.Unsynced, LogFile: filepath.Join(c.config.DataDir, "logs", "etcd.log"),
			ServerCert: id.EtcdServer.CertFile, ServerKey: id.EtcdServer.KeyFile,
			PeerCert: id.EtcdPeer.CertFile, PeerKey: id.EtcdPeer.KeyFile,
		}), nil
	})
}

// settings are the API server's own with what the cluster decides: where to serve with which
// certificate, and where the store is.
func (c *Cluster) settings(id *identity.Identity, member *store.Etcd) *server.Settings {
	s := c.config.API
	s.Serving.BindAddress, s.Serving.BindPort = c.config.BindAddress.AsSlice(), c.config.SecurePort
	s.Serving.ServerCert.CertKey.CertFile, s.Serving.ServerCert.CertKey.KeyFile = id.APIServer.CertFile, id.APIServer.KeyFile
	s.Run.AdvertiseAddress = c.config.AdvertiseAddress.AsSlice()
	etcd := &s.Etcd.StorageConfig.Transport
	if member == nil {
		etcd.ServerList, etcd.TrustedCAFile = c.config.Etcd.Servers, c.config.Etcd.CAFile
		etcd.CertFile, etcd.KeyFile = c.config.Etcd.CertFile, c.config.Etcd.KeyFile
	} else if local := member.LocalEndpoint(); local != "" {
		etcd.ServerList = []string{local}
	} else {
		etcd.ServerList, etcd.TrustedCAFile = []string{member.Endpoint()}, id.EtcdCA.CertFile
		etcd.CertFile, etcd.KeyFile = id.APIServerEtcdClient.CertFile, id.APIServerEtcdClient.KeyFile
	}
	return s
}

func (c *Cluster) apiServer(ctx context.Context, id *identity.Identity, member *store.Etcd, measured *metrics, placing *placing, remembered *deaths.Ledger) (*server.Server, error) {
	first, err := config.Load(kind.GateOn)
	if err != nil {
		return nil, err
	}
	security, err := c.security(id, first)
	if err != nil {
		return nil, err
	}
	return server.New(ctx, server.Options{
		Groups:              apis.Groups(),
		Settings:            c.settings(id, member),
		Member:              member,
		ClientCAFile:        id.ClusterCA.CertFile,
		RequestHeaderCAFile: id.FrontProxyCA.CertFile,
		ProxyClientCert:     id.FrontProxyClient.CertFile, ProxyClientKey: id.FrontProxyClient.KeyFile,
		KubeletCAFile:     id.KubeletServingCA.CertFile,
		KubeletClientCert: id.APIServerKubeletClient.CertFile, KubeletClientKey: id.APIServerKubeletClient.KeyFile,
		RejectForwardingRedirects: true,
		NoDial:                    c.noDial(), OwnAgent: c.ownAgent(),
		ServiceCIDRs: c.config.ServiceCIDRs, NodePorts: c.config.NodePorts, EventTTL: time.Hour,
		Security: func(p server.Parts) (*server.Security, error) {
			built, err := security.Build(p)
			if err == nil {
				measured.serve(built.Handlers)
			}
			return built, err
		},
		PostStart: FirstObjects{
			Objects: first, RBAC: true, Storage: ptr.To(!c.config.NoStorage), Clock: c.config.Clock,
			Service: server.KubernetesService{ClusterIP: c.config.ServiceCIDRs[0].Addr().Next(), Address: net.IP(c.config.AdvertiseAddress.AsSlice()), Port: c.config.SecurePort},
			Trust:   server.AuthenticationTrust{ClientCAFile: security.ClientCA, RequestHeaderCAFile: security.RequestHeaderCA, FrontProxy: security.FrontProxy},
		}.Steps(),
		LocalUsers: localUsers(c.config.nodeName()),
		Components: map[string]kind.Check{"controller-manager": sameProcess, "scheduler": sameProcess},
		Scheduling: placing.scheduler,
		Deaths:     remembered,
		Clock:      c.config.Clock,
	})
}

// placing has the scheduler, which starts after the API server that asks it.
type placing struct {
	atomic.Pointer[scheduler.Scheduler]
}

func (p *placing) scheduler() kind.Scheduling {
	if s := p.Load(); s != nil {
		return s
	}
	return nil
}

// sameProcess answers for a component of this process: if it ended, so would the cluster.
func sameProcess(context.Context) (string, error) { return "ok", nil }

func (c *Cluster) controllers(api *server.Server, id *identity.Identity, measured *metrics) (*controllers.Controllers, error) {
	config, err := api.LocalConfig(user.KubeControllerManager)
	if err != nil {
		return nil, err
	}
	scaling := autoscaling.DefaultSettings()
	scaling.ScaleToZero = c.config.API.Gate(autoscaling.ScaleToZero)
	return controllers.New(controllers.Options{
		Config: config, Clock: c.config.Clock, Informer: api.Informer, Registerer: measured.controllers, Autoscaling: &scaling, NoLocalStorage: c.config.NoStorage,
		As: func(account string) (*rest.Config, error) {
			return api.LocalConfig(serviceaccount.MakeUsername(systemNamespace, account))
		},
		Writer:      api.LocalWriter,
		ClusterCIDR: joined(c.config.ClusterCIDRs), ServiceCIDR: joined(c.config.ServiceCIDRs), AllocateNodeCIDRs: true,
		ControlPlaneNode: c.config.nodeName(),
		// By it pods verify the API server and, as metrics-server does, node agents.
		RootCA:  slices.Concat(id.ClusterCA.CertPEM, id.KubeletServingCA.CertPEM),
		Signers: signers(id),
		Joining: &signing.Joining{
			ClusterDomain: c.config.ClusterDomain, APINames: c.config.PublicNames,
			APIAddresses: append(specified(c.config.AdvertiseAddress, c.config.BindAddress), addresses(c.config.PublicNames)...),
		},
		ServiceAccountKeyFile: id.ServiceAccountKeyFile,
	})
}

// signers are the cluster's: serving certificates of node agents have a CA of their own,
// which nobody but the API server and pods trusts.
func signers(id *identity.Identity) map[string]signing.CA {
	ca := func(p *identity.Pair) signing.CA {
		return signing.CA{CertFile: p.CertFile, KeyFile: p.KeyFile}
	}
	out := map[string]signing.CA{certificatesv1.KubeletServingSignerName: ca(id.KubeletServingCA)}
	for _, name := range []string{
		certificatesv1.KubeAPIServerClientKubeletSignerName, certificatesv1.KubeAPIServerClientSignerName,
		certificatesv1beta1.LegacyUnknownSignerName, nodeidentity.NetworkSigner,
	} {
		out[name] = ca(id.ClusterCA)
	}
	return out
}

func (c *Cluster) startSimulated(s *component.Starter, api *server.Server, control *controllers.Controllers) error {
	n := c.config.Simulated
	if n.Nodes == 0 {
		return nil
	}
	_, err := component.Start(s, "simulated-nodes", func(context.Context) (*simulated.Nodes, error) {
		config, err := api.LocalConfig(simulatedNodesUser)
		if err != nil {
			return nil, err
		}
		o := simulated.Options{
			Config: config, Writer: api.LocalWriter(simulatedNodesUser, simulated.Manager), Latency: n.Latency, Groups: n.Groups,
			LeaseInterval: leaseInterval(n.Nodes), Cache: control.Cache(), Clock: c.config.Clock,
		}
		if len(n.Groups) == 0 {
			o.Count = n.Nodes
		}
		return simulated.New(o)
	})
	return err
}

// leaseInterval is a node agent's 10 s for few simulated nodes; thousands renew
// as rarely as the 50 s grace period allows, or they would occupy the store.
func leaseInterval(nodes int) time.Duration {
	if nodes > 1000 {
		return 25 * time.Second
	}
	return 10 * time.Second
}

// noDial are addresses that are only pretended.
func (c *Cluster) noDial() []netip.Prefix {
	if c.config.Simulated.Nodes == 0 {
		return nil
	}
	return simulated.Prefixes()
}

// ownAgent is where this machine's node agent serves.
func (c *Cluster) ownAgent() netip.AddrPort {
	if c.config.Node == nil || c.config.Node.Agent.Port == c.config.SecurePort {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(c.config.AdvertiseAddress.Unmap(), uint16(c.config.Node.Agent.Port))
}

// addresses are those among names.
func addresses(names []string) (out []netip.Addr) {
	for _, s := range names {
		if a, err := netip.ParseAddr(s); err == nil && !a.IsUnspecified() {
			out = append(out, a)
		}
	}
	return out
}

func joined(all []netip.Prefix) string {
	var out []string
	for _, p := range all {
		out = append(out, fmt.Sprint(p))
	}
	return strings.Join(out, ",")
}
