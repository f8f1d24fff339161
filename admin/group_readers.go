package admin

import (
	"slices"
	"time"
)

// ReaderState says whether a group reads a partition. It follows from the partition's owner and its commits, and not from the
// members alone: a consumer that calls assign() commits without joining, and a static member keeps its partitions after its end.
//
// The state of a group is the greatest one of its partitions.
type ReaderState int8

// The states of a partition's reader.
const (
	// ReaderInactive has no reader, and none is missed: no records arrive, or the group is abandoned, a throwaway or replaced.
	ReaderInactive ReaderState = iota
	// ReaderUnknown has no member, and the history is too short to show whether a consumer commits without one.
	ReaderUnknown
	// ReaderPaused has lost its member, for no longer than a restart or the group's usual pause takes.
	ReaderPaused
	// ReaderAway belongs to a static member that has closed, and may return within its session.
	ReaderAway
	// ReaderCommits has no member, but gets commits in the group's rhythm.
	ReaderCommits
	// ReaderAssigned has a member, or may get one in the current rebalance.
	ReaderAssigned
	// ReaderUnsubscribed gets records, while the members only read other topics.
	ReaderUnsubscribed
	// ReaderStalled has a member whose commit is [Overdue].
	ReaderStalled
	// ReaderStopped has no reader, and its records have waited for longer than the group's rhythm explains.
	ReaderStopped
)

var readerNames = [...]string{
	ReaderInactive: "inactive", ReaderUnknown: "unknown", ReaderPaused: "paused", ReaderAway: "away", ReaderCommits: "commits",
	ReaderAssigned: "assigned", ReaderUnsubscribed: "unsubscribed", ReaderStalled: "stalled", ReaderStopped: "stopped",
}

func (r ReaderState) String() string { return readerNames[r] }

// Word returns the name of a state in a table. JSON has its String.
func (r ReaderState) Word() string {
	if r == ReaderStalled {
		return string(Stuck)
	}
	return r.String()
}

// HasReader reports whether a consumer is present, also one that makes no progress.
func (r ReaderState) HasReader() bool {
	return r == ReaderCommits || r == ReaderAssigned || r == ReaderStalled
}

// GroupActivity is the summary of [ReaderState]. A greater one deserves more attention. A finding about the group ranks above all.
type GroupActivity int8

// The activities of a group.
const (
	GroupInactive  GroupActivity = iota // idle for long, or a throwaway
	GroupUnknown                        // neither known to run nor to have stopped, as during a restart
	GroupRunning                        // with or without members
	GroupInTrouble                      // records wait in a partition that is not being read
)

func (a GroupActivity) String() string {
	return [...]string{GroupInactive: "inactive", GroupUnknown: "unknown", GroupRunning: "running", GroupInTrouble: "trouble"}[a]
}

// Activity returns the summary of a state.
func (r ReaderState) Activity() GroupActivity {
	switch {
	case r >= ReaderUnsubscribed:
		return GroupInTrouble
	case r >= ReaderCommits:
		return GroupRunning
	case r >= ReaderUnknown:
		return GroupUnknown
	}
	return GroupInactive
}

// The limits for a partition without a member.
const (
	// UnreadAfter is the shortest wait that counts as a stop. A restart takes less.
	UnreadAfter = time.Minute
	// FirstCheckpointWithin applies until a consumer without members was seen to commit. Flink commits once for each checkpoint.
	FirstCheckpointWithin = 11 * time.Minute
	// ServiceAfter is the time for which a service keeps up. A job works through its backlog and ends.
	ServiceAfter = 2 * time.Minute
	// AbandonedAfter is the absence from which a group no longer counts as recent trouble.
	AbandonedAfter = 24 * time.Hour
)

// Activity returns whether the group is in trouble, runs, or is inactive.
func (g *Group) Activity() GroupActivity { return g.ReaderState().Activity() }

// ReaderState returns the greatest state of the group's partitions.
func (g *Group) ReaderState() ReaderState { return g.ReaderStateIn(g.Partitions) }

