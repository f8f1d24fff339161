package local

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
	"kdrill/internal/tabular"
)

func NewClusters(w *cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "clusters",
		Short: `List local clusters with the number of running nodes; "kdrill context list" shows all clusters`,
		Args:  cli.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return clusters(c.Context(), w) },

		Annotations: cli.ActsOn(cli.NoCluster),
	}
}

func clusters(ctx context.Context, w *cli.Streams) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	all, err := control.List(ctx, stateDir)
	if err != nil {
		return err
	}
	if len(all) == 0 && w.Output != "json" && w.Output != cli.CSVOutput {
		fmt.Fprintf(w.Err, "there is no local cluster in %s: kdrill up starts one\n", stateDir)
		return nil
	}
	if err := printClusters(w, all); err != nil || w.Output == "json" {
		return err
	}
	for _, s := range all {
		if s.Status.Problem != "" {
			fmt.Fprintf(w.Err, "%s: %s\n", s.Name, s.Status.Problem)
		}
	}
	return nil
}

func printClusters(w *cli.Streams, all []control.Summary) error {
	var rows []cli.Row
	for _, s := range all {
		running := 0
		for _, n := range s.Status.Nodes {
			if n.State.Runs() {
				running++
			}
		}
		bootstrap := "-"
		if s.Presence == control.Up && len(s.Status.Bootstrap) > 0 {
			bootstrap = s.Status.Bootstrap[0]
		}
		rows = append(rows, cli.NewRow(s, s.Name, s.Presence, fmt.Sprintf("%d of %d", running, len(s.Status.Nodes)), s.Status.Engine,
			s.Status.Timing.Name(), bootstrap, s.Status.Directory))
	}
	return cli.PrintLines(w, rows,
		tabular.Name.Titled("name"), tabular.Verdict.Titled("state"), tabular.Value.Titled("nodes"),
		tabular.Value.Titled("engine").Optional(2), tabular.Value.Titled("timing").Optional(3),
		tabular.Value.Titled("bootstrap").Optional(1), tabular.Value.Titled("directory").Optional(4),
	)
}
