package phrases

import (
	"cmp"
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
)

// EventChange formats the old and new value: broker-1 -> broker-2, or broker-2 again.
func EventChange(e admin.Event) string { return changeWith(e.Kind(), e.Words(), plainArrow) }

const plainArrow = " -> "

func changeWith(kind admin.Kind, w admin.Words, arrow string) string {
	switch {
	case kind == admin.KindISR && w.Old+w.New != "": // an ISR can be empty
		return cmp.Or(w.Old, "none") + arrow + cmp.Or(w.New, "none")
	case w.Old == "":
		return w.New
	case w.New == "":
		return w.Old
	case w.Old == w.New:
		return w.New + " again"
	}
	return w.Old + arrow + w.New
}

// Earlier ends the change of an event whose time is only an upper bound.
const Earlier = ", before this time"

// EventColumns returns an event in words, for command line and screen: a short tag for its kind, its subject, the change,
// and a note. A timeline prints them as columns.
func EventColumns(e admin.Event) (tag, subject, change, note string) {
	return EventColumnsWith(e, plainArrow)
}

// EventColumnsWith is [EventColumns] with another arrow between the old and the new value.
func EventColumnsWith(e admin.Event, arrow string) (tag, subject, change, note string) {
	w := e.Words()
	subject, change, note = e.Subject, changeWith(e.Kind(), w, arrow), w.Note
	switch e.Kind() {
	case admin.KindFault:
		verb := strings.TrimSuffix(cmp.Or(w.New, e.Kind()), "-replication") // that is a flag of the command
		subject, change, note = verb+" "+e.Subject, w.Note, ""
		if e.By != "" {
			note = "by " + e.By
		}
	case admin.KindExit:
		change = "ended, " + w.New
	case admin.KindSession:
		change = cmp.Or(w.New, "session ended")
	case admin.KindJoined:
		change = "registered"
	case admin.KindOffline:
		change = "offline, " + FormerLeader(e) + " led it"
	case admin.KindBelowMinISR:
		change = "below min ISR, " + w.New
	case admin.KindTruncated:
		change = describeTruncation(e)
	case admin.KindLost:
		change = "lost " + admin.AtLeast + w.New
	case admin.KindConfig:
		change = w.Note + ": " + w.Old + arrow + w.New
		note = ""
	case admin.KindWriteStall, admin.KindReadStall:
		change = Stall(e)
	case admin.KindCommit:
		change = describeCommit(e)
	case admin.KindTopicDeleted:
		change = "deleted"
	case admin.KindTopicCreated:
		change = "created, " + w.New
	case admin.KindPartitions:
		change = w.Old + arrow + w.New + " partitions"
	case admin.KindPaused, admin.KindResumed:
		change = e.Kind()
	case admin.KindHealed:
		change = w.New + " again"
	case admin.KindStarted:
		change = "started, pid " + w.New
	case admin.KindRecovered:
		change = describeRecovery(e)
	case admin.KindFinding:
		if change = "no longer " + w.Old; !e.Found().HasEnded {
			change, note = w.New+": "+w.Note, ""
		}
	case admin.KindDown:
		change = "taken down"
	case admin.KindObserver, admin.KindQuorum:
		change, note = w.Note, ""
	}
	if was, is := epochsOf(e); was != 0 || is != 0 {
		note = strings.TrimLeft(fmt.Sprintf("%s, epoch %d%s%d", note, was, arrow, is), ", ")
	}
	if e.AtKind == admin.Before {
		change += Earlier
	}
	return tagOf(e.Kind()), subject, change, note
}

// FormerLeader names the broker that has led a partition before an event.
func FormerLeader(e admin.Event) string {
	if former, _ := e.Leaders(); former >= 0 {
		return admin.NodeName(former)
	}
	return "no broker"
}

func epochsOf(e admin.Event) (was, is int32) {
	switch d := e.Detail.(type) {
	case admin.LeaderChanged:
		return d.OldEpoch, d.NewEpoch
	case admin.ControllerChanged:
		return d.OldEpoch, d.NewEpoch
	}
	return 0, 0
}

func describeCommit(e admin.Event) string {
	d, _ := e.Detail.(admin.CommitsPaused)
	if d.IsOpen {
		return "fault of its coordinator " + d.Coordinator
	}
	return "committed again within " + human.Seconds(d.For)
}

func describeRecovery(e admin.Event) string {
	switch {
	case e.Unmeasured():
		return "the fault is over"
	case e.Rebalance() != "": // the consumer may still be dead
		return "group rebalanced after " + e.Recovered().Took
	}
	return "the fault lasted " + e.Recovered().Took
}

// describeTruncation gives a lower limit, because an event has one replica's share of a loss. Only the answer to a fault knows all of it.
func describeTruncation(e admin.Event) string {
	switch records := e.LostRecords().Records; records {
	case 0: // Apache's brokers log no size
		return e.LogTruncated().Which + " are gone"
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

	d := e.Waited()
	switch {
	case d.IsRead && d.IsOpen:
		return "cannot read"
	case d.IsRead:
		return "could not read for " + human.Seconds(d.For)
	case d.IsOpen:
		return client + "cannot write"
	}
	return client + "could not write for " + human.Seconds(d.For)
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
