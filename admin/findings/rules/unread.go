package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// No earlier pause excuses a group that has kept up for this time.
const lastingServiceAfter = 30 * time.Minute

// A group that has existed for less is somebody's experiment, such as a kcat -G. Kafka's logs are read for a little longer.
const briefLife = 10 * time.Minute

var unread = Rule{
	Kind: admin.Unconsumed, group: findUnread,
	When: when("A group is `unread` if it has no consumers, and records have piled up for %s. The problem is urgent if the group "+
		"had been keeping up for %s before it stopped, and no other group has taken over its work. The problem ends with "+
		"the group's next commit. There are some special cases:\n"+
		"- If a group was `stuck`, and its members then leave, it is reported as `unread`.\n"+
		"- If a group stopped within %s of its creation, it was probably an experiment, and is only a risk.\n"+
		"- A group that has never had members gets %s for its first commit.\n"+
		"- After %s without consumers, a group counts as abandoned.",
		admin.UnreadAfter, admin.ServiceAfter, briefLife, admin.FirstCheckpointWithin, admin.AbandonedAfter),
	Twin: "commits without members; a job with a known rhythm; console consumers and names with a UUID; a renamed group; mirrored offsets",
}

func findUnread(out *Report, s *admin.Snapshot, g *admin.Group) {
	if (g.HasOwners() || g.HasReaders()) && !awaitsFirstCommit(g) {
		return
	}
	h := &g.History
	isService := g.IsService()
	oldest, piled := findPiles(out, g, isService)
	haveWritesEnded := oldest == nil
	if haveWritesEnded {
		oldest, piled = findPiles(out, g, true)
	}
	if oldest == nil {
		return
	}
	if !g.OverdueOf(oldest).IsOverdue() {
		mayBeCheckpoints := g.IsStandalone && h.ActiveAt.IsZero() && oldest.Waited() >= admin.UnreadAfter
		if mayBeCheckpoints && !haveWritesEnded {
			out.suspect(admin.Unconsumed, g.ID, "whether %s commits at checkpoints, or has stopped", admin.FirstCheckpointWithin)
		}
		return
	}
	away := g.Absence(oldest)
	withinRhythm := away < 2*h.Pause
	sink := s.Survey.Connect.SinkOf(g.ID) // no other group replaces a connector that should run
	if sink == nil && noteSubstitute(out, g) {
		return
	}
	mayBeUnneeded := sink == nil && (g.Substitute.Successor != "" || hasLivedBriefly(g))
	// Records that began to arrive long after the group had left are the next batch of a job.
	interrupted := !h.ActiveAt.IsZero() && g.At.Sub(h.ActiveAt)-oldest.Waited() < 5*time.Minute
	urgent := isService && interrupted && (!withinRhythm || h.KeptUpFor >= lastingServiceAfter) && !mayBeUnneeded
	signal := out.add(admin.Finding{
		Kind: admin.Unconsumed, Subject: g.ID, Since: g.At.Add(-away), Urgent: urgent,
		Summary:  summarizeAbsence(g, oldest, away),
		Record:   &admin.Position{TopicPartition: oldest.At(), Offset: max(oldest.Committed, oldest.Next.Offset)},
		Evidence: slices.Concat(describeAbsence(g, urgent), piled, describeExpiry(s, g, g.Partitions)),
	})
	signal.IsWeak = haveWritesEnded
	explainAbsence(signal, g)
	if wasStuck(g, oldest) { // no schedule explains a partition that stood still beside its member
		signal.Excuse = ""
	}
	if sink != nil {
		signal.Excuse, signal.Advice = "", "Repair its connector: "+shell.Command("kdrill connector describe", sink.Name).String()
	}
}

// hasLivedBriefly reports whether a group ended soon after it began. Its log outranks an observer, which also sees an old group
// appear when its coordinator returns.
func hasLivedBriefly(g *admin.Group) bool {
	began := g.History.AppearedAt
	if g.HasLog() {
		began = g.History.Past.BeganAt
	}
	return !began.IsZero() && g.History.ActiveAt.Sub(began) < briefLife
}

// noteSubstitute reports whether something else does the work of a group, and then names it.
func noteSubstitute(out *Report, g *admin.Group) bool {
	switch {
	case g.Substitute.IsCertain:
		out.doubtBecause(admin.Unconsumed, g.ID, "its successor "+g.Substitute.Successor+" seems to do the work")
	case g.Substitute.IsMirror:
		out.doubt("unread: %s; MirrorMaker seems to copy the offsets from another cluster", g.ID)
	}
	return g.Substitute.DoesTheWork()
}

// summarizeAbsence names the topic that is not read, or only the partition if the others stopped later.
func summarizeAbsence(g *admin.Group, oldest *admin.GroupLag, away time.Duration) string {
	past := g.History.Past
	if past != nil && past.InterruptedAt.IsZero() && past.LastCommit.Sub(g.At.Add(-away)) > admin.TrendOver {
		return fmt.Sprintf("has not read %s for %s", oldest.At(), human.Age(away))
	}
	if wasStuck(g, oldest) && slices.ContainsFunc(g.Of(oldest.Topic), func(p admin.GroupLag) bool { return !p.WasStuck() }) {
		summary := fmt.Sprintf("%s has had no commit for %s", oldest.At(), human.Age(away))
		if !g.HasOwners() {
			summary = "no member is left; " + summary
		}
		return summary
	}
	summary := fmt.Sprintf("has not read %s for %s", oldest.Topic, human.Age(away))
	if stop := describeStop(g); stop != "" && !hasOtherBeginning(g, away) {
		summary += "; it " + stop
	}
	return summary
}

