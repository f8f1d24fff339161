package proxy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

func newWaits(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "waits [CLIENT]",
		Short: "Explain why applications had to wait, and which settings are responsible",
		Long: `Explain why applications had to wait, and which settings are responsible. CLIENT is the client.id of an application (default: all applications).

kdrill divides each wait into the time caused by the cluster and the time caused by the application, and explains the application's
part with the requests that it sent. Similar waits of several partitions and clients share an entry; --output json lists each one.`,
		Example: "  kdrill proxy waits\n  kdrill proxy waits billing",
		Args:    cobra.MaximumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return proxyWaits(cmd.Context(), a, args) },
	}
}

func proxyWaits(ctx context.Context, a *cli.App, clients []string) error {
	p, err := a.ServingProxy(ctx)
	if err != nil {
		return err
	}
	report, err := p.Clients(ctx)
	if err != nil {
		return err
	}
	defer printOmitted(&a.Streams, report)
	chosen, err := chooseClients(report, clients)
	if err != nil {
		return err
	}
	defer printOmitted(&a.Streams, report)
	return printWaits(ctx, a, chosen)
}

// printWaits explains the waits of clients. JSON has each wait that is over. The text has the current ones too, and folds similar ones.
func printWaits(ctx context.Context, a *cli.App, clients []apps.Client) error {
	var all []waits.Wait
	records := int64(0)
	for _, c := range clients {
		all, records = append(all, c.AllWaits()...), records+c.Written+c.Read
	}
	all, err := explain(ctx, a, all)
	if err != nil {
		return err
	}
	if a.Output == "json" {
		slices.SortFunc(all, func(a, b waits.Wait) int { return a.From.Compare(b.From) })
		for _, w := range slices.DeleteFunc(all, func(w waits.Wait) bool { return w.Open }) {
			if err := a.PrintJSON(struct {
				Client string `json:"client"` // also if it is empty
				waits.Wait
			}{w.Client, w}); err != nil {
				return err
			}
		}
		return nil
	}
	groups := waits.Fold(all)
	switch {
	case len(groups) == 0 && records == 0:
		fmt.Fprintln(a.Err, "no application has written or read a record through the proxy, so their waits are unknown")
	case len(groups) == 0:
		fmt.Fprintln(a.Err, "no application had to wait for half a second or more")
	case len(groups) > 1:
		printHanging(&a.Streams, "", waits.Conclusion(groups))
	}
	slices.SortStableFunc(groups, func(a, b waits.Group) int { return a.From.Compare(b.From) })
	for _, g := range groups {
		printHanging(&a.Streams, g.From.Local().Format(time.TimeOnly)+"  ", g.Headline())
		for _, p := range g.Parts {
			printHanging(&a.Streams, fmt.Sprintf("  %8s  ", human.Seconds(p.Took())), p.String())
		}
	}
	return nil
}

// printHanging prints a text after a label. On a terminal, it breaks the text between words and indents the further lines.
func printHanging(w *cli.Streams, label, text string) {
	text = plain.Line(text)
	if room := cli.ColumnsOf(w.Out) - len(label); room >= 20 {
		text = strings.ReplaceAll(ansi.Wrap(text, room, ""), "\n", "\n"+strings.Repeat(" ", len(label)))
	}
	fmt.Fprintln(w.Out, label+text)
}

// chooseClients returns the applications with a client ID, or all if no ID is given.
func chooseClients(r apps.Report, id []string) (chosen []apps.Client, err error) {
	if len(id) == 0 {
		return r.Clients, nil
	}
	var known []string
	for _, c := range r.Clients {
		known = append(known, c.Client)
		if c.Client == id[0] {
			chosen = append(chosen, c)
		}
	}
	switch {
	case len(known) == 0:
		return nil, errors.New("no application has used the proxy yet")
	case len(chosen) == 0:
		return nil, fmt.Errorf("no client %s has used the proxy, only %s", id[0], strings.Join(slices.Compact(known), ", "))
	}
	return chosen, nil
}

// explain divides waits by the recorded states and events of the cluster.
func explain(ctx context.Context, a *cli.App, all []waits.Wait) ([]waits.Wait, error) {
	c, err := a.Supervisor(ctx)
	if err != nil {
		return nil, err
	}
	var failed error
	past := waits.Past(func(yield func(admin.Event) bool) {
		for e, err := range c.Events(ctx, 0, false) {
			if failed = err; err != nil || !yield(e) {
				return
			}
		}
	})
	return past.With(fault.OutagesDuring(c.Directory(), all)).ExplainAll(all), a.Advise(failed)
}
