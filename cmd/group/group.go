// Package group has the commands for consumer groups.
package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/findings"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/admin/verdict"
	"kdrill/cmd/cli"
	"kdrill/cmd/status"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

func NewGroup(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "group",
		Short: "List, describe, alter, reset or delete consumer groups",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(cli.AsList(NewGroups(a)), newGroupDescribe(a), newGroupAlter(a), newGroupReset(a), newGroupSkip(a, &a.Streams),
		newGroupDelete(a), newGroupDeleteOffsets(a), newGroupRemoveMembers(a))
	return c
}

// patternHelp is for the commands that take patterns of groups.
const patternHelp = "A GROUP with * or ? is a pattern, such as 'shop-*', unless a group has exactly that name. Write '' for a group " +
	"whose name is empty."

// changePatternHelp is patternHelp for a change.
const changePatternHelp = patternHelp + " In a script, a pattern or '' needs --yes."

func newGroupDescribe(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	var period time.Duration
	var shared status.MuteFile
	c := &cobra.Command{
		Use:   "describe GROUP…",
		Short: "Show the members of a group and its lag in each partition",
		Long: `Show the members of a group, its lag in each partition, its configs and its problems. The worst partition comes first.

BEHIND is the age of the oldest unread record. RETENTION LEFT is the time until retention may delete that record.
MISSED counts the records that were deleted before
the group committed them; they are not part of the lag. kdrill groups --help explains READER.

The lines below the tables compare the current writes and reads with earlier ones, from the last 15 minutes of Kafka's logs.

` + patternHelp + " JSON has a line for each group.",
		Example: "  kdrill group describe billing\n  kdrill group describe billing --observe 1m\n  kdrill group describe 'shop-*' -o json",
		Args:    cli.SomeArgs("group"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error {
				mutes, err := status.AllMutes(a, &shared)
				if err != nil {
					return err
				}
				names, unlisted := cli.Matcher{App: a, Flags: f}.Groups(cmd.Context(), client, words)
				if len(names) == 0 {
					return unlisted
				}
				s, configs, err := readNamedGroups(cmd.Context(), a, client, names, period)
				if err != nil {
					return err
				}
				return cmp.Or(showGroups(cmd.Context(), a, client, s, names, configs, mutes), unlisted)
			})
		},
	}
	status.ObserveFlag(c, &period)
	shared.Define(c.Flags())
	return f.IfExists(c)
}

// readNamedGroups reads groups with their findings, and meanwhile their configs.
func readNamedGroups(
	ctx context.Context, a *cli.App, client *kclient.Client, names []string, period time.Duration,
) (*admin.Snapshot, groupConfigs, error) {
	var configs groupConfigs
	var unknown error
	var reading background.Group
	reading.Go(func() { configs, unknown = ownConfigs(ctx, client, names) })

	interest := interests.Interest{Group: names[0]}
	if len(names) > 1 || names[0] == "" {
		interest = interests.Everything()
	}
	e, err := status.ReadFindings(ctx, a, client, interest, period)
	if reading.Wait(); err != nil {
		return nil, nil, err
	}
	if unknown != nil {
		a.PrintWarning("unknown: " + plain.Line(unknown.Error()))
	}
	return e.Snapshot, configs, nil
}

// showGroups prints the groups that exist, and fails if one does not.
func showGroups(
	ctx context.Context, a *cli.App, client *kclient.Client, s *admin.Snapshot, names []string, own groupConfigs, mutes listing.Mutes,
) (err error) {
	var all, denials []listing.Omission
	for i, name := range names {
		configs := own[name]
		if i > 0 && a.Output != "json" {
			fmt.Fprintln(a.Out)
		}
		switch g, exists := s.Group(name); {
		case exists:
			omissions := mutes.Unmuted(append(listing.OmittedInGroup(g), listing.Minor(listing.OmittedOffsets(s)...)...))
			all, denials = append(all, omissions...), append(denials, deniedPast(g)...)
			err = cmp.Or(err, showGroup(a, s, g, configs, mutes, omissions))
		case len(configs) > 0 && operate.LacksGroup(ctx, client, s, name):
			err = cmp.Or(err, showConfigs(a, name, configs))
		default:
			err = cmp.Or(err, explainMissingGroup(s, name))
		}
	}
	a.Warn(s, append(denials, all...)...)
	return cmp.Or(err, cli.IncompleteFor(all))
}

