package admin

import (
	"slices"
	"time"
)

// Absence is a time in which a broker led nothing, and which kdrill did not observe. Package lookback reads it from the leader epochs of
// records. A crash, a stop and a move of all its leaders look alike there.
type Absence struct {
	Broker int32 `json:"broker"` // -1 if the evidence leaves several Suspects
	// Suspects are the two or three brokers of which one was absent.
	Suspects []int32 `json:"suspects,omitempty"`

	Began Beginning  `json:"began"`
	End   AbsenceEnd `json:"end,omitempty"`
	Ended Beginning  `json:"until,omitzero"` // for LedAgain and FailedAgain

	// LastFetch is its last request for the metadata log, or zero. A KRaft controller remembers it for five minutes.
	LastFetch time.Time `json:"last_fetch,omitzero"`
	// Ends are the leader epochs that ended with it, the earliest first. Unchanged counts the sampled partitions that kept theirs.
	Ends      []EpochEnd `json:"epoch_ends,omitempty"`
	Unchanged int        `json:"unchanged_partitions"`
	// HasBrokerTime reports that a broker's clock confirms Began. Otherwise only timestamps that producers have set date it.
	HasBrokerTime bool `json:"broker_time"`
	// Unknown says why the logs do not date it.
	Unknown string `json:"unknown,omitempty"`

	// AlsoOut has the other brokers that were out of sync when it began, and InTurnWith those that were absent just before or after it.
	AlsoOut    []int32 `json:"also_out,omitempty"`
	InTurnWith []int32 `json:"in_turn_with,omitempty"`
	// Failed has the partitions that it has stopped, the worst state first. For an absence that is over, today's replicas decide.
	Failed []FailedPartitions `json:"failed_partitions,omitempty"`
	// Pauses are the groups that stopped committing at its beginning, the longest pause first.
	Pauses []GroupPause `json:"paused_groups,omitempty"`
	// Unexamined has a clause for each part of its cost that is unknown.
	Unexamined []string `json:"unexamined,omitempty"`
}

// AbsenceEnd says what is known about the end of an [Absence].
type AbsenceEnd string

// The ends of absences.
const (
	StillDown    AbsenceEnd = ""
	LedAgain     AbsenceEnd = "led_again"
	FailedAgain  AbsenceEnd = "failed_again"  // it was back in between
	LeadsNothing AbsenceEnd = "leads_nothing" // it is back, but other brokers still lead its partitions
	EndUnknown   AbsenceEnd = "unknown"
)

// FailedPartitions are partitions in one failing state.
type FailedPartitions struct {
	Condition  Condition        `json:"state"`
	Partitions []TopicPartition `json:"partitions"`
}

// GroupPause is an unusually long time between two commits of a group.
type GroupPause struct {
	Group string    `json:"group"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
}

// EpochEnd is the place in a log at which one leader epoch follows another.
type EpochEnd struct {
	TopicPartition
	Replicas  []int32 `json:"replicas,omitempty"` // that it has now
	Epoch     int32   `json:"epoch"`
	NextEpoch int32   `json:"next_epoch"`
	// Last and First are the timestamps of the records on both sides. A producer may have set them long before the record was stored.
	Last  time.Time `json:"last_record"`
	First time.Time `json:"first_record"`
}

// Absences is the result of one look back.
type Absences struct {
	// From is the time from which most sampled partitions have records.
	From, To time.Time
	Sampled  int
	All      []Absence // the oldest first
	// Unexplained has the changes of leaders that fit neither an absence nor an election.
	Unexplained []Beginning
	// Unseen has a clause for each reason why absences may be missing.
	Unseen []string
}

// FailureOf returns what Kafka remembers of a broker that is still down, or nil.
func (s *Snapshot) FailureOf(broker int32) *Absence {
	if i := slices.IndexFunc(s.Failures, func(f Absence) bool { return f.Broker == broker }); i >= 0 {
		return &s.Failures[i]
	}
	return nil
}

// LeftUnseen reports whether a broker with replicas has left the cluster while nothing observed it.
func (s *Snapshot) LeftUnseen(b *Broker) bool {
	isGone := !b.Registered && s.Loads()[b.ID].Replicas > 0
	return isGone && (b.DownSince().IsZero() || b.IsGoneAtBound)
}

// DepartureOf returns when a broker has left the cluster. Its Latest is zero if only the first sight of the trouble bounds it.
func (s *Snapshot) DepartureOf(b *Broker) Beginning {
	since := b.DownSince()
	switch f := s.FailureOf(b.ID); {
	case f != nil:
		return f.Began
	case s.LeftUnseen(b):
		return BeganBefore(since)
	}
	return Beginning{Kind: Observed, Earliest: since, Latest: since}
}
