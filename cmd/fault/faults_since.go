package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/observe/lookback"
	"kdrill/admin/phrases"
	"kdrill/cluster/fault/history"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// faultsSince lists the faults in the recording and in the logs, or prints the report of one.
func faultsSince(ctx context.Context, a *cli.App, typed, id string, reports reportFlags) error {
	now := time.Now()
	since, err := human.ParseTime(typed, now)
	if err != nil {
		return cli.Usagef("--since: %w", err)
	}
	if !since.Before(now) || now.Sub(since) > lookback.MaxSince {
		return cli.Usagef("--since %s: write a time in the last %s, such as 24h", typed, human.Period(lookback.MaxSince))
	}
	inferred, err := readAbsences(ctx, a, since)
	if err != nil {
		return err
	}

	all := inferred.Inferred()
	client, err := a.ResumedSupervisor(ctx)
	isRecorded := err == nil && client.Recorded() // the logs also serve where no recording is possible
	if isRecorded {
		if all, err = historyOf(ctx, a, client, inferred); err != nil {
			return err
		}
	}
	if id != "" {
		return printFault(&a.Streams, all, id, reports)
	}
	return printFaultsSince(&a.Streams, all, inferred.Absences, since, isRecorded)
}

// readAbsences looks back through the logs of the cluster.
func readAbsences(ctx context.Context, a *cli.App, since time.Time) (found history.Source, err error) {
	err = a.WithStatusClient(ctx, func(client *kclient.Client) error {
		s, err := observe.Once(ctx, client, interests.Interest{Groups: true})
		if err != nil {
			return err
		}
		defer cli.EndProgress(a)
		progress := func(done, all int) {
			if cli.IsTerminal(a.Err) {
				cli.Progress(a)(fmt.Sprintf("searched %d of %s", done, human.Plural(all, "partition")))
			}
		}
		absences := lookback.ReadAbsences(ctx, client, s, since, progress)
		found = history.Source{Cluster: a.Name(), Now: time.Now(), Absences: &absences, Snapshot: s}
		return ctx.Err()
	})
	return found, err
}

// printFaultsSince lists the faults since a time, and says what the logs could show. It fails if nothing could.
func printFaultsSince(w *cli.Streams, all []history.Entry, found *admin.Absences, since time.Time, isRecorded bool) error {
	all = slices.DeleteFunc(all, func(f history.Entry) bool { return f.State != history.Open && f.At.Before(since) })
	reach := plain.Line(phrases.AbsencesReach(found, time.Now()))
	isUnknown := found.Sampled == 0 && !isRecorded
	if len(all) > 0 || (w.Output == "json" && !isUnknown) {
		if err := printFaults(w, all); err != nil {
			return err
		}
	}
	if isUnknown {
		return errors.New(reach)
	}

	out := w.Out
	if w.Output == "json" {
		out = w.Err
	}
	_, err := fmt.Fprintln(out, reach)
	return err
}