// hasOtherBeginning reports whether the last steady commit is clearly older than an absence, as after a reset of the offsets.
func hasOtherBeginning(g *admin.Group, away time.Duration) bool {
	const tolerance = 10 * time.Second
	past := g.History.Past
	return past.InterruptedAt.IsZero() && g.At.Sub(past.LastCommit)-away > tolerance+past.Period
}

// awaitsFirstCommit reports whether members have returned to a group that had stopped, and have not committed yet.
func awaitsFirstCommit(g *admin.Group) bool { return g.HasOwners() && g.AwaitsFirstCommit() }

func explainAbsence(signal *Signal, g *admin.Group) {
	signal.Stopped = !isAbandoned(g)
	switch {
	case g.HasOwners():
		signal.Advice = "If it does not commit soon, look at the members' logs."
	case len(g.Members) > 0:
		signal.Advice = "Check the topics to which its members subscribe, and their permissions."
	case isAbandoned(g):
		signal.Alias = admin.AbandonedGroups
		signal.Advice = "Start its application again. If the group is no longer needed, delete it."
	case g.Substitute.Successor != "":
		signal.Excuse = "harmless if " + g.Substitute.Successor + " has replaced it"
		signal.Advice = "Unless it was replaced, start its application again."
	case g.History.Past != nil && g.History.Past.Period > 0:
		signal.Advice = "Its next run is overdue. Look at its scheduler, and at the log of its last run."
	case !g.History.StandaloneAt.IsZero():
		signal.excuseByHabit(g, "is a scheduled job")
		signal.Advice = "Check that its job runs. If it does, look at its log: it may fail before each commit."
	default:
		signal.excuseByHabit(g, "is a scheduled job")
		signal.Advice = "Start its application again. If that runs, look at its log: its members may crash, or exceed max.poll.interval.ms."
	}
}

// findPiles returns the partition with the oldest unread record, or nil, and a line for each topic. Unless always is set,
// only topics count that are still written.
func findPiles(out *Report, g *admin.Group, always bool) (oldest *admin.GroupLag, lines []string) {
	for rows := range g.ByTopic {
		first, lag, written := pileOf(rows)
		switch {
		case first == nil, first.GivenUp:
			continue
		case first.Waited() < admin.UnreadAfter && first.Delay() < 0, written.IsZero() && first.Waited() >= admin.UnreadAfter && !always:
			out.suspect(admin.Unconsumed, g.ID, "whether records pile up for %s, which has no readers", admin.UnreadAfter)
			continue
		case !always && !g.IsStillWritten(first, written):
			continue
		}
		lines = append(lines, describePile(g, first, lag, written))
		if oldest == nil || first.Waited() > oldest.Waited() {
			oldest = first
		}
	}
	return oldest, lines
}

// describePile returns the line about the results of pileOf.
func describePile(g *admin.Group, first *admin.GroupLag, lag int64, written time.Time) string {
	line := fmt.Sprintf("%s: lag %s, the oldest record has waited %s", first.Topic, human.Count(lag), human.Age(first.Waited()))
	if !written.IsZero() {
		line += fmt.Sprintf("; the last one arrived %s ago", human.Age(max(time.Second, g.At.Sub(written))))
	}
	return line
}

func describeAbsence(g *admin.Group, urgent bool) []string {
	h := &g.History
	var lines []string
	switch {
	case g.HasOwners():
		lines = append(lines, "It has had members for at least "+human.Age(max(time.Second, g.At.Sub(h.Since)))+", but no commit.")
	case len(g.Members) > 0:
		lines = append(lines, fmt.Sprintf("It has %s, but none has a partition.", human.Plural(len(g.Members), "member")))
	case h.ActiveAt.IsZero():
		lines = append(lines, "It has no members, and no commit was observed.")
	case h.Past != nil && h.Past.LastRebalance.Members == 0 && h.Past.LastRebalance.At.Sub(h.Since).Abs() < admin.TrendOver:
		lines = append(lines, "Its last member left at "+clock(h.Past.LastRebalance.At)+".")
	case h.StandaloneAt.IsZero():
		lines = append(lines, fmt.Sprintf("It has no members, and was last seen at work %s ago.", human.Age(g.At.Sub(h.ActiveAt))))
	default:
		lines = append(lines, fmt.Sprintf("It commits without members, and was last seen at work %s ago.", human.Age(g.At.Sub(h.ActiveAt))))
	}
	if !h.JumpedAt.IsZero() {
		lines = append(lines, "Its offsets jumped afterwards, as in a reset.")
	}
	if urgent {
		return append(lines, fmt.Sprintf("Before, it had kept up for at least %s.", human.Age(h.KeptUpFor)))
	}
	return lines
}

// wasStuck reports whether a partition stood still while it had a member. Nothing gets better when that member leaves.
func wasStuck(g *admin.Group, p *admin.GroupLag) bool {
	return p.WasStuck() && g.History.StandaloneAt.IsZero()
}
