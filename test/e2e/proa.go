package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"proa.dev/proa/test/harness"
)

func bin(name string) string { return harness.Bin(name) }

// Proa is one running `proa` process on a machine.
type Proa struct {
	*Machine
	args []string
	*process
}

// process is the one that runs now, whichever subtest has started it.
type process struct{ *harness.Process }

// StartServer runs `proa server` on the machine and waits until it says it is
// ready. The test ends with `proa reset`.
func (m *Machine) StartServer(args ...string) *Proa {
	m.t.Helper()
	return m.startWith(bin("proa"), args...)
}

// startWith is StartServer with another proa.
func (m *Machine) startWith(program string, args ...string) *Proa {
	m.t.Helper()
	return m.start(append(m.Proa(program, "server", "--advertise-address", m.Address), args...))
}

// StartAgent runs `proa agent` on the machine, joined to the server.
func (m *Machine) StartAgent(server *Proa, args ...string) *Proa {
	m.t.Helper()
	return m.start(append(m.agent(server, filepath.Join(server.Data(), "node-token")), args...))
}

// agent is the command line of an agent that joins with the token in a file.
func (m *Machine) agent(server *Proa, tokenFile string) []string {
	return m.Proa(bin("proa"), "agent", "--server", "https://"+server.Address+":6443", "--token-file", tokenFile)
}

func (m *Machine) start(args []string) *Proa {
	m.t.Helper()
	p := &Proa{Machine: m, args: args, process: &process{}}
	m.t.Cleanup(func() {
		p.Stop()
		for _, line := range forbidden(filepath.Join(m.Data(), "logs", "proa.log")) {
			m.t.Errorf("%s: %s", m.Name, line)
		}
		if m.t.Failed() {
			m.t.Logf("%s: output of proa:\n%s", m.Name, p.Output())
			m.t.Logf("%s: last errors and warnings of its log:\n%s", m.Name, complaints(filepath.Join(m.Data(), "logs", "proa.log"), 40))
			if os.Getenv("PROA_E2E_KEEP") != "" {
				return
			}
		}
		if out, err := m.Try(bin("proa"), "reset", "--data-dir", m.Data(), "--yes"); err != nil {
			m.t.Errorf("%s: reset: %v\n%s", m.Name, err, out)
		}
	})
	p.Start()
	return p
}

// Start starts the process (again) and waits until it is ready.
func (p *Proa) Start() {
	p.t.Helper()
	p.Launch()
	p.AwaitReady()
}

// Launch starts the process and does not wait.
func (p *Proa) Launch() {
	p.t.Helper()
	cmd := p.Command(context.Background(), p.args...)
	// It panics where something changes an object of a cache, which others read.
	cmd.Env = append(cmd.Env, "KUBE_CACHE_MUTATION_DETECTOR=true", "KUBE_WATCHCACHE_CONSISTENCY_CHECKER=true")
	now, err := harness.Start(cmd)
	if err != nil {
		p.t.Fatal(err)
	}
	p.Process = now
}

// AwaitReady waits until the process says that it is ready.
func (p *Proa) AwaitReady() {
	p.t.Helper()
	if err := p.Process.AwaitReady(context.Background(), patience(2*time.Minute)); err != nil {
		p.t.Fatalf("%s: %v", p.Name, err)
	}
}

// Kill ends the process with SIGKILL, as a crash would.
func (p *Proa) Kill() { p.signal(syscall.SIGKILL) }

// Stop ends the process with SIGTERM and waits.
func (p *Proa) Stop() { p.signal(syscall.SIGTERM) }

func (p *Proa) signal(s syscall.Signal) {
	p.t.Helper()
	if err := p.End(s, patience(time.Minute)); err != nil {
		p.t.Errorf("%s: %v", p.Name, err)
	}
}

// Kubectl runs kubectl as the administrator and returns its output.
func (p *Proa) Kubectl(args ...string) string {
	p.t.Helper()
	return p.must(append([]string{bin("tools/kubectl")}, args...)...)
}

// TryKubectl is Kubectl that may fail.
func (p *Proa) TryKubectl(args ...string) (string, error) {
	return p.Try(append([]string{bin("tools/kubectl")}, patient(args)...)...)
}

// In is the same process for a subtest: failures are that test's.
func (p *Proa) In(t *testing.T) *Proa {
	m, c := *p.Machine, *p
	m.t, c.Machine = t, &m
	return &c
}

// Apply applies a manifest.
func (p *Proa) Apply(manifest string) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience(time.Minute))
	defer cancel()
	c := p.Command(ctx, bin("tools/kubectl"), "apply", "-f", "-")
	c.Stdin = strings.NewReader(manifest)
	if out, err := c.CombinedOutput(); err != nil {
		p.t.Fatalf("kubectl apply: %v\n%s\n%s", err, out, manifest)
	}
}

// Eventually tries until check returns nil; it fails the test after the time.
func Eventually(t *testing.T, within time.Duration, check func() error) {
	t.Helper()
	var err error
	within = patience(within)
	for deadline := time.Now().Add(within); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if err = check(); err == nil {
			return
		}
	}
	t.Fatalf("after %s: %v", within, err)
}

// EventuallySays waits until kubectl's output contains want.
func (p *Proa) EventuallySays(want string, within time.Duration, args ...string) {
	p.t.Helper()
	Eventually(p.t, within, func() error {
		out, err := p.TryKubectl(args...)
		if err == nil && strings.Contains(out, want) {
			return nil
		}
		return fmt.Errorf("kubectl %s: want %q in (%v):\n%s", strings.Join(args, " "), want, err, out)
	})
}

// complaints returns the last lines of a klog file that are errors or warnings.
func complaints(path string, lines int) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	var all []string
	for _, l := range strings.Split(string(b), "\n") {
		if strings.HasPrefix(l, "E") || strings.HasPrefix(l, "W") && !strings.Contains(l, "Mutation detector is enabled") || strings.HasPrefix(l, "F") {
			all = append(all, l)
		}
	}
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

// forbidden are the lines of proa's log about what its own components may not do:
// a role that lacks a rule.
func forbidden(path string) (lines []string) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil // an agent that never ran
	}
	for _, l := range strings.Split(string(b), "\n") {
		// Of a pod that has gone this moment the Node authorizer knows nothing any more, and
		// of one that has come nothing yet: the node asks again, and the pod starts.
		moment := strings.Contains(l, "no relationship found between node") &&
			(strings.Contains(l, `verb="get"`) && strings.Contains(l, `resource="pods"`) || strings.Contains(l, `verb="watch"`))
		if strings.Contains(l, "A component of this process was forbidden") && !moment {
			lines = append(lines, l)
		}
	}
	return lines
}
