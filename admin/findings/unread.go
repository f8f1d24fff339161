package findings

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for a group that no longer reads.
const (
	unreadAfter = time.Minute
	// A group that has kept up for this time is a service. A job works through its backlog and ends.
	serviceAfter = 3 * time.Minute
	// No earlier pause excuses a group that has kept up for this time.
	lastingServiceAfter = 30 * time.Minute
)

// unread finds a group that no longer reads a topic that is still written. It tolerates:
//   - groups that commit without members, as long as their commits move
//   - jobs that run from time to time, once a run has shown their rhythm
//   - a topic that the group has given up, while its members read others
//
// Without a history, a job looks like a service that has ended. So it is urgent only for a group that was seen to keep up.
func (j *judge) unread(g *admin.Group) *admin.Finding {
	if g.HasReaders() {
		j.noteGivenUp(g)
		return nil
	}
	h := &g.History
	service := h.KeptUpFor >= serviceAfter
	oldest, piled := j.findPiles(g, service || j.before.Find(admin.Unconsumed, g.ID) != nil)
	if oldest == nil || !j.hasEnded(g) {
		return nil
	}
	waited := oldest.Waited()
	away := j.timeAway(g, waited)
	withinRhythm := away < 2*h.Pause
	if away < max(unreadAfter, 2*h.Interval) || withinRhythm && !service {
		return nil
	}
	// Records that began to arrive long after the group had left are the next batch of a job.
	interrupted := !h.ActiveAt.IsZero() && g.At.Sub(h.ActiveAt)-waited < 5*time.Minute
	f := &admin.Finding{
		Kind: admin.Unconsumed, Subject: g.ID, Since: g.At.Add(-away),
		Urgent:  service && interrupted && (!withinRhythm || h.KeptUpFor >= lastingServiceAfter),
		Summary: fmt.Sprintf("%s has not been read for %s", oldest.Topic, human.Age(away)),
		Record:  &admin.Position{TopicPartition: oldest.At(), Offset: max(oldest.Committed, oldest.Next.Offset)},
		Advice:  "Start its application again. If the group is no longer needed, delete it.",
	}
	if len(g.Members) > 0 {
		f.Advice = "Check the topics to which its members subscribe, and their permissions."
	}
	if !f.Urgent && len(g.Members) == 0 {
		f.Summary += "; harmless if it runs from time to time"
	}
	f.Evidence = append(describeAbsence(g, f.Urgent), piled...)
	return f
}

// hasEnded reports whether a group without readers has not committed for longer than usual.
func (j *judge) hasEnded(g *admin.Group) bool {
	h := &g.History
	return h.ActiveAt.IsZero() || g.At.Sub(h.ActiveAt) >= max(unreadAfter, 2*h.Interval) && !committedSinceLongAgo(g)
}

// committedSinceLongAgo reports whether the group has committed between two rare readings, and was behind at the first.
func committedSinceLongAgo(g *admin.Group) bool {
	for i := range g.Partitions {
		r := &g.Partitions[i].Rhythm
		if r.Fresh && r.Slack > admin.SteadyWithin && r.Usual > admin.SteadyWithin {
			return true
		}
	}
	return false
}

// timeAway returns for how long a group has not read. Its first unread record dates an end that was not observed.
func (j *judge) timeAway(g *admin.Group, waited time.Duration) time.Duration {
	if g.History.ActiveAt.IsZero() {
		return waited
	}
	return min(waited, g.At.Sub(g.History.ActiveAt))
}

// findPiles returns the partition with the oldest unread record, or nil, and a line for each topic. Unless always is set,
// only topics count that are still written.
func (j *judge) findPiles(g *admin.Group, always bool) (oldest *admin.GroupLag, lines []string) {
	for rows := range g.ByTopic {
		first, lag, written := pileOf(rows)
		switch {
		case first == nil, first.GivenUp:
			continue
		case first.Waited() < unreadAfter && first.Delay() < 0, written.IsZero() && first.Waited() >= unreadAfter && !always:
			j.doubt("unread: whether records pile up for %s, which has no readers; that takes 1m of observation", g.ID)
			continue
		case !always && !isStillWritten(g, first, written):
			continue
		}
		line := fmt.Sprintf("%s: %s unread, the oldest for %s", first.Topic, records(lag), human.Age(first.Waited()))
		if !written.IsZero() {
			line += fmt.Sprintf("; the last one arrived %s ago", human.Age(max(time.Second, g.At.Sub(written))))
		}
		lines = append(lines, line)
		if oldest == nil || first.Waited() > oldest.Waited() {
			oldest = first
		}
	}
	return oldest, lines
}

// pileOf returns the partition of a topic with the oldest unread record, or nil, the lag, and the time of the last write.
func pileOf(rows []admin.GroupLag) (first *admin.GroupLag, lag int64, written time.Time) {
	for i := range rows {
		p := &rows[i]
		mayBeMarkers := p.Lag <= 2 && p.Next.State != admin.NextFound
		if !p.Waits() || mayBeMarkers {
			continue
		}
		lag += p.Lag
		if p.Backlog.WrittenAt.After(written) {
			written = p.Backlog.WrittenAt
		}
		if first == nil || p.Waited() > first.Waited() {
			first = p
		}
	}
	return first, lag, written
}

// isStillWritten reports whether records have kept arriving for most of the time in which the first one has waited.
func isStillWritten(g *admin.Group, first *admin.GroupLag, written time.Time) bool {
	return !written.IsZero() && g.At.Sub(written) <= min(first.Waited()/2, 24*time.Hour)
}

func describeAbsence(g *admin.Group, urgent bool) []string {
	h := &g.History
	var lines []string
	switch {
	case len(g.Members) > 0:
		lines = append(lines, fmt.Sprintf("It has %s, but none has a partition.", human.Plural(len(g.Members), "member")))
	case h.ActiveAt.IsZero():
		lines = append(lines, "It has no members, and no commit was observed.")
	case h.HadMembers:
		lines = append(lines, fmt.Sprintf("It has no members, and was last seen at work %s ago.", human.Age(g.At.Sub(h.ActiveAt))))
	default:
		lines = append(lines, fmt.Sprintf("It commits without members, and was last seen at work %s ago.", human.Age(g.At.Sub(h.ActiveAt))))
	}
	if urgent {
		return append(lines, fmt.Sprintf("Before, it had kept up for at least %s.", human.Age(h.KeptUpFor)))
	}
	return lines
}

// noteGivenUp notes a topic that is still written, but that no member reads. Its reader may have been a separate application.
func (j *judge) noteGivenUp(g *admin.Group) {
	for rows := range g.ByTopic {
		if !rows[0].GivenUp {
			continue
		}
		if first, _, written := pileOf(rows); first != nil && isStillWritten(g, first, written) {
			j.doubt("unread: whether %s has given up one of its topics on purpose", g.ID)
		}
	}
}
