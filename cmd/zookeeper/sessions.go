package zookeeper

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func NewSessions(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "sessions",
		Short: "List ZooKeeper sessions with their owners, timeouts and ephemeral znodes",
		Args:  cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return withZooKeeper(cmd.Context(), a, func(cfg kclient.Config) error {
				all, err := observe.ReadSessions(cmd.Context(), cfg)
				if err != nil {
					return fmt.Errorf("sessions: %w", err)
				}
				var omissions []listing.Omission
				if all.Hidden != "" {
					omissions = []listing.Omission{{Subject: "sessions", Reason: all.Hidden}}
					defer fmt.Fprintf(a.Err, "the list may be incomplete: %s\n", all.Hidden)
				}
				if a.Output == "json" {
					return cli.Conclude(a, a.PrintJSON(all), omissions)
				}
				table := cli.NewColumns("SESSION", "OWNER", ">TIMEOUT", "CONNECTED", "CLIENT", "AT", "EPHEMERALS")
				for _, s := range all.List {
					timeout := human.Unknown
					if s.Timeout > 0 {
						timeout = s.Timeout.String()
					}
					table.Add(s.ID, s.Owner, timeout, s.Connected, s.Client, s.Server, strings.Join(s.Ephemerals, " "))
				}
				table.Print(a.Out)
				return cli.Conclude(a, nil, omissions)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
}
