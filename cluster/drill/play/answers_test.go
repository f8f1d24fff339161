package play

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/fault/recovery"
)

func TestACaseWithoutRecordsTakesItsFaultsFromItsTimeline(t *testing.T) {
	start := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	c := Case{
		Timeline: []admin.Event{{At: start, Kind: admin.KindFault, Subject: "broker-2", New: "kill"}},
		Answers:  []Answer{{"broker-1 killed", "of another fault"}, {"broker-2 killed", "nothing stopped"}},
		Measured: &Measured{Stalls: []waits.Wait{{Client: "shop", Does: waits.Write, From: start.Add(time.Second), Seconds: 3}}},
	}
	if got := c.Faults().Records; len(got) != 1 || got[0].Saved != "nothing stopped" || len(got[0].Waits) != 1 {
		t.Errorf("got %+v", got)
	}

	c.Story.Records = []recovery.Record{{Saved: "of the supervisor"}}
	if got := c.Faults().Records; got[0].Saved != "of the supervisor" {
		t.Errorf("with records: got %+v", got)
	}
}
