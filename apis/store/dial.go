package store

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"go.opentelemetry.io/otel/trace/noop"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"k8s.io/apiserver/pkg/server/egressselector"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/component-base/tracing"
)

const (
	// dialTimeout is how long the first answer of an etcd is waited for; keepalives find a
	// server that is gone. All are upstream's.
	dialTimeout      = 20 * time.Second
	keepaliveTime    = 30 * time.Second
	keepaliveTimeout = 10 * time.Second
	// window is how many bytes may be on their way from an etcd: the most that gRPC would choose.
	window = 16 << 20
)

// dial reaches an etcd elsewhere, and returns when it has answered.
func dial(ctx context.Context, c storagebackend.TransportConfig) (*kubernetes.Client, error) {
	config := clientv3.Config{
		Context: ctx, Endpoints: c.ServerList, DialTimeout: dialTimeout, DialKeepAliveTime: keepaliveTime, DialKeepAliveTimeout: keepaliveTimeout,
		Logger: zap.NewNop(), // what fails is told to who asked
		// With windows that do not change, gRPC does not send a ping with each answer to measure the line.
		DialOptions: []grpc.DialOption{grpc.WithStaticStreamWindowSize(window), grpc.WithStaticConnWindowSize(window)},
	}
	if _, untraced := c.TracerProvider.(noop.TracerProvider); !untraced {
		config.DialOptions = append(config.DialOptions, grpc.WithStatsHandler(otelgrpc.NewClientHandler(
			otelgrpc.WithPropagators(tracing.Propagators()), otelgrpc.WithTracerProvider(c.TracerProvider))))
	}
	if c.CertFile != "" || c.KeyFile != "" || c.TrustedCAFile != "" {
		tls, err := transport.TLSInfo{CertFile: c.CertFile, KeyFile: c.KeyFile, TrustedCAFile: c.TrustedCAFile}.ClientConfig()
		if err != nil {
			return nil, err
		}
		config.TLS = tls
	}
	if c.EgressLookup != nil {
		through, err := c.EgressLookup(egressselector.Etcd.AsNetworkContext())
		if err != nil {
			return nil, err
		}
		if through != nil {
			config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
				if strings.Contains(address, "//") {
					u, err := url.Parse(address)
					if err != nil {
						return nil, err
					}
					address = u.Host
				}
				return through(ctx, "tcp", address)
			}))
		}
	}
	client, err := kubernetes.New(config)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	if _, err := client.KV.Get(ctx, "/"); err != nil {
		_ = client.Close()
		return nil, fmt.Errorf("no answer: %w", err)
	}
	return client, nil
}
