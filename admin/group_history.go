package admin

import (
	"slices"
	"strings"
	"time"
)

// GroupHistory is what an observer remembers about a group.
type GroupHistory struct {
	Rebalances []Rebalance // of the last [RebalancesKept], oldest first
	Joins      []Join      // the members that joined within [RebalancesKept]
	Progress   []Progress  // of the last steps, oldest first; the last step is not complete
	Since      time.Time   // since when it has members, or has none
	AppearedAt time.Time   // when an observer saw it begin, or zero. A new group has no record of its members' joins
	HadMembers bool
	CaughtUp   bool   // it has committed the end of a partition, so it commits the next offset and not the last one
	Rewind     Rewind // the latest one within [RewindKept]

	ActiveAt  time.Time     // when it last had readers or committed, zero if that was not observed
	Interval  time.Duration // the longest time without activity, up to [SteadyWithin]
	Pause     time.Duration // the longest time without activity beyond that
	KeptUpAt  time.Time     // since when it keeps up without a pause, zero if it does not
	KeptUpFor time.Duration // the longest such time

	LeftAt       time.Time // never later than the departure of its last member; zero if that is unknown
	StandaloneAt time.Time // the last commit of a consumer that is no member; zero if members have joined since
	JumpedAt     time.Time // when offsets last changed without evidence of a consumer; zero if one has committed since

	// MayHaveExpiredAt is when the group was seen to return after its offsets were due to expire. Only its log shows whether they did.
	MayHaveExpiredAt time.Time

	RebalancingSince time.Time // the first of the readings in a row that found it rebalancing, otherwise zero

	Past       *GroupPast // nil unless Kafka's logs were read for this group
	IsReplayed bool       // its trends come from those logs, and no observer has continued them
}

// The extent of a [GroupHistory].
const (
	RebalancesKept = 5 * time.Minute
	MostRebalances = 100
	RewindKept     = 15 * time.Minute
	ProgressStep   = 25 * time.Second
	// SteadyWithin separates a service from a job: the records of a service wait less.
	SteadyWithin = 2 * time.Minute
)

// Join is the arrival of a member.
type Join struct {
	Member string // its id
	At     time.Time
}

// Progress has the lowest delay and lag of a group within one [ProgressStep].
type Progress struct {
	At    time.Time // the beginning of the step
	Delay time.Duration
	Lag   int64
}

// Rhythm describes how a group commits in one partition.
type Rhythm struct {
	Commits int           // the number of observed commits, up to [EnoughCommits]
	Fresh   bool          // it has committed within the last seconds, or since the reading before
	Slack   time.Duration // the last commit may have happened that much earlier than it was read; 0 for a few seconds
	Step    int64         // the offsets by which the last commit advanced, 0 if that is unknown
	Unit    int64         // the records after which it seems to commit: a divisor of its usual steps
	Usual   time.Duration // how long the records of the last commit had waited
	Prompt  int           // the latest consecutive commits for which no record had to wait, up to [EnoughCommits]
	// FirstEnd is the end of a partition without a committed offset when it was first read. A member that begins at the
	// latest offset has nothing to read before it.
	FirstEnd int64
	Streak   MoveStreak
}

// IsUndated reports whether the last commit lies between two rare readings, and records had waited for long at the first. The
// consumer may still be at work.
func (r *Rhythm) IsUndated() bool { return r.Fresh && min(r.Slack, r.Usual) > SteadyWithin }

// The limits that separate a standstill from a rhythm.
const (
	// StuckAfter is the shortest time without a commit that counts as stuck. Kafka Streams commits every 30 s.
	StuckAfter = 40 * time.Second
	// EnoughCommits within RhythmAfter or more show the rhythm of a partition.
	EnoughCommits = 4
	RhythmAfter   = time.Minute
	// CommitsWithin is the time within which clients commit by default.
	CommitsWithin = 5500 * time.Millisecond
)

// Backlog has the times of a group's unread records in a partition. Records have two clocks: they wait since their
// arrival, and brokers delete them by their timestamps.
type Backlog struct {
	Oldest    time.Time     // the timestamp of the next record, zero if it is unknown
	Newest    time.Time     // the greatest timestamp in the partition, zero if it is unknown
	NewestEnd int64         // the end of a tiered partition when Newest was read, otherwise 0
	WrittenAt time.Time     // when the last record arrived, zero if it is unknown
	Shift     time.Duration // by which timestamps are ahead of the arrival, 0 if no difference was observed
	Estimated bool          // the arrival of the next record was not observed closely
}

