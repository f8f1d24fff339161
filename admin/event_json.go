package admin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/human"
)

// Timelines of all releases, and the output of "events -o json", have the values of an event as three texts. Only this file reads them.

// EventJSON is an [Event] as it is stored and printed.
type EventJSON struct {
	At        time.Time       `json:"at"`
	Kind      Kind            `json:"kind"`
	Subject   string          `json:"subject"`
	Old       string          `json:"old,omitempty"`
	New       string          `json:"new,omitempty"`
	OldEpoch  int32           `json:"old_epoch,omitempty"`
	NewEpoch  int32           `json:"new_epoch,omitempty"`
	Note      string          `json:"note,omitempty"`
	Extent    string          `json:"extent,omitempty"`
	AllNodes  string          `json:"all_nodes,omitempty"`
	AtKind    BeginningKind   `json:"at_kind,omitempty"`
	Turn      int             `json:"turn,omitempty"`
	Removed   string          `json:"removed,omitempty"`
	Rebalance string          `json:"rebalance,omitempty"`
	Fault     string          `json:"fault,omitempty"`
	Since     time.Duration   `json:"since,omitempty"`
	By        string          `json:"by,omitempty"`
	Course    string          `json:"course,omitempty"`
	Scope     string          `json:"scope,omitempty"`
	Role      string          `json:"role,omitempty"`
	Setup     *Setup          `json:"setup,omitempty"`
	Wait      json.RawMessage `json:"wait,omitempty"`
}

// Words are the values of an event for readers. Code that decides something uses the [Detail].
type Words struct{ Old, New, Note string }

// AtLeast precedes a number of records that is only a lower limit.
const AtLeast = "at least "

// These texts stand for values in stored timelines, so they cannot change.
const (
	answersAgain  = "answers again"
	onlyReplica   = "it has no other replica"
	cutsCommitted = "they include committed records, so writes with acks=all may be lost"
)

// Words returns the values for readers.
func (e Event) Words() Words {
	if e.Detail == nil {
		return Words{}
	}
	return e.Detail.words()
}

func (d Faulted) words() Words           { return Words{"", d.Verb, d.Text} }
func (d Exited) words() Words            { return Words{"", d.How, d.Why} }
func (d ControllerChanged) words() Words { return Words{d.From, d.To, ""} }
func (d VoterChanged) words() Words      { return Words{d.From, d.To, d.Why} }
func (d ISRChanged) words() Words        { return Words{IDs(d.Before), IDs(d.After), d.Why} }
func (d BelowMinISR) words() Words       { return Words{New: fmt.Sprintf("%d of %d", d.InSync, d.Needed)} }

func (d Lost) words() Words {
	return Words{"", human.Plural(int(d.Records), "acknowledged record"), d.Why}
}
func (d GroupChanged) words() Words { return Words{d.From, d.To, d.Why} }
func (d CoordinatorMoved) words() Words {
	return Words{NodeName(d.From), NodeName(d.To), "its coordinator moved"}
}
func (d Recovered) words() Words { return Words{"", d.Took, d.Text} }
func (d Noted) words() Words     { return Words{d.Old, d.New, d.Note} }

func (d LeaderChanged) words() Words {
	if d.IsOnlyReplica {
		d.Why = onlyReplica
	}
	return Words{NodeName(d.From), NodeName(d.To), d.Why}
}

func (d LogTruncated) words() Words {
	w := Words{New: cmp.Or(d.Which, human.Plural(int(d.Records), "record")), Note: d.Why}
	if d.IsAtLeast {
		w.New = AtLeast + w.New
	}
	if d.IsCommitted {
		w.Note = strings.TrimPrefix(d.Why+": "+cutsCommitted, ": ")
	}
	return w
}

func (d Waited) words() Words {
	switch length := d.For.Round(time.Millisecond).String(); {
	case !d.IsOpen:
		return Words{"", length, d.Where}
	case d.For > 0:
		return Words{length, "", d.Where}
	}
	return Words{Note: d.Where}
}

func (d CommitsPaused) words() Words {
	if d.IsOpen {
		return Words{Old: d.Coordinator}
	}
	return Words{d.Coordinator, d.For.Round(time.Millisecond).String(), ""}
}

func (d Found) words() Words {
	if d.HasEnded {
		return Words{string(d.Kind), "", d.Text}
	}
	return Words{"", string(d.Kind), d.Text}
}

func (d ReachChanged) words() Words {
	if d.AnswersAgain {
		return Words{Note: answersAgain}
	}
	return Words{Note: d.Text}
}

// JSON returns the stored form.
func (e Event) JSON() EventJSON {
	w := e.Words()
	j := EventJSON{
		At: e.At, AtKind: e.AtKind, Kind: e.Kind(), Subject: e.Subject, Scope: e.Scope, Fault: e.Fault, Since: e.Since, By: e.By,
		Old: w.Old, New: w.New, Note: w.Note,
	}
	switch d := e.Detail.(type) {
	case Faulted:
		j.Extent, j.AllNodes, j.Role, j.Turn, j.Setup = d.Extent, d.AllNodes, d.Role, d.Turn, d.Setup
	case LeaderChanged:
		j.OldEpoch, j.NewEpoch = d.OldEpoch, d.NewEpoch
	case ControllerChanged:
		j.OldEpoch, j.NewEpoch = d.OldEpoch, d.NewEpoch
	case ISRChanged:
		j.Removed = IDs(d.Removed)
	case Waited:
		j.Wait = d.Wait
	case GroupChanged:
		j.Rebalance = d.Rebalance
	case Recovered:
		j.Course, j.Rebalance = d.Course, d.Rebalance
	}
	return j
}

