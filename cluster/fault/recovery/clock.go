package recovery

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// Clock times the recovery of a cluster from one fault.
type Clock struct {
	Fault   admin.Event   `json:"fault"`
	Then    cluster.Verb  `json:"then,omitempty"`    // the order that has replaced the fault
	Broker  int32         `json:"broker"`            // -1 for a node that is no broker
	Session time.Duration `json:"session,omitempty"` // how long the cluster waits for a silent broker, 0 unknown
	Times
	Progress
	// Blocked says why the cluster cannot recover by itself, empty if it can.
	Blocked string `json:"hindrance,omitempty"`
	// LastCopies is the number of offline partitions for which only this node has all records.
	LastCopies int `json:"alone,omitempty"`
	// Losses has the records that the fault has cost, by partition.
	Losses map[string]admin.LostRecords `json:"losses,omitempty"`
	Idleness
	Interruptions
	Consumer
	// OverAt is when the cluster had recovered or the fault was replaced, zero until then.
	OverAt time.Time `json:"over_at,omitzero"`
	// GapUntil is the end of the latest gap in the recording during the fault, or zero.
	GapUntil time.Time `json:"gap_until,omitzero"`
	// Answer is the cost of the whole command, which may have hit further nodes.
	Answer outage.Answer `json:"answer,omitzero"`
	// IsReplaced is true if another fault of the same target has ended this one at OverAt, before its recovery. EndedBy is its id.
	IsReplaced bool   `json:"replaced,omitempty"`
	EndedBy    string `json:"ended_by,omitempty"`
	// Abandoned says why nothing has measured the recovery to its end. OverAt is then the end of the measurement.
	Abandoned string `json:"abandoned,omitempty"`
	// Earlier has the ids of the faults for applications that this one has continued.
	Earlier []string `json:"earlier,omitempty"`

	successor *Clock               // of the fault that has replaced it
	deposed   map[string]time.Time // when the node lost the lead of each partition
	lostBy    map[string]*Clock    // the faults of later leaders that have lost records, by partition
	before    before
	gaps      leaderGaps
	halted    time.Duration // the process was paused
	synced    time.Duration // a snapshot first showed the node in sync in all partitions

	hasOtherFault  bool      // that takes the node out of the cluster
	isStarting     bool      // the broker may be in sync, but clients cannot use it yet
	isFinal        bool      // another process has measured the answer
	wellSince      time.Time // see [Clock.missed]
	recoveredSince time.Time // see [Clock.due]
}

// IDs returns the id of the fault, and of those that have continued it.
func (c *Clock) IDs() []string { return append(slices.Clip(c.Earlier), c.Fault.Fault) }

func (c *Clock) isSame(other Clock) bool {
	return c.Fault.HasSameTarget(other.Fault) && c.Fault.At.Equal(other.Fault.At)
}

// Idleness reports that a paused follower has all records, so that nothing waits for it. WasIdle stays true.
type Idleness struct {
	IsIdle  bool `json:"idle,omitempty"`
	WasIdle bool `json:"was_idle,omitempty"`
}

// Times are the steps of a recovery, each with the time since the fault. 0 means not yet.
type Times struct {
	Exited     time.Duration `json:"exited,omitempty"`     // the process exited
	Started    time.Duration `json:"started,omitempty"`    // a new process started; 0 again if it exits
	Resumed    time.Duration `json:"resumed,omitempty"`    // the node was resumed or healed
	Detected   time.Duration `json:"detected,omitempty"`   // the cluster noticed: the session ended or leaders began to move
	Gone       time.Duration `json:"gone,omitempty"`       // the broker is no longer registered
	Controller time.Duration `json:"controller,omitempty"` // there is a new controller, if it had to move
	Led        time.Duration `json:"led,omitempty"`        // all partitions have a leader again
	Outage     time.Duration `json:"outage,omitempty"`     // the longest time that a partition had no leader
	Quorum     time.Duration `json:"quorum,omitempty"`     // the quorum has a new leader, if it had to elect one
	Returned   time.Duration `json:"returned,omitempty"`   // the node is a member again
	InSync     time.Duration `json:"in_sync,omitempty"`    // the node has caught up in all partitions

	// Shorter is the longest outage of the partitions that had a leader much sooner than the others, see Progress.Sooner.
	Shorter time.Duration `json:"shorter_outage,omitempty"`

	// Unnoticed is true if a paused node resumed before the cluster gave it up: there was no failover.
	Unnoticed bool `json:"unnoticed,omitempty"`
	// Heard is true if Detected is when the brokers heard of it. The controllers may have known earlier.
	Heard bool `json:"heard,omitempty"`
	// Unseen is true if nothing observed the cluster from before the fault until it was detected. Events are then the only source for the
	// partitions that the node led.
	Unseen bool `json:"unseen,omitempty"`
	// Late is true if the cluster had already given up the node when the fault was recorded, so that the time of the failure is unknown.
	Late bool `json:"late,omitempty"`
	// WasAway is true if an earlier fault had already taken the node out of the cluster, so that there was nothing to detect.
	WasAway bool `json:"was_away,omitempty"`
}

// Progress has the numbers of partitions that are affected and that have recovered. See [Clock.countLeaders].
type Progress struct {
	ToLead         int  `json:"to_lead,omitempty"`         // partitions that lost their leader
	Internal       int  `json:"internal,omitempty"`        // partitions of these in internal topics
	LedAgain       int  `json:"led_again,omitempty"`       // partitions of these with a new leader
	Sooner         int  `json:"sooner,omitempty"`          // partitions of these whose outage was much shorter than the longest one
	ToSync         int  `json:"to_sync,omitempty"`         // partitions with a replica on the node
	Synced         int  `json:"synced,omitempty"`          // partitions of these with the node in their ISR
	MoveController bool `json:"move_controller,omitempty"` // the node was the controller
	LedQuorum      bool `json:"presided,omitempty"`        // the node led the quorum that keeps the metadata
}

