package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"proa.dev/proa/apis/insight/v1alpha1"
)

func whyCommand() *cobra.Command {
	var q asked
	c := &cobra.Command{
		Use:     "why [POD]",
		Short:   "Say why a pod is on its node, why it waits and what would help, or why it is gone",
		Long:    "Say why a pod is on its node, or why it waits and what would help, and how its containers ended; of a pod that is gone, why. Without a name: why pods of all namespaces wait.",
		Example: "  proa why\n  proa why web-0 -n shop",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				var list v1alpha1.SchedulingExplanationList
				if err := q.ask(c.Context(), http.MethodGet, "schedulingexplanations", nil, &list); err != nil {
					return err
				}
				return printWaiting(c.OutOrStdout(), list.Items)
			}
			var e v1alpha1.SchedulingExplanation
			missing := q.ask(c.Context(), http.MethodGet, "schedulingexplanations/"+args[0], nil, &e)
			if missing != nil && !apierrors.IsNotFound(missing) {
				return missing
			}
			if missing == nil {
				if err := printExplanation(c.OutOrStdout(), &e); err != nil {
					return err
				}
			}
			var gone v1alpha1.DeathList
			err := q.ask(c.Context(), http.MethodGet, "deaths?fieldSelector="+url.QueryEscape("pod="+args[0]), nil, &gone)
			switch {
			case missing != nil && (err != nil || len(gone.Items) == 0):
				return missing
			case err != nil:
				return nil // the pod lives, which was the question
			}
			return printDeaths(c.OutOrStdout(), gone.Items)
		},
	}
	q.flags(c)
	return c
}

// asked is where questions about a cluster go.
type asked struct{ kubeconfig, namespace string }

func (q *asked) flags(c *cobra.Command) {
	c.Flags().StringVarP(&q.namespace, "namespace", "n", "", "the namespace; by default that of the kubeconfig")
	c.Flags().StringVar(&q.kubeconfig, "kubeconfig", "", "how the cluster is reached; by default $KUBECONFIG, or this machine's cluster")
}

// ask sends a question to insight.proa.dev; one about a single object, or with a query or a body, is
// about a namespace.
func (q *asked) ask(ctx context.Context, method, path string, body []byte, answer any) error {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = q.kubeconfig
	if own := filepath.Join(ownDataDir(), "admin.kubeconfig"); q.kubeconfig == "" && os.Getenv(clientcmd.RecommendedConfigPathEnvVar) == "" && readable(own) {
		rules.ExplicitPath = own
	}
	loaded := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil)
	config, err := loaded.ClientConfig()
	if err != nil {
		return err
	}
	client, err := kubernetes.NewForConfig(rest.AddUserAgent(config, "proa"))
	if err != nil {
		return err
	}
	prefix := "/apis/" + v1alpha1.GroupVersion.String()
	if q.namespace != "" || body != nil || strings.ContainsAny(path, "/?") {
		namespace := q.namespace
		if namespace == "" {
			if namespace, _, err = loaded.Namespace(); err != nil {
				return err
			}
		}
		prefix += "/namespaces/" + namespace
	}
	path, query, _ := strings.Cut(path, "?")
	request := client.CoreV1().RESTClient().Verb(method).AbsPath(prefix+"/"+path).SetHeader("Accept", "application/json").SetHeader("Content-Type", "application/json").Body(body)
	values, err := url.ParseQuery(query)
	if err != nil {
		return err
	}
	for name := range values {
		request.Param(name, values.Get(name))
	}
	result := request.Do(ctx)
	if err := result.Error(); err != nil {
		var status apierrors.APIStatus
		if errors.As(err, &status) && apierrors.IsNotFound(err) && (status.Status().Details == nil || status.Status().Details.Kind == "") {
			return fmt.Errorf("this cluster does not explain itself: %w; it is not proa's, or an older one", err)
		}
		return err
	}
	text, err := result.Raw()
	if err != nil {
		return err
	}
	return json.Unmarshal(text, answer)
}

func printWaiting(w io.Writer, all []v1alpha1.SchedulingExplanation) error {
	if len(all) == 0 {
		_, err := fmt.Fprintln(w, "No pod waits for a node.")
		return err
	}
	out := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	fmt.Fprintln(out, "NAMESPACE\tPOD\tWHY IT WAITS")
	for i := range all {
		fmt.Fprintf(out, "%s\t%s\t%s\n", all[i].Namespace, all[i].Name, strings.Join(append([]string{all[i].Summary}, all[i].Caveats...), "; "))
	}
	return out.Flush()
}

func printExplanation(w io.Writer, e *v1alpha1.SchedulingExplanation) error {
	out := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	fmt.Fprintf(out, "%s/%s: %s\n", e.Namespace, e.Name, e.Summary)
	for i, way := range e.WaysOut {
		if i > 0 { // the first is in the summary
			fmt.Fprintf(out, "  or it %s\n", strings.TrimPrefix(way, "it "))
		}
	}
	if e.Choice != nil && e.Node != "" {
		fmt.Fprintf(out, "  %s\n", e.Choice.Rating())
	}
	for _, caveat := range e.Caveats {
		fmt.Fprintf(out, "  note: %s\n", caveat)
	}
	fmt.Fprintln(out)
	for _, g := range e.Groups {
		names := g.Names()
		if len(g.Verdicts) == 0 {
			fmt.Fprintf(out, "%s\t%s: %s\n", names, g.Verdict(), v1alpha1.Sum(g.Scores))
		}
		for i, v := range g.Verdicts {
			if i > 0 {
				names = ""
			}
			text := v.Reason
			if v.Detail != "" {
				text = v.Detail
			}
			fmt.Fprintf(out, "%s\t%s: %s\n", names, v.Plugin, text)
		}
	}
	return out.Flush()
}
