// Package topic has the commands for topics and the leaders of their partitions.
package topic

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/observe/lookback"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/cmd/cli"
	"kdrill/cmd/status"
	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

func NewTopic(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "topic",
		Short: "List, create, describe, alter, move, truncate or delete topics",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(cli.AsList(NewTopics(a)), cli.AddConfirmTimeout(a, newTopicCreate(a)), newTopicDescribe(a),
		cli.AddConfirmTimeout(a, newTopicAlter(a)), newTopicMove(a), newTopicTruncate(a, &a.Streams),
		cli.AddConfirmTimeout(a, newTopicDelete(a)))
	return c
}

// interestIn selects topics, and the configs of the first one.
func interestIn(names ...string) interests.Interest {
	return interests.Interest{Offsets: names, LogDirs: true, Configs: names[0], Only: names, EachBroker: true}
}

// describe reads topics that must exist.
func describe(ctx context.Context, client *kclient.Client, interest interests.Interest) (*admin.Snapshot, error) {
	s, err := observe.Once(ctx, client, interest)
	if err != nil {
		return nil, err
	}
	for _, name := range interest.Only {
		if _, exists := s.Topic(name); !exists {
			return nil, kclient.NoTopic(s, name)
		}
	}
	return s, nil
}

// patternHelp is for the commands that take patterns of topics.
const patternHelp = "A TOPIC can be a pattern, such as 'shop.*', with *, ? and [a-z], but no regular expression. " +
	"A pattern never matches Kafka's internal topics."

// changePatternHelp is patternHelp for a change.
const changePatternHelp = patternHelp + " Names that begin with _ are only matched by a pattern that begins with _."

func newTopicDescribe(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	return f.IfExists(&cobra.Command{
		Use:   "describe TOPIC…",
		Short: "Show the partitions, configs and recent writes of topics",
		Long: "Show the partitions and configs of topics. For a single topic, also show its recent writes. " +
			"JSON has a line for each topic.\n\n" + patternHelp,
		Example: "  kdrill topic describe orders\n  kdrill topic describe 'shop.*' -o json",
		Args:    cli.SomeArgs("topic"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return cli.WithClientForTopics(cmd.Context(), a, words, func(client *kclient.Client) error {
				names, err := cli.Matcher{App: a, Flags: f}.Topics(cmd.Context(), client, words)
				if err != nil || len(names) == 0 {
					return err
				}
				return showTopics(cmd.Context(), a, client, names)
			})
		},
	})
}

func showTopics(ctx context.Context, a *cli.App, client *kclient.Client, names []string) error {
	s, err := describe(ctx, client, interestIn(names...))
	if err != nil {
		return err
	}
	s = status.WithKnownPast(ctx, a, s)
	topics := withConfigs(ctx, client, s, names)
	omissions := cli.Unmuted(a, listing.OmittedInTopics(s, topics...))
	defer a.Warn(s, omissions...)
	if t := topics[0]; len(topics) == 1 && !client.Config().WithoutPast && t.End() > 0 {
		s.TopicPasts = []admin.TopicPast{lookback.Read(ctx, client, s, nil, names).Topic(t)}
	}

	recorded := sync.OnceValue(func() *admin.Snapshot { return a.Recorded(ctx) })
	for i, t := range topics {
		if t.MinISR == 0 && s.Failover().State == admin.FailoverLost {
			t = s.RecallMinISR(t, recorded())
		}
		if a.Output == "json" {
			shown := newTopicJSON(s, t)
			shown.Incomplete = cli.Reasons(omissions)
			err = cmp.Or(err, a.PrintJSON(shown))
			continue
		}
		if i > 0 {
			fmt.Fprintln(a.Out)
		}
		printTopic(&a.Streams, s, t)
		if past := s.PastOf(t.Name); past != nil {
			_, err = fmt.Fprint(a.Out, status.DescribePast(phrases.TopicRows(past, time.Time.Local)))
		}
	}
	return cmp.Or(err, cli.IncompleteFor(omissions))
}

// withConfigs returns topics of a snapshot from [describe], each with its configs. It notes in the snapshot why some are unknown.
func withConfigs(ctx context.Context, client *kclient.Client, s *admin.Snapshot, names []string) []*admin.Topic {
	topics := make([]*admin.Topic, len(names))
	for i, name := range names {
		t, _ := s.Topic(name)
		topics[i] = new(*t)
	}
	if s.ConfigsSkipped { // the snapshot reports it
		return topics
	}
	described, failure := client.ConfigsOfTopics(ctx, names[1:])
	for i, t := range described {
		if t.Err == nil {
			topics[i+1].Configs, topics[i+1].Inherited = operate.SplitBySource(t.Entries)
		}
		failure = cmp.Or(failure, t.Err)
	}
	if failure != nil {
		unread := map[string]string{"configs": failure.Error()}
		maps.Copy(unread, s.Unread)
		s.Unread = unread
	}
	return topics
}

