package group

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/observe/lookback"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/cmd/status"
	"kdrill/internal/tabular"
)

// JSON is the type of a group in the output, for the manual.
type JSON = shownGroup

// shownGroup is a group in the output of a command, with the states of its readers.
type shownGroup struct {
	*admin.Group
	Partitions []shownPartition `json:"partitions"` // the group's partitions, sorted by topic and number
	Reader     string           `json:"reader"`     // whether its partitions are being read; kdrill groups --help lists the values
	Activity   string           `json:"activity"`   // running, trouble, inactive or unknown
}

type shownPartition struct {
	*admin.GroupLag
	Reader string `json:"reader"` // whether this partition is being read
}

func show(g *admin.Group) shownGroup {
	state := g.ReaderState()
	shown := shownGroup{Group: g, Reader: state.String(), Activity: state.Activity().String()}
	shown.Partitions = make([]shownPartition, len(g.Partitions))
	for i := range g.Partitions {
		p := &g.Partitions[i]
		shown.Partitions[i] = shownPartition{p, g.ReaderStateOf(p).String()}
	}
	return shown
}

// readerHelp explains the values of [admin.ReaderState].
const readerHelp = `READER says whether a group reads its partitions. If the partitions differ, the group shows the value that comes
first in this list:

  stopped       no consumer reads, and records have waited longer than usual
  stalled       a member has the partition, but its commit is overdue
  unsubscribed  records arrive, but the members read only other topics
  assigned      a member has the partition
  commits       a consumer commits offsets without joining the group
  away          the partition's static member has closed, and may still return
  paused        no member, but for no longer than a restart or the group's usual pause
  unknown       no member, and kdrill has not watched long enough to know more
  inactive      no consumer is expected: no records arrive, or the group is abandoned, temporary or replaced`

// groupList is the command line of kdrill groups.
type groupList struct {
	cli.Selection[columns.Group]
	topics cli.Patterns
}

