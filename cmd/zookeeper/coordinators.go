package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// zookeeperConfig returns the connection settings for ZooKeeper, from --zookeeper or the local cluster. It works without a running
// broker. The address is empty for a cluster in KRaft mode.
func zookeeperConfig(ctx context.Context, a *cli.App) (kclient.Config, error) {
	if err := a.Settle(); err != nil {
		return kclient.Config{}, err
	}
	if a.ZooKeeper != "" {
		access, err := a.ZooKeeperAccess()
		return kclient.Config{
			Bootstrap: a.Bootstrap, ZooKeeper: a.ZooKeeper, ZooKeeperAccess: access, AdminPort: strconv.Itoa(int(a.AdminPort)),
			Journal: cli.Journal(&a.Connection, nil),
		}, err
	}
	return a.AdminConfig(ctx)
}

// withZooKeeper runs do with the settings for ZooKeeper, or returns the reason why there are none.
func withZooKeeper(ctx context.Context, a *cli.App, do func(kclient.Config) error) error {
	cfg, err := zookeeperConfig(ctx, a)
	if err != nil {
		return err
	}
	if cfg.ZooKeeper != "" {
		return do(cfg)
	}
	if cfg.Mode == admin.ModeKRaft {
		return errNoEnsemble
	}
	return a.WithClient(ctx, func(client *kclient.Client) error {
		s, err := observe.Once(ctx, client, interests.Interest{Only: []string{}})
		switch {
		case err != nil:
			return err
		case s.Mode == admin.ModeKRaft:
			return errNoEnsemble
		}
		return unnamedZooKeeper(s)
	})
}

// unnamedZooKeeper returns the error for a cluster whose ZooKeeper the user has not named.
func unnamedZooKeeper(s *admin.Snapshot) error {
	if found := s.FoundZooKeeper.Address; found != "" {
		return cli.Usagef("this command uses only a ZooKeeper that you name: add --zookeeper %s", shell.Quote(found))
	}
	return cli.Usagef("kdrill does not know the ZooKeeper of this cluster: name it with --zookeeper host:port")
}

var errNoEnsemble = errors.New("this cluster has no ZooKeeper: it runs in KRaft mode; kdrill coordinators lists its controllers")

func NewCoordinators(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "coordinators",
		Aliases: []string{"quorum"},
		Short:   "List ZooKeeper nodes with their role, zxid, latency and connections (in KRaft mode: the controllers)",
		Args:    cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			cfg, err := zookeeperConfig(ctx, a)
			if err != nil {
				return err
			}
			if cfg.ZooKeeper != "" {
				all := observe.ReadCoordinators(ctx, cfg)
				return cli.Conclude(a, printCoordinators(&a.Streams, all), omittedCoordinators(all))
			}
			silent := true
			err = a.WithClient(ctx, func(client *kclient.Client) error {
				s, err := observe.Once(ctx, client, interests.Interest{Only: []string{}})
				if err != nil {
					return err
				}
				if silent = false; s.Mode == admin.ModeKRaft {
					return PrintControllers(a, s)
				}
				return unnamedZooKeeper(s)
			})
			if silent && ctx.Err() == nil {
				if s, failed := observe.Controllers(ctx, cfg); failed == nil {
					return PrintControllers(a, s)
				}
			}
			return err
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
}

// omittedCoordinators returns the nodes without a role. By default, ZooKeeper refuses the details, so these do not count.
func omittedCoordinators(all []admin.Coordinator) (omissions []listing.Omission) {
	for _, c := range all {
		if c.Role == "" {
			omissions = append(omissions, listing.Omission{Subject: listing.Quorum, Reason: c.Address + " " + c.Error})
		}
	}
	return omissions
}

