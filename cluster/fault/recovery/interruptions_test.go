package recovery

import (
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// Clients need longer than the cluster: the clock follows their stalls after the recovery. Stalls that begin later have another cause.
func TestAFaultKeepsWhatClientsFeltOfIt(t *testing.T) {
	s := newStage()
	felt := func(at float64, partition, soFar, all string) {
		s.onEvent(admin.Event{At: after(at), Kind: admin.KindWriteStall, Subject: partition, Old: soFar, New: all, By: "client-1"})
	}
	s.dies()
	felt(0.5, "orders/0", "400ms", "")
	felt(0.5, "orders/1", "300ms", "")
	if c := s.clock(t, "broker-1"); len(c.Stalled) != 2 || !c.Stalled[0].Since.Equal(after(0.1)) {
		t.Errorf("%+v", c.Stalled)
	}
	felt(3, "orders/1", "", "2.8s")
	s.returns()
	if s.recovery("broker-1") == "" {
		t.Fatal("it has not recovered")
	}
	s.onEvent(admin.Event(s.recorded[len(s.recorded)-1]))
	felt(8, "orders/0", "", "7.9s")
	felt(9, "orders/2", "300ms", "")
	if c := s.clock(t, "broker-1"); len(c.Stalled) != 0 || human.Seconds(c.Stall) != "7.9 s" {
		t.Errorf("%+v, %s", c.Stalled, c.Stall)
	}
	s.fault(20, "broker-2", cluster.Pause)
	reads := func(at float64, soFar, all string) {
		s.onEvent(admin.Event{At: after(at), Kind: admin.KindReadStall, Subject: "g1", Old: soFar, New: all, By: "g1"})
	}
	reads(20.9, "800ms", "")
	if c := s.clock(t, "broker-2"); len(c.Unread) != 1 || !c.Unread[0].Since.Equal(after(20.1)) {
		t.Errorf("%+v", c.Unread)
	}
	reads(23, "", "2.9s")
	if c := s.clock(t, "broker-2"); len(c.Unread) != 0 || human.Seconds(c.ReadStall) != "2.9 s" || c.Stall != 0 {
		t.Errorf("%+v, %s, %s", c.Unread, c.ReadStall, c.Stall)
	}
	felt(21, "orders/0", "900ms", "")
	s.event(22, admin.KindExit, "client-1", "", "signal 9")
	if c := s.clock(t, "broker-2"); len(c.Stalled) != 0 {
		t.Errorf("a client that has ended feels %+v", c.Stalled)
	}
}

func TestAFaultOfAWriterIsOverWhenItIsUndoneOrTheWriterExits(t *testing.T) {
	for _, end := range []admin.Kind{admin.KindHealed, admin.KindExit} {
		s := newStage()
		s.event(1, admin.KindFault, "writer-1", "", string(cluster.Starve))
		s.look(2, nothing)
		if got := s.recovery("writer-1"); got != "" {
			t.Errorf("before its end: %q", got)
		}
		s.event(4, end, "writer-1", "", "")
		if got := s.recovery("writer-1"); got != "3.0 s: the brokers are not affected" {
			t.Errorf("%s: got %q", end, got)
		}
	}
}
