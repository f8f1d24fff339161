// Package clients has the command client, which starts and stops the clients that measure faults.
package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/apps/library"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	measuring "kdrill/node/client"
)

func NewClient(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "client",
		Short: "Measure how faults affect clients, and find lost records",
		Long: `Measure how faults affect clients, and find lost records.

1. "kdrill client start TOPIC" creates the topic TOPIC.kdrill, with the same partitions on the same brokers as TOPIC, and starts a writer and
   a reader on it. "kdrill ps" lists both clients. "kdrill logs", "kill", "pause" and "restart" accept their names.
2. Cause faults, for example with "kdrill kill", "kdrill stop" or "kdrill pause".
3. "kdrill client stop" stops the clients, reads all records back and reports lost ones.`,
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.AddCommand(newClientStart(a), newClientAdd(a), newClientRate(a), newClientStop(a))
	return c
}

func newClientStart(a *cli.App) *cobra.Command {
	var choice measure.Choice
	var yes bool
	c := &cobra.Command{
		Use:   "start TOPIC",
		Short: "Start a writer and a reader on TOPIC.kdrill, a new topic with the same partitions on the same brokers as TOPIC",
		Long: `Start a writer and a reader on TOPIC.kdrill, a new topic with the same partitions on the same brokers as TOPIC.

The clients imitate a client library with its default settings, so they wait as long after a fault as that library would. --like
chooses the library. Waits vary by chance. To see how much, start several clients: --writers 5 --members 5.`,
		Example: "  kdrill client start orders\n  kdrill client start orders --writers 5 --members 5",
		Args:    cli.OneArg("name of the topic"),
		RunE: func(cmd *cobra.Command, args []string) error {
			choice.Topic = args[0]
			for _, c := range choice.Clients() {
				if err := c.Check(); err != nil {
					return cli.Usagef("%w", err)
				}
			}
			if err := a.RefuseEarly(); err != nil {
				return err
			}
			cli.NameCluster(a)
			choice.Properties, choice.Bootstrap = cli.LocalLogin(&a.Connection)
			if choice.Itself && !yes {
				if !a.Asks(yes) {
					return cli.Usagef("client start --on-topic writes to topic %s itself: add --yes to confirm", choice.Topic)
				}
				question := fmt.Sprintf("Write %d records a second to topic %s itself? They stay in the topic, and its consumers receive them.", choice.Rate, choice.Topic)
				if err := a.Confirm(cmd.Context(), false, question); err != nil {
					return err
				}
			}
			return startClients(cmd.Context(), a, choice)
		},
	}
	flags := c.Flags()
	flags.StringVar(&choice.Like, "like", library.Imitated()[0].Name,
		"wait as long as clients of this library with its default settings: "+strings.Join(library.Names(), ", "))
	flags.StringVar(&choice.Acks, "acks", "all", "acknowledgements that the writer waits for: all (idempotent), 1 or 0")
	flags.IntVar(&choice.Writers, "writers", 1, "number of writers; the result reports the longest wait among them")
	flags.TextVar(&choice.Rate, "rate", measure.Rate(measuring.DefaultRate), "number of records that each writer sends per second")
	flags.IntVar(&choice.Keys, "keys", 0, "number of different record keys (default: a new key for each record)")
	flags.StringVar(&choice.Group, "group", "", "consumer group of the readers (default TOPIC.kdrill)")
	flags.IntVar(&choice.Members, "members", 1, "number of readers that share the partitions")
	flags.BoolVar(&choice.Transactional, "transactional", false, "also copy the records to a third topic in transactions, and compare the topics")
	flags.StringVar(&choice.Run, "run", "", "also start this command; its environment variable BOOTSTRAP_SERVERS contains the addresses of the brokers")
	flags.BoolVar(&choice.Itself, "on-topic", false, "write to TOPIC itself instead of TOPIC.kdrill")
	flags.BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

func newClientStop(a *cli.App) *cobra.Command {
	var discard bool
	c := &cobra.Command{
		Use:   "stop",
		Short: "Stop the clients and report lost records",
		Long: "Stop the clients, read all records back and report lost ones. Then delete the topics and consumer groups that were created for the clients.\n\n" +
			"The exit status is 0 if Kafka kept all its guarantees, 3 if it broke one, and 4 if the result is inconclusive.",
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return stopClients(cmd.Context(), a, discard) },
	}
	c.Flags().BoolVar(&discard, "discard", false, "delete the written records without reading them back, and report no result")
	return c
}

func startClients(ctx context.Context, a *cli.App, choice measure.Choice) error {
	team, err := Team(ctx, a, "command line")
	if err != nil {
		return err
	}
	if err := a.Allowed(); err != nil {
		return err
	}
	team.Warn = a.PrintWarning
	running, err := team.StartTwin(ctx, choice.Topic, choice.Clients()...)
	if err != nil {
		return a.Advise(err)
	}
	if a.Output == "json" {
		return a.PrintJSON(running)
	}
	_, err = fmt.Fprintf(a.Out, "%s\n%s ends them and reports lost records\n", measure.Doing(running), a.Command("kdrill client stop"))
	return err
}

// Team returns the measuring clients of the cluster.
func Team(ctx context.Context, a *cli.App, by string) (measure.Team, error) {
	client, err := a.Supervisor(ctx)
	if err != nil {
		return measure.Team{}, err
	}
	return measure.Team{Cluster: client, By: by, Timeout: client.StartTimeout()}, nil
}

func warnOfKept(w *cli.Streams, groups []string) {
	for _, group := range groups {
		fmt.Fprintln(w.Err, "kdrill: "+measure.DescribeKept(group))
	}
}

func stopClients(ctx context.Context, a *cli.App, discard bool) error {
	team, err := Team(ctx, a, "command line")
	if err != nil {
		return err
	}
	cli.NameCluster(a)
	former := describeFormerClients(&a.Connection, team.Cluster)
	if former != "" {
		fmt.Fprintf(a.Err, "kdrill: %s\n", former)
	}
	if discard {
		kept, err := team.Discard(ctx)
		warnOfKept(&a.Streams, kept)
		return a.Advise(err)
	}
	verdict, err := team.Stop(ctx)
	warnOfKept(&a.Streams, verdict.KeptGroups)
	if errors.Is(err, measure.ErrNoClients) && former != "" {
		return cli.CommandStatus(1)
	}
	if errors.Is(err, measure.ErrUnfinishedStart) {
		fmt.Fprintf(a.Err, "kdrill: %v\n", a.Advise(err))
		return cli.CommandStatus(cli.ExitInconclusive)
	}
	if unread, ok := errors.AsType[measure.Unread](err); ok {
		fmt.Fprintf(a.Err, "kdrill: %v, or add --discard to delete the records without reading them\n", unread)
		return cli.CommandStatus(cli.ExitInconclusive)
	}
	if verdict.Verdict != "" {
		if a.Output == "json" {
			err = cmp.Or(a.PrintJSON(verdict.Measured()), err)
		} else {
			fmt.Fprint(a.Out, verdict)
		}
	}
	if err != nil {
		return a.Advise(err)
	}
	switch verdict.Verdict {
	case measure.Broken:
		return cli.CommandStatus(cli.ExitBroken)
	case measure.Inconclusive:
		return cli.CommandStatus(cli.ExitInconclusive)
	}
	return nil
}
