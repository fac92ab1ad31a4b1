package extender

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
)

func TestReview(t *testing.T) {
	find := func(node, uid string) *v1.Pod {
		if !strings.HasPrefix(uid, node) {
			return nil
		}
		return &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "pod-" + uid}}
	}
	for _, c := range []struct{ says, want, ifIgnorable string }{
		{`{"a":{"Pods":[{"UID":"a2"}]}}`, "a2", "a2"},
		{`{}`, "nobody", "nobody"},
		{`{"a":null}`, "at least one victim", "nobody"},
		{`{"a":{"Pods":[null]}}`, "not found on that node", "a1"},
		{`{"a":{"Pods":[{"UID":"b1"}]}}`, "not found on that node", "a1"},
		{`?`, "invalid character", "a1"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var args extenderv1.ExtenderPreemptionArgs
			if err := json.NewDecoder(r.Body).Decode(&args); err != nil || args.NodeNameToVictims["a"].Pods[0].Name != "pod-a1" {
				t.Errorf("asked %+v: %v", args, err)
			}
			fmt.Fprintf(w, `{"NodeNameToMetaVictims":%s}`, c.says)
		}))
		for ignorable, want := range map[bool]string{false: c.want, true: c.ifIgnorable} {
			e := &Extender{URL: server.URL, Preempt: "preempt", Client: server.Client(), Ignorable: ignorable}
			left, err := Review(t.Context(), []*Extender{e}, &v1.Pod{}, Victims{"a": {Pods: []*extenderv1.MetaPod{{UID: "a1"}}}}, find)
			got := "nobody"
			if err != nil {
				got = err.Error()
			} else if len(left) > 0 {
				got = left["a"].Pods[0].UID
			}
			if !strings.Contains(got, want) {
				t.Errorf("%s, ignorable %v: %s, want %s", c.says, ignorable, got, want)
			}
		}
		server.Close()
	}
}
