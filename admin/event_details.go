package admin

import (
	"cmp"
	"encoding/json"
	"time"
)

// Detail says what has happened in an [Event]. It is one of the types in this file. Their fields Why and Text are for readers.
type Detail interface {
	kind() Kind
	words() Words
}

// Faulted is the beginning of a fault.
type Faulted struct {
	Verb string // a cluster.Verb
	// Text is the equivalent command line. If kdrill has not caused the fault, it says what has happened.
	Text string
	// Extent has the arguments of the fault as on the command line, without the node itself: "broker-2 100ms".
	Extent string
	// AllNodes has the words for all nodes of the fault's command, such as rack:c, if it has several.
	AllNodes string
	// Role is the role by which the user has named the node, such as follower:orders/0.
	Role string
	// Turn is the position of the node in its rolling restart, from 1. It is 0 for other faults, and in older timelines.
	Turn int
	// Setup is what the result of the fault depends on. Older timelines have none.
	Setup *Setup
}

// Exited is the end of a node's process. The event is by "itself" if nobody has asked for that.
type Exited struct {
	How string // such as "signal 9" or "status 1"
	Why string
}

// IsClean reports whether the process has ended with status 0.
func (d Exited) IsClean() bool { return d.How == "status 0" }

// LeaderChanged is an election for a partition. The partition was offline if From is -1, and goes offline if To is -1.
type LeaderChanged struct {
	From, To           int32
	OldEpoch, NewEpoch int32
	IsOnlyReplica      bool // it goes offline, and has no other replica
	Why                string
}

// ControllerChanged is the election of a controller, or of the leader of ZooKeeper. Its nodes are names, such as controller-3 or "none".
type ControllerChanged struct {
	From, To           string
	OldEpoch, NewEpoch int32
	IsOfZooKeeper      bool
}

// VoterChanged is a new role of a KRaft controller in its quorum.
type VoterChanged struct {
	From, To string
	Why      string
}

// SilentVoter is the role of a controller that no longer fetches from the quorum's leader.
const SilentVoter = "silent"

// ISRChanged has the replicas of a partition that are in sync.
type ISRChanged struct {
	Before, After []int32
	Removed       []int32 // they have left the ISR because they are no longer replicas
	Why           string
}

// Shrinks reports whether fewer replicas are in sync than before.
func (d ISRChanged) Shrinks() bool { return len(d.After) < len(d.Before) }

// BelowMinISR means that a partition begins to refuse writes with acks=all.
type BelowMinISR struct{ InSync, Needed int }

// LogTruncated means that the broker in [Event.By] has removed records from the end of its log.
type LogTruncated struct {
	Records     int64  // 0 if unknown, because Apache's brokers log no size
	Which       string // without a number: "records from offset 5 on"
	IsAtLeast   bool
	IsCommitted bool // known to include committed records
	Why         string
}

// Lost means that a leader lacks at least this many acknowledged records.
type Lost struct {
	Records int64
	Why     string
}

// Waited is a time in which a client could not write, or in which a group received none of the available records.
type Waited struct {
	For    time.Duration // so far, if the wait is open
	IsRead bool
	IsOpen bool
	Where  string          // for an application, its partitions
	Wait   json.RawMessage // its steps, which package waits reads
}

// GroupChanged has the states of a group, or else its numbers of members. From is empty for a new group.
type GroupChanged struct {
	From, To  string
	Rebalance string // names the members that have left or joined
	Why       string
}

// IsNew reports whether the group was not listed before.
func (d GroupChanged) IsNew() bool { return d.From == "" && d.To != "" }

// GroupGone is the state of a group that is no longer listed.
const GroupGone = "gone"

// CoordinatorMoved means that another broker coordinates a group.
type CoordinatorMoved struct{ From, To int32 }

// CommitsPaused is the time from a fault of a group's coordinator until its next commit.
type CommitsPaused struct {
	Coordinator string
	For         time.Duration
	IsOpen      bool
}

