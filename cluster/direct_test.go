package cluster_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"proa.dev/proa/apiclient"
	"proa.dev/proa/cluster"
	"proa.dev/proa/cluster/clustertest"
)

// ways are a user's clients: one that makes requests, and one whose hot writes make none.
func ways(t testing.TB, c *clustertest.Cluster, name string) (wire, direct kubernetes.Interface) {
	config, err := c.API().LocalConfig(name)
	if err != nil {
		t.Fatal(err)
	}
	config = apiclient.Unlimited(config)
	config.UserAgent = "tester"
	config.AcceptContentTypes += ";q=0.9" // no plain request: it is for the library's handlers
	if wire, err = kubernetes.NewForConfig(config); err != nil {
		t.Fatal(err)
	}
	return wire, apiclient.Direct(wire, c.API().LocalWriter(name, "tester"))
}

// step is one write; the namespace is where it happens.
type step struct {
	user, what string
	do         func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error)
}

func steps() []step {
	at := metav1.NewMicroTime(time.Date(2030, 1, 2, 3, 4, 5, 6789, time.UTC))
	lease := func(name string) *coordinationv1.Lease {
		return &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: coordinationv1.LeaseSpec{HolderIdentity: new("a"), RenewTime: &at}}
	}
	pod := func(ctx context.Context, c kubernetes.Interface, namespace string) *v1.Pod {
		p, err := c.CoreV1().Pods(namespace).Get(ctx, "pod", metav1.GetOptions{})
		if err != nil {
			p = &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "pod", Namespace: namespace}}
		}
		return p
	}
	bind := func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
		return nil, c.CoreV1().Pods(namespace).Bind(ctx, &v1.Binding{
			ObjectMeta: metav1.ObjectMeta{Name: "pod", Namespace: namespace}, Target: v1.ObjectReference{Kind: "Node", Name: "there"},
		}, metav1.CreateOptions{})
	}
	remove := func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
		return nil, c.CoreV1().Pods(namespace).Delete(ctx, "pod", metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
	}
	status := func(change func(*v1.Pod)) func(context.Context, kubernetes.Interface, string) (any, error) {
		return func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			p := pod(ctx, c, namespace)
			change(p)
			return c.CoreV1().Pods(namespace).UpdateStatus(ctx, p, metav1.UpdateOptions{})
		}
	}
	return []step{
		{user.KubeScheduler, "bind a pod", bind},
		{user.KubeScheduler, "bind it again", bind},
		{user.KubeScheduler, "bind in no namespace", func(ctx context.Context, c kubernetes.Interface, _ string) (any, error) {
			return bind(ctx, c, "missing")
		}},
		{user.KubeScheduler, "an event", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.EventsV1().Events(namespace).Create(ctx, &eventsv1.Event{
				ObjectMeta: metav1.ObjectMeta{Name: "new", Namespace: namespace}, EventTime: at, ReportingController: "default-scheduler", ReportingInstance: "x",
				Action: "Binding", Reason: "Scheduled", Type: "Normal", Note: "text", Regarding: v1.ObjectReference{Kind: "Pod", Namespace: namespace, Name: "pod"},
			}, metav1.CreateOptions{})
		}},
		{user.KubeScheduler, "an event that is wrong", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.EventsV1().Events(namespace).Create(ctx, &eventsv1.Event{ObjectMeta: metav1.ObjectMeta{Name: "wrong", Namespace: namespace}}, metav1.CreateOptions{})
		}},
		{user.KubeScheduler, "a lease", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Create(ctx, lease("other"), metav1.CreateOptions{})
		}},
		{cluster.DNSUser, "what is forbidden", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Create(ctx, lease("other"), metav1.CreateOptions{})
		}},
		{cluster.OwnerUser, "a core event", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoreV1().Events("").CreateWithEventNamespaceWithContext(ctx, &v1.Event{
				ObjectMeta: metav1.ObjectMeta{GenerateName: "old.", Namespace: namespace}, InvolvedObject: v1.ObjectReference{Kind: "Pod", Namespace: namespace, Name: "pod"}, Reason: "Some", Type: "Normal",
			})
		}},
		{cluster.OwnerUser, "a pod's status", status(func(p *v1.Pod) {
			p.Status.Phase, p.Status.StartTime = v1.PodRunning, &metav1.Time{Time: at.Time}
			p.Status.Conditions = append(p.Status.Conditions, v1.PodCondition{Type: v1.PodReady, Status: v1.ConditionTrue, LastTransitionTime: metav1.Time{Time: at.Time}})
		})},
		{cluster.OwnerUser, "the same again", status(func(p *v1.Pod) {})},
		{cluster.OwnerUser, "an old status", status(func(p *v1.Pod) { p.ResourceVersion, p.Status.Phase = "1", v1.PodFailed })},
		{cluster.OwnerUser, "a status that is wrong", status(func(p *v1.Pod) { p.Status.PodIPs = []v1.PodIP{{IP: "x"}} })},
		{cluster.OwnerUser, "a new lease", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Create(ctx, lease("one"), metav1.CreateOptions{})
		}},
		{cluster.OwnerUser, "a lease that is there", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Create(ctx, lease("one"), metav1.CreateOptions{})
		}},
		{cluster.OwnerUser, "update it, in another's name", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			l := lease("one")
			l.Spec.HolderIdentity = new("b")
			return c.CoordinationV1().Leases(namespace).Update(ctx, l, metav1.UpdateOptions{FieldManager: "other"})
		}},
		{cluster.OwnerUser, "update what is not there", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Update(ctx, lease("two"), metav1.UpdateOptions{})
		}},
		{cluster.OwnerUser, "a try", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Create(ctx, lease("three"), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		}},
		{cluster.OwnerUser, "a try that is none", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoordinationV1().Leases(namespace).Create(ctx, lease("five"), metav1.CreateOptions{DryRun: []string{"Some"}})
		}},
		{cluster.OwnerUser, "a lease of another namespace", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			l := lease("four")
			l.Namespace = "default"
			return c.CoordinationV1().Leases(namespace).Create(ctx, l, metav1.CreateOptions{})
		}},
		{cluster.OwnerUser, "a node", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			return c.CoreV1().Nodes().Create(ctx, &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-" + namespace}}, metav1.CreateOptions{})
		}},
		{cluster.OwnerUser, "its status", func(ctx context.Context, c kubernetes.Interface, namespace string) (any, error) {
			n := &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-" + namespace}, Status: v1.NodeStatus{Phase: v1.NodeRunning}}
			n, err := c.CoreV1().Nodes().UpdateStatus(ctx, n, metav1.UpdateOptions{})
			if err != nil {
				return nil, err
			}
			return n.Status, nil // controllers are at the rest
		}},
		{cluster.OwnerUser, "delete the pod", remove},
		{cluster.OwnerUser, "delete it again", remove},
	}
}

