package watchcache

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	storagetesting "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
)

// transforming is a storage whose encryption a test changes.
type transforming struct {
	*rig
	now     atomic.Pointer[value.Transformer]
	failing atomic.Bool
}

func (s *transforming) TransformFromStorage(ctx context.Context, data []byte, c value.Context) ([]byte, bool, error) {
	if s.failing.Load() {
		return nil, false, errors.New("no key for it")
	}
	return (*s.now.Load()).TransformFromStorage(ctx, data, c)
}

func (s *transforming) TransformToStorage(ctx context.Context, data []byte, c value.Context) ([]byte, error) {
	return (*s.now.Load()).TransformToStorage(ctx, data, c)
}

// UpdatePrefixTransformer implements storagetesting.InterfaceWithPrefixTransformer.
func (s *transforming) UpdatePrefixTransformer(change storagetesting.PrefixTransformerModifier) func() {
	before := s.now.Swap(new(change(storagetesting.NewPrefixTransformer([]byte("test!"), false))))
	return func() { s.now.Store(before) }
}

// transformingSuite is the part of upstream's that needs one.
func transformingSuite(t *testing.T, by way) {
	for name, run := range map[string]func(context.Context, *testing.T, *transforming){
		"DeleteUnreadable": func(ctx context.Context, t *testing.T, s *transforming) {
			storagetesting.RunTestDeleteExpectedTransformOrDecodeError(ctx, t, s, s.failing.Store)
		},
		"DeleteUnreadableWithConflict": func(ctx context.Context, t *testing.T, s *transforming) {
			storagetesting.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError(ctx, t, s, s.failing.Store)
		},
		"DeleteUnreadableWithSuggestion": func(ctx context.Context, t *testing.T, s *transforming) {
			storagetesting.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError(ctx, t, s)
		},
		"GuaranteedUpdate": func(ctx context.Context, t *testing.T, s *transforming) {
			storagetesting.RunTestGuaranteedUpdate(ctx, t, s, func(context.Context, *testing.T, string) {})
		},
		"ListResourceVersionMatch": func(ctx context.Context, t *testing.T, s *transforming) {
			storagetesting.RunTestListResourceVersionMatch(ctx, t, s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := &transforming{}
			s.UpdatePrefixTransformer(func(p *storagetesting.PrefixTransformer) value.Transformer { return p })
			s.rig = by.rig(t, func(r *Resource) { r.Transformer = s })
			run(t.Context(), t, s)
		})
	}
}
