package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

const (
	listedPods    = 13000
	listsAlone    = 9
	listsTogether = 10
)

// reading is what one API server takes to be read.
type reading struct {
	list, together time.Duration
	grown          int64 // bytes of memory, by lists at once
}

// reads measures lists of all pods, and upstream's beside them
// where it has been built.
func reads(ctx context.Context, b *bench) ([]figure, error) {
	c, err := b.start(ctx, "--no-node")
	if err != nil {
		return nil, err
	}
	if err := fill(ctx, c); err != nil {
		return nil, err
	}
	profiled := b.profile(ctx, c, "reads", 5*time.Second)
	ours, err := read(ctx, c, c.Cmd.Process.Pid)
	if err != nil {
		return nil, err
	}
	if err := profiled(); err != nil {
		return nil, err
	}
	var theirs reading
	if b.hasUpstream() {
		b.close()
		u, err := b.startUpstream(ctx)
		if err != nil {
			return nil, fmt.Errorf("upstream: %w", err)
		}
		if err := fill(ctx, u.cluster); err != nil {
			return nil, fmt.Errorf("upstream: %w", err)
		}
		if theirs, err = read(ctx, u.cluster, u.api.Process.Pid); err != nil {
			return nil, fmt.Errorf("upstream: %w", err)
		}
	}
	return []figure{
		lasting(fmt.Sprintf("list of %d pods, p50", listedPods), "protobuf, over TLS, until the last byte", ours.list, theirs.list),
		lasting(fmt.Sprintf("%d such lists at once", listsTogether), fmt.Sprintf("memory grew by %d MB", ours.grown/1e6), ours.together, theirs.together),
	}, nil
}

// lasting is the row of a duration; theirs is upstream's, or 0.
func lasting(name, detail string, ours, theirs time.Duration) figure {
	ms := func(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
	if theirs > 0 {
		detail += "; " + ratio(ms(ours), ms(theirs), "ms")
	}
	return figure{name, "ms", "", ms(ours), detail}
}

// fill creates the pods, which nobody schedules.
func fill(ctx context.Context, c *cluster) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	if _, err := client.CoreV1().ServiceAccounts("default").Create(ctx, account, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	return createPods(ctx, client, listedPods, func(pod *corev1.Pod) { pod.Spec.SchedulerName = "none" })
}

// createPods creates pods p-1 to p-n, each changed if change is not nil, with many writers.
func createPods(ctx context.Context, client kubernetes.Interface, n int, change func(*corev1.Pod)) error {
	return each(n, func(i int) error {
		pod := benchPod(fmt.Sprintf("p-%d", i+1))
		if change != nil {
			change(pod)
		}
		_, err := client.CoreV1().Pods("default").Create(ctx, pod, metav1.CreateOptions{})
		return err
	})
}

// each does something for 0 to n-1, many at a time, until it fails, and returns an error.
func each(n int, do func(i int) error) error {
	var next atomic.Int64
	var all sync.WaitGroup
	errs := make([]error, podCreators)
	for w := range errs {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && errs[w] == nil; i = int(next.Add(1)) - 1 {
				errs[w] = do(i)
			}
		})
	}
	all.Wait()
	return cmp.Or(errs...)
}

// read measures the API server that is the process.
func read(ctx context.Context, c *cluster, pid int) (r reading, err error) {
	client, err := c.client()
	if err != nil {
		return r, err
	}
	list := func() error {
		text, err := client.CoreV1().RESTClient().Get().Resource("pods").Do(ctx).Raw()
		if err == nil && len(text) < listedPods*100 {
			err = fmt.Errorf("a list of %d pods has %d bytes", listedPods, len(text))
		}
		return err
	}
	var took []time.Duration
	for range listsAlone {
		begin := time.Now()
		if err := list(); err != nil {
			return r, err
		}
		took = append(took, time.Since(begin))
	}
	slices.Sort(took)
	r.list = took[len(took)/2]
	before, err := rssBytes(pid)
	if err != nil {
		return r, err
	}
	begin := time.Now()
	errs := make([]error, listsTogether)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { errs[i] = list() })
	}
	all.Wait()
	r.together = time.Since(begin)
	for _, err := range errs {
		if err != nil {
			return r, err
		}
	}
	after, err := rssBytes(pid)
	if err != nil {
		return r, err
	}
	r.grown = after - before
	return r, nil
}
