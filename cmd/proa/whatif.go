package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"text/tabwriter"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	yamlutil "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"proa.dev/proa/apis/insight/v1alpha1"
)

func whatIfCommand() *cobra.Command {
	var q asked
	var file string
	c := &cobra.Command{
		Use:   "what-if -f FILE",
		Short: "Say what would happen: more pods, other nodes, a drain",
		Long: "Say what would happen if pods were added, or nodes added, changed, cordoned, drained or removed. Nothing is changed.\n" +
			"The file has a WhatIf (kubectl explain whatif.spec), or Deployments, StatefulSets, Jobs and Pods that would be applied.",
		Example: "  proa what-if -f question.yaml\n  helm template shop ./chart | proa what-if -f -",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if file == "" {
				return usageError{errors.New("-f is required: a file with a WhatIf or workloads, or - for standard input")}
			}
			text, err := os.ReadFile(file)
			if file == "-" {
				text, err = io.ReadAll(c.InOrStdin())
			}
			if err != nil {
				return err
			}
			question, err := questionOf(text)
			if err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
			if q.namespace == "" {
				q.namespace = question.Namespace
			}
			body, err := json.Marshal(question)
			if err != nil {
				return err
			}
			var answer v1alpha1.WhatIf
			if err := q.ask(c.Context(), http.MethodPost, "whatifs", body, &answer); err != nil {
				return err
			}
			return printWhatIf(c.OutOrStdout(), &answer.Status)
		},
	}
	q.flags(c)
	c.Flags().StringVarP(&file, "filename", "f", "", "the question")
	return c
}

// questionOf reads a WhatIf, or makes one of manifests. Those that make no pods are left out.
func questionOf(text []byte) (*v1alpha1.WhatIf, error) {
	question := &v1alpha1.WhatIf{}
	documents := yamlutil.NewYAMLReader(bufio.NewReader(bytes.NewReader(text)))
	other := 0
	for {
		document, err := documents.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		var kind metav1.TypeMeta
		if err := yaml.Unmarshal(document, &kind); err != nil {
			return nil, err
		}
		switch kind.Kind {
		case "", "WhatIf":
			if err := yaml.UnmarshalStrict(document, question); err != nil {
				return nil, err
			}
		case "Deployment", "ReplicaSet", "StatefulSet", "Job", "Pod":
			raw, err := yaml.YAMLToJSON(document)
			if err != nil {
				return nil, err
			}
			question.Spec.Workloads = append(question.Spec.Workloads, runtime.RawExtension{Raw: raw})
		default:
			other++
		}
	}
	if other > 0 && len(question.Spec.Workloads) == 0 {
		return nil, errors.New("there is nothing that makes pods: a Deployment, ReplicaSet, StatefulSet, Job or Pod")
	}
	question.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("WhatIf"))
	return question, nil
}

func printWhatIf(w io.Writer, s *v1alpha1.WhatIfStatus) error {
	out := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	type row struct {
		pods, nodes int
		one         string
	}
	sets, order := map[string]*row{}, []string{}
	for _, p := range s.Placed {
		if sets[p.Pods] == nil {
			sets[p.Pods], order = &row{one: p.Node}, append(order, p.Pods)
		}
		sets[p.Pods].pods += int(p.Count)
		sets[p.Pods].nodes++
	}
	for _, name := range order {
		where := sets[name].one
		if sets[name].nodes > 1 {
			where = fmt.Sprintf("%d nodes", sets[name].nodes)
		}
		fmt.Fprintf(out, "%s\t%d placed on %s\n", name, sets[name].pods, where)
	}
	for _, p := range s.Pending {
		fmt.Fprintf(out, "%s\t%d would wait: %s\n", p.Pods, p.Count, p.Reason)
	}
	for _, name := range s.Evicted {
		fmt.Fprintf(out, "%s\twould be evicted for pods of higher priority\n", name)
	}
	for _, b := range s.Blocked {
		fmt.Fprintf(out, "%s\twould keep %s from being drained: %s\n", b.Pod, b.Node, b.Reason)
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		fmt.Fprintf(out, "%s asked for\t%s\n", name, useChange(name, s.Before, s.After))
	}
	shown := min(len(s.Nodes), 20)
	for _, n := range s.Nodes[:shown] {
		fmt.Fprintf(out, "node %s\tcpu %s; memory %s\n", n.Name, useChange(corev1.ResourceCPU, n.Before, n.After), useChange(corev1.ResourceMemory, n.Before, n.After))
	}
	if more := len(s.Nodes) - shown + int(s.MoreNodes); more > 0 {
		fmt.Fprintf(out, "other nodes\t%d would change, too\n", more)
	}
	for _, caveat := range s.Caveats {
		fmt.Fprintf(out, "note\t%s\n", caveat)
	}
	return out.Flush()
}

func useChange(name corev1.ResourceName, before, after v1alpha1.Use) string {
	part := func(u v1alpha1.Use) string {
		asked, offered := u.Requested[name], u.Allocatable[name]
		if offered.IsZero() {
			return "nothing is offered"
		}
		return fmt.Sprintf("%.0f %% of %s", 100*asked.AsApproximateFloat64()/offered.AsApproximateFloat64(), offered.String())
	}
	return part(after) + ", before " + part(before)
}