// ReaderStateIn returns the greatest state of some partitions of the group, such as those of [Group.Of].
func (g *Group) ReaderStateIn(partitions []GroupLag) ReaderState {
	switch {
	case g.Error != "":
		return ReaderUnknown
	case len(partitions) == 0 && g.Rebalancing():
		return ReaderAssigned
	case len(partitions) == 0 && len(g.Members) > 0:
		return ReaderUnknown
	}

	state := ReaderInactive
	for i := range partitions {
		state = max(state, g.ReaderStateOf(&partitions[i]))
	}
	return state
}

// PartitionsInTrouble returns the partitions whose records wait, and are not being read.
func (g *Group) PartitionsInTrouble() (all []*GroupLag) {
	for i := range g.Partitions {
		if p := &g.Partitions[i]; g.ReaderStateOf(p).Activity() == GroupInTrouble {
			all = append(all, p)
		}
	}
	return all
}

// HasReaders reports whether a consumer is present in any partition, with or without a membership.
func (g *Group) HasReaders() bool {
	return g.HasReadersIn(g.Partitions) || g.Rebalancing()
}

// CommitsWithoutMembers reports whether a consumer that is no member seems to run. Its next commit would overwrite any change of the
// offsets, also if it makes no progress.
func (g *Group) CommitsWithoutMembers() bool {
	last := g.History.StandaloneAt
	return !last.IsZero() && (g.At.Sub(last) < g.toleratedAbsence() || g.HasReaders())
}

// MayCommitWithoutMembers reports whether such a consumer is possible, although none was seen: no member has ever joined the group,
// and its commits are unknown, or it has a single recent one that may be a first checkpoint.
func (g *Group) MayCommitWithoutMembers() bool {
	h := &g.History
	if !g.IsStandalone || h.Past == nil || !h.ActiveAt.IsZero() {
		return false
	}
	if !g.HasLog() {
		return true
	}
	isReset := h.Past.EndsWithOwnReset || !h.JumpedAt.IsZero()
	return !isReset && g.Lag > 0 && g.At.Sub(h.Past.LastEntry) < FirstCheckpointWithin
}

// HasReadersIn is [Group.HasReaders] for some partitions of the group.
func (g *Group) HasReadersIn(partitions []GroupLag) bool {
	for i := range partitions {
		if g.ReaderStateOf(&partitions[i]).HasReader() {
			return true
		}
	}
	return false
}

// ReaderStateOf returns whether the group reads one of its partitions.
func (g *Group) ReaderStateOf(p *GroupLag) ReaderState {
	switch {
	case g.IsOwned(p):
		return g.stateWithOwner(p)
	case p.Committed < 0 && p.MaybeUnread > 0:
		return ReaderUnknown
	case p.Gone, p.Committed < 0:
		return ReaderInactive
	case g.OverdueOf(p) == Unassigned:
		return ReaderStopped
	case g.commitsWithoutMemberIn(p):
		return ReaderCommits
	case len(g.Members) == 0 && IsThrowawayGroup(g.ID):
		if g.IsStandalone && !g.wasWatchedFor(CommitsWithin) { // jobs generate such names, too
			return ReaderUnknown
		}
		return ReaderInactive
	case p.End < 0, p.Lag == -1 && p.Committed <= p.End:
		return ReaderUnknown
	}
	return g.stateWithoutReader(p)
}

// IsOwned reports whether a member has a partition, or may get it in the current rebalance.
func (g *Group) IsOwned(p *GroupLag) bool { return p.Member != "" || (!p.GivenUp && g.Rebalancing()) }

// HasOwners reports whether [Group.IsOwned] holds for any partition, or may hold after the current rebalance.
func (g *Group) HasOwners() bool {
	return slices.ContainsFunc(g.Partitions, func(p GroupLag) bool { return p.Member != "" }) || g.Rebalancing()
}

