package fault

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func NewMark(a *cli.App) *cobra.Command {
	var ago time.Duration
	var over bool
	c := &cobra.Command{
		Use:   "mark NODE DESCRIPTION…",
		Short: "Record a fault that kdrill did not cause, and measure the time until recovery",
		Long: `Record a fault that kdrill did not cause, such as a pulled plug, and measure the time until the cluster recovers. This
changes nothing in the cluster. NODE is the affected node, such as broker-2, and DESCRIPTION is any text.

It works on every cluster. For a cluster that kdrill did not start (--bootstrap-server), it also starts a background process that records
events. "kdrill events" and every console of that cluster show them. "kdrill down" stops the recording; the cluster keeps running.`,
		Example: "  kdrill mark broker-2 plug pulled\n  kdrill mark broker-2 --over plug is back",
		Args:    needNodes,
		RunE: func(c *cobra.Command, args []string) error {
			if ago < 0 {
				return cli.Usagef("--ago %s: must not be negative: write how long ago it happened, such as 5m", ago)
			}
			m := fault.Marked{Node: args[0], What: strings.Join(args[1:], " "), Over: over, At: time.Now().Add(-ago), By: "command line"}
			return mark(c.Context(), a, m)
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.Flags().Var(human.NewDurationFlag(&ago, 0), "ago", "time since the fault began (or ended, with --over), such as 5m")
	c.Flags().BoolVar(&over, "over", false, "record the end of the fault instead of its start")
	return c
}

func mark(ctx context.Context, a *cli.App, m fault.Marked) error {
	record, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	cli.NameCluster(a)
	if m.Node, err = fault.Mark(ctx, record, m); err != nil {
		return a.Advise(cli.Misnamed(err))
	}
	if a.Output == "json" {
		return a.PrintJSON(m)
	}
	_, err = fmt.Fprintf(a.Out, "%s: %s shows the recovery\n", m, a.Command("kdrill events"))
	return err
}
