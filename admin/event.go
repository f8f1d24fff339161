package admin

import (
	"encoding/json"
	"strings"
	"time"
)

// Kind is the type of an [Event], as shown in the timeline.
type Kind = string

// The kinds of events, with the meaning of Subject, Old and New.
const (
	KindFault           Kind = "fault"         // subject node; Note is the equivalent command line
	KindExit            Kind = "exit"          // subject node; New "signal 9" or "status 1"; By "itself" if the node exited on its own
	KindStarted         Kind = "started"       // subject node; New its pid
	KindPaused          Kind = "paused"        // subject node
	KindResumed         Kind = "resumed"       // subject node
	KindHealed          Kind = "healed"        // subject node; New what works again: "reaches all nodes"
	KindSession         Kind = "session"       // subject broker; its ZooKeeper session ended, or the KRaft controller fenced it (New "fenced")
	KindJoined          Kind = "joined"        // subject node; it registered (again)
	KindController      Kind = "controller"    // Old, New nodes
	KindZooKeeperLeader Kind = "coordinator"   // the ZooKeeper ensemble has a new leader; subject "coordinators"; Old, New nodes
	KindQuorum          Kind = "quorum"        // subject a KRaft controller; Old, New its roles; Note the reason
	KindLeader          Kind = "leader"        // subject topic/partition; Old, New nodes
	KindISR             Kind = "isr"           // subject topic/partition; Old, New lists of ids such as "1,3,2"
	KindOffline         Kind = "offline"       // subject topic/partition; Old the node that led it
	KindBelowMinISR     Kind = "below-min-isr" // subject topic/partition; New "1 of 2"
	KindTruncated       Kind = "cut"           // subject topic/partition; New how many records a follower truncated from its log, such as "50 records"
	KindLost            Kind = "lost"          // subject topic/partition; New what its leader lacks, such as "50 acknowledged records"
	KindConfig          Kind = "config"        // subject topic, broker or all brokers; Old, New values for readers; Note the config
	KindWriteStall      Kind = "stall"         // subject topic/partition; New how long a client could not write, such as 2.104s; Old the time so far, if it still cannot; By the client
	KindReadStall       Kind = "unread"        // subject group; New how long it received none of the available records, such as 2.104s; Old the time so far, if it still receives none
	KindGroup           Kind = "group"         // subject group; Old, New states or member counts
	KindCommit          Kind = "commit"        // subject group; Old its failed coordinator; New the time until a commit, or empty
	KindTopicCreated    Kind = "topic-created" // subject topic; New "3 partitions"
	KindTopicDeleted    Kind = "topic-deleted" // subject topic
	KindPartitions      Kind = "partitions"    // subject topic; Old, New counts
	KindRecovered       Kind = "recovered"     // subject the fault's node; New the duration, empty if unknown; Note the details
	KindDown            Kind = "down"          // subject "cluster"; the cluster was stopped, which ends all open faults
	KindFinding         Kind = "finding"       // subject that of a [Finding]; New its kind when it begins, Old when it ends; Note its summary
	KindObserver        Kind = "observer"      // kdrill can no longer read the subject, or can read it again; Note has the details
)

// AnswersAgain is the note of a [KindObserver] event if kdrill can read a broker or the cluster again.
const AnswersAgain = "answers again"

// Applications is the subject of faults that affect only applications behind the proxy.
const Applications = "applications"

// OnlyReplica is the note of a [KindOffline] event if the partition has one replica.
const OnlyReplica = "it has no other replica"

// EventsMissed is the subject of a [KindObserver] event that replaces events which were not read in time.
const EventsMissed = "events"

// RecordingInterrupted is the subject of a [KindObserver] event with which a supervisor continues the recording after a gap.
const RecordingInterrupted = "recording"

// Event is one line of the timeline. Nodes have names such as broker-1 or controller-3; "none" means no node.
type Event struct {
	At       time.Time `json:"at"`
	Kind     Kind      `json:"kind"`
	Subject  string    `json:"subject"`
	Old      string    `json:"old,omitempty"`
	New      string    `json:"new,omitempty"`
	OldEpoch int32     `json:"old_epoch,omitempty"`
	NewEpoch int32     `json:"new_epoch,omitempty"`
	Note     string    `json:"note,omitempty"`
	// Extent has the arguments of the fault as on the command line, without the node itself: "broker-2 100ms".
	Extent string `json:"extent,omitempty"`
	// AllNodes has the words for all nodes of a fault's command, such as rack:c, if it has several.
	AllNodes string `json:"all_nodes,omitempty"`
	// AtKind is Before if the event happened at an unknown time before At, while nothing observed the cluster. Otherwise it is empty.
	AtKind BeginningKind `json:"at_kind,omitempty"`
	// Turn is the position of a fault's node in its rolling restart, from 1. It is 0 for other faults, and in older timelines.
	Turn int `json:"turn,omitempty"`
	// Removed lists the ids that left the ISR because they are no longer replicas.
	Removed string `json:"removed,omitempty"`
	// Rebalance names the members that left or joined a group. In a recovery, it shows
	// that a group has recovered without its consumer.
	Rebalance string `json:"rebalance,omitempty"`
	// Fault is the id of the fault during which the event happened, empty outside of faults.
	Fault string `json:"fault,omitempty"`
	// Since is the time since that fault, in nanoseconds.
	Since time.Duration `json:"since,omitempty"`
	// By is the source of a fault ("console", "command line" or the name of a drill), or the client that noticed the
	// event.
	By string `json:"by,omitempty"`
	// Course is the part of a recovery's note that is about the node, without the effects on partitions and clients.
	Course string `json:"course,omitempty"`
	// Scope is the part of its node that a fault has hit, such as "cut broker-2". The events that heal and close the fault repeat it.
	// It is empty for the process, and in older timelines.
	Scope string `json:"scope,omitempty"`
	// Role is the role by which the user has named the node of a fault, such as follower:orders/0.
	Role string `json:"role,omitempty"`
	// Setup is what the result of a fault depends on. Older timelines have none.
	Setup *Setup `json:"setup,omitempty"`
	// Wait has the details of a client's wait, which package waits reads.
	Wait json.RawMessage `json:"wait,omitempty"`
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
	return isPartition && IsInternalTopic(topic) && e.Kind != KindReadStall && e.Kind != KindGroup && e.Kind != KindFinding &&
		e.Kind != KindCommit && !e.OfApplication()
}

// Unmeasured reports whether the event closes a fault whose recovery was not observed. Its note has the reason.
func (e Event) Unmeasured() bool { return e.Kind == KindRecovered && e.New == "" && e.Note != "" }

// HasSameTarget reports whether two events are about the same part of the same node. A target has at most one open fault.
func (e Event) HasSameTarget(other Event) bool {
	return e.Subject == other.Subject && e.Scope == other.Scope
}

// Precedes reports whether something at a time can be an effect of the event. ZooKeeper and the controllers store whole milliseconds.
func (e Event) Precedes(at time.Time) bool { return !at.Before(e.At.Truncate(time.Millisecond)) }
