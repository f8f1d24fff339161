package admin

import (
	"slices"
	"time"

	"kdrill/internal/human"
)

// The types of this file describe the recent past according to Kafka's own logs. Package lookback reads it. Values are immutable.

// The extent of that past.
const (
	PastWindow = 15 * time.Minute
	// PastAtMost applies to a group with few commits in the window, such as an hourly job.
	PastAtMost = 3 * time.Hour
	// PastKept is the age until which a comparison describes the present.
	PastKept = 6 * time.Minute
	// HandoverWithin is the greatest distance between the start of a successor and the end of the group before it.
	HandoverWithin = 10 * time.Minute
)

// Rates compares records per second before a change and in the last minute. An unknown rate is -1.
type Rates struct {
	Before float64 `json:"before"`
	Now    float64 `json:"now"`
	// Direction is 1 if the rate has clearly risen, -1 if it has clearly fallen, and otherwise 0.
	Direction int `json:"direction"`
}

// Comparison has the traffic of the partitions that have changed, or else of all.
type Comparison struct {
	At        time.Time `json:"at"`                  // when the logs were read
	ChangedAt time.Time `json:"changed_at,omitzero"` // zero without a change
	Writes    Rates     `json:"writes"`
	// Contrast names what separates these partitions from the others, such as "in clicks/4 only".
	Contrast string `json:"contrast,omitempty"`
	// IsPartial reports that the rates leave out some partitions.
	IsPartial  bool      `json:"-"`
	WritesFrom time.Time `json:"writes_from,omitzero"` // zero if the writes are unknown
	Unknown    []string  `json:"unknown,omitempty"`    // what could not be read, with the reason
}

// TopicPast is the recent past of a topic.
type TopicPast struct {
	Topic string `json:"-"`
	Comparison
	Rates []RatePoint `json:"-"`
}

// RatePoint has the records per second from a time on.
type RatePoint struct {
	At        time.Time
	PerSecond float64
}

// GroupPast is the recent past of a group.
type GroupPast struct {
	Comparison
	Reads Rates `json:"reads"`
	// Diverges reports that the partitions with a backlog keep getting more records than the group reads there.
	Diverges bool `json:"-"`
	// CatchesUp reports that the group has read more there than was written, in the last half minute.
	CatchesUp bool  `json:"-"`
	Lag       int64 `json:"-"` // when the logs were read
	// Busiest is the partition with a backlog that gets several times the records of the others, or "".
	Busiest string `json:"-"`

	CommitsFrom time.Time     `json:"commits_from,omitzero"` // zero if commits and members are unknown
	LastCommit  time.Time     `json:"last_commit,omitzero"`  // that has changed an offset
	CommitEvery time.Duration `json:"-"`                     // while it works; 0 unknown
	Period      time.Duration `json:"-"`                     // of a group that mostly pauses, otherwise 0
	// IsCutShort reports that less of the commits could be read than the window has. [Comparison.Unknown] has the reason.
	IsCutShort bool `json:"-"`
	// MayHaveJumped reports that the reads are unknown, because its commits may have passed over deleted records.
	MayHaveJumped bool `json:"-"`
	// AbortedCommits counts the transactions with its offsets that were aborted after its last commit.
	AbortedCommits int `json:"-"`
	// InterruptedAt is the last steady commit if only brief progress has followed it, otherwise zero.
	InterruptedAt time.Time `json:"-"`
	// FirstWrite and FirstEntry are the oldest records of its topics and of its log. They are zero unless the search began before them.
	FirstWrite time.Time `json:"-"`
	FirstEntry time.Time `json:"-"`
	// BeganAt is when its first member ever joined. It is zero if the log does not reach back so far.
	BeganAt time.Time `json:"-"`

	Rebalances    int       `json:"rebalances,omitempty"`
	LastRebalance Rebalance `json:"-"`
	// Restarts counts the static members that have returned within their session. That is no rebalance.
	Restarts    int       `json:"restarts,omitempty"`
	LastRestart Rebalance `json:"-"`
	// SessionTimeouts has those that static members with the classic protocol have chosen, by instance id.
	SessionTimeouts map[string]time.Duration `json:"-"`
	// LastEntry is the newest commit or change of the members in its log, or zero.
	LastEntry time.Time `json:"-"`
	// EndsWithOwnReset reports that the user's kdrill has written that entry.
	EndsWithOwnReset bool `json:"-"`
	// Lost has the offsets that have expired or were deleted.
	Lost Rewind `json:"-"`
	// MembersBefore is the number of members before the change, 0 if it is unknown.
	MembersBefore int        `json:"-"`
	Lags          []LagPoint `json:"-"`
}

// CommitsReach returns the length of the history of commits. The time before the first one does not count: the cluster may be new.
func (p *GroupPast) CommitsReach() time.Duration {
	return min(p.At.Sub(p.CommitsFrom), p.At.Sub(p.FirstEntry))
}

// CurrentPast returns the past of a group unless it is outdated, or nil.
func (g *Group) CurrentPast() *GroupPast {
	if p := g.History.Past; p != nil && g.At.Sub(p.At) <= PastKept {
		return p
	}
	return nil
}

// HasLog reports whether the recent commits of a group were read from Kafka's log.
func (g *Group) HasLog() bool { return g.History.Past != nil && !g.History.Past.CommitsFrom.IsZero() }

// PastOf returns the past of a topic, or nil if it was not read.
func (s *Snapshot) PastOf(topic string) *TopicPast {
	if i := slices.IndexFunc(s.TopicPasts, func(p TopicPast) bool { return p.Topic == topic }); i >= 0 {
		return &s.TopicPasts[i]
	}
	return nil
}

func (r Rates) String() string {
	switch {
	case r.Now < 0:
		return "unknown"
	case r.Before < 0:
		return human.Rate(r.Now)
	case r.Direction != 0:
		return human.Rate(r.Before) + " -> " + human.Rate(r.Now)
	}
	return human.Rate(r.Now) + ", about as before"
}
