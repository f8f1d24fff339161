package findings

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// losesWithin is how far ahead a loss is predicted.
const losesWithin = 6 * time.Hour

// findLosing finds records that were deleted unread, or will be. delay is the finding that explains why they wait, or nil.
// The loss of a group without members is urgent only if its absence is, because it may be abandoned.
func (j *judge) findLosing(g *admin.Group, delay *admin.Finding) {
	f := admin.Finding{Kind: admin.Losing, Subject: g.ID}
	was := j.before.Find(admin.Losing, g.ID)
	stopped := delay != nil && delay.Urgent
	var missed int64
	var first *admin.GroupLag // the partition that will lose records first
	for i := range g.Partitions {
		p := &g.Partitions[i]
		if p.GivenUp {
			continue
		}
		if p.Trend.Missed > 0 {
			missed += p.Missed
			certain := isLossCertain(g, p) || p.Member != "" && j.hasJustStarted(g)
			f.Urgent = f.Urgent || stopped || certain || was != nil && was.Urgent && read(g, p)
			f.Evidence = append(f.Evidence, j.describeLoss(p)...)
		}
		if j.isEndangered(g, p, delay != nil) && (first == nil || p.DeletedAt.Before(first.DeletedAt)) {
			first = p
		}
	}
	if first != nil {
		f.Evidence = append(f.Evidence, j.describeDanger(first))
	}
	f.Advice = "Raise the retention of the topic (kdrill topic alter), or let the group read faster."
	switch {
	case missed > 0:
		f.Summary = records(missed) + " were deleted before it read them"
	case first != nil:
		f.Summary = fmt.Sprintf("unread records of %s may be deleted %s", first.At(), j.in(first.DeletedAt))
		f.Urgent = stopped || delay != nil && delay.Kind == admin.Behind && j.isNearItsEnd(first)
	default:
		return
	}
	if len(g.Members) == 0 {
		j.noteMissingMembers(&f, g)
	}
	j.add(f)
}

func (j *judge) noteMissingMembers(f *admin.Finding, g *admin.Group) {
	f.Summary += "; it has no members"
	if j.hasEnded(g) {
		f.Advice = "Start its members, or raise the retention of the topic. If the group is no longer needed, delete it."
	}
}

// isLossCertain reports whether a group that is at work has missed records. In a log that is empty now, the deleted
// offsets may have been aborted records, or records that a member has read and not committed yet.
func isLossCertain(g *admin.Group, p *admin.GroupLag) bool {
	atWork := p.Member != "" || !g.History.HadMembers && p.Rhythm.Fresh && p.Rhythm.Slack == 0
	return atWork && (p.Lag > 0 || p.Passed > 0)
}

// hasJustStarted reports whether the first members of a group were seen to join a moment ago. They cannot have read what is deleted.
func (j *judge) hasJustStarted(g *admin.Group) bool {
	const firstReadings, firstAssignment = 5 * time.Second, 15 * time.Second
	wasObserved := !j.s.Observed.IsZero() && g.History.Since.Sub(j.s.Observed) > firstReadings
	return wasObserved && g.At.Sub(g.History.Since) < firstAssignment
}

func (j *judge) describeLoss(p *admin.GroupLag) (lines []string) {
	if gap := p.Missed - p.Passed; gap > 0 {
		lines = append(lines, fmt.Sprintf("%s: committed %d, but the log now begins at %d", p.At(), p.Committed, p.Committed+gap))
	}
	if p.Passed > 0 {
		ago := human.Age(j.s.At.Sub(p.PassedAt))
		lines = append(lines, fmt.Sprintf("%s: the group jumped over %s, the last ones %s ago", p.At(), records(p.Passed), ago))
	}
	return lines
}

func (j *judge) describeDanger(p *admin.GroupLag) string {
	age := "the next record is " + human.Age(p.Waited()) + " old"
	if stamped := j.s.At.Sub(p.Backlog.Oldest); !p.Backlog.Oldest.IsZero() && stamped > p.Delay()+admin.TrendOver {
		age = "the timestamp of the next record is " + human.Age(stamped) + " old"
	}
	return fmt.Sprintf("%s: %s, and retention may delete it %s", p.At(), age, j.in(p.DeletedAt))
}

// isNearItsEnd reports whether the next record has spent three quarters of its time in the log, by its timestamp.
func (j *judge) isNearItsEnd(p *admin.GroupLag) bool {
	age := p.Waited()
	if !p.Backlog.Oldest.IsZero() {
		age = j.s.At.Sub(p.Backlog.Oldest)
	}
	return p.DeletedAt.Sub(j.s.At) < min(age/3, time.Hour)
}

// isEndangered reports whether retention will reach a group's next record at the present rates. troubled reports that the
// group is stuck, falls behind or has ended.
func (j *judge) isEndangered(g *admin.Group, p *admin.GroupLag, troubled bool) bool {
	left := p.DeletedAt.Sub(j.s.At)
	working := read(g, p) || !j.hasEnded(g)
	switch {
	case p.Lag <= 0 || p.Kept || p.Delay() >= 0 && p.Delay() < admin.TrendOver:
		return false
	case p.DeletedAt.IsZero() && j.limitsRemoteSize(p.Topic):
		j.doubt("losing: %s; retention.bytes includes remote storage, whose size the brokers do not report", g.ID)
		return false
	case p.DeletedAt.IsZero():
		if t, ok := j.s.Topic(p.Topic); ok && working && p.Waits() && p.Lag > 1 && (!t.Retention.Known || p.Delay() < 0) {
			j.doubt("losing: %s; the age of the unread records or their retention is unknown", g.ID)
		}
		return false
	case !working: // records that are overdue are in a segment that is still open, perhaps for days
		return left > 0 && left < min(p.Waited(), time.Hour) || troubled && j.isNearItsEnd(p)
	case left > losesWithin, p.Waited() < admin.TrendOver, !troubled && !j.isNearItsEnd(p):
		return false
	case p.Trend.Held >= max(admin.StuckAfter, 2*p.Trend.Longest):
		return true
	case p.Trend.Over == 0 || p.PerSecond < 0:
		if !j.isNearItsEnd(p) {
			j.doubt("losing: whether retention overtakes %s; that takes 30s of observation", g.ID)
		}
		return j.isNearItsEnd(p)
	}
	return j.isOvertaken(p)
}

func (j *judge) limitsRemoteSize(topic string) bool {
	t, found := j.s.Topic(topic)
	return found && t.Storage.Remote && t.Retention.Known && t.Retention.Bytes >= 0
}

// isOvertaken reports whether retention is faster than a group that moves.
func (j *judge) isOvertaken(p *admin.GroupLag) bool {
	left := p.DeletedAt.Sub(j.s.At)
	if p.PerSecond <= 0 {
		return false
	}
	if p.Trend.Change > 0 { // the delay grows by the share of each second that the group lacks
		return left.Seconds()*(p.PerSecond+p.Trend.Change)/p.Trend.Change <= losesWithin.Seconds()
	}
	// A backlog with similar timestamps expires at once, perhaps before the group has reached its end.
	if p.Backlog.Oldest.IsZero() || p.Backlog.Newest.IsZero() {
		return false
	}
	leftForLast := left + p.Backlog.Newest.Sub(p.Backlog.Oldest)
	return float64(p.Lag)/p.PerSecond > max(leftForLast, admin.TrendOver).Seconds()
}

// in formats a time in the future.
func (j *judge) in(at time.Time) string {
	if !at.After(j.s.At) {
		return "at any time"
	}
	return "in " + human.Age(at.Sub(j.s.At))
}