// MarshalJSON implements [json.Marshaler].
func (e Event) MarshalJSON() ([]byte, error) { return json.Marshal(e.JSON()) }

// UnmarshalJSON implements [json.Unmarshaler].
func (e *Event) UnmarshalJSON(data []byte) error {
	var j EventJSON
	err := json.Unmarshal(data, &j)
	*e = j.Event()
	return err
}

// Event parses the texts. A kind that this release does not know becomes [Noted].
func (j EventJSON) Event() Event {
	return Event{
		At: j.At, AtKind: j.AtKind, Subject: j.Subject, Scope: j.Scope, Fault: j.Fault, Since: j.Since, By: j.By, Detail: j.detail(),
	}
}

func (j *EventJSON) detail() Detail {
	switch j.Kind {
	case "":
		return nil
	case KindFault:
		return Faulted{Verb: j.New, Text: j.Note, Extent: j.Extent, AllNodes: j.AllNodes, Role: j.Role, Turn: j.Turn, Setup: j.Setup}
	case KindExit:
		return Exited{How: j.New, Why: j.Note}
	case KindLeader, KindOffline:
		return j.leaderChanged()
	case KindController, KindZooKeeperLeader:
		return ControllerChanged{j.Old, j.New, j.OldEpoch, j.NewEpoch, j.Kind == KindZooKeeperLeader}
	case KindQuorum:
		return VoterChanged{From: j.Old, To: j.New, Why: j.Note}
	case KindISR:
		return ISRChanged{Before: parseIDs(j.Old), After: parseIDs(j.New), Removed: parseIDs(j.Removed), Why: j.Note}
	case KindBelowMinISR:
		inSync, needed, _ := strings.Cut(j.New, " of ")
		return BelowMinISR{InSync: int(firstNumber(inSync)), Needed: int(firstNumber(needed))}
	case KindTruncated:
		return j.truncated()
	case KindLost:
		return Lost{Records: firstNumber(j.New), Why: j.Note}
	case KindWriteStall, KindReadStall:
		return Waited{
			For: parseLength(cmp.Or(j.New, j.Old)), IsRead: j.Kind == KindReadStall, IsOpen: j.New == "", Where: j.Note, Wait: j.Wait,
		}
	case KindGroup:
		if strings.HasPrefix(j.New, "broker-") {
			return CoordinatorMoved{From: ParseBroker(j.Old), To: ParseBroker(j.New)}
		}
		return GroupChanged{From: j.Old, To: j.New, Rebalance: j.Rebalance, Why: j.Note}
	case KindCommit:
		return CommitsPaused{Coordinator: j.Old, For: parseLength(j.New), IsOpen: j.New == ""}
	case KindRecovered:
		return Recovered{Took: j.New, Text: j.Note, Course: j.Course, Rebalance: j.Rebalance}
	case KindFinding:
		return Found{Kind: FindingKind(cmp.Or(j.New, j.Old)), HasEnded: j.New == "", Text: j.Note}
	case KindObserver:
		if j.Note == answersAgain {
			return ReachChanged{AnswersAgain: true}
		}
		return ReachChanged{Text: j.Note}
	}
	return Noted{Kind: j.Kind, Old: j.Old, New: j.New, Note: j.Note}
}

func (j *EventJSON) leaderChanged() LeaderChanged {
	d := LeaderChanged{From: ParseBroker(j.Old), To: ParseBroker(j.New), OldEpoch: j.OldEpoch, NewEpoch: j.NewEpoch}
	if d.IsOnlyReplica = j.Note == onlyReplica; !d.IsOnlyReplica {
		d.Why = j.Note
	}
	return d
}

func (j *EventJSON) truncated() LogTruncated {
	records, isAtLeast := strings.CutPrefix(j.New, AtLeast)
	d := LogTruncated{Records: firstNumber(records), IsAtLeast: isAtLeast, Why: j.Note}
	if d.Records == 0 {
		d.Which = records
	}
	if why, isCommitted := strings.CutSuffix(j.Note, cutsCommitted); isCommitted {
		d.Why, d.IsCommitted = strings.TrimSuffix(why, ": "), true
	}
	return d
}

// firstNumber returns 0 unless the first word of a text is a number.
func firstNumber(text string) int64 {
	word, _, _ := strings.Cut(text, " ")
	n, _ := strconv.ParseInt(word, 10, 64)
	return n
}

func parseLength(text string) time.Duration {
	length, _ := time.ParseDuration(text) // 0 if it is unknown
	return length
}

func parseIDs(list string) (ids []int32) {
	for word := range strings.SplitSeq(list, ",") {
		if id := ParseBroker(word); id >= 0 {
			ids = append(ids, id)
		}
	}
	return ids
}
