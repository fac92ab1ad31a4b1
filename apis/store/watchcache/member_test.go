package watchcache

import (
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
)

// way is how a store is reached.
type way string

const (
	byCalls way = "embedded"
	byWire  way = "gRPC"
)

// member is an etcd of a test's own.
type member struct {
	config *embed.Config
	etcd   *embed.Etcd
	client *kubernetes.Client
}

func newMember(t testing.TB, by way) *member {
	t.Helper()
	dir, err := os.MkdirTemp("", "etcd") // short enough for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	c, socket := embed.NewConfig(), url.URL{Scheme: "unix", Path: filepath.Join(dir, "socket")}
	c.Dir, c.UnsafeNoFsync, c.TickMs, c.ElectionMs, c.EnableGRPCGateway = dir, true, 10, 50, false
	c.ListenClientUrls, c.ListenPeerUrls = []url.URL{socket}, []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	m := &member{config: c}
	m.start(t)
	t.Cleanup(func() { m.etcd.Close() })
	if by == byCalls {
		m.client = &kubernetes.Client{Client: v3client.New(m.etcd.Server)}
		m.client.Kubernetes = m.client
	} else {
		soon := grpc.ConnectParams{Backoff: backoff.Config{BaseDelay: 20 * time.Millisecond, Multiplier: 1, MaxDelay: time.Second}, MinConnectTimeout: time.Minute}
		m.client, err = kubernetes.New(clientv3.Config{Endpoints: []string{socket.String()}, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithConnectParams(soon)}})
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() { _ = m.client.Close() })
	recorder := storagetesting.NewKubernetesRecorder(m.client.Kubernetes)
	m.client.KV, m.client.Kubernetes = storagetesting.NewKVRecorder(m.client.KV, recorder), recorder
	return m
}

func (m *member) start(t testing.TB) {
	t.Helper()
	etcd, err := embed.StartEtcd(m.config)
	if err != nil {
		t.Fatal(err)
	}
	m.etcd = etcd
	select {
	case <-etcd.Server.ReadyNotify():
	case <-time.After(time.Minute):
		t.Fatal("etcd is not ready")
	}
}

// restart is for a member that is reached by wire. It returns when that answers again.
func (m *member) restart(t testing.TB) {
	t.Helper()
	m.etcd.Close()
	m.start(t)
	if _, err := m.client.KV.Get(t.Context(), "/"); err != nil {
		t.Fatal(err)
	}
}
