package access

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/cmd/cli"
)

func NewUsers(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:   "users",
		Short: "List the users that log in with SCRAM",
		Long: "List the users that log in with SCRAM. Kafka stores passwords only for SCRAM, so users that log in with PLAIN, " +
			"OAUTHBEARER or a certificate are not listed.",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return lister.List(c, inspect.Users{}) },

		Annotations: cli.ActsOn(cli.Brokers),
	}
}
