package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"proa.dev/proa/test/harness"
)

// alone is a program of upstream's name, a link to proa, running on a machine.
type alone struct {
	name string
	*harness.Process
}

// link makes a link to proa of another program's name.
func (m *Machine) link(name string) string {
	m.t.Helper()
	path := filepath.Join(m.Dir, "bin", name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.Symlink(bin("proa"), path); err != nil && !os.IsExist(err) {
		m.t.Fatal(err)
	}
	return path
}

// alone starts the program; the test's end stops it, and it must stop within a minute.
func (m *Machine) alone(name string, args ...string) *alone {
	m.t.Helper()
	p, err := harness.Start(m.Command(context.Background(), append([]string{m.link(name)}, args...)...))
	if err != nil {
		m.t.Fatal(err)
	}
	a := &alone{name, p}
	m.t.Cleanup(func() {
		a.stop(m)
		if m.t.Failed() {
			text := a.Output()
			m.t.Logf("output of %s:\n%s", name, text[max(0, len(text)-6000):])
		}
	})
	return a
}

// stop ends the program with SIGTERM, unless it has ended, and waits.
func (a *alone) stop(m *Machine) {
	m.t.Helper()
	if err := a.End(syscall.SIGTERM, time.Minute); err != nil {
		m.t.Errorf("%s: %v", a.name, err)
	} else if code := a.Cmd.ProcessState.ExitCode(); code != 0 && a.name != "etcd" { // which ends by the signal itself
		m.t.Errorf("%s: exit %d after SIGTERM, want 0", a.name, code)
	}
}

// get asks a URL from the machine, whoever serves it; auth are kubectl's flags.
func (m *Machine) get(url string, auth ...string) (string, error) {
	if auth == nil {
		// kubectl asks the terminal unless it has some credentials; basic
		// authentication is none to anybody here.
		auth = []string{"--username=nobody", "--password=none"}
	}
	slash := strings.Index(url[len("https://"):], "/") + len("https://")
	return m.Try(append([]string{bin("tools/kubectl"), "--kubeconfig=/dev/null", "--insecure-skip-tls-verify", "--request-timeout=5s",
		"--server=" + url[:slash], "get", "--raw", url[slash:]}, auth...)...)
}

// as are kubectl's flags for a client certificate base.crt with its key.
func as(base string) []string {
	return []string{"--client-certificate=" + base + ".crt", "--client-key=" + base + ".key"}
}

// answers waits until the program says ok at a URL.
func (m *Machine) answers(a *alone, within time.Duration, url string, auth ...string) {
	m.t.Helper()
	Eventually(m.t, within, func() error {
		select {
		case <-a.Done:
			m.t.Fatalf("%s ended", a.name)
		default:
		}
		out, err := m.get(url, auth...)
		if err != nil {
			return fmt.Errorf("%s: %w: %s", a.name, err, out)
		}
		return nil
	})
}

func (m *Machine) write(name, text string) string {
	m.t.Helper()
	path := filepath.Join(m.Dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		m.t.Fatal(err)
	}
	return path
}

// kubeconfig of a user whose certificate is in the data directory's pki.
func (m *Machine) kubeconfig(user string) string {
	m.t.Helper()
	return m.write(user+".kubeconfig", m.Kubeconfig(user))
}

const aloneNode = `apiVersion: v1
kind: Node
metadata:
  name: by-hand
  labels: {kubernetes.io/hostname: by-hand}
`

const aloneDeployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      # Nobody keeps the node's Lease, so its taints come after a while.
      tolerations: [{operator: Exists}]
      containers: [{name: web, image: example.org/web:1, resources: {requests: {cpu: 100m}}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
`

// TestComponentsAlone runs the control plane as four processes of upstream's
// names, under RBAC, on the certificates of `proa server`.
func TestComponentsAlone(t *testing.T) {
	m := NewNetwork(t).NewMachine(t, "alone")
	first := m.StartServer("--no-node")
	first.Kubectl("create", "configmap", "before", "--from-literal=kept=yes")
	first.Stop()

	pki := func(name string) string { return filepath.Join(m.Data(), "pki", name) }
	store := m.alone("etcd", "--name", "default", "--data-dir", filepath.Join(m.Data(), "etcd"),
		"--listen-client-urls", "https://127.0.0.1:2379", "--advertise-client-urls", "https://127.0.0.1:2379",
		"--listen-peer-urls", "https://127.0.0.1:2380", "--initial-advertise-peer-urls", "https://127.0.0.1:2380",
		"--initial-cluster", "default=https://127.0.0.1:2380",
		"--cert-file", pki("etcd/server.crt"), "--key-file", pki("etcd/server.key"),
		"--trusted-ca-file", pki("etcd/ca.crt"), "--client-cert-auth",
		"--peer-cert-file", pki("etcd/peer.crt"), "--peer-key-file", pki("etcd/peer.key"),
		"--peer-trusted-ca-file", pki("etcd/ca.crt"), "--peer-client-cert-auth")
	m.answers(store, 30*time.Second, "https://127.0.0.1:2379/health", as(pki("apiserver-etcd-client"))...)

	api := m.alone("kube-apiserver",
		"--etcd-servers=https://127.0.0.1:2379", "--etcd-cafile="+pki("etcd/ca.crt"),
		"--etcd-certfile="+pki("apiserver-etcd-client.crt"), "--etcd-keyfile="+pki("apiserver-etcd-client.key"),
		"--advertise-address="+m.Address, "--secure-port=6443", "--allow-privileged=true",
		"--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction", "--enable-bootstrap-token-auth=true",
		"--client-ca-file="+pki("ca.crt"), "--tls-cert-file="+pki("apiserver.crt"), "--tls-private-key-file="+pki("apiserver.key"),
		"--kubelet-client-certificate="+pki("apiserver-kubelet-client.crt"), "--kubelet-client-key="+pki("apiserver-kubelet-client.key"),
		"--proxy-client-cert-file="+pki("front-proxy-client.crt"), "--proxy-client-key-file="+pki("front-proxy-client.key"),
		"--requestheader-client-ca-file="+pki("front-proxy-ca.crt"), "--requestheader-allowed-names=front-proxy-client",
		"--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
		"--service-account-issuer=https://kubernetes.default.svc.cluster.local",
		"--service-account-key-file="+pki("sa.pub"), "--service-account-signing-key-file="+pki("sa.key"),
		"--service-cluster-ip-range=10.96.0.0/16", "--kubelet-timeout=5s")
	m.answers(api, time.Minute, "https://"+m.Address+":6443/readyz")
	if !strings.Contains(api.Output(), "warning: --kubelet-timeout has no effect: ") {
		t.Error("no warning about a flag without effect")
	}

	control := m.alone("kube-controller-manager", "--kubeconfig="+m.kubeconfig("controller-manager"), "--leader-elect=true",
		"--cluster-cidr=10.244.0.0/16", "--allocate-node-cidrs=true", "--service-cluster-ip-range=10.96.0.0/16",
		"--root-ca-file="+pki("ca.crt"), "--cluster-signing-cert-file="+pki("ca.crt"), "--cluster-signing-key-file="+pki("ca.key"),
		"--use-service-account-credentials=true", "--controllers=*",
		"--authentication-kubeconfig="+m.kubeconfig("controller-manager"), "--authorization-kubeconfig="+m.kubeconfig("controller-manager"))
	sched := m.alone("kube-scheduler", "--kubeconfig="+m.kubeconfig("scheduler"),
		"--authentication-kubeconfig="+m.kubeconfig("scheduler"), "--authorization-kubeconfig="+m.kubeconfig("scheduler"))

	k := &Proa{Machine: m}
	if out := k.Kubectl("get", "configmap", "before", "-o", "jsonpath={.data.kept}"); out != "yes" {
		t.Errorf("what the one process wrote is not there: %q", out)
	}
	k.Apply(aloneNode)
	k.Kubectl("patch", "node", "by-hand", "--subresource=status", "--type=merge", "-p",
		`{"status":{"capacity":{"cpu":"4","memory":"8Gi","pods":"110"},"allocatable":{"cpu":"4","memory":"8Gi","pods":"110"},"addresses":[{"type":"InternalIP","address":"`+m.Address+`"}],"conditions":[{"type":"Ready","status":"True","reason":"Test","message":"by hand"}]}}`)
	k.Apply(aloneDeployment)
	k.EventuallySays("by-hand by-hand by-hand", 90*time.Second, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[*].spec.nodeName}")
	k.EventuallySays("10.244.", 30*time.Second, "get", "node", "by-hand", "-o", "jsonpath={.spec.podCIDR}")
	k.EventuallySays("web", 30*time.Second, "get", "endpointslices", "-o", "name")
	for _, lease := range []string{"kube-controller-manager", "kube-scheduler"} {
		k.EventuallySays("_", 30*time.Second, "get", "lease", "-n", "kube-system", lease, "-o", "jsonpath={.spec.holderIdentity}")
	}

	proxy := m.alone("kube-proxy", "--kubeconfig="+filepath.Join(m.Data(), "admin.kubeconfig"), "--hostname-override=by-hand",
		"--cluster-cidr=10.244.0.0/16", "--proxy-mode=nftables")
	m.answers(proxy, 30*time.Second, "http://"+m.Address+":10256/healthz")
	m.answers(proxy, 30*time.Second, "https://10.96.0.1/version")
	if out, err := m.get("http://127.0.0.1:10249/metrics"); err != nil || !strings.Contains(out, "kubeproxy_sync_proxy_rules_duration_seconds_count") {
		t.Errorf("metrics of kube-proxy: %v: %.500s", err, out)
	}
	proxy.stop(m)
	if out := m.must("nft", "list", "tables"); !strings.Contains(out, "proa-kube-proxy") {
		t.Errorf("rules do not stay when kube-proxy ends: %s", out)
	}
	m.must(m.link("kube-proxy"), "--cleanup")
	if out := m.must("nft", "list", "tables"); strings.Contains(out, "proa-kube-proxy") {
		t.Errorf("rules after kube-proxy --cleanup: %s", out)
	}

	// Health is for everyone, metrics for those with rights.
	for a, at := range map[*alone]struct{ url, metric string }{
		control: {"https://127.0.0.1:10257", "controller_runtime_reconcile_total"}, sched: {"https://127.0.0.1:10259", "scheduler_schedule_attempts_total"},
	} {
		m.answers(a, 30*time.Second, at.url+"/healthz")
		if out, err := m.get(at.url + "/metrics"); err == nil {
			t.Errorf("%s: metrics without credentials: %.200s", a.name, out)
		}
		if out, err := m.get(at.url+"/metrics", as(pki("admin"))...); err != nil || !strings.Contains(out, at.metric) {
			t.Errorf("%s: no %s in its metrics: %v: %.500s", a.name, at.metric, err, out)
		}
	}

	// The scheduler explains itself through an aggregated API.
	sample, err := os.ReadFile("../../config/samples/scheduler-alone.yaml")
	if err != nil {
		t.Fatal(err)
	}
	k.Apply(strings.ReplaceAll(string(sample), "192.0.2.10", m.Address))
	k.Kubectl("wait", "--for=condition=Available", "apiservice/v1alpha1.insight.proa.dev", "--timeout=60s")
	k.Kubectl("run", "huge", "--image=proa.local/webapp:1.0", `--overrides={"spec":{"containers":[{"name":"huge","image":"x","resources":{"requests":{"cpu":"64"}}}]}}`)
	k.EventuallySays("none of 1 nodes can take it", 30*time.Second, "get", "schedulingexplanations")

	// Each controller acts as an account of its own.
	k.EventuallySays("serviceaccount/job-controller", 30*time.Second, "get", "serviceaccounts", "-n", "kube-system", "-o", "name")
	// Each controller's rights: a namespace with all in it goes, dependents are
	// collected, a CSR is approved and signed.
	k.Kubectl("create", "namespace", "going")
	k.EventuallySays("kube-root-ca.crt", 30*time.Second, "get", "configmaps", "-n", "going", "-o", "name")
	k.EventuallySays("default", 30*time.Second, "get", "serviceaccounts", "-n", "going", "-o", "name")
	k.Kubectl("delete", "namespace", "going", "--timeout=60s")
	// In the background: without a kubelet the pods themselves do not go.
	k.Kubectl("delete", "deployment", "web", "--cascade=background", "--wait=false")
	k.EventuallySays("No resources found", time.Minute, "get", "replicasets")
	k.Apply(m.csr())
	k.Kubectl("certificate", "approve", "jane")
	k.EventuallySays("Issued", 30*time.Second, "get", "csr", "jane")

	for _, a := range []*alone{control, sched} {
		for _, l := range strings.Split(a.Output(), "\n") {
			if strings.Contains(l, "forbidden") {
				t.Errorf("%s lacks rights: %s", a.name, l)
			}
		}
	}
}

// csr is a request for a client certificate.
func (m *Machine) csr() string {
	m.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		m.t.Fatal(err)
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: "jane"}}, key)
	if err != nil {
		m.t.Fatal(err)
	}
	return fmt.Sprintf(`apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: jane}
spec:
  signerName: kubernetes.io/kube-apiserver-client
  usages: [client auth]
  request: %s
`, base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})))
}

// authority is a CA of a test's own.
type authority struct {
	t    *testing.T
	dir  string
	key  *ecdsa.PrivateKey
	cert *x509.Certificate
}

// newAuthority makes a CA and writes it to dir/name.crt and .key.
func newAuthority(t *testing.T, dir, name string) *authority {
	t.Helper()
	c := &authority{t: t, dir: dir}
	c.cert, c.key = c.issue(name, &x509.Certificate{Subject: pkix.Name{CommonName: "envtest-environment"}, IsCA: true,
		BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature})
	return c
}

// issue signs a certificate, by itself if there is no CA yet, and writes it and its key.
func (c *authority) issue(name string, template *x509.Certificate) (*x509.Certificate, *ecdsa.PrivateKey) {
	c.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		c.t.Fatal(err)
	}
	template.SerialNumber = big.NewInt(time.Now().UnixNano())
	template.NotBefore, template.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour)
	parent, signer := c.cert, c.key
	if parent == nil {
		parent, signer = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		c.t.Fatal(err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		c.t.Fatal(err)
	}
	for suffix, block := range map[string]*pem.Block{".crt": {Type: "CERTIFICATE", Bytes: der}, ".key": {Type: "PRIVATE KEY", Bytes: keyDER}} {
		if err := os.WriteFile(filepath.Join(c.dir, name+suffix), pem.EncodeToMemory(block), 0o600); err != nil {
			c.t.Fatal(err)
		}
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		c.t.Fatal(err)
	}
	return cert, key
}

// TestEnvtest starts what controller-runtime's envtest starts: etcd and
// kube-apiserver from one directory, with its flags and its certificates.
func TestEnvtest(t *testing.T) {
	m := NewNetwork(t).NewMachine(t, "envtest")
	for name, has := range map[string]map[string]bool{
		"etcd": {"unsafe-no-fsync": true}, "kube-apiserver": {"insecure-port": false, "secure-port": true},
	} {
		help := m.must(m.link(name), "--help")
		for flag, want := range has {
			if got := strings.Contains(help, "\n      --"+flag) || strings.Contains(help, "\n  --"+flag) || strings.Contains(help, "\n    --"+flag); got != want {
				t.Errorf("%s --help has --%s: %v, want %v", name, flag, got, want)
			}
		}
	}
	_, client := m.envtest(t)
	kubectl := func(args ...string) string { return m.must(append(client, args...)...) }
	for _, want := range []string{"default", "kube-system"} {
		if out := kubectl("get", "namespaces", "-o", "name"); !strings.Contains(out, "namespace/"+want) {
			t.Errorf("no namespace %s in\n%s", want, out)
		}
	}
	// Without the ServiceAccount plugin and controllers a pod can be made, and nothing happens to it.
	kubectl("run", "web", "--image=example.org/web:1", "--restart=Never")
	if out := kubectl("get", "pod", "web", "-o", "jsonpath={.status.phase}"); out != "Pending" {
		t.Errorf("pod: %q", out)
	}
}

// envtest starts etcd and kube-apiserver as envtest does; client is kubectl as
// the administrator of it.
func (m *Machine) envtest(t *testing.T) (api *alone, client []string) {
	t.Helper()
	store := m.alone("etcd", "--advertise-client-urls=http://127.0.0.1:4001", "--data-dir="+filepath.Join(m.Dir, "etcd"),
		"--listen-client-urls=http://127.0.0.1:4001", "--listen-peer-urls=http://localhost:4002", "--unsafe-no-fsync=true")
	m.answers(store, 20*time.Second, "http://127.0.0.1:4001/health")

	dir := filepath.Join(m.Dir, "certs")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	file := func(name string) string { return filepath.Join(dir, name) }
	newAuthority(t, dir, "sa-signer")
	newAuthority(t, dir, "client-cert-auth-ca").issue("admin", &x509.Certificate{ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		Subject: pkix.Name{CommonName: "default", Organization: []string{"system:masters"}}})

	api = m.alone("kube-apiserver", "--allow-privileged=true", "--authorization-mode=RBAC", "--bind-address=127.0.0.1",
		"--cert-dir="+dir, "--client-ca-file="+file("client-cert-auth-ca.crt"), "--disable-admission-plugins=ServiceAccount",
		"--etcd-servers=http://127.0.0.1:4001", "--secure-port=4003", "--service-account-issuer=https://127.0.0.1:4003/",
		"--service-account-key-file="+file("sa-signer.crt"), "--service-account-signing-key-file="+file("sa-signer.key"),
		"--service-cluster-ip-range=10.0.0.0/24")
	m.answers(api, 20*time.Second, "https://127.0.0.1:4003/healthz")
	return api, append([]string{m.link("kubectl"), "--server=https://127.0.0.1:4003", "--insecure-skip-tls-verify"}, as(file("admin"))...)
}

// TestProgramNames: wrong flags and values that nothing carries out are refused as
// usage, versions are those of the cluster.
func TestProgramNames(t *testing.T) {
	m := NewNetwork(t).NewMachine(t, "names")
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"} {
		if out := m.must(m.link(name), "--version"); !strings.HasPrefix(out, "Kubernetes v1.") {
			t.Errorf("%s --version: %s", name, out)
		}
		out, err := m.Try(m.link(name), "--no-such-flag")
		if exit, ok := err.(*exec.ExitError); !ok || exit.ExitCode() != 2 || !strings.HasPrefix(out, name+": unknown flag") {
			t.Errorf("%s --no-such-flag: %v: %s", name, err, out)
		}
	}
	for flag, program := range map[string]string{
		"--enable-logs-handler": "kube-apiserver", "--cloud-provider=aws": "kube-controller-manager", "--logging-format=json": "kube-scheduler",
		"--read-only-port=10255": "kubelet", "--proxy-mode=ipvs": "kube-proxy", "--feature-gates=WorkloadWithJob=true": "kube-controller-manager",
	} {
		out, err := m.Try(m.link(program), flag)
		name, _, _ := strings.Cut(flag, "=")
		if exit, ok := err.(*exec.ExitError); !ok || exit.ExitCode() != 2 || !strings.HasPrefix(out, program+": invalid argument") || !strings.Contains(out, name) {
			t.Errorf("%s %s: %v: %s", program, flag, err, out)
		}
	}
	for program, kind := range map[string]string{
		"kubelet":        "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nreadOnlyPort: 10255\n",
		"kube-proxy":     "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\nmode: ipvs\n",
		"kube-scheduler": "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nextenders: [{urlPrefix: x}]\n",
	} {
		file := m.write(program+".yaml", kind)
		out, err := m.Try(m.link(program), "--config="+file)
		if exit, ok := err.(*exec.ExitError); !ok || exit.ExitCode() != 2 || !strings.Contains(out, "--config "+file) {
			t.Errorf("%s with %q: %v: %s", program, kind, err, out)
		}
	}
	if out := m.must(m.link("etcd"), "--version"); !strings.HasPrefix(out, "etcd Version: 3.") {
		t.Errorf("etcd --version: %s", out)
	}
	if out := m.must(bin("proa"), "completion", "bash"); !strings.Contains(out, "__start_proa") {
		t.Error("no bash completion")
	}
}

// TestKubeletAlone runs the node agent as kubelet on a container runtime that is
// there already: the one that `proa server` leaves running when it stops.
func TestKubeletAlone(t *testing.T) {
	p := newCluster(t)
	p.EventuallySays("Ready", time.Minute, "get", "nodes")
	p.Stop()
	p.args = append(p.args, "--no-node")
	p.Start()

	id, err := os.ReadFile(filepath.Join(p.Data(), "cluster-id"))
	if err != nil {
		t.Fatal(err)
	}
	cluster := "proa-" + strings.TrimSpace(string(id))
	// It is for the runtime to say that its cgroup driver is another one.
	config := p.write("kubelet.yaml", fmt.Sprintf(`apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/%s/containerd.sock
podLogsDir: %s
cgroupRoot: /%s
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
cgroupDriver: systemd
containerLogMaxSize: 1Mi
tlsMinVersion: VersionTLS13
failSwapOn: false
failCgroupV1: false
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: %s}}
authorization: {mode: Webhook}
`, cluster, filepath.Join(p.Dir, "pods"), cluster, filepath.Join(p.Data(), "pki", "ca.crt")))
	// Further files change it; the node has a pod of its own.
	dropins := filepath.Dir(p.write("kubelet.conf.d/10-node.conf", "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"+
		"containerLogMaxSize: 2Mi\nenableSystemLogQuery: true\nstaticPodPath: "+filepath.Join(p.Data(), "pod-manifests")+"\n"))
	p.manifest("own", 8085, "a pod of the node's own")
	server := filepath.Join("nodes", p.Name, "kubelet-server")
	p.alone("kubelet", "--config="+config, "--config-dir="+dropins, "--kubeconfig="+p.kubeconfig(filepath.Join("nodes", p.Name, "kubelet-client")),
		"--root-dir="+filepath.Join(p.Dir, "kubelet"), "--hostname-override="+p.Name, "--node-ip="+p.Address,
		"--tls-cert-file="+filepath.Join(p.Data(), "pki", server+".crt"), "--tls-private-key-file="+filepath.Join(p.Data(), "pki", server+".key"),
		"--runtime-cgroups=/system.slice/containerd.service", "--max-pods=17", harness.FullDisk)
	m := p.Machine
	Eventually(t, time.Minute, func() error {
		out, err := m.get("http://127.0.0.1:10248/healthz")
		if err != nil {
			return fmt.Errorf("kubelet's health port: %w: %s", err, out)
		}
		return nil
	})

	p.Apply(toolbox)
	p.Kubectl("wait", "--for=condition=Ready", "pod/toolbox", "--timeout=90s")
	if out := p.Kubectl("get", "node", p.Name, "-o", "jsonpath={.status.capacity.pods}"); out != "17" {
		t.Errorf("capacity of pods %s, want that of --max-pods, 17", out)
	}
	p.EventuallySays("started", 10*time.Second, "logs", "toolbox")
	if out := p.Kubectl("exec", "toolbox", "--", "cat", "/etc/resolv.conf"); !strings.Contains(out, "nameserver 10.96.0.10") {
		t.Errorf("resolv.conf of a pod: %s", out)
	}
	p.greets(8085, "a pod of the node's own")
	p.EventuallySays("Running", 20*time.Second, "get", "pod", "own-"+p.Name)
	node := "/api/v1/nodes/" + p.Name + "/proxy"
	p.EventuallySays("log not found for no-such-service", 20*time.Second, "get", "--raw", node+"/logs/?query=no-such-service")
	for _, metric := range []string{"container_cpu_usage_seconds_total", "container_threads"} {
		p.EventuallySays(metric+`{container="toolbox",`, 30*time.Second, "get", "--raw", node+"/metrics/cadvisor")
	}
	p.Kubectl("delete", "pod", "toolbox", "--timeout=30s")
	p.manifest("own", 0, "")
	p.Kubectl("wait", "--for=delete", "pod/own-"+p.Name, "--timeout=60s")
}
