// Package statement has what kdrill can say about a fault, as values, and the only words for them.
//
// The function Conclude in cluster/fault/recovery turns the evidence into statements. Screens, commands and reports select some of them,
// and choose among the forms in the catalogue: [Statement.Long], [Statement.Short] and [Statement.Label]. They decide nothing else.
//
// For example, a topic has six partitions with three replicas each, and min ISR 2:
//
//	 0 s  broker-2 is killed
//	 2 s  the controller has noticed it, and all partitions work again
//	10 s  broker-3 is killed, which leaves one replica in sync
//
// At 15 s, each fault has an [Answer] and a course:
//
//	broker-2 killed  Main     NoWrites, 6 of 6 partitions, 2 s   writes stopped for 2.0 s on all 6 partitions
//	                 Reasons  LostLeader, 2 partitions           2 partitions lost their leader
//	                          AwaitedFollower, 4 partitions      4 waited for a follower's ack
//	                 Course   Detected, 2 s                      failure detected after 2.0 s
//	broker-3 killed  Main     NoWrites, 6 of 6, 5 s and open     writes stopped for 5.0 s so far on all 6 partitions
//	                 Reasons  InState, TooFewInSync              below min ISR
//	                 Course   Detected, 2 s                      failure detected after 2.0 s
//
// The present is one more statement: Failing, 6 partitions, TooFewInSync. The header shows that one, and the Overview all of them.
// A tail gets the second answer for its own partition, with that as the subject: "writes stopped for 5.0 s so far on orders/0".
//
// Had broker-3 died at 1 s, the first outage would have ended there, with the reason Prolonged. The second answer would go on with the
// note Continued, which has the length of both.
package statement

import (
	"slices"
	"time"

	"kdrill/admin"
)

// Statement is one fact. Its zero value says nothing.
type Statement struct {
	Condition Condition
	Subject   Subject
	Duration  Duration
	Cause     Cause

	Loss     admin.LostRecords // of Lost and Truncated
	Replicas Replicas          // of the statements about an ISR
}

// IsZero reports whether the statement says nothing.
func (s Statement) IsZero() bool { return s.Condition == Nothing }

// IsOfReads reports whether a client's wait is for reads.
func (s Statement) IsOfReads() bool {
	return s.Condition == CannotRead || s.Condition == CannotReadSome
}

// IsOfClient reports whether the statement has the wait of a client.
func (s Statement) IsOfClient() bool {
	return s.Condition == CouldNotWrite || s.Condition == CouldNotWriteTo || s.Condition == CouldNotRead
}

// IsCalm reports whether the statement is an answer without any harm or doubt.
func (s Statement) IsCalm() bool {
	return s.Condition == StayedWritable || s.Condition == NoOutage || s.Condition == BrokersUnaffected
}

// IsDoubt reports whether the statement limits an answer, or is about partitions that it does not count.
func (s Statement) IsDoubt() bool {
	return slices.Contains([]Condition{
		Unjudged, FailingAlready, FailedOtherwise, InternalFailed, RecordingHasGap, MayHaveWaitedLonger, WeakLossUnknown,
		UncleanLossUnknown,
	}, s.Condition)
}

// Subject is what a statement is about: something with a name, or a number of partitions.
type Subject struct {
	Name  string // of a partition, a topic, a group or a client
	Count int    // of partitions
	Total int    // from which they are counted, 0 if that is left out
	// AreInternal reports that the partitions are those of internal topics.
	AreInternal bool
	// IsRepeated reports that the statement before has the same subject.
	IsRepeated bool
}

// Partitions returns a number of partitions as a subject.
func Partitions(count int) Subject { return Subject{Count: count} }

// Named returns a single subject.
func Named(name string) Subject { return Subject{Name: name, Count: 1} }

// Duration is for how long a condition has held, or when it began.
type Duration struct {
	Length time.Duration
	Bound  Bound
	IsOpen bool // the condition still holds
	// Shortest is set if an upper limit is only that of the worst partition.
	Shortest time.Duration
	// Own is a second time, such as the part of a Continued outage that belongs to this fault, or 0.
	Own time.Duration
	// Default is Apache's value of a timeout.
	Default time.Duration
}

// Exactly returns a duration that has ended.
func Exactly(length time.Duration) Duration { return Duration{Length: length} }

// Bound says how the true duration relates to the stated one.
type Bound int

// The bounds.
const (
	Exact Bound = iota
	AtLeast
	AtMost
	Unknown
)

// Cause is why a condition holds.
type Cause struct {
	State admin.Condition // of the partitions
	Name  string          // of the node, partition or topic in which the cause lies
	Why   string          // a clause of the observer or the supervisor
}

// Replicas counts the replicas of a partition, or of a broker.
type Replicas struct{ InSync, Needed, All int }

// Severity is how much attention a statement deserves.
type Severity int

// The severities.
const (
	Neutral Severity = iota // a fact that needs no attention
	Good
	Risk
	Harm
)

// Severity returns the severity of the condition. An outage that lasts is worse than one that has ended.
func (s Statement) Severity() Severity {
	switch {
	case s.Duration.IsOpen && (s.IsOfClient() || slices.Contains([]Condition{NoWrites, StoodStill, LostQuorum}, s.Condition)):
		return Harm
	case catalogue[s.Condition].isOfState:
		return SeverityOf(s.Cause.State)
	}
	return catalogue[s.Condition].severity
}

// SeverityOf returns the severity of a partition's state.
func SeverityOf(state admin.Condition) Severity {
	switch state {
	case admin.Works:
		return Good
	case admin.ConditionUnknown:
		return Neutral
	case admin.AwaitsFollower, admin.AwaitsElection:
		return Risk
	}
	return Harm
}
