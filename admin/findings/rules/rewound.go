package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

var rewound = Rule{
	Kind: admin.Rewound, group: findRewound,
	When: when("A group is `rewound` if its committed offsets have moved back or disappeared. kdrill shows the problem for %s.",
		admin.RewindKept),
	Twin: "a topic that was created again; your own reset with kdrill. Another replay on purpose is a risk",
}

func findRewound(out *Report, s *admin.Snapshot, g *admin.Group) {
	addRewind(out, s, g.ID, g.History.Rewind)
}

// deletionShowsWithin is the longest time between two readings of all topics. Until then, an observer may still list a deleted one.
const deletionShowsWithin = 15 * time.Second

// addRewind adds the finding for a recent rewind. The offsets of a deleted topic disappear with it, so these do not count.
func addRewind(out *Report, s *admin.Snapshot, group string, r admin.Rewind) {
	if len(r.Partitions) == 0 || s.At.Sub(r.At) > admin.RewindKept {
		return
	}
	isSingleReading := s.EndsAt != nil // it has just read the topics, also if it continues a recording
	mayBeDeleted := !s.Observed.IsZero() && !isSingleReading && s.At.Sub(r.At) < deletionShowsWithin
	changes := slices.DeleteFunc(slices.Clone(r.Partitions), func(c admin.OffsetChange) bool {
		t, exists := s.Topic(c.Topic)
		return !exists || t.ID != c.TopicID || c.To < 0 && mayBeDeleted
	})
	if len(changes) == 0 {
		return
	}
	f := admin.Finding{Kind: admin.Rewound, Subject: group, Since: r.At}
	var repeated int64
	var topics []string
	for _, c := range changes {
		topics = append(topics, c.Topic)
		f.Evidence = append(f.Evidence, describeOffsetChange(c))
		if c.To >= 0 {
			repeated += c.From - c.To
		}
	}

	where := some(slices.Compact(slices.Sorted(slices.Values(topics))))
	g, exists := s.Group(group)
	f.Advice = "Unless that was intended, reset the group to these offsets. Otherwise auto.offset.reset decides where it begins."
	switch {
	case !exists:
		f.Summary = fmt.Sprintf("is gone with its offsets for %s; they have expired, or were deleted", where)
	case repeated == 0:
		f.Summary = fmt.Sprintf("lost its offsets for %s; they have expired, or were deleted; %s", where, describeSkipped(changes))
		f.Advice = adviseOnLostOffsets(group, changes)
	default:
		if len(changes) == 1 {
			where = changes[0].String()
		}
		describeStepBack(&f, g, changes, fmt.Sprintf("by %s in %s at %s", records(repeated), where, clock(r.At)))
	}
	if len(r.Partitions) >= admin.MostOffsetChanges {
		f.Summary = "at least " + human.Plural(len(changes), "partition") + ": " + f.Summary
	}
	out.add(f)
}

// describeStepBack adds the summary and the advice for offsets that went back. Only a member, or a commit from within the records
// that were read before, shows that the group reads them again.
func describeStepBack(f *admin.Finding, g *admin.Group, changes []admin.OffsetChange, extent string) {
	isReadAgain := func(c admin.OffsetChange) bool {
		return c.To >= 0 && !c.IsOverwritten && slices.ContainsFunc(g.Of(c.Topic), func(p admin.GroupLag) bool {
			return p.Partition == c.Partition && (p.Committed != c.To || p.LeaderEpoch >= 0)
		})
	}
	isAtWork := g.History.JumpedAt.IsZero() || g.HasReaders()
	isOverwritten := slices.ContainsFunc(changes, func(c admin.OffsetChange) bool { return c.IsOverwritten })
	isJob := !g.History.StandaloneAt.IsZero()

	f.Summary = "its offsets jumped back " + extent
	f.Advice = "Unless this is a replay on purpose, stop its members, and reset the group to the earlier offsets" + showReset(g.ID, changes)
	switch {
	case isAtWork && (slices.ContainsFunc(changes, isReadAgain) || (!isJob && !isOverwritten)):
		f.Summary = "went back " + extent + ", and repeats its work"
	case isOverwritten:
		f.Summary += ", and its next commit overwrote that"
		f.Advice = "A running consumer that calls assign() ignores a reset. To move the group, stop that consumer first. " +
			"If it has restarted since, it may have read these records again."
	}
}

func describeOffsetChange(c admin.OffsetChange) string {
	switch {
	case c.To >= 0:
		return fmt.Sprintf("%s: the committed offset went from %d to %d", c.TopicPartition, c.From, c.To)
	case c.From < 0:
		return fmt.Sprintf("%s: the committed offset has disappeared, and its value is unknown", c.TopicPartition)
	case c.MaybeSkipped > 0:
		const text = "%s: the committed offset %d has disappeared; auto.offset.reset=latest skips from there to about %d"
		return fmt.Sprintf(text, c.TopicPartition, c.From, c.From+c.MaybeSkipped)
	}
	return fmt.Sprintf("%s: the committed offset %d has disappeared", c.TopicPartition, c.From)
}

// describeSkipped returns what a group that has lost its offsets may have skipped at its return.
func describeSkipped(changes []admin.OffsetChange) string {
	var skipped int64
	unknown := 0
	for _, c := range changes {
		skipped += c.MaybeSkipped
		if !c.IsSkipKnown {
			unknown++
		}
	}
	switch {
	case skipped == 0 && unknown > 0:
		return "the number of skipped records is unknown"
	case skipped == 0:
		return "it has not skipped to the end"
	}

	text := "with auto.offset.reset=latest, it skipped about " + records(skipped)
	if unknown > 0 {
		text += ", and an unknown number in " + human.Plural(unknown, "partition")
	}
	return text
}

func adviseOnLostOffsets(group string, changes []admin.OffsetChange) string {
	if slices.ContainsFunc(changes, func(c admin.OffsetChange) bool { return c.From < 0 }) {
		return "If it has skipped records, stop its members, and reset the group to the time of its earlier stop (--to-datetime)."
	}
	return "If it has skipped records, stop its members, and reset the group to the earlier offsets" + showReset(group, changes)
}

// showReset ends a sentence, with the command if a single offset has changed.
func showReset(group string, changes []admin.OffsetChange) string {
	if len(changes) > 1 {
		return "."
	}
	c := changes[0]
	return ": " + shell.Command("kdrill group reset", group).With("--topic", c.String()).With("--to-offset", fmt.Sprint(c.From)).String()
}
