package scheduler

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	extenderv1 "k8s.io/kube-scheduler/extender/v1"

	"proa.dev/proa/controllers/scheduler/extender"
)

func printQuestion(out *strings.Builder, q *question) {
	fmt.Fprintf(out, "%s?", q.about.item.Pod.Name)
	for _, n := range q.nodes.Nodes {
		fmt.Fprintf(out, " %s", n.Name)
	}
	for _, p := range q.preemptions {
		for _, v := range p.Victims {
			fmt.Fprintf(out, " %s:%s", p.Node, v.Name)
		}
	}
	fmt.Fprintln(out)
}

func (p *player) answer(word string, args map[string]string) answer {
	if word == "error" {
		return answer{err: errors.New("no answer")}
	}
	a := answer{nodes: extender.Choice{Scores: map[string]int64{}, Failed: map[string]string{}}, victims: extender.Victims{}}
	for i, n := range p.asked.nodes.Nodes {
		if slices.Contains(strings.Split(args["nodes"], ","), n.Name) {
			a.nodes.Scores[n.Name] = p.asked.nodes.Scores[i]
		} else {
			a.nodes.Failed[n.Name] = "node(s) are bad"
		}
	}
	for node, pod := range pairs(args["victims"]) {
		a.victims[node] = &extenderv1.MetaVictims{Pods: []*extenderv1.MetaPod{{UID: string(p.uid[pod])}}}
	}
	return a
}
