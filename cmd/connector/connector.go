// Package connector has the commands for the connectors of Kafka Connect.
package connector

import (
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/internal/shell"
)

func NewConnector(lister cli.Lister, changer cli.Changer) *cobra.Command {
	c := &cobra.Command{
		Use:   "connector",
		Short: "Describe, pause, resume, stop, restart, configure, reset or delete connectors",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Services),
	}
	c.AddCommand(
		newConnectorDescribe(lister),
		newConnectorTurn(changer, "pause", connect.Paused, "Pause connectors; their tasks keep their resources"),
		newConnectorTurn(changer, "resume", connect.Running, "Resume paused or stopped connectors"),
		newConnectorTurn(changer, "stop", connect.Stopped, "Stop connectors and end their tasks; resume starts them again"),
		newConnectorRestart(changer), newConnectorApply(changer), newConnectorAlter(changer),
		newConnectorOffsets(lister), newConnectorReset(changer), newConnectorDelete(changer),
	)
	return c
}

func newConnectorDescribe(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:     "describe CONNECTOR",
		Short:   "Show the tasks, errors and configuration of a connector, without secrets",
		Example: "  kdrill connector describe orders-sink",
		Args:    cli.OneArg("name of the connector"),
		RunE: func(c *cobra.Command, args []string) error {
			return lister.Describe(c, inspect.Connectors{Only: args[0]})
		},
	}
}

func newConnectorTurn(changer cli.Changer, verb, to, short string) *cobra.Command {
	var f cli.ChangeFlags
	return f.Define(&cobra.Command{
		Use:     verb + " CONNECTOR…",
		Short:   short,
		Example: "  " + shell.Command("kdrill connector", verb, "orders-sink").String(),
		Args:    cli.SomeArgs("connector"),
		RunE: func(c *cobra.Command, names []string) error {
			return changer.Change(c, f, operate.TurnConnectors{Names: names, To: to})
		},
	})
}

func newConnectorRestart(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var o operate.RestartConnectors
	c := &cobra.Command{
		Use:     "restart CONNECTOR…",
		Short:   "Restart connectors, with --tasks also their tasks",
		Example: "  kdrill connector restart orders-sink --tasks --only-failed",
		Args:    cli.SomeArgs("connector"),
		RunE: func(c *cobra.Command, names []string) error {
			o.Names = names
			return changer.Change(c, f, o)
		},
	}
	c.Flags().BoolVar(&o.Tasks, "tasks", false, "also restart the tasks")
	c.Flags().BoolVar(&o.OnlyFailed, "only-failed", false, "restart only what has failed")
	return f.Define(c)
}

func newConnectorDelete(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	return f.IfExists(f.Define(&cobra.Command{
		Use:     "delete CONNECTOR…",
		Short:   "Delete connectors; their offsets stay",
		Example: "  kdrill connector delete orders-sink",
		Args:    cli.SomeArgs("connector"),
		RunE: func(c *cobra.Command, names []string) error {
			return changer.Change(c, f, operate.DeleteConnectors{Names: names})
		},
	}))
}

func newConnectorApply(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var name string
	c := &cobra.Command{
		Use:   "apply FILE",
		Short: "Create a connector from a file, or replace its configuration",
		Long: "Create a connector from a file, or replace its configuration. The worker checks the configuration first.\n\n" +
			`The file has the settings, as properties or as JSON such as {"name": "files", "connector.class": …}. ` +
			`It may also have a "name", its "config"` + "\n" +
			`and an "initial_state", as Kafka Connect's API does. - reads standard input.` + "\n\n" +
			`You can apply an edited copy of "connector describe --output json". A value with (hidden) keeps its secret if you
leave that value unchanged. To change such a value, replace (hidden) with the secret.`,
		Example: "  kdrill connector apply orders-sink.json --dry-run",
		Args:    cli.OneArg("file"),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := changer.ReadInput(args[0], f)
			if err != nil {
				return err
			}
			o, err := operate.ParseConnector(args[0], text, name)
			if err != nil {
				return cli.Usage(err)
			}
			return changer.Change(c, f, o)
		},
	}
	c.Flags().StringVar(&name, "name", "", "name of the connector (default: from the file)")
	return f.IfNotExists(f.Define(c))
}

func newConnectorAlter(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var o operate.AlterConnector
	var settings []string
	c := &cobra.Command{
		Use:     "alter CONNECTOR",
		Short:   "Change some settings of a connector; the worker checks them first",
		Example: "  kdrill connector alter orders-sink --config tasks.max=3 --dry-run",
		Args:    cli.OneArg("name of the connector"),
		RunE: func(c *cobra.Command, args []string) error {
			if len(settings)+len(o.Unset) == 0 {
				return cli.Usagef("name a change with --config NAME=VALUE or --delete-config NAME")
			}
			set, err := cli.ParseConfigs(settings)
			if err != nil {
				return cli.Usagef("--config needs NAME=VALUE") // err quotes the text, which may be a secret
			}
			o.Name, o.Set = args[0], set
			for i, name := range o.Unset {
				o.Unset[i] = strings.TrimSpace(name)
			}
			return changer.Change(c, f, o)
		},
	}
	c.Flags().StringArrayVar(&settings, "config", nil, "set a setting, as NAME=VALUE; may be repeated")
	c.Flags().StringArrayVar(&o.Unset, "delete-config", nil, "remove this setting; may be repeated")
	return f.Define(c)
}

func newConnectorOffsets(lister cli.Lister) *cobra.Command {
	return &cobra.Command{
		Use:     "offsets CONNECTOR",
		Short:   "List the offsets of a source or a sink",
		Example: "  kdrill connector offsets orders-sink",
		Args:    cli.OneArg("name of the connector"),
		RunE: func(c *cobra.Command, args []string) error {
			return lister.List(c, inspect.ConnectorOffsets{Name: args[0]})
		},
	}
}

func newConnectorReset(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	return f.Define(&cobra.Command{
		Use:     "reset CONNECTOR",
		Short:   "Delete the offsets of a stopped connector, so that it starts like a new one",
		Example: "  kdrill connector reset orders-sink --dry-run",
		Args:    cli.OneArg("name of the connector"),
		RunE: func(c *cobra.Command, args []string) error {
			return changer.Change(c, f, operate.ResetConnector{Name: args[0]})
		},
	})
}
