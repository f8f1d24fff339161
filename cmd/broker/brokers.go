package broker

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/cmd/cli"
)

func NewBrokers(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "brokers",
		Short: "List the brokers, the partitions in which each is out of sync, and whether it is safe to restart",
		Args:  cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.WithStatusClient(c.Context(), func(client *kclient.Client) error {
				list, err := inspect.Brokers{Mutes: cli.Mutes(a)}.Read(c.Context(), client)
				if err != nil {
					return err
				}
				if a.Output == cli.NameOutput { // it has no verdicts
					list.Notes, list.Omissions = nil, nil
				}
				for i, note := range list.Notes {
					list.Notes[i] = a.Advice(note) // without its cluster, a command could retire a broker of another one
				}
				return cli.Conclude(a, a.PrintList(a.Noted(list)), list.Omissions)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
}
