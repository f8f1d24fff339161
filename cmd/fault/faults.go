package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/cmd/cli"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
	"kdrill/tui/shared/failover"
)

// checkOutputs refuses the flags of a list for one fault, and those of a report for the list.
func checkOutputs(a *cli.App, reports reportFlags, namesFault bool) error {
	if err := cli.RefuseListFlags(&a.Streams, "faults FAULT"); err != nil && namesFault {
		return err
	}
	for _, path := range reports.paths {
		if err := report.Check(path); err != nil {
			return cli.Usage(err)
		}
		if !namesFault {
			return cli.Usagef("--report %s: name the fault, such as %s", path, shell.Command("kdrill faults f1").With("--report", path))
		}
	}
	return nil
}

func NewFaults(a *cli.App) *cobra.Command {
	var reports reportFlags
	var file, since string
	c := &cobra.Command{
		Use:        "faults [FAULT]",
		SuggestFor: []string{"incidents", "history"},
		Short:      "List the faults of a cluster and their effects, or show the report of one",
		Long: `List the faults and drills of a cluster, the newest first: what happened, its impact, and which clients had to wait. To
see the report of one fault, give its id from the list as FAULT.

The list has the faults that you caused, the nodes that exited on their own, and the faults that "kdrill mark" recorded.
Waits are shown only for clients that kdrill started, and for applications that use kdrill's proxy.

Local clusters always record their faults. For a cluster that kdrill did not start (--bootstrap-server), "kdrill record"
starts the recording. On such a cluster, kdrill records a fault whenever a broker leaves the cluster, stops answering or stops replicating.

--since also finds past failures that were not recorded. It searches the partitions' logs for periods in which a broker was the leader
of no partition. The id of such a fault begins with i. To see its report, give both the id and --since.`,
		Example: "  kdrill faults\n  kdrill faults f3\n  kdrill faults f3 --report f3.html,f3.md\n" +
			"  kdrill faults --since 24h\n  kdrill faults --recording monday.kdrill",
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkOutputs(a, reports, len(args) > 0); err != nil {
				return err
			}
			if c.Flags().Changed("since") {
				if file != "" {
					return cli.Usagef("--since reads a running cluster, and --recording a file: choose one")
				}
				return faultsSince(c.Context(), a, since, strings.Join(args, ""), reports)
			}
			all, err := faultHistory(c.Context(), a, file)
			if _, partial := errors.AsType[damagedRecording](err); err != nil && !partial {
				return err
			}
			if len(args) == 0 {
				return errors.Join(printFaults(&a.Streams, all), err)
			}
			return errors.Join(printFault(&a.Streams, all, args[0], reports), err)
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.Flags().StringSliceVar(&reports.paths, "report", nil,
		"also write reports to these files; the file extension selects the format: .txt, .md, .json or .html")
	c.Flags().BoolVar(&reports.hasDetails, "details", false, "list all events and partitions in the report of a fault")
	c.Flags().StringVar(&since, "since", "", "list the faults since a time, such as 24h or 22:40, and also search Kafka's logs for them")
	c.Flags().StringVar(&file, "recording", "", `list the faults of this file from "kdrill record --export"`)
	return c
}

// reportFlags says what to do with the report of a fault.
type reportFlags struct {
	paths      []string
	hasDetails bool
}

// faultHistory returns the faults of the cluster, or those in a file with a recording.
func faultHistory(ctx context.Context, a *cli.App, file string) ([]history.Entry, error) {
	if file != "" {
		return recordedFaults(file)
	}
	client, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return nil, err
	}
	if a.Foreign() && !client.Recorded() {
		unknown := errors.New("this cluster is not recorded, so its faults are unknown; --since 24h searches Kafka's logs for them")
		return nil, cli.AdviseRecording(&a.Connection, unknown)
	}
	return historyOf(ctx, a, client, history.Source{})
}

// historyOf returns the recorded faults of a cluster, with some absences that may be nil.
func historyOf(ctx context.Context, a *cli.App, client *control.Client, source history.Source) (_ []history.Entry, err error) {
	recorded := recording.Of(client.Directory())
	defer recorded.Close()
	source.Cluster, source.Now = client.Name(), time.Now()
	status, _ := client.Status(ctx) // a supervisor answers once its faults are stored, and the cluster may be down
	if source.Events, err = timelineOf(ctx, client); err != nil {
		return nil, a.Advise(err)
	}
	if source.Failures, err = recovery.Load(recorded, source.Events, &status); err != nil {
		return nil, err
	}
	source.Runs, err = savedRuns()
	return history.Of(source), err
}

