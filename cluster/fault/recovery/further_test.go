package recovery

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// shownClocks returns the clocks as other programs read them.
func (s *stage) shownClocks() []Clock {
	s.show()
	return Clocks(&cluster.Status{Faults: s.shown})
}

func (s *stage) answers() string {
	var all []string
	for _, c := range s.shownClocks() {
		all = append(all, c.What()+": "+c.result(s.now.At).Answer.String())
	}
	return strings.Join(all, "\n")
}

func TestEachFaultOfOneProcessHasItsOwnClock(t *testing.T) {
	for _, verbs := range [][2]cluster.Verb{
		{cluster.Pause, cluster.Kill},
		{cluster.Pause, cluster.Stop},
		{cluster.Pause, cluster.Restart},
		{cluster.Pause, cluster.KindExit},
		{cluster.Kill, cluster.Kill}, // while it starts again
	} {
		s := newStage()
		s.fault(0, "broker-1", verbs[0])
		s.look(0.1, nothing)
		s.look(2.2, s.replaceBroker1)
		s.fault(4, "broker-1", verbs[1])
		s.look(4.1, nothing)

		clocks := s.shownClocks()
		if len(clocks) != 2 || !clocks[0].IsReplaced || clocks[0].Open() || !clocks[1].WasAway || clocks[1].Left(after(4.1)) != 0 {
			t.Fatalf("%s: got %+v, want a replaced clock and an open one", verbs, clocks)
		}
		if open := fault.Open(&cluster.Status{Faults: s.shown}); len(open) != 1 || !open[0].At.Equal(after(4)) {
			t.Errorf("%s: can undo %+v, want only the second fault", verbs, open)
		}

		s.event(8, admin.KindStarted, "broker-1", "", "")
		s.node("broker-1", cluster.Serving, 8)
		s.look(9.1, s.restoreBroker1)
		if got := s.recovery("broker-1"); !strings.HasPrefix(got, "4.9 s: ") {
			t.Errorf("%s: got %q, want a recovery 4.9 s after the second fault", verbs, got)
		}
		want := "broker-1 " + fault.Of(verbs[0]).Past + ": all 3 partitions took no writes for 2.1 s: " +
			"1 partition lost its leader, 2 waited for a follower's ack\n" +
			"broker-1 " + fault.Of(verbs[1]).Past + ": all 3 partitions stayed writable"
		if got := s.answers(); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestAKillTakesOverTheOutageOfAPause(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Pause)
	s.look(0.1, nothing)
	s.fault(1.2, "broker-1", cluster.Kill)
	s.look(1.3, nothing)
	if left := s.shownClocks()[1].Left(after(1.5)).Round(10 * time.Millisecond); left != 500*time.Millisecond {
		t.Errorf("the session ends in %s, want 500ms", left)
	}

	elected := s.withOutage(admin.Event{At: after(2.1), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"})
	s.look(2.2, s.replaceBroker1)
	clocks := s.shownClocks()
	pause, kill := clocks[0].result(s.now.At).Answer, clocks[1].result(s.now.At).Answer
	if !strings.Contains(pause.Main.Long(), "for 1.2 s") || !strings.Contains(kill.Main.Long(), "for 900 ms") {
		t.Errorf("got %q and %q, want 1.2 s and 900 ms", pause, kill)
	}
	if !strings.HasSuffix(kill.String(), "for 2.1 s including other faults") || elected.Note != "2.1 s without a leader" {
		t.Errorf("got %q and %q, want 2.1 s for the whole outage", kill, elected.Note)
	}
}

func TestAPausedBrokerThatWakesUpToStopHasNotReturned(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Pause)
	s.look(2.2, s.replaceBroker1)
	s.event(4, admin.KindFault, "broker-1", "", string(cluster.Stop))
	s.event(4.1, admin.KindJoined, "broker-1", "", "")
	s.event(4.3, admin.KindExit, "broker-1", "", "status 0")
	s.look(4.31, func() { s.now.Brokers[0].Registered, s.now.Brokers[0].RegisteredAt = true, after(4.1) })
	if got := s.shownClocks()[1].Phase(); got != Away {
		t.Errorf("the stopped broker is %s, want %s", got, Away)
	}
}

func TestTheLossOfAPauseIsCountedAfterTheKill(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Pause)
	s.event(2.1, admin.KindLeader, "orders/0", "broker-1", "broker-2")
	s.event(2.2, admin.KindLost, "orders/0", "", "100 acknowledged records")
	s.fault(4, "broker-1", cluster.Kill)
	s.onEvent(admin.Event{At: after(60), Kind: admin.KindTruncated, Subject: "orders/0", New: "122 records", By: "broker-1"})
	clocks := s.shownClocks()
	if pause, kill := clocks[0].Loss(), clocks[1].Loss(); pause.String() != "122 records are lost" || !kill.IsZero() {
		t.Errorf("the pause has lost %+v, and the kill %+v", pause, kill)
	}
}
