package nodeagent

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/nodeagent/runtimehealth"
)

// Pace is how fast and how often the agent does things, as a KubeletConfiguration says it.
type Pace struct {
	// API limits requests to the API but for events and the node's heartbeats, Events
	// those for events, and Pulls those for images.
	API, Events, Pulls Rate
	// Sync is the longest time between two looks at all pods and containers; a minute
	// where 0, and never more.
	Sync time.Duration
	// VolumeStats is how long a measured volume is not measured again; a minute where 0,
	// and volumes are not measured where it is less.
	VolumeStats time.Duration
}

// Rate is a number of requests a second, and how many more may come at once; any number
// where QPS is 0.
type Rate struct{ QPS, Burst int }

// interval is the time between two looks at all containers.
func (p Pace) interval() time.Duration {
	if p.Sync <= 0 {
		return runtimehealth.RelistInterval
	}
	return min(p.Sync, runtimehealth.RelistInterval)
}

// Manager is whom managed fields name for what the agent writes.
const Manager = "kubelet"

// clients are the agent's to the API.
type clients struct {
	// client is for all requests without a client of their own, heartbeats for what says
	// that the node is alive, which nothing holds up.
	client, heartbeats, events kubernetes.Interface
}

func newClients(o Options) (clients, error) {
	if o.Client != nil {
		return clients{o.Client, o.Client, o.Client}, nil
	}
	config := rest.CopyConfig(o.Config)
	config.UserAgent = Manager + "/" + KubeletVersion
	if o.ContentType != "" {
		config.ContentType, config.AcceptContentTypes = o.ContentType, ""
	}
	if config.ContentType == "" {
		config.ContentType = runtime.ContentTypeProtobuf
	}
	if config.ContentType == runtime.ContentTypeProtobuf {
		config.AcceptContentTypes = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	}
	var out clients
	connections, err := rest.HTTPClientFor(config)
	for _, c := range []struct {
		client *kubernetes.Interface
		rate   Rate
	}{{&out.client, o.Pace.API}, {&out.heartbeats, Rate{}}, {&out.events, o.Pace.Events}} {
		if err != nil {
			return out, fmt.Errorf("nodeagent: %w", err)
		}
		config := rest.CopyConfig(config)
		config.QPS = -1
		writer := o.Writer
		if c.rate.QPS > 0 {
			config.QPS, config.Burst, writer = float32(c.rate.QPS), c.rate.Burst, nil
		}
		*c.client, err = kubernetes.NewForConfigAndClient(config, connections)
		*c.client = apiclient.Direct(*c.client, writer)
	}
	return out, err
}
