package insight

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"proa.dev/proa/apis/insight/v1alpha1"
)

func TestExplanationTables(t *testing.T) {
	e := v1alpha1.SchedulingExplanation{Summary: "so", Caveats: []string{"but"}, WaysOut: []string{"first", "second"}, Groups: []v1alpha1.NodeGroup{
		{Count: 1, Nodes: []string{"a"}, Total: 3, Scores: []v1alpha1.PluginScore{{Plugin: "X", Score: 1}, {Plugin: "Y", Score: 2}}},
		{Count: 5, Nodes: []string{"b"}, Verdicts: []v1alpha1.Verdict{{Plugin: "X", Reason: "full", Detail: "0 free"}}},
	}}
	e.Name = "p"
	list := &v1alpha1.SchedulingExplanationList{Items: []v1alpha1.SchedulingExplanation{e}}
	for object, want := range map[runtime.Object]string{
		&e:   `[["p" "<none>" "so; but" "second"] ["p" "a" "can take it now, score 3" "X 1 + Y 2"] ["p" "b and 4 more" "X: full" "0 free"]]`,
		list: `[["p" "<none>" "so; but" "second" "1: can take it now, score 3 | 5: X: full"]]`,
	} {
		table, err := (&explanationsREST{}).ConvertToTable(t.Context(), object, nil)
		if err != nil {
			t.Fatal(err)
		}
		var rows [][]any
		for _, row := range table.Rows {
			rows = append(rows, row.Cells)
		}
		if got := fmt.Sprintf("%q", rows); got != want || len(table.ColumnDefinitions) != len(rows[0]) {
			t.Errorf("%d columns: %s\nwant %s", len(table.ColumnDefinitions), got, want)
		}
	}
}