func printTopic(w *cli.Streams, s *admin.Snapshot, t *admin.Topic) {
	sum := t.Totals()
	fmt.Fprintf(w.Out, "%s  %s  RF %d  min ISR %s  %s  %s", t.Name, human.Plural(len(t.Partitions), "partition"), sum.Replicas, minISR(t),
		t.Holds(), human.Bytes(sum.Size))
	if t.ID != "" {
		fmt.Fprintf(w.Out, "  id %s", t.ID)
	}
	fmt.Fprintln(w.Out)
	rows := make([]columns.Partition, len(t.Partitions))
	for i := range rows {
		rows[i].Partition = &t.Partitions[i]
	}
	cli.PrintTable(w.Out, cli.TableOf(partitionFields(s, t), rows))
	printTroubles(w, s, t.Name)
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		fmt.Fprintf(w.Out, "%s=%s\n", name, t.Configs[name])
	}
}

func partitionFields(s *admin.Snapshot, t *admin.Topic) tabular.Fields[columns.Partition] {
	leader := columns.Leader.Edited(func(p *columns.Partition, c *tabular.Cell) {
		if first := s.Awaits(t, p.Partition); len(first) > 0 {
			c.Text += ", " + admin.NodeNames(first) + " first"
		}
	})
	out := tabular.TextField(tabular.Text.Titled("out"), func(p *columns.Partition) string { return describeOut(s, p.Partition) })
	fields := tabular.Fields[columns.Partition]{
		columns.PartitionID, leader, columns.LeaderEpoch.Dropped(3), columns.Replicas, columns.ISR, out, columns.FirstOffset.Dropped(2),
		columns.Watermark, columns.PartitionSize.Dropped(1),
	}

	// The eligible replicas come last, so that the other columns keep their places.
	if slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return len(p.EligibleReplicas()) > 0 }) {
		eligible := func(p *columns.Partition) string { return admin.IDs(p.EligibleReplicas()) }
		fields = append(fields, tabular.TextField(tabular.Value.Titled("eligible"), eligible))
	}
	return fields
}

// describeOut returns the replicas that are out of sync. Without a quorum, other tools keep showing a stopped one in the ISR.
func describeOut(s *admin.Snapshot, p *admin.Partition) string {
	out := admin.IDs(p.Out())
	if stopped := p.StoppedInISR(); len(stopped) > 0 && s.Failover().State == admin.FailoverLost {
		out += " (" + admin.IDs(stopped) + " still in the ISR)"
	}
	return out
}

// printTroubles prints the partitions of a topic that are not known to work, a line for each condition.
func printTroubles(w *cli.Streams, s *admin.Snapshot, topic string) {
	for _, trouble := range health.TroublesOf(s) {
		var numbers []int32
		for _, p := range trouble.Partitions {
			if p.Topic == topic {
				numbers = append(numbers, p.Partition)
			}
		}
		if len(numbers) > 0 {
			fmt.Fprintf(w.Out, "%s (%s): %s\n", trouble.Condition.Words(1), admin.IDs(numbers), trouble.Why)
		}
	}
}

