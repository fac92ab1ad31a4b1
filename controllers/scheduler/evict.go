package scheduler

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"proa.dev/proa/controllers/scheduler/framework"
)

// evictionWriters is for how many pods others are evicted at a time.
const evictionWriters = 64

// evict has the victims of an attempt end, with the time that they have for it.
func (s *Scheduler) evict(ctx context.Context, a *attempt) {
	node := s.nominatedNode(a.item.Pod.UID) // once the last victim has gone, the pod may be there already
	var errs []error
	var failed []*framework.Pod
	for _, v := range a.victims {
		if err := s.evictOne(ctx, a.item.Pod.Object, node, v); err != nil && !apierrors.IsNotFound(err) {
			errs, failed = append(errs, err), append(failed, v)
		}
	}
	s.metrics.preempted(len(a.victims))
	if len(failed) == 0 || ctx.Err() != nil {
		return
	}
	klog.FromContext(ctx).Error(errors.Join(errs...), "Could not evict pods for one of higher priority; it will be tried again", "pod", klog.KObj(a.item.Pod.Object))
	s.change(func(c *core, now time.Time) { c.evictionFailed(now, a.item, failed) })
}

func (s *Scheduler) evictOne(ctx context.Context, pod *v1.Pod, node string, v *framework.Pod) error {
	if !v.Terminating {
		// KEP-3329: who looks at the pod learns why it ends.
		patch, err := json.Marshal(map[string]any{
			"metadata": map[string]any{"uid": v.UID},
			"status": map[string]any{"conditions": []v1.PodCondition{{
				Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler,
				Message:            pod.Spec.SchedulerName + ": preempting to accommodate a higher priority pod",
				LastTransitionTime: metav1.NewTime(s.options.Clock.Now()),
			}}},
		})
		if err != nil {
			return err
		}
		if _, err := s.client.CoreV1().Pods(v.Namespace).Patch(ctx, v.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status"); err != nil {
			return err
		}
	}
	if err := s.client.CoreV1().Pods(v.Namespace).Delete(ctx, v.Name, metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(v.UID))}); err != nil {
		return err
	}
	victim := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: v.Namespace, Name: v.Name, UID: v.UID}}
	klog.FromContext(ctx).V(2).Info("Preemptor Pod preempted victim Pod", "preemptor", klog.KObj(pod), "victim", klog.KObj(victim))
	s.recorders[pod.Spec.SchedulerName].Eventf(victim, pod, v1.EventTypeNormal, "Preempted", "Preempting", "Preempted by pod %v on node %v", pod.UID, node)
	return nil
}

// nominatedNode is where a pod waits for others to go; empty for nowhere.
func (s *Scheduler) nominatedNode(uid types.UID) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.core.nominated[uid]
}
