package local

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/tabular"
	"kdrill/node/shop"
)

func NewDemo(a *cli.App) *cobra.Command {
	var list, hint bool
	c := &cobra.Command{
		Use:   "demo [SCENE]",
		Short: "Start a small shop on a local cluster, with records, consumer groups and a problem to find",
		Long: `Start a small shop on a local cluster, and start the cluster if it is down.

Four processes turn orders into payments and shipments, five orders a second. They use the proxy, so the console shows how long they wait
when you kill a broker. One of them gets stuck: find out where, and repair it in the console.

With SCENE, the shop has another incident instead, such as a dead service or an unclean election. --list shows the scenes.

The shop runs until "kdrill demo stop", which removes its processes, topics and groups.`,
		Example:           "  kdrill demo\n  kdrill demo --list\n  kdrill demo service-gone\n  kdrill demo service-gone --hint",
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeScenes,
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case list && len(args) == 0:
				return listScenes(&a.Streams)
			case list:
				return cli.Usagef("--list takes no scene: remove %s", args[0])
			case len(args) == 1:
				return runScene(c.Context(), a, args[0], hint)
			case len(args) > 1 || hint:
				return cli.Usagef("kdrill demo: give one scene; kdrill demo --list shows them")
			}
			return startDemo(c.Context(), a)
		},

		Annotations: cli.ActsOn(cli.NewCluster),
	}
	c.Flags().BoolVar(&list, "list", false, "list the scenes with their symptoms")
	c.Flags().BoolVar(&hint, "hint", false, "show the cause and the repair of a scene, without staging it")
	c.AddCommand(&cobra.Command{
		Use:   "stop",
		Short: "Stop the shop, delete its topics and consumer groups, and heal the faults of its scene",
		Args:  cli.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return stopDemo(c.Context(), a) },
	})
	return c
}

func DemoOn(client *control.Client, by string) measure.Demo {
	return measure.Team{Cluster: client, By: by, Timeout: client.StartTimeout()}.Demo()
}

// localForDemo returns an error unless the chosen cluster is a local one.
func localForDemo(conn *cli.Connection) error {
	if err := conn.Settle(); err != nil {
		return err
	}
	if conn.Foreign() || conn.Targets != nil {
		return cli.Usagef("the demo runs only on local clusters, and kdrill did not start cluster %s: "+
			"name a local one, such as --cluster demo", conn.ClusterName())
	}
	return nil
}

func startDemo(ctx context.Context, a *cli.App) error {
	if err := localForDemo(&a.Connection); err != nil {
		return err
	}
	client, err := StartIfDown(ctx, a)
	if err != nil {
		return err
	}
	running, err := DemoOn(client, "command line").Start(ctx)
	if err != nil && !errors.Is(err, measure.ErrDemoRuns) {
		return a.Advise(err)
	}
	if a.Output == "json" {
		return a.PrintJSON(running)
	}
	table := document.NewTable(
		tabular.Name.Titled("service"), tabular.Text.Titled("reads"), tabular.Value.Titled("as group"),
		tabular.Text.Titled("writes"),
	)
	for _, s := range shop.Services {
		for _, r := range running {
			if r.Settings[cluster.DemoSetting] == s.Name {
				table.Add(r.Name, cli.OrDash(s.Reads), cli.OrDash(s.Group()), cli.OrDash(s.Writes))
			}
		}
	}
	fmt.Fprintf(a.Out, "the shop runs on cluster %s\n", client.Name())
	cli.PrintTable(a.Out, table)
	console := "kdrill"
	if flags := a.ClusterFlags(); flags != "" {
		console += " " + flags
	}
	_, err = fmt.Fprintf(a.Out, "some orders are never shipped: to find out why, open the console with %s\n%s removes the shop\n",
		console, a.Command("kdrill demo stop"))
	return err
}

func stopDemo(ctx context.Context, a *cli.App) error {
	if err := localForDemo(&a.Connection); err != nil {
		return err
	}
	client, err := a.OpenLocal()
	if err != nil {
		return err
	}
	err = RemoveShop(ctx, DemoOn(client, "command line"), client)
	if errors.Is(err, measure.ErrNoDemo) {
		return a.Report("the demo is not running: nothing to stop", nil)
	}
	return a.Report("the shop is removed, with its topics and groups; the cluster keeps running", a.Advise(err))
}
