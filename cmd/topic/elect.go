package topic

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

func NewElect(a *cli.App) *cobra.Command {
	var f electFlags
	c := &cobra.Command{
		Use:   "elect [TOPIC/PARTITION]...",
		Short: "Make the preferred replica the leader of a partition (default: of all partitions)",
		Long: `Make the preferred replica the leader of a partition (default: of all partitions).

--away-from moves the leaders of a broker to other replicas that are in sync, and puts the broker last in each partition's list of
replicas. No data is copied.

--unclean gives offline partitions a leader that is not in sync. The records that the new leader lacks are lost, even if they were
acknowledged. kdrill chooses the running replica with the newest records: the leader epoch of the last record decides, and then the length
of the log. If the epochs cannot be read, Kafka elects the first running replica.

In a terminal, --away-from and --unclean first show the changes, and ask for confirmation. In a script, --unclean requires that you name
the partitions, such as orders/3, or add --yes to elect leaders for all offline partitions.`,
		Example: "  kdrill elect orders/3\n  kdrill elect --away-from broker-2\n  kdrill elect orders/3 --unclean --dry-run",
		RunE: func(c *cobra.Command, args []string) error {
			partitions, err := readPartitions(args)
			if err != nil {
				return err
			}
			return elect(a, c, partitions, f)
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().BoolVar(&f.unclean, "unclean", false, "elect a replica that is not in sync for offline partitions; this loses records")
	c.Flags().StringVar(&f.awayFrom, "away-from", "", "move the leaders away from this broker, such as broker-2")
	return f.Define(cli.AddConfirmTimeout(a, c))
}

type electFlags struct {
	cli.ChangeFlags
	unclean  bool
	awayFrom string
}

func readPartitions(args []string) (partitions []admin.TopicPartition, err error) {
	for _, arg := range args {
		topic, id, _ := strings.Cut(arg, "/")
		n, err := strconv.ParseInt(id, 10, 32)
		if err != nil || topic == "" || n < 0 {
			return nil, cli.Usagef("elect %s: write TOPIC/PARTITION, such as orders/3", arg)
		}
		partitions = append(partitions, admin.TopicPartition{Topic: topic, Partition: int32(n)})
	}
	return partitions, nil
}

func elect(a *cli.App, c *cobra.Command, partitions []admin.TopicPartition, f electFlags) error {
	away := c.Flags().Changed("away-from")
	switch {
	case away && f.unclean:
		return cli.Usagef("give either --unclean or --away-from")
	case f.unclean:
		return a.Change(c, f.ChangeFlags, operate.ElectUnclean{Partitions: partitions})
	case away:
		brokers, _ := reassign.ReadBrokers(f.awayFrom)
		if len(brokers) != 1 {
			return cli.Usagef("--away-from %q: name one broker, such as broker-2", f.awayFrom)
		}
		return a.Change(c, f.ChangeFlags, operate.ElectAway{Broker: brokers[0], Partitions: partitions})
	}
	o := operate.Elect{Partitions: partitions}
	return a.WithStatusClient(c.Context(), func(client *kclient.Client) error {
		return cli.Decide(c.Context(), a, electionProposal{a.Propose(client, o)}, f.ChangeFlags, cli.AskIfHarmful)
	})
}

// electionProposal prints the outcome of each election.
type electionProposal struct{ cli.Usual }

func (p electionProposal) Report(_ context.Context, result operate.Result, err error) error {
	if _, isPartial := errors.AsType[operate.ElectionsError](err); err != nil && !isPartial {
		return err
	}
	return printElections(&p.App.Streams, result.Elections, cli.ChangedCluster(p.App))
}

func printElections(w *cli.Streams, elections []operate.Election, inCluster string) error {
	failed := 0
	table := document.NewTable(
		tabular.Name.Titled("partition"), tabular.Value.Titled("preferred"), tabular.Text.Titled("outcome"),
	)
	for _, e := range elections {
		outcome := "leads"
		switch {
		case e.Error != "":
			outcome = e.Error
			failed++
		case !e.Needed:
			outcome = "led already"
		}
		table.Add(e.TopicPartition, admin.NodeName(e.Leader), outcome)
	}
	switch {
	case w.Output == "json":
		if err := w.PrintJSON(append([]operate.Election{}, elections...)); err != nil {
			return err
		}
	case len(elections) == 0:
		fmt.Fprintln(w.Out, "nothing to do: every partition is already led by its preferred replica")
	default:
		cli.PrintTable(w.Out, table)
		if inCluster != "" {
			fmt.Fprintln(w.Out, human.Plural(len(elections), "partition")+inCluster)
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d partitions are not led by their preferred replica: it must be running and in sync",
			failed, len(elections))
	}
	return nil
}
