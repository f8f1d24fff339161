package cmd

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
)

func newBrokers(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "brokers",
		Short: "List the brokers: which partitions lack them, and which broker can be restarted now",
		Args:  noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.withStatusClient(c.Context(), func(client *kclient.Client) error {
				list, err := inspect.Brokers{}.Read(c.Context(), client)
				if err != nil {
					return err
				}
				return a.printList(a.noted(list))
			})
		},
	}
}
