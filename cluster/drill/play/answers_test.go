package play

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
)

func TestACaseWithoutAFailureTakesItsFaultsFromItsTimeline(t *testing.T) {
	start := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	c := Case{
		Timeline: []admin.Event{{At: start, Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}}},
		Answers:  []Answer{{"broker-1 killed", "of another fault"}, {"broker-2 killed", "nothing stopped"}},
		Measured: &Measured{Stalls: []waits.Wait{{Client: "shop", Does: waits.Write, From: start.Add(time.Second), Seconds: 3}}},
	}
	if f, got := c.Faults(); len(got) != 1 || got[0].Cost() != "nothing stopped" || len(got[0].Spans.Waits(f.AsOf)) != 1 {
		t.Errorf("got %+v", got)
	}

	paused := admin.Event{At: start, Subject: "broker-3", Detail: admin.Faulted{Verb: "pause"}}
	c.Failure.Faults = []failure.Fault{{Targets: []failure.Target{{Event: paused}}}}
	if _, got := c.Faults(); len(got) != 1 || got[0].Names[0] != "broker-3 paused" {
		t.Errorf("with the failure of the supervisor: got %+v", got)
	}
}