// deniedPast returns the parts of a group's past that access rules hide. They join the command's one line about access rules.
func deniedPast(g *admin.Group) (all []listing.Omission) {
	if past := g.CurrentPast(); past != nil {
		for _, line := range past.Unknown {
			if kclient.IsDenialLine(line) {
				all = append(all, listing.Omission{Reason: line})
			}
		}
	}
	return all
}

// groupConfigs has the configs that are set, by group.
type groupConfigs map[string]map[string]string

// ownConfigs reads the configs that are set for some groups. A denial is no error: most logins that read a group may not see them.
func ownConfigs(ctx context.Context, client *kclient.Client, groups []string) (groupConfigs, error) {
	groups = slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return group == "" }) // Kafka stores none for it
	if len(groups) == 0 {
		return nil, nil
	}
	all, err := client.ConfigsOfGroups(ctx, groups...)
	if errors.Is(err, kclient.ErrNoGroupConfigs) || kclient.Denied(err) {
		err = nil
	}
	own := groupConfigs{}
	for group, entries := range all {
		own[group] = map[string]string{}
		for _, e := range entries {
			if e.Source == kclient.SourceGroup {
				own[group][e.Name] = e.Value
			}
		}
	}
	return own, err
}

func configLines(configs map[string]string) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		lines = append(lines, plain.Line(name+"="+configs[name]))
	}
	return lines
}

// showConfigs prints a group that has nothing but configs. They are often set before its first member joins.
func showConfigs(a *cli.App, name string, configs map[string]string) error {
	a.PrintWarning(plain.Line("group " + name + " has only configs, and neither members nor offsets"))
	if a.Output == "json" {
		return a.PrintJSON(map[string]any{"id": name, "configs": configs})
	}
	_, err := fmt.Fprintln(a.Out, strings.Join(configLines(configs), "\n"))
	return err
}

func showGroup(
	a *cli.App, s *admin.Snapshot, g *admin.Group, configs map[string]string, mutes listing.Mutes, omissions []listing.Omission,
) error {
	found := status.SelectFindings(a, s.Judgement, mutes, func(f *admin.Finding) bool {
		return listing.ConcernsGroup(&s.Judgement, f, g.ID)
	})
	unjudged, neededHistory := findings.Unjudged(s, g)
	if a.Output == "json" {
		return a.PrintJSON(struct {
			shownGroup
			Findings []status.Finding `json:"findings"`
			Past     *admin.GroupPast `json:"past,omitempty"`

			Configs     map[string]string `json:"configs"` // null if they are unknown
			OnlyMarkers bool              `json:"only_markers,omitempty"`
			Connector   *sink             `json:"connector,omitempty"`
			Incomplete  []string          `json:"incomplete,omitempty"`
		}{
			show(g), found, g.CurrentPast(), configs, g.LagsOnlyByMarkers(), sinkOf(s, g),
			append(cli.Reasons(omissions), unjudged...),
		})
	}
	printGroup(&a.Streams, s, s.WithAllPartitions(g))
	for _, line := range configLines(configs) {
		fmt.Fprintln(a.Out, line)
	}
	printSink(&a.Streams, s, g)
	past := describePast(a, g)
	found = withoutLines(found, past)
	notChecked := status.DescribeUnjudged(a, slices.DeleteFunc(unjudged, kclient.IsDenialLine), neededHistory, s)
	_, err := fmt.Fprint(a.Out, past, status.DescribeFindings(a.Out, found, s.At), notChecked)
	return err
}

