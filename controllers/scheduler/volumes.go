package scheduler

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
)

const (
	// reservedWriters is for how many pods volumes and devices are waited for at a time: as many as
	// there are, or a provisioner that does nothing would hold up the others.
	reservedWriters = math.MaxInt32
	// firstLook is after how long somebody looks first whether something is done, and then less and
	// less often, but each lastLook.
	firstLook, lastLook = 50 * time.Millisecond, 2 * time.Second
)

// bindReserved binds a pod once what was set aside for it is its own.
func (s *Scheduler) bindReserved(ctx context.Context, a *attempt) {
	start := s.options.Clock.Now()
	for _, r := range a.reserved {
		var err error
		name := ""
		switch plan := r.(type) {
		case *plugins.VolumePlan:
			name, err = plugins.VolumeBinding{}.Name(), s.obtain(ctx, a, plan)
		case *plugins.DevicePlan:
			name, err = plugins.DynamicResources{}.Name(), s.allocate(ctx, a, plan)
		}
		if err != nil {
			s.metrics.passed("PreBind", a, err, s.options.Clock.Since(start))
			s.notBound(ctx, a, start, err, fmt.Errorf("running PreBind plugin %q: %w", name, err))
			return
		}
	}
	s.metrics.passed("PreBind", a, nil, s.options.Clock.Since(start))
	s.bind(ctx, a)
}

// obtain writes a plan and waits until controllers and provisioners have carried it out.
func (s *Scheduler) obtain(ctx context.Context, a *attempt, plan *plugins.VolumePlan) error {
	written := *plan
	written.Bindings = append([]plugins.Binding(nil), plan.Bindings...)
	for i := range written.Bindings {
		v, err := s.client.CoreV1().PersistentVolumes().Update(ctx, written.Bindings[i].Volume, metav1.UpdateOptions{})
		if err != nil {
			return err
		}
		written.Bindings[i].Volume = v
	}
	written.Provisions = nil
	for _, claim := range plan.Provisions {
		c, err := s.client.CoreV1().PersistentVolumeClaims(claim.Namespace).Update(ctx, claim, metav1.UpdateOptions{})
		if err != nil {
			return err
		}
		written.Provisions = append(written.Provisions, c)
	}
	if err := s.await(ctx, a, plan.Timeout, written.Done); err != nil {
		return fmt.Errorf("binding volumes: %w", err)
	}
	return nil
}

// await looks until something is done that others do for a pod. An error says that it will not be.
func (s *Scheduler) await(ctx context.Context, a *attempt, timeout time.Duration, done func(*framework.Cluster) (bool, error)) error {
	clock := s.options.Clock
	for begin, pause := clock.Now(), firstLook; ; pause = min(pause*5/4, lastLook) {
		s.mu.Lock()
		wanted := s.core.assumed[a.item.Pod.UID] == a.item
		finished, err := done(s.core.cluster)
		s.mu.Unlock()
		switch {
		case err != nil:
			return err
		case finished:
			return nil
		case !wanted:
			return errors.New("pod does not exist any more")
		case clock.Since(begin) > timeout:
			return context.DeadlineExceeded
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-clock.After(pause):
		}
	}
}
