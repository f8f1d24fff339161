package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// A fault for applications has a clock like others: it names the applications, and is over when it is healed.
func TestAFaultForApplicationsHasAClock(t *testing.T) {
	began := time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	at := func(seconds int) time.Time { return began.Add(time.Duration(seconds) * time.Second) }
	c := newClock(admin.Event{At: began, Kind: admin.KindFault, Subject: admin.Applications, New: "fail", Extent: "produce --client billing --error REQUEST_TIMED_OUT"}, nil, cluster.NodeStatus{})
	if what := c.What(); what != "produce requests of client billing get REQUEST_TIMED_OUT" {
		t.Error(what)
	}
	for _, step := range []struct {
		event admin.Event
		want  string
		open  bool
	}{
		{admin.Event{At: at(2), Kind: admin.KindWriteStall, Subject: "billing", Old: "1.5s", By: "proxy-1"}, "billing has not been able to write for 1.5 s", true},
		{admin.Event{At: at(4), Kind: admin.KindHealed, Subject: admin.Applications, New: "served"}, "billing has not been able to write for 3.5 s", false},
		{admin.Event{At: at(5), Kind: admin.KindWriteStall, Subject: "billing", New: "4.1s", By: "proxy-1"}, "billing could not write for 4.1 s", false},
	} {
		c.measured(step.event)
		c.onEvent(step.event)
		if got := c.Applications[0].String(step.event.At); got != step.want {
			t.Errorf("%q, want %q", got, step.want)
		}
		if c.Phase() == Recovered == step.open {
			t.Errorf("after %s: recovered %v", step.event.Kind, c.Phase() == Recovered)
		}
	}
	if c.Took() != 4*time.Second || len(c.Stalled) > 0 {
		t.Errorf("%v, %+v", c.Took(), c.Interruptions)
	}
}

// The record of a fault for applications waits until they work again, but not forever.
func TestRecordWaitsUntilApplicationsWork(t *testing.T) {
	for _, tt := range []struct {
		name   string
		report bool // the application writes again
		want   string
	}{
		{"it writes again", true, "3.0 s: the brokers are not affected; billing could not write for 2.4 s"},
		{"it still waits", false, "3.0 s: the brokers are not affected; billing has not been able to write for 1.9 s"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newStage()
			stalled := func(at float64, old, took string) {
				s.onEvent(admin.Event{At: after(at), Kind: admin.KindWriteStall, Subject: "billing", Old: old, New: took, By: "proxy-1"})
			}
			s.onEvent(admin.Event{At: after(0), Kind: admin.KindFault, Subject: admin.Applications, New: "fail", Extent: "produce --error NOT_ENOUGH_REPLICAS --for 3s"})
			stalled(2, "900ms", "")
			s.event(3, admin.KindHealed, admin.Applications, "", "served")
			if got := s.recovery(admin.Applications); got != "" || s.Due().IsZero() {
				t.Fatalf("recorded before the application writes again: %q", got)
			}
			if tt.report {
				stalled(3.5, "", "2.4s")
			} else {
				s.settleAfter(reportTime)
			}
			if got := s.recovery(admin.Applications); got != tt.want || !s.Due().IsZero() {
				t.Errorf("%q, want %q", got, tt.want)
			}
		})
	}
}
