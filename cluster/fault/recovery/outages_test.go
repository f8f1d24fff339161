package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
)

// replaceBroker1 ends the session of broker-1, and gives its partitions to the others after 2.1 s.
func (s *stage) replaceBroker1() {
	s.now.Brokers[0].Registered = false
	s.partition(0, 2.1, 2, 2, 3)
	s.partition(1, 2.1, 2, 2, 3)
	s.partition(2, 2.1, 3, 3, 2)
}

// restoreBroker1 lets broker-1 register and lead again after 8.9 s.
func (s *stage) restoreBroker1() {
	s.now.Brokers[0].Registered = true
	s.now.Brokers[0].RegisteredAt = after(8.9)
	for id := range 3 {
		s.partition(id, 8.9, int32(id+1), 1, 2, 3)
	}
}

// leaderless returns how many partitions had no leader, and for how long. It names any other outage that no failover explains.
func leaderless(h outage.History) string {
	h = h.Notable().Where(func(s *outage.Span) bool { return s.Condition.StopsReads() || !s.IsPassing })
	others := h.In(admin.TooFewInSync, admin.AwaitsFollower, admin.ConditionUnknown)
	switch total := h.In(outage.WithoutLeader...).Total(); {
	case len(others.Spans) > 0 || h.Count(admin.Conditions...) > 0:
		return fmt.Sprintf("other or open outages: %+v", h.Spans)
	case total.Partitions > 0:
		return fmt.Sprintf("%d for %s", total.Partitions, total.Longest())
	}
	return ""
}

func TestARecordingRebuildsTheOutagesThatTheTrackerSaw(t *testing.T) {
	dir := t.TempDir()
	s := newStage()
	s.memory.writer = recording.NewWriter(dir + "/" + recording.Folder)
	s.look(-0.2, func() {})
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.5, func() {})
	s.look(2.5, s.replaceBroker1)
	s.memory.writer.Close()
	rebuilt, err := fault.Rebuild(recording.Of(dir), start, after(3))
	const want = "1 for 2.1s"
	tracked := leaderless(s.outages.History)
	if err != nil || leaderless(rebuilt) != tracked || tracked != want || rebuilt.Total().Longest() != 2100*time.Millisecond {
		t.Errorf("%v: rebuilt %q, tracked %q", err, leaderless(rebuilt), tracked)
	}
}

func TestATrackerThatWasHeldUpStillFindsTheFailover(t *testing.T) {
	kill := func(s *stage, at float64) {
		s.fault(at, "broker-1", cluster.Kill)
		s.status.Nodes[0].Exit = "signal 9"
	}
	const failover = "1 for 2.1s"
	for name, c := range map[string]struct {
		play func(s *stage)
		want string
	}{
		"no snapshot until the election": {func(s *stage) {
			kill(s, 0)
			s.look(3, s.replaceBroker1)
		}, failover},
		"no snapshot during a pause": {func(s *stage) {
			s.fault(0, "broker-1", cluster.Pause)
			s.look(3, s.replaceBroker1)
		}, failover},
		"the status comes after the election": {func(s *stage) {
			s.look(0.5, func() { s.now.Brokers[0].Error = "refuses connections" })
			s.look(2.5, s.replaceBroker1)
			kill(s, 0)
			s.look(3, func() {})
		}, failover},
		"it has handed over its partitions": {func(s *stage) {
			s.node("broker-1", cluster.Exited, 2.2)
			s.status.Nodes[0].Exit = "status 0"
			s.look(3, s.replaceBroker1)
		}, ""},
		"it was killed after it had left": {func(s *stage) {
			s.look(2.5, s.replaceBroker1)
			kill(s, 2.6)
			s.look(4, func() {})
		}, ""},
	} {
		dir := t.TempDir()
		s := newStage()
		s.memory.writer = recording.NewWriter(dir + "/" + recording.Folder)
		s.look(-0.2, func() {})
		c.play(s)
		s.memory.writer.Close()
		rebuilt, err := fault.Rebuild(recording.Of(dir), start, after(5))
		if tracked := leaderless(s.outages.History); err != nil || tracked != c.want || leaderless(rebuilt) != tracked {
			t.Errorf("%s: %v: tracked %q, rebuilt %q", name, err, tracked, leaderless(rebuilt))
		}
	}
}

func TestAnOutageLastsWhileAnOldRegistrationOutlastsItsSession(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, func() { s.now.Brokers[0].Error = "refuses connections" })
	s.node("broker-1", cluster.Starting, 1)
	s.look(1.1, func() {})
	s.look(2.2, s.replaceBroker1)
	if got := leaderless(s.outages.History); got != "1 for 2.1s" {
		t.Error(got)
	}
}

func TestAnOutageLastsUntilAnElectedBrokerAcceptsClients(t *testing.T) {
	s := newStage()
	s.now.Mode = admin.ModeKRaft
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, func() { s.now.Brokers[0].Error = "refuses connections" })
	s.look(2.2, func() {
		s.replaceBroker1()
		s.partition(0, 2.1, -1, 1)
	})
	s.node("broker-1", cluster.Starting, 5)
	s.look(9, s.restoreBroker1)
	if early := s.recovery("broker-1"); early != "" {
		t.Errorf("while it starts: %s", early)
	}
	s.node("broker-1", cluster.Serving, 10.4)
	s.look(10.5, func() { s.now.Brokers[0].Error = "" })
	if got := s.recovery("broker-1"); !strings.Contains(got, "writes stopped for 10.5 s") {
		t.Errorf("when it serves: %s", got)
	}
}

func TestAnOutageLastsWhileARestartedBrokerWaitsForItsOldSession(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, func() {})
	s.node("broker-1", cluster.Starting, 0.3)
	s.status.Nodes[0].AwaitsSession = true
	s.look(0.4, func() {})
	s.look(2.2, s.replaceBroker1)
	if got := leaderless(s.outages.History); got != "1 for 2.1s" {
		t.Error(got)
	}
}

func TestSilenceRightAfterARecoveryRevisesTheAnswer(t *testing.T) {
	s := newStage()
	before := s.loseAndRegainBroker1(t).Answer
	s.look(9.8, func() { s.now.Brokers[0].Error = "does not answer" })
	s.look(11, func() { s.now.Brokers[0].Error = "" })
	if now := s.clock(t, "broker-1").Answer; before.Worst.IsAtLeast || !now.Worst.IsAtLeast {
		t.Errorf("first %+v, then %+v", before, now)
	}
}

func (s *stage) loseAndRegainBroker1(t *testing.T) Clock {
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, func() {})
	s.look(2.2, func() {
		s.replaceBroker1()
		s.partition(0, 2.1, -1, 1)
	})
	s.node("broker-1", cluster.Serving, 8)
	s.look(9.1, s.restoreBroker1)
	if s.recovery("broker-1") == "" {
		t.Fatal("no recovery")
	}
	return s.clock(t, "broker-1")
}
