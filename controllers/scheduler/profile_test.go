package scheduler

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/plugins"
	"proa.dev/proa/controllers/scheduler/queue"
)

func TestProfileWithoutPreemption(t *testing.T) {
	p := newPlayer()
	gentle := slices.DeleteFunc(plugins.All(), func(w framework.Weighted) bool { return w.Name() == "DefaultPreemption" })
	p.core = newCore([]Profile{{Name: "default-scheduler", Plugins: gentle}}, queue.Options{}, rand.New(rand.NewPCG(1, 2)))
	var got strings.Builder
	for _, line := range []string{"add-node a", "add-pod low node=a cpu=4", "add-pod high cpu=4 priority=9", "schedule"} {
		p.command(&got, line)
	}
	if want := "high: 0/1 nodes are available: 1 Insufficient cpu. no new claims to deallocate\n"; got.String() != want {
		t.Errorf("got %swant %s", got.String(), want)
	}
}
