package admin

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin/values/logs"
)

// Kind is the type of an [Event], as shown in the timeline.
type Kind = string

// The kinds of events, with their subjects and the types of their details.
const (
	KindFault           Kind = "fault"         // node: [Faulted]
	KindExit            Kind = "exit"          // node: [Exited]
	KindController      Kind = "controller"    // "controller": [ControllerChanged]
	KindZooKeeperLeader Kind = "coordinator"   // "coordinators": [ControllerChanged]
	KindQuorum          Kind = "quorum"        // KRaft controller: [VoterChanged]
	KindLeader          Kind = "leader"        // topic/partition: [LeaderChanged]
	KindOffline         Kind = "offline"       // topic/partition: [LeaderChanged]
	KindISR             Kind = "isr"           // topic/partition: [ISRChanged]
	KindBelowMinISR     Kind = "below-min-isr" // topic/partition: [BelowMinISR]
	KindTruncated       Kind = "cut"           // topic/partition: [LogTruncated]
	KindLost            Kind = "lost"          // topic/partition: [Lost]
	KindWriteStall      Kind = "stall"         // topic/partition or application: [Waited]
	KindReadStall       Kind = "unread"        // group or application: [Waited]
	KindGroup           Kind = "group"         // group: [GroupChanged] or [CoordinatorMoved]
	KindCommit          Kind = "commit"        // group: [CommitsPaused]
	KindRecovered       Kind = "recovered"     // the fault's node: [Recovered]
	KindFinding         Kind = "finding"       // that of a [Finding]: [Found]
	KindObserver        Kind = "observer"      // what kdrill reads: [ReachChanged]
)

// The kinds of [Noted], with their subjects and words.
const (
	KindStarted      Kind = "started"       // node; New is its pid
	KindPaused       Kind = "paused"        // node
	KindResumed      Kind = "resumed"       // node
	KindHealed       Kind = "healed"        // node; New is what works again: "reaches all nodes"
	KindSession      Kind = "session"       // broker; its ZooKeeper session has ended, or KRaft has fenced it (New is "fenced")
	KindJoined       Kind = "joined"        // node; it has registered
	KindConfig       Kind = "config"        // topic, broker or all brokers; Old and New are values, and Note is the config
	KindTopicCreated Kind = "topic-created" // topic; New is "3 partitions"
	KindTopicDeleted Kind = "topic-deleted" // topic
	KindPartitions   Kind = "partitions"    // topic; Old and New are counts
	KindDown         Kind = "down"          // "cluster"; it was stopped, which ends all open faults
)

// Applications is the subject of faults that affect only applications behind the proxy.
const Applications = "applications"

// EventsMissed is the subject of a [KindObserver] event that replaces events which were not read in time.
const EventsMissed = "events"

// RecordingInterrupted is the subject of a [KindObserver] event with which a supervisor continues the recording after a gap.
const RecordingInterrupted = "recording"

// Event is one line of the timeline. Its JSON is an [EventJSON].
type Event struct {
	At time.Time
	// AtKind is Before if the event happened at an unknown time before At, while nothing observed the cluster. Otherwise it is empty.
	AtKind BeginningKind
	// Subject is a node such as broker-1, a partition such as orders/0, a topic, a group or a client.
	Subject string
	// Scope is the part of its node that a fault has hit, such as "cut broker-2". The events that heal and close the fault repeat it.
	// It is empty for the process, and in older timelines.
	Scope string
	// Fault is the id of the fault during which the event happened, and Since the time since that fault. Both are zero outside of faults.
	Fault string
	Since time.Duration
	// By is the source of a fault ("console", "command line" or the name of a drill), or the client that noticed the event.
	By     string
	Detail Detail
}

// Kind follows from the detail. It is empty for the zero value.
func (e Event) Kind() Kind {
	if e.Detail == nil {
		return ""
	}
	return e.Detail.kind()
}

// Broker returns the broker that is the subject of the event, or -1.
func (e Event) Broker() int32 {
	if !strings.HasPrefix(e.Subject, "broker-") { // a client may be called 2
		return -1
	}
	return ParseBroker(e.Subject)
}

