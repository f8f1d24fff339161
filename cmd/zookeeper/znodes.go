package zookeeper

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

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
	return cli.PrintRows(w, nodes, func(n znodes.Node) []any {
		modified := ""
		if n.Stat.Modified.UnixMilli() > 0 {
			modified = n.Stat.Modified.Format(time.DateTime)
		}
		return []any{
			n.Path, n.Stat.Version, human.Count(int64(n.Stat.Children)), human.Count(int64(n.Stat.Length)), modified,
			owner(n.Stat), znodes.Preview(n.Data, 60),
		}
	},
		tabular.Name.Titled("znode"), tabular.Figure.Titled("version").Optional(3), tabular.Figure.Titled("children"),
		tabular.Figure.Titled("bytes").Optional(1), tabular.Value.Titled("modified").Optional(2),
		tabular.Value.Titled("owner").Optional(4), tabular.Text.Titled("data"),
	)
}

func owner(s znodes.Stat) string {
	switch {
	case s.Owner == 0:
		return ""
	case s.Container():
		return "container"
	case s.TTL():
		return "ttl"
	}
	return znodes.Session(s.Owner)
}