func NewGroups(a *cli.App) *cobra.Command {
	var topics []string
	l := &groupList{Selection: cli.Selection[columns.Group]{
		Shown: tabular.Fields[columns.Group]{
			columns.GroupName, columns.GroupType, columns.GroupState, columns.Coordinator, columns.Members, columns.GroupLag,
			columns.Reader,
		},
		Others: tabular.Fields[columns.Group]{columns.GroupPartitions, columns.Behind, columns.Inactive},
	}}
	c := &cobra.Command{
		Use:        "groups [GROUP…]",
		SuggestFor: []string{"consumers", "lag", "offsets"},
		Short:      "List consumer groups with their lag",
		Long: `List consumer groups with their lag. A GROUP can be a pattern with *, ? and [a-z].
This list does not detect a stalled member: use "kdrill status" or "kdrill group describe" for that.

--filter takes comparisons such as lag>1000 or state=Empty. Beside the listed columns, it knows "name", "partitions", "behind" (how long
the oldest unread record has waited) and "inactive". ` + cli.FilterHelp + `

` + readerHelp,
		Example: "  kdrill groups --topic orders\n  kdrill groups 'shop-*' --filter 'lag>1000'\n" +
			"  kdrill groups --filter 'inactive>30d' -o name",
		Args: cli.PatternArgs("group"),
		RunE: func(cmd *cobra.Command, words []string) (err error) {
			if l.topics, err = cli.NewPatterns("topic", topics, nil); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(client *kclient.Client) error { return l.print(cmd.Context(), a, client, words) })
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().StringSliceVar(&topics, "topic", nil,
		"only groups with offsets or members in these topics or patterns; LAG still counts all their topics")
	l.Define(c, "'lag>0' or 'inactive>30d'")
	return c
}

func (l *groupList) read(ctx context.Context, a *cli.App, client *kclient.Client) (*admin.Snapshot, error) {
	if !l.Compares(columns.Behind) {
		hasFigures := l.NeedsFigures(&a.Streams)
		return observe.Once(ctx, client, interests.Interest{Groups: true, Readers: true, NamesOnly: !hasFigures})
	}
	e, err := status.ReadFindings(ctx, a, client, interests.Interest{Groups: true}, 0) // it dates the unread records
	return e.Snapshot, err
}

func (l *groupList) print(ctx context.Context, a *cli.App, client *kclient.Client, words []string) error {
	s, err := l.read(ctx, a, client)
	if err != nil {
		return err
	}
	patterns, err := cli.NewPatterns("group", words, func(word string) bool {
		_, exists := s.Group(word)
		return exists
	})
	if err != nil {
		return err
	}
	if err := l.checkNames(s, patterns); err != nil {
		a.Warn(s)
		return err
	}
	omissions := append(listing.Minor(listing.OmittedTopics(s)...), listing.OmittedGroups(s)...) // a lag leaves out hidden topics
	if len(words) > 0 && !patterns.HasWildcard {                                                 // all of them were found
		omissions = listing.Minor(omissions...)
	}

	rows, unreadable := l.rowsOf(s, patterns)
	if l.Compares(columns.Inactive) {
		omissions = append(omissions, addLastEntries(ctx, client, s, rows)...)
	}
	rows, undecided := l.Filter(rows)
	if l.IsFiltered() || !l.topics.IsEmpty() { // they might have matched
		omissions = append(omissions, unreadable...)
	}
	for i := 0; a.Output != cli.NameOutput && i < len(rows); i++ {
		omissions = append(omissions, omittedIn(rows[i].Group, patterns)...)
	}
	omissions = cli.Unmuted(a, append(omissions, undecided...))
	defer a.Warn(s, omissions...)
	return cmp.Or(l.Print(&a.Streams, rows, func(g *columns.Group) any { return show(g.Group) }), cli.IncompleteFor(omissions))
}

// omittedIn returns what a group lacks. A login that may describe the cluster gets the names of other people's groups, but nothing else.
func omittedIn(g *admin.Group, patterns cli.Patterns) []listing.Omission {
	if g.IsDenied && !slices.Contains(patterns.Names, g.ID) {
		return listing.Minor(listing.OmittedInGroup(g)...)
	}
	return listing.OmittedInGroup(g)
}

// checkNames returns an error for a group or topic that is named, but not listed.
func (l *groupList) checkNames(s *admin.Snapshot, patterns cli.Patterns) error {
	for _, name := range patterns.Names {
		if _, exists := s.Group(name); !exists {
			return operate.NoGroup(s, name)
		}
	}
	for _, name := range l.topics.Names {
		if _, exists := s.Topic(name); !exists {
			return kclient.NoTopic(s, name)
		}
	}
	return nil
}

// rowsOf returns the groups that the patterns and --topic select, and an omission for each group of the patterns that could not be read.
func (l *groupList) rowsOf(s *admin.Snapshot, patterns cli.Patterns) (rows []*columns.Group, unreadable []listing.Omission) {
	isChosen := func(p admin.GroupLag) bool { return l.topics.Match(p.Topic) }
	for _, g := range s.Groups {
		if !patterns.Match(g.ID) {
			continue
		}
		if g.Error != "" {
			unreadable = append(unreadable, omittedIn(&g, patterns)...)
		}
		if l.topics.IsEmpty() || slices.ContainsFunc(g.Partitions, isChosen) {
			g.History.Since = cmp.Or(g.History.Since, s.At) // without other evidence, it has been inactive since this reading at least
			rows = append(rows, &columns.Group{Group: &g, Snapshot: s, Now: s.At})
		}
	}
	return rows, unreadable
}

// addLastEntries dates the inactive groups by Kafka's log, and returns why it could not. The filter reports these groups.
func addLastEntries(ctx context.Context, client *kclient.Client, s *admin.Snapshot, rows []*columns.Group) []listing.Omission {
	var undated []*admin.Group
	for _, row := range rows {
		if row.LacksLastEntry() {
			undated = append(undated, row.Group)
		}
	}
	if undated == nil {
		return nil
	}
	found, err := lookback.ReadLastEntries(ctx, client, s, undated)
	for _, row := range rows {
		row.LastEntry = found[row.ID]
	}
	if err == nil {
		return nil
	}
	return listing.Minor(listing.Omission{Subject: "filter", Reason: "the last activity of some groups is unknown: " + kclient.Reason(err)})
}
