package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// part is a program of a control plane whose components are processes of their own.
type part struct {
	// name is upstream's program, verb what proa calls it.
	name, verb string
	// args are the same for both.
	args []string
}

// parts are in the order of their start. They work on what `proa server` has left in data, at
// its address, each as the user that it is upstream.
func parts(data, address string) []part {
	pki := func(name string) string { return filepath.Join(data, "pki", name) }
	as := func(user string) []string {
		file := pki(user + ".kubeconfig")
		// There is one of each, which a busy machine must not cost its Lease.
		return []string{"--kubeconfig=" + file, "--authentication-kubeconfig=" + file, "--authorization-kubeconfig=" + file, "--leader-elect=false"}
	}
	const store, services = "http://127.0.0.1:2379", "--service-cluster-ip-range=10.96.0.0/16"
	return []part{
		{"etcd", "etcd", []string{"--data-dir=" + filepath.Join(data, "etcd"), "--listen-client-urls=" + store, "--advertise-client-urls=" + store, "--log-level=error"}},
		{"kube-apiserver", "apiserver", []string{"--etcd-servers=" + store, "--advertise-address=" + address, services, "--allow-privileged=true",
			"--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction", "--client-ca-file=" + pki("ca.crt"),
			"--tls-cert-file=" + pki("apiserver.crt"), "--tls-private-key-file=" + pki("apiserver.key"),
			"--kubelet-client-certificate=" + pki("apiserver-kubelet-client.crt"), "--kubelet-client-key=" + pki("apiserver-kubelet-client.key"),
			"--kubelet-certificate-authority=" + pki("kubelet-serving-ca.crt"), "--kubelet-preferred-address-types=InternalIP",
			"--service-account-issuer=https://kubernetes.default.svc.cluster.local",
			"--service-account-key-file=" + pki("sa.pub"), "--service-account-signing-key-file=" + pki("sa.key")}},
		{"kube-controller-manager", "controllers", append(as("controller-manager"), "--use-service-account-credentials=true",
			"--root-ca-file="+pki("ca.crt"), "--service-account-private-key-file="+pki("sa.key"))},
		{"kube-scheduler", "scheduler", as("scheduler")},
	}
}

// upstreamParts reads a list of their names, separated by commas.
func upstreamParts(list string) ([]string, error) {
	var known []string
	for _, p := range parts("", "") {
		known = append(known, p.name)
	}
	names := strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%q is none of %s", name, strings.Join(known, ", "))
		}
	}
	return names, nil
}

// startParts takes over from a server that has stopped, with upstream's programs of these names
// and proa as the others.
func (c *cluster) startParts(ctx context.Context, upstream []string) error {
	for _, user := range []string{"controller-manager", "scheduler"} {
		if err := os.WriteFile(filepath.Join(c.server.Data(), "pki", user+".kubeconfig"), []byte(c.server.Kubeconfig(user)), 0o600); err != nil {
			return err
		}
	}
	for _, p := range parts(c.server.Data(), c.server.Address) {
		program := []string{filepath.Join(c.bin, "proa"), p.verb}
		if slices.Contains(upstream, p.name) {
			program = []string{filepath.Join(c.bin, "tools", p.name)}
		}
		if _, err := c.start(p.name, c.server.Command(context.Background(), append(program, p.args...)...)); err != nil {
			return err
		}
		if p.name != "kube-apiserver" {
			continue
		}
		if err := c.await(ctx, 3*time.Minute, func() error {
			_, err := c.kubectl(ctx, "get", "--raw", "/readyz")
			return err
		}); err != nil {
			return err
		}
	}
	return c.routeToPods(ctx)
}

// routeToPods lets the API server's proxy reach pods from a machine that is no node.
func (c *cluster) routeToPods(ctx context.Context) error {
	for _, m := range c.machines[1:] {
		pods, err := c.kubectl(ctx, "get", "node", m.Name, "-o", "jsonpath={.spec.podCIDR}")
		if err != nil {
			return err
		}
		if out, err := c.server.Command(ctx, "ip", "route", "add", string(pods), "via", m.Address).CombinedOutput(); err != nil {
			return fmt.Errorf("route to the pods of %s: %w: %s", m.Name, err, out)
		}
	}
	return nil
}
