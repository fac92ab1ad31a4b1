package watchcache

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher/consistency"
)

// Storage reads a resource from the cache, and writes it to the store.
type Storage struct {
	// Interface is the store: it writes, and reads what the cache does not have.
	storage.Interface
	table *table
}

var _ storage.Interface = (*Storage)(nil)

// Storage begins to hold a resource that store keeps.
func (c *Cache) Storage(r Resource, store storage.Interface) *Storage {
	s := &Storage{Interface: store, table: c.add(r)}
	if consistency.PanicOnCacheInconsistency {
		c.tasks.Go(s.check)
	}
	return s
}

// Destroy ends all watches of the resource and forgets it.
func (s *Storage) Destroy() { s.table.cache.drop(s.table) }

// now is the table with everything that had been acknowledged when it was called, and the
// revision at which it is so.
func (s *Storage) now(ctx context.Context) (*state, uint64, error) {
	rev, err := s.GetCurrentResourceVersion(ctx)
	if err != nil {
		return nil, 0, err
	}
	return s.atLeast(ctx, rev)
}

// atLeast is the table when it has heard all until a revision, and the revision at which it is so.
func (s *Storage) atLeast(ctx context.Context, rev uint64) (*state, uint64, error) {
	t, err := s.table.state(ctx)
	if err == nil && t.rev < rev {
		if err = s.table.cache.reach(ctx, rev); err == nil {
			t, err = s.table.state(ctx)
		}
	}
	if err != nil {
		return nil, 0, err
	}
	// In this order: all until heard is in the state that is read after it.
	heard := s.table.cache.revision()
	if t, err = s.table.state(ctx); err != nil {
		return nil, 0, err
	}
	return t, max(heard, t.rev), nil
}

// GetCurrentResourceVersion implements storage.Interface.
func (s *Storage) GetCurrentResourceVersion(ctx context.Context) (uint64, error) {
	rev, err := s.table.cache.o.Revision(ctx)
	return uint64(rev), err
}

// Get implements storage.Interface. The object belongs to who asks.
func (s *Storage) Get(ctx context.Context, key string, o storage.GetOptions, out runtime.Object) error {
	wanted, err := s.Versioner().ParseResourceVersion(o.ResourceVersion)
	if err != nil {
		return err
	}
	prepared, err := storage.PrepareKey(s.table.resource.Prefix, key, false)
	if err != nil {
		return err
	}
	var t *state
	var rev uint64
	if o.ResourceVersion == "" {
		t, rev, err = s.now(ctx)
	} else {
		t, rev, err = s.atLeast(ctx, wanted)
	}
	if err != nil {
		return err
	}
	if t.broken > 0 {
		return s.Interface.Get(ctx, key, o, out)
	}
	if i := t.get(prepared); i != nil {
		reflect.ValueOf(out).Elem().Set(reflect.ValueOf(i.object.DeepCopyObject()).Elem())
		return nil
	}
	if o.IgnoreNotFound {
		return runtime.SetZeroValue(out)
	}
	return storage.NewKeyNotFoundError(prepared, int64(rev))
}

// cached is a copy of what the cache has under a key, nil if nothing: a writer begins with it,
// and asks the store if it turns out to be old.
func (s *Storage) cached(key string) runtime.Object {
	t := s.table.current.Load()
	prepared, err := storage.PrepareKey(s.table.resource.Prefix, key, false)
	if t == nil || err != nil {
		return nil
	}
	if i := t.get(prepared); i != nil {
		return i.object.DeepCopyObject()
	}
	return nil
}

// Delete implements storage.Interface.
func (s *Storage) Delete(ctx context.Context, key string, out runtime.Object, p *storage.Preconditions, validate storage.ValidateObjectFunc, _ runtime.Object, o storage.DeleteOptions) error {
	return s.Interface.Delete(ctx, key, out, p, validate, s.cached(key), o)
}

// GuaranteedUpdate implements storage.Interface.
func (s *Storage) GuaranteedUpdate(ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, p *storage.Preconditions, update storage.UpdateFunc, _ runtime.Object) error {
	return s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, p, update, s.cached(key))
}

// Stats implements storage.Interface.
func (s *Storage) Stats(ctx context.Context) (storage.Stats, error) {
	t, _, err := s.now(ctx)
	if err != nil {
		return storage.Stats{}, err
	}
	return t.stats(), nil
}

// EnableResourceSizeEstimation implements storage.Interface: sizes are known.
func (s *Storage) EnableResourceSizeEstimation(storage.KeysFunc) error { return nil }

// ReadinessCheck implements storage.Interface.
func (s *Storage) ReadinessCheck() error {
	if s.table.current.Load() == nil {
		return storage.ErrStorageNotReady
	}
	return nil
}

// Watch implements storage.Interface.
func (s *Storage) Watch(ctx context.Context, key string, o storage.ListOptions) (watch.Interface, error) {
	prepared, err := storage.PrepareKey(s.table.resource.Prefix, key, o.Recursive)
	if err != nil {
		return nil, err
	}
	from, err := s.Versioner().ParseResourceVersion(o.ResourceVersion)
	if err != nil {
		return nil, err
	}
	initial := o.SendInitialEvents != nil && *o.SendInitialEvents
	if o.SendInitialEvents != nil && o.ResourceVersion == "" {
		if from, err = s.GetCurrentResourceVersion(ctx); err != nil {
			return failed(ctx, err), nil
		}
	}
	t := s.table.current.Load()
	if initial {
		t, _, err = s.atLeast(ctx, from)
	} else if t == nil {
		t, err = s.table.state(ctx)
	}
	if err != nil {
		return failed(ctx, err), nil
	}
	if t.broken > 0 || sharded(o) {
		return s.Interface.Watch(ctx, key, o)
	}
	return s.table.watch(ctx, prepared, from, o), nil
}