func newGroupAlter(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var configs, deleted []string
	c := &cobra.Command{
		Use:   "alter GROUP",
		Short: "Change the configs of a group, also before its first member joins (Kafka 4)",
		Example: "  kdrill group alter jobs --config share.auto.offset.reset=earliest\n" +
			"  kdrill group alter billing --delete-config consumer.session.timeout.ms",
		Args: cli.OneArg("name of the group"),
		RunE: func(c *cobra.Command, args []string) (err error) {
			o := operate.AlterConfigs{Group: args[0]}
			if o.Set, err = cli.ParseConfigs(configs); err != nil {
				return err
			}
			if o.Unset, err = cli.ParseConfigNames(deleted); err != nil {
				return err
			}
			switch {
			case len(o.Set)+len(o.Unset) == 0:
				return cli.Usagef("group alter: the change is missing: add --config name=value or --delete-config name")
			case cli.IsGroupPattern(o.Group): // Kafka would store the configs under this name
				return cli.Usagef("group alter takes no pattern: name one group")
			}
			return changer.Change(c, f, o)
		},
	}
	c.Flags().StringArrayVar(&configs, "config", nil, "set a config, as NAME=VALUE; may be repeated")
	c.Flags().StringArrayVar(&deleted, "delete-config", nil, "reset these configs to their defaults, as NAME,NAME; may be repeated")
	return f.Define(c)
}

// sink is the connector that reads with a group.
type sink struct {
	Name string `json:"name"`
	verdict.Verdict
}

func sinkOf(s *admin.Snapshot, g *admin.Group) *sink {
	if c := s.Survey.Connect.SinkOf(g.ID); c != nil {
		return &sink{c.Name, verdict.Of(s, c)}
	}
	return nil
}

func printSink(w *cli.Streams, s *admin.Snapshot, g *admin.Group) {
	if text := verdict.DescribeSink(s, g.ID); text != "" {
		fmt.Fprintln(w.Out, "\nconnector: "+plain.Line(text))
	}
}

func describePast(a *cli.App, g *admin.Group) string {
	past := g.CurrentPast()
	if past == nil {
		return ""
	}
	isDenial := func(row phrases.PastRow) bool { return kclient.IsDenialLine(row.Text) } // see [deniedPast]
	return a.Grants(status.DescribePast(slices.DeleteFunc(phrases.GroupRows(past, time.Time.Local), isDenial)))
}

// withoutLines removes the evidence that is already printed.
func withoutLines(all []status.Finding, printed string) []status.Finding {
	lines := strings.Split(printed, "\n")
	for i := range all {
		all[i].Evidence = slices.DeleteFunc(slices.Clone(all[i].Evidence), func(line string) bool { return slices.Contains(lines, line) })
	}
	return all
}

// describeMarkers returns a line about the lag that no reader of committed records can work off, or "".
func describeMarkers(g *admin.Group) string {
	const markers = "only transaction markers and aborted records"
	if g.LagsOnlyByMarkers() {
		return "The group has read every committed record. Its lag is " + markers + ".\n"
	}
	var partitions []string
	for _, p := range g.Partitions {
		if p.LagsOnlyByMarkers() {
			partitions = append(partitions, p.At().String())
		}
	}
	switch len(partitions) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("The lag in %s is %s.\n", partitions[0], markers)
	}
	return fmt.Sprintf("The lag in %d partitions, such as %s, is %s.\n", len(partitions), partitions[0], markers)
}

