package zookeeper

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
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
				table := document.NewTable(
					tabular.Name.Titled("session"), tabular.Name.Titled("owner"), tabular.Figure.Titled("timeout").Optional(1),
					tabular.Value.Titled("connected").Optional(2), tabular.Value.Titled("client").Optional(3),
					tabular.Value.Titled("at").Optional(4), tabular.Text.Titled("ephemerals"),
				)
				for _, s := range all.List {
					timeout := human.Unknown
					if s.Timeout > 0 {
						timeout = s.Timeout.String()
					}
					table.Add(s.ID, s.Owner, timeout, s.Connected, s.Client, s.Server, strings.Join(s.Ephemerals, " "))
				}
				cli.PrintNamed(&a.Streams, table)
				return cli.Conclude(a, nil, omissions)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
}
