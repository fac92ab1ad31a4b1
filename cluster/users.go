package cluster

import (
	"errors"

	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"

	"proa.dev/proa/controllers"
	"proa.dev/proa/nodeagent"
	"proa.dev/proa/nodeidentity"
)

// Users of components that upstream has not. Their roles are in config/rbac/proa.yaml.
const (
	dnsUser            = "system:proa:dns"
	simulatedNodesUser = "system:proa:simulated-nodes"
	// manifestsUser may do all: what is in the files, only root decides.
	manifestsUser = "system:proa:manifests"
	// ownerUser may do all, too: the program that has the cluster as a value.
	ownerUser = "system:proa:owner"
)

const systemNamespace = "kube-system"

// localUsers are the components of the one process. Each has the rights of its
// roles, so that a fault of one reaches as far as them, and a rule that is missing
// shows. node is the name of this machine's, or empty.
func localUsers(node string) []user.Info {
	out := []user.Info{
		// The shared cache, and events.
		&user.DefaultInfo{Name: user.KubeControllerManager},
		&user.DefaultInfo{Name: user.KubeScheduler},
		&user.DefaultInfo{Name: user.KubeProxy},
		&user.DefaultInfo{Name: dnsUser},
		&user.DefaultInfo{Name: manifestsUser},
		&user.DefaultInfo{Name: ownerUser},
		// In the group for the priority of its requests; its name is no node's.
		&user.DefaultInfo{Name: simulatedNodesUser, Groups: []string{user.NodesGroup}},
	}
	if node != "" {
		out = append(out, &user.DefaultInfo{Name: nodeidentity.AgentUser + node, Groups: []string{user.NodesGroup}})
	}
	for _, account := range controllers.Accounts() {
		out = append(out, serviceaccount.UserInfo(systemNamespace, account, ""))
	}
	return out
}

// ways are those of this machine's node to the API.
func (p *controlPlane) ways(node string) (ways, error) {
	var errs []error
	as := func(name string) func() *rest.Config {
		config, err := p.api.LocalConfig(name)
		errs = append(errs, err)
		return func() *rest.Config { return rest.CopyConfig(config) }
	}
	w := ways{node: as(nodeidentity.AgentUser + node), proxy: as(user.KubeProxy), dns: as(dnsUser)}
	w.writer = p.api.LocalWriter(nodeidentity.AgentUser+node, nodeagent.Manager)
	return w, errors.Join(errs...)
}
