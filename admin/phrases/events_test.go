package phrases

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestATruncationCountsItsRecords(t *testing.T) {
	for records, want := range map[string]string{
		"1 record":                 "at least 1 record is gone",
		"11 records":               "at least 11 records are gone",
		"at least 11 records":      "at least 11 records are gone",
		"records from offset 4 on": "records from offset 4 on are gone",
	} {
		if _, _, got, _ := EventColumns(admin.EventJSON{Kind: admin.KindTruncated, New: records}.Event()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAWaitToWriteNamesItsClient(t *testing.T) {
	for want, e := range map[string]admin.Event{
		"orders/0 writer-1 cannot write":              {Subject: "orders/0", By: "writer-1", Detail: admin.Waited{IsOpen: true}},
		"orders/0 writer-1 could not write for 3.0 s": {Subject: "orders/0", By: "writer-1", Detail: admin.Waited{For: 3 * time.Second}},
		"billing could not write for 3.0 s":           {Subject: "billing", By: "proxy-1", Detail: admin.Waited{For: 3 * time.Second}},
	} {
		if _, subject, change, _ := EventColumns(e); subject+" "+change != want {
			t.Errorf("got %q, want %q", subject+" "+change, want)
		}
	}
}

func TestTheChangeAndTheNoteOfAnEvent(t *testing.T) {
	for want, e := range map[string]admin.Event{
		"1,2 -> none|":                          {Detail: admin.ISRChanged{Before: []int32{1, 2}}},
		"|":                                     {Detail: admin.ISRChanged{}},
		"Stable|":                               {Detail: admin.GroupChanged{To: "Stable"}},
		"Empty|":                                {Detail: admin.GroupChanged{From: "Empty"}},
		"broker-2 again|epoch 0 -> 1":           {Detail: admin.LeaderChanged{From: 2, To: 2, NewEpoch: 1}},
		"broker-1 -> broker-2|epoch 3 -> 0":     {Detail: admin.LeaderChanged{From: 1, To: 2, OldEpoch: 3}},
		"kdrill kill broker-1|by console":       {By: "console", Detail: admin.Faulted{Verb: "kill", Text: "kdrill kill broker-1"}},
		"stuck: billing reads nothing|":         {Detail: admin.Found{Kind: "stuck", Text: "billing reads nothing"}},
		"no longer stuck|":                      {Detail: admin.Found{Kind: "stuck", HasEnded: true}},
		"session ended, before this time|":      {AtKind: admin.Before, Detail: admin.Noted{Kind: admin.KindSession}},
		"fault of its coordinator broker-2|":    {Detail: admin.CommitsPaused{Coordinator: "broker-2", IsOpen: true}},
		"committed again within 2.5 s|":         {Detail: admin.CommitsPaused{Coordinator: "broker-2", For: 2500 * time.Millisecond}},
		"the fault lasted 3.0 s|":               {Detail: admin.Recovered{Took: "3.0 s"}},
		"group rebalanced after 3.0 s|":         {Detail: admin.Recovered{Took: "3.0 s", Rebalance: "email-3 left"}},
		"the fault is over|nothing observed it": {Detail: admin.Recovered{Text: "nothing observed it"}},
		"cannot write|":                         {Subject: "orders/0", Detail: admin.Waited{IsOpen: true}},
	} {
		if _, _, change, note := EventColumns(e); change+"|"+note != want {
			t.Errorf("got %q, want %q", change+"|"+note, want)
		}
	}
}
