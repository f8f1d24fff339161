package phrases

import (
	"testing"

	"kdrill/admin"
)

func TestATruncationCountsItsRecords(t *testing.T) {
	for records, want := range map[string]string{
		"1 record":                 "at least 1 record is gone",
		"11 records":               "at least 11 records are gone",
		"at least 11 records":      "at least 11 records are gone",
		"records from offset 4 on": "records from offset 4 on are gone",
	} {
		if _, _, got, _ := EventColumns((admin.Event{Kind: admin.KindTruncated, New: records})); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAWaitToWriteNamesItsClient(t *testing.T) {
	for want, e := range map[string]admin.Event{
		"orders/0 writer-1 cannot write":              {Subject: "orders/0", By: "writer-1"},
		"orders/0 writer-1 could not write for 3.0 s": {Subject: "orders/0", By: "writer-1", New: "3s"},
		"billing could not write for 3.0 s":           {Subject: "billing", By: "proxy-1", New: "3s"},
	} {
		e.Kind = admin.KindWriteStall
		if _, subject, change, _ := EventColumns(e); subject+" "+change != want {
			t.Errorf("got %q, want %q", subject+" "+change, want)
		}
	}
}

func TestTheChangeAndTheNoteOfAnEvent(t *testing.T) {
	for want, e := range map[string]admin.Event{
		"1,2 -> none|":                          {Kind: admin.KindISR, Old: "1,2"},
		"|":                                     {Kind: admin.KindISR},
		"Stable|":                               {Kind: admin.KindGroup, New: "Stable"},
		"Empty|":                                {Kind: admin.KindGroup, Old: "Empty"},
		"broker-2 again|epoch 0 -> 1":           {Kind: admin.KindLeader, Old: "broker-2", New: "broker-2", NewEpoch: 1},
		"broker-1 -> broker-2|epoch 3 -> 0":     {Kind: admin.KindLeader, Old: "broker-1", New: "broker-2", OldEpoch: 3},
		"kdrill kill broker-1|by console":       {Kind: admin.KindFault, New: "kill", Note: "kdrill kill broker-1", By: "console"},
		"stuck: billing reads nothing|":         {Kind: admin.KindFinding, New: "stuck", Note: "billing reads nothing"},
		"no longer stuck|":                      {Kind: admin.KindFinding, Old: "stuck"},
		"session ended, before this time|":      {Kind: admin.KindSession, AtKind: admin.Before},
		"fault of its coordinator broker-2|":    {Kind: admin.KindCommit, Old: "broker-2"},
		"committed again within 2.5 s|":         {Kind: admin.KindCommit, Old: "broker-2", New: "2.5s"},
		"the fault lasted 3.0 s|":               {Kind: admin.KindRecovered, New: "3.0 s"},
		"group rebalanced after 3.0 s|":         {Kind: admin.KindRecovered, New: "3.0 s", Rebalance: "email-3 left"},
		"the fault is over|nothing observed it": {Kind: admin.KindRecovered, Note: "nothing observed it"},
		"cannot write|":                         {Kind: admin.KindWriteStall, Subject: "orders/0"},
	} {
		if _, _, change, note := EventColumns(e); change+"|"+note != want {
			t.Errorf("got %q, want %q", change+"|"+note, want)
		}
	}
}
