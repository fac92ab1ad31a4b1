package scheduler

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/controllers/scheduler/extender"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
	"proa.dev/proa/controllers/scheduler/queue"
)

// Options configure a Scheduler.
type Options struct {
	// Config leads to the API. Required.
	Config *rest.Config
	// Writer writes bindings and events without requests; nil has Config's client do it.
	Writer apiclient.Writer
	// Cache is the cache shared with the controllers; the caller runs it. When
	// nil, the scheduler makes and runs one of its own.
	Cache cache.Cache
	// Clock defaults to the real one.
	Clock clock.Clock
	// Registerer takes the metrics; nil means none.
	Registerer prometheus.Registerer
	// LeaderElect makes the scheduler act only while it holds the Lease
	// kube-system/kube-scheduler.
	LeaderElect bool
	// Identity is the holder's name in that Lease; the host name by default.
	Identity string
	// LeaseNamespace and LeaseName name another Lease, for a second scheduler.
	LeaseNamespace, LeaseName string
	// LeaseDuration, RenewDeadline and RetryPeriod are the election's times; 15, 10
	// and 2 seconds by default.
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
	// InitialBackoff and MaxBackoff are how long a pod that could not be placed waits
	// at first and at most, FlushAfter how long for an event that helps before it is
	// tried anyway; 1 s, 10 s and 5 min by default.
	InitialBackoff, MaxBackoff, FlushAfter time.Duration
	// Profiles are the schedulers that this one is; by default one called default-scheduler, with
	// all plugins.
	Profiles []Profile
	// Gangs has the pods of a group placed together (KEP-4671, feature gate GangScheduling).
	Gangs bool
	// Extenders are asked about the nodes that plugins would take, and about victims.
	Extenders []*extender.Extender
}

// Profile is one scheduler.
type Profile struct {
	// Name selects the pods by spec.schedulerName.
	Name string
	// Plugins are what it goes by.
	Plugins []framework.Weighted
}

func (o *Options) complete() error {
	if o.Config == nil {
		return fmt.Errorf("scheduler: Options.Config is missing: pass the rest.Config of the API server")
	}
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	if o.Identity == "" {
		host, err := os.Hostname()
		if err != nil {
			return fmt.Errorf("scheduler: no host name for the leader election; pass Options.Identity: %w", err)
		}
		o.Identity = host
	}
	o.LeaseNamespace = cmp.Or(o.LeaseNamespace, metav1.NamespaceSystem)
	o.LeaseName = cmp.Or(o.LeaseName, "kube-scheduler")
	o.LeaseDuration = cmp.Or(o.LeaseDuration, 15*time.Second)
	o.RenewDeadline = cmp.Or(o.RenewDeadline, 10*time.Second)
	o.RetryPeriod = cmp.Or(o.RetryPeriod, 2*time.Second)
	if len(o.Profiles) == 0 {
		o.Profiles = []Profile{{Name: v1.DefaultSchedulerName, Plugins: plugins.All()}}
	}
	if o.Gangs {
		o.Profiles = slices.Clone(o.Profiles)
		for i := range o.Profiles {
			o.Profiles[i].Plugins = append(slices.Clip(o.Profiles[i].Plugins), framework.Weighted{Plugin: plugins.GangScheduling{}})
		}
	}
	return nil
}

// queue are the queue's times; zeros mean its defaults.
func (o Options) queue() queue.Options {
	return queue.Options{InitialBackoff: o.InitialBackoff, MaxBackoff: o.MaxBackoff, FlushAfter: o.FlushAfter}
}
