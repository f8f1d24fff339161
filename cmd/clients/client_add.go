package clients

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
)

func newClientAdd(a *cli.App) *cobra.Command {
	var addition measure.Addition
	var yes bool
	c := &cobra.Command{
		Use:   "add TOPIC",
		Short: "Start one more consumer or writer on TOPIC itself",
		Long: `Start one more consumer or writer on TOPIC itself.

The consumers of a topic share its partitions, as group TOPIC.readers. If such a client was stopped or killed, it is started again instead.
"kdrill stop consumer-2" stops one client, and "kdrill client stop" removes all of them.`,
		Example: "  kdrill client add orders\n  kdrill client add orders --writer",
		Args:    cli.OneArg("name of the topic"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := a.RefuseEarly(); err != nil {
				return err
			}
			if addition.Rate > 0 && !addition.IsWriter {
				return cli.Usagef("client add --rate needs --writer")
			}
			if addition.Group != "" && addition.IsWriter {
				return cli.Usagef("client add --group is for a consumer, and not for --writer")
			}
			addition.Topic = args[0]
			if addition.IsWriter && !yes {
				if err := confirmWriter(cmd.Context(), &a.Streams, args[0]); err != nil {
					return err
				}
			}
			return addClient(cmd.Context(), a, addition)
		},
	}
	c.Flags().BoolVar(&addition.IsWriter, "writer", false, "start a writer instead of a consumer; its records stay in the topic")
	c.Flags().TextVar(&addition.Rate, "rate", measure.Rate(0), "`RATE` of the writer, such as 3/s; it then writes no probes")
	c.Flags().Lookup("rate").DefValue = "" // the help shows no default
	c.Flags().StringVar(&addition.Group, "group", "", "join this group of kdrill's own consumers, such as one of the demo")
	c.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return c
}

func confirmWriter(ctx context.Context, w *cli.Streams, topic string) error {
	if !w.Asks(false) {
		return cli.Usagef("client add --writer writes to topic %s itself: add --yes to confirm", topic)
	}
	return w.Confirm(ctx, false, "Write test records to topic "+topic+"? They stay in the topic, and its consumers receive them.")
}

func addClient(ctx context.Context, a *cli.App, addition measure.Addition) error {
	team, err := Team(ctx, a, "command line")
	if err != nil {
		return err
	}
	if err := a.Allowed(); err != nil {
		return err
	}
	added, err := measure.ByHand{Team: team}.Add(ctx, addition)
	if err != nil {
		return a.Advise(err)
	}
	if a.Output != "json" {
		_, err = fmt.Fprintln(a.Out, added)
		return err
	}
	all, err := team.Look(ctx)
	if err != nil {
		return err
	}
	return a.PrintJSON(all)
}
