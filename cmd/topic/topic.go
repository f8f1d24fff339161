// Package topic has the commands for topics and the leaders of their partitions.
package topic

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/observe/lookback"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
	"kdrill/cmd/status"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

func NewTopic(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "topic",
		Short: "Create, describe, alter, move, truncate or delete a topic",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(cli.AddConfirmTimeout(a, newTopicCreate(a)), newTopicDescribe(a), cli.AddConfirmTimeout(a, newTopicAlter(a)),
		newTopicMove(a), newTopicTruncate(a, &a.Streams), cli.AddConfirmTimeout(a, newTopicDelete(a)))
	return c
}

func newTopicCreate(a *cli.App) *cobra.Command {
	var o operate.CreateTopic
	var configs []string
	var dry bool
	c := &cobra.Command{
		Use:   "create TOPIC",
		Short: "Create a topic and wait until every partition has a leader",
		Example: "  kdrill topic create orders --partitions 6 --replication-factor 3\n" +
			"  kdrill topic create returns --like orders --config retention.ms=7d",
		Args: cli.OneArg("name of the topic"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Topic = args[0]
			if cmd.Flags().Changed("partitions") && o.Partitions < 1 {
				return cli.Usagef("--partitions %d: a topic has at least 1 partition", o.Partitions)
			}
			if cmd.Flags().Changed("replication-factor") && o.ReplicationFactor < 1 {
				return cli.Usagef("--replication-factor %d: must be at least 1", o.ReplicationFactor)
			}
			var err error
			if o.Configs, err = cli.ParseConfigs(configs); err != nil {
				return err
			}
			if err := o.Check(); err != nil {
				return cli.Usage(err)
			}
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				p := a.Propose(cmd.Context(), client, o)
				p.IsRoutine = true
				p.Do = func(operate.Operation) error { return createTopic(cmd.Context(), a, client, o) }
				if !dry { // a new topic harms no other, and the brokers check the request itself
					p.Preview = func(operate.Operation) (operate.Plan, error) { return o.Plan(nil) }
				}
				return p.Run(a, cli.ChangeFlags{Dry: dry})
			})
		},
	}
	c.Flags().Int32Var(&o.Partitions, "partitions", 0, "number of partitions (default: the brokers' num.partitions)")
	c.Flags().Int16Var(&o.ReplicationFactor, "replication-factor", 0,
		"number of replicas of each partition (default: the brokers' default.replication.factor)")
	c.Flags().StringArrayVar(&configs, "config", nil, "set a config, as NAME=VALUE, such as retention.ms=7d; may be repeated")
	complete.ConfigFlag(a, c)
	c.Flags().StringVar(&o.Like, "like", "", "copy partitions, replication factor and configs from this topic, unless other flags set them")
	cli.DryRun(c, &dry)
	return c
}

func createTopic(ctx context.Context, a *cli.App, client *kclient.Client, o operate.CreateTopic) error {
	if _, err := o.Do(ctx, client); err != nil {
		return err
	}
	t, s, err := describe(ctx, client, o.Topic)
	if err != nil {
		const text = "topic %s was created, but a broker does not report it yet: check again with %s"
		return operate.Unfinished(fmt.Sprintf(text, o.Topic, shell.Command("kdrill topic describe", o.Topic)))
	}
	policy := cmp.Or(t.Configs["cleanup.policy"], t.Inherited["cleanup.policy"])
	a.PrintWarning(o.Warnings(policy, t.Totals().Replicas, s.Strict))
	cluster := cli.ChangedCluster(a) // JSON has no remark on standard error
	if a.Output == "json" {
		return a.PrintJSON(newTopicJSON(s, t))
	}
	fmt.Fprintf(a.Out, "created %s with %s, replication factor %d%s\n",
		t.Name, human.Plural(len(t.Partitions), "partition"), t.Totals().Replicas, cluster)
	return nil
}

