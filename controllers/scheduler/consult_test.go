package scheduler

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"

	"proa.dev/proa/controllers/scheduler/extender"
)

// elsewhere is an extender: it rejects nodes whose names begin with "bad", likes those best that end
// with "best", and notes what it binds.
func elsewhere(t *testing.T, bound chan<- string) *extender.Extender {
	answer := func(in, out any, of func()) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if err := json.NewDecoder(r.Body).Decode(in); err != nil {
				t.Error(err)
			}
			of()
			if err := json.NewEncoder(w).Encode(out); err != nil {
				t.Error(err)
			}
		}
	}
	var args extenderv1.ExtenderArgs
	var kept extenderv1.ExtenderFilterResult
	var rated extenderv1.HostPriorityList
	var binding extenderv1.ExtenderBindingArgs
	mux := http.NewServeMux()
	mux.Handle("/ask/filter", answer(&args, &kept, func() {
		names := slices.DeleteFunc(slices.Clone(*args.NodeNames), func(name string) bool { return strings.HasPrefix(name, "bad") })
		kept = extenderv1.ExtenderFilterResult{NodeNames: &names, FailedNodes: extenderv1.FailedNodesMap{}}
		for _, name := range *args.NodeNames {
			if !slices.Contains(names, name) {
				kept.FailedNodes[name] = "node(s) are bad"
			}
		}
	}))
	mux.Handle("/ask/prioritize", answer(&args, &rated, func() {
		rated = nil
		for _, name := range *args.NodeNames {
			if strings.HasSuffix(name, "best") {
				rated = append(rated, extenderv1.HostPriority{Host: name, Score: 10})
			}
		}
	}))
	mux.Handle("/ask/bind", answer(&binding, &extenderv1.ExtenderBindingResult{}, func() {
		bound <- binding.PodName + " -> " + binding.Node
	}))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return &extender.Extender{
		URL: server.URL + "/ask/", Filter: "filter", Prioritize: "prioritize", Bind: "bind", Weight: 5, Client: server.Client(), NamesOnly: true,
		Resources: []string{"example.com/gpu"},
	}
}

// TestExtender: it is asked about pods that concern it, and binds them; others do not wait for it.
func TestExtender(t *testing.T) {
	bound := make(chan string, 9)
	a := start(t, func(o *Options) { o.Extenders = []*extender.Extender{elsewhere(t, bound)} })
	for _, name := range []string{"bad-best", "good", "the-best"} {
		a.nodes.Add(testNode(name, map[string]string{"gpus": "1"}))
	}
	pod := testPod("p", map[string]string{"gpus": "1"})
	pod.UID = "u1"
	a.pods.Add(pod)
	if got, want := receive(t, bound), "p -> the-best"; got != want {
		t.Errorf("the extender bound %s, want %s", got, want)
	}
	other := testPod("other", map[string]string{"selector": ""})
	other.UID = "u2"
	a.pods.Add(other)
	if got := receive(t, a.bound); !strings.HasPrefix(got, "default/other(u2)") {
		t.Errorf("bound %s", got)
	}
	for _, name := range []string{"u3", "u4"} { // one more fits on good, and none where it is bad
		next := testPod(name, map[string]string{"gpus": "1"})
		next.UID = types.UID(name)
		a.pods.Add(next)
	}
	if got, want := receive(t, bound), "u3 -> good"; got != want {
		t.Errorf("the extender bound %s, want %s", got, want)
	}
	if e := a.event("FailedScheduling"); !strings.Contains(e.Note, "0/3 nodes are available: 1 node(s) are bad, 2 Insufficient example.com/gpu.") {
		t.Errorf("event is %q", e.Note)
	}
}

// TestAskedPodChanges: an answer about a pod that has changed since the question is not carried out,
// and one about a pod that is bound by now is forgotten.
func TestAskedPodChanges(t *testing.T) {
	p := newPlayer()
	p.core.extenders = []*extender.Extender{{Filter: "filter"}}
	p.core.setNode(p.now, testNode("n", map[string]string{"cpu": "2"}))
	pod := testPod("p", map[string]string{"cpu": "1"})
	pod.UID = "u"
	p.core.setPending(p.now, pod)
	a := p.core.next(p.now)
	if a == nil || a.question == nil {
		t.Fatalf("nobody is asked: %+v", a)
	}
	larger := testPod("p", map[string]string{"cpu": "4"})
	larger.UID = "u"
	p.core.setPending(p.now, larger)
	if again := p.core.next(p.now); again != nil {
		t.Fatalf("tried while others are asked: %+v", again)
	}
	if settled := p.core.settle(p.now, a.question, answer{nodes: extender.Choice{Scores: map[string]int64{"n": 0}}}); settled != nil {
		t.Fatalf("the old answer was carried out: %+v", settled)
	}
	p.now = p.now.Add(time.Hour)
	if a = p.core.next(p.now); a == nil || a.fit == nil {
		t.Fatalf("the larger pod was not tried: %+v", a)
	}
}

// TestExtenderChoosesVictims: it is offered the victims of every node, and its word counts.
func TestExtenderChoosesVictims(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var args extenderv1.ExtenderPreemptionArgs
		if err := json.NewDecoder(r.Body).Decode(&args); err != nil || len(args.NodeNameToMetaVictims) != 2 {
			t.Errorf("asked %+v: %v", args, err)
		}
		delete(args.NodeNameToMetaVictims, "cheap")
		json.NewEncoder(w).Encode(extenderv1.ExtenderPreemptionResult{NodeNameToMetaVictims: args.NodeNameToMetaVictims})
	}))
	t.Cleanup(server.Close)
	a := start(t, func(o *Options) {
		o.Extenders = []*extender.Extender{{URL: server.URL, Preempt: "preempt", Client: server.Client(), NamesOnly: true}}
	})
	for node, priority := range map[string]string{"cheap": "1", "dear": "2"} {
		a.nodes.Add(testNode(node, nil))
		pod := testPod("on-"+node, map[string]string{"cpu": "4", "node": node, "priority": priority})
		pod.UID = types.UID(pod.Name)
		if err := a.client.Tracker().Add(pod); err != nil {
			t.Fatal(err)
		}
		a.pods.Add(pod)
	}
	pod := testPod("p", map[string]string{"cpu": "4", "priority": "9"})
	pod.UID = "u"
	a.pods.Add(pod)
	if e := a.event("Preempted"); e.Regarding.Name != "on-dear" {
		t.Errorf("%s was evicted", e.Regarding.Name)
	}
}
