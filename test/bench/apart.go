package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes"

	"proa.dev/proa/test/harness"
)

// apart measures the scheduler, the API server and etcd as processes of their own, with nodes
// that only renew their Leases, and upstream's three beside them.
func apart(ctx context.Context, b *bench) ([]figure, error) {
	ours, err := b.links("etcd", "kube-apiserver", "kube-scheduler")
	if err != nil {
		return nil, err
	}
	rate, detail, err := b.rateApart(ctx, ours, "apart")
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(harness.Bin("tools/kube-scheduler")); err == nil && b.hasUpstream() {
		b.close()
		theirs, cost, err := b.rateApart(ctx, harness.Bin("tools"), "apart-upstream")
		if err != nil {
			return nil, fmt.Errorf("upstream: %w", err)
		}
		detail += "; " + ratio(rate, theirs, "/s") + ", " + cost
	}
	return []figure{{fmt.Sprintf("%d pods on %d nodes, components apart", benchPods, benchNodes), "/s", "", rate, detail}}, nil
}

// links is a directory in which proa has these names.
func (b *bench) links(names ...string) (string, error) {
	dir, err := os.MkdirTemp("", "proa-bench-")
	if err != nil {
		return "", err
	}
	b.cleanups = append(b.cleanups, func() { _ = os.RemoveAll(dir) })
	for _, name := range names {
		if err := os.Symlink(harness.Bin("proa"), filepath.Join(dir, name)); err != nil {
			return "", err
		}
	}
	return dir, nil
}

// rateApart is pods bound per second by the programs of a directory, creation included, and
// what a pod costs each of them.
func (b *bench) rateApart(ctx context.Context, programs, profile string) (rate float64, cost string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	u, err := b.startApart(ctx, programs)
	if err != nil {
		return 0, "", err
	}
	client, err := u.cluster.client()
	if err != nil {
		return 0, "", err
	}
	var alive sync.WaitGroup
	defer alive.Wait()
	defer cancel()
	if err := fakeNodes(ctx, client, benchNodes, &alive); err != nil {
		return 0, "", fmt.Errorf("nodes: %w", err)
	}
	scheduler, err := u.scheduler(programs)
	if err != nil {
		return 0, "", err
	}
	b.cleanups = append(b.cleanups, func() { _ = scheduler.End(syscall.SIGKILL, time.Minute) })
	if _, err := client.CoreV1().ServiceAccounts("default").Create(ctx, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, metav1.CreateOptions{}); err != nil {
		return 0, "", err
	}
	bound := func() (bool, error) {
		l, err := client.CoreV1().Pods("default").List(ctx, metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("spec.nodeName", "").String(), Limit: 1})
		return err == nil && len(l.Items) == 0, err
	}
	if _, err := client.CoreV1().Pods("default").Create(ctx, benchPod("warm"), metav1.CreateOptions{}); err != nil {
		return 0, "", err
	}
	if err := until(ctx, time.Minute, bound); err != nil {
		return 0, "", fmt.Errorf("the first pod: %w", err)
	}
	profiled := b.profile(ctx, u.cluster, profile, 8*time.Second)
	pids := []int{u.api.Process.Pid, u.etcd.Process.Pid, scheduler.Cmd.Process.Pid, os.Getpid()}
	before := make([]time.Duration, len(pids))
	for i, pid := range pids {
		if before[i], err = cpuTime(pid); err != nil {
			return 0, "", err
		}
	}
	begin := time.Now()
	if err := createPods(ctx, client, benchPods, func(pod *corev1.Pod) {
		pod.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("100Mi")}
	}); err != nil {
		return 0, "", err
	}
	if err := until(ctx, 5*time.Minute, bound); err != nil {
		return 0, "", fmt.Errorf("binding: %w", err)
	}
	rate = benchPods / time.Since(begin).Seconds()
	var spent []any
	for i, pid := range pids {
		after, err := cpuTime(pid)
		if err != nil {
			return 0, "", err
		}
		spent = append(spent, (after-before[i]).Seconds()*1000/benchPods)
	}
	return rate, fmt.Sprintf("ms of CPU for a pod: API server %.2f, etcd %.2f, scheduler %.2f, clients %.2f", spent...), profiled()
}

// scheduler starts the one of a directory of programs. It may write as much as it likes.
func (u *upstream) scheduler(programs string) (*harness.Process, error) {
	return harness.Start(u.cluster.Command(context.Background(), filepath.Join(programs, "kube-scheduler"), "--kubeconfig", filepath.Join(u.cluster.Data(), "admin.kubeconfig"),
		"--leader-elect=false", "--kube-api-qps", "100000", "--kube-api-burst", "100000", "--kube-api-content-type", "application/vnd.kubernetes.protobuf",
		"--authentication-skip-lookup", "--authorization-always-allow-paths", "/debug/pprof/*"))
}

// leaseEvery is how often a node renews its Lease, as an agent does.
const leaseEvery = 10 * time.Second

// fakeNodes makes Nodes that are ready and renew their Leases until ctx ends.
func fakeNodes(ctx context.Context, client kubernetes.Interface, count int, alive *sync.WaitGroup) error {
	leases := make([]*coordinationv1.Lease, count)
	const workers = 20
	if err := each(count, func(i int) (err error) {
		leases[i], err = fakeNode(ctx, client, fmt.Sprintf("node-%d", i))
		return err
	}); err != nil {
		return err
	}
	for w := range workers {
		alive.Go(func() {
			ticker := time.NewTicker(leaseEvery * workers / time.Duration(count))
			defer ticker.Stop()
			for i := w; ; i = (i + workers) % count {
				select {
				case <-ctx.Done():
					return
				case <-ticker.C:
				}
				leases[i].Spec.RenewTime = &metav1.MicroTime{Time: time.Now()}
				if l, err := client.CoordinationV1().Leases(corev1.NamespaceNodeLease).Update(ctx, leases[i], metav1.UpdateOptions{}); err == nil {
					leases[i] = l
				}
			}
		})
	}
	return nil
}

func fakeNode(ctx context.Context, client kubernetes.Interface, name string) (*coordinationv1.Lease, error) {
	room := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("32"), corev1.ResourceMemory: resource.MustParse("256Gi"), corev1.ResourcePods: resource.MustParse("110")}
	node, err := client.CoreV1().Nodes().Create(ctx, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}},
		Status: corev1.NodeStatus{Capacity: room, Allocatable: room, Conditions: []corev1.NodeCondition{
			{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady"},
		}},
	}, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	node.Spec.Taints = nil // admission takes each new node for not ready, and no controller looks again
	if _, err := client.CoreV1().Nodes().Update(ctx, node, metav1.UpdateOptions{}); err != nil {
		return nil, err
	}
	return client.CoordinationV1().Leases(corev1.NamespaceNodeLease).Create(ctx, &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: coordinationv1.LeaseSpec{HolderIdentity: &name},
	}, metav1.CreateOptions{})
}