func timelineOf(ctx context.Context, client *control.Client) (events []admin.Event, err error) {
	for e, err := range client.Events(ctx, 0, false) {
		if err != nil {
			return nil, err
		}
		events = append(events, e)
	}
	return events, nil
}

func savedRuns() ([]play.Run, error) {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, err
	}
	return play.Runs(stateDir).All()
}

func printFaults(w *cli.Streams, all []history.Entry) error {
	if w.Output != "json" { // JSON has an entry for each node
		all = history.ByCommand(all)
	}
	impact := history.ImpactField.In(tabular.Column{Kind: tabular.Text, Max: 46}).Edited(func(f *history.Entry, c *tabular.Cell) {
		c.Text = cmp.Or(f.Answer, c.Text) // the whole headline; a drill with several cases has only a conclusion
	})
	return cli.PrintFields(w, tabular.Fields[history.Entry]{
		history.IDField, history.BeganField(time.Now()), history.WhatField.In(tabular.Column{Max: 24}), impact,
		tabular.NewField(tabular.Value.Titled("recovery").Optional(1), func(f *history.Entry) tabular.Cell {
			return tabular.Cell{Text: f.Duration(), Order: float64(f.Took)}
		}),
		history.ClientsField.Dropped(3),
		tabular.NewField(tabular.Value.Titled("longest wait").Optional(2), func(f *history.Entry) tabular.Cell {
			return tabular.Cell{Text: f.Wait(), Order: float64(max(f.Longest, f.LongestOutage))}
		}),
		history.ByField.Dropped(4),
		tabular.TextField(tabular.Value.Titled("remarks").Optional(5), (*history.Entry).Caveats),
	}, all)
}

func printFault(w *cli.Streams, all []history.Entry, id string, reports reportFlags) error {
	f, found := history.Find(history.ByCommand(all), id)
	if !found {
		return cli.Usagef("there is no fault %s: kdrill faults lists them", id)
	}
	r := f.Report(failover.ReportChart, reports.hasDetails)
	if err := r.Write(reports.paths...); err != nil {
		return err
	}

	if w.Output == "json" {
		ofNode, _ := history.Find(all, id)
		return w.PrintJSON(ofNode.Run)
	}
	r.Document.Title = "" // the paragraph begins with it
	_, err := fmt.Fprint(w.Out, r.Document.Text(cli.ColumnsOf(w.Out)))
	return err
}

// damagedRecording is the error that accompanies the faults from the readable part of a file.
type damagedRecording struct{ error }

// showsFault reports whether a node has a fault in one of the recorded moments.
func showsFault(r *recording.Recording, from, to time.Time) (found bool) {
	_ = r.Moments(from, to, func(m recording.Moment) { // the readable moments are enough
		found = found || len(fault.Missing(m.Status)) > 0 && !m.Status.IsStarting(m.Snapshot.At)
	})
	return found
}

// recordedFaults returns the faults in a file with a recording.
func recordedFaults(path string) ([]history.Entry, error) {
	r, latest, err := recording.OpenAtEnd(path)
	if err != nil {
		return nil, cli.Usagef("--recording %s: %w", path, err)
	}
	events, err := r.Events()
	if len(events) == 0 && latest.Damage == "" && showsFault(r, latest.From, latest.To) {
		return nil, cli.Usagef("--recording %s: it lacks the events of its faults: save a whole one with kdrill record --export FILE", path)
	}
	failures, unread := recovery.Load(r, events, latest.Status)
	source := history.Source{Cluster: latest.ClusterName(path), Events: events, Failures: failures, Now: latest.To}
	if n := len(events); n > 0 && events[n-1].At.After(source.Now) { // the events of each hour are stored before its moments
		source.Now = events[n-1].At.In(source.Now.Location())
	}
	if latest.Damage == "" {
		return history.Of(source), errors.Join(err, unread)
	}
	problem := fmt.Sprintf("the recording is damaged (%s), so everything after %s is unknown",
		latest.Damage, latest.To.Format(time.DateTime)) // later events do not show how long an outage lasted
	all := history.Of(source)
	for i := range all {
		if all[i].Run.Problem = problem; all[i].State == history.Open {
			all[i].State = history.Unknown
		}
	}
	return all, damagedRecording{fmt.Errorf("%s: %s", path, problem)}
}
