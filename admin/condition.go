package admin

import (
	"slices"
	"time"

	"kdrill/internal/human"
)

// Condition says whether a partition accepts writes with acks=all, or why not.
type Condition string

// The conditions of a partition.
const (
	Leaderless       Condition = "no_leader"
	StaleLeader      Condition = "stale_leader"       // only a broker that the cluster has given up still acts as its leader
	TooFewInSync     Condition = "too_few_in_sync"    // the leader refuses writes with acks=all
	AwaitsElection   Condition = "waits_for_election" // its leader has failed, and a replica in sync will take over
	UnawareLeader    Condition = "unaware_leader"     // its leader has not learnt of the election
	AwaitsFollower   Condition = "waits_for_follower" // a dead or unreachable follower is still in the ISR
	ConditionUnknown Condition = "unknown"
	Works            Condition = "works"
)

// Conditions lists the conditions, the worst first.
var Conditions = []Condition{Leaderless, StaleLeader, TooFewInSync, AwaitsElection, UnawareLeader, AwaitsFollower, ConditionUnknown, Works}

// conditionWords has the words for each condition: after a subject, and as a label.
var conditionWords = map[Condition]struct{ ofOne, ofSeveral, label string }{
	Leaderless:       {"offline", "offline", "offline"},
	StaleLeader:      {"has a cut-off leader", "have a cut-off leader", "cut-off leader"},
	TooFewInSync:     {"refuses writes", "refuse writes", "below min ISR"},
	AwaitsElection:   {"waits for a new leader", "wait for a new leader", "awaits leader"},
	UnawareLeader:    {"has a leader that does not lead", "have a leader that does not lead", "awaits leader"},
	AwaitsFollower:   {"waits for a follower's ack", "wait for a follower's ack", "awaits follower"},
	ConditionUnknown: {"unknown", "unknown", "unknown"},
	Works:            {"works", "work", "works"},
}

// Label returns the term for a cell or a legend.
func (c Condition) Label() string { return conditionWords[c].label }

// Words returns the words that follow a number of partitions, such as "refuse writes".
func (c Condition) Words(partitions int) string {
	if partitions == 1 {
		return conditionWords[c].ofOne
	}
	return conditionWords[c].ofSeveral
}

// Predicate is [Condition.Words] where the state itself is meant, and not its effect.
func (c Condition) Predicate(partitions int) string {
	if c == TooFewInSync {
		return c.Label()
	}
	return c.Words(partitions)
}

// Count returns "3 partitions refuse writes".
func (c Condition) Count(partitions int) string {
	return human.Counted(partitions, "partition") + " " + c.Words(partitions)
}

// Fails reports whether writes with acks=all are known to fail or to wait.
func (c Condition) Fails() bool { return c != Works && c != ConditionUnknown }

// StopsReads reports whether consumers find no leader to read from.
func (c Condition) StopsReads() bool { return c.Fails() && c != TooFewInSync && c != AwaitsFollower }

// Rank is lower for a worse condition.
func (c Condition) Rank() int { return slices.Index(Conditions, c) }

// Polled is the longest time until kdrill notices a new leader or ISR on a cluster that it did not start.
const Polled = 2 * time.Second
