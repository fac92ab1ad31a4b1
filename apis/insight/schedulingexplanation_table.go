package insight

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"proa.dev/proa/apis/insight/v1alpha1"
	"proa.dev/proa/apis/kind"
)

// ConvertToTable implements rest.TableConvertor. A server is not told of -o wide, so rows cannot
// depend on it: a list has a row for each pod, with its groups of nodes in a wide column, and a
// single explanation one more row for each group.
func (r *explanationsREST) ConvertToTable(ctx context.Context, object, options runtime.Object) (*metav1.Table, error) {
	columns := explanationColumns()
	e, single := object.(*v1alpha1.SchedulingExplanation)
	if !single {
		columns = append(columns, kind.Column[*v1alpha1.SchedulingExplanation]{Name: "Groups", Priority: 1, Description: "What is said of how many nodes", Value: groupsInOneCell})
	}
	table, err := kind.NewTable(columns).ConvertToTable(ctx, object, options)
	if err != nil || !single {
		return table, err
	}
	for i := range e.Groups {
		g := &e.Groups[i]
		details := v1alpha1.Sum(g.Scores)
		for _, v := range g.Verdicts {
			details = strings.Trim(details+"; "+v.Detail, "; ")
		}
		table.Rows = append(table.Rows, metav1.TableRow{Cells: []any{e.Name, g.Names(), g.Verdict(), details}, Object: table.Rows[0].Object})
	}
	return table, nil
}

func explanationColumns() []kind.Column[*v1alpha1.SchedulingExplanation] {
	return []kind.Column[*v1alpha1.SchedulingExplanation]{
		kind.NameColumn[*v1alpha1.SchedulingExplanation](),
		{Name: "Node", Description: "Where the pod is, or the nodes that the row is about", Value: func(e *v1alpha1.SchedulingExplanation) any {
			return cmp.Or(e.Node, "<none>")
		}},
		{Name: "Why", Description: "The answer in one sentence", Value: func(e *v1alpha1.SchedulingExplanation) any {
			return strings.Join(slices.Concat([]string{e.Summary}, e.Caveats), "; ")
		}},
		{Name: "Details", Priority: 1, Description: "Other ways out, numbers, scores by plugin", Value: func(e *v1alpha1.SchedulingExplanation) any {
			if e.Choice != nil && e.Node != "" {
				return e.Choice.Rating()
			}
			return strings.Join(e.WaysOut[min(1, len(e.WaysOut)):], "; ")
		}},
	}
}

func groupsInOneCell(e *v1alpha1.SchedulingExplanation) any {
	var parts []string
	for i := range e.Groups {
		parts = append(parts, fmt.Sprintf("%d: %s", e.Groups[i].Count, e.Groups[i].Verdict()))
	}
	return strings.Join(parts, " | ")
}
