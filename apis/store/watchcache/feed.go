package watchcache

import (
	"context"
	"errors"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/storage"
	etcdmetrics "k8s.io/apiserver/pkg/storage/etcd3/metrics"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/klog/v2"
)

const (
	// together is how many values are decoded one after the other rather than side by side.
	together = 32
	// retryLeast and retryMost are the pauses before the store is asked again.
	retryLeast, retryMost = 20 * time.Millisecond, time.Second
)

// compactKey is where API servers note until when one of them has the store forget what was
// (k8s.io/apiserver/pkg/storage/etcd3/compact.go).
const compactKey = "compact_rev_key"

// errForgotten says that the store does not have the revisions any more that the feed would
// go on with.
var errForgotten = errors.New("the store has forgotten the revisions since the last one heard of")

// follow is the feed: it brings what happens in the store to the tables, until Close. Where
// it cannot go on from where it was, the tables are loaded anew.
func (c *Cache) follow() {
	log := klog.FromContext(c.ctx).WithName("watchcache")
	for delay := retryLeast; c.ctx.Err() == nil; delay = min(2*delay, retryMost) {
		begun := c.o.Clock.Now()
		err := c.listen()
		if c.ctx.Err() != nil {
			return
		}
		log.Info("The watch of the store ended; beginning another one", "err", err)
		if errors.Is(err, errForgotten) {
			c.rev.Store(0)
		}
		if c.o.Clock.Since(begun) > retryMost {
			delay = retryLeast
		}
		c.sleep(delay)
	}
}

func (c *Cache) sleep(d time.Duration) {
	t := c.o.Clock.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C():
	case <-c.ctx.Done():
	}
}

// listen follows the store from the last revision that the tables have, or from now.
func (c *Cache) listen() error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(c.ctx))
	defer cancel()
	from := c.rev.Load()
	if from == 0 {
		rev, err := c.o.Revision(ctx)
		if err != nil {
			return err
		}
		from = uint64(rev)
		c.mu.Lock()
		c.generation++
		generation, all := c.generation, c.routes.Load().tables()
		c.mu.Unlock()
		for _, t := range all {
			if t.reload(generation) {
				c.tasks.Go(func() { c.load(t) })
			}
		}
		c.advance(from)
	}
	for r := range c.o.Client.Watch(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithRev(int64(from)+1)) {
		if r.CompactRevision != 0 {
			return errForgotten
		}
		if err := r.Err(); err != nil {
			return err
		}
		c.take(r.Events)
	}
	return errors.New("closed")
}

// take applies events, revision by revision.
func (c *Cache) take(events []*clientv3.Event) {
	for _, e := range events {
		if string(e.Kv.Key) == compactKey {
			if rev, err := strconv.ParseUint(string(e.Kv.Value), 10, 64); err == nil {
				c.compacted.Store(rev)
			}
		}
	}
	to := c.routes.Load()
	decoded := make([][]change, len(events)) // for each event, for each of its tables
	c.side(len(events), func(i int) {
		for _, t := range to.of(events[i].Kv.Key) {
			decoded[i] = append(decoded[i], t.decode(events[i].Kv, events[i].Type == mvccpb.Event_DELETE))
		}
	})
	for i := 0; i < len(events); {
		rev, n := events[i].Kv.ModRevision, 1
		for i+n < len(events) && events[i+n].Kv.ModRevision == rev {
			n++
		}
		changes, order := map[*table][]change{}, []*table(nil)
		for j := i; j < i+n; j++ {
			for k, t := range to.of(events[j].Kv.Key) {
				if changes[t] == nil {
					order = append(order, t)
				}
				changes[t] = append(changes[t], decoded[j][k])
			}
		}
		for _, t := range order {
			t.apply(revision{uint64(rev), changes[t]})
		}
		c.advance(uint64(rev))
		i += n
	}
}

// side does n things, side by side if they are many.
func (c *Cache) side(n int, do func(i int)) {
	if n <= together {
		for i := range n {
			do(i)
		}
		return
	}
	var next atomic.Int64
	var all sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), n/together+1) {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	all.Wait()
}

// decode is what a key has become.
func (t *table) decode(kv *mvccpb.KeyValue, deleted bool) change {
	c := change{key: t.strip(kv.Key)}
	if deleted {
		return c
	}
	i := &item{key: c.key, rev: uint64(kv.ModRevision), size: int64(len(kv.Value)), object: t.resource.New()}
	data, _, err := t.resource.Transformer.TransformFromStorage(t.cache.ctx, kv.Value, value.DefaultContext(kv.Key))
	if err == nil {
		i.object, _, err = t.resource.Codec.Decode(data, nil, i.object)
	}
	if err == nil {
		err = (storage.APIObjectVersioner{}).UpdateObject(i.object, i.rev)
	}
	if err == nil {
		t.fieldSets.share(i.object)
	}
	if err != nil {
		klog.FromContext(t.cache.ctx).Error(err, "An object of the store cannot be read", "key", string(kv.Key))
		etcdmetrics.RecordDecodeError(t.resource.GroupResource)
		c.unreadable = true
		return c
	}
	c.item = i
	return c
}
