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
	"kdrill/internal/background"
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

	// Verdict is only set in the list. A description has the findings.
	Verdict admin.FindingKind `json:"verdict,omitempty"` // the kind of its worst problem in kdrill status, such as stuck, or unchecked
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

// showRow returns a group of the list. A stuck group does not count as running.
func showRow(g *columns.Group) any {
	shown := show(g.Group)
	shown.Verdict = g.Verdict
	if g.Verdict == admin.Stuck && g.ReaderState() == admin.ReaderAssigned {
		shown.Reader, shown.Activity = admin.ReaderStalled.String(), admin.GroupInTrouble.String()
	}
	return shown
}

// readerHelp explains the values of [admin.ReaderState].
const readerHelp = `READER says whether a group reads its partitions. If the partitions differ, the group shows the value that comes
first in this list:

  stopped       no consumer reads, and records have waited longer than usual
  stuck         a member has the partition, but its commit is overdue (in JSON: stalled)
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
If the cluster's recording or a recent "kdrill status" has found a problem of a group, READER shows its kind, such as "stuck". It shows
"unchecked" if records wait for a member, and kdrill has not judged the group in the last 2 minutes: run "kdrill status" for a verdict.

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

// read returns the groups, and the latest reading with findings, which may be nil. A judgement of its own would make each list wait
// for commits.
func (l *groupList) read(ctx context.Context, a *cli.App, client *kclient.Client) (s, judged *admin.Snapshot, err error) {
	judge := func() (s, judged *admin.Snapshot, err error) {
		e, err := status.ReadFindings(ctx, a, client, interests.Interest{Groups: true}, 0) // it dates and judges the unread records
		return e.Snapshot, e.Snapshot, err
	}
	switch {
	case l.Compares(columns.Behind, columns.Reader):
		return judge()
	case !l.NeedsFigures(&a.Streams):
		s, err = observe.Once(ctx, client, interests.Interest{Groups: true, Readers: true, NamesOnly: true})
		return s, nil, err
	}

	examined := status.Examined(ctx, a, client)
	var loading background.Group
	loading.Go(func() { judged = examined.History(ctx) })
	s, err = observe.Once(ctx, client, interests.Interest{Groups: true, Readers: true})
	loading.Wait()
	if err != nil || judged == nil || judged != examined.Recorded {
		return s, judged, err
	}
	// A recording is some seconds behind status, which continues it.
	verdictOf := listing.GroupVerdicts(judged, s.At)
	if slices.ContainsFunc(s.Groups, func(g admin.Group) bool { return verdictOf(&g) == listing.Unchecked }) {
		return judge()
	}
	return s, judged, nil
}

func (l *groupList) print(ctx context.Context, a *cli.App, client *kclient.Client, words []string) error {
	s, judged, err := l.read(ctx, a, client)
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
	verdictOf := listing.GroupVerdicts(judged, s.At)
	for _, row := range rows {
		row.Verdict = verdictOf(row.Group)
	}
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
	return cmp.Or(l.Print(&a.Streams, rows, showRow), cli.IncompleteFor(omissions))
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
