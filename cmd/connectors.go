package cmd

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
)

func newConnectors(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "connectors",
		Short: "List the connectors of Kafka Connect",
		Long:  "List the connectors of Kafka Connect with the state of their tasks. Name a worker with --connect.",
		Args:  noArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return a.list(c, inspect.Connectors{}) },
	}
}
