package zookeeper

import (
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin/columns"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

func NewZnodes(a *cli.App) *cobra.Command {
	limit := 1000
	c := &cobra.Command{
		Use:     "znodes [PATH]",
		Short:   "List the children of a znode",
		Example: "  kdrill znodes /brokers/ids",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) > 1 {
				return cli.Usagef("%s takes one path: repeat it for %q", c.CommandPath(), args[1])
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return withZnodes(cmd.Context(), a, func(client *znodes.Client) error {
				at := client.Chroot()
				if len(args) > 0 {
					at = args[0]
				}
				if at == "" {
					at = "/"
				}
				if err := znodes.Check(at); err != nil {
					return cli.Usage(err)
				}
				nodes, total, err := client.List(cmd.Context(), at, limit)
				if err != nil {
					return err
				}
				err = printZnodes(&a.Streams, nodes, total)
				if more := total - len(nodes); err == nil && total > limit && !cmd.Flags().Changed("limit") {
					return cli.Incomplete{fmt.Sprintf("%s beyond the default of --limit", human.More(more, "znode"))}
				}
				return err
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().IntVar(&limit, "limit", limit, "maximum number of znodes to list")
	return c
}

func printZnodes(w *cli.Streams, nodes []znodes.Node, total int) error {
	if more := total - len(nodes); more > 0 && w.Output != "json" {
		defer fmt.Fprintf(w.Err, "%s are not shown: --limit %d lists all\n", human.More(more, ""), total)
	}

	rows := make([]znodes.Entry, len(nodes))
	for i, n := range nodes {
		rows[i] = znodes.Entry{Node: n, Total: int(n.Stat.Children)}
	}
	bytes := func(e *znodes.Entry) tabular.Cell { return columns.Number(int64(e.Stat.Length)) }
	return cli.PrintRows(w, tabular.Fields[znodes.Entry]{
		columns.ZnodePath, columns.ZnodeVersion.Dropped(3), columns.Children,
		tabular.NewField(tabular.Figure.Titled("bytes").Optional(1), bytes), columns.Modified.Dropped(2), columns.ZnodeOwner.Dropped(4),
		columns.ZnodeData.In(tabular.Column{Kind: tabular.Text}),
	}, rows, func(sorted []znodes.Entry) error {
		all := make([]znodes.Node, len(sorted))
		for i, e := range sorted {
			all[i] = e.Node
		}
		return w.PrintJSON(all)
	})
}
