package harness

import (
	"fmt"
	"path/filepath"
)

// FullDisk is a flag that every node of a test needs: tests run on whatever disk there is, and by
// default a node takes no pods while less than 15 % of it is free.
const FullDisk = "--eviction-hard=nodefs.available<1%,imagefs.available<1%"

// Proa is the command line of `proa server` or `proa agent` on the machine, with all its files in
// the machine's directory.
func (m *Machine) Proa(program, verb string, args ...string) []string {
	return append([]string{program, verb, "--data-dir", m.Data(), "--node-name", m.Name, "--pod-logs-dir", filepath.Join(m.Dir, "pods"), FullDisk}, args...)
}

// Kubeconfig is the text of one for the machine's server, as a user whose certificate is in its
// data directory.
func (m *Machine) Kubeconfig(user string) string {
	pki := func(name string) string { return filepath.Join(m.Data(), "pki", name) }
	return fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: c, cluster: {server: "https://%s:6443", certificate-authority: %s}}]
users: [{name: u, user: {client-certificate: %s, client-key: %s}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
current-context: c
`, m.Address, pki("ca.crt"), pki(user+".crt"), pki(user+".key"))
}
