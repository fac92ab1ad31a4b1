package watchcache

import (
	"io"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	cachermetrics "k8s.io/apiserver/pkg/storage/cacher/metrics"
	"k8s.io/klog/v2"
)

// pageSize is how many keys are read at once.
const pageSize = 10000

// load fills a table, however long the store takes. What it reads is not older than the
// beginning of the feed, which brings all that comes after.
func (c *Cache) load(t *table) {
	begun := c.o.Clock.Now()
	for c.reach(c.ctx, 1) != nil {
		if c.ctx.Err() != nil {
			return
		}
	}
	for delay := retryLeast; c.ctx.Err() == nil; delay = min(2*delay, retryMost) {
		c.mu.Lock()
		generation := c.generation
		c.mu.Unlock()
		rev, changes, err := c.list(t)
		if err == nil && !t.fill(generation, rev, changes) {
			continue
		}
		if err == nil {
			cachermetrics.WatchCacheInitializations.WithLabelValues(t.resource.Group, t.resource.Resource).Inc()
			cachermetrics.WatchCacheInitializationDuration.WithLabelValues(t.resource.Group, t.resource.Resource).Observe(c.o.Clock.Since(begun).Seconds())
			return
		}
		if c.ctx.Err() == nil {
			klog.FromContext(c.ctx).Error(err, "Cannot read a resource from the store; trying again", "resource", t.resource.GroupResource)
			cachermetrics.WatchCacheInitializationErrors.WithLabelValues(t.resource.Group, t.resource.Resource).Inc()
		}
		c.sleep(delay)
	}
}

// list reads all of a resource at one revision: as a stream, which neither an etcd before 3.7 has
// nor one that is called in this process, or in pages.
func (c *Cache) list(t *table) (uint64, []change, error) {
	rev, all, err := c.stream(t)
	if status.Code(err) == codes.Unimplemented {
		return c.pages(t)
	}
	return rev, all, err
}

func (c *Cache) stream(t *table) (rev uint64, out []change, err error) {
	parts, err := c.o.Client.KV.GetStream(c.ctx, t.prefix(), clientv3.WithPrefix())
	if err != nil {
		return 0, nil, err
	}
	for part := range parts {
		if err := part.Err(); err != nil {
			return 0, nil, err
		}
		out, rev = c.decodeAll(out, t, part.Kvs), uint64(part.GetHeader().GetRevision()) // the last one says it
	}
	if rev == 0 {
		return 0, nil, io.ErrUnexpectedEOF
	}
	return rev, out, nil
}

// decodeAll appends what keys are.
func (c *Cache) decodeAll(out []change, t *table, kvs []*mvccpb.KeyValue) []change {
	n := len(out)
	out = append(out, make([]change, len(kvs))...)
	c.side(len(kvs), func(i int) { out[n+i] = t.decode(kvs[i], false) })
	return out
}

// pages reads one while the one before is decoded.
func (c *Cache) pages(t *table) (uint64, []change, error) {
	var o kubernetes.ListOptions
	o.Limit = pageSize
	page, err := c.o.Client.Kubernetes.List(c.ctx, t.prefix(), o)
	if err != nil {
		return 0, nil, err
	}
	o.Revision = page.Revision
	out := make([]change, 0, page.Count)
	for {
		more := int64(len(page.Kvs)) < page.Count && len(page.Kvs) > 0
		var next kubernetes.ListResponse
		var reading sync.WaitGroup
		if more {
			o.Continue = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
			reading.Go(func() { next, err = c.o.Client.Kubernetes.List(c.ctx, t.prefix(), o) })
		}
		out = c.decodeAll(out, t, page.Kvs)
		reading.Wait()
		if err != nil {
			return 0, nil, err
		}
		if !more {
			return uint64(o.Revision), out, nil
		}
		page = next
	}
}
