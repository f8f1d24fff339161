package admin

import (
	"slices"
	"time"
)

// This file is the only judge of whether a group is late in a partition. [ReaderState], the findings, the trend and the screens select
// from its result. Only the measurements that it needs, such as a group's rhythm, use [CommitDeadline] on their own.
//
// A commit is overdue when readable records have waited for twice the longest ordinary wait in their topic, and nothing that a healthy
// consumer does explains that. Without enough history, the age of the next record replaces the observed wait. A partition without an
// owner is overdue once its reader has been absent for longer than the group's pauses.

// Overdue says whether the commit of a partition is overdue, and why or why not. Recordings store its values.
type Overdue int8

// The results of [Group.OverdueOf].
const (
	notJudged Overdue = iota
	// OnTime has no waiting records, or the group's rhythm explains their wait.
	OnTime
	// TooLittleHistory has an old record, but was not watched for long enough.
	TooLittleHistory
	// MemberInBacklog waits while its consumer works through other partitions.
	MemberInBacklog
	// NeedsNoCommit belongs to a throwaway group, or is the group's own changelog.
	NeedsNoCommit
	// KeepsNoOffsets belongs to a group whose members have never committed, for longer than a blocked one can stay.
	KeepsNoOffsets
	// MayBeginAtEnd belongs to a share group without a start offset (share.auto.offset.reset).
	MayBeginAtEnd
	// MayCommitLastOffset is one record behind, and its group was never seen to commit the end of a partition.
	MayCommitLastOffset
	// MayCommitBySize has fewer records than its consumer seems to collect for a commit.
	MayCommitBySize
	// MayBeMarkers has unread offsets in which no record was found yet.
	MayBeMarkers

	// NoCommit was seen to stand still beside its owner.
	NoCommit
	// Neglected stood still while its consumer kept up in other partitions. A later backlog there does not explain it.
	Neglected
	// OldRecord has an owner and an old record, and has not moved while it was watched.
	OldRecord
	// NotSubscribed is assigned to a member that does not subscribe to its topic.
	NotSubscribed
	// NoCommitSinceReturn has waited since its group stopped, although members have returned.
	NoCommitSinceReturn
	// Unassigned has no member, although the members subscribe to its topic and have other partitions.
	Unassigned
	// NoReader has no owner, and the absence is longer than the group's rhythm explains.
	NoReader
)

// IsOverdue reports whether no healthy behaviour explains the wait.
func (o Overdue) IsOverdue() bool { return o >= NoCommit }

// The times for which a healthy member may be silent.
const (
	// SilentMember allows for a member that has ended, and keeps its partitions until its session times out: after 45 s by default.
	SilentMember = 75 * time.Second
	// LongestJob allows for a member that works on one job for max.poll.interval.ms: five minutes by default.
	LongestJob = 5*time.Minute + 15*time.Second
)

// CommitDeadline returns for how long records may wait for a commit, given the longest ordinary wait.
func CommitDeadline(longest time.Duration) time.Duration { return max(StuckAfter, 2*longest) }

// JudgePartitions stores the result of [Group.OverdueOf] in each partition, so that a part of the group has the same ones. It
// continues the results that the partitions have from earlier readings of the same offsets.
func (g *Group) JudgePartitions() {
	judge := overdueJudge{group: g}
	for i := range g.Partitions {
		g.Partitions[i].Overdue = judge.decide(&g.Partitions[i])
	}
}

// OverdueOf returns whether the commit of a partition is overdue. It judges a partition that has no result yet.
func (g *Group) OverdueOf(p *GroupLag) Overdue {
	if p.Overdue != notJudged {
		return p.Overdue
	}
	judge := overdueJudge{group: g}
	return judge.decide(p)
}

// overdueJudge has the facts about a whole group. It collects them for the first partition that looks late.
type overdueJudge struct {
	group   *Group
	members *MemberWork
	topic   string
	habits  CommitHabits // in that topic
}

func (j *overdueJudge) decide(p *GroupLag) Overdue {
	g := j.group
	hasWork := (p.Committed < 0 || p.Waits()) && p.Next.State != NextNone && p.Next.State != NextBlocked
	isRecent := p.Committed >= 0 && p.Delay() >= 0 && max(p.Delay(), p.held()) < StuckAfter
	switch {
	case !hasWork, p.Gone:
		return OnTime
	case !g.IsOwned(p):
		return j.decideWithoutOwner(p)
	case isRecent:
		return OnTime
	case g.IsOwnState(p.Topic), p.Committed < 0 && IsThrowawayGroup(g.ID):
		return NeedsNoCommit
	}

	j.readMembers()
	if j.topic != p.Topic {
		j.topic, j.habits = p.Topic, HabitsOf(g.Of(p.Topic), j.members.Longest)
	}
	result := j.decideWithOwner(p)
	if !result.IsOverdue() && g.AwaitsFirstCommit() && p.HasPile() && g.isAbsenceOverdue(p) {
		return NoCommitSinceReturn
	}
	return result
}

func (j *overdueJudge) readMembers() {
	if j.members == nil {
		j.members = new(j.group.MemberWork())
	}
}

func (j *overdueJudge) decideWithoutOwner(p *GroupLag) Overdue {
	g := j.group
	if p.Committed < 0 || g.IsOwnState(p.Topic) {
		return OnTime
	}
	if g.IsSubscribedTo(p.Topic) && g.HasOwners() {
		isSettled := p.Overdue == Unassigned || !g.rebalancedWithin(TrendOver) // a cooperative rebalance has two rounds
		if p.Waited() < StuckAfter || p.IsMoving() || !isSettled {
			return OnTime
		}
		return Unassigned
	}

	if !p.HasPile() || !g.isAbsenceOverdue(p) {
		return OnTime
	}
	if g.History.StandaloneAt.IsZero() {
		return NoReader
	}

	// The consumer without members may read one partition after the other.
	j.readMembers()
	switch {
	case p.Overdue == Neglected:
		return Neglected
	case j.members.Busy[""]:
		return MemberInBacklog
	case j.members.KeepsUp[""]:
		return Neglected
	}
	return NoReader
}

