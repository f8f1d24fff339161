// Package drill has the commands drill and check, which play cases with faults and print their verdicts.
package drill

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/columns"
	"kdrill/cluster"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/cmd/cli"
	"kdrill/cmd/local"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
	"kdrill/tui/shared/failover"
)

func NewDrill(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "drill",
		Short: "Run failure tests from a file, and report their effect on clients",
		Long: `Run failure tests from a file, and report their effect on clients.

A drill is a file with test cases. Each case lists topics, clients, faults, and limits for their effect, such as the longest wait of a
client. "kdrill drill init" writes an example, and "kdrill drill run tutorial" runs an introduction.`,
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.TestCluster),
	}
	c.AddCommand(newDrillRun(a), newDrillList(&a.Streams), newDrillShow(&a.Streams), newDrillInit(&a.Streams), newDrillCheck(&a.Streams),
		newDrillTidy(a))
	return c
}

func newDrillList(w *cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List the built-in drills and the saved runs",
		Args:  cli.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			var rows []cli.Row
			for _, name := range script.Listed() {
				d, err := script.Find(name)
				if err != nil {
					return err
				}
				value := map[string]any{"name": name, "cases": len(d.Cases), "about": d.Title}
				rows = append(rows, cli.NewRow(value, name, columns.Number(int64(len(d.Cases))), d.Title))
			}
			err := cli.PrintLines(w, rows, tabular.Name.Titled("name"), tabular.Figure.Titled("cases"), tabular.Text.Titled("about"))
			if err != nil || w.Output == cli.NameOutput || w.Output == cli.CSVOutput {
				return err
			}
			return listRuns(w)
		},
	}
}

func listRuns(w *cli.Streams) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	runs, err := play.Runs(stateDir).All()
	if err != nil || len(runs) == 0 {
		return err
	}
	if w.Output == "json" {
		for _, r := range runs {
			if err := w.PrintJSON(map[string]any{"run": r.ID, "verdict": r.Verdict, "on": r.Cluster}); err != nil {
				return err
			}
		}
		return nil
	}
	table := document.NewTable(
		tabular.Name.Titled("run"), tabular.Verdict.Titled("verdict"), tabular.Text.Titled("went"),
		tabular.Text.Titled("on").Optional(1),
	)
	for _, r := range runs {
		table.Add(r.ID, r.Verdict.Word(), report.Headline(r), r.Cluster)
	}
	fmt.Fprintln(w.Out)
	cli.PrintTable(w.Out, table)
	return nil
}

func newDrillInit(w *cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:     "init [FILE]",
		Short:   "Write an example drill (default: drill.yaml)",
		Example: "  kdrill drill init ours.yaml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			path := "drill.yaml"
			if len(args) > 0 {
				path = args[0]
			}
			text, _ := script.Text(script.First)
			if err := writeNew(path, text, 0o644); err != nil {
				return err
			}
			_, err := fmt.Fprintf(w.Out, "wrote %s: run it with %s\n", path, shell.Command("kdrill drill run", path))
			return err
		},
	}
}

func newDrillCheck(w *cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:     "check FILE",
		Short:   "Check a drill for mistakes, without running it",
		Example: "  kdrill drill check ours.yaml",
		Args:    cli.OneArg("file of a drill"),
		RunE: func(_ *cobra.Command, args []string) error {
			d, err := script.Find(args[0])
			if err != nil {
				return cli.Usage(err)
			}
			warnings, err := checkDrill(d)
			if err != nil {
				return cli.Usage(err)
			}
			for _, warning := range warnings {
				fmt.Fprintln(w.Err, "warning: "+warning)
			}
			_, err = fmt.Fprintf(w.Out, "%s has no mistakes: %s\n", args[0], human.Plural(len(d.Cases), "case"))
			return err
		},
	}
}

// checkDrill only warns of a plan or a recording that does not exist yet.
func checkDrill(d script.Drill) (warnings []string, err error) {
	warnings = slices.Concat(d.SkipMissingFiles(), d.Warnings())
	err = checkInputs(d)
	if err == nil && d.Subject != nil {
		err = check.ValidateFiles(d.Subject)
	}
	if err != nil || d.Like == "" {
		return warnings, err
	}
	source := local.SourceOf(d.Like, d.LikeFile)
	if err = local.CheckSource(source); errors.Is(err, fs.ErrNotExist) {
		return append(warnings, script.MissingFile(source)), nil
	}
	return warnings, err
}

func newDrillShow(w *cli.Streams) *cobra.Command {
	var reports []string
	var with string
	c := &cobra.Command{
		Use:   "show [RUN]",
		Short: "Show the results of a saved run",
		Long: `Show the results of a saved run (default: the last one). ` +
			`RUN is an id from "kdrill drill list", or the name of a drill, which shows its last run.`,
		Example: "  kdrill drill show\n  kdrill drill show tutorial --report tutorial.html",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			stateDir, err := cluster.StateDir()
			if err != nil {
				return err
			}
			store := play.Runs(stateDir)
			run, err := store.Find(strings.Join(args, ""))
			if err != nil {
				return err
			}
			var earlier *play.Run
			if with != "" {
				other, err := store.Find(with)
				if err != nil {
					return err
				}
				earlier = &other
			}
			for _, path := range reports {
				if err := report.Of(run, failover.ReportChart).Write(path); err != nil {
					return err
				}
			}
			return printRun(w, run, earlier)
		},
	}
	c.Flags().StringSliceVar(&reports, "report", nil,
		"also write reports to these files; the file extension selects the format: .md, .txt, .json, .xml (JUnit) or .html")
	c.Flags().StringVar(&with, "compare", "", "earlier run to compare with; where its figures differ, they appear in brackets")
	return c
}
