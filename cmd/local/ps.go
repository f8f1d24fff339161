package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/columns"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/clone"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/recovery"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

func NewPS(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:        "ps",
		SuggestFor: []string{"nodes", "processes"},
		Short:      "List the nodes of a local cluster, or those in a --targets file, with their processes",
		Args:       cli.NoArgs,
		RunE:       func(c *cobra.Command, _ []string) error { return ps(c.Context(), a) },

		Annotations: cli.ActsOn(cli.Processes),
	}
}

func ps(ctx context.Context, a *cli.App) error {
	client, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return err
	}
	status, err := client.StatusWithSpans(ctx)
	switch {
	case errors.Is(err, cluster.ErrDown):
		status = client.Idle()
	case err != nil:
		return a.Advise(err)
	}
	tellOutdated(a, status)
	if a.Output != "text" {
		return printNodes(&a.Streams, status)
	}
	if status.Attached != nil && a.Targets == nil {
		fmt.Fprintln(a.Err, "kdrill did not start this cluster: the list only shows the test clients that run on this machine")
	}
	printOrigin(a.Out, status)
	if err := printNodes(&a.Streams, status); err != nil {
		return err
	}
	for _, line := range fault.Links(status.Links, "") {
		fmt.Fprintln(a.Out, line)
	}
	printOpenFaults(a, status)
	if text := UnfinishedRoll(status); text != "" {
		fmt.Fprintln(a.Out, a.Advice(text))
	}
	if status.Problem != "" {
		fmt.Fprintf(a.Err, "%v\n", a.Advise(err))
	} else if down := status.NotServing(); len(down) > 0 {
		advice := ""
		if slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool {
			return n.Role.Member() && (!n.State.Runs() || n.State == cluster.Paused)
		}) {
			advice = "; to heal all faults: " + a.Command("kdrill heal")
		}
		fmt.Fprintf(a.Err, "kdrill: %s%s\n", strings.Join(down, ", "), advice)
	}
	return nil
}

// OlderNodes returns advice on how to update nodes of an older release, empty if there are none.
func OlderNodes(a *cli.App, status cluster.Status) string {
	older := status.Older()
	if n, found := status.Proxy(); found && slices.Equal(older, []string{n.Name}) {
		return "the proxy runs an older version of kdrill: " + a.Command("kdrill restart", n.Name) + " updates it"
	}
	if len(older) == 0 {
		return ""
	}
	restart := "kdrill restart coordinators brokers"
	if a.Cluster != cluster.DefaultName {
		restart += " --cluster " + a.Cluster
	}
	return "the nodes of this cluster run an older version of kdrill: " + restart + " updates them, one at a time"
}

// UnfinishedRoll describes a restart with a change that has not finished, empty if there is none.
func UnfinishedRoll(status cluster.Status) string {
	if due := fault.StoppedRoll(&status); len(due) > 0 {
		return "a restart with a change has failed: kdrill heal undoes the change on " + human.And(due)
	}
	var changed []string
	for _, n := range status.Nodes {
		if n.HasRollback {
			changed = append(changed, n.Name)
		}
	}
	if len(changed) == 0 {
		return ""
	}
	return "a restart with a change has reached " + human.And(changed) + ": if it was interrupted, repeat its command"
}

// tellOutdated reports the nodes that do not run this release, or what cluster.yaml describes.
func tellOutdated(a *cli.App, status cluster.Status) {
	if text := OlderNodes(a, status); text != "" {
		fmt.Fprintln(a.Err, text)
	}
	cli.WarnOfEdit(a, status)
}

func printOrigin(out io.Writer, s cluster.Status) {
	if s.CopyOf == nil {
		return
	}
	fmt.Fprintln(out, s.CopyOf)
	if notes, isComplete := clone.Notes(s.Directory); !isComplete {
		fmt.Fprintln(out, notes[0])
	}
}

func printNodes(w *cli.Streams, s cluster.Status) error {
	type node = cluster.NodeStatus
	text := func(c tabular.Column, of func(*node) any) *tabular.Field[node] {
		return tabular.TextField(c, func(n *node) string { return fmt.Sprint(of(n)) })
	}
	ofProcess := func(c tabular.Column, of func(*node) (string, float64)) *tabular.Field[node] {
		return tabular.NewField(c, func(n *node) (cell tabular.Cell) {
			if cell.Text, cell.Order = "-", -1; n.State.Runs() {
				cell.Text, cell.Order = of(n)
			}
			return cell
		})
	}
	age := func(d time.Duration) (string, float64) { return human.Age(d), d.Seconds() }
	return cli.PrintRows(w, tabular.Fields[node]{
		text(tabular.Name.Titled("name"), func(n *node) any { return n.Name }),
		text(tabular.Value.Titled("role").Optional(7), func(n *node) any { return n.Role }),
		text(tabular.Value.Titled("id").Optional(8), func(n *node) any { return n.ID }),
		text(tabular.Value.Titled("engine").Optional(9), func(n *node) any { return n.Engine }),
		text(tabular.Verdict.Titled("state"), func(n *node) any { return n.State }),
		ofProcess(tabular.Value.Titled("pid").Optional(2), func(n *node) (string, float64) { return fmt.Sprint(n.PID), float64(n.PID) }),
		text(tabular.Value.Titled("address").Optional(1), func(n *node) any { return n.Address }),
		ofProcess(tabular.Figure.Titled("uptime").Optional(3), func(n *node) (string, float64) { return age(s.At.Sub(n.Started)) }),
		ofProcess(tabular.Figure.Titled("rss").Optional(5), func(n *node) (string, float64) { return human.Memory(n.RSS), float64(n.RSS) }),
		ofProcess(tabular.Figure.Titled("cpu").Optional(6), func(n *node) (string, float64) { return age(n.CPU) }),
		tabular.NewField(tabular.Figure.Titled("restarts").Optional(4), func(n *node) tabular.Cell {
			return columns.Number(int64(n.Restarts))
		}),
		tabular.TextField(tabular.Text.Titled("last exit"), describeExit),
	}, s.Nodes, func(sorted []node) error {
		listed := withEntries(s)
		listed.Nodes = sorted
		return w.PrintJSON(listed)
	})
}

func describeExit(n *cluster.NodeStatus) string {
	if n.Exit != "" && n.Reason != "" {
		return n.Exit + ": " + n.Reason
	}
	return cmp.Or(n.Exit, n.Reason, "-")
}

// listedStatus is a status with the entries of "kdrill faults" for its open and its latest faults.
type listedStatus struct {
	cluster.Status
	Faults []history.Entry `json:"faults,omitempty"`
}

func withEntries(status cluster.Status) listedStatus {
	entries := history.Of(history.Source{Cluster: status.Name, Failures: []failure.Failure{recovery.Of(&status)}, Now: status.At})
	status.LatestFaults, status.Spans = nil, nil
	return listedStatus{status, entries}
}

func printOpenFaults(a *cli.App, status cluster.Status) {
	for _, f := range impact.All(recovery.Of(&status)) {
		if !f.Fault.IsOpen() {
			continue
		}
		fmt.Fprintf(a.Out, "%s %s ago: %s\n", impact.What(f.Fault), human.Age(status.At.Sub(f.Fault.Begin())), f.Cost())
		lines := append([]string{f.Clients(), f.Hang()}, f.Why()...)
		for _, line := range append(lines, f.Course(f.AsOf).Sentence, f.Timeout().Sentence()) {
			if line != "" {
				fmt.Fprintln(a.Out, "  "+a.Advice(line))
			}
		}
	}
}
