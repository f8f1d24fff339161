package zookeeper

import (
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin/columns"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/values/zkstate"
	"kdrill/cmd/cli"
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
				err = cli.PrintRows(&a.Streams, sessionFields(), all.List, func(sorted []zkstate.Session) error {
					all.List = sorted
					return a.PrintJSON(all)
				})
				return cli.Conclude(a, err, omissions)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
}

func sessionFields() tabular.Fields[zkstate.Session] {
	connected := func(s *zkstate.Session) string { return fmt.Sprint(s.Connected) }
	return tabular.Fields[zkstate.Session]{
		columns.SessionID.In(tabular.Column{Kind: tabular.Name}), columns.SessionOwner, columns.SessionTimeout.Dropped(1),
		tabular.TextField(tabular.Value.Titled("connected").Optional(2), connected), columns.SessionClient.Dropped(3),
		columns.SessionServer.Dropped(4), columns.Ephemerals,
	}
}
