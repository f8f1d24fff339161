// Package zookeeper has the commands for ZooKeeper's nodes, sessions and znodes.
package zookeeper

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin/columns"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

// withZnodes runs do with a ZooKeeper session.
func withZnodes(ctx context.Context, a *cli.App, do func(*znodes.Client) error) error {
	return withZooKeeper(ctx, a, func(cfg kclient.Config) error {
		return znodes.WithSession(ctx, znodes.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess}, do)
	})
}

func NewZnode(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "znode",
		Short: "Read, create, change or delete a znode",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(newZnodeGet(a), newZnodeCreate(a), newZnodeSet(a), newZnodeDelete(a))
	return c
}

// znodePath returns the first argument, which must be a path.
func znodePath(args []string, most int) (string, error) {
	switch {
	case len(args) == 0:
		return "", cli.Usagef("the path of the znode is missing, such as /brokers/ids")
	case len(args) > most:
		return "", cli.Usagef("%q is one argument too many: name one znode in each command, and put data with spaces in quotes", args[most])
	}
	if err := znodes.Check(args[0]); err != nil {
		return "", cli.Usage(err)
	}
	return args[0], nil
}

func newZnodeGet(a *cli.App) *cobra.Command {
	var raw bool
	format := string(znodes.Auto)
	c := &cobra.Command{
		Use:     "get PATH",
		Short:   "Show the data, stat and ACL of a znode",
		Example: "  kdrill znode get /controller",
		RunE: func(cmd *cobra.Command, args []string) error {
			at, err := znodePath(args, 1)
			if err != nil {
				return err
			}
			switch znodes.Format(format) {
			case znodes.Auto, znodes.JSON, znodes.Text, znodes.Hex:
			default:
				return cli.Usagef("--format %s: must be auto, json, text or hex", format)
			}
			return withZnodes(cmd.Context(), a, func(client *znodes.Client) error {
				n, err := client.Get(cmd.Context(), at)
				switch {
				case err != nil:
					return err
				case a.Output == "json":
					return a.PrintJSON(n)
				case raw:
					_, err := cli.Verbatim(a.Out).Write(n.Data)
					return err
				}
				printZnode(&a.Streams, client, n, znodes.Format(format))
				return nil
			})
		},
	}
	c.Flags().BoolVar(&raw, "raw", false, "print only the data, byte for byte")
	c.Flags().StringVar(&format, "format", format, "format of the data: auto, json, text or hex")
	return c
}

func printZnode(w *cli.Streams, client *znodes.Client, n znodes.Node, format znodes.Format) {
	fact := func(name, value string) {
		if value != "" {
			fmt.Fprintf(w.Out, "%-9s %s\n", name, value)
		}
	}
	fact("path", n.Path)
	fact("is", znodes.Meaning(client.Chroot(), n.Path))
	fact("owner", columns.OwnerOf(n.Stat))
	fact("version", fmt.Sprintf("%d, of the children %d, of the ACL %d", n.Stat.Version, n.Stat.Cversion, n.Stat.Aversion))
	if n.Stat.Modified.UnixMilli() > 0 {
		fact("modified", n.Stat.Modified.Format("2006-01-02 15:04:05.000")+"  zxid "+columns.FormatZxid(n.Stat.Mzxid))
		fact("created", n.Stat.Created.Format("2006-01-02 15:04:05.000")+"  zxid "+columns.FormatZxid(n.Stat.Czxid))
	}
	fact("children", human.Count(int64(len(n.Children))))
	for _, acl := range n.ACL {
		fact("acl", acl.Scheme+":"+acl.ID+" "+acl.Perms)
	}
	text, as := znodes.ShowUnpacked(n.Data, format)
	fact("data", fmt.Sprintf("%s, %s", human.Bytes(int64(len(n.Data))), as))
	if len(n.Data) > 0 {
		fmt.Fprintln(w.Out, text)
	}
}

