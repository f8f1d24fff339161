package failure

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
)

// State is an abnormal state of a subject. Its value is stored.
type State string

// The states of a node. The subject has its name.
const (
	Dead        State = "dead"
	Paused      State = "paused"
	CutOff      State = "cut_off"
	Slow        State = "slow"
	DiskFull    State = "disk_full"
	NotFetching State = "not_fetching" // as a follower
	Faulty      State = "faulty"       // in an unknown way, after a mark or a symptom
	// Unregistered means that the session of the node has expired: in the cluster, or for a consumer in its group.
	Unregistered State = "unregistered"
	// CatchingUp lasts from the restart, resumption or healing of a node until all its replicas are in sync. Its length may be zero.
	CatchingUp State = "catching_up"
	// NothingToFetch accompanies NotFetching while the follower has all records, so that no write waits for it.
	NothingToFetch State = "nothing_to_fetch"
	// LeadsNothing is the absence of a broker as the leader epochs in the logs of partitions show it.
	LeadsNothing State = "leads_nothing"
)

// The states of partitions. A partition has at most one [admin.Condition] at a time.
const (
	Offline        = State(admin.Leaderless)       // no replica can be elected
	StaleLeader    = State(admin.StaleLeader)      // the cluster has dropped the leader, which may still accept writes
	TooFewInSync   = State(admin.TooFewInSync)     // below min ISR
	AwaitsElection = State(admin.AwaitsElection)   // the leader is dead, and its session has not expired
	UnawareLeader  = State(admin.UnawareLeader)    // the new leader has not heard of its election
	AwaitsFollower = State(admin.AwaitsFollower)   // a replica in the ISR does not fetch
	Unknown        = State(admin.ConditionUnknown) // kdrill cannot tell
	// NoRecords means that steady writes have ceased. The partition may work, while its producer still waits for a former leader.
	NoRecords State = "no_records"
	// NewLeader is the moment at which partitions have got another leader while they waited for a follower. Nodes has that leader.
	NewLeader State = "new_leader"
)

// The states of the quorum: the ZooKeeper nodes, or the KRaft controllers.
const (
	NoQuorum State = "no_quorum"
	Electing State = "electing"
)

// The states of a group. The subject has its name, and the affected partitions.
const (
	NoCommit State = "no_commit" // its Nodes has the group coordinator if that has failed
	NoReader State = "no_reader" // its Nodes has the member that has failed
	// NoCoordinator means that the partition with the group's offsets has no leader. The subject has only that partition.
	NoCoordinator State = "no_coordinator"
)

// The states of a client that kdrill measures. The subject has its name, and the partition if that is known.
const (
	CannotWrite State = "cannot_write"
	CannotRead  State = "cannot_read"
)

// NotWatching is the state of kdrill itself while it has no readings. Other spans may be missing in that time. The span before the
// first reading has a zero From, which here means "since ever".
const NotWatching State = "not_watching"

// Sets of states, for [Spans.In].
var (
	// Harmed has the states that a fault itself gives its node.
	Harmed = []State{Dead, Paused, CutOff, Slow, DiskFull, NotFetching, Faulty}
	// Failing has the states that count as an outage, the worst first: a writer with acks=all cannot rely on the partition.
	Failing = []State{Offline, StaleLeader, TooFewInSync, AwaitsElection, UnawareLeader, AwaitsFollower}
	// Conditions has the states of a partition that is not known to work.
	Conditions = append(slices.Clip(Failing), Unknown)
	// Waiting has the states of clients.
	Waiting = []State{CannotWrite, CannotRead}
)

// Fails reports whether a partition in the state takes no writes with acks=all.
func (s State) Fails() bool { return slices.Contains(Failing, s) }

// LacksLeader reports whether no broker serves a partition in the state.
func (s State) LacksLeader() bool { return s.Fails() && admin.Condition(s).StopsReads() }

// Subject is what a span is about. The quorum and kdrill have the zero value.
type Subject struct {
	Name       string                 `json:"name,omitempty"`  // of a node, a group, a client, or a partition without records
	Scope      string                 `json:"scope,omitempty"` // the part of a node, as in [admin.Event.Scope], or the member of a group
	Partitions []admin.TopicPartition `json:"-"`               // all of them have the same From and To
}

// Span is a time in which a subject was not in its normal state.
type Span struct {
	Subject
	State State `json:"state"`
	From  Time  `json:"from"`
	To    Time  `json:"to,omitzero"` // zero while it is open

	// Nodes are those that the subject lacks or waits for, as far as its source knows.
	Nodes []string `json:"nodes,omitempty"`
	// Cause is the key of a [Target], or empty. Sources leave it empty.
	Cause string `json:"cause,omitempty"`

	// IsTransient reports that partitions are in a step of an ordinary failover or rebalance, which ends by itself.
	IsTransient bool `json:"transient,omitempty"`
	// IsSuspect reports that the unknown state of partitions is probably an outage, for example because a link is cut.
	IsSuspect bool `json:"suspect,omitempty"`
	// HasOneReplica reports that the partition with the offsets of a group cannot fail over.
	HasOneReplica bool `json:"one_replica,omitempty"`
	// Wait has the steps and the explanation of a client's wait.
	Wait *waits.Wait `json:"wait,omitempty"`
}

// IsOpen reports whether the span has not ended.
func (s *Span) IsOpen() bool { return s.To.IsZero() }

// Begin returns the moment at which the span began.
func (s *Span) Begin() time.Time { return s.From.Moment() }

// End returns the moment at which the span ended, or asOf while it is open.
func (s *Span) End(asOf time.Time) time.Time {
	if s.IsOpen() {
		return Later(asOf, s.Begin())
	}
	return s.To.Moment()
}

// Length returns how long the span has lasted. An open one counts until asOf.
func (s *Span) Length(asOf time.Time) Length {
	if s.IsOpen() {
		return s.From.Until(At(s.End(asOf)))
	}
	return s.From.Until(s.To)
}

// Overlaps reports whether the span shares a time with a period. A zero to means no limit.
func (s *Span) Overlaps(from, to time.Time) bool {
	return (s.IsOpen() || s.To.Moment().After(from)) && (to.IsZero() || s.Begin().Before(to))
}

// Overlap returns for how long two spans lasted together. It is negative if they did not.
func (s *Span) Overlap(other *Span, asOf time.Time) time.Duration {
	begin := Later(s.Begin(), other.Begin())
	return min(s.End(asOf).Sub(begin), other.End(asOf).Sub(begin))
}