func printCoordinators(w *cli.Streams, all []admin.Coordinator) error {
	rows := make([]columns.QuorumNode, len(all))
	for i := range all {
		rows[i] = columns.QuorumNode{Coordinator: &all[i], Voters: len(all)}
	}
	err := cli.PrintRows(w, zooKeeperFields(), rows, func(sorted []columns.QuorumNode) error { return w.PrintJSON(nodesOf(sorted, all)) })
	if err != nil || w.Output == "json" {
		return err
	}
	hidden := map[string][]string{}
	for _, c := range all {
		switch {
		case c.Error != "":
			fmt.Fprintf(w.Err, "%s %s\n", c.Address, c.Error)
		case c.Details != nil && c.Details.Hidden != "":
			hidden[c.Details.Hidden] = append(hidden[c.Details.Hidden], c.Address)
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(hidden)) { // usually the same on every node
		others := ""
		if n := len(hidden[reason]) - 1; n > 0 {
			others = fmt.Sprintf(" (the same on %d more)", n)
		}
		fmt.Fprintf(w.Err, "%s %s%s\n", hidden[reason][0], reason, others)
	}
	return nil
}

// nodesOf returns the nodes of a list in the order of their rows.
func nodesOf(rows []columns.QuorumNode, list []admin.Coordinator) []admin.Coordinator {
	sorted := slices.Clone(list)[:0]
	for _, row := range rows {
		if slices.ContainsFunc(list, func(c admin.Coordinator) bool { return c.ID == row.ID && c.Address == row.Address }) {
			sorted = append(sorted, *row.Coordinator)
		}
	}
	return sorted
}

func zooKeeperFields() tabular.Fields[columns.QuorumNode] {
	fields := tabular.Fields[columns.QuorumNode]{columns.QuorumAddress.In(tabular.Column{Kind: tabular.Name}), columns.QuorumRole}
	version := tabular.TextField(tabular.Value.Titled("version"), func(n *columns.QuorumNode) string { return n.Version })
	details := tabular.Fields[columns.QuorumNode]{
		columns.Zxid.Dropped(4), columns.Latency.Dropped(1), columns.Connections.Dropped(2), columns.Queued.Dropped(3), columns.Synced,
		columns.ZnodeCount.Dropped(5), columns.Watches.Dropped(6), version.Dropped(7),
	}
	for _, f := range details {
		fields = append(fields, f.Edited(func(n *columns.QuorumNode, c *tabular.Cell) {
			if n.Role == "" { // it has not answered, so its figures are not 0
				c.Text = human.Unknown
			}
		}))
	}
	return fields
}

// PrintControllers lists the controllers of a KRaft cluster.
func PrintControllers(a *cli.App, s *admin.Snapshot) error {
	if why := s.Unread[admin.UnreadController]; why != "" && len(s.Coordinators) == 0 {
		return fmt.Errorf("the brokers did not return the list of controllers: %s", why)
	}
	a.Warn(s)
	if len(s.Coordinators) == 0 {
		return errors.New("the controllers of this cluster are unknown: only the active controller can list them")
	}
	var omissions []listing.Omission
	if s.Controller < 0 { // only the leader reports the others
		omissions = []listing.Omission{{Subject: listing.Quorum, Reason: admin.NoLeader}}
	}
	if a.Output != "json" {
		fmt.Fprintln(a.Err, "this cluster runs in KRaft mode: the list shows the voters and observers of its metadata quorum")
	}
	var rows []columns.QuorumNode
	for _, c := range slices.Concat(s.Coordinators, s.Observers) {
		rows = append(rows, columns.QuorumNode{Coordinator: &c, Name: s.NameOf(c.ID)})
	}
	err := cli.PrintRows(&a.Streams, tabular.Fields[columns.QuorumNode]{
		columns.QuorumName.In(tabular.Column{Kind: tabular.Name}), columns.QuorumAddress.Dropped(1), columns.QuorumRole, columns.LogEnd,
		columns.QuorumLag, tabular.TextField(tabular.Text.Titled(""), func(n *columns.QuorumNode) string { return n.Error }),
	}, rows, func(sorted []columns.QuorumNode) error {
		voters, observers := controllers(nodesOf(sorted, s.Coordinators)), controllers(nodesOf(sorted, s.Observers))
		return a.PrintJSON(quorum{s.Controller, s.ControllerEpoch, voters, observers, s.Features})
	})
	if err == nil && a.Output == "text" {
		fmt.Fprintf(a.Out, "\nepoch %d  features %s\n", s.ControllerEpoch, cmp.Or(phrases.Agreed(s), human.Unknown))
	}
	return cli.Conclude(a, err, omissions)
}

// quorum is the JSON output for KRaft controllers.
type quorum struct {
	Leader    int32           `json:"leader"`
	Epoch     int32           `json:"epoch"`
	Voters    []controller    `json:"voters"`
	Observers []controller    `json:"observers"`
	Features  []admin.Feature `json:"features"`
}

// controller adds the id, which admin.Coordinator leaves out of its JSON when it is 0.
type controller struct {
	ID int32 `json:"id"`
	admin.Coordinator
}

func controllers(members []admin.Coordinator) (all []controller) {
	for _, c := range members {
		all = append(all, controller{c.ID, c})
	}
	return all
}
