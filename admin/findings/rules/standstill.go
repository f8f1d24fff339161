package rules

import (
	"time"

	"kdrill/admin"
)

// standstill is a partition whose commit stands still.
type standstill struct {
	*admin.GroupLag
	topic    *admin.CommitHabits
	observed bool // otherwise only the age of the next record suggests it
	urgent   bool
	mayDrop  bool // its member is a sink connector that may drop the records on purpose
}

// duration returns for how long the partition has stood still, according to the best evidence.
func (s *standstill) duration() time.Duration {
	unseen := s.Rhythm.Commits == 0 || s.Rhythm.Slack > admin.SteadyWithin
	if unseen && s.Committed >= 0 {
		return max(s.Trend.Held, s.Delay())
	}
	return s.Trend.Held
}

// arrivedAround reports whether the record at the committed offset was written at about this time. The standstill cannot be older.
func (s *standstill) arrivedAround(at time.Time) bool {
	isAtRecord := s.Next.State == admin.NextFound && s.Next.Offset == s.Committed
	return isAtRecord && at.Sub(s.Backlog.Oldest.Add(-s.Backlog.Shift)).Abs() <= admin.ExactWithin
}

// standsAt reports whether the partition has not moved beyond a record, which may be nil.
func (s *standstill) standsAt(at *admin.Position) bool {
	return at != nil && at.TopicPartition == s.At() && s.Committed <= at.Offset && !s.Rhythm.Fresh && !s.mayDrop
}

// findStandstills returns the partitions whose owner's commit is overdue. The others have stood still, too, but their members have
// just left, or have another reason now.
func findStandstills(out *Report, s *admin.Snapshot, g *admin.Group, members admin.MemberWork) (all, others []standstill) {
	hasJustStopped := len(g.Members) == 0 && s.At.Sub(g.History.Since) < admin.RebalancesKept
	for rows := range g.ByTopic {
		topic := admin.HabitsOf(rows, members.Longest)
		for i := range rows {
			still := standstill{GroupLag: &rows[i], topic: &topic}
			switch overdue := g.OverdueOf(still.GroupLag); {
			case !g.IsOwned(still.GroupLag) && !hasJustStopped:
			case overdue == admin.NoCommit, overdue == admin.Neglected && len(g.Members) > 0, overdue == admin.OldRecord:
				still.observed = overdue != admin.OldRecord
				all = append(all, still)
			case still.WasStuck() && (overdue == admin.NoCommitSinceReturn || overdue == admin.NoReader):
				still.observed = true
				others = append(others, still)
			default:
				noteExcuse(out, g, overdue)
			}
		}
	}
	return all, others
}

// excuses has the sentences for the waits that a healthy consumer may cause.
var excuses = map[admin.Overdue]string{
	admin.KeepsNoOffsets:      "stuck: %s, which has never committed; it seems to keep its offsets elsewhere",
	admin.MayBeginAtEnd:       "stuck: %s, a share group without a start offset; it may have begun after the existing records",
	admin.MayCommitLastOffset: "stuck: %s, which is one record behind; it may commit the last offset instead of the next one",
	admin.MayCommitBySize:     "stuck: %s in a quiet partition; it seems to commit after a number of records",
}

func noteExcuse(out *Report, g *admin.Group, overdue admin.Overdue) {
	if overdue == admin.TooLittleHistory {
		out.suspect(admin.Stuck, g.ID, "%s, with old unread records", admin.StuckAfter)
	} else if sentence, isExcuse := excuses[overdue]; isExcuse {
		out.doubt(sentence, g.ID)
	}
}

// knowsRhythm reports whether the partition has had enough commits to show that this wait is unusual.
func (s *standstill) knowsRhythm() bool {
	known := s.Trend.Span >= admin.RhythmAfter && s.Rhythm.Commits >= admin.EnoughCommits
	return known && s.Trend.Held >= 2*(s.topic.Longest+s.Rhythm.Slack)
}

// contradictsHabits reports whether no healthy way to commit explains the standstill.
func (s *standstill) contradictsHabits(g *admin.Group) bool {
	beyondSize := s.Received() > 2*s.topic.Step
	beyondHold := s.Delay() < 0 || s.Delay() >= s.topic.Usual+admin.TrendOver // as for a retry topic
	// Without a look at the log, only new records rule out an aborted transaction at its end.
	isRecord := s.Next.State == admin.NextFound || g.At.Sub(s.Backlog.WrittenAt) < admin.TrendOver
	return s.observed && beyondSize && beyondHold && isRecord && (s.topic.KeepsUp > 0 || s.knowsRhythm())
}
