// Package extender asks other programs about pods and nodes over HTTP, as kube-scheduler's
// extenders are asked (KubeSchedulerConfiguration, field extenders).
package extender

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	extenderv1 "k8s.io/kube-scheduler/extender/v1"
)

// Extender is one such program. Verbs are appended to URL; an empty one is never asked.
type Extender struct {
	URL                string
	Filter, Prioritize string
	Preempt, Bind      string
	Weight             int64
	Client             *http.Client
	NamesOnly          bool     // it knows the nodes by itself
	Resources          []string // only pods that ask for one of them concern it; all if empty
	Ignorable          bool     // pods are placed without it if it does not answer
}

// Concerns tells whether the extender is asked about a pod.
func (e *Extender) Concerns(pod *v1.Pod) bool {
	asks := func(c v1.Container) bool {
		return slices.ContainsFunc(e.Resources, func(name string) bool {
			_, requested := c.Resources.Requests[v1.ResourceName(name)]
			_, limited := c.Resources.Limits[v1.ResourceName(name)]
			return requested || limited
		})
	}
	return len(e.Resources) == 0 || slices.ContainsFunc(pod.Spec.Containers, asks) || slices.ContainsFunc(pod.Spec.InitContainers, asks)
}

// Choice is what extenders leave of nodes that plugins would take, with scores, and why not the others.
type Choice struct {
	Scores map[string]int64
	Failed map[string]string
}

// Ask has every extender that a pod concerns filter and rate nodes. scores are the plugins'.
func Ask(ctx context.Context, all []*Extender, pod *v1.Pod, nodes []*v1.Node, scores []int64) (Choice, error) {
	out := Choice{Scores: map[string]int64{}, Failed: map[string]string{}}
	for i, n := range nodes {
		out.Scores[n.Name] = scores[i]
	}
	left := func() (rest []*v1.Node) {
		for _, n := range nodes {
			if _, ok := out.Scores[n.Name]; ok {
				rest = append(rest, n)
			}
		}
		return rest
	}
	for _, e := range all {
		if e.Filter == "" || !e.Concerns(pod) || len(out.Scores) == 0 {
			continue
		}
		if err := e.filter(ctx, pod, left(), &out); err != nil && !e.Ignorable {
			return out, fmt.Errorf("extender %s: %w", e.URL, err)
		}
	}
	for _, e := range all {
		if e.Prioritize == "" || !e.Concerns(pod) || len(out.Scores) < 2 {
			continue
		}
		var rated extenderv1.HostPriorityList
		if err := e.send(ctx, e.Prioritize, e.args(pod, left()), &rated); err != nil {
			continue // as upstream: its opinion is missing
		}
		for _, r := range rated {
			if _, ok := out.Scores[r.Host]; ok { // from its range to the plugins'
				out.Scores[r.Host] += r.Score * e.Weight * (100 / extenderv1.MaxExtenderPriority)
			}
		}
	}
	return out, nil
}

func (e *Extender) filter(ctx context.Context, pod *v1.Pod, nodes []*v1.Node, out *Choice) error {
	var result extenderv1.ExtenderFilterResult
	if err := e.send(ctx, e.Filter, e.args(pod, nodes), &result); err != nil {
		return err
	}
	if result.Error != "" {
		return errors.New(result.Error)
	}
	kept := map[string]bool{}
	switch {
	case e.NamesOnly && result.NodeNames != nil:
		for _, name := range *result.NodeNames {
			kept[name] = true
		}
	case result.Nodes != nil:
		for i := range result.Nodes.Items {
			kept[result.Nodes.Items[i].Name] = true
		}
	}
	for _, n := range nodes {
		if kept[n.Name] {
			continue
		}
		delete(out.Scores, n.Name)
		why := result.FailedNodes[n.Name]
		if why == "" {
			why = result.FailedAndUnresolvableNodes[n.Name]
		}
		if why == "" {
			why = "node(s) were rejected by extender " + e.URL
		}
		out.Failed[n.Name] = why
	}
	return nil
}

// Assign has the extender bind a pod.
func (e *Extender) Assign(ctx context.Context, pod *v1.Pod, node string) error {
	var result extenderv1.ExtenderBindingResult
	err := e.send(ctx, e.Bind, &extenderv1.ExtenderBindingArgs{PodName: pod.Name, PodNamespace: pod.Namespace, PodUID: pod.UID, Node: node}, &result)
	if err == nil && result.Error != "" {
		err = errors.New(result.Error)
	}
	return err
}

func (e *Extender) args(pod *v1.Pod, nodes []*v1.Node) *extenderv1.ExtenderArgs {
	args := &extenderv1.ExtenderArgs{Pod: pod}
	if e.NamesOnly {
		names := make([]string, len(nodes))
		for i, n := range nodes {
			names[i] = n.Name
		}
		args.NodeNames = &names
		return args
	}
	args.Nodes = &v1.NodeList{}
	for _, n := range nodes {
		args.Nodes.Items = append(args.Nodes.Items, *n)
	}
	return args
}

func (e *Extender) send(ctx context.Context, verb string, args, result any) error {
	body, err := json.Marshal(args)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimRight(e.URL, "/")+"/"+verb, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := e.Client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: status %s", verb, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(result)
}
