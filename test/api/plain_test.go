package api

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"proa.dev/proa/test/harness"
)

// apiPlainWrites sends the same requests to two namespaces: to one as they are, which has them take
// the short way (apis/server/direct), to the other with a parameter that leaves them to the
// library's handlers. Codes, warnings and bodies are equal.
func apiPlainWrites(t *testing.T, _ *server, c *harness.Client) {
	const (
		core   = "/api/v1/namespaces/NS/"
		leases = "/apis/coordination.k8s.io/v1/namespaces/NS/leases"
		owner  = `{"apiVersion":"example.org/v1","kind":"Unknown","name":"o","uid":"1"}`
	)
	named := func(name, rest string) string { return `{"metadata":{"name":"` + name + `"}` + rest + `}` }
	pod := named("p", `,"spec":{"schedulerName":"none","automountServiceAccountToken":false,"containers":[{"name":"c","image":"i"}]}`)
	ways := map[string]string{"by-short": "", "by-library": "&pretty=false"}
	for namespace := range ways {
		c.Do("POST", "/api/v1/namespaces", named(namespace, "")).Is(201)
		c.Do("POST", "/api/v1/namespaces/"+namespace+"/serviceaccounts", named("default", "")) // unless a controller was quicker
	}
	varying := regexp.MustCompile(`"(uid|resourceVersion|creationTimestamp|time)":"[^"]*"|by-short|by-library`)
	for _, r := range []struct {
		code                      int
		method, path, query, body string
	}{
		{201, "POST", core + "configmaps", "", configMap("a")},
		{201, "POST", core + "configmaps", "", configMap("b")},
		{409, "POST", core + "configmaps", "", configMap("a")},
		{422, "POST", core + "configmaps", "", configMap("Wrong")},
		{201, "POST", core + "configmaps", "dryRun=All&fieldManager=m", configMap("c")},
		{422, "POST", core + "configmaps", "dryRun=Some", configMap("c")},
		{422, "POST", core + "configmaps", "fieldValidation=Some", configMap("c")},
		{201, "POST", core + "configmaps", "", named("c", `,"unknown":1`)},
		{400, "POST", core + "configmaps", "", named("d", `,"kind":"Secret"`)},
		{400, "POST", core + "configmaps", "", `{"metadata":{"name":"d","namespace":"other"}}`},
		{201, "POST", core + "configmaps", "dryRun=All", `{"metadata":{"name":"d","ownerReferences":[` + owner + `,` + owner + `]}}`},
		{405, "POST", core + "configmaps/d", "", configMap("d")},
		{405, "POST", "/api/v1/configmaps", "", configMap("d")},
		{404, "POST", core + "nodes", "", named("d", "")},
		{200, "PUT", core + "configmaps/a", "", named("a", `,"data":{"x":"1"}`)},
		{200, "PUT", core + "configmaps/b", "", named("b", `,"data":{"x":"2"}`)},
		{200, "PUT", core + "configmaps/b", "", `{"metadata":{"name":"b","managedFields":[{}]}}`},
		{400, "PUT", core + "configmaps/a", "", configMap("b")},
		{400, "PUT", core + "configmaps/a", "", `{}`},
		{404, "PUT", core + "configmaps/d", "", configMap("d")},
		{404, "PUT", core + "configmaps/a/status", "", configMap("a")},
		{405, "PUT", core + "configmaps", "", configMap("a")},
		{201, "PUT", leases + "/l", "", named("l", "")},
		{201, "POST", core + "endpoints", "", named("e", "")},
		{201, "POST", core + "pods", "", pod},
		{200, "PUT", core + "pods/p/status", "", pod},
		{404, "PUT", core + "pods/p/status/more", "", pod},
		{405, "POST", core + "pods/p/status", "", pod},
		{400, "POST", core + "pods/p/binding", "", named("q", `,"target":{"name":"n"}`)},
		{201, "POST", core + "pods/p/binding", "dryRun=All", named("p", `,"target":{"name":"n"}`)},
		{201, "POST", core + "pods/p/eviction", "", named("p", "")},
		{404, "PUT", core + "replicationcontrollers/r/scale", "", named("r", "")},
		{201, "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "", `{"spec":{"resourceAttributes":{"verb":"get"}}}`},
	} {
		said := map[string]string{}
		for namespace, more := range ways {
			a := c.Do(r.method, strings.Replace(r.path, "NS", namespace, 1)+"?"+r.query+more, r.body).Is(r.code)
			said[namespace] = varying.ReplaceAllString(fmt.Sprint(a.Header["Content-Type"], a.Header["Warning"], a.Body), "")
		}
		if said["by-short"] != said["by-library"] {
			t.Errorf("%+v:\nthe short way: %s\nthe library:   %s", r, said["by-short"], said["by-library"])
		}
	}
}
