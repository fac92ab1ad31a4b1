package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/controllers/scheduler/framework"
	"proa.dev/proa/controllers/scheduler/placement"
)

// WithoutExtenders is the caveat of answers about pods that concern extenders. They are others'
// programs, and may take a question for a decision.
const WithoutExtenders = "extenders were not asked for this answer: they may reject nodes or prefer others"

// Imminent ends the summary of a waiting pod that plugins have nothing against.
const Imminent = "; it is about to be placed"

// named is how many nodes of a group are told by name.
const named = 10

// ranks is how many groups of nodes that can take a pod are told apart by their scores.
const ranks = 20

// Explain says why a pod is on its node or on none, by what the plugins say of each node now. The
// cluster is the caller's copy: the pod is taken out of it. choice may be nil.
func Explain(pod *v1.Pod, plugins []framework.Weighted, cluster *framework.Cluster, choice *v1alpha1.Choice) v1alpha1.SchedulingExplanation {
	out := v1alpha1.SchedulingExplanation{
		ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID, Labels: pod.Labels, CreationTimestamp: pod.CreationTimestamp},
		Node:       pod.Spec.NodeName, Choice: choice,
	}
	cluster.RemovePod(pod.UID)
	free := *pod
	free.Spec.NodeName = ""
	pending := framework.NewPending(&free)
	all, reject := placement.Judge(plugins, pending, cluster)
	out.Groups = groups(pending, all)
	feasible := 0
	for i := range all {
		if len(all[i].Against) == 0 {
			feasible++
		}
	}
	switch {
	case out.Node != "" && choice != nil:
		out.Summary = fmt.Sprintf("%s was the best of %d nodes that could take the pod, of %d", out.Node, choice.Feasible, choice.Nodes)
	case out.Node != "":
		out.Summary = fmt.Sprintf("it was placed on %s before what is remembered; now %d of %d nodes could take it", out.Node, feasible, len(all))
	case len(pod.Spec.SchedulingGates) > 0:
		var gates []string
		for _, g := range pod.Spec.SchedulingGates {
			gates = append(gates, g.Name)
		}
		out.Summary = "it waits until its scheduling gates are taken away: " + strings.Join(gates, ", ")
	case reject != nil:
		out.Summary = "it waits: " + strings.Join(reject.Reasons, ", ")
	case feasible > 0:
		out.Summary = fmt.Sprintf("%d of %d nodes can take it", feasible, len(all)) + Imminent
	case len(all) == 0:
		out.Summary = "there are no nodes"
	default:
		out.WaysOut = waysOut(pending, all)
		out.Summary = fmt.Sprintf("none of %d nodes can take it", len(all))
		if len(out.WaysOut) > 0 {
			out.Summary += "; " + out.WaysOut[0]
		}
	}
	return out
}

// groups puts nodes together of which the same is said, those that can take the pod first.
func groups(pod *framework.Pending, all []placement.Judgement) []v1alpha1.NodeGroup {
	byWords := map[string][]*placement.Judgement{}
	for i := range all {
		var words []string
		for _, s := range all[i].Against {
			words = append(words, s.Plugin+": "+strings.Join(s.Reasons, ", "))
		}
		key := strings.Join(words, "\n") + fmt.Sprint(all[i].Scores)
		byWords[key] = append(byWords[key], &all[i])
	}
	var out []v1alpha1.NodeGroup
	for _, members := range byWords {
		slices.SortFunc(members, func(a, b *placement.Judgement) int {
			return cmp.Compare(a.Node.Name(), b.Node.Name())
		})
		g := v1alpha1.NodeGroup{Count: int32(len(members)), Scores: scores(members[0].Scores), Total: members[0].Total}
		for _, m := range members[:min(named, len(members))] {
			g.Nodes = append(g.Nodes, m.Node.Name())
		}
		for _, s := range members[0].Against {
			verdict := v1alpha1.Verdict{Plugin: s.Plugin, Reason: strings.Join(s.Reasons, ", ")}
			if s.Plugin == "NodeResourcesFit" {
				near := nearest(pod, members)
				verdict.Detail = near.String() + near.takers(pod.Namespace)
			}
			g.Verdicts = append(g.Verdicts, verdict)
		}
		out = append(out, g)
	}
	slices.SortFunc(out, func(a, b v1alpha1.NodeGroup) int {
		return cmp.Or(cmp.Compare(min(1, len(a.Verdicts)), min(1, len(b.Verdicts))), cmp.Compare(b.Total, a.Total), cmp.Compare(b.Count, a.Count), cmp.Compare(a.Nodes[0], b.Nodes[0]))
	})
	return mixWorst(out)
}

// mixWorst makes one group of the feasible ones after the first ranks: in a busy cluster hardly two
// nodes have the same scores.
func mixWorst(all []v1alpha1.NodeGroup) []v1alpha1.NodeGroup {
	if len(all) <= ranks {
		return all
	}
	rest, end := &all[ranks], ranks+1
	for ; end < len(all) && len(all[end].Verdicts) == 0; end++ {
		names := all[end].Nodes
		rest.Nodes = append(rest.Nodes, names[:min(len(names), named-len(rest.Nodes))]...)
		rest.Count, rest.Mixed = rest.Count+all[end].Count, true
	}
	return slices.Delete(all, ranks+1, end)
}

func scores(in []placement.Score) (out []v1alpha1.PluginScore) {
	for _, s := range in {
		out = append(out, v1alpha1.PluginScore{Plugin: s.Plugin, Score: s.Score})
	}
	return out
}