func (j *overdueJudge) decideWithOwner(p *GroupLag) Overdue {
	g := j.group
	if m := j.members.ByID[p.Member]; m != nil && m.Ignores(p.Topic) {
		return decideWithoutSubscription(p)
	}

	result := NoCommit
	switch isEarly := p.held() < j.habits.Deadline(); {
	case isEarly && p.Committed < 0 && g.Type == Share:
		return MayBeginAtEnd
	case isEarly:
		result = j.decideByAge(p)
	case p.Overdue == Neglected, j.members.KeepsUp[p.Member] && !j.members.Busy[p.Member]:
		result = Neglected
	}

	// Without a look at the log, a few offsets may be transaction markers.
	awaitsLook := p.Next.State == NextUnknown && p.held() < SilentMember && !p.IsMemberAway
	hasRecord := p.Next.State == NextFound || (p.Received() > 2 && !awaitsLook)
	switch {
	case result == OnTime:
		return OnTime
	case j.members.KeepsNoOffsets:
		return KeepsNoOffsets
	case j.members.Busy[p.Member] && result != Neglected:
		return MemberInBacklog
	case result == TooLittleHistory:
		return result
	case p.Committed >= 0 && p.Lag <= 2 && !g.History.CaughtUp:
		return MayCommitLastOffset
	case p.Received() < j.habits.Unit:
		return MayCommitBySize
	case !hasRecord:
		return MayBeMarkers
	}
	return result
}

func decideWithoutSubscription(p *GroupLag) Overdue {
	waited := p.Waited()
	if p.Committed < 0 {
		waited = p.Trend.Held
	}
	if waited < StuckAfter || p.IsMoving() {
		return OnTime
	}
	return NotSubscribed
}

// decideByAge judges by the next record, because the history is too short to show a standstill.
func (j *overdueJudge) decideByAge(p *GroupLag) Overdue {
	if p.Rhythm.Commits > 0 && p.Rhythm.Slack <= SteadyWithin {
		return OnTime
	}

	g, deadline := j.group, j.habits.Deadline()
	waited, watched := p.Waited(), p.Trend.Held
	if p.Committed < 0 {
		watched = g.At.Sub(g.History.Since)
		// Records that arrive show a standstill by themselves, unless the member begins at the latest offset.
		isDecided := p.Received() > 0 && watched > 2*deadline
		if isDecided || p.Backlog.Oldest.IsZero() || g.At.Sub(p.Backlog.WrittenAt) > RewindKept {
			return OnTime
		}
		waited = max(waited, g.At.Sub(p.Backlog.Oldest))
	}

	mayBeOlder := p.Delay() < 0 && p.Committed >= 0 && p.Lag > 1
	isStarting := g.At.Sub(g.History.AppearedAt) < deadline || g.HasJustJoined("", deadline)
	switch {
	case waited < deadline && !mayBeOlder:
		return OnTime
	case waited < deadline, watched < CommitsWithin, p.Member == "", isStarting:
		return TooLittleHistory
	}
	return OldRecord
}

// AwaitsFirstCommit reports whether the group had stopped, and its present members have not committed yet.
func (g *Group) AwaitsFirstCommit() bool {
	return !g.History.ActiveAt.IsZero() && g.At.Sub(g.History.ActiveAt) >= UnreadAfter
}

// isAbsenceOverdue reports whether the absence from a partition is longer than the group's rhythm explains.
func (g *Group) isAbsenceOverdue(p *GroupLag) bool {
	h := &g.History
	switch {
	case p.GivenUp:
		return g.Absence(p) >= UnreadAfter
	case g.Trend.IsCommitUndated && !g.worksElsewhere(), p.Rhythm.IsUndated():
		return false
	case p.WasStuck() && h.StandaloneAt.IsZero(): // nothing gets better when that member leaves
		return g.IsService() || g.Absence(p) >= 2*h.Pause
	}
	return g.Absence(p) >= g.toleratedAbsence()
}

// WasStuck reports whether a partition stood still while it had a reader. That is a measurement, which [Group.OverdueOf] may excuse.
func (p *GroupLag) WasStuck() bool { return p.held() >= CommitDeadline(p.Trend.Longest) }

// held is rounded, so that a reading that comes a little early need not wait for the next one.
func (p *GroupLag) held() time.Duration { return p.Trend.Held.Round(time.Second) }

// Received returns the number of unread records that the member must have received.
func (p *GroupLag) Received() int64 {
	if p.Committed < 0 {
		return p.End - p.Rhythm.FirstEnd
	}
	return p.Lag
}

// IsSubscribedTo reports whether a member is known to subscribe to a topic.
func (g *Group) IsSubscribedTo(topic string) bool {
	return slices.ContainsFunc(g.Members, func(m Member) bool { return slices.Contains(m.Subscribed, topic) })
}

// HasJustJoined reports whether a member has joined the group within a time. For the empty id, any member counts.
func (g *Group) HasJustJoined(member string, within time.Duration) bool {
	return slices.ContainsFunc(g.History.Joins, func(j Join) bool {
		return (member == "" || j.Member == member) && g.At.Sub(j.At) < within
	})
}
