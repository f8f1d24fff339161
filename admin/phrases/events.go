package phrases

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// EventChange formats the old and new value: broker-1 -> broker-2, or broker-2 again.
func EventChange(e admin.Event) string { return changeWith(e, plainArrow) }

const plainArrow = " -> "

func changeWith(e admin.Event, arrow string) string {
	switch {
	case e.Kind == admin.KindISR && e.Old+e.New != "": // an ISR can be empty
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

// EventColumns returns an event in words, for command line and screen: a short tag for its kind, its subject, the change,
// and a note. A timeline prints them as columns.
func EventColumns(e admin.Event) (tag, subject, change, note string) {
	return EventColumnsWith(e, plainArrow)
}

// EventColumnsWith is [EventColumns] with another arrow between the old and the new value.
func EventColumnsWith(e admin.Event, arrow string) (tag, subject, change, note string) {
	subject, change, note = e.Subject, changeWith(e, arrow), e.Note
	switch e.Kind {
	case admin.KindFault:
		verb := strings.TrimSuffix(cmp.Or(e.New, e.Kind), "-replication") // that is a flag of the command
		subject, change, note = verb+" "+e.Subject, e.Note, ""
		if e.By != "" {
			note = "by " + e.By
		}
	case admin.KindExit:
		change = "ended, " + e.New
	case admin.KindSession:
		change = cmp.Or(e.New, "session ended")
	case admin.KindJoined:
		change = "registered"
	case admin.KindOffline:
		change = "offline, " + cmp.Or(e.Old, "no broker") + " led it"
	case admin.KindBelowMinISR:
		change = "below min ISR, " + e.New
	case admin.KindTruncated:
		change = describeTruncation(e)
	case admin.KindLost:
		change = "lost " + admin.AtLeast + e.New
	case admin.KindConfig:
		change = e.Note + ": " + e.Old + arrow + e.New
		note = ""
	case admin.KindWriteStall, admin.KindReadStall:
		change = Stall(e)
	case admin.KindCommit:
		change = describeCommit(e)
	case admin.KindTopicDeleted:
		change = "deleted"
	case admin.KindTopicCreated:
		change = "created, " + e.New
	case admin.KindPartitions:
		change = e.Old + arrow + e.New + " partitions"
	case admin.KindPaused, admin.KindResumed:
		change = e.Kind
	case admin.KindHealed:
		change = e.New + " again"
	case admin.KindStarted:
		change = "started, pid " + e.New
	case admin.KindRecovered:
		change = describeRecovery(e)
	case admin.KindFinding:
		if change = "no longer " + e.Old; e.New != "" {
			change, note = e.New+": "+e.Note, ""
		}
	case admin.KindDown:
		change = "taken down"
	case admin.KindObserver, admin.KindQuorum:
		change, note = e.Note, ""
	}
	if e.OldEpoch != 0 || e.NewEpoch != 0 {
		note = strings.TrimLeft(fmt.Sprintf("%s, epoch %d%s%d", note, e.OldEpoch, arrow, e.NewEpoch), ", ")
	}
	if e.AtKind == admin.Before {
		change += ", before this time"
	}
	return tagOf(e.Kind), subject, change, note
}

func describeCommit(e admin.Event) string {
	if e.New == "" {
		return "fault of its coordinator " + e.Old
	}
	return "committed again within " + human.Seconds(Stalled(e))
}

func describeRecovery(e admin.Event) string {
	switch {
	case e.Unmeasured():
		return "the fault is over"
	case e.Rebalance != "": // the consumer may still be dead
		return "group rebalanced after " + e.New
	}
	return "the fault lasted " + e.New
}

// describeTruncation gives a lower limit, because an event has one replica's share of a loss. Only the answer to a fault knows all of it.
func describeTruncation(e admin.Event) string {
	switch records := e.LostRecords().Records; records {
	case 0: // Apache's brokers log no size
		return e.New + " are gone"
	case 1:
		return admin.AtLeast + "1 record is gone"
	default:
		return admin.AtLeast + human.Counted(int(records), "record") + " are gone"
	}
}

// Stall describes how clients were affected by a partition, or in a group. It names the client unless that is the subject.
func Stall(e admin.Event) string {
	client := ""
	if e.By != "" && !e.OfApplication() {
		client = e.By + " "
	}

	switch {
	case e.Kind == admin.KindReadStall && e.New == "":
		return "cannot read"
	case e.Kind == admin.KindReadStall:
		return "could not read for " + human.Seconds(Stalled(e))
	case e.New == "":
		return client + "cannot write"
	}
	return client + "could not write for " + human.Seconds(Stalled(e))
}

// Stalled returns how long clients could not write to a partition or read as a group, or the time so far if they still
// cannot.
func Stalled(e admin.Event) time.Duration {
	d, _ := time.ParseDuration(cmp.Or(e.New, e.Old)) // 0 if it is unknown
	return d
}

func tagOf(k admin.Kind) string {
	switch k {
	case admin.KindSession: // with ZooKeeper or with the KRaft controllers
		return "down"
	case admin.KindZooKeeperLeader:
		return "zk"
	case admin.KindController:
		return "ctrl"
	case admin.KindLeader, admin.KindOffline:
		return "lead"
	case admin.KindISR, admin.KindBelowMinISR:
		return "isr"
	case admin.KindGroup, admin.KindCommit:
		return "group"
	case admin.KindJoined:
		return "join"
	case admin.KindTopicCreated, admin.KindTopicDeleted, admin.KindPartitions:
		return "topic"
	case admin.KindStarted:
		return "start"
	case admin.KindPaused:
		return "pause"
	case admin.KindResumed:
		return "resume"
	case admin.KindHealed:
		return "heal"
	case admin.KindRecovered:
		return "done"
	case admin.KindWriteStall, admin.KindReadStall:
		return "wait"
	case admin.KindFinding:
		return "found"
	case admin.KindObserver:
		return "seen"
	}
	return k
}
