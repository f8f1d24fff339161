package recovery

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
)

// dies kills broker-1, which leads orders/0, and ends its session.
func (s *stage) dies() {
	s.fault(0, "broker-1", cluster.Kill)
	s.failsOver()
}

func (s *stage) failsOver() {
	s.event(2, admin.KindSession, "broker-1", "", "")
	s.event(2.02, admin.KindController, "controller", "broker-1", "broker-2")
	s.event(2.1, admin.KindOffline, "orders/0", "broker-1", "none")
	s.event(2.104, admin.KindLeader, "orders/0", "none", "broker-2")
	s.look(2.2, func() {
		s.now.Brokers[0].Registered = false
		s.partition(0, 2.104, 2, 2, 3)
		s.partition(1, 2.11, 2, 2, 3)
		s.partition(2, 2.12, 3, 3, 2)
	})
}

func (s *stage) returns() {
	s.event(5, admin.KindStarted, "broker-1", "", "4711")
	s.event(5.2, admin.KindJoined, "broker-1", "", "")
	s.look(5.3, func() { s.now.Brokers[0].Registered, s.now.Brokers[0].Epoch = true, 99 })
	s.look(5.7, func() {
		s.partition(0, 5.5, 2, 2, 3, 1)
		s.partition(1, 5.5, 2, 2, 3, 1)
		s.partition(2, 5.6, 3, 3, 2, 1)
	})
}

// Until its session ends, a dead broker can be elected as the preferred leader. The snapshot of that may precede the event.
func TestAHandoverToADeadBrokerEndsNoOutage(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(1.1, func() { s.partition(1, 1.1, 1, 2, 3, 1) })

	elected := s.withOutage(admin.Event{At: after(1.1), Kind: admin.KindLeader, Subject: "orders/1", Old: "broker-2", New: "broker-1"})
	if elected.Note != "" {
		t.Errorf("the election says %q, but broker-2 led until then", elected.Note)
	}
}

func TestAnOutageIsDatedFromTheFault(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	c := s.clock(t, "broker-1")
	if c.Left(after(0.5)).Seconds() != 1.5 || c.state() != "session timeout in 1.5 s" ||
		c.ToLead != 1 || c.AwaitsUser() {
		t.Errorf("%+v %q", c, c.state())
	}
	elected := s.withOutage(admin.Event{At: after(2.104), Kind: admin.KindLeader, Subject: "orders/0", Old: "none", New: "broker-2"})
	if elected.Note != "2.1 s without a leader" {
		t.Errorf("the election says %q", elected.Note)
	}
	s.failsOver()
	if c = s.clock(t, "broker-1"); c.state() != "failure detected after 2.0 s" ||
		!c.AwaitsUser() || s.recovery("broker-1") != "" {
		t.Errorf("%q, waits %v, over %q", c.state(), c.AwaitsUser(), s.recovery("broker-1"))
	}
	s.returns()
	const want = "5.6 s: at least 1 partition had no leader, the longest for 2.1 s; away for 5.2 s, in sync 400 ms later"
	if s.recovery("broker-1") != want {
		t.Errorf("%q, want %q", s.recovery("broker-1"), want)
	}
	if c = s.clock(t, "broker-1"); c.Open() || !c.OverAt.Equal(after(5.6)) {
		t.Errorf("the screen says something else: %+v", c)
	}
}

// A supervisor dies during a fault. The next one only knows the recorded events and its own snapshots.
func TestAFaultGoesOnAfterTheDeathOfTheSupervisor(t *testing.T) {
	whole := newStage()
	whole.dies()
	whole.returns()
	for gap, want := range map[string]string{
		"while the session lasts": "5.6 s: writes stopped for 2.1 s on all 3 partitions;" + why[1:] +
			"; away for 5.2 s, in sync 400 ms later",
		"after the election": whole.recovery("broker-1"),
	} {
		s := newStage()
		next := newStage()
		next.last = nil
		next.fault(0, "broker-1", cluster.Kill)
		if s.dies(); gap == "after the election" {
			next.event(2, admin.KindSession, "broker-1", "", "")
			next.event(2.1, admin.KindOffline, "orders/0", "broker-1", "none")
			next.event(2.104, admin.KindLeader, "orders/0", "none", "broker-2")
		} else {
			next.look(1, func() {})
		}
		next.look(2.2, func() { next.now.Topics, next.now.Brokers = s.now.Topics, s.now.Brokers })
		next.returns()
		if next.recovery("broker-1") != want {
			t.Errorf("%s: %q, want %q", gap, next.recovery("broker-1"), want)
		}
	}
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.event(1, admin.KindDown, "cluster", "", "")
	if s.show(); s.shown != nil {
		t.Errorf("open after the cluster went down: %s", s.shown)
	}
}

