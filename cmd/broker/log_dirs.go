package broker

import (
	"context"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
)

func NewLogDirs(a *cli.App) *cobra.Command {
	var page inspect.LogDirs
	var f balanceFlags
	c := &cobra.Command{
		Use:   "log-dirs",
		Short: "List the log directories of the brokers: free space, sizes, and errors",
		Long: "List the log directories of the brokers: free space, sizes, and errors.\n\n" +
			"With -o json, the output contains each replica. --broker-list and --topic-list work as in Apache's kafka-log-dirs.\n\n" +
			"--balance moves replicas between the directories of each broker until they are even, and empties cordoned directories.\n" +
			"kdrill topic move --status, --pause, --continue, --cancel and --back also work for this plan.",
		Example: "  kdrill log-dirs --by-topic\n  kdrill log-dirs --balance --broker-list 2 --throttle 50MB",
		Args:    cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if f == (balanceFlags{}) {
				return a.List(c, page)
			}
			return balanceDirs(c.Context(), a, page, f)
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().Int32SliceVar(&page.Brokers, "broker-list", nil, "only these brokers, such as 1,2")
	c.Flags().StringSliceVar(&page.Topics, "topic-list", nil, "only count or move these topics")
	c.Flags().BoolVar(&page.ByTopic, "by-topic", false, "list the size of each topic in each directory")
	c.Flags().BoolVar(&f.balance, "balance", false, "even out the log directories within each broker")
	c.Flags().StringVar(&f.throttle, "throttle", "", "with --balance, the bytes per second that each broker may copy, such as 50MB")
	c.Flags().StringVar(&f.diskLimit, "disk-limit", "", "with --balance, fill no directory beyond this percentage (default 85)")
	cli.MovesPerBroker(c, &f.movesPerBroker)
	return f.Define(c)
}

type balanceFlags struct {
	cli.ChangeFlags
	balance             bool
	throttle, diskLimit string
	movesPerBroker      string
}

func balanceDirs(ctx context.Context, a *cli.App, page inspect.LogDirs, f balanceFlags) (err error) {
	if !f.balance {
		return cli.Usagef("log-dirs: --throttle, --disk-limit, --moves-per-broker, --yes and --dry-run need --balance")
	}
	if err := cli.RefuseListFlags(&a.Streams, "log-dirs --balance"); err != nil {
		return err
	}
	if page.ByTopic {
		return cli.Usagef("log-dirs: --by-topic only lists sizes: leave it out with --balance")
	}
	o := reassign.DirBalance{Brokers: page.Brokers, Topics: page.Topics}
	if o.Throttle, err = reassign.ReadThrottle(f.throttle); err != nil {
		return cli.Usage(err)
	}
	if o.DiskLimit, err = reassign.ReadDiskLimit(f.diskLimit); err != nil {
		return cli.Usage(err)
	}
	if o.MovesPerBroker, err = reassign.ReadMovesPerBroker(f.movesPerBroker); err != nil {
		return cli.Usage(err)
	}
	return a.WithStatusClient(ctx, func(client *kclient.Client) error {
		return a.RunMover(ctx, client, o, f.ChangeFlags, func(done string) any { return done })
	})
}
