package topic

import (
	"context"
	"errors"
	"fmt"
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
		return alterTopics(ctx, a, client, o, f)
	}

	var all []operate.Operation
	if len(o.ConfigNames()) > 0 {
		all = append(all, operate.AlterConfigs{Topic: names[0], Set: o.Set, Unset: o.Unset})
	}
	if o.Partitions != 0 {
		all = append(all, operate.AddPartitions{Topic: names[0], Total: o.Partitions})
	}
	return alterTopic(ctx, a, client, names[0], all, f)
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

// alterTopic carries out all changes of one topic, after one question.
func alterTopic(ctx context.Context, a *cli.App, client *kclient.Client, topic string, all []operate.Operation, f cli.ChangeFlags) error {
	if f.Dry {
		plans, err := previewAll(ctx, client, all)
		if err == nil {
			err = a.PrintDryRun(f, plans...)
		}
		if err != nil {
			return err
		}
	}
	for _, o := range all {
		if err := operate.Permitted(ctx, client, o); err != nil {
			return err
		}
	}
	if f.Dry {
		return nil
	}

	p := cli.Proposal[string]{Operation: topic, Ask: a.AskToContinue(ctx), Allowed: client.Config().Allowed}
	p.Preview = func(string) (operate.Plan, error) {
		plans, err := previewAll(ctx, client, all)
		return operate.Join(plans...), err
	}
	p.Do = func(string) error {
		for i, o := range all {
			_, err := o.Do(ctx, client)
			if err != nil && i > 0 {
				return fmt.Errorf("%w (its configs were changed)", err)
			}
			if err != nil {
				return err
			}
		}
		return cli.Changed(a, "altered", topic)
	}
	return p.Run(a, f)
}

func previewAll(ctx context.Context, client *kclient.Client, all []operate.Operation) (plans []operate.Plan, err error) {
	for _, o := range all {
		plan, err := operate.Preview(ctx, client, o)
		if err != nil {
			return nil, err
		}
		plans = append(plans, plan)
	}
	return plans, nil
}

// alterTopics prints a result for each topic, and fails if one of them does.
func alterTopics(ctx context.Context, a *cli.App, client *kclient.Client, o operate.AlterTopics, f cli.ChangeFlags) error {
	p := a.Propose(ctx, client, o)
	p.Do = func(bound operate.Operation) error {
		_, err := bound.Do(ctx, client)
		result, isPartial := errors.AsType[*operate.TopicsError](err)
		if err != nil && !isPartial {
			return err
		}
		if !isPartial {
			result = &operate.TopicsError{Changed: o.Topics}
		}

		for _, name := range result.Changed {
			if err := cli.Changed(a, "altered", name); err != nil {
				return err
			}
		}
		for _, failure := range result.Failures {
			a.PrintWarning(plain.Line(failure.Topic + ": " + failure.Err.Error()))
		}
		return err
	}
	return a.CarryOut(ctx, client, p, f)
}
