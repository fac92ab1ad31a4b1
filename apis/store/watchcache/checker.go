package watchcache

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apiserver/pkg/storage/cacher/consistency"
)

// checkEvery is short enough for a test; upstream's period is five minutes.
const checkEvery = 5 * time.Second

// check has upstream's checker compare all of the resource with the store, again and again, and
// ends the process if they differ. It is for tests, which ask for it as they do upstream: with
// KUBE_WATCHCACHE_CONSISTENCY_CHECKER.
func (s *Storage) check() {
	c := s.table.cache
	for c.sleep(checkEvery); c.ctx.Err() == nil; c.sleep(checkEvery) {
		differs := s.differs(c.ctx)
		if !slices.Contains(c.routes.Load().tables(), s.table) {
			return // it hears nothing any more
		}
		if differs != nil {
			panic(differs)
		}
	}
}

// differs says how; nil also if the store cannot be asked.
func (s *Storage) differs(ctx context.Context) error {
	r := s.table.resource
	d, err := consistency.NewChecker(r.Prefix, r.GroupResource, r.NewList, checked{s}, s.Interface).CalculateDigests(ctx)
	if err != nil || d.DiffDetail == nil {
		return nil
	}
	return fmt.Errorf("%s at revision %s: the watch cache has %+v where the store has %+v", r.GroupResource, d.ResourceVersion, d.DiffDetail.CacheItem, d.DiffDetail.EtcdItem)
}

type checked struct{ *Storage }

func (c checked) Ready() bool       { return c.ReadinessCheck() == nil }
func (checked) MarkConsistent(bool) {}
