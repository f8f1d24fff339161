package admin

import (
	"encoding/json"
	"reflect"
	"testing"
)

// storedEvents has the fields that the releases have written after the time, and what they mean.
var storedEvents = map[string]Detail{
	`"kind":"fault","subject":"broker-2","new":"cut","note":"cut","extent":"broker-1","all_nodes":"rack:a","turn":2,"role":"x"`: Faulted{
		Verb: "cut", Text: "cut", Extent: "broker-1", AllNodes: "rack:a", Turn: 2, Role: "x",
	},
	`"kind":"leader","subject":"a/0","old":"none","new":"broker-0","old_epoch":3,"new_epoch":4`: LeaderChanged{
		From: -1, OldEpoch: 3, NewEpoch: 4,
	},
	`"kind":"offline","subject":"a/0","old":"broker-2","new":"none","note":"it has no other replica"`: LeaderChanged{
		From: 2, To: -1, IsOnlyReplica: true,
	},
	`"kind":"coordinator","subject":"coordinators","old":"coordinator-1","new":"coordinator-2"`: ControllerChanged{
		From: "coordinator-1", To: "coordinator-2", IsOfZooKeeper: true,
	},
	`"kind":"isr","subject":"a/0","old":"10,2","new":"10","removed":"2"`: ISRChanged{
		Before: []int32{10, 2}, After: []int32{10}, Removed: []int32{2},
	},
	`"kind":"cut","subject":"a/0","new":"5 records","note":"cut off by broker-1: they include committed records, ` +
		`so writes with acks=all may be lost"`: LogTruncated{Records: 5, IsCommitted: true, Why: "cut off by broker-1"},
	`"kind":"group","subject":"g","old":"broker-1","new":"broker-2","note":"its coordinator moved"`: CoordinatorMoved{From: 1, To: 2},

	`"kind":"cut","subject":"a/0","new":"at least 1 record"`:          LogTruncated{Records: 1, IsAtLeast: true},
	`"kind":"cut","subject":"a/0","new":"records from offset 7 on"`:   LogTruncated{Which: "records from offset 7 on"},
	`"kind":"lost","subject":"a/0","new":"50 acknowledged records"`:   Lost{Records: 50},
	`"kind":"below-min-isr","subject":"a/0","new":"1 of 2"`:           BelowMinISR{InSync: 1, Needed: 2},
	`"kind":"exit","subject":"broker-1","new":"signal 9"`:             Exited{How: "signal 9"},
	`"kind":"stall","subject":"a/0","old":"500ms"`:                    Waited{For: 5e8, IsOpen: true},
	`"kind":"unread","subject":"g","new":"2.1s","wait":{}`:            Waited{For: 21e8, IsRead: true, Wait: json.RawMessage("{}")},
	`"kind":"group","subject":"g","old":"1 member","new":"2 members"`: GroupChanged{From: "1 member", To: "2 members"},
	`"kind":"commit","subject":"g","old":"broker-1"`:                  CommitsPaused{Coordinator: "broker-1", IsOpen: true},
	`"kind":"recovered","subject":"c","new":"3.0 s","rebalance":"r"`:  Recovered{Took: "3.0 s", Rebalance: "r"},
	`"kind":"finding","subject":"a","old":"refused"`:                  Found{Kind: Refused, HasEnded: true},
	`"kind":"observer","subject":"cluster","note":"answers again"`:    ReachChanged{AnswersAgain: true},
	`"kind":"quorum","subject":"controller-1","new":"silent"`:         VoterChanged{To: SilentVoter},
	`"kind":"from-a-later-release","subject":"a","old":"1","new":"2"`: Noted{Kind: "from-a-later-release", Old: "1", New: "2"},
}

func storedLine(fields string) string { return `{"at":"2026-03-14T12:00:00Z",` + fields + "}" }

func TestAStoredEventHasItsValuesAndIsWrittenAsItWasRead(t *testing.T) {
	for fields, want := range storedEvents {
		var e Event
		if err := json.Unmarshal([]byte(storedLine(fields)), &e); err != nil || !reflect.DeepEqual(e.Detail, want) {
			t.Errorf("%s: got %+v and %v, want %+v", fields, e.Detail, err, want)
		}
		if again, err := json.Marshal(e); err != nil || string(again) != storedLine(fields) {
			t.Errorf("%s is written as %s: %v", fields, again, err)
		}
	}
}

func FuzzEventJSON(f *testing.F) {
	for fields := range storedEvents {
		f.Add([]byte(storedLine(fields)))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		var e Event
		if json.Unmarshal(line, &e) != nil {
			return
		}
		if again := e.JSON().Event(); again.Kind() != e.Kind() {
			t.Errorf("%s has the kind %q, and then %q", line, e.Kind(), again.Kind())
		}
	})
}