// znodeData returns the data from an argument, a file or standard input ("-").
func znodeData(a *cli.App, args []string, file string, dry bool) ([]byte, error) {
	switch {
	case file != "" && len(args) > 1:
		return nil, cli.Usagef("give the data either as an argument or with --file, not both")
	case file != "":
		return a.ReadInput(file, cli.ChangeFlags{Dry: dry})
	case len(args) > 1:
		return []byte(args[1]), nil
	}
	return nil, nil
}

// changeZnode is [cli.App.CarryOut] for znodes.
func changeZnode(ctx context.Context, a *cli.App, o operate.OnZnode, f cli.ChangeFlags) error {
	if err := f.Refuse(a); err != nil {
		return err
	}
	asking := cli.AskInTerminal
	if _, creates := o.(operate.CreateZnode); creates {
		asking = cli.AskIfHarmful
	}
	return withZooKeeper(ctx, a, func(cfg kclient.Config) error {
		err := znodes.WithSession(ctx, znodes.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess}, func(c *znodes.Client) error {
			return cli.Decide(ctx, a, cli.Usual{App: a, Env: operate.Env{Znodes: c, Journal: cfg.Journal}, Operation: o}, f, asking)
		})
		if f.SkipsDone && operate.IsZnodeDone(err) {
			return cli.ReportNoChange(a, f, err)
		}
		return err
	})
}

func newZnodeCreate(a *cli.App) *cobra.Command {
	var file string
	var sequential bool
	var f cli.ChangeFlags
	c := &cobra.Command{
		Use:     "create PATH [DATA]",
		Short:   "Create a persistent znode with the ACL of its parent",
		Example: "  kdrill znode create /feature-flag on",
		RunE: func(cmd *cobra.Command, args []string) error {
			at, err := znodePath(args, 2)
			if err != nil {
				return err
			}
			data, err := znodeData(a, args, file, f.Dry)
			if err != nil {
				return err
			}
			return changeZnode(cmd.Context(), a, operate.CreateZnode{Path: at, Data: data, Sequential: sequential}, f)
		},
	}
	c.Flags().StringVar(&file, "file", "", "read the data from this file, or from standard input with -")
	c.Flags().BoolVar(&sequential, "sequential", false, "let ZooKeeper append a sequence number to the name")
	return f.IfNotExists(f.Define(c))
}

func newZnodeSet(a *cli.App) *cobra.Command {
	var file string
	var f cli.ChangeFlags
	version := znodes.AnyVersion
	c := &cobra.Command{
		Use:     "set PATH DATA",
		Short:   "Replace the data of a znode",
		Example: "  kdrill znode set /feature-flag off",
		RunE: func(cmd *cobra.Command, args []string) error {
			at, err := znodePath(args, 2)
			if err != nil {
				return err
			}
			if len(args) < 2 && file == "" {
				return cli.Usagef("the data is missing: write it after the path, or name a file with --file")
			}
			data, err := znodeData(a, args, file, f.Dry)
			if err != nil {
				return err
			}
			return changeZnode(cmd.Context(), a, operate.SetZnode{Path: at, Data: data, Version: version}, f)
		},
	}
	c.Flags().StringVar(&file, "file", "", "read the data from this file, or from standard input with -")
	c.Flags().Int32Var(&version, "version", version, "change the znode only if it has this version")
	return f.Define(c)
}

func newZnodeDelete(a *cli.App) *cobra.Command {
	var recursive bool
	var f cli.ChangeFlags
	version := znodes.AnyVersion
	c := &cobra.Command{
		Use:     "delete PATH",
		Short:   "Delete a znode; with --recursive, also all znodes below it",
		Example: "  kdrill znode delete /feature-flag",
		RunE: func(cmd *cobra.Command, args []string) error {
			at, err := znodePath(args, 1)
			if err != nil {
				return err
			}
			return changeZnode(cmd.Context(), a, operate.DeleteZnode{Path: at, Version: version, Recursive: recursive}, f)
		},
	}
	c.Flags().BoolVar(&recursive, "recursive", false, "also delete all znodes below it")
	c.Flags().Int32Var(&version, "version", version, "delete the znode only if it has this version")
	return f.IfExists(f.Define(c))
}