// describe reads one topic with its configs.
func describe(ctx context.Context, client *kclient.Client, name string) (*admin.Topic, *admin.Snapshot, error) {
	interest := interests.Interest{Offsets: []string{name}, LogDirs: true, Configs: name, Only: []string{name}, EachBroker: true}
	s, err := observe.Once(ctx, client, interest)
	if err != nil {
		return nil, nil, err
	}
	t, ok := s.Topic(name)
	if !ok {
		return nil, s, kclient.NoTopic(s, name)
	}
	return t, s, nil
}

func newTopicDescribe(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "describe TOPIC",
		Short:   "Show the partitions, configs and recent writes of a topic",
		Example: "  kdrill topic describe orders",
		Args:    cli.OneArg("name of the topic"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				return showTopic(cmd.Context(), a, client, args[0])
			})
		},
	}
}

func showTopic(ctx context.Context, a *cli.App, client *kclient.Client, name string) error {
	_, s, err := describe(ctx, client, name)
	if err != nil {
		return err
	}
	s = status.WithKnownPast(ctx, a, s)
	t, _ := s.Topic(name)
	omissions := cli.Unmuted(a, listing.OmittedInTopics(s, t))
	defer a.Warn(s, omissions...)
	if t.MinISR == 0 && s.Failover().State == admin.FailoverLost {
		t = s.RecallMinISR(t, a.Recorded(ctx))
	}
	if !client.Config().WithoutPast && t.End() > 0 {
		s.TopicPasts = []admin.TopicPast{lookback.Read(ctx, client, s, nil, []string{name}).Topic(t)}
	}
	if a.Output == "json" {
		shown := newTopicJSON(s, t)
		shown.Incomplete = cli.Reasons(omissions)
		return cmp.Or(a.PrintJSON(shown), cli.IncompleteFor(omissions))
	}
	printTopic(&a.Streams, s, t)
	if past := s.PastOf(t.Name); past != nil {
		_, err = fmt.Fprint(a.Out, status.DescribePast(phrases.TopicRows(past, time.Time.Local)))
	}
	return cmp.Or(err, cli.IncompleteFor(omissions))
}

func printTopic(w *cli.Streams, s *admin.Snapshot, t *admin.Topic) {
	sum := t.Totals()
	fmt.Fprintf(w.Out, "%s  %s  RF %d  min ISR %s  %s  %s", t.Name, human.Plural(len(t.Partitions), "partition"), sum.Replicas, minISR(t),
		t.Holds(), human.Bytes(sum.Size))
	if t.ID != "" {
		fmt.Fprintf(w.Out, "  id %s", t.ID)
	}
	fmt.Fprintln(w.Out)
	columns := []tabular.Column{
		tabular.Figure.Titled("#"), tabular.Value.Titled("leader"), tabular.Figure.Titled("epoch").Optional(3),
		tabular.Value.Titled("replicas"), tabular.Value.Titled("in sync"), tabular.Text.Titled("out"),
		tabular.Figure.Titled("start").Optional(2), tabular.Figure.Titled("end"),
		tabular.Figure.Titled("size").Optional(1),
	}
	showsELR := slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return len(p.EligibleReplicas()) > 0 })
	if showsELR { // last, so that the other columns keep their places
		columns = append(columns, tabular.Value.Titled("eligible"))
	}
	table := document.NewTable(columns...)
	for _, p := range t.Partitions {
		leader := admin.NodeName(p.Leader)
		if first := s.Awaits(t, &p); len(first) > 0 {
			leader += ", " + admin.NodeNames(first) + " first"
		}
		cells := []any{
			p.ID, leader, p.LeaderEpoch, admin.IDs(p.Replicas), admin.IDs(p.ISR), describeOut(s, &p), human.Count(p.Start),
			human.Count(p.End), human.Bytes(p.Size), admin.IDs(p.EligibleReplicas()),
		}
		table.Add(cells[:len(columns)]...)
	}
	cli.PrintTable(w.Out, table)
	printTroubles(w, s)
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		fmt.Fprintf(w.Out, "%s=%s\n", name, t.Configs[name])
	}
}

