package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

var partlyUnread = Rule{
	Kind: admin.Unconsumed, group: findPartlyUnread,
	When: when("Some consumers, such as Flink, commit offsets without joining their group. Such a group is `unread` if the records "+
		"of one partition have waited for %s, and for twice as long as they usually do. The problem can be urgent only if the "+
		"group still commits in other partitions of that topic.", admin.UnreadAfter),
	Twin: "commits at checkpoints; a job that works through one partition after the other",
}

func findPartlyUnread(out *Report, s *admin.Snapshot, g *admin.Group) {
	if !g.CommitsWithoutMembers() || !g.HasReaders() || g.Substitute.IsMirror {
		return
	}
	stopped := partitionsWith(g, admin.ReaderStopped)
	if len(stopped) == 0 {
		return
	}
	slices.SortStableFunc(stopped, func(a, b *admin.GroupLag) int {
		return cmp.Compare(g.Absence(b)/admin.TrendOver, g.Absence(a)/admin.TrendOver)
	})
	first := stopped[0]
	away := g.Absence(first)
	if hasStoppedToo := g.At.Sub(g.History.StandaloneAt) > away/2; hasStoppedToo {
		return
	}

	working := partitionsWith(g, admin.ReaderCommits)
	f := admin.Finding{
		Kind: admin.Unconsumed, Subject: g.ID, Since: g.At.Add(-away), Stopped: true,
		Summary:  fmt.Sprintf("has not read %s for %s", first.At(), human.Age(away)),
		Record:   &admin.Position{TopicPartition: first.At(), Offset: max(first.Committed, first.Next.Offset)},
		Evidence: []string{"It commits without members, as Flink and Spark do, in " + human.Plural(len(working), "other partition") + "."},
		Advice:   "Look at the task or process that reads " + first.At().String() + ". Kafka does not reassign such a partition.",
	}
	if len(stopped) > 1 {
		f.Summary += ", and " + human.More(len(stopped)-1, "partition")
	}
	f.Evidence = append(f.Evidence, describeExpiry(s, g, copyRows(stopped))...)
	for _, p := range stopped {
		const line = "%s: committed offset %d, lag %s, the oldest record has waited %s"
		f.Evidence = append(f.Evidence, fmt.Sprintf(line, p.At(), p.Committed, human.Count(p.Lag), human.Age(p.Waited())))
	}

	signal := out.add(f)
	switch rows := g.Of(first.Topic); {
	case !g.HasReadersIn(rows):
		signal.Excuse = droppedOnPurpose
		signal.Advice += " " + adviseOnDroppedTopic(g, first.Topic)
	case first.Lag <= 2*admin.HabitsOf(rows, 0).Step:
		signal.Excuse = "harmless if it commits by size"
	default:
		signal.Urgent = true
	}
}

func copyRows(rows []*admin.GroupLag) (all []admin.GroupLag) {
	for _, p := range rows {
		all = append(all, *p)
	}
	return all
}

var unsubscribed = Rule{
	Kind: admin.Unconsumed, group: findUnsubscribed,
	When: when("A group is also `unread` if it has committed offsets in a topic that its members no longer read, and records have "+
		"piled up in that topic for %s.", admin.UnreadAfter),
	Twin: "a restart of the only subscriber; a former topic that is no longer written",
}

func findUnsubscribed(out *Report, s *admin.Snapshot, g *admin.Group) {
	if !g.HasOwners() {
		return
	}
	var oldest *admin.GroupLag
	var topics, lines []string
	var dropped []admin.GroupLag
	for rows := range g.ByTopic {
		first, lag, written := pileOf(rows)
		if first == nil || !first.GivenUp || !g.OverdueOf(first).IsOverdue() || !g.IsStillWritten(first, written) {
			continue
		}
		if g.IsSubscribedTo(first.Topic) { // the assignment is at fault
			continue
		}
		topics = append(topics, first.Topic)
		dropped = append(dropped, rows...)
		lines = append(lines, describePile(g, first, lag, written))
		if oldest == nil || first.Waited() > oldest.Waited() {
			oldest = first
		}
	}
	if oldest == nil {
		return
	}

	signal := out.add(admin.Finding{
		Kind: admin.Unconsumed, Subject: g.ID, Since: g.At.Add(-oldest.Waited()), Stopped: !g.IsAbandonedIn(oldest),
		Summary:  fmt.Sprintf("has not read %s for %s; its members only read other topics", some(topics), human.Age(oldest.Waited())),
		Record:   &admin.Position{TopicPartition: oldest.At(), Offset: max(oldest.Committed, oldest.Next.Offset)},
		Evidence: append(lines, describeExpiry(s, g, dropped)...),
		Advice:   "Start the consumer that subscribes to " + oldest.Topic + ". " + adviseOnDroppedTopic(g, oldest.Topic),
	})
	signal.Excuse = droppedOnPurpose
}

const droppedOnPurpose = "harmless if the topic was dropped on purpose"

func adviseOnDroppedTopic(g *admin.Group, topic string) string {
	command := shell.Command("kdrill group delete-offsets", g.ID).With("--topic", topic)
	return "If the topic was dropped on purpose, remove its lag: " + command.String()
}
