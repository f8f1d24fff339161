package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// losesWithin is how far ahead a loss is predicted.
const losesWithin = 6 * time.Hour

var losing = Rule{
	Kind: admin.Losing, group: findLosing,
	When: when("A group is `losing` if records were deleted before the group committed them, or may be deleted within %s. The "+
		"problem is urgent in these cases:\n"+
		"- The group is running, and has already missed records.\n"+
		"- The group has stopped, and kdrill reports that stop as urgent.\n"+
		"- The group is falling further behind, and retention is about to delete its next record.", losesWithin),
	Twin: "deleted markers and aborted records; a topic that the group has given up; a renamed group",
}

func findLosing(out *Report, s *admin.Snapshot, g *admin.Group) {
	f := admin.Finding{
		Kind: admin.Losing, Subject: g.ID, Advice: "Raise the retention of the topic (kdrill topic alter), or let the group read faster.",
	}
	missed := addLosses(&f, s, g)
	first := firstEndangered(out, s, g)
	if missed == 0 && first == nil || g.Substitute.DoesTheWork() {
		return
	}
	if first != nil {
		f.Evidence = append(f.Evidence, describeDanger(s, first))
	}
	f.Summary = records(missed) + " were deleted before it committed them"
	if missed == 1 {
		f.Summary = "1 record was deleted before the group committed it"
	}
	if missed > 0 {
		f.Evidence = append(f.Evidence, "Kafka only shows commits: a consumer may have read these records without committing them.")
	} else {
		f.Summary = fmt.Sprintf("unread records of %s may be deleted %s", first.At(), in(s, first.DeletedAt))
		f.Urgent = delayGrows(g) && isNearItsEnd(s, first) && !hasEnded(g)
	}
	if len(g.Members) == 0 && !g.HasReaders() {
		noteMissingMembers(&f, g)
	}
	if isAbandoned(g) {
		f.Alias = admin.AbandonedGroups
	} else {
		offerReset(&f, g)
	}
	signal := out.add(f)
	isInUse := g.HasReaders() || len(g.History.Joins) > 0 // a member that crashes is absent in between
	signal.IsUnchanged = func(*admin.Position) bool { return missed > 0 && isInUse }
	if g.Lag == 0 && g.HasReaders() {
		signal.Excuse = "harmless if it had read them, or if they were markers or aborted records"
	}
}

// addLosses adds the evidence for deleted records, and returns their number.
func addLosses(f *admin.Finding, s *admin.Snapshot, g *admin.Group) (missed int64) {
	for i := range g.Partitions {
		if p := &g.Partitions[i]; p.Trend.Missed > 0 && !p.GivenUp {
			missed += p.Missed
			f.Urgent = f.Urgent || isLossCertain(g, p) || p.Member != "" && hasJustStarted(s, g)
			f.Evidence = append(f.Evidence, describeLoss(s, p)...)
		}
	}
	return missed
}

// offerReset adds the remedy for a group that stands before the start of a log. It skips no record that still exists.
func offerReset(f *admin.Finding, g *admin.Group) {
	if slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.IsMoving() }) {
		return
	}
	for i := range g.Partitions {
		if p := &g.Partitions[i]; p.Trend.Missed > p.Passed && !p.GivenUp {
			f.Partitions = append(f.Partitions, p.At())
		}
	}
	if len(f.Partitions) == 0 {
		return
	}
	f.Stopped = g.Lag > 0
	f.Advice = "Its offset is out of range: depending on auto.offset.reset, a member fails there or skips more. "
	standsStill := len(g.Members) > 0 && g.Lag > 0 && g.Trend.Held >= admin.CommitsWithin
	if standsStill || len(g.History.Joins) > 1 {
		f.Remedy = admin.RemedyReset
		f.Advice += "Stop the members, and move the group to the oldest record that remains."
		return
	}
	switch {
	case len(g.Members) > 0:
		f.Advice += "If its next commit does not end this, stop its members, because Kafka refuses a reset while they run. Then move it"
	case g.HasReaders():
		f.Advice += "If its next commit does not end this, stop its consumer, which would overwrite a reset. Then move it"
	default:
		f.Advice += "If the group is still needed, move it"
	}
	f.Advice += " to the oldest record that remains: " + describeReset(g.ID, f.Partitions)
}

// describeReset returns the command for some partitions, which are sorted by topic.
func describeReset(group string, all []admin.TopicPartition) string {
	var places []string
	for i, at := range all {
		if i > 0 && at.Topic == all[i-1].Topic {
			places[len(places)-1] += fmt.Sprint(",", at.Partition)
		} else {
			places = append(places, at.String())
		}
	}
	return shell.Command("kdrill group reset", group).With("--topic", places...).Add("--to-earliest").String()
}

func noteMissingMembers(f *admin.Finding, g *admin.Group) {
	f.Summary = "it has no members; " + f.Summary
	if hasEnded(g) {
		f.Advice = "Start its members, or raise the retention of the topic. If the group is no longer needed, delete it."
	}
}

// isLossCertain reports whether a group that is at work has missed records. In a log that is empty now, the deleted
// offsets may have been aborted records, or records that a member has read and not committed yet.
func isLossCertain(g *admin.Group, p *admin.GroupLag) bool {
	hasJustCommitted := g.ReaderStateOf(p) == admin.ReaderCommits && p.Rhythm.Fresh && p.Rhythm.Slack == 0
	atWork := p.Member != "" || hasJustCommitted
	keepsReturning := len(g.History.Joins) > 0 // a member that crashes is absent in between
	return (atWork || keepsReturning) && (p.Lag > 0 || p.Passed > 0)
}

// hasJustStarted reports whether the first members of a group were seen to join a moment ago. They cannot have read what is deleted.
func hasJustStarted(s *admin.Snapshot, g *admin.Group) bool {
	const firstAssignment, firstReadings = 15 * time.Second, 5 * time.Second
	wasObserved := !s.Observed.IsZero() && g.History.Since.Sub(s.Observed) > firstReadings
	return wasObserved && g.At.Sub(g.History.Since) < firstAssignment
}

func describeLoss(s *admin.Snapshot, p *admin.GroupLag) (lines []string) {
	if p.Missed > p.Passed {
		lines = append(lines, fmt.Sprintf("%s: committed %d, but the log now begins at %d", p.At(), p.Committed, p.FirstKept()))
	}
	if p.Passed > 0 {
		ago := human.Age(s.At.Sub(p.PassedAt))
		lines = append(lines, fmt.Sprintf("%s: the group jumped over %s, the last ones %s ago", p.At(), records(p.Passed), ago))
	}
	return lines
}

func describeDanger(s *admin.Snapshot, p *admin.GroupLag) string {
	age := "the next record is " + human.Age(p.Waited()) + " old"
	if stamped := s.At.Sub(p.Backlog.Oldest); !p.Backlog.Oldest.IsZero() && stamped > p.Delay()+admin.TrendOver {
		age = "the timestamp of the next record is " + human.Age(stamped) + " old"
	}
	return fmt.Sprintf("%s: %s, and retention may delete it %s", p.At(), age, in(s, p.DeletedAt))
}