func newTopicTruncate(changer cli.Changer, w *cli.Streams) *cobra.Command {
	var f cli.ChangeFlags
	var offset int64
	var before string
	partitions := cli.PartitionFlag{Several: true}
	c := &cobra.Command{
		Use:   "truncate TOPIC…",
		Short: "Delete the records of topics, or their oldest ones, but keep the topics",
		Long: `Delete all records of topics, but keep the topics. The flags limit that to some partitions, or to the oldest records.

Kafka can only delete from the start of a partition. --before stops at the first record that is not older than the time, so an older record
at a later offset stays. A time without a zone is local time, as in "kdrill consume --until".`,
		Example: "  kdrill topic truncate orders\n  kdrill topic truncate orders --before 7d\n" +
			"  kdrill topic truncate orders -p 2 --before-offset 1200 --dry-run",
		Args: cli.SomeArgs("topic"),
		RunE: func(cmd *cobra.Command, names []string) (err error) {
			var o operate.TruncateTopics
			if o.Topics, o.Partitions, err = partitions.OfTopics(distinct(names)); err != nil {
				return err
			}
			if cmd.Flags().Changed("before-offset") {
				o.BeforeOffset = &offset
			}
			if o.Before, err = parseBefore(before); err != nil {
				return err
			}
			if err := o.Check(time.Now()); err != nil {
				return cli.Usage(err)
			}

			switch {
			case f.Dry || f.Yes || w.Asks(f.Yes):
				return changer.Change(cmd, f, o)
			case o.IsPartial():
				const text = "topic truncate %s deletes records: add --dry-run to count them, or --yes to confirm"
				return cli.Usagef(text, strings.Join(names, " "))
			}
			return cli.Usagef("topic truncate %s deletes all records: add --yes to confirm", strings.Join(names, " "))
		},
	}
	c.Flags().VarP(&partitions, "partition", "p", "only these partitions of a single topic, such as 0,2")
	c.Flags().Int64Var(&offset, "before-offset", 0, "only the records before this offset; the record at the offset stays")
	c.Flags().StringVar(&before, "before", "", "only the records before this time, such as 7d, 14:00 or 2026-01-31T00:00:00Z")
	return f.Define(c)
}

// parseBefore returns the zero time, which stands for no limit, only for an empty text.
func parseBefore(text string) (at time.Time, err error) {
	if text == "" {
		return at, nil
	}
	if at, err = human.ParseTime(text, time.Now()); err != nil {
		return at, cli.Usagef("--before: %w", err)
	}
	if at.IsZero() {
		return at, cli.Usagef("--before %s: that is an unset time: check the year", text)
	}
	return at, nil
}

func newTopicDelete(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	return f.IfExists(f.Define(&cobra.Command{
		Use:     "delete TOPIC…",
		Short:   "Delete topics with all their records",
		Long:    "Delete topics with all their records.\n\n" + changePatternHelp,
		Example: "  kdrill topic delete orders\n  kdrill topic delete 'tmp.*' --if-exists --dry-run",
		Args:    cli.SomeArgs("topic"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				return deleteTopics(cmd.Context(), a, client, words, f)
			})
		},
	}))
}

func deleteTopics(ctx context.Context, a *cli.App, client *kclient.Client, words []string, f cli.ChangeFlags) error {
	if !f.Dry && !f.Yes && !cli.IsTerminal(a.In) {
		return cli.Usagef("topic delete %s deletes all records, too: add --yes to confirm", strings.Join(words, " "))
	}
	names, err := cli.Matcher{App: a, Purpose: cli.ToDelete, Flags: f}.Topics(ctx, client, words)
	if err != nil || len(names) == 0 {
		return err
	}
	o := operate.DeleteTopics{Topics: names, IfExists: f.SkipsDone}
	if f.Dry {
		return a.CarryOut(ctx, a.Propose(client, o), f)
	}
	if err := a.MayDoOperation(ctx, client, o); err != nil {
		return err
	}
	p := deletionProposal{Usual: a.Propose(client, o), topics: names, hasPattern: slices.ContainsFunc(words, glob.HasWildcard)}
	return cli.Decide(ctx, a, p, f, cli.AskAlways) // also if only the input is a terminal
}

// deletionProposal lets the user type what is deleted.
type deletionProposal struct {
	cli.Usual
	topics     []string
	hasPattern bool
}

func (p deletionProposal) Ask(ctx context.Context, plan operate.Plan) (bool, error) {
	return true, confirmDelete(ctx, p.App, p.topics, plan, p.hasPattern)
}

func (p deletionProposal) Report(_ context.Context, _ operate.Result, err error) error {
	if err != nil {
		return err
	}
	for _, name := range p.topics {
		if err := cli.Changed(p.App, "deleted", name); err != nil {
			return err
		}
	}
	return nil
}

// confirmDelete shows the plan, and asks the user to type the name of each topic, or the number of the matches of a pattern.
func confirmDelete(ctx context.Context, a *cli.App, names []string, plan operate.Plan, hasPattern bool) error {
	asker := a.Streams
	if !cli.IsTerminal(a.Err) {
		asker.Err = a.Out
	}
	if hasPattern && len(names) > 1 {
		for _, c := range plan.Changes {
			fmt.Fprintf(asker.Err, "%s has %s.\n", c.What, c.Before)
		}
		return asker.Typed(ctx, plan.Cost()+"\nType the number of these topics to delete them: ", strconv.Itoa(len(names)))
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
