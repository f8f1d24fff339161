package recordings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

type eventsFlags struct {
	follow, internal bool
	last             int
}

// hides reports whether to skip an event of a single partition of an internal topic: a broker has dozens of them.
func (f eventsFlags) hides(e admin.Event) bool {
	return !f.internal && e.Internal()
}

func NewEvents(a *cli.App) *cobra.Command {
	var f eventsFlags
	c := &cobra.Command{
		Use:   "events",
		Short: "Print the events of a cluster: faults, elections, replicas that leave or join the ISR",
		Long: "Print the events of a cluster: faults, elections, replicas that leave or join the ISR. With -f, also print new events.\n\n" +
			"Local clusters always record their events. For a cluster that kdrill did not start (--bootstrap-server), " +
			"\"kdrill record\" starts the recording.\n" +
			"Without a recording, -f prints new events only.",
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := recordedEvents(cmd.Context(), a, f)
			if f.follow && errors.Is(err, context.Canceled) { // ctrl+c is the normal end
				return nil
			}
			return err
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.Flags().BoolVarP(&f.follow, "follow", "f", false, "also print new events until interrupted")
	c.Flags().IntVarP(&f.last, "lines", "n", 0, "number of last events to print (default: all)")
	c.Flags().BoolVar(&f.internal, "internal", false, "include events of single partitions of internal topics")
	return c
}

// recordedEvents prints the events that the supervisor recorded.
func recordedEvents(ctx context.Context, a *cli.App, f eventsFlags) error {
	c, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return err
	}
	if a.Foreign() && !c.Recorded() {
		return observeEvents(ctx, a, f)
	}
	shown, hidden, next, err := f.readShown(c)
	if err != nil {
		return a.Advise(err)
	}
	lines := newEventLines(a.Out)
	for _, e := range shown {
		lines.fit(e)
	}
	for _, e := range shown {
		if err := printEvent(&a.Streams, lines, e); err != nil {
			return err
		}
	}
	if !f.follow {
		if hidden > 0 && a.Output == "text" {
			fmt.Fprintf(a.Err, "%s in internal topics not shown: --internal shows them\n", human.Plural(hidden, "change"))
		}
		return nil
	}
	return followEvents(ctx, a, c, f, lines, next)
}

// followEvents prints the recorded events from a number on, until ctx ends.
func followEvents(ctx context.Context, a *cli.App, c *control.Client, f eventsFlags, lines *eventLines, next int) error {
	for e, err := range c.Events(ctx, next, true) {
		if err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return a.Advise(err)
		}
		if f.hides(e) {
			continue
		}
		if err := printEvent(&a.Streams, lines, e); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// readShown returns the recorded events to print, the number of hidden ones among them, and the number of the next event.
func (f eventsFlags) readShown(c *control.Client) (shown []admin.Event, hidden, next int, err error) {
	if f.last <= 0 {
		return f.readFrom(c, 0)
	}
	end := c.NextEventNumber()
	for count := min(f.last, end); ; count *= 4 {
		shown, hidden, next, err = f.readFrom(c, max(0, end-count))
		if err != nil || len(shown) >= f.last || count >= end {
			return shown[max(0, len(shown)-f.last):], hidden, next, err
		}
	}
}

func (f eventsFlags) readFrom(c *control.Client, from int) (shown []admin.Event, hidden, next int, err error) {
	timeline := c.Timeline(from)
	defer timeline.Close()
	for {
		e, err := timeline.Next()
		switch {
		case errors.Is(err, io.EOF):
			return shown, hidden, timeline.Number(), nil
		case err != nil:
			return nil, 0, 0, err
		case f.hides(e):
			hidden++
		default:
			shown = append(shown, e)
		}
	}
}

// observeEvents prints new events of a cluster without a recording.
func observeEvents(ctx context.Context, a *cli.App, f eventsFlags) error {
	if !f.follow {
		return cli.Usagef("events: there is no recording of this cluster: add -f to see new events; kdrill record starts a recording")
	}
	cfg, err := a.AdminConfig(ctx)
	if err != nil {
		return err
	}
	client, err := kclient.Dial(ctx, cfg) // fail now if the cluster is unreachable
	if err != nil {
		return err
	}
	client.Close()
	o := observe.New(cfg)
	o.SetInterest(interests.Interest{Groups: true})
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	lines := newEventLines(a.Out)
	done := make(chan error, 1)
	background.Go(func() { done <- o.Run(ctx) })
	for {
		select {
		case e := <-o.Events():
			if f.hides(e) {
				continue
			}
			if err := printEvent(&a.Streams, lines, e); err != nil {
				stop()
				return cmp.Or(err, <-done)
			}
		case err := <-done:
			return err
		}
	}
}

// printEvent prints an event as JSON, or as a line.
func printEvent(w *cli.Streams, lines *eventLines, e admin.Event) error {
	if w.Output == "json" {
		return w.PrintJSON(e)
	}
	return lines.print(e)
}