// Former returns the node that was the leader, the controller or the coordinator before the event. It is "none" if no node was, and empty
// for an event that is about none of these roles.
func (e Event) Former() string {
	former, _ := e.nodes()
	return former
}

// Next is like [Event.Former], for the time after the event.
func (e Event) Next() string {
	_, next := e.nodes()
	return next
}

func (e Event) nodes() (former, next string) {
	switch d := e.Detail.(type) {
	case LeaderChanged:
		return NodeName(d.From), NodeName(d.To)
	case CoordinatorMoved:
		return NodeName(d.From), NodeName(d.To)
	case ControllerChanged:
		return d.From, d.To
	case CommitsPaused:
		return d.Coordinator, ""
	}
	return "", ""
}

// Leaders returns [Event.Former] and [Event.Next] as the ids of brokers. Each is -1 if there is none.
func (e Event) Leaders() (former, next int32) {
	if d, isOfPartition := e.Detail.(LeaderChanged); isOfPartition {
		return d.From, d.To
	}
	from, to := e.nodes()
	return ParseBroker(from), ParseBroker(to)
}

// ISRs returns the replicas in sync before and after a change. The caller may change these lists.
func (e Event) ISRs() (before, after []int32) {
	d := e.ISRChanged()
	return slices.Clone(d.Before), slices.Clone(d.After)
}

// LostRecords returns the evidence of a loss or of a truncation.
func (e Event) LostRecords() logs.LostRecords {
	if d, isLost := e.Detail.(Lost); isLost {
		return logs.LostRecords{Records: d.Records, Acknowledged: d.Records, IsAtLeast: true, IsCommitted: true}
	}
	d := e.LogTruncated()
	return logs.LostRecords{Records: d.Records, IsAtLeast: d.IsAtLeast || d.Records == 0, IsCommitted: d.IsCommitted}
}

// Setup describes a cluster at the beginning of a fault. Its engine, its timeouts and its clients may change later.
type Setup struct {
	Engine  string `json:"engine,omitempty"`  // empty for a cluster that kdrill did not start
	Version string `json:"version,omitempty"` // of kdrill
	Mode    string `json:"mode,omitempty"`
	Timing  string `json:"timing,omitempty"`
	// Session is the session timeout of the fault's broker or consumer, and ReplicaLag replica.lag.time.max.ms. 0 is unknown.
	Session    time.Duration `json:"session,omitempty"`
	ReplicaLag time.Duration `json:"replica_lag,omitempty"`
	// Written has the topics of the running test writers.
	Written  []string `json:"written,omitempty"`
	HasProxy bool     `json:"proxy,omitempty"`
}

// OfApplication reports whether the proxy has noticed the event. Its subject is then the name of an application, which may be any text.
func (e Event) OfApplication() bool { return strings.HasPrefix(e.By, "proxy-") }

// Internal reports whether the event concerns one partition of an internal topic. A broker has dozens of them, which
// would hide the user's own partitions.
func (e Event) Internal() bool {
	topic, _, isPartition := strings.Cut(e.Subject, "/")
	if !isPartition || !IsInternalTopic(topic) || e.OfApplication() {
		return false
	}
	// The name of a group may look like a partition.
	return !slices.Contains([]Kind{KindReadStall, KindGroup, KindFinding, KindCommit}, e.Kind())
}

// Unmeasured reports whether the event closes a fault whose recovery was not observed. Its text has the reason.
func (e Event) Unmeasured() bool { return e.Recovered().Took == "" && e.Recovered().Text != "" }

// HasSameTarget reports whether two events are about the same part of the same node. A target has at most one open fault.
func (e Event) HasSameTarget(other Event) bool {
	return e.Subject == other.Subject && e.Scope == other.Scope
}

// Precedes reports whether something at a time can be an effect of the event. ZooKeeper and the controllers store whole milliseconds.
func (e Event) Precedes(at time.Time) bool { return !at.Before(e.At.Truncate(time.Millisecond)) }