func (g *Group) stateWithOwner(p *GroupLag) ReaderState {
	isOverdue := g.OverdueOf(p).IsOverdue()
	switch {
	case p.IsMemberAway && isOverdue:
		return ReaderStopped
	case p.IsMemberAway:
		return ReaderAway
	case isOverdue:
		return ReaderStalled
	}
	return ReaderAssigned
}

// commitsWithoutMemberIn reports whether a partition without an owner gets commits in the group's rhythm.
func (g *Group) commitsWithoutMemberIn(p *GroupLag) bool {
	last := g.History.StandaloneAt
	switch {
	case len(g.Members) > 0: // a member may commit for any partition
		return p.Rhythm.Fresh && p.Rhythm.Slack == 0 && g.At.Sub(g.History.Since) > TrendOver && !g.rebalancedWithin(TrendOver)
	case last.IsZero(), !g.History.JumpedAt.IsZero():
		return false
	case p.HasPile() && p.Lag >= p.Rhythm.Unit:
		return !g.OverdueOf(p).IsOverdue()
	case g.BehindMS == 0: // most consumers do not commit while nothing arrives
		return g.At.Sub(last) < max(PastWindow, g.toleratedAbsence())
	}
	return g.At.Sub(last) < g.toleratedAbsence()
}

func (g *Group) rebalancedWithin(d time.Duration) bool {
	all := g.History.Rebalances
	return len(all) > 0 && g.At.Sub(all[len(all)-1].At) < d
}

func (g *Group) stateWithoutReader(p *GroupLag) ReaderState {
	h := &g.History
	wasSeenAtWork := !h.ActiveAt.IsZero()
	isOverdue := g.OverdueOf(p).IsOverdue()
	switch {
	case g.Substitute.DoesTheWork():
		return ReaderInactive
	case !p.HasPile() && (wasSeenAtWork || !g.IsStandalone || g.wasWatchedFor(CommitsWithin)):
		return ReaderInactive
	case !p.HasPile():
		return ReaderUnknown
	case !wasSeenAtWork && !g.wasWatchedFor(CommitsWithin) && (g.IsStandalone || p.Waited() < PastAtMost):
		return ReaderUnknown
	case g.IsAbandonedIn(p):
		return ReaderInactive
	case !isOverdue && wasSeenAtWork:
		return ReaderPaused
	case !isOverdue:
		return ReaderUnknown
	}

	hasServiceEnded := g.IsService() && !p.GivenUp
	isMissed := hasServiceEnded || g.IsStillWritten(p, p.Backlog.WrittenAt)
	switch {
	case !isMissed && p.Backlog.WrittenAt.IsZero() && !g.wasWatchedFor(UnreadAfter):
		return ReaderUnknown
	case !isMissed:
		return ReaderInactive
	case p.GivenUp:
		return ReaderUnsubscribed
	case !wasSeenAtWork && g.IsStandalone && !g.wasWatchedFor(UnreadAfter):
		return ReaderUnknown
	}
	return ReaderStopped
}

// wasWatchedFor reports whether the group's commits are known for a time, from readings or from its log.
func (g *Group) wasWatchedFor(d time.Duration) bool {
	h := &g.History
	if g.HasLog() && h.Past.At.Sub(h.Past.CommitsFrom) >= d {
		return true
	}
	return !h.Since.IsZero() && g.At.Sub(h.Since) >= d
}

// HasPile reports whether records wait. Without a look at the log, a few offsets may be the markers of transactions.
func (p *GroupLag) HasPile() bool { return p.Waits() && (p.Lag > 2 || p.Next.State == NextFound) }

// IsStillWritten reports whether records have kept arriving for most of the time in which the next one of a partition has waited.
func (g *Group) IsStillWritten(p *GroupLag, lastWrite time.Time) bool {
	return !lastWrite.IsZero() && g.At.Sub(lastWrite) <= min(p.Waited()/2, AbandonedAfter)
}

// IsService reports whether the group was seen to keep up for longer than a job does.
func (g *Group) IsService() bool {
	h := &g.History
	isJob := h.Past != nil && h.KeptUpFor < h.Past.Period
	return h.KeptUpFor >= ServiceAfter && !isJob
}

