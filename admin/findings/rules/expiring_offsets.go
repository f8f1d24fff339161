package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
)

// offsetsExpireWithin is how far ahead the expiry of offsets is reported.
const offsetsExpireWithin = 24 * time.Hour

var expiringOffsets = Rule{
	Kind: admin.Losing, group: findExpiringOffsets,
	When: when("A group is also `losing` if it has no consumers, unread records are piling up, and Kafka will delete its committed "+
		"offsets within %s. If half of `offsets.retention.minutes` is shorter than that, kdrill warns only that long in "+
		"advance.", offsetsExpireWithin),
	Twin: "a job whose pauses are shorter than the retention; a group whose topics are no longer written; a renamed group",
}

func findExpiringOffsets(out *Report, s *admin.Snapshot, g *admin.Group) {
	if len(g.Members) > 0 || g.HasReaders() {
		return
	}
	expiry, _ := predict.FirstExpiry(g, g.Partitions)
	if expiry.Likely.IsZero() || expiry.Likely.Sub(s.At) > min(offsetsExpireWithin, g.OffsetsRetention/2) {
		return
	}
	oldest, _ := findPiles(&Report{}, g, g.IsService())
	if oldest == nil || g.Substitute.DoesTheWork() {
		return
	}
	usualPause := max(g.History.Pause, g.History.Interval)
	if returnsInTime := usualPause > 0 && usualPause < g.OffsetsRetention && !g.OverdueOf(oldest).IsOverdue(); returnsInTime {
		return
	}

	kept := "It has no members, and offsets.retention.minutes keeps its offsets for " + human.Period(g.OffsetsRetention)
	if expiry.IsAfterCommit {
		kept += " after their last commit, each on its own. The first to go may be " + expiry.String()
	}
	signal := out.add(admin.Finding{
		Kind: admin.Losing, Subject: g.ID,
		Summary: fmt.Sprintf("its offsets %s, with %s unread", describeExpiryTime(s, expiry, "expire"), records(g.Lag)),
		Evidence: []string{
			kept + ".",
			"Afterwards, a consumer with auto.offset.reset=latest, the default, skips the unread records.",
		},
		Advice: "Start its application in time, or note the offsets for a reset: " + describeGroup(g.ID),
	})
	if isAbandoned(g) {
		signal.Alias = admin.AbandonedGroups
	}
}

// describeExpiryTime returns a verb and a time. A bound is called one.
func describeExpiryTime(s *admin.Snapshot, e predict.Expiry, verb string) string {
	switch {
	case !e.Earliest.After(s.At):
		return "may expire at any time"
	case e.IsExact:
		return verb + " " + in(s, e.Earliest)
	}
	return "may expire " + in(s, e.Earliest) + " at the earliest"
}

// describeExpiry returns a line about the first offset to expire among some partitions of a group, unless Kafka keeps them.
func describeExpiry(s *admin.Snapshot, g *admin.Group, partitions []admin.GroupLag) []string {
	first, expires := predict.FirstExpiry(g, partitions)
	if !expires {
		return nil
	}

	line, unknown := "Its offsets "+describeExpiryTime(s, first, "expire"), "the departure of its last member"
	if first.IsAfterCommit {
		line, unknown = fmt.Sprintf("The offset of %s %s", first.TopicPartition, describeExpiryTime(s, first, "expires")), "its last commit"
	}
	if first.Earliest.IsZero() {
		const text = "%s: offsets.retention.minutes counts %s from %s, whose time is unknown."
		return []string{fmt.Sprintf(text, line, human.Period(g.OffsetsRetention), unknown)}
	}
	return []string{line + " (offsets.retention.minutes)."}
}