func printGroup(w *cli.Streams, s *admin.Snapshot, g *admin.Group) {
	epochs := phrases.Epochs(g)
	if epochs != "" {
		epochs += "  "
	}
	lag := phrases.Behind(g)
	if s.MayHide(admin.HiddenTopics) {
		lag += " in the topics that you may see"
	}
	fmt.Fprintf(w.Out, "%s  %s  %s  coordinator %s  %s  %slag %s\n",
		cmp.Or(g.ID, "''"), g.Type, g.State, admin.NodeName(g.Coordinator), phrases.DescribeMembers(g), epochs, lag)
	var rows []columns.Commit
	for _, p := range g.WorstFirst() {
		rows = append(rows, columns.Commit{GroupLag: p, Group: g, Now: g.At})
	}
	cli.PrintTable(w.Out, cli.TableOf(commitFields(g), rows))
	for _, note := range phrases.ExplainFigures(s, g, time.Time.Local) {
		fmt.Fprintln(w.Out, note.Label+": "+plain.Line(note.Text))
	}
	fmt.Fprint(w.Out, describeMarkers(g))
	if g.Type == admin.Share && !slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.InFlight != nil }) {
		fmt.Fprintln(w.Err, "kdrill: records in flight are unknown, because Kafka reports them only as a metric: "+
			"add --metrics URL, or see kdrill engine add --help if kdrill up started the cluster")
	}
	printMembers(w, g)
}

func commitFields(g *admin.Group) tabular.Fields[columns.Commit] {
	type row = columns.Commit
	fields := tabular.Fields[row]{
		tabular.TextField(tabular.Name.Titled("topic"), func(c *row) string { return c.Topic }),
		tabular.TextField(tabular.Figure.Titled("#"), func(c *row) string { return strconv.Itoa(int(c.Partition)) }),
		columns.Committed.Dropped(2), columns.CommitEnd.Dropped(3), columns.CommitLag, columns.CommitBehind.Dropped(1),
		columns.RetentionLeft.Dropped(5),
		tabular.TextField(tabular.Figure.Titled("missed"), func(c *row) string { return human.Count(c.Missed) }),
		columns.CommitMember.Dropped(4),
	}
	if g.Type == admin.Share {
		doneAhead := func(c *row) string { return human.Count(g.ProcessedAhead(*c.GroupLag)) }
		fields = append(fields, columns.InFlight.Dropped(6), tabular.TextField(tabular.Figure.Titled("done ahead").Optional(7), doneAhead))
	}
	reader := func(c *row) string { return g.ReaderStateOf(c.GroupLag).Word() }
	return append(fields, tabular.TextField(tabular.Verdict.Titled("reader"), reader))
}

func printMembers(w *cli.Streams, g *admin.Group) {
	if len(g.Members) == 0 {
		return
	}

	fmt.Fprintln(w.Out)
	rows := make([]columns.Member, len(g.Members))
	for i := range rows {
		rows[i] = columns.Member{Member: &g.Members[i], Group: g}
	}
	client := tabular.TextField(tabular.Name.Titled("client").Optional(1), func(m *columns.Member) string { return m.ClientID })
	cli.PrintTable(w.Out, cli.TableOf(tabular.Fields[columns.Member]{
		columns.MemberName, client, columns.MemberHost.Dropped(2), columns.MemberReads, columns.InstanceID.Dropped(3), columns.MemberState,
	}, rows))
	if g.Protocol != "" {
		fmt.Fprintln(w.Out, "assignor: "+plain.Line(g.Protocol))
	}
}

// explainMissingGroup returns why a group is missing, with its last offsets if Kafka's log still has them.
func explainMissingGroup(s *admin.Snapshot, name string) error {
	i := slices.IndexFunc(s.Vanished, func(v admin.VanishedGroup) bool { return v.ID == name })
	if i < 0 {
		return operate.NoGroup(s, name)
	}

	lost := s.Vanished[i].Offsets
	var offsets []string
	for _, c := range lost.Partitions {
		offsets = append(offsets, c.String()+" at "+human.Count(c.From))
	}
	const text = "there is no group %s: its offsets expired or were deleted %s (%s); auto.offset.reset decides where it begins again"
	return fmt.Errorf(text, name, human.Ago(max(s.At.Sub(lost.At), time.Second)), human.Some(offsets, 5))
}

