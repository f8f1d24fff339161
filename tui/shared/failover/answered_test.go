package failover

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/testkit/eventtest"
	"kdrill/cluster"
)

func TestAStepShowsEffectsThatWerePolledLater(t *testing.T) {
	start := time.Unix(1000, 0)
	for next, want := range map[time.Duration]time.Duration{
		time.Millisecond: 300 * time.Millisecond, 200 * time.Millisecond: 100 * time.Millisecond, time.Minute: 300 * time.Millisecond,
	} {
		if got := settled([]Step{{At: start}, {At: start.Add(next)}}).Sub(start); got != want {
			t.Errorf("with the next step after %s: %s, want %s", next, got, want)
		}
	}
}

func TestAWaitThatBeganBeforeTheFaultCountsForItsPartition(t *testing.T) {
	stall := admin.Event{At: faultTime, Subject: "orders/3", By: "writer-1", Detail: admin.Waited{IsOpen: true, For: 2 * time.Second}}
	eventtest.Edit(&stall, func(d *admin.Waited) { d.Wait = waits.Wait{From: atSecond(-2)}.Details() })
	s := storyOf(faultAt(0, cluster.Kill, "broker-2"), stall)
	if got := s.Spans.Waits(s.AsOf); len(got) != 1 || got[0].Number != 3 || !got[0].Open {
		t.Errorf("got %+v", got)
	}
}
