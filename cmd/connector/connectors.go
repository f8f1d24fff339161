package connector

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/cmd/cli"
)

func NewConnectors(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:   "connectors",
		Short: "List the connectors of Kafka Connect",
		Long: "List the connectors of Kafka Connect with the state of their tasks. Name the workers with --connect.\n\n" +
			"STATE is what Kafka Connect reports. VERDICT is kdrill's own conclusion: it also considers the consumer group of a sink " +
			"connector, and whether the connector's worker answers.",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return lister.List(c, inspect.Connectors{}) },

		Annotations: cli.ActsOn(cli.Services),
	}
}