func TestHalfOfAnEvenEnsembleIsNoQuorum(t *testing.T) {
	s := newStage()
	s.status.Nodes = append(s.status.Nodes, cluster.NodeStatus{Name: "coordinator-4", Role: cluster.Coordinator, ID: 4, Address: "z4", State: cluster.Serving, Since: after(-60)})
	s.fault(0, "broker-1", cluster.Kill)
	for at, want := range []string{
		"session timeout in 1.5 s", "no quorum, so no failover: only 2 of 4 ZooKeeper nodes run",
	} {
		s.fault(float64(at)/10+0.1, fmt.Sprintf("coordinator-%d", at+3), cluster.Kill)
		s.look(0.5, func() {})
		if c := s.clock(t, "broker-1"); c.state() != want {
			t.Errorf("%d of 4 were killed: %q, want %q", at+1, c.state(), want)
		}
	}
}

// Nothing observed the cluster during the failover: the broker leads no partitions now, but it may have led some.
func TestWhatABrokerLedIsNotKnownIfNothingLooked(t *testing.T) {
	s := newStage()
	s.restart()
	s.fault(0, "broker-1", cluster.Kill)
	s.event(5, admin.KindStarted, "broker-1", "", "4711")
	s.look(6, func() {
		s.now.Brokers[0].Registered = false
		for id := range 3 {
			s.partition(id, 2.1, 2, 2, 3)
		}
	})
	s.event(7, admin.KindJoined, "broker-1", "", "")
	s.look(8, func() {
		s.now.Brokers[0].Registered, s.now.Brokers[0].Epoch = true, 99
		for id := range 3 {
			s.partition(id, 7.5, 2, 2, 3, 1)
		}
	})
	const want = "7.5 s: its effect on partitions was not observed; away for 7.0 s, in sync 500 ms later"
	if got := s.recovery("broker-1"); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// A supervisor that has just started does not know the nodes on other hosts yet.
func TestCoordinatorsThatWereJustFoundAreNotSaidToBeDown(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	for sure, want := range map[bool]string{
		false: "session timeout in 1.5 s", true: "no quorum, so no failover: only 0 of 3 ZooKeeper nodes run",
	} {
		for i, n := range s.status.Nodes {
			if n.Role == cluster.Coordinator {
				s.status.Nodes[i].State, s.status.Nodes[i].SSH, s.status.Nodes[i].Since = cluster.Starting, "kafka1", time.Now()
				if sure {
					s.status.Nodes[i].Since = time.Now().Add(-time.Minute)
				}
			}
		}
		s.look(1, func() {})
		if c := s.clock(t, "broker-1"); c.state() != want {
			t.Errorf("sure %v: %q, want %q", sure, c.state(), want)
		}
	}
}

// Two of three brokers are killed one after the other and return in reverse order. Each has its own recovery.
func TestTwoFaultsAreOverEachAtItsTime(t *testing.T) {
	s := newStage()
	s.dies()
	s.fault(3, "broker-2", cluster.Kill)
	s.look(3.1, func() {})
	s.event(3.5, admin.KindLeader, "orders/2", "broker-3", "broker-2") // the controller does not know yet
	s.event(5, admin.KindSession, "broker-2", "", "")
	for id := range 3 {
		s.event(5.1, admin.KindLeader, s.partitionName(id), "broker-2", "broker-3")
	}
	s.look(5.2, func() {
		s.now.Brokers[1].Registered = false
		for id := range 3 {
			s.partition(id, 5.1, 3, 3)
		}
	})
	if c := s.clock(t, "broker-2"); c.ToLead != 3 || c.LedAgain != 3 || c.Outage.Seconds() != 2.1 {
		t.Errorf("%+v", c)
	}
	s.event(6, admin.KindJoined, "broker-2", "", "")
	s.node("broker-2", cluster.Serving, 6)
	s.look(6.5, func() {
		s.now.Brokers[1].Registered, s.now.Brokers[1].Epoch = true, 98
		for id := range 3 {
			s.partition(id, 6.4, 3, 3, 2)
		}
	})
	const second = "3.4 s: writes stopped for 3.4 s on all 3 partitions; below min ISR; away for 3.0 s, in sync 400 ms later"
	if got, other := s.recovery("broker-2"), s.recovery("broker-1"); got != second || other != "" {
		t.Errorf("%q; broker-1 %q", got, other)
	}
	s.event(8, admin.KindJoined, "broker-1", "", "")
	s.node("broker-1", cluster.Serving, 8)
	s.look(8.5, func() {
		s.now.Brokers[0].Registered, s.now.Brokers[0].Epoch = true, 99
		for id := range 3 {
			s.partition(id, 8.4, 3, 3, 2, 1)
		}
	})
	const first = "8.4 s: at least 1 partition had no leader, the longest for 2.1 s; away for 8.0 s, in sync 400 ms later"
	if got := s.recovery("broker-1"); got != first {
		t.Errorf("%q", got)
	}
}

func (s *stage) partitionName(id int) string {
	return admin.TopicPartition{Topic: "orders", Partition: int32(id)}.String()
}

func TestAFaultWithoutFailoverSaysHowLongItTook(t *testing.T) {
	for what, harm := range map[string]func(*stage){
		"":                       func(*stage) {},
		"not registered":         func(s *stage) { s.now.Brokers[0].Registered = false },
		"does not answer":        func(s *stage) { s.now.Brokers[0].Error = "did not answer within 900 ms" },
		"out of an isr":          func(s *stage) { s.partition(1, 1, 2, 2, 3) },
		"has not answered since": func(s *stage) { s.now.Brokers[0].Answered = after(1.2) },
		"answered too soon":      func(s *stage) { s.now.Brokers[0].Answered = after(1.7) },
		"registration not known": func(s *stage) { s.now.Brokers[0].Epoch = 0 },
	} {
		s := newStage()
		s.fault(0, "broker-1", cluster.Pause)
		s.look(1, func() {})
		s.event(1.3, admin.KindResumed, "broker-1", "", "")
		s.node("broker-1", cluster.Serving, 1.3)
		s.look(2.5, func() { s.now.Brokers[0].Answered = after(2.4); harm(s) })
		want := ""
		if what == "" {
			want = "1.3 s: writes stopped for 1.3 s on all 3 partitions; " +
				"1 partition waited for its leader, 2 waited for a follower's ack; " +
				"no failover: back after 1.3 s"
		}
		if got := s.recovery("broker-1"); got != want {
			t.Errorf("%q: %q", what, got)
		}
	}
	s := newStage()
	s.fault(0, "broker-1", cluster.Pause)
	s.event(1.3, admin.KindResumed, "broker-1", "", "")
	s.node("broker-1", cluster.Serving, 1.3)
	s.look(2.5, func() { s.now.Brokers[0].Answered = after(2.4); s.now.Brokers[0].Epoch++ })
	if got := s.recovery("broker-1"); !strings.Contains(got, "1 partition had no leader") {
		t.Errorf("a broker that registered again had lost its session: %q", got)
	}
	s = newStage() // nothing tells whether it has clients, or what they felt
	s.event(0, admin.KindFault, "broker-1", "", string(cluster.Mark))
	s.event(8.3, admin.KindResumed, "broker-1", "", "")
	s.look(9.5, func() { s.now.Brokers[0].Answered = after(9.4) })
	if got := s.recovery("broker-1"); got != "8.3 s: no outage was seen; only a client shows delays; no failover: back after 8.3 s" {
		t.Errorf("marked: %q", got)
	}
}

// A snapshot may show an election before its event arrives.
func TestNoElectionComesBeforeItsCauseIsDetected(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(1, nothing)
	s.look(2.2, func() { s.now.Brokers[0].Registered = false; s.partition(0, 2.1, 2, 2, 3) })
	s.event(2.2, admin.KindSession, "broker-1", "", "")
	if c := s.clock(t, "broker-1"); c.Detected != c.Led || c.Led.Seconds() != 2.1 {
		t.Errorf("detected after %v, led again after %v", c.Detected, c.Led)
	}
}

func TestAStopThatHandsOverLeavesNothingWithoutALeader(t *testing.T) {
	s := newStage()
	s.event(0, admin.KindFault, "broker-1", "", "restart")
	s.event(0.1, admin.KindLeader, "orders/0", "broker-1", "broker-2")
	s.event(0.3, admin.KindExit, "broker-1", "", "status 0")
	s.event(0.3, admin.KindSession, "broker-1", "", "")
	s.event(0.5, admin.KindJoined, "broker-1", "", "")
	s.look(0.8, func() { s.now.Brokers[0].Epoch = 99; s.partition(0, 0.7, 2, 2, 3, 1) })
	const want = "700 ms: all 3 partitions stayed writable; away for 200 ms, in sync 200 ms later"
	if got := s.recovery("broker-1"); got != want {
		t.Errorf("%q", got)
	}
}

func TestACoordinatorIsBackWhenItServes(t *testing.T) {
	for node, want := range map[string]string{
		"coordinator-1": "4.0 s: all 3 partitions stayed writable; running again after 4.0 s",
		"coordinator-2": "4.0 s: all 3 partitions stayed writable; new leader of the quorum after 300 ms; running again after 4.0 s",
	} {
		s := newStage()
		s.fault(0, node, cluster.Kill)
		s.look(0.1, func() {}) // what the dead said before
		if node == "coordinator-2" {
			s.event(0.3, admin.KindZooKeeperLeader, "coordinators", "z2", "z3")
		}
		s.look(1, func() {
			for i := range s.now.Coordinators {
				s.now.Coordinators[i].Answered = after(1)
			}
			s.now.Coordinators[1].Role, s.now.Coordinators[2].Role = "follower", "leader"
		})
		if got := s.recovery(node); got != "" {
			t.Errorf("%s is away: %q", node, got)
		}
		s.node(node, cluster.Serving, 4)
		s.look(4.5, func() { s.now.Coordinators[2].Answered = after(4.4) })
		if got := s.recovery(node); got != want {
			t.Errorf("%s: %q, want %q", node, got, want)
		}
	}
}

func TestTheSupervisorKnowsOverWhichSessionItsProgramObserves(t *testing.T) {
	s := newStage()
	for _, session := range []int64{0, 5, 5, 7, 0} {
		s.look(1, func() { s.now.OwnSession = session })
	}
	if want := []int64{5, 7, 0}; !slices.Equal(s.sessions, want) {
		t.Errorf("told %v, want %v", s.sessions, want)
	}
}

func TestABrokerThatFilledItsDiskSaysSoFirst(t *testing.T) {
	s := newStage()
	s.onEvent(admin.Event{At: after(0), Kind: admin.KindFault, Subject: "broker-3", New: cluster.KindExit, Note: "broker 3: log directory /a/long/path failed: write 0.log: no space left on device; mend the disk"})
	if c := s.clock(t, "broker-3"); c.What() != "broker-3 died" || c.Reason() != "its disk is full: free some space, then restart it" {
		t.Errorf("%s: %s", c.What(), c.Reason())
	}
}

// Nothing orders faults on a cluster that kdrill did not start. A broker that leaves it is a fault, unless the user has marked one.
func TestBrokerLeavesAttachedCluster(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*stage)
		want   bool
	}{
		"attached":     {func(*stage) {}, true},
		"started":      {func(s *stage) { s.status.Attached = nil }, false},
		"on its hosts": {func(s *stage) { s.status.Nodes = []cluster.NodeStatus{{Name: "broker-1"}} }, false},
		"marked before": {func(s *stage) {
			s.onEvent(admin.Event{At: after(-1), Kind: admin.KindFault, Subject: "broker-1", New: "mark", Note: "plug", By: "console"})
		}, false},
	} {
		s := newStage()
		s.status.Attached, s.status.Nodes = &cluster.Attached{}, nil
		c.change(s)
		gone := admin.Event{At: after(0), Kind: admin.KindSession, Subject: "broker-1"}
		fault, got := s.leaves(gone, &s.status)
		if got != c.want {
			t.Errorf("%s: fault %v, want %v", name, got, c.want)
		}
		if !got {
			continue
		}
		s.onEvent(admin.Event(fault))
		s.onEvent(gone)
		s.look(0.2, func() { s.now.Brokers[0].Registered = false; s.partition(0, 0.01, 2, 2, 3) })
		s.event(30, admin.KindJoined, "broker-1", "", "")
		s.look(30.1, func() { s.now.Brokers[0].Registered, s.now.Brokers[0].Epoch = true, 99 })
		s.look(31, func() {
			s.partition(0, 30.9, 2, 2, 3, 1)
			s.partition(1, 30.9, 2, 2, 3, 1)
			s.partition(2, 30.9, 3, 3, 2, 1)
		})
		const want = "30.9 s: away for at least 30.0 s, in sync 900 ms later"
		if s.recovery("broker-1") != want {
			t.Errorf("%q, want %q", s.recovery("broker-1"), want)
		}
	}
}

