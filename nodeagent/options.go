package nodeagent

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"k8s.io/utils/cpuset"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/deaths"
	"proa.dev/proa/nodeagent/cgroup"
	"proa.dev/proa/nodeagent/cri"
	"proa.dev/proa/nodeagent/criconfig"
	"proa.dev/proa/nodeagent/eviction"
	"proa.dev/proa/nodeagent/image"
	"proa.dev/proa/nodeagent/inventory"
	"proa.dev/proa/nodeagent/localstorage"
	"proa.dev/proa/nodeagent/logs"
	"proa.dev/proa/nodeagent/machine"
	"proa.dev/proa/nodeagent/shutdown"
	"proa.dev/proa/nodeagent/static"
	"proa.dev/proa/nodeagent/userns"
)

// maxImages is how many images the Node lists by default.
const maxImages = 50

// ShutdownOptions are how pods end before their machine goes down.
type ShutdownOptions struct {
	// Periods are empty where the machine is not to wait for pods.
	Periods []shutdown.Period
	// LogindConf is the file in which logind is told to wait that long, if it does
	// not already: /etc/systemd/logind.conf.d/99-kubelet.conf where empty.
	LogindConf string
	// Connect reaches logind; others than shutdown.Connect are for tests.
	Connect func(context.Context) (shutdown.Announcer, error)
}

// KubeletVersion is what the node reports as its agent's version.
const KubeletVersion = "v1.37.2+proa"