// Absence returns for how long the group has not read a partition without an owner. The first unread record dates an end that was not
// observed. A member that stayed without a commit has not read either.
func (g *Group) Absence(p *GroupLag) time.Duration {
	h := &g.History
	if h.ActiveAt.IsZero() || p.GivenUp {
		return p.Waited()
	}

	away := g.At.Sub(h.ActiveAt)
	if p.Rhythm.Slack <= SteadyWithin { // its last commit was dated to the reading that showed it
		away += p.Rhythm.Slack
	}
	if g.worksElsewhere() {
		if hasStoppedEarlier := p.Rhythm.Commits == 0 && p.Trend.Still >= g.toleratedAbsence(); hasStoppedEarlier {
			return p.Waited()
		}
		away = max(away, p.Trend.Still)
	}
	if h.JumpedAt.IsZero() { // a jump leaves newer records
		away = min(away, p.Waited())
	}
	if p.Trend.Held > 2*p.Trend.Longest && h.StandaloneAt.IsZero() {
		return max(away, p.Trend.Still)
	}
	return away
}

// worksElsewhere reports whether the group may be at work in some partitions, while others have no reader.
func (g *Group) worksElsewhere() bool { return !g.History.StandaloneAt.IsZero() || len(g.Members) > 0 }

// toleratedAbsence returns for how long the records of a healthy group may wait without a member.
func (g *Group) toleratedAbsence() time.Duration {
	h := &g.History
	limit := max(UnreadAfter, 2*h.Interval)
	if !g.IsService() {
		limit = max(limit, 2*h.Pause)
	}
	if !h.StandaloneAt.IsZero() {
		limit = max(limit, 2*g.Trend.Longest)
	}
	if g.IsStandalone && h.ActiveAt.IsZero() {
		limit = max(limit, FirstCheckpointWithin)
	}
	return limit
}

// IsAbandonedIn reports whether the group left a partition long ago. If retention has deleted the next records, their number dates that.
func (g *Group) IsAbandonedIn(p *GroupLag) bool {
	if !g.History.ActiveAt.IsZero() && !g.worksElsewhere() {
		return g.At.Sub(g.History.ActiveAt) >= AbandonedAfter
	}
	return p.Lag > 0 && p.Waited().Hours()*float64(p.Lag+max(p.Missed, 0))/float64(p.Lag) >= AbandonedAfter.Hours()
}

// TopicLag is the lag of a topic: that of its slowest running reader. Without one, it is that of the slowest group.
type TopicLag struct {
	Groups  int   // that have offsets or partitions in the topic
	Running int   // those that have a reader there
	Unknown int   // those of which that is unknown, if none is running
	Lag     int64 // the greatest known one
	// IsPartial reports that the lag of one of these groups is unknown, or may be greater.
	IsPartial bool
}

// TopicLags returns the lag of each topic in which a group has offsets or partitions.
func (s *Snapshot) TopicLags() map[string]TopicLag {
	all := make(map[string]TopicLag, len(s.Groups))
	for i := range s.Groups {
		g := &s.Groups[i]
		for rows := range g.ByTopic {
			all[rows[0].Topic] = all[rows[0].Topic].with(g, rows)
		}
	}
	return all
}

func (t TopicLag) with(g *Group, rows []GroupLag) TopicLag {
	t.Groups++
	isRunning := g.HasReadersIn(rows)
	switch {
	case isRunning && t.Running == 0:
		t = TopicLag{Groups: t.Groups, Running: 1}
	case isRunning:
		t.Running++
	case t.Running > 0:
		return t
	case g.ReaderStateIn(rows) == ReaderUnknown:
		t.Unknown++
	}

	lag, _ := LagOf(rows)
	mayHaveMore := slices.ContainsFunc(rows, func(p GroupLag) bool { return p.MaybeUnread > 0 })
	t.Lag = max(t.Lag, lag)
	t.IsPartial = t.IsPartial || lag < 0 || mayHaveMore
	return t
}
