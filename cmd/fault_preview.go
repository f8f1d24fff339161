package cmd

import (
	"context"
	"fmt"
	"io"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// previewFault prints what an order would do. It changes nothing, so it needs neither a permission nor a targets file.
func (a *app) previewFault(ctx context.Context, o cluster.Order) error {
	if err := a.settle(); err != nil {
		return err
	}
	if a.foreign() && o.EmptyDisk {
		return usageError{cluster.NoDisk(o.Words[0])}
	}
	if a.foreign() && a.targets == nil {
		return a.withStatusClient(ctx, func(client *kclient.Client) error {
			p, s, err := fault.Suppose(ctx, client, a.clusterName(), o)
			if err != nil {
				return misnamed(err)
			}
			return a.printPreview(p, s)
		})
	}
	client, err := a.openLocal()
	if err != nil {
		return err
	}
	status, err := client.Status(ctx)
	if err != nil {
		return a.advise(err)
	}
	targets, err := fault.Resolve(ctx, status, o.Words)
	if err != nil {
		return misnamed(err)
	}
	o.Nodes = fault.Names(targets)
	s := fault.Look(ctx, status)
	p, err := fault.PreviewOf(o, &status, s)
	if err != nil {
		return err
	}
	if why := status.Attached.Forbids(o.Verb); why != "" {
		p.Facts = append(p.Facts, fault.Fact{Name: "not allowed", Value: why, Mood: fault.Warn})
	}
	return a.printPreview(p, s)
}

// printPreview prints a preview. s is the snapshot that it is based on, nil if no broker answered.
func (a *app) printPreview(p fault.Preview, s *admin.Snapshot) error {
	if s != nil && slices.Contains(s.Hidden, admin.HiddenTopics) {
		p.Facts = append(p.Facts, fault.Fact{Name: "not considered", Value: "topics that you are not allowed to see", Mood: fault.Warn})
	}
	if a.output != "json" {
		fmt.Fprintln(a.out, p.Title)
		a.printFacts(a.out, p.Facts)
		_, err := fmt.Fprintln(a.out, "nothing was changed (--dry-run)")
		return err
	}
	type fact struct {
		Name  string `json:"name,omitempty"`
		Value string `json:"value"`
	}
	out := struct {
		Title  string       `json:"title"`
		Nodes  []string     `json:"nodes"`
		Facts  []fact       `json:"facts"`
		Effect *admin.Blast `json:"effect"`
	}{Title: p.Title, Nodes: p.Nodes, Effect: p.Blast}
	for _, f := range p.Facts {
		out.Facts = append(out.Facts, fact{f.Name, f.Value})
	}
	return a.printJSON(out)
}

func (a *app) printFacts(w io.Writer, facts []fault.Fact) {
	for _, fact := range facts {
		fmt.Fprintf(w, "  %-18s%s\n", fact.Name, a.advice(fact.Value))
	}
}
