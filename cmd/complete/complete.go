// Package complete completes arguments and flags in a shell, with the names in the chosen cluster.
package complete

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
)

// Timeout limits how long a shell waits for names.
const Timeout = 2 * time.Second

// nameSource returns the names that can complete an argument or a flag.
type nameSource func(context.Context, *cli.App) []string

func fixedNames(names ...string) nameSource {
	return func(context.Context, *cli.App) []string { return names }
}

// Arguments adds completion to a command and its subcommands, for the argument in the usage line: kill NODE…, tail TOPIC.
func Arguments(a *cli.App, c *cobra.Command) {
	for _, below := range c.Commands() {
		Arguments(a, below)
	}
	if c.Flags().Lookup("unread-by") != nil {
		_ = c.RegisterFlagCompletionFunc("unread-by", completeWith(a, groupNames)) // fails only for an unknown flag
		_ = c.RegisterFlagCompletionFunc("group", completeWith(a, groupNames))     // of consume
	}
	for argument, names := range map[string]nameSource{
		"NODE": nodeNames, "TOPIC": topicNames, "GROUP": groupNames, "CLUSTER": clusterNames, "ENGINE": engineNames,
		"CLIENT": applicationNames, "SUBJECT": namesOf(inspect.Subjects{}), "CONNECTOR": namesOf(inspect.ConnectorNames{}),
		"BROKER": brokerNames,
	} {
		if _, arguments, _ := strings.Cut(c.Use, " "); strings.Trim(arguments, "[].…") == argument {
			c.ValidArgsFunction = completeWith(a, names)
		}
	}
}

// completeWith completes with names. After an error there are none, because a shell cannot show errors here.
func completeWith(a *cli.App, names nameSource) cobra.CompletionFunc {
	return func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(c.Context(), Timeout)
		defer cancel()
		cli.Prepare(&a.Connection, c)
		return names(ctx, a), cobra.ShellCompDirectiveNoFileComp
	}
}

func nodeNames(ctx context.Context, a *cli.App) (names []string) {
	client, err := a.OpenLocal()
	if err != nil {
		return nil
	}
	status, _ := client.Status(ctx) // if the cluster is down, the spec has the names
	for _, n := range status.Nodes {
		names = append(names, n.Name)
	}
	if spec, err := client.Spec(); len(names) == 0 && err == nil {
		for _, n := range spec.Nodes {
			names = append(names, n.Name)
		}
	}
	return names
}

// Snapshot returns a snapshot of the cluster, empty if no broker answers.
func Snapshot(ctx context.Context, a *cli.App, interest interests.Interest) *admin.Snapshot {
	s := &admin.Snapshot{}
	_ = a.WithClient(ctx, func(client *kclient.Client) error {
		if now, err := observe.Once(ctx, client, interest); err == nil {
			s = now
		}
		return nil
	})
	return s
}

// namesOf returns the first cells of a list.
func namesOf(page inspect.Page) nameSource {
	return func(ctx context.Context, a *cli.App) (names []string) {
		_ = a.WithClientFor(ctx, page, func(client *kclient.Client) error {
			l, err := page.Read(ctx, client)
			if err == nil {
				for _, r := range l.Rows {
					names = append(names, r.Cells[0].Text)
				}
			}
			return err
		})
		return names
	}
}

func brokerNames(ctx context.Context, a *cli.App) (names []string) {
	for _, b := range Snapshot(ctx, a, interests.Interest{NamesOnly: true}).Brokers {
		names = append(names, admin.NodeName(b.ID))
	}
	return names
}

func topicNames(ctx context.Context, a *cli.App) (names []string) {
	for _, t := range Snapshot(ctx, a, interests.Interest{NamesOnly: true}).Topics {
		names = append(names, t.Name)
	}
	return names
}

func groupNames(ctx context.Context, a *cli.App) (names []string) {
	for _, g := range Snapshot(ctx, a, interests.Interest{Groups: true, NamesOnly: true}).Groups {
		names = append(names, g.ID)
	}
	return names
}

// applicationNames returns the client IDs of the applications that use the proxy.
func applicationNames(ctx context.Context, a *cli.App) (names []string) {
	p, err := a.ServingProxy(ctx)
	if err != nil {
		return nil
	}
	report, _ := p.Clients(ctx)
	for _, c := range report.Clients {
		names = append(names, c.Client)
	}
	return slices.Compact(names)
}

func clusterNames(ctx context.Context, a *cli.App) (names []string) {
	file, err := cli.LoadContexts()
	if err != nil {
		return nil
	}
	all, _ := a.AllClusters(ctx, file)
	for _, c := range all {
		names = append(names, c.Name)
	}
	return names
}

func localNames(ctx context.Context, _ *cli.App) (names []string) {
	if stateDir, err := cluster.StateDir(); err == nil {
		list, _ := control.List(ctx, stateDir)
		for _, c := range list {
			names = append(names, c.Name)
		}
	}
	return names
}

func engineNames(context.Context, *cli.App) (names []string) {
	if stateDir, err := cluster.StateDir(); err == nil {
		names, _ = cluster.Engines(stateDir).Names()
	}
	return names
}

// GlobalFlags adds completion to global flags.
func GlobalFlags(a *cli.App, root *cobra.Command) {
	for flag, names := range map[string]nameSource{
		"cluster": localNames,
		"context": clusterNames,
		"theme":   func(context.Context, *cli.App) []string { return cli.ThemeCatalog().Names() },
		"output":  fixedNames("text", "json"),
	} {
		if err := root.RegisterFlagCompletionFunc(flag, completeWith(a, names)); err != nil {
			panic(err) // the flag does not exist
		}
	}
}

// ConfigFlag adds completion to --config: the names of the configs that the brokers offer for topics.
func ConfigFlag(a *cli.App, c *cobra.Command) {
	err := c.RegisterFlagCompletionFunc("config", func(c *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		if strings.Contains(typed, "=") {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		ctx, cancel := context.WithTimeout(c.Context(), Timeout)
		defer cancel()
		return configNames(ctx, a), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	})
	if err != nil {
		panic(err) // the flag does not exist
	}
}

// configNames returns the names of topic configs with "=". A cluster without topics cannot list them, so the most common ones are built in.
func configNames(ctx context.Context, a *cli.App) (names []string) {
	_ = a.WithClient(ctx, func(client *kclient.Client) error {
		s, err := observe.Once(ctx, client, interests.Interest{NamesOnly: true})
		if err != nil || len(s.Topics) == 0 {
			return err
		}
		all, err := client.TopicConfigs(ctx, s.Topics[0].Name)
		for _, e := range all {
			names = append(names, e.Name+"=")
		}
		return err
	})
	if len(names) == 0 {
		return []string{
			"cleanup.policy=", "compression.type=", "max.message.bytes=", "min.insync.replicas=", "retention.bytes=", "retention.ms=",
			"segment.bytes=", "segment.ms=",
		}
	}
	return names
}
