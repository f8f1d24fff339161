package cmd

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
)

func newProducers(a *app) *cobra.Command {
	var broker int32
	c := &cobra.Command{
		Use:     "producers TOPIC[/PARTITION]",
		Short:   "List who writes to a topic: producers with their last write and open transaction",
		Example: "  kdrill producers orders/3",
		Args:    oneArg("topic or partition, such as orders/3"),
		RunE: func(c *cobra.Command, args []string) error {
			page := inspect.ProducersOf(args[0])
			if broker >= 0 {
				page.Broker = &broker
			}
			return a.list(c, page)
		},
	}
	c.Flags().Int32Var(&broker, "broker-id", -1, "ask this replica instead of the leader")
	return c
}
