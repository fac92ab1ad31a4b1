package server

import (
	"bytes"
	"context"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
	"weak"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/metrics"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/utils/clock"
)

const (
	// answerAge is for how long a list may be told again. Its resourceVersion has to be one
	// from which a watch can begin.
	answerAge = 5 * time.Second
	// answerMax is the longest list that is kept; longer ones are sent as they are made.
	answerMax = 64 << 20
)

// answers has lists of a built-in kind encoded once for all who ask the same while nothing of
// the kind changes: after a network has come back, thousands do. They are kept as long as the
// garbage collector lets them.
type answers struct {
	next  http.Handler
	state stateFunc
	kinds map[schema.GroupVersionResource]runtime.Object
	clock clock.PassiveClock

	mu    sync.Mutex
	known map[string]weak.Pointer[answer] // by what was asked
}

// stateFunc is store.Stores.State.
type stateFunc func(ctx context.Context, of runtime.Object, version string) (any, error)

func newAnswers(next http.Handler, state stateFunc, kinds map[schema.GroupVersionResource]runtime.Object, clock clock.PassiveClock) *answers {
	return &answers{next: next, state: state, kinds: kinds, clock: clock, known: map[string]weak.Pointer[answer]{}}
}

// answer is what was said to one request.
type answer struct {
	state any // of the kind's objects
	at    time.Time
	done  chan struct{}
	// Once done; code is 0 if there is nothing to tell again.
	code   int
	header http.Header
	body   bytes.Buffer
}

// ServeHTTP implements http.Handler, after authorization.
func (a *answers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	info, ok := request.RequestInfoFrom(r.Context())
	if !ok || info.Subresource != "" || r.Method != http.MethodGet {
		a.next.ServeHTTP(w, r)
		return
	}
	kind := a.kinds[schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource}]
	if kind != nil && onThisMachine(r) { // to compress a list or an event takes longer than to copy it
		r.Header.Del("Accept-Encoding")
	}
	version, whole := wholeList(r.URL.Query())
	if kind == nil || info.Verb != "list" || !whole {
		a.next.ServeHTTP(w, r)
		return
	}
	begin := a.clock.Now()
	state, err := a.state(r.Context(), kind, version)
	if err != nil || state == nil {
		a.next.ServeHTTP(w, r)
		return
	}
	said, first := a.find(strings.Join([]string{r.URL.RequestURI(), r.Header.Get("Accept"), r.Header.Get("Accept-Encoding")}, "\x00"), state)
	if first {
		recorder := &recorder{answer: said, to: w}
		defer recorder.end() // also if that panics
		a.next.ServeHTTP(recorder, r)
		recorder.whole = true
		return
	}
	select {
	case <-said.done:
	case <-r.Context().Done():
	}
	if r.Context().Err() != nil || said.code != http.StatusOK {
		a.next.ServeHTTP(w, r)
		return
	}
	said.tell(w, said.code)
	metrics.MonitorRequest(r, "LIST", info.APIGroup, info.APIVersion, info.Resource, "", metrics.CleanScope(info),
		metrics.APIServerComponent, false, "", said.code, said.body.Len(), a.clock.Since(begin))
}

// onThisMachine tells whether both ends of a request's connection have the same address.
func onThisMachine(r *http.Request) bool {
	local, connected := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	remote, err := netip.ParseAddrPort(r.RemoteAddr)
	return connected && err == nil && remote.Addr().Unmap() == local.AddrPort().Addr().Unmap()
}

// wholeList tells whether a query asks for all that it selects, now or as it is known.
func wholeList(q url.Values) (version string, whole bool) {
	for name, values := range q {
		if !slices.Contains([]string{"resourceVersion", "labelSelector", "fieldSelector", "timeout", "timeoutSeconds", "pretty"}, name) &&
			(name != "limit" || values[0] != "0") {
			return "", false
		}
	}
	version = q.Get("resourceVersion")
	return version, version == "" || version == "0"
}

// find returns what was said, or is being said, to the same question about the same state;
// first tells that nobody was, and the caller says it.
func (a *answers) find(question string, state any) (said *answer, first bool) {
	now := a.clock.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	if said := a.known[question].Value(); said != nil && said.state == state && now.Sub(said.at) < answerAge {
		return said, false
	}
	maps.DeleteFunc(a.known, func(_ string, p weak.Pointer[answer]) bool { return p.Value() == nil })
	said = &answer{state: state, at: now, done: make(chan struct{}), header: http.Header{}}
	a.known[question] = weak.Make(said)
	return said, true
}

func (a *answer) tell(w http.ResponseWriter, code int) {
	maps.Copy(w.Header(), a.header)
	w.WriteHeader(code)
	_, _ = w.Write(a.body.Bytes())
}

// recorder takes an answer before anybody gets it, so that a slow reader holds up no other.
type recorder struct {
	*answer
	to http.ResponseWriter
	// through is set once the answer is too long to be kept.
	through bool
	whole   bool // nothing more comes
	status  int
}

// Header implements http.ResponseWriter.
func (r *recorder) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter.
func (r *recorder) WriteHeader(code int) {
	if r.status == 0 {
		r.status = code
	}
}

// Write implements http.ResponseWriter.
func (r *recorder) Write(p []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	if !r.through && r.body.Len()+len(p) > answerMax {
		r.through = true
		close(r.done)
		maps.Copy(r.to.Header(), r.header)
		r.to.WriteHeader(r.status)
		if _, err := r.to.Write(r.body.Bytes()); err != nil {
			return 0, err
		}
		r.body = bytes.Buffer{}
	}
	if r.through {
		return r.to.Write(p)
	}
	return r.body.Write(p)
}

// end lets others have the answer, and then gives it to who asked for it.
func (r *recorder) end() {
	if r.through {
		return
	}
	// Warnings go past this, to the one who asked.
	if r.whole && r.to.Header().Get("Warning") == "" {
		r.code = r.status
	}
	close(r.done)
	if r.whole {
		r.tell(r.to, r.status)
	}
}
