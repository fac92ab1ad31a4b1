package watchcache

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"
)

// line is a connection to the store that can be cut.
type line struct {
	clientv3.Watcher

	mu   sync.Mutex
	cut  bool
	open map[int]context.CancelFunc
	n    int
}

// Watch implements clientv3.Watcher.
func (l *line) Watch(ctx context.Context, key string, o ...clientv3.OpOption) clientv3.WatchChan {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		none := make(chan clientv3.WatchResponse)
		close(none)
		return none
	}
	ctx, cancel := context.WithCancel(ctx)
	if l.open == nil {
		l.open = map[int]context.CancelFunc{}
	}
	l.n++
	l.open[l.n] = cancel
	return l.Watcher.Watch(ctx, key, o...)
}

// set cuts the line, or mends it.
func (l *line) set(cut bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = cut
	if cut {
		for _, cancel := range l.open {
			cancel()
		}
		clear(l.open)
	}
}

// pod is what the model knows of one: its node, and whether it has the label that half of the
// watches select by.
type pod struct {
	node   string
	marked bool
}

// written is one write of the model, of which there is one at each revision.
type written struct {
	rev         uint64
	key         string
	before, now *pod
}

// model is all that was written, in order.
type model []written

func (m model) at(rev uint64) map[string]pod {
	out := map[string]pod{}
	for _, w := range m {
		if w.rev > rev {
			break
		}
		if w.now != nil {
			out[w.key] = *w.now
		} else {
			delete(out, w.key)
		}
	}
	return out
}

// after is what a watch says that began after a revision.
func (m model) after(rev uint64, marked bool) (out []string) {
	sees := func(p *pod) bool { return p != nil && (!marked || p.marked) }
	for _, w := range m {
		switch {
		case w.rev <= rev:
		case sees(w.before) && sees(w.now):
			out = append(out, fmt.Sprintf("%d MODIFIED %s %s", w.rev, w.key, w.now.node))
		case sees(w.now):
			out = append(out, fmt.Sprintf("%d ADDED %s %s", w.rev, w.key, w.now.node))
		case sees(w.before):
			out = append(out, fmt.Sprintf("%d DELETED %s %s", w.rev, w.key, w.before.node))
		}
	}
	return out
}

// following is a watch of the cache, and what it has said.
type following struct {
	from   uint64
	marked bool
	done   chan struct{}
	said   []string
}

// world is the model beside the cache.
type world struct {
	*rig
	t         *testing.T
	random    *rand.Rand
	model     model
	forgotten uint64 // until there
	watches   []*following
}

func (w *world) last() uint64 { return w.model[len(w.model)-1].rev }

func revisionOf(t *testing.T, o runtime.Object) uint64 {
	t.Helper()
	rev, err := (storage.APIObjectVersioner{}).ObjectResourceVersion(o)
	if err != nil {
		t.Fatal(err)
	}
	return rev
}

func (w *world) write() {
	key := fmt.Sprintf("%d/%d", w.random.IntN(3), w.random.IntN(8))
	var before *pod
	if len(w.model) > 0 {
		if p, ok := w.model.at(w.last())[key]; ok {
			before = &p
		}
	}
	namespace, name, _ := strings.Cut(key, "/")
	out := &example.Pod{}
	if before != nil && w.random.IntN(3) == 0 {
		if err := w.Delete(w.t.Context(), "/pods/"+key, out, nil, storage.ValidateAllObjectFunc, nil, storage.DeleteOptions{}); err != nil {
			w.t.Fatal(err)
		}
		w.model = append(w.model, written{revisionOf(w.t, out), key, before, nil})
		return
	}
	now := &pod{fmt.Sprint(len(w.model)), w.random.IntN(2) == 0}
	err := w.GuaranteedUpdate(w.t.Context(), "/pods/"+key, out, true, nil, storage.SimpleUpdate(func(o runtime.Object) (runtime.Object, error) {
		p := o.(*example.Pod)
		p.Namespace, p.Name, p.Spec.NodeName, p.Labels = namespace, name, now.node, nil
		if now.marked {
			p.Labels = map[string]string{"marked": "yes"}
		}
		return p, nil
	}), nil)
	if err != nil {
		w.t.Fatal(err)
	}
	w.model = append(w.model, written{revisionOf(w.t, out), key, before, now})
}

// past is a revision that has been, perhaps a forgotten one.
func (w *world) past() uint64 { return w.model[w.random.IntN(len(w.model))].rev }

func (w *world) watch(from uint64) {
	f := &following{from: from, marked: w.random.IntN(2) == 0, done: make(chan struct{})}
	p := storage.Everything
	if f.marked {
		p.Label = labels.SelectorFromSet(labels.Set{"marked": "yes"})
	}
	p.GetAttrs = attributes
	stream, err := w.Watch(w.t.Context(), "/pods/", storage.ListOptions{ResourceVersion: fmt.Sprint(f.from), Predicate: p, Recursive: true})
	if err != nil {
		w.t.Fatal(err)
	}
	w.watches = append(w.watches, f)
	go func() {
		defer close(f.done)
		for e := range stream.ResultChan() {
			if e.Type == watch.Error {
				return
			}
			o := e.Object.(*shared).object.(*example.Pod)
			f.said = append(f.said, fmt.Sprintf("%s %s %s/%s %s", o.ResourceVersion, e.Type, o.Namespace, o.Name, o.Spec.NodeName))
			if o.Name == "end" {
				stream.Stop()
			}
		}
	}()
}

