// Package api has tests that speak to the API server in plain HTTPS: status codes, causes and
// content types as upstream's, for good requests and bad ones. The cluster is in the test's
// own process, so they need neither root nor a built program.
package api

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"proa.dev/proa/cluster"
	"proa.dev/proa/cluster/clustertest"
	"proa.dev/proa/test/harness"
)

// server is the API server of a cluster.
type server struct {
	*clustertest.Cluster
	pki string
}

// start starts a cluster whose data are in dir.
func start(t *testing.T, dir string) *server {
	return &server{clustertest.Start(t, clustertest.Simulated(1), func(c *cluster.Config) { c.DataDir = dir }), filepath.Join(dir, "pki")}
}

// client is a client with these certificates.
func (s *server) client(t *testing.T, certs ...tls.Certificate) *harness.Client {
	t.Helper()
	ca, err := os.ReadFile(filepath.Join(s.pki, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	return harness.NewClient(t, s.URL(), &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool, Certificates: certs}, ForceAttemptHTTP2: true})
}

func (s *server) admin(t *testing.T) *harness.Client {
	t.Helper()
	cert, err := tls.LoadX509KeyPair(filepath.Join(s.pki, "admin.crt"), filepath.Join(s.pki, "admin.key"))
	if err != nil {
		t.Fatal(err)
	}
	return s.client(t, cert)
}

func (s *server) anonymous(t *testing.T) *harness.Client { return s.client(t) }

const (
	cms  = "/api/v1/namespaces/default/configmaps"
	deps = "/apis/apps/v1/namespaces/default/deployments"
)

func configMap(name string) string {
	return `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"` + name + `","labels":{"set":"api"}},"data":{"a":"b"}}`
}

// eventually tries until check returns nil; it fails the test after the time.
func eventually(t *testing.T, within time.Duration, check func() error) {
	t.Helper()
	var err error
	for end := time.Now().Add(within); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if err = check(); err == nil {
			return
		}
	}
	t.Fatal(err)
}

func TestAPI(t *testing.T) {
	s := start(t, t.TempDir())
	eventually(t, time.Minute, func() error { // controllers write it
		if a := s.admin(t).Get(cms + "/kube-root-ca.crt"); a.Code != http.StatusOK {
			return errors.New(a.Body)
		}
		return nil
	})
	for _, c := range []struct {
		name string
		run  func(*testing.T, *server, *harness.Client)
	}{
		{"bodies", apiBodies}, {"field validation", apiFieldValidation}, {"invalid and immutable", apiInvalid},
		{"conflicts and preconditions", apiConflicts}, {"methods and media types", apiMedia}, {"selectors", apiSelectors},
		{"chunks", apiChunks}, {"resource versions", apiResourceVersions}, {"watch", apiWatch}, {"tables and metadata", apiTables},
		{"discovery and schemas", apiDiscovery}, {"dry run and generated names", apiDryRun}, {"delete collection", apiDeleteCollection},
		{"plain writes", apiPlainWrites}, {"server-side apply", apiApply}, {"anonymous", apiAnonymous}, {"authorization and impersonation", apiRBAC},
		{"tokens", apiTokens}, {"bootstrap token", apiBootstrap}, {"subresources", apiSubresources}, {"defaults of kinds", apiDefaults},
	} {
		t.Run(c.name, func(t *testing.T) { c.run(t, s, s.admin(t)) })
	}
}

// TestWatchResumesAfterARestart holds a version over a restart of the server. A new server's
// watch cache starts at its first list: what is older is either delivered or refused
// with 410, upon which clients list anew; nothing is passed over in silence.
func TestWatchResumesAfterARestart(t *testing.T) {
	dir, version := t.TempDir(), ""
	t.Run("before", func(t *testing.T) {
		c := start(t, dir).admin(t)
		version = c.Do("POST", cms, configMap("before")).Is(201).At("metadata.resourceVersion")
		c.Do("POST", cms, configMap("missed")).Is(201)
	})
	t.Run("after", func(t *testing.T) {
		c := start(t, dir).admin(t)
		const query = cms + "?watch=true&allowWatchBookmarks=true&labelSelector=set%3Dapi&resourceVersion="
		next := c.Watch(query + version)
		c.Do("POST", cms, configMap("after")).Is(201)
		want := []string{"missed", "after"}
		e := next()
		if e.Type == "ERROR" && e.Object.Code == 410 {
			list := c.Get(cms+"?labelSelector=set%3Dapi").Is(200, `"before"`, `"missed"`, `"after"`)
			next = c.Watch(query + list.At("metadata.resourceVersion"))
			c.Do("POST", cms, configMap("later")).Is(201)
			want, e = []string{"later"}, next()
		}
		for _, name := range want {
			if e.Type != "ADDED" || e.Object.Metadata.Name != name {
				t.Fatalf("after the restart: %+v, want %s", e, name)
			}
			if name != want[len(want)-1] {
				e = next()
			}
		}
		c.Do("DELETE", cms+"?labelSelector=set%3Dapi", "").Is(200)
		if strings.Contains(c.Get(cms).Body, `"missed"`) {
			t.Error("what was deleted is there")
		}
	})
}
