package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"proa.dev/proa/test/harness"
)

// nodes is how many a cluster has.
const nodes = 2

// cluster is a server and an agent, both of them nodes; or, with programs of upstream's, a control
// plane and two agents.
type cluster struct {
	bin, out  string
	network   *harness.Network
	machines  []*harness.Machine
	processes []process
	server    *harness.Machine
}

type process struct {
	name string
	*harness.Process
}

func (c *cluster) kubeconfig() string { return filepath.Join(c.server.Data(), "admin.kubeconfig") }

// startCluster returns when both nodes are ready and hold all images. What it
// returns is to be removed, also after an error.
func startCluster(ctx context.Context, o options) (*cluster, error) {
	c := &cluster{bin: o.bin, out: o.out}
	began := time.Now()
	images, err := filepath.Glob(filepath.Join(c.bin, "images", "conformance", "*.tar"))
	if err != nil || len(images) == 0 {
		return c, fmt.Errorf("no images in %s/images/conformance: make conformance-images (%v)", c.bin, err)
	}
	if c.network, err = harness.NewNetwork(fmt.Sprintf("pc%d", os.Getpid()), subnet); err != nil {
		return c, err
	}
	if err := c.startRegistry(); err != nil {
		return c, err
	}
	names := []string{"node-1", "node-2"}
	if len(o.upstream) > 0 {
		names = append([]string{"control-plane"}, names...)
	}
	for _, name := range names {
		m, err := c.network.NewMachine(name)
		if err != nil {
			return c, err
		}
		c.machines = append(c.machines, m)
	}
	for _, m := range c.machines[len(names)-nodes:] {
		if err := errors.Join(m.AddImages(images...), mirror(m, "registry.k8s.io")); err != nil {
			return c, err
		}
	}
	c.server = c.machines[0]
	before := len(c.processes)
	if err := c.startProa(ctx, c.server, "server", "--advertise-address", c.server.Address, fmt.Sprint("--no-node=", len(o.upstream) > 0)); err != nil {
		return c, err
	}
	if err := c.startAgents(ctx, len(images)); err != nil {
		return c, err
	}
	// Nodes join a server of proa's; the control plane that takes its place finds them.
	if len(o.upstream) > 0 {
		if err := c.stopFrom(before); err != nil {
			return c, err
		}
		if err := c.startParts(ctx, o.upstream); err != nil {
			return c, err
		}
		if err := c.startAgents(ctx, len(images)); err != nil {
			return c, err
		}
	}
	fmt.Printf("two nodes with their images are ready after %.0f s\n", time.Since(began).Seconds())
	return c, nil
}

// startRegistry runs this program on the switch, serving the images.
func (c *cluster) startRegistry() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	_, err = c.start("registry", exec.Command("nsenter", "--net=/run/netns/"+c.network.Name, self, "-serve-images", "-bin", c.bin))
	return err
}

// startAgents returns when every node is ready and lists so many images.
func (c *cluster) startAgents(ctx context.Context, images int) error {
	for _, m := range c.machines[1:] {
		if err := c.startProa(ctx, m, "agent", "--server", "https://"+c.server.Address+":6443", "--token-file", filepath.Join(c.server.Data(), "node-token")); err != nil {
			return err
		}
	}
	return c.await(ctx, 10*time.Minute, func() error { return c.lacking(ctx, images) })
}

func (c *cluster) startProa(ctx context.Context, m *harness.Machine, verb string, args ...string) error {
	p, err := c.start(m.Name, m.Command(context.Background(), m.Proa(filepath.Join(c.bin, "proa"), verb, args...)...))
	if err != nil {
		return err
	}
	if err := p.AwaitReady(ctx, 3*time.Minute); err != nil {
		return fmt.Errorf("%s: %w", m.Name, err)
	}
	return nil
}

// start starts a command that an interrupt of the terminal does not reach: the runner stops
// them in order.
func (c *cluster) start(name string, cmd *exec.Cmd) (*harness.Process, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	p, err := harness.Start(cmd)
	if err == nil {
		c.processes = append(c.processes, process{name, p})
	}
	return p, err
}

// stopFrom stops all processes but the first ones, and keeps what they have printed.
func (c *cluster) stopFrom(first int) error {
	var errs []error
	for _, p := range slices.Backward(c.processes[first:]) {
		errs = append(errs, p.End(syscall.SIGTERM, time.Minute), os.WriteFile(filepath.Join(c.out, p.name+".out"), []byte(p.Output()), 0o644))
	}
	c.processes = c.processes[:first]
	return errors.Join(errs...)
}

// await asks until nothing is wrong, or a process has ended.
func (c *cluster) await(ctx context.Context, within time.Duration, wrong func() error) error {
	var last error
	for deadline := time.Now().Add(within); time.Now().Before(deadline); {
		for _, p := range c.processes {
			select {
			case <-p.Done:
				return fmt.Errorf("%s ended:\n%s", p.name, p.Output())
			default:
			}
		}
		if last = wrong(); last == nil {
			return nil
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return fmt.Errorf("after %s: %w", within, last)
}

func (c *cluster) kubectl(ctx context.Context, args ...string) ([]byte, error) {
	out, err := c.server.Command(ctx, append([]string{filepath.Join(c.bin, "tools", "kubectl")}, args...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("kubectl %s: %w", strings.Join(args, " "), err)
	}
	return out, nil
}

func (c *cluster) lacking(ctx context.Context, want int) error {
	out, err := c.kubectl(ctx, "get", "nodes", "-o", "json")
	if err != nil {
		return err
	}
	var list struct {
		Items []struct {
			Metadata struct{ Name string }
			Status   struct {
				Images     []struct{ Names []string }
				Conditions []struct{ Type, Status string }
			}
		}
	}
	if err := json.Unmarshal(out, &list); err != nil {
		return err
	}
	if len(list.Items) != nodes {
		return fmt.Errorf("%d nodes, want %d", len(list.Items), nodes)
	}
	for _, node := range list.Items {
		ready := false
		for _, condition := range node.Status.Conditions {
			ready = ready || condition.Type == "Ready" && condition.Status == "True"
		}
		if !ready {
			return fmt.Errorf("node %s is not ready", node.Metadata.Name)
		}
		if got := len(node.Status.Images); got < want {
			return fmt.Errorf("node %s has %d images, want %d", node.Metadata.Name, got, want)
		}
	}
	return nil
}

// remove stops everything and removes what it left on this machine.
func (c *cluster) remove() error {
	errs := []error{c.stopFrom(0)}
	for _, m := range c.machines {
		if log, err := os.ReadFile(filepath.Join(m.Data(), "logs", "proa.log")); err == nil {
			errs = append(errs, os.WriteFile(filepath.Join(c.out, m.Name+".log"), log, 0o644))
		}
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		if out, err := m.Command(ctx, filepath.Join(c.bin, "proa"), "reset", "--data-dir", m.Data(), "--yes").CombinedOutput(); err != nil {
			errs = append(errs, fmt.Errorf("%s: reset: %w\n%s", m.Name, err, out))
		}
		cancel()
		errs = append(errs, m.Close())
	}
	if c.network != nil {
		errs = append(errs, c.network.Close())
	}
	return errors.Join(errs...)
}