func (w *world) list(rev uint64) {
	var list example.PodList
	o := storage.ListOptions{Predicate: storage.Everything, Recursive: true}
	if rev != 0 {
		o.ResourceVersion, o.ResourceVersionMatch = fmt.Sprint(rev), "Exact"
	}
	err := w.GetList(w.t.Context(), "/pods/", o, &list)
	if apierrors.IsResourceExpired(err) && rev != 0 && rev < w.forgotten {
		return
	}
	if err != nil {
		w.t.Fatalf("list at %d, forgotten until %d: %v", rev, w.forgotten, err)
	}
	got := map[string]pod{}
	for _, p := range list.Items {
		got[p.Namespace+"/"+p.Name] = pod{p.Spec.NodeName, p.Labels["marked"] == "yes"}
	}
	if rev == 0 {
		rev = w.last()
	}
	if want := w.model.at(rev); !maps.Equal(got, want) {
		w.t.Fatalf("list at %d: %v, want %v", rev, got, want)
	}
}

// gap has the cache miss some writes, and perhaps the store forget them, too.
func (w *world) gap() {
	w.line.set(true)
	for range w.random.IntN(5) {
		w.write()
	}
	if w.random.IntN(2) == 0 {
		w.forgotten = w.last()
		if _, err := w.server.client.Compact(w.t.Context(), int64(w.forgotten)); err != nil {
			w.t.Fatal(err)
		}
	}
	w.line.set(false)
}

// TestModel compares all that lists, watches and an informer say with a plain model, while the
// connection to the store is cut now and then and the store forgets, or starts again.
func TestModel(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := &world{rig: newRig(t), t: t, random: rand.New(rand.NewPCG(seed, 0))}
			i, h := NewInformer("pods", func() *Storage { return w.Storage }, nil, nil), &mirror{pods: map[string]string{}}
			if _, err := i.AddEventHandler(h); err != nil {
				t.Fatal(err)
			}
			i.begin(w.table)
			defer i.end()
			w.write()
			for step := range 400 {
				if step%150 == 149 {
					w.server.restart(t)
				}
				switch n := w.random.IntN(100); {
				case n < 70:
					w.write()
				case n < 80:
					w.watch(w.past())
				case n < 90:
					w.list(w.past())
				case n < 98:
					w.list(0)
				default:
					w.gap()
				}
			}
			w.watch(w.last()) // nothing is forgotten after it
			w.end()
			want := map[string]string{}
			for key, p := range w.model.at(w.last()) {
				want[key] = p.node
			}
			h.expect(t, want)
		})
	}
}

// end writes what all watches end at, and compares what they have said.
func (w *world) end() {
	out := &example.Pod{}
	err := w.GuaranteedUpdate(w.t.Context(), "/pods/0/end", out, true, nil, storage.SimpleUpdate(func(o runtime.Object) (runtime.Object, error) {
		p := o.(*example.Pod)
		p.Namespace, p.Name, p.Spec.NodeName, p.Labels = "0", "end", "end", map[string]string{"marked": "yes"}
		return p, nil
	}), nil)
	if err != nil {
		w.t.Fatal(err)
	}
	w.model = append(w.model, written{revisionOf(w.t, out), "0/end", nil, &pod{"end", true}})
	whole := 0
	for n, f := range w.watches {
		select {
		case <-f.done:
		case <-time.After(20 * time.Second):
			w.t.Fatalf("watch %d from %d has not ended", n, f.from)
		}
		want := w.model.after(f.from, f.marked)
		if len(f.said) == len(want) {
			whole++
		}
		// One that ended before has said the beginning: its reader begins again.
		if len(f.said) > len(want) || !slices.Equal(f.said, want[:len(f.said)]) {
			w.t.Fatalf("watch %d from %d, marked %t, said\n  %s\nwant\n  %s", n, f.from, f.marked, strings.Join(f.said, "\n  "), strings.Join(want, "\n  "))
		}
	}
	if whole == 0 {
		w.t.Error("no watch heard everything")
	}
}

// mirror is a handler that keeps what it is told, and wants each event to fit.
type mirror struct {
	mu    sync.Mutex
	pods  map[string]string
	wrong []string
}

func (m *mirror) set(key, before, now string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[key] != before {
		m.wrong = append(m.wrong, fmt.Sprintf("%s was %q, not %q", key, m.pods[key], before))
	}
	if m.pods[key] = now; now == "" {
		delete(m.pods, key)
	}
}

func split(o any) (key, node string) {
	key, node, _ = strings.Cut(name(o), "@")
	return strings.TrimSuffix(key, "?"), node
}

// OnAdd implements cache.ResourceEventHandler.
func (m *mirror) OnAdd(o any, _ bool) {
	key, node := split(o)
	m.set(key, "", node)
}

// OnUpdate implements cache.ResourceEventHandler.
func (m *mirror) OnUpdate(before, now any) {
	_, old := split(before)
	key, node := split(now)
	m.set(key, old, node)
}

// OnDelete implements cache.ResourceEventHandler.
func (m *mirror) OnDelete(o any) {
	key, _ := split(o)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[key] == "" {
		m.wrong = append(m.wrong, key+" was not there")
	}
	delete(m.pods, key)
}

func (m *mirror) expect(t *testing.T, want map[string]string) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		m.mu.Lock()
		same, wrong := maps.Equal(m.pods, want), slices.Clone(m.wrong)
		m.mu.Unlock()
		if len(wrong) > 0 {
			t.Fatalf("the handler heard what does not fit: %v", wrong)
		}
		if same {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the handler knows %v, want %v", m.pods, want)
		}
	}
}
