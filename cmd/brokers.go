package cmd

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
)

func newBrokers(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "brokers",
		Short: "List the brokers: which partitions lack them, and which broker can be restarted now",
		Args:  noArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return a.list(c, inspect.Brokers{}) },
	}
}