// Waited returns the delay. If that is unknown, it returns an estimate that does not compare two clocks, or 0.
func (p *GroupLag) Waited() time.Duration {
	if delay := p.Delay(); delay >= 0 {
		return delay
	}
	if p.Backlog.Oldest.IsZero() || p.Backlog.Newest.IsZero() {
		return p.Trend.Still
	}
	return max(p.Trend.Still, p.Backlog.Newest.Sub(p.Backlog.Oldest))
}

// Waits reports whether a member could read a record behind the committed offset.
func (p *GroupLag) Waits() bool {
	return p.Lag > 0 && p.Next.State != NextNone && p.Next.State != NextBlocked
}

// LongestWait returns how long the oldest record that the group could read has waited.
func (g *Group) LongestWait() (longest time.Duration) {
	for i := range g.Partitions {
		if p := &g.Partitions[i]; p.Waits() && !p.GivenUp {
			longest = max(longest, p.Waited())
		}
	}
	return longest
}

// HasFinished reports whether the members of the group have read all records of a topic.
func (g *Group) HasFinished(topic string) bool {
	rows := g.Of(topic)
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(p GroupLag) bool { return p.Member == "" || p.Waits() })
}

// Rebalancing reports whether the assignment of the group is about to change.
func (g *Group) Rebalancing() bool {
	if len(g.Members) == 0 || g.State == "Stable" || g.State == "NotReady" {
		return false
	}

	// Kafka also calls a group Reconciling while a static member is away, because that member lacks the group's epoch.
	hasAwayMember := false
	for i := range g.Members {
		m := &g.Members[i]
		if !m.IsAway() && m.Epoch != g.AssignmentEpoch {
			return true
		}
		hasAwayMember = hasAwayMember || m.IsAway()
	}
	return !hasAwayMember || g.Epoch != g.AssignmentEpoch
}

// ByTopic yields the partitions of each topic.
func (g *Group) ByTopic(yield func([]GroupLag) bool) {
	for rest := g.Partitions; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Topic == rest[0].Topic {
			n++
		}
		if !yield(rest[:n]) {
			return
		}
		rest = rest[n:]
	}
}

// throwawayPrefixes begin the names that tools generate.
var throwawayPrefixes = []string{"console-consumer-", "perf-consumer-", "confluent_cli_consumer_"}

// IsThrowawayGroup reports whether the name of a group was generated for one process, so that no other one continues
// its work. It is called for each partition, which a regular expression would make too slow.
func IsThrowawayGroup(id string) bool {
	return slices.ContainsFunc(throwawayPrefixes, func(prefix string) bool { return strings.HasPrefix(id, prefix) }) || containsUUID(id)
}

func containsUUID(text string) bool {
	const length, dashes = 36, 4
	for ; len(text) >= length; text = text[1:] {
		hasDashes := text[8] == '-' && text[13] == '-' && text[18] == '-' && text[23] == '-'
		if hasDashes && strings.Count(text[:length], "-") == dashes && strings.Trim(text[:length], "0123456789abcdef-") == "" {
			return true
		}
	}
	return false
}

// VanishedGroup is a group that was deleted, or whose offsets have expired.
type VanishedGroup struct {
	ID      string
	Offsets Rewind
}

// Rewind describes committed offsets that went back or disappeared.
type Rewind struct {
	At         time.Time // when it was observed
	Partitions []OffsetChange
}

// MostOffsetChanges limits the partitions of a [Rewind].
const MostOffsetChanges = 500

// OffsetChange is the change of one committed offset.
type OffsetChange struct {
	TopicPartition
	TopicID  string
	From, To int64 // To is -1 if the offset has disappeared; From is -1 if only its deletion is known
	WasLeft  bool  // records had piled up without a member, and its group was deleted before its offsets were due to expire

	// MaybeSkipped counts the records from From on that the group has skipped if it began again at the latest offset.
	MaybeSkipped int64
	IsSkipKnown  bool
	// IsOverwritten reports that the next commit reached From again, and came from no member. A running consumer ignores a reset.
	IsOverwritten bool
}

