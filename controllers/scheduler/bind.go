package scheduler

import (
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"proa.dev/proa/controllers/scheduler/plugins"
)

// bindWriters is how many bindings are in flight at a time.
const bindWriters = 64

// bind tells the API where the pod goes, and takes the assumption back if it refuses.
func (s *Scheduler) bind(ctx context.Context, a *attempt) {
	pod := a.item.Pod.Object
	start := s.options.Clock.Now()
	err := s.assign(ctx, pod, a.node)
	now := s.options.Clock.Now()
	s.metrics.passed("Bind", a, err, now.Sub(start))
	if err == nil {
		s.mu.Lock()
		s.core.bindDone(a.item)
		s.mu.Unlock()
		klog.FromContext(ctx).V(2).Info("Successfully bound pod to node", "pod", klog.KObj(pod), "node", a.node)
		s.metrics.bound(a, now, now.Sub(start))
		s.recorders[pod.Spec.SchedulerName].Eventf(pod, nil, v1.EventTypeNormal, "Scheduled", "Binding",
			"Successfully assigned %v/%v to %v", pod.Namespace, pod.Name, a.node)
		return
	}
	s.notBound(ctx, a, start, err, fmt.Errorf("running Bind plugin %q: %w", "DefaultBinder", err))
}

// assign writes the binding, or has an extender do it.
func (s *Scheduler) assign(ctx context.Context, pod *v1.Pod, node string) error {
	for _, e := range s.options.Extenders {
		if e.Bind != "" && e.Concerns(pod) {
			return e.Assign(ctx, pod, node)
		}
	}
	return s.client.CoreV1().Pods(pod.Namespace).Bind(ctx, &v1.Binding{
		ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID},
		Target:     v1.ObjectReference{Kind: "Node", Name: node},
	}, metav1.CreateOptions{})
}

// notBound takes an assumption back and tells users why, unless the pod is gone.
func (s *Scheduler) notBound(ctx context.Context, a *attempt, start time.Time, err, told error) {
	pod, now, again := a.item.Pod.Object, s.options.Clock.Now(), false
	for _, r := range a.reserved {
		if plan, ok := r.(*plugins.DevicePlan); ok && ctx.Err() == nil {
			s.unreserve(ctx, pod, plan)
		}
	}
	s.change(func(c *core, _ time.Time) { again = c.bindFailed(now, a.item) })
	s.metrics.failed(a, now.Sub(start))
	if !again || ctx.Err() != nil || apierrors.IsNotFound(err) {
		klog.FromContext(ctx).V(1).Info("Pod could not be bound and is not tried again", "pod", klog.KObj(pod), "node", a.node, "err", err)
		return
	}
	klog.FromContext(ctx).Error(told, "Error scheduling pod; retrying", "pod", klog.KObj(pod), "node", a.node)
	s.reportUnscheduled(ctx, pod, v1.PodReasonSchedulerError, told.Error())
}