func newGroupSkip(changer cli.Changer, w *cli.Streams) *cobra.Command {
	var f cli.ChangeFlags
	var o operate.SkipRecord
	c := &cobra.Command{
		Use:   "skip GROUP TOPIC/PARTITION OFFSET",
		Short: "Let a group skip the record that it is stuck on",
		Long: `Let a group skip the record at OFFSET. The group also skips all earlier records of the partition that it has not
committed. Nothing changes if the group has already passed the record.

Kafka accepts the new offset only while the group has no members. kdrill waits for that moment, so stop or restart the members
while the command runs.`,
		Example: "  kdrill group skip billing orders/4 42",
		Args:    cobra.ExactArgs(3),
		RunE: func(c *cobra.Command, args []string) error {
			at, ok := admin.ParsePartition(args[1])
			offset, err := strconv.ParseInt(args[2], 10, 64)
			if !ok || err != nil || offset < 0 {
				return cli.Usagef("group skip: %s %s is no record: write a partition and an offset, such as orders/4 42", args[1], args[2])
			}
			o.Group, o.Position = args[0], admin.Position{TopicPartition: at, Offset: offset}
			o.Waiting = func(members string) {
				fmt.Fprintf(w.Err, "waiting up to %s for the members to stop: %s\n", human.Age(o.Wait), members)
			}
			return changer.Change(c, f, o)
		},
	}
	c.Flags().Var(human.NewDurationFlag(&o.Wait, operate.SkipWait), "wait", "how long to wait for the members of the group to stop")
	return f.Define(c)
}

func newGroupDelete(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	return f.IfExists(f.Define(&cobra.Command{
		Use:   "delete GROUP…",
		Short: "Delete groups and their committed offsets; stop their members first",
		Long: "Delete groups and their committed offsets. Stop their members first.\n\n" +
			"In a terminal, kdrill shows the changes and asks for confirmation. In a script, it deletes without a question,\n" +
			"unless a sink of Kafka Connect would then skip its unread records.\n\n" + changePatternHelp,
		Example: "  kdrill group delete billing\n  kdrill group delete 'console-consumer-*' --if-exists --dry-run",
		Args:    cli.SomeArgs("group"),
		RunE: func(c *cobra.Command, words []string) error {
			if err := f.Refuse(a); err != nil {
				return err
			}
			return a.WithClient(c.Context(), func(client *kclient.Client) error {
				names, err := cli.Matcher{App: a, Purpose: cli.ToDelete, Flags: f}.Groups(c.Context(), client, words)
				if err != nil || len(names) == 0 {
					return err
				}
				return a.CarryOut(c.Context(), a.Propose(client, operate.DeleteGroups{Groups: names}), f)
			})
		},
	}))
}

func newGroupDeleteOffsets(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var topics []string
	c := &cobra.Command{
		Use:     "delete-offsets GROUP",
		Short:   "Delete the committed offsets of a group for a topic that it no longer reads",
		Example: "  kdrill group delete-offsets billing --topic orders",
		Args:    cli.OneArg("name of the group"),
		RunE: func(c *cobra.Command, args []string) error {
			of, err := places(topics)
			if err != nil {
				return err
			}
			if len(of) == 0 {
				return cli.Usagef("group delete-offsets: name the topic with --topic")
			}
			return changer.Change(c, f, operate.DeleteOffsets{Group: args[0], Of: of})
		},
	}
	c.Flags().StringArrayVar(&topics, "topic", nil, "offsets to delete: TOPIC or TOPIC/PARTITION,…; may be repeated")
	return f.IfExists(f.Define(c))
}

func newGroupRemoveMembers(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	return f.Define(&cobra.Command{
		Use:     "remove-members GROUP MEMBER…",
		Short:   "Remove members from a group, by member ID or group instance ID; a member that still runs joins again",
		Example: "  kdrill group remove-members billing billing-2",
		Args:    cobra.MinimumNArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			return changer.Change(c, f, operate.RemoveMembers{Group: args[0], Members: args[1:]})
		},
	})
}