// Options are what an Agent needs. Fields without "Required" have defaults.
type Options struct {
	// Config leads to the API. Required.
	Config *rest.Config
	// Client replaces the client made from Config; for tests.
	Client kubernetes.Interface
	// Writer, if given, does the frequent writes without requests, unless Pace limits them.
	Writer apiclient.Writer
	// Informers, if given, are used for Services, and shared with others.
	Informers informers.SharedInformerFactory
	// ContentType is what requests to the API are written in, protobuf where neither it nor
	// Config says.
	ContentType string
	// NodeName is the name of the Node object. Required.
	NodeName string
	// NodeIP is the address under which others reach this node. Required.
	NodeIP net.IP
	// Labels and Taints are put on the Node when it is made.
	Labels map[string]string
	Taints []v1.Taint
	// Inventory is what a file says of this node; what it reserves is in Reserved. Problems is
	// told what of it the node cannot do itself; nil for nobody.
	Inventory inventory.Node
	Problems  func(lines []string)
	// RuntimeEndpoint is the CRI socket, "unix:///path". Required unless Runtime is set.
	RuntimeEndpoint string
	// Runtime replaces the client of RuntimeEndpoint; for tests.
	Runtime cri.Runtime
	// RuntimeRequestTimeout is how long a call to the runtime may take, 2 min where 0.
	RuntimeRequestTimeout time.Duration
	// RootDir is the agent's own directory; pods live in RootDir/pods. Required.
	RootDir string
	// PodLogsDir is the root of container logs, /var/log/pods where empty.
	PodLogsDir string
	// CgroupRoot is the parent of all pod cgroups, an absolute cgroup path such
	// as "/proa-1a2b3c". Empty: no pod cgroups are made, and the runtime places
	// containers where it likes.
	CgroupRoot string
	// RuntimeCgroup is that of the container runtime, reported with the node's; none where
	// empty.
	RuntimeCgroup string
	// CgroupDriver makes the pod cgroups, and must be the runtime's: cgroup.Cgroupfs
	// where empty.
	CgroupDriver cgroup.Driver
	// ClusterDNS are the servers for pods with dnsPolicy ClusterFirst.
	ClusterDNS    []net.IP
	ClusterDomain string
	// ResolverConfig is the node's resolv.conf, /etc/resolv.conf where empty.
	ResolverConfig string
	// Port is where the agent's server listens, reported in the Node; 10250 where 0.
	Port int
	// GetCertificate is asked for the server's certificate at every connection,
	// since it is rotated, and may not be issued yet; nil leaves the server out.
	GetCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)
	// ClientCA verifies the server's callers' certificates, PEM; ClientCAFile is
	// followed instead; that of Config where both are empty. Tokens and
	// permissions are asked of the API.
	ClientCA     []byte
	ClientCAFile string
	// ServeAddress is the server's address without port; all addresses where empty.
	ServeAddress string
	// MinTLSVersion, CipherSuites and CurvePreferences are the server's, as
	// crypto/tls has them; zero values mean its defaults, but never less than TLS 1.2.
	MinTLSVersion    uint16
	CipherSuites     []uint16
	CurvePreferences []tls.CurveID
	// DisableDebugging closes what reaches into containers: logs, exec, attach,
	// port-forward.
	DisableDebugging bool
	// SystemLogs is the directory of the node's own logs, served at /logs/ to those who
	// may read them; "" serves none. SystemLogQuery lets them ask for services' logs,
	// from the journal too (KEP-2258).
	SystemLogs     string
	SystemLogQuery bool
	// HealthzAddress serves /healthz without TLS and authentication, upstream on
	// 127.0.0.1:10248; empty serves none.
	HealthzAddress string
	// ProviderID names the machine at its provider, put on the Node when it is made.
	ProviderID string
	// MaxParallelPulls is how many images are pulled at a time; any number where 0.
	MaxParallelPulls int
	// MaxImages is how many images the Node lists; 50 where 0, all where less than 0.
	MaxImages int
	// CheckInterval is how often the node looks whether its status has changed, 10 s where 0.
	CheckInterval time.Duration
	// Pace is how fast and how often the agent does things.
	Pace Pace
	// Logs is how container logs are rotated, ImageGC when images are removed; their
	// zero values mean the defaults of packages logs and image. The agent fills in
	// runtime and clock.
	Logs    logs.RotatorOptions
	ImageGC image.GCOptions
	// MaxPods is the node's pod capacity, 110 where 0.
	MaxPods int
	// Reserved is what pods cannot have of the node's capacity: cpu, memory,
	// ephemeral-storage and pid (machine.ResourcePIDs). What is left limits all pods
	// together (KEP: node allocatable, enforced on pods), and is allocatable but for
	// what hard eviction thresholds keep free.
	Reserved v1.ResourceList
	// StaticCPUs gives containers of guaranteed pods that ask for whole CPUs those to themselves
	// (KEP-3570). ReservedCPUs are never given away, and as many are reserved; where it is empty
	// they are as many as Reserved says.
	StaticCPUs   bool
	ReservedCPUs cpuset.CPUSet
	// SeccompDefault gives containers that name no seccomp profile the runtime's
	// instead of none (KEP-2413).
	SeccompDefault bool
	// Memory is how containers' memory is treated beyond requests and limits.
	Memory criconfig.MemoryOptions
	// Shutdown is how pods end before their machine goes down.
	Shutdown ShutdownOptions
	// PodPidsLimit is how many processes and threads a pod may have; no limit
	// where it is 0 or less (KEP-757).
	PodPidsLimit int64
	// UserNamespaceIDs is how many user ids a pod with hostUsers: false gets, a
	// multiple of 65,536, which it is where 0 (KEP-127).
	UserNamespaceIDs int64
	// AllowedUnsafeSysctls are sysctls, or prefixes ending in *, that pods may
	// set beyond the safe ones.
	AllowedUnsafeSysctls []string
	// StatusInterval is how often an unchanged node status is written, 5 min where 0.
	StatusInterval time.Duration
	// LeaseDuration is how long the node counts as alive after its Lease was renewed,
	// which happens four times as often; whole seconds, 40 s where 0.
	LeaseDuration time.Duration
	// Eviction is when the node is short of resources, and what it does then; the
	// zero value means the kubelet's defaults.
	Eviction eviction.Config
	// Readings is what the node has left of its resources; nil looks at the
	// machine, others are for tests.
	Readings func(context.Context) eviction.Reading
	// PullKeyring turns a pod's pull secrets into credentials for an image; nil
	// reads those of the pod and its service account, others are for tests.
	PullKeyring image.Credentials
	// NodeCredentials are the node's own, with which every pod may pull.
	NodeCredentials image.NodeCredentials
	// Registries is what the node knows of registries; nil knows nothing, as where the
	// container runtime is another's.
	Registries image.Registries
	// ImageVerification says of which images that are there a pod must prove
	// that it may use them.
	ImageVerification image.Verification
	// MaxRestartPeriod is the greatest delay before a container that ends again and
	// again is restarted, 5 min where 0 (KEP-4603).
	MaxRestartPeriod time.Duration
	// StaticPods says where the node finds pods of its own; none where empty. The
	// agent fills in node and clock.
	StaticPods static.Options
	// Deaths bounds what the node remembers of containers that ended, in RootDir/deaths.
	Deaths deaths.Bounds
	// Storage is the driver of this machine's own volumes, which the agent runs; nil for none.
	Storage *localstorage.Driver
	Clock   clock.WithTickerAndDelayedExecution
	// Registerer takes the metrics. The server shows them if it is a
	// prometheus.Gatherer too, as registries are; nil makes one.
	Registerer prometheus.Registerer
}

