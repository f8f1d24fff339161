package cmd

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
)

func newElect(a *app) *cobra.Command {
	var dry bool
	c := &cobra.Command{
		Use:     "elect [TOPIC/PARTITION]...",
		Short:   "Make the preferred replica the leader of a partition (default: of all partitions)",
		Example: "  kdrill elect orders/3",
		RunE: func(cmd *cobra.Command, args []string) error {
			var o operate.Elect
			for _, arg := range args {
				topic, id, _ := strings.Cut(arg, "/")
				n, err := strconv.ParseInt(id, 10, 32)
				if err != nil || topic == "" || n < 0 {
					return usagef("elect %s: write TOPIC/PARTITION, such as orders/3", arg)
				}
				o.Partitions = append(o.Partitions, admin.TopicPartition{Topic: topic, Partition: int32(n)})
			}
			return a.withClient(cmd.Context(), func(client *kclient.Client) error {
				if dry {
					return a.printPlans(cmd.Context(), client, admin.Interest{}, o)
				}
				elections, err := o.Hold(cmd.Context(), client)
				if err != nil {
					return err
				}
				return a.printElections(elections)
			})
		},
	}
	dryRun(c, &dry)
	return c
}

func (w *streams) printElections(elections []operate.Election) error {
	failed := 0
	table := newColumns("PARTITION", "PREFERRED", "OUTCOME")
	for _, e := range elections {
		outcome := "leads"
		switch {
		case e.Error != "":
			outcome = e.Error
			failed++
		case !e.Needed:
			outcome = "led already"
		}
		table.add(e.TopicPartition, admin.NodeName(e.Leader), outcome)
	}
	switch {
	case w.output == "json":
		if err := w.printJSON(append([]operate.Election{}, elections...)); err != nil {
			return err
		}
	case len(elections) == 0:
		fmt.Fprintln(w.out, "nothing to do: every partition is already led by its preferred replica")
	default:
		table.print(w.out)
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d partitions are not led by their preferred replica: it must be running and in sync", failed, len(elections))
	}
	return nil
}
