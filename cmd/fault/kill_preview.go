package fault

import (
	"context"
	"fmt"
	"io"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
)

// previewFault prints what an order would do. It changes nothing, so it needs neither a permission nor a targets file.
func previewFault(ctx context.Context, a *cli.App, o cluster.Order) error {
	if err := mayChange(a, o); err != nil {
		return err
	}
	if a.Foreign() && o.EmptyDisk {
		return cli.Usage(cluster.NoDisk(o.Words[0]))
	}
	if a.Foreign() && a.Targets == nil {
		return a.WithStatusClient(ctx, func(client *kclient.Client) error {
			p, s, err := fault.Suppose(ctx, client, a.ClusterName(), o)
			if err != nil {
				return cli.Misnamed(err)
			}
			return printPreview(a, p, s)
		})
	}
	client, err := a.OpenLocal()
	if err != nil {
		return err
	}
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	o = fault.Recall(o, &status)
	targets, err := fault.Resolve(ctx, status, o.Words)
	if err != nil {
		return cli.Misnamed(err)
	}
	o.Nodes = fault.Names(targets)
	s := fault.Look(ctx, status)
	p, err := fault.PreviewOf(o, &status, s)
	if err != nil {
		return err
	}
	plan, err := fault.PlanChange(ctx, status, o)
	if err != nil {
		return err
	}
	p.Question = plan.AddTo(p.Question)
	p.Question = fault.WithLossOfStarts(ctx, p.Question, status, o)
	if why := status.Attached.Forbids(o.Verb); why != "" {
		p.Facts = append(p.Facts, fault.Fact{Name: "not allowed", Value: why, Mood: fault.Warn})
	}
	return printPreview(a, p, s)
}

// printPreview prints a preview. s is the snapshot that it is based on, nil if no broker answered.
func printPreview(a *cli.App, p fault.Preview, s *admin.Snapshot) error {
	if s != nil && slices.Contains(s.Hidden, admin.HiddenTopics) {
		p.Facts = append(p.Facts, fault.Fact{Name: "not considered", Value: "topics that you are not allowed to see", Mood: fault.Warn})
	}
	if a.Output != "json" {
		fmt.Fprintln(a.Out, p.Title)
		printFacts(a, a.Out, p.Facts)
		_, err := fmt.Fprintln(a.Out, "nothing was changed (--dry-run)")
		return err
	}
	type fact struct {
		Name  string `json:"name,omitempty"`
		Value string `json:"value"`
	}
	out := struct {
		Title  string         `json:"title"`
		Nodes  []string       `json:"nodes"`
		Facts  []fact         `json:"facts"`
		Effect *predict.Blast `json:"effect"`
	}{Title: p.Title, Nodes: p.Nodes, Effect: p.Blast}
	for _, f := range p.Facts {
		out.Facts = append(out.Facts, fact{f.Name, f.Value})
	}
	return a.PrintJSON(out)
}

func printFacts(a *cli.App, w io.Writer, facts []fault.Fact) {
	for _, fact := range facts {
		fmt.Fprintf(w, "  %-18s%s\n", fact.Name, a.Advice(fact.Value))
	}
}
