package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/netip"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/component"
	"proa.dev/proa/nodeagent"
	"proa.dev/proa/nodeagent/dns"
	"proa.dev/proa/nodeagent/hostid"
	"proa.dev/proa/nodeagent/image"
	"proa.dev/proa/nodeagent/localstorage"
	"proa.dev/proa/nodeagent/network"
	"proa.dev/proa/nodeagent/proxy"
	"proa.dev/proa/nodeagent/registries"
	"proa.dev/proa/nodeagent/runtime"
)

// machine is this machine as a node: what a server's and an agent's have in common.
type machine struct {
	Node
	dataDir                    string
	host                       hostid.ID
	domain                     string
	clusterCIDRs, serviceCIDRs []netip.Prefix
	problems                   func(component string, lines []string)
	clock                      clock.WithTickerAndDelayedExecution
	runtime                    *runtime.Runtime
}

// ways are how a node's components reach the API, and how they are reached.
type ways struct {
	// node is the node agent; proxy is the service proxy, which sees all nodes and services,
	// as the network must, too. dns may keep the cluster DNS Service; nil where another
	// machine serves names.
	node, proxy, dns func() *rest.Config
	// writer is the node agent without requests; nil where the API server is elsewhere.
	writer apiclient.Writer
	// informers are those that others in this process have; nil where each has its own.
	informers informers.SharedInformerFactory
	// serving finds the agent's serving certificate at each connection.
	serving func(*tls.ClientHelloInfo) (*tls.Certificate, error)
	// clientCA is whose client certificates the agent accepts, PEM.
	clientCA []byte
}

// startMachine starts this machine's container runtime, if the cluster has it as a node.
func (c *Cluster) startMachine(s *component.Starter, trust *certificates) (*machine, error) {
	if c.config.Node == nil {
		return nil, nil
	}
	m := &machine{
		Node: *c.config.Node, dataDir: c.config.DataDir, host: trust.host, domain: c.config.ClusterDomain,
		clusterCIDRs: c.config.ClusterCIDRs, serviceCIDRs: c.config.ServiceCIDRs, problems: c.config.Problems, clock: c.config.Clock,
	}
	return m, m.startRuntime(s)
}

// startRuntime starts it in the background: to unpack it takes a while.
func (m *machine) startRuntime(s *component.Starter) error {
	var err error
	m.runtime, err = component.Background(s, "runtime", func(context.Context) (*runtime.Runtime, error) {
		return runtime.New(runtime.Options{DataDir: m.dataDir, ID: m.host, BinDir: m.RuntimeBinDir, CgroupDriver: m.Agent.CgroupDriver, Clock: m.clock})
	})
	return err
}

// start starts what a node has beside its runtime.
func (m *machine) start(s *component.Starter, to ways) error {
	// The agent serves those of the proxy and of DNS, too.
	metrics := prometheus.NewRegistry()
	links, err := component.Background(s, "network", func(context.Context) (*network.Network, error) { return m.network(to) })
	if err != nil {
		return err
	}
	if _, err := component.Background(s, "nodeagent", func(context.Context) (*nodeagent.Agent, error) { return m.agent(to, metrics) }); err != nil {
		return err
	}
	if _, err := component.Start(s, "proxy", func(context.Context) (*proxy.Proxy, error) {
		return proxy.New(proxy.Options{
			Config: to.proxy(), Informers: to.informers, NodeName: m.Agent.NodeName, NodeIPs: m.addresses(), Table: m.host.Names().Table,
			ClusterCIDRs: m.clusterCIDRs, ServiceCIDRs: m.serviceCIDRs, Clock: m.clock, Registerer: metrics,
		})
	}); err != nil || to.dns == nil {
		return err
	}
	_, err = component.Background(s, "dns", func(context.Context) (*dns.Server, error) { return m.dns(to, links, metrics) })
	return err
}

func (m *machine) network(to ways) (*network.Network, error) {
	// reset finds this network's routes by them.
	if err := hostid.AddNetwork(m.dataDir, hostid.Network{ClusterCIDRs: m.clusterCIDRs, ServiceCIDRs: m.serviceCIDRs}); err != nil {
		return nil, err
	}
	names := m.host.Names()
	return network.New(network.Options{
		Config: to.proxy(), Informers: to.informers, NodeName: m.Agent.NodeName, Bridge: names.Bridge, RouteMetric: names.RouteMetric, Table: names.Table + "-network",
		CNIConfDir: m.runtime.CNIConfDir(), CNIDataDir: filepath.Join(m.dataDir, "cni", "ipam"), CNIBinDir: m.runtime.CNIBinDir(),
		ClusterCIDRs: m.clusterCIDRs, ServiceCIDRs: m.serviceCIDRs, Clock: m.clock,
	})
}

func (m *machine) agent(to ways, metrics *prometheus.Registry) (*nodeagent.Agent, error) {
	o, layout := m.Agent, m.runtime.Layout()
	o.Config, o.RuntimeEndpoint, o.CgroupRoot, o.Shutdown.LogindConf = to.node(), m.runtime.Endpoint(), m.runtime.CgroupParent(), m.host.Names().LogindConf
	o.Problems = func(lines []string) { m.problems("node config", lines) }
	o.StaticPods.Problems = func(lines []string) { m.problems("static pods", lines) }
	o.NodeCredentials, o.Registries = image.NodeCredentials{layout.Credentials()}, registries.Hosts{Dir: layout.Registries}
	o.Informers, o.Writer = to.informers, to.writer
	o.ClusterDNS, o.GetCertificate, o.ClientCA, o.Registerer, o.Clock = DNSAddresses(m.serviceCIDRs), to.serving, to.clientCA, metrics, m.clock
	if m.Storage != nil {
		var err error
		if o.Storage, err = localstorage.New(localstorage.Options{
			Dir: cmp.Or(m.Storage.Dir, filepath.Join(m.dataDir, "storage")), KeepDeleted: m.Storage.KeepDeleted,
			RootDir: o.RootDir, NodeName: o.NodeName, Version: nodeagent.KubeletVersion, Clock: m.clock,
		}); err != nil {
			return nil, err
		}
	}
	return nodeagent.New(o)
}

func (m *machine) dns(to ways, links *network.Network, metrics *prometheus.Registry) (*dns.Server, error) {
	var services []netip.Addr
	for _, p := range m.serviceCIDRs {
		ip, err := dns.ServiceIP(p)
		if err != nil {
			return nil, err
		}
		services = append(services, ip)
	}
	return dns.New(dns.Options{
		Config: to.dns(), Informers: to.informers, Domain: m.domain, NodeName: m.Agent.NodeName, ServiceIPs: services, ManageService: true,
		ListenOn: func(ctx context.Context) ([]netip.AddrPort, error) {
			gateways, err := links.Gateways(ctx)
			var out []netip.AddrPort
			for _, g := range gateways {
				out = append(out, netip.AddrPortFrom(g, 53))
			}
			return out, err
		},
		OwnCIDRs: append(append([]netip.Prefix{}, m.clusterCIDRs...), m.serviceCIDRs...), Clock: m.clock, Registerer: metrics,
	})
}

func (m *machine) addresses() []netip.Addr {
	a, _ := netip.AddrFromSlice(m.Agent.NodeIP)
	return []netip.Addr{a.Unmap()}
}

// DNSAddresses are those that pods ask for names, by the ranges of services.
func DNSAddresses(services []netip.Prefix) []net.IP {
	var out []net.IP
	for _, p := range services {
		if ip, err := dns.ServiceIP(p); err == nil {
			out = append(out, ip.AsSlice())
		}
	}
	return out
}