// TestDirectWrites does the same writes in one namespace with requests and in another without:
// objects, managed fields, statuses and errors are equal.
func TestDirectWrites(t *testing.T) {
	c := clustertest.Start(t)
	owner, _ := ways(t, c, cluster.OwnerUser)
	for _, namespace := range []string{"one", "two"} {
		if _, err := owner.CoreV1().Namespaces().Create(t.Context(), &v1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		// The account without which there are no pods.
		if _, err := owner.CoreV1().ServiceAccounts(namespace).Create(t.Context(), &v1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			t.Fatal(err)
		}
		pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "pod"}, Spec: v1.PodSpec{SchedulerName: "none", Containers: []v1.Container{{Name: "c", Image: "i"}}}}
		if _, err := owner.CoreV1().Pods(namespace).Create(t.Context(), pod, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range steps() {
		wire, direct := ways(t, c, s.user)
		want := told(s.do(t.Context(), wire, "one"))
		if got := told(s.do(t.Context(), direct, "two")); got != want {
			t.Errorf("%s: %s\nwith requests:    %s\nwithout requests: %s", s.user, s.what, want, got)
		}
	}
}

// told is an outcome without what differs from one write to the next.
func told(o any, err error) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		o = status.Status()
	} else if err != nil {
		return fmt.Sprintf("%T %v", err, err)
	}
	text, err := json.Marshal(o)
	if err != nil {
		return err.Error()
	}
	out := regexp.MustCompile(`"(uid|resourceVersion|creationTimestamp|time)":"[^"]*"`).ReplaceAllString(string(text), `"$1":""`)
	out = regexp.MustCompile(`(kube-api-access-|old\.)[a-z0-9]+`).ReplaceAllString(out, "$1")
	return regexp.MustCompile(`\b(one|two)\b`).ReplaceAllString(out, "N")
}

// BenchmarkLease renews a lease with requests and without.
func BenchmarkLease(b *testing.B) {
	c := clustertest.Start(b)
	wire, direct := ways(b, c, cluster.OwnerUser)
	for name, client := range map[string]kubernetes.Interface{"wire": wire, "direct": direct} {
		leases := client.CoordinationV1().Leases("kube-node-lease")
		lease, err := leases.Create(b.Context(), &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: name}}, metav1.CreateOptions{})
		if err != nil {
			b.Fatal(err)
		}
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				lease.Spec.RenewTime = &metav1.MicroTime{Time: time.Now()}
				if lease, err = leases.Update(b.Context(), lease, metav1.UpdateOptions{}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkList reads ten thousand pods, as bytes.
func BenchmarkList(b *testing.B) {
	c := clustertest.Start(b)
	_, direct := ways(b, c, cluster.OwnerUser)
	w := c.API().LocalWriter(cluster.OwnerUser, "tester")
	if _, err := direct.CoreV1().ServiceAccounts("default").Create(b.Context(), &v1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		b.Fatal(err)
	}
	target := apiclient.Target{GroupVersionResource: v1.SchemeGroupVersion.WithResource("pods"), Namespace: "default"}
	for i := range 10000 {
		pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("pod-", i)}, Spec: v1.PodSpec{SchedulerName: "none", Containers: []v1.Container{{Name: "c", Image: "i"}}}}
		if _, err := w.Create(b.Context(), target, pod, metav1.CreateOptions{}); err != nil {
			b.Fatal(err)
		}
	}
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
	if err != nil {
		b.Fatal(err)
	}
	wire, err := kubernetes.NewForConfig(apiclient.Unlimited(config))
	if err != nil {
		b.Fatal(err)
	}
	b.Run("bytes", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			data, err := wire.CoreV1().RESTClient().Get().Resource("pods").Param("resourceVersion", "0").Do(b.Context()).Raw()
			if err != nil {
				b.Fatal(err)
			}
			b.SetBytes(int64(len(data)))
		}
	})
	b.Run("objects", func(b *testing.B) {
		for b.Loop() {
			if _, err := wire.CoreV1().Pods("").List(b.Context(), metav1.ListOptions{ResourceVersion: "0"}); err != nil {
				b.Fatal(err)
			}
		}
	})
}
