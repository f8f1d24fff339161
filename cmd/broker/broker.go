// Package broker has the commands for brokers, their log directories and the features of a cluster.
package broker

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/internal/properties"
	"kdrill/internal/userfile"
)

func NewBroker(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "broker",
		Short: "Show or change the configs of brokers, or retire a broker",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(newBrokerDescribe(a), newBrokerAlter(a), newBrokerRetire(a))
	return c
}

// brokerArg returns the broker that an argument or --entity-default names.
func brokerArg(c *cobra.Command, args []string, all bool) (string, error) {
	switch {
	case all && len(args) == 0:
		return kclient.AllBrokers, nil
	case all || len(args) != 1:
		return "", cli.Usagef("%s: name one broker, such as broker-1, or use --entity-default for all brokers", c.CommandPath())
	}
	id := strings.TrimPrefix(args[0], "broker-")
	if n, err := strconv.ParseInt(id, 10, 32); err != nil || n < 0 {
		return "", cli.Usagef("%s %s: name a broker by its ID, such as 1 or broker-1", c.CommandPath(), args[0])
	}
	return id, nil
}

func forAllBrokers(c *cobra.Command, all *bool) {
	c.Flags().BoolVar(all, "entity-default", false, "the configs that apply to all brokers without their own value")
}

func newBrokerDescribe(lister cli.Lister) *cobra.Command {
	var page inspect.BrokerConfigs
	var all bool
	c := &cobra.Command{
		Use:     "describe [BROKER]",
		Short:   "Show the configs of a broker, where each value is set, and whether it can be changed while running",
		Example: "  kdrill broker describe broker-1\n  kdrill broker describe --entity-default",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) (err error) {
			if page.Broker, err = brokerArg(c, args, all); err != nil {
				return err
			}
			return lister.List(c, page)
		},
	}
	c.Flags().BoolVar(&page.All, "all", false, "also show configs with their default value")
	forAllBrokers(c, &all)
	return c
}

func newBrokerAlter(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var all bool
	var configs, added, unset []string
	var file string
	c := &cobra.Command{
		Use:   "alter [BROKER]",
		Short: "Change configs of a broker or of all brokers while they run",
		Long: "Change configs of a broker or of all brokers while they run.\n\n" +
			"In a terminal, kdrill first shows the changes with their consequences. --add-config, --add-config-file, --delete-config and\n" +
			"--entity-default are the same as in Apache's kafka-configs.",
		Example: "  kdrill broker alter broker-1 --config log.cleaner.threads=2\n  kdrill broker alter --entity-default --config log.retention.ms=3d",
		Args:    cobra.MaximumNArgs(1),
	}
	var allowsUnknown bool
	c.RunE = func(c *cobra.Command, args []string) error {
		o := operate.AlterConfigs{AllowsUnknown: allowsUnknown}
		var err error
		if o.Unset, err = cli.ParseConfigNames(unset); err != nil {
			return err
		}
		if o.Broker, err = brokerArg(c, args, all); err != nil {
			return err
		}
		if o.Set, err = brokerSettings(configs, added, file); err != nil {
			return err
		}
		if len(o.Set)+len(o.Unset) == 0 {
			return cli.Usagef("broker alter: the change is missing: add --config name=value or --delete-config name")
		}
		return changer.Change(c, f, o)
	}
	c.Flags().StringArrayVar(&configs, "config", nil, "set a config, as NAME=VALUE; may be repeated")
	c.Flags().StringArrayVar(&added, "add-config", nil, "set several configs, as NAME=VALUE,NAME=[VALUE,VALUE]")
	c.Flags().StringVar(&file, "add-config-file", "", "set the configs in a properties file, for example secrets")
	c.Flags().StringSliceVar(&unset, "delete-config", nil, "remove this config, so that the value of the broker's file or the default applies; may be repeated")
	c.Flags().BoolVar(&allowsUnknown, "allow-unknown", false, "accept names that the broker does not list, such as the configs of a plugin")
	forAllBrokers(c, &all)
	return f.Define(c)
}

// brokerSettings returns the configs of all flags that set some.
func brokerSettings(pairs, lists []string, file string) (map[string]string, error) {
	for _, list := range lists {
		pairs = append(pairs, splitConfigs(list)...)
	}
	set, err := cli.ParseConfigs(pairs)
	if err != nil || file == "" {
		return set, err
	}
	data, err := userfile.Read(file)
	if err != nil {
		return nil, cli.Usagef("--add-config-file: %w", err)
	}
	values, err := properties.ParseAssigned(data)
	if err != nil {
		return nil, cli.Usagef("--add-config-file %s: %w", file, err)
	}
	for _, e := range values {
		set[e.Key] = e.Value
	}
	return set, nil
}

// splitConfigs splits a=1,b=[2,3] at the commas outside of brackets, and removes the brackets, as kafka-configs does.
func splitConfigs(list string) (pairs []string) {
	depth, start := 0, 0
	for i, r := range list + "," {
		switch {
		case r == '[':
			depth++
		case r == ']':
			depth--
		case r == ',' && depth <= 0:
			name, value, ok := strings.Cut(strings.TrimSpace(list[start:i]), "=")
			start = i + 1
			if value = strings.TrimSpace(value); strings.HasPrefix(value, "[") && strings.HasSuffix(value, "]") {
				value = value[1 : len(value)-1]
			}
			if ok {
				name += "=" + value
			}
			pairs = append(pairs, name)
		}
	}
	if depth > 0 { // a bracket is missing
		pairs = append(pairs, fmt.Sprintf("%s: the closing bracket is missing", list[start:]))
	}
	return pairs
}
