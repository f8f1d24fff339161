package contract

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/tui/shared/failover"
)

func TestTheTimeOfAnEventMayOnlyBeABound(t *testing.T) {
	d := Data{}
	at := time.Unix(1e9, 0)
	if got, want := d.ClockOf(admin.Event{At: at, AtKind: admin.Before}), "before "+d.Local(at).Format(time.TimeOnly); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATroubleBeginsWithItsOldestOutage(t *testing.T) {
	at := time.Unix(1e9, 0)
	d := Data{Outages: outage.History{From: at.Add(-time.Hour)}}
	for _, after := range []time.Duration{time.Minute, 0, time.Second} {
		d.Outages.Spans = append(d.Outages.Spans, outage.Span{Condition: admin.TooFewInSync, From: at.Add(after)})
	}
	if got := d.beginOfFailure(); !got.Equal(at) {
		t.Errorf("got %s, want %s", got, at)
	}
}

func TestATopicShowsOnlyTheWaitsOfItsOwnProducers(t *testing.T) {
	at := time.Unix(1e9, 0)
	d := Data{Story: &failover.Story{}}
	for _, w := range []waits.Wait{
		{Does: waits.Write, Partition: waits.PartitionNamed("orders/1")},
		{Does: waits.Write, Partition: waits.PartitionNamed("pay/2")},
		{Does: waits.Read, Partition: waits.PartitionNamed("orders/3")},
	} {
		w.From, w.Seconds = at, 5
		d.Story.AllWaits = append(d.Story.AllWaits, w)
	}
	if got := d.StopsIn("orders", at); len(got) != 1 || got[0].Partition != 1 {
		t.Errorf("got %+v, want one stop in partition 1", got)
	}
}

func TestATroubleIsLateIfNothingSawItBegin(t *testing.T) {
	looked := time.Unix(1e9, 0)
	failingAfter := func(d time.Duration) func(*Data) {
		return func(data *Data) {
			data.Outages.Spans = []outage.Span{{Condition: admin.TooFewInSync, From: looked.Add(d)}}
		}
	}
	departed := func(since admin.Beginning) func(*Data) {
		return func(d *Data) {
			failingAfter(time.Minute)(d)
			d.Facts.Unseen = []Fault{{Absence: &admin.Absence{Began: since}}}
		}
	}
	for name, test := range map[string]struct {
		change func(*Data)
		begin  time.Duration // after the look
		isLate bool
	}{
		"in the first reading": {failingAfter(0), 0, true},
		"a minute later":       {failingAfter(time.Minute), time.Minute, false},
		"the logs date it":     {departed(admin.InferredBetween(looked.Add(-time.Hour), looked)), -time.Hour, true},
		"nothing dates it":     {departed(admin.BeganBefore(looked)), time.Minute, true},
		"without a snapshot":   {func(d *Data) { failingAfter(0)(d); d.Snapshot = nil }, 0, false},
		"a known fault":        {func(d *Data) { d.Facts.Faults = []Fault{{Began: looked}} }, 0, false},
	} {
		d := Data{Snapshot: &admin.Snapshot{Looks: admin.Looks{looked}}}
		test.change(&d)
		var states failover.States
		d.FillStates(&states)
		if begin := states.Begin().Sub(looked); begin != test.begin || d.IsLate(&states) != test.isLate {
			t.Errorf("%s: begins after %s, and is late: %v; want %s, %v", name, begin, d.IsLate(&states), test.begin, test.isLate)
		}
	}
	if calm := (Data{Snapshot: &admin.Snapshot{Looks: admin.Looks{looked}}}); calm.IsLate(&failover.States{}) {
		t.Error("a calm cluster has a late trouble")
	}
}

func TestTheStopsOfAShownFaultComeFromItsStory(t *testing.T) {
	begin := time.Unix(1000, 0)
	span := outage.Span{Condition: admin.Leaderless, From: begin, Partitions: []admin.TopicPartition{{Topic: "orders", Partition: 1}}}
	d := Data{Story: &failover.Story{
		Outages:  outage.History{From: begin, To: begin.Add(time.Hour), Spans: []outage.Span{span}},
		AllWaits: []waits.Wait{{Does: waits.Write, Partition: waits.PartitionNamed("orders/2"), From: begin, Open: true}},
	}}
	if got := d.StopsIn("orders", begin.Add(time.Minute)); len(got) != 2 || got[0].Partition != 2 || got[1].Partition != 1 {
		t.Errorf("got %+v, want the open wait and then the outage", got)
	}
}
