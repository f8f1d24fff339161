package admin

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"kdrill/internal/human"
)

// Change formats the old and new value: broker-1 -> broker-2, or broker-2 again.
func (e Event) Change() string { return e.changeWith(plainArrow) }

const plainArrow = " -> "

func (e Event) changeWith(arrow string) string {
	switch {
	case e.Kind == KindISR && e.Old+e.New != "": // an ISR can be empty
		return cmp.Or(e.Old, "none") + arrow + cmp.Or(e.New, "none")
	case e.Old == "":
		return e.New
	case e.New == "":
		return e.Old
	case e.Old == e.New:
		return e.New + " again"
	}
	return e.Old + arrow + e.New
}

// Columns returns an event in words, for command line and screen: a short tag for its kind, its subject, the change,
// and a note. A timeline prints them as columns.
func (e Event) Columns() (tag, subject, change, note string) { return e.ColumnsWith(plainArrow) }

// ColumnsWith is [Event.Columns] with another arrow between the old and the new value.
func (e Event) ColumnsWith(arrow string) (tag, subject, change, note string) {
	subject, change, note = e.Subject, e.changeWith(arrow), e.Note
	switch e.Kind {
	case KindFault:
		verb := strings.TrimSuffix(cmp.Or(e.New, e.Kind), "-replication") // that is a flag of the command
		subject, change, note = verb+" "+e.Subject, e.Note, ""
		if e.By != "" {
			note = "by " + e.By
		}
	case KindExit:
		change = "ended, " + e.New
	case KindSession:
		change = cmp.Or(e.New, "session ended")
	case KindJoined:
		change = "registered"
	case KindOffline:
		change = "offline, " + cmp.Or(e.Old, "no broker") + " led it"
	case KindBelowMinISR:
		change = "below min ISR, " + e.New
	case KindTruncated:
		change = e.describeTruncation()
	case KindLost:
		change = "lost " + AtLeast + e.New
	case KindConfig:
		change = e.Note + ": " + e.Old + arrow + e.New
		note = ""
	case KindWriteStall, KindReadStall:
		change = e.Stall()
	case KindTopicDeleted:
		change = "deleted"
	case KindTopicCreated:
		change = "created, " + e.New
	case KindPartitions:
		change = e.Old + arrow + e.New + " partitions"
	case KindPaused, KindResumed:
		change = e.Kind
	case KindHealed:
		change = e.New + " again"
	case KindStarted:
		change = "started, pid " + e.New
	case KindRecovered:
		change = e.describeRecovery()
	case KindFinding:
		if change = "no longer " + e.Old; e.New != "" {
			change, note = e.New+": "+e.Note, ""
		}
	case KindDown:
		change = "taken down"
	case KindObserver, KindQuorum:
		change, note = e.Note, ""
	}
	if e.OldEpoch != 0 || e.NewEpoch != 0 {
		note = strings.TrimLeft(fmt.Sprintf("%s, epoch %d%s%d", note, e.OldEpoch, arrow, e.NewEpoch), ", ")
	}
	return tagOf(e.Kind), subject, change, note
}

func (e Event) describeRecovery() string {
	switch {
	case e.Unmeasured():
		return "the fault is over"
	case e.Rebalance != "": // the consumer may still be dead
		return "group rebalanced after " + e.New
	}
	return "recovered in " + e.New
}

// describeTruncation gives a lower limit, because an event has one replica's share of a loss. Only the answer to a fault knows all of it.
func (e Event) describeTruncation() string {
	switch records := e.LostRecords().Records; records {
	case 0: // Apache's brokers log no size
		return e.New + " are gone"
	case 1:
		return AtLeast + "1 record is gone"
	default:
		return AtLeast + human.Counted(int(records), "record") + " are gone"
	}
}

// Stall describes how clients were affected by a partition, or in a group. It names the client unless that is the subject.
func (e Event) Stall() string {
	client := ""
	if e.By != "" && !e.OfApplication() {
		client = e.By + " "
	}

	switch {
	case e.Kind == KindReadStall && e.New == "":
		return "cannot read"
	case e.Kind == KindReadStall:
		return "could not read for " + human.Seconds(e.Stalled())
	case e.New == "":
		return client + "cannot write"
	}
	return client + "could not write for " + human.Seconds(e.Stalled())
}

// Stalled returns how long clients could not write to a partition or read as a group, or the time so far if they still
// cannot.
func (e Event) Stalled() time.Duration {
	d, _ := time.ParseDuration(cmp.Or(e.New, e.Old)) // 0 if it is unknown
	return d
}

func tagOf(k Kind) string {
	switch k {
	case KindSession: // with ZooKeeper or with the KRaft controllers
		return "down"
	case KindZooKeeperLeader:
		return "zk"
	case KindController:
		return "ctrl"
	case KindLeader, KindOffline:
		return "lead"
	case KindISR, KindBelowMinISR:
		return "isr"
	case KindGroup:
		return "group"
	case KindJoined:
		return "join"
	case KindTopicCreated, KindTopicDeleted, KindPartitions:
		return "topic"
	case KindStarted:
		return "start"
	case KindPaused:
		return "pause"
	case KindResumed:
		return "resume"
	case KindHealed:
		return "heal"
	case KindRecovered:
		return "done"
	case KindWriteStall, KindReadStall:
		return "wait"
	case KindFinding:
		return "found"
	case KindObserver:
		return "seen"
	}
	return k
}
