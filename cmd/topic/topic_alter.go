package topic

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
	"kdrill/internal/plain"
)

func newTopicAlter(a *cli.App) *cobra.Command {
	var o operate.AlterTopics
	var configs, deleted []string
	var f cli.ChangeFlags
	c := &cobra.Command{
		Use:   "alter TOPIC…",
		Short: "Add partitions to topics, or change their configs",
		Long:  "Add partitions to topics, or change their configs. A value that a topic already has is no error.\n\n" + changePatternHelp,
		Example: "  kdrill topic alter orders --partitions 12\n  kdrill topic alter orders --config retention.ms=7d\n" +
			"  kdrill topic alter payments 'shop.*' --config retention.ms=3d",
		Args: checkTopicArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			var err error
			if o.Set, err = cli.ParseConfigs(configs); err != nil {
				return err
			}
			if o.Unset, err = cli.ParseConfigNames(deleted); err != nil {
				return err
			}
			if len(o.ConfigNames()) == 0 && o.Partitions == 0 {
				return cli.Usagef("topic alter: the change is missing: add --partitions, --config name=value or --delete-config name")
			}
			if err := f.Refuse(a); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				return alterMatches(cmd.Context(), a, client, args, o, f)
			})
		},
	}
	c.Flags().Int32VarP(&o.Partitions, "partitions", "p", 0, "new total number of partitions; it can only increase")
	c.Flags().StringArrayVar(&configs, "config", nil, "set a config, as NAME=VALUE, such as retention.ms=7d; may be repeated")
	complete.ConfigFlag(a, c)
	c.Flags().StringArrayVar(&deleted, "delete-config", nil, "reset these configs to their defaults, as NAME,NAME; may be repeated")
	return f.IfExists(f.Define(c))
}

// alterMatches makes a change in the topics that words stand for.
func alterMatches(ctx context.Context, a *cli.App, client *kclient.Client, words []string, o operate.AlterTopics, f cli.ChangeFlags) error {
	names, err := cli.Matcher{App: a, Purpose: cli.ToChange, Flags: f}.Topics(ctx, client, words)
	if err != nil || len(names) == 0 {
		return err
	}
	if o.Topics = slices.Sorted(slices.Values(names)); len(names) > 1 {
		return a.CarryOut(ctx, topicsProposal{a.Propose(client, o), o.Topics}, f)
	}

	one := operate.AlterTopic{Configs: operate.AlterConfigs{Topic: names[0], Set: o.Set, Unset: o.Unset}, Partitions: o.Partitions}
	p := alterationProposal{a.Propose(client, one), one}
	if !f.Dry {
		return a.CarryOut(ctx, p, f)
	}
	plans, err := one.PlanParts(ctx, p.Env) // JSON has a plan for each part
	if err == nil {
		err = a.PrintDryRun(f, plans...)
	}
	if err != nil {
		return err
	}
	return operate.Permitted(ctx, client, one)
}

// checkTopicArgs refuses a further argument that is a config without its flag.
func checkTopicArgs(cmd *cobra.Command, args []string) error {
	isConfig := func(word string) bool {
		return strings.Contains(word, "=") || slices.Contains(kclient.TopicConfigNames(), word)
	}
	if len(args) == 0 || slices.ContainsFunc(args[1:], isConfig) {
		return cli.OneArg("name of the topic")(cmd, args)
	}
	return nil
}

// alterationProposal has the changes of one topic.
type alterationProposal struct {
	cli.Usual
	of operate.AlterTopic
}

func (p alterationProposal) Report(_ context.Context, _ operate.Result, err error) error {
	if err != nil {
		return err
	}
	return cli.Changed(p.App, "altered", p.of.Configs.Topic)
}

// topicsProposal prints a result for each topic, and fails if one of them does.
type topicsProposal struct {
	cli.Usual
	topics []string
}

func (p topicsProposal) Report(_ context.Context, _ operate.Result, err error) error {
	result, isPartial := errors.AsType[*operate.TopicsError](err)
	if err != nil && !isPartial {
		return err
	}
	if !isPartial {
		result = &operate.TopicsError{Changed: p.topics}
	}

	for _, name := range result.Changed {
		if err := cli.Changed(p.App, "altered", name); err != nil {
			return err
		}
	}
	for _, failure := range result.Failures {
		p.App.PrintWarning(plain.Line(failure.Topic + ": " + failure.Err.Error()))
	}
	return err
}