// MostVanished limits [Snapshot.Vanished].
const MostVanished = 200

// Kafka stores a reset like any commit, and accepts both from a client that is no member. Three things tell them apart. Only a consumer
// commits the leader epoch of its last record (KIP-320), although Flink and some libraries leave it out. Only a reset goes back. And
// only a consumer keeps advancing, so a change without other evidence is a jump until further ones follow it.

// OffsetMove is a change of a committed offset, with the evidence about its author.
type OffsetMove struct {
	Step        int64
	HasEpoch    bool
	HasMembers  bool // the group had members at about that time
	IsOwnReset  bool // kdrill has made it
	IsAfterStop bool // the partition's commit was overdue
	IsExpected  bool // the next commit of a running job is due, or the group is [Group.IsStandalone] and its last move was no jump
}

// MoveStreak counts the latest forward moves of a partition that had no member, up to [ProvingMoves].
type MoveStreak int8

// ProvingMoves is the number of moves that prove a consumer. A person may well reset a group twice.
const ProvingMoves = 3

// Add counts a move, and reports whether it is a jump: a move without evidence of a consumer.
func (n *MoveStreak) Add(m OffsetMove) (isJump bool) {
	switch {
	case m.HasMembers:
		*n = 0
		return false
	case m.HasEpoch:
		*n = min(*n+1, ProvingMoves)
		return false
	case m.IsOwnReset, m.Step < 0:
		*n = 0
		return true
	case m.IsAfterStop:
		*n = 1
		return true
	}

	*n = min(*n+1, ProvingMoves)
	return !m.IsExpected && *n < ProvingMoves
}

// Trend describes how a group's lag has changed over half a minute or more. Consumers commit every few seconds, and
// between two commits any lag grows. So the trend uses the lowest lag, which is the one just after a commit.
type Trend struct {
	Over   time.Duration `json:"over"`   // observed period, 0 while it is too short
	Least  int64         `json:"least"`  // lowest recent lag
	Change float64       `json:"change"` // change of the lowest lag, in records per second
	Still  time.Duration `json:"still"`  // time without a commit although there were unread records

	Held    time.Duration `json:"-"` // the part of Still in which a member could have read the partition
	Longest time.Duration `json:"-"` // the longest recent Held that ended with an ordinary commit
	Span    time.Duration `json:"-"` // from the first to the last observed commit
	Blocked bool          `json:"-"` // an open transaction hides the next record
	Missed  int64         `json:"-"` // see [GroupLag.Missed]; 0 if it is unknown

	// CommitWait is how long records waited for the last commit, if the group commits rarely. Otherwise it is 0.
	CommitWait time.Duration `json:"-"`
	// Turn is by how much the change at the beginning of the period was greater than Change.
	Turn float64 `json:"-"`

	Uncommitted bool `json:"-"` // records wait in a partition in which the group has never committed
	// IsCommitUndated reports that [Rhythm.IsUndated] holds for a partition of a group.
	IsCommitUndated bool `json:"-"`
}

// TrendOver is the minimum period of a trend, and the longest time that a healthy consumer may take between commits.
const TrendOver = 30 * time.Second

// Plus returns the trend of both together. A slow consumer reads one partition after the other, so it counts as active
// if it commits in any partition with unread records.
func (t Trend) Plus(other Trend) Trend {
	still := max(t.Still, other.Still)
	if t.Least > 0 && other.Least > 0 {
		still = min(t.Still, other.Still)
	}
	return Trend{
		Over: min(t.Over, other.Over), Least: t.Least + other.Least, Change: t.Change + other.Change, Still: still,
		Held: max(t.Held, other.Held), Longest: max(t.Longest, other.Longest), Span: max(t.Span, other.Span),
		Missed:  t.Missed + other.Missed,
		Blocked: t.Blocked || other.Blocked, CommitWait: max(t.CommitWait, other.CommitWait), Turn: t.Turn + other.Turn,
	}
}

// Done returns the time that a group needs to read the remaining records. It returns 0 if there are none, or if the
// group never catches up.
func (t Trend) Done() time.Duration {
	if t.Change >= 0 {
		return 0
	}
	return time.Duration(float64(t.Least) / -t.Change * float64(time.Second))
}