// why is the reason in the answer for a broker that leads one of three partitions.
const why = ": 1 partition lost its leader, 2 waited for a follower's ack"

func TestEndsAreReadQuicklyOnlyWhileAYoungFaultStopsWrites(t *testing.T) {
	offline := func(l *Ledger) { l.outages.Spans = []outage.Span{{Condition: admin.Leaderless}} }
	for name, test := range map[string]struct {
		at     float64
		change func(*Ledger)
		want   bool
	}{
		"its beginning":    {1, func(*Ledger) {}, true},
		"a quick recovery": {1, func(l *Ledger) { l.clocks[0].OverAt = after(0.5) }, false},
		"no fault":         {1, func(l *Ledger) { l.clocks = nil }, false},
		"no snapshot":      {1, func(l *Ledger) { l.last = nil }, false},
		"a large cluster": {
			1, func(l *Ledger) {
				l.last.Topics = []*admin.Topic{{Partitions: make([]admin.Partition, admin.OffsetsAtOnce+1)}}
			}, false,
		},
		"all writes work":  {30, func(*Ledger) {}, false},
		"an outage":        {30, offline, true},
		"a standstill":     {30, func(l *Ledger) { l.flows.standstills = []Standstill{{IsOpen: true}} }, true},
		"a waiting client": {30, func(l *Ledger) { l.addAll(stallEvent(1, 2, false)) }, true},
		"an old outage":    {90, offline, false},
	} {
		l := Ledger{last: &admin.Snapshot{}, clocks: []*Clock{killedAt(1, 0, 0)}}
		test.change(&l)
		if got := l.isCounting(after(test.at)); got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

func TestWhatATrackerDemandsOfItsObserver(t *testing.T) {
	kill := admin.Event{Subject: "broker-1", New: string(cluster.Kill)}
	for name, test := range map[string]struct {
		fault                 admin.Event
		change                func(*stage)
		exactTimes, quickEnds bool
	}{
		"a kill":              {kill, func(*stage) {}, true, true},
		"an attached cluster": {kill, func(s *stage) { s.status.Attached = &cluster.Attached{} }, true, false},
		"after the failover":  {kill, func(s *stage) { s.clocks[0].Gone, s.clocks[0].Fault.At = time.Second, after(-90) }, false, false},
		"news are waiting":    {kill, func(s *stage) { s.update(Evidence{}) }, false, false},
		"a cut of a voter": {
			admin.Event{Subject: "coordinator-1", New: string(cluster.Cut), Extent: "broker-1"}, func(*stage) {}, true, true,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Until(start)) // in the bubble's time
			s := newStage()
			test.fault.At, test.fault.Kind = start, admin.KindFault
			s.onEvent(test.fault)
			s.show()
			test.change(s)

			got := s.steer(t.Context(), observe.New(kclient.Config{}), demand{}) // which does not run
			if got.exactTimes != test.exactTimes || got.quickEnds != test.quickEnds {
				t.Errorf("%s: got %+v", name, got)
			}
		})
	}
}
