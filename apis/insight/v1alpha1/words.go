package v1alpha1

import (
	"fmt"
	"strings"
)

// Names are the group's nodes in words: "a, b and 3 more".
func (g *NodeGroup) Names() string {
	names := strings.Join(g.Nodes, ", ")
	if more := int(g.Count) - len(g.Nodes); more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return names
}

// Verdict is what is said of the group, without details.
func (g *NodeGroup) Verdict() string {
	switch {
	case g.Mixed:
		return fmt.Sprintf("can take it now, score %d or less", g.Total)
	case len(g.Verdicts) == 0:
		return fmt.Sprintf("can take it now, score %d", g.Total)
	}
	var parts []string
	for _, v := range g.Verdicts {
		parts = append(parts, v.Plugin+": "+v.Reason)
	}
	return strings.Join(parts, "; ")
}

// Sum are scores in words: "TaintToleration 300 + NodeResourcesFit 81".
func Sum(scores []PluginScore) string {
	var parts []string
	for _, s := range scores {
		parts = append(parts, fmt.Sprintf("%s %d", s.Plugin, s.Score))
	}
	return strings.Join(parts, " + ")
}

// Rating says how the chosen node was rated.
func (c *Choice) Rating() string {
	text := fmt.Sprintf("chosen with score %d", c.Score)
	if len(c.Scores) > 0 {
		text += ": " + Sum(c.Scores)
	}
	return text
}