// describeOut returns the replicas that are out of sync. Without a quorum, other tools keep showing a stopped one in the ISR.
func describeOut(s *admin.Snapshot, p *admin.Partition) string {
	out := admin.IDs(p.Out())
	if stopped := p.StoppedInISR(); len(stopped) > 0 && s.Failover().State == admin.FailoverLost {
		out += " (" + admin.IDs(stopped) + " still in the ISR)"
	}
	return out
}

// printTroubles prints the partitions of the only topic in a snapshot that are not known to work, a line for each condition.
func printTroubles(w *cli.Streams, s *admin.Snapshot) {
	for _, trouble := range health.TroublesOf(s) {
		var numbers []int32
		for _, p := range trouble.Partitions {
			numbers = append(numbers, p.Partition)
		}
		fmt.Fprintf(w.Out, "%s (%s): %s\n", trouble.Condition.Words(1), admin.IDs(numbers), trouble.Why)
	}
}

func newTopicTruncate(changer cli.Changer, w *cli.Streams) *cobra.Command {
	var f cli.ChangeFlags
	return f.Define(&cobra.Command{
		Use:     "truncate TOPIC…",
		Short:   "Delete all records of topics, but keep the topics",
		Example: "  kdrill topic truncate orders",
		Args:    cli.SomeArgs("topic"),
		RunE: func(cmd *cobra.Command, names []string) error {
			if !f.Dry && !f.Yes && !w.Asks(f.Yes) {
				return cli.Usagef("topic truncate %s deletes all records: add --yes to confirm", strings.Join(names, " "))
			}
			return changer.Change(cmd, f, operate.TruncateTopics{Topics: names})
		},
	})
}

func newTopicDelete(a *cli.App) *cobra.Command {
	var yes, dry bool
	c := &cobra.Command{
		Use:     "delete TOPIC…",
		Short:   "Delete topics with all their records",
		Example: "  kdrill topic delete orders",
		Args:    cli.SomeArgs("topic"),
		RunE: func(cmd *cobra.Command, names []string) error {
			ctx, o := cmd.Context(), operate.DeleteTopics{Topics: names}
			return a.WithClient(ctx, func(client *kclient.Client) error {
				if dry {
					return a.CarryOut(ctx, client, a.Propose(ctx, client, o), cli.ChangeFlags{Dry: true, Yes: yes})
				}
				return deleteTopics(ctx, a, client, o, yes)
			})
		},
	}
	c.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	cli.DryRun(c, &dry)
	return c
}

func deleteTopics(ctx context.Context, a *cli.App, client *kclient.Client, o operate.DeleteTopics, yes bool) error {
	if !yes && !cli.IsTerminal(a.In) {
		return cli.Usagef("topic delete %s deletes all records, too: add --yes to confirm", strings.Join(o.Topics, " "))
	}
	if err := a.MayDoOperation(ctx, client, o); err != nil {
		return err
	}
	p := a.Propose(ctx, client, o)
	p.Ask = func(plan operate.Plan) (bool, error) { return true, confirmDelete(ctx, a, o.Topics, plan) }
	p.Do = func(bound operate.Operation) error {
		if _, err := bound.Do(ctx, client); err != nil {
			return err
		}
		for _, name := range o.Topics {
			if err := cli.Changed(a, "deleted", name); err != nil {
				return err
			}
		}
		return nil
	}
	p.AlwaysAsks = !yes // also if only the input is a terminal
	return p.Run(a, cli.ChangeFlags{Yes: yes})
}

// confirmDelete shows the plan, and asks the user to type the name of each topic.
func confirmDelete(ctx context.Context, a *cli.App, names []string, plan operate.Plan) error {
	asker := a.Streams
	if !cli.IsTerminal(a.Err) {
		asker.Err = a.Out
	}
	fmt.Fprintln(asker.Err, plan.Cost())
	for i, name := range names {
		line, err := asker.Answer(ctx, fmt.Sprintf("%s has %s. Type its name to delete it: ", name, plan.Changes[i].Before))
		if err != nil {
			return cmp.Or(ctx.Err(), err)
		}
		if line != name {
			return fmt.Errorf("you typed %q, not %s: nothing was deleted", line, name)
		}
	}
	return nil
}