func (o *Options) complete() error {
	var errs []error
	if o.Config == nil && o.Client == nil {
		errs = append(errs, errors.New("nodeagent: Config is required"))
	}
	if o.NodeName == "" {
		errs = append(errs, errors.New("nodeagent: NodeName is required"))
	}
	if o.NodeIP == nil {
		errs = append(errs, errors.New("nodeagent: NodeIP is required: give the address other nodes reach this one by"))
	}
	if o.RuntimeEndpoint == "" && o.Runtime == nil {
		errs = append(errs, errors.New("nodeagent: RuntimeEndpoint is required, unix:///path/to/containerd.sock"))
	}
	if !filepath.IsAbs(o.RootDir) {
		errs = append(errs, fmt.Errorf("nodeagent: RootDir %q must be an absolute path", o.RootDir))
	}
	if o.CgroupRoot != "" && (!filepath.IsAbs(o.CgroupRoot) || filepath.Clean(o.CgroupRoot) == "/") {
		errs = append(errs, fmt.Errorf("nodeagent: CgroupRoot %q must be an absolute cgroup path below /", o.CgroupRoot))
	}
	if o.UserNamespaceIDs == 0 {
		o.UserNamespaceIDs = userns.Unit
	}
	if o.UserNamespaceIDs < userns.Unit || o.UserNamespaceIDs%userns.Unit != 0 || o.UserNamespaceIDs > math.MaxUint32 {
		errs = append(errs, fmt.Errorf("nodeagent: UserNamespaceIDs %d must be a multiple of %d, and at most %d", o.UserNamespaceIDs, userns.Unit, uint32(math.MaxUint32)))
	}
	if n := o.ReservedCPUs.Size(); n > 0 {
		o.Reserved = maps.Clone(o.Reserved)
		if o.Reserved == nil {
			o.Reserved = v1.ResourceList{}
		}
		o.Reserved[v1.ResourceCPU] = *resource.NewQuantity(int64(n), resource.DecimalSI)
	}
	memory, pids := machine.MemoryAndPIDs()
	if err := machine.CheckReserved(o.Reserved, memory, pids); err != nil {
		errs = append(errs, err)
	}
	if err := o.ImageVerification.Validate(); err != nil {
		errs = append(errs, fmt.Errorf("nodeagent: %w", err))
	}
	o.Eviction = o.Eviction.Complete()
	def := func(s *string, v string) {
		if *s == "" {
			*s = v
		}
	}
	if o.CgroupDriver == "" {
		o.CgroupDriver = cgroup.Cgroupfs
	}
	def(&o.PodLogsDir, "/var/log/pods")
	def(&o.Shutdown.LogindConf, "/etc/systemd/logind.conf.d/99-kubelet.conf")
	def(&o.ClusterDomain, "cluster.local")
	def(&o.ResolverConfig, criconfig.HostResolverConfig)
	if o.Port == 0 {
		o.Port = 10250
	}
	if o.MaxImages == 0 {
		o.MaxImages = maxImages
	}
	if o.MaxPods == 0 {
		o.MaxPods = 110
	}
	dur := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	dur(&o.StatusInterval, 5*time.Minute)
	dur(&o.CheckInterval, 10*time.Second)
	dur(&o.LeaseDuration, 40*time.Second)
	if o.Shutdown.Connect == nil {
		o.Shutdown.Connect = func(ctx context.Context) (shutdown.Announcer, error) { return shutdown.Connect(ctx) }
	}
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	o.StaticPods.NodeName, o.StaticPods.Clock = o.NodeName, o.Clock
	return errors.Join(errs...)
}