// Recovered closes a fault.
type Recovered struct {
	Took string // for readers; empty if the recovery was not observed
	Text string // the cost of the fault, or why it is unknown
	// Course is about the node, without the effects on partitions and clients.
	Course string
	// Rebalance shows that a group has recovered without its consumer.
	Rebalance string
}

// Found is the beginning or the end of a [Finding].
type Found struct {
	Kind     FindingKind
	HasEnded bool
	Text     string
}

// ReachChanged means that kdrill can no longer read the subject, or can read it again.
type ReachChanged struct {
	AnswersAgain bool // a broker or the cluster does
	Text         string
}

// Noted is an event whose values no code needs.
type Noted struct {
	Kind           Kind
	Old, New, Note string
}

func (Faulted) kind() Kind          { return KindFault }
func (Exited) kind() Kind           { return KindExit }
func (VoterChanged) kind() Kind     { return KindQuorum }
func (ISRChanged) kind() Kind       { return KindISR }
func (BelowMinISR) kind() Kind      { return KindBelowMinISR }
func (LogTruncated) kind() Kind     { return KindTruncated }
func (Lost) kind() Kind             { return KindLost }
func (GroupChanged) kind() Kind     { return KindGroup }
func (CoordinatorMoved) kind() Kind { return KindGroup }
func (CommitsPaused) kind() Kind    { return KindCommit }
func (Recovered) kind() Kind        { return KindRecovered }
func (Found) kind() Kind            { return KindFinding }
func (ReachChanged) kind() Kind     { return KindObserver }
func (d Noted) kind() Kind          { return d.Kind }

func (d LeaderChanged) kind() Kind {
	if d.To < 0 {
		return KindOffline
	}
	return KindLeader
}

func (d ControllerChanged) kind() Kind {
	if d.IsOfZooKeeper {
		return KindZooKeeperLeader
	}
	return KindController
}

func (d Waited) kind() Kind {
	if d.IsRead {
		return KindReadStall
	}
	return KindWriteStall
}

func detailOf[T Detail](e Event) T {
	d, _ := e.Detail.(T)
	return d
}

// Faulted returns the detail, or the zero value for another kind of event.
func (e Event) Faulted() Faulted { return detailOf[Faulted](e) }

// Exited returns the detail, or the zero value for another kind of event.
func (e Event) Exited() Exited { return detailOf[Exited](e) }

// VoterChanged returns the detail, or the zero value for another kind of event.
func (e Event) VoterChanged() VoterChanged { return detailOf[VoterChanged](e) }

// ISRChanged returns the detail, or the zero value for another kind of event.
func (e Event) ISRChanged() ISRChanged { return detailOf[ISRChanged](e) }

// LogTruncated returns the detail, or the zero value for another kind of event.
func (e Event) LogTruncated() LogTruncated { return detailOf[LogTruncated](e) }

// Waited returns the detail, or the zero value for another kind of event.
func (e Event) Waited() Waited { return detailOf[Waited](e) }

// GroupChanged returns the detail, or the zero value for another kind of event.
func (e Event) GroupChanged() GroupChanged { return detailOf[GroupChanged](e) }

// Recovered returns the detail, or the zero value for another kind of event.
func (e Event) Recovered() Recovered { return detailOf[Recovered](e) }

// Found returns the detail, or the zero value for another kind of event.
func (e Event) Found() Found { return detailOf[Found](e) }

// AnswersAgain reports whether kdrill can read a broker or the cluster again.
func (e Event) AnswersAgain() bool { return detailOf[ReachChanged](e).AnswersAgain }

// IsOfOnlyReplica reports whether a partition with one replica goes offline.
func (e Event) IsOfOnlyReplica() bool { return detailOf[LeaderChanged](e).IsOnlyReplica }

// Rebalance names the members whose arrival or departure has changed a group, or has ended the fault of its consumer. It may be empty.
func (e Event) Rebalance() string { return cmp.Or(e.GroupChanged().Rebalance, e.Recovered().Rebalance) }

// WithSetup returns the first event of a fault with another setup.
func (e Event) WithSetup(setup *Setup) Event {
	d := e.Faulted()
	d.Setup = setup
	e.Detail = d
	return e
}
