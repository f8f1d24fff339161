package contract

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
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
	var spans failure.Spans
	for _, after := range []time.Duration{time.Minute, 0, time.Second} {
		spans = append(spans, failure.Span{State: failure.TooFewInSync, From: failure.At(at.Add(after))})
	}
	d := Data{Failures: []failure.Failure{{Spans: spans}}}
	if got := d.beginOfTrouble(); !got.Equal(at) {
		t.Errorf("got %s, want %s", got, at)
	}
}

func TestATroubleIsLateIfNothingSawItBegin(t *testing.T) {
	looked := time.Unix(1e9, 0)
	failingAfter := func(d time.Duration) func(*Data) {
		return func(data *Data) {
			data.Failures = []failure.Failure{{Spans: failure.Spans{{State: failure.TooFewInSync, From: failure.At(looked.Add(d))}}}}
		}
	}
	known := &failure.Fault{Targets: []failure.Target{{Event: admin.Event{At: looked}}}}
	departed := func(since admin.Beginning) func(*Data) {
		return func(d *Data) {
			failingAfter(time.Minute)(d)
			d.Facts.Unseen = []impact.Impact{{Absence: &admin.Absence{Began: since}}}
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
		"a known fault":        {func(d *Data) { d.Facts.Faults = []impact.Impact{{Fault: known}} }, 0, false},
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
