package admin

import (
	"slices"
	"time"

	"kdrill/admin/values/logs"
)

// BrokerHistory is what an observer remembers about a broker. Snapshots share its lists.
type BrokerHistory struct {
	FailingSince time.Time // the first of the requests that have failed in a row, zero if the last one was answered
	HasTimedOut  bool      // its last failure was a missed deadline
	AnswersSince time.Time // the first of the requests that were answered in a row

	AcceptsConnections bool      // at its last failure, it was silent on an established connection
	WritesStoppedAt    time.Time // the end of steady writes, according to its followers; only read while it is silent, otherwise zero

	Drops []Drop // of the last [DropsKept], oldest first
	Late  []Late // of the last [LateKept], oldest first

	// The lowest and the median time of its latest responses. Both are 0 until there are enough of them.
	FastestResponse, MedianResponse time.Duration

	Disk []DiskUsage // oldest first, with growing distances towards the past
}

// The extent of a [BrokerHistory].
const (
	DropsKept = 10 * time.Minute
	LateKept  = 90 * time.Second
)

// Drop is one occasion on which a broker left the ISR of any number of partitions.
type Drop struct {
	At           time.Time
	Leaders      []int32 // of these partitions
	Rejoined     bool    // it has returned to an ISR since
	Unregistered bool    // it also left the cluster, as in a restart
	StoppedWrite bool    // a partition fell below min.insync.replicas
	IsOrdered    bool    // an [OrderedFault] explains it
}

// DroppedAt returns when a replica has left its ISR. It returns zero if the replica is in sync, or if the time is unknown.
func (s *Snapshot) DroppedAt(at TopicPartition, broker int32) time.Time {
	p, exists := s.Partition(at)
	if !exists || !p.Lacks(broker) {
		return time.Time{}
	}
	if drops := MustBroker(s, broker).History.Drops; len(drops) > 0 && drops[len(drops)-1].At.After(p.ChangedAt) {
		return drops[len(drops)-1].At // KRaft stores no time with a change
	}
	return p.ChangedAt
}

// OrderedFault is a fault that the user has caused with kdrill, until the cluster has recovered from it.
type OrderedFault struct {
	Broker   int32     // -1 for a ZooKeeper node or a controller, whose fault can affect every broker
	From, To time.Time // To is zero while it lasts

	Pauses []Missing                   // the followers that it keeps from fetching
	Losses map[string]logs.LostRecords // by partition
}

// Explains reports whether a broker has left an ISR during the fault, and was either its target or a follower of that.
func (f OrderedFault) Explains(broker int32, d Drop) bool {
	const seenWithin = 2 * time.Second // by an observer that polls
	isDuring := !d.At.Before(f.From) && (f.To.IsZero() || d.At.Before(f.To.Add(seenWithin)))
	return isDuring && (f.Broker < 0 || f.Broker == broker || slices.Contains(d.Leaders, f.Broker))
}

// Late is an occasion on which a follower in the ISR lacked a record that its leader had had for [LateAfter].
type Late struct {
	At     time.Time
	Leader int32
}

// LateAfter is the delay from which a follower counts as late. Each write with acks=all waits as long.
const LateAfter = 200 * time.Millisecond

// DiskUsage is a broker's [Volume] at one time.
type DiskUsage struct {
	At time.Time
	Volume
}

// AwaitsFirstResponse reports whether an observer has just started, and has not heard from every broker yet.
func (s *Snapshot) AwaitsFirstResponse() bool {
	const firstRound = 10 * time.Second
	return !s.Observed.IsZero() && s.At.Sub(s.Observed) < firstRound && s.HasUnaskedBroker()
}

// HasUnaskedBroker reports whether a member of the cluster has neither answered nor failed to answer.
func (s *Snapshot) HasUnaskedBroker() bool {
	return slices.ContainsFunc(s.Brokers, func(b Broker) bool { return b.Registered && b.Error == "" && b.Answered.IsZero() })
}