// before is the state of the node before the fault.
type before struct {
	address     string
	epoch       int64                         // of the broker's registration, 0 unknown
	member      map[admin.TopicPartition]bool // partitions with the node in their ISR, nil if unknown
	isrs        map[admin.TopicPartition]int  // sizes of the ISRs of its partitions
	comparisons admin.ReplicaComparisons
}

// newClock starts a clock. s is the last snapshot before the fault, nil if there is none.
func newClock(e admin.Event, s *admin.Snapshot, node cluster.NodeStatus) *Clock {
	c := &Clock{Fault: e, Broker: e.Broker(), Session: node.Session}
	c.before = before{address: node.Address}
	if e.New == string(cluster.Reset) {
		c.Resumed = atOnce // it needs no healing
	}
	c.Group, c.Late = node.Group, unordered(e)
	switch {
	case c.needsNoRecovery():
		return c
	case s == nil:
		c.Unseen = true
		return c
	case c.Group != "":
		c.findMember(s)
		return c
	}
	c.IsIdle = c.PausesFollower() // until a snapshot shows a write
	c.MoveController = c.Broker >= 0 && s.Controller == c.Broker && !c.IsOfFollower()
	if m := c.voter(s); m != nil {
		c.LedQuorum = m.Leads() && c.course() < fault.Isolated // otherwise no election is expected
	}
	if b, ok := s.Broker(c.Broker); ok {
		c.before.epoch = b.Epoch
		c.before.comparisons = s.Comparisons
		c.hasOtherFault = !b.Serves()
		c.Late = c.Late || c.Marked() && !b.Registered
	}
	c.before.member, c.before.isrs = map[admin.TopicPartition]bool{}, map[admin.TopicPartition]int{}
	for at, p := range s.Replicas(c.Broker) {
		if p.Leader == c.Broker && !c.IsOfFollower() {
			c.noteLeader(at)
		}
		c.ToSync++
		c.before.isrs[at] = len(p.ISR)
		if slices.Contains(p.ISR, c.Broker) {
			c.before.member[at] = true
		}
	}
	return c
}

// Marked reports whether kdrill did not cause the fault. The state of the process may then be unknown.
func (c *Clock) Marked() bool { return c.Fault.New == string(cluster.Mark) }

// Open reports whether the cluster has not recovered yet.
func (c *Clock) Open() bool { return c.OverAt.IsZero() }

// expectsChange reports whether the cluster will soon notice that the node is gone, or that it is back.
func (c *Clock) expectsChange() bool {
	back := c.Returned == 0 && (c.Started > c.Exited || c.Resumed > 0)
	gone := c.Gone == 0 && c.Returned == 0 && !c.Unnoticed // a leader may have moved for another reason
	if c.Broker < 0 {
		gone = c.LedQuorum && c.Quorum == 0
	}
	return c.Open() && (gone || back) && !c.needsNoRecovery() && !c.isStuckFollower()
}

// mayDropPeer reports whether a cut that names a controller first can still make a broker leave. s may be nil.
func (c *Clock) mayDropPeer(s *admin.Snapshot) bool {
	if s == nil || c.Broker >= 0 || c.Resumed > 0 || !c.Open() {
		return false
	}
	peers := c.Cause().Peers
	return slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return b.Registered && slices.Contains(peers, admin.NodeName(b.ID)) })
}

// Left returns the longest time until the session of the missing broker ends, 0 if it has ended or is unknown.
func (c *Clock) Left(now time.Time) time.Duration {
	hasSession := (c.Broker >= 0 || c.Group != "") && c.course() != fault.Controlled && c.course() != fault.KeepsMembership
	if c.Phase() != Unnoticed || !hasSession || c.Blocked != "" {
		return 0
	}
	return max(0, c.Session-now.Sub(c.Fault.At))
}

// first sets a time that is not set yet, or is later.
func first(at *time.Duration, since time.Duration) {
	if *at == 0 || since < *at {
		*at = since
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// timeOf returns the time from the fault to an event. If the event has no time of its own, it returns when it was seen.
func (c *Clock) timeOf(at time.Time, seen time.Duration) time.Duration {
	if at.After(c.Fault.At) {
		return min(at.Sub(c.Fault.At), seen)
	}
	return seen
}

// replaced reports whether a registered broker must be a new process, because the session of the old one has ended. This detects a broker that
// returned while nothing observed the cluster. The time alone does not prove it, since no session ends without a quorum.
func (c *Clock) replaced(b *admin.Broker, since time.Duration) bool {
	restarted := c.Started > c.Exited && c.Exited > 0
	return restarted && b.Error == "" && c.Session > 0 && since > c.Exited+c.Session+certain
}

func (c *Clock) fault() fault.Kind { return fault.Of(cluster.Verb(c.Fault.New)) }

func (c *Clock) course() fault.Course {
	if c.IsOfFollower() {
		return fault.KeepsMembership
	}
	return fault.CourseOf(c.fault(), fault.ExtentOf(c.Fault))
}

// mayEndSession reports whether the end of the node's session would be an effect of this fault.
func (c *Clock) mayEndSession() bool {
	return c.course() != fault.KeepsMembership || (!c.IsOfFollower() && !c.hasOtherFault)
}
