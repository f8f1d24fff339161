package wording

import (
	"cmp"
	"fmt"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
)

// EventText is an event in words, for tables and lists.
type EventText struct {
	Look    themes.Role
	Subject string
	What    string // broker-2 -> broker-3
	Note    string // epoch 3 -> 4
}

// Describe returns the words and the colour of an event.
func Describe(e admin.Event) EventText {
	t := EventText{Look: eventRole(e)}
	_, t.Subject, t.What, t.Note = phrases.EventColumnsWith(e, contract.Arrow)
	if e.Kind() == admin.KindGroup { // its stored note has the old and the new number of members
		t.Note = contract.WithArrows(t.Note)
	}
	if movesCoordinator(&e) {
		t.What = "coordinator " + t.What
		t.Note = ""
	}
	switch {
	case e.Kind() == admin.KindZooKeeperLeader:
		t.Subject = "ZooKeeper leader"
	case e.Kind() == admin.KindController:
		t.Subject = "active controller"
	case e.Kind() == admin.KindExit:
		t.What = "exited (" + Exit(e.Exited().How) + ")"
	case e.Kind() == admin.KindLeader:
		t.What = "leader " + t.What
	case e.Kind() == admin.KindISR:
		switch before, after := e.ISRs(); { // a single id would look like a number of replicas
		case len(before) == 1 && len(after) == 0:
			t.What = admin.NodeName(before[0]) + contract.Arrow + "empty"
		case len(before) == 1 && len(after) == 1:
			t.What = admin.NodeName(before[0]) + contract.Arrow + admin.NodeName(after[0])
		}
		t.What = "ISR " + t.What
	case e.Kind() == admin.KindFault && e.By == "console":
		t.What, t.Note = "in the console", t.What
	case e.VoterChanged().From == admin.SilentVoter && e.VoterChanged().To != "leader":
		t.What = "seen in the quorum again"
	case e.Kind() == admin.KindBelowMinISR:
		d, _ := e.Detail.(admin.BelowMinISR)
		t.What = fmt.Sprintf("%d in sync, below min ISR %d", d.InSync, d.Needed)
	case e.Kind() == admin.KindOffline && e.Former() != admin.NodeName(-1):
		t.What = "offline: lost its leader " + e.Former()
		if e.IsOfOnlyReplica() {
			t.Note = "no other replica"
		}
	case e.Kind() == admin.KindTruncated && e.By != "" && e.LostRecords().Records > 0:
		t.What = e.By + " truncated " + admin.AtLeast + human.Counted(int(e.LostRecords().Records), "record")
	case e.Kind() == admin.KindRecovered && !e.Unmeasured() && e.Rebalance() == "": // most of that time is often the downtime
		t.What = "recovered " + e.Recovered().Took + " after the fault"
	case e.AnswersAgain():
		t.What = "responds again"
	}
	return t
}

// eventRole returns the colour of an event.
func eventRole(e admin.Event) themes.Role {
	switch e.Kind() {
	case admin.KindFault:
		return themes.Strong
	case admin.KindOffline, admin.KindBelowMinISR, admin.KindLost:
		return themes.Bad
	case admin.KindTruncated: // each change of leader under load cuts off some records that were not acknowledged
		if e.LogTruncated().IsCommitted {
			return themes.Bad
		}
		return themes.Warn
	case admin.KindPaused, admin.KindSession:
		return themes.Warn
	case admin.KindJoined, admin.KindRecovered:
		return themes.Good
	case admin.KindObserver:
		return themes.Dim
	case admin.KindFinding:
		if e.Found().HasEnded {
			return themes.Good
		}
		return themes.Warn
	case admin.KindExit:
		if !e.Exited().IsClean() {
			return themes.Bad
		}
	case admin.KindController:
		if e.Next() == admin.NodeName(-1) {
			return themes.Bad
		}
	case admin.KindQuorum:
		if e.VoterChanged().To == admin.SilentVoter {
			return themes.Warn
		}
	case admin.KindISR:
		if e.ISRChanged().Shrinks() {
			return themes.Warn
		}
	case admin.KindWriteStall, admin.KindReadStall:
		if e.Waited().IsOpen {
			return themes.Bad
		}
		return themes.Warn
	}
	return themes.Text
}

// Exit returns how a process has ended, with the names of the signals that kdrill sends.
func Exit(how string) string {
	return cmp.Or(map[string]string{"signal 9": "SIGKILL", "signal 15": "SIGTERM"}[how], how)
}
