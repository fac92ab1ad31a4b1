package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"proa.dev/proa/test/harness"
)

// bench holds what the current measurement has started.
type bench struct {
	cleanups []func()
	// profiles is the directory for them; none are made if it is empty.
	profiles string
}

func (b *bench) close() {
	for i := len(b.cleanups) - 1; i >= 0; i-- {
		b.cleanups[i]()
	}
	b.cleanups = nil
}

// cluster is a running proa server on a machine of its own.
type cluster struct {
	*harness.Machine
	*harness.Process
	ready time.Duration // exec to the line "proa is ready"
	begun time.Time
}

// start runs `proa server` on a fresh machine and waits until it is ready.
func (b *bench) start(ctx context.Context, args ...string) (*cluster, error) {
	network, err := harness.NewNetwork(fmt.Sprintf("pb%d.%d", os.Getpid(), len(b.cleanups)), "10.98.0")
	if err != nil {
		return nil, err
	}
	b.cleanups = append(b.cleanups, func() { _ = network.Close() })
	m, err := network.NewMachine("bench")
	if err != nil {
		return nil, err
	}
	b.cleanups = append(b.cleanups, func() { _ = m.Close() })
	if err := m.AddImages(harness.Bin("images/webapp.tar"), harness.Bin("images/toolbox.tar")); err != nil {
		return nil, err
	}
	c := &cluster{Machine: m, begun: time.Now()}
	c.Process, err = harness.Start(m.Command(context.Background(), append(m.Proa(harness.Bin("proa"), "server", "--advertise-address", m.Address), args...)...))
	if err != nil {
		return nil, err
	}
	b.cleanups = append(b.cleanups, func() {
		_ = c.End(syscall.SIGTERM, time.Minute)
		if out, err := m.Command(context.Background(), harness.Bin("proa"), "reset", "--yes", "--data-dir", m.Data(), "--pod-logs-dir", filepath.Join(m.Dir, "pods")).CombinedOutput(); err != nil {
			fmt.Fprintf(os.Stderr, "bench: reset: %v\n%s", err, out)
		}
	})
	err = c.AwaitReady(ctx, 5*time.Minute)
	c.ready = time.Since(c.begun)
	return c, err
}

// stop tells proa to stop and returns how long it took.
func (c *cluster) stop() (time.Duration, error) {
	begin := time.Now()
	err := c.End(syscall.SIGTERM, time.Minute)
	return time.Since(begin), err
}

// config is the administrator's, dialing inside the namespace.
func (c *cluster) config() (*rest.Config, error) {
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(c.Data(), "admin.kubeconfig"))
	if err != nil {
		return nil, err
	}
	config.QPS = -1
	config.Dial = func(_ context.Context, _, address string) (net.Conn, error) { return c.Dial(address) }
	config.ContentType = "application/vnd.kubernetes.protobuf"
	config.AcceptContentTypes = "application/vnd.kubernetes.protobuf,application/json"
	return config, nil
}

func (c *cluster) client() (*kubernetes.Clientset, error) {
	config, err := c.config()
	if err != nil {
		return nil, err
	}
	return kubernetes.NewForConfig(config)
}
