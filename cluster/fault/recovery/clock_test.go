package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// progress lists all values of a clock, in seconds since the fault.
func progress(c *Clock) string {
	var all []string
	for _, step := range []struct {
		name string
		at   time.Duration
	}{
		{"detected", c.Detected},
		{"controller", c.Controller},
		{"led", c.Led},
		{"outage", c.Outage},
		{"quorum", c.Quorum},
		{"returned", c.Returned},
		{"in sync", c.InSync},
	} {
		if step.at != 0 {
			all = append(all, fmt.Sprintf("%s %g", step.name, step.at.Seconds()))
		}
	}
	if c.ToLead > 0 {
		all = append(all, fmt.Sprintf("%d of %d led", c.LedAgain, c.ToLead))
	}
	if c.MoveController {
		all = append(all, "controller moves")
	}
	if c.LedQuorum {
		all = append(all, "presided")
	}
	if c.Heard {
		all = append(all, "heard")
	}
	if c.Unnoticed {
		all = append(all, "unnoticed")
	}
	if c.Late {
		all = append(all, "late")
	}
	return strings.Join(all, ", ")
}

// undated is a cluster without ZooKeeper's data: epochs and the times of changes are unknown.
func undated(s *stage) {
	s.look(-0.4, func() {
		for i := range s.now.Brokers {
			s.now.Brokers[i].Epoch = 0
		}
		for i := range s.now.Topics[0].Partitions {
			s.now.Topics[0].Partitions[i].ChangedAt = time.Time{}
		}
	})
}

func nothing() {}

func TestWhatAClockNotes(t *testing.T) {
	tests := []struct {
		name   string
		before func(*stage)
		node   string
		verb   cluster.Verb
		then   func(*stage)
		want   string
	}{
		{"no controller was known, and a coordinator is none", func(s *stage) { s.look(-0.4, func() { s.now.Controller = -1 }) }, "coordinator-1", cluster.Kill, func(*stage) {}, ""},
		{"the controller was elsewhere and moves", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindController, "controller", "broker-1", "broker-2")
		}, "0 of 1 led"},
		{"a controller moves from a broker that goes on", func(s *stage) { s.look(-0.4, func() { s.now.Controller = 2 }) }, "broker-3", cluster.Pause, func(s *stage) {
			s.event(1, admin.KindResumed, "broker-3", "", "")
			s.event(1.5, admin.KindController, "controller", "broker-3", "broker-2")
		}, "0 of 1 led"},
		{"a controller moves from a broker that is back", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.event(2, admin.KindOffline, "orders/2", "broker-3", "none")
			s.event(3, admin.KindJoined, "broker-3", "", "")
			s.event(4, admin.KindController, "controller", "broker-3", "broker-2")
		}, "detected 2, returned 3, 0 of 1 led"},
		{"another coordinator led", nil, "coordinator-1", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindZooKeeperLeader, "coordinators", "z2", "z3")
		}, ""},
		{"one of three partitions is led again", func(s *stage) {
			s.look(-0.4, func() { s.partition(1, -1, 1, 1, 2); s.partition(2, -1, 1, 1, 2) })
		}, "broker-1", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindLeader, "orders/1", "broker-1", "broker-2")
		}, "detected 2, outage 2, 1 of 3 led, controller moves"},
		{"the slowest counts, whatever is told first", func(s *stage) {
			s.look(-0.4, func() { s.partition(1, -1, 1, 1, 2); s.partition(2, -1, 1, 1, 2) })
		}, "broker-1", cluster.Kill, func(s *stage) {
			s.event(2.5, admin.KindLeader, "orders/1", "broker-1", "broker-2")
			s.event(2.2, admin.KindLeader, "orders/2", "broker-1", "broker-2")
			s.event(2.1, admin.KindLeader, "orders/0", "broker-1", "broker-2")
		}, "detected 2.1, led 2.5, outage 2.5, 3 of 3 led, controller moves"},
		{"a leader is elected that is none", nil, "broker-1", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindLeader, "orders/0", "broker-1", "none")
		}, "detected 2, 0 of 1 led, controller moves"},
		{"a controller that knows nothing yet prefers the dead", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindLeader, "orders/1", "broker-2", "broker-3")
			s.event(2, admin.KindLeader, "orders/1", "broker-3", "broker-2")
			s.event(2.5, admin.KindLeader, "orders/2", "broker-3", "broker-2")
		}, "detected 2, led 2.5, outage 2.5, 2 of 2 led"},
		{"a broker that goes on gets a partition", nil, "broker-3", cluster.Pause, func(s *stage) {
			s.event(1, admin.KindResumed, "broker-3", "", "")
			s.event(1.1, admin.KindLeader, "orders/1", "broker-2", "broker-3")
			s.look(1.2, func() { s.partition(1, 1.1, 3, 3, 2, 1) })
		}, "0 of 1 led"},
		{"a partition moves from a broker that goes on", nil, "broker-3", cluster.Pause, func(s *stage) {
			s.event(1, admin.KindResumed, "broker-3", "", "")
			s.event(1.5, admin.KindLeader, "orders/2", "broker-3", "broker-1")
			s.look(2, func() { s.now.Brokers[2].Answered = after(1.9); s.partition(2, 1.5, 1, 1, 3) })
		}, "detected 1.5, led 1.5, outage 1.5, returned 1, in sync 1.5, 1 of 1 led"},
		{"a broker that is back gives a partition away", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.event(2, admin.KindLeader, "orders/2", "broker-3", "broker-1")
			s.event(3, admin.KindJoined, "broker-3", "", "")
			s.event(4, admin.KindLeader, "orders/1", "broker-3", "broker-2")
		}, "detected 2, led 2, outage 2, returned 3, 1 of 1 led"},
		{"an epoch that is not known is no other one", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(1, func() { s.now.Brokers[2].Epoch = 0 })
		}, "0 of 1 led"},
		{"another epoch is another process, though nothing told of the end of its session", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(1, nothing)
			s.look(3, func() { s.now.Brokers[2].Epoch = 99; s.partition(2, 2.5, 1, 1, 2) })
		}, "detected 2.5, led 2.5, outage 2.5, returned 3, 1 of 1 led"},
		{"a snapshot from before the end of the session", undated, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(1.9, nothing)
		}, "detected 2, 0 of 1 led"},
		{"without epochs, one that registers again is back", undated, "broker-3", cluster.Kill, func(s *stage) {
			s.look(2, func() { s.now.Brokers[2].Registered = false; s.now.Topics[0].Partitions[2].Leader = -1 })
			s.look(3, func() { s.now.Brokers[2].Registered = true })
		}, "detected 2, returned 3, 0 of 1 led"},
		{"without epochs, a session that was not renewed has ended", undated, "broker-3", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindStarted, "broker-3", "", "4711")
			s.look(2.4, nothing)
			s.node("broker-3", cluster.Serving, 3)
			s.look(3, nothing)
		}, "detected 3, led 3, outage 3, returned 3, in sync 3, 1 of 1 led"},
		{"without epochs, a session that may live on says nothing", undated, "broker-3", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindStarted, "broker-3", "", "4711")
			s.look(2.4, nothing)
		}, "0 of 1 led"},
		{"without epochs, a session of unknown length says nothing", func(s *stage) { undated(s); s.status.Nodes[4].Session = 0 }, "broker-3", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindStarted, "broker-3", "", "4711")
			s.look(9, nothing)
		}, "0 of 1 led"},
		{"without times, it is in sync when that is seen", undated, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.event(3, admin.KindJoined, "broker-3", "", "")
			s.node("broker-3", cluster.Serving, 3)
			s.look(3.5, func() { s.now.Topics[0].Partitions[0].ISR = []int32{1, 2} })
			s.look(4, func() { s.now.Topics[0].Partitions[0].ISR = []int32{1, 2, 3} })
		}, "detected 2, led 3, outage 3, returned 3, in sync 4, 1 of 1 led"},
		{"without epochs, a process that was not started is not back", undated, "broker-3", cluster.Kill, func(s *stage) { s.look(3, nothing) }, "0 of 1 led"},
		{"a partition without a leader is not led", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(2.1, func() { s.now.Brokers[2].Registered = false; s.partition(2, 2, -1, 3) })
		}, "detected 2, 0 of 1 led"},
		{"brokers alone say that it is gone", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(2.1, func() { s.now.Brokers[2].Registered, s.now.Brokers[2].Heard = false, true; s.partition(2, 2, -1, 3) })
		}, "detected 2, 0 of 1 led, heard"},
		{"a partition that is deleted after it was led counts once", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.event(2, admin.KindLeader, "orders/2", "broker-3", "broker-1")
			s.look(3, func() { s.now.Brokers[2].Registered = false; s.now.Topics = nil })
		}, "detected 2, led 2, outage 2, 1 of 1 led"},
		{"a partition that is deleted needs no leader", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(1, nothing)
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(3, func() { s.now.Brokers[2].Registered = false; s.now.Topics = nil })
		}, "detected 2, led 3, outage 3, 1 of 1 led"},
		{"a snapshot without an answer deletes no partition", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(3, func() { s.now.Brokers[2].Registered, s.now.Topics, s.now.Problem = false, nil, "no broker answers" })
		}, "detected 2, 0 of 1 led"},
		{"a snapshot from before the fault elects no leader", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(-0.1, func() { s.partition(2, -1, 1, 1, 2, 3) })
		}, "detected 2, 0 of 1 led"},
		{"it is back and out of one isr", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(1, nothing)
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.event(3, admin.KindJoined, "broker-3", "", "")
			s.look(4, func() { s.partition(0, 2, 1, 1, 2); s.partition(1, 3.5, 2, 2, 1, 3); s.partition(2, 3.5, 1, 1, 2, 3) })
		}, "detected 2, led 3.5, outage 3.5, returned 3, 1 of 1 led"},
		{"it is in every isr, since they were not shrunk, and not back", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(1, nothing)
			s.event(2, admin.KindSession, "broker-3", "", "")
			s.look(2.1, func() { s.now.Brokers[2].Registered = false; s.partition(2, 2, 1, 1, 2, 3) })
		}, "detected 2, led 2, outage 2, 1 of 1 led"},
		{"a pause of a broker that lagged before", func(s *stage) { s.look(-0.4, func() { s.partition(0, -0.4, 1, 1, 2) }) }, "broker-3", cluster.Pause, func(s *stage) {
			s.event(1, admin.KindResumed, "broker-3", "", "")
			s.look(2, func() { s.now.Brokers[2].Answered = after(1.9) })
		}, "0 of 1 led, unnoticed"},
		{"a pause of which the start was not seen, out of an isr", func(s *stage) { s.last = nil }, "broker-3", cluster.Pause, func(s *stage) {
			s.event(1, admin.KindResumed, "broker-3", "", "")
			s.look(2, func() { s.now.Brokers[2].Answered = after(1.9); s.partition(0, 1, 1, 1, 2) })
		}, ""},
		{"the leader of the ensemble stands still; the others have not answered since", nil, "coordinator-2", cluster.Pause, func(s *stage) { s.look(1, nothing) }, "presided"},
		{"the leader of the ensemble stands still and goes on", nil, "coordinator-2", cluster.Pause, func(s *stage) {
			s.node("coordinator-2", cluster.Serving, 1)
			s.look(1.5, func() { s.elects("z3", 1.4) })
		}, "quorum 1.5, returned 1.5, presided"},
		{"a coordinator that follows serves, and the leader is not known", nil, "coordinator-1", cluster.Kill, func(s *stage) {
			s.node("coordinator-1", cluster.Serving, 1)
			s.look(1.5, func() { s.elects("", 1.4) })
		}, ""},
		{"a coordinator that serves with an error", nil, "coordinator-1", cluster.Kill, func(s *stage) {
			s.node("coordinator-1", cluster.Serving, 1)
			s.look(1.5, func() { s.elects("z2", 1.4); s.now.Coordinators[0].Error = "is not serving" })
		}, ""},
		{"a coordinator that has said nothing", nil, "coordinator-1", cluster.Kill, func(s *stage) {
			s.node("coordinator-1", cluster.Serving, 1)
			s.look(1.5, func() { s.elects("z2", 1.4); s.now.Coordinators[0].Role = "" })
		}, ""},
		{"a coordinator that served before it was killed", nil, "coordinator-2", cluster.Kill, func(s *stage) {
			s.node("coordinator-2", cluster.Serving, -60)
			s.look(1.5, func() { s.elects("z3", 1.4) })
		}, "quorum 1.5, presided"},
		{"a coordinator that serves, of which only old answers are known", nil, "coordinator-1", cluster.Kill, func(s *stage) {
			s.node("coordinator-1", cluster.Serving, 1)
			s.look(1.5, nothing)
		}, ""},
		{"the leader of KRaft's controllers", kraft, "controller-4", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindController, "controller", "controller-4", "controller-5")
		}, "quorum 1, presided"},
		{"the leader of KRaft's controllers, of which nothing was told yet", kraft, "controller-4", cluster.Kill, func(*stage) {}, "presided"},
		{"one that nothing names was gone before it was marked", func(s *stage) {
			s.status.Nodes = append(s.status.Nodes, cluster.NodeStatus{Name: "broker-7", Role: cluster.Broker, ID: 7})
		}, "broker-7", cluster.Mark, func(s *stage) {
			s.look(1, nothing)
			s.event(5, admin.KindJoined, "broker-7", "", "")
		}, "detected 1, returned 5, late"},
		{"a broker that is stopped leads until its process ends", nil, "broker-3", cluster.Stop, func(s *stage) {
			s.event(1.4, admin.KindLeader, "orders/2", "broker-3", "broker-1")
		}, "detected 1.4, led 1.4, outage 1.395, 1 of 1 led"},
		{"a partition that is handed over before the process ends is never without a leader", nil, "broker-3", cluster.Stop, func(s *stage) {
			s.event(0.003, admin.KindLeader, "orders/2", "broker-3", "broker-1")
		}, "detected 0.003, led 0.003, 1 of 1 led"},
		{"a partition that a stopped broker got after its end had a leader until then", nil, "broker-3", cluster.Stop, func(s *stage) {
			s.event(1, admin.KindLeader, "orders/1", "broker-2", "broker-3")
			s.event(1.25, admin.KindLeader, "orders/1", "broker-3", "broker-1")
		}, "detected 1.25, outage 0.25, 1 of 2 led"},
		{"a broker that was marked and still answers", nil, "broker-3", cluster.Mark, func(s *stage) {
			s.look(2, func() { s.now.Brokers[2].Answered = after(1.9) })
		}, "0 of 1 led"},
		{"a leader that is dead, too, is none", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.fault(1, "broker-1", cluster.Kill)
			s.event(2, admin.KindLeader, "orders/2", "broker-3", "broker-1")
			s.event(3, admin.KindLeader, "orders/2", "broker-1", "broker-2")
		}, "detected 2, led 3, outage 3, 1 of 1 led"},
		{"the history has the end of an outage whose events were missed", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(1, nothing)
			s.event(2, admin.KindOffline, "orders/2", "broker-3", "none")
			s.event(3, admin.KindObserver, admin.EventsMissed, "", "")
			s.look(5, func() { s.partition(2, 4, 1, 1, 2) })
		}, "detected 2, led 4, outage 4, 1 of 1 led"},
		{"an event from before the fault", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(-1, admin.KindSession, "broker-3", "", "")
		}, "0 of 1 led"},
		{"a snapshot from before the fault", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.look(-0.1, func() { s.now.Brokers[2].Registered = false })
		}, "0 of 1 led"},
		{"the session of another broker ends", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindSession, "broker-2", "", "")
		}, "0 of 1 led"},
		{"another controller of KRaft led", kraft, "controller-4", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindController, "controller", "controller-5", "controller-6")
		}, "presided"},
		{"an offline partition gets a leader while a ZooKeeper node is dead", nil, "coordinator-1", cluster.Kill, func(s *stage) {
			s.event(1, admin.KindLeader, "orders/0", "none", "broker-2")
		}, ""},
		{"a broker that becomes the controller after its death leads no quorum", nil, "broker-3", cluster.Kill, func(s *stage) {
			s.event(2, admin.KindController, "controller", "broker-3", "broker-2")
		}, "detected 2, controller 2, 0 of 1 led, controller moves"},
		{"a broker of KRaft is no controller", kraft, "broker-3", cluster.Kill, func(*stage) {}, "0 of 1 led"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newStage()
			if tt.before != nil {
				tt.before(s)
			}
			s.fault(0, tt.node, tt.verb)
			tt.then(s)
			s.show()
			if got := progress(s.clocks[0]); got != tt.want {
				t.Errorf("%s\nwant\n%s", got, tt.want)
			}
		})
	}
}

func TestOnlyAFaultThatCanEndASessionIsBlamedForIt(t *testing.T) {
	for name, test := range map[string]struct {
		verb              cluster.Verb
		isKilled, isCause bool
	}{
		"slow links":              {cluster.Slow, false, true},
		"slow links, then a kill": {cluster.Slow, true, false},
		"a paused follower":       {cluster.PauseReplication, false, false},
	} {
		for source, end := range map[string]func(*stage){
			"an event":   func(s *stage) { s.event(3, admin.KindSession, "broker-3", "", "") },
			"a snapshot": func(s *stage) { s.look(3, func() { s.now.Brokers[2].Registered = false }) },
		} {
			s := newStage()
			s.onEvent(admin.Event{At: start, Kind: admin.KindFault, Subject: "broker-3", New: string(test.verb), Scope: "part"})
			if test.isKilled {
				s.fault(1, "broker-3", cluster.Kill)
			}

			end(s)
			if c := s.clock(t, "broker-3"); (c.Gone == 3*time.Second) != test.isCause {
				t.Errorf("%s, seen in %s: the broker was gone after %v", name, source, c.Gone)
			}
		}
	}
}

func TestAnElectionBelongsToSlowLinksOnlyAfterTheSessionHasEnded(t *testing.T) {
	s := newStage()
	s.event(0, admin.KindFault, "broker-1", "", string(cluster.Slow))
	s.event(1, admin.KindController, "controller", "broker-1", "broker-2")
	if c := s.clock(t, "broker-1"); c.Detected != 0 || c.Controller != 0 {
		t.Errorf("while it is a member: %s", progress(&c))
	}

	s.event(3, admin.KindSession, "broker-1", "", "")
	s.event(4, admin.KindController, "controller", "broker-1", "broker-2")
	if c := s.clock(t, "broker-1"); c.Detected != 3*time.Second || c.Controller != 4*time.Second {
		t.Errorf("after its session: %s", progress(&c))
	}
}

func TestAPausedFollowerCausesNoElection(t *testing.T) {
	for verb, want := range map[cluster.Verb]string{cluster.Kill: "true true true", cluster.PauseReplication: "false false true"} {
		c := accountOf(verb, "broker-1", "").Clock
		causes := func(kind admin.Kind) bool { return c.MayCause(admin.Event{Kind: kind}) }
		if got := fmt.Sprint(causes(admin.KindLeader), causes(admin.KindOffline), causes(admin.KindISR)); got != want {
			t.Errorf("%s may cause a leader, an offline partition and an ISR: %s, want %s", verb, got, want)
		}
	}
}

func TestOnlyARegistrationAfterItsKillReturnsABrokerThatWasAway(t *testing.T) {
	for name, test := range map[string]struct {
		exited, joined, want time.Duration
	}{
		"it still runs":   {0, time.Second, 0},
		"before its exit": {2 * time.Second, time.Second, 0},
		"after its exit":  {2 * time.Second, 3 * time.Second, 3 * time.Second},
	} {
		c := killedAt(1, 0, 0)
		c.WasAway, c.Exited = true, test.exited
		c.onEvent(admin.Event{At: start.Add(test.joined), Kind: admin.KindJoined, Subject: "broker-1"})
		if c.Returned != test.want {
			t.Errorf("%s: returned after %v, want %v", name, c.Returned, test.want)
		}
	}
}

func TestAConsumersClockIgnoresOtherNodes(t *testing.T) {
	c := faultAt(0, cluster.Pause, "consumer-1", func(a *Record) { a.Group = "billing" }).Clock
	c.onEvent(admin.Event{At: after(1), Kind: admin.KindExit, Subject: "consumer-2"})
	c.onEvent(admin.Event{At: after(2), Kind: admin.KindResumed, Subject: "consumer-2"})
	if c.Times != (Times{}) {
		t.Errorf("got %+v", c.Times)
	}
}

// elects makes one ZooKeeper node the leader. All of them answer.
func (s *stage) elects(leader string, at float64) {
	for i := range s.now.Coordinators {
		c := &s.now.Coordinators[i]
		c.Answered, c.Role = after(at), "follower"
		if c.Address == leader {
			c.Role = "leader"
		}
	}
}

// kraft replaces ZooKeeper by the controllers 4 to 6. Controller 4 leads.
func kraft(s *stage) {
	s.status.Nodes = append(s.status.Nodes, cluster.NodeStatus{Name: "controller-4", Role: cluster.Coordinator, ID: 4, State: cluster.Serving, Since: after(-60)})
	s.look(-0.4, func() {
		s.now.Mode, s.now.Controller = admin.ModeKRaft, 4
		for i := range s.now.Coordinators {
			s.now.Coordinators[i] = admin.Coordinator{ID: int32(i + 4), Role: []string{"leader", "follower", "follower"}[i], Answered: after(-1)}
		}
	})
}

func TestHowLongASessionLives(t *testing.T) {
	silent := Clock{Fault: admin.Event{At: start, Subject: "broker-1", New: string(cluster.Kill)}, Broker: 1, Session: 2 * time.Second}
	tests := []struct {
		name   string
		change func(*Clock)
		want   float64
	}{
		{"a broker that was killed half a second ago", func(*Clock) {}, 1.5},
		{"the cluster has noticed", func(c *Clock) { c.Detected = time.Millisecond }, 0},
		{"a node without a session", func(c *Clock) { c.Broker = -1 }, 0},
		{"it was asked to stop, and ends its session itself", func(c *Clock) { c.Fault.New = string(cluster.Stop) }, 0},
		{"it is restarted", func(c *Clock) { c.Fault.New = string(cluster.Restart) }, 0},
		{"it goes on", func(c *Clock) { c.Resumed = time.Millisecond }, 0},
		{"no session can end", func(c *Clock) { c.Blocked = "no quorum" }, 0},
		{"it should have ended", func(c *Clock) { c.Session = time.Millisecond }, 0},
	}
	for _, tt := range tests {
		c := silent
		tt.change(&c)
		if got := c.Left(after(0.5)).Seconds(); got != tt.want {
			t.Errorf("%s: %g, want %g", tt.name, got, tt.want)
		}
	}
}

func TestWhatAClusterIsAboutToNotice(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	for _, next := range []struct {
		at                 float64
		kind, subject, new string
		awaits             bool
	}{
		{1, admin.KindLeader, "orders/0", "broker-2", true}, // by a preferred election that was under way
		{2, admin.KindSession, "broker-1", "", false},
		{3, admin.KindStarted, "broker-1", "", true},
		{4, admin.KindJoined, "broker-1", "", false},
	} {
		s.event(next.at, next.kind, next.subject, "broker-1", next.new)
		if got := s.clocks[0].expectsChange(); got != next.awaits {
			t.Errorf("after %s: awaits %t", next.kind, got)
		}
	}
}

func TestWhatHindersARecoveryIsSaidFirst(t *testing.T) {
	s := newStage()
	s.dies()
	s.fault(3, "coordinator-1", cluster.Kill)
	s.fault(3, "coordinator-3", cluster.Kill)
	s.look(3.1, func() {})
	if c := s.clock(t, "broker-1"); c.Blocked != "no quorum, so no failover: only 1 of 3 ZooKeeper nodes run" {
		t.Errorf("%q", c.Blocked)
	}
	if c := s.clock(t, "coordinator-1"); !c.AwaitsUser() || c.Blocked != "" {
		t.Errorf("waits %v, blocked by %q", c.AwaitsUser(), c.Blocked)
	}
	s.node("coordinator-1", cluster.Serving, 4)
	s.fault(5, "broker-2", cluster.Kill)
	s.look(7, func() {
		s.now.Brokers[1].Registered = false
		s.partition(0, 7, 3, 3)
		s.partition(1, 7, 3, 3)
		s.partition(2, 7, 3, 3)
	})
	s.fault(8, "broker-3", cluster.Kill)
	s.event(10, admin.KindSession, "broker-3", "", "")
	s.look(10.1, func() { s.now.Brokers[2].Registered = false })
	for node, want := range map[string]string{
		"broker-1": "restart broker-3 first: it has all records of 3 partitions",
		"broker-3": "",
	} {
		if c := s.clock(t, node); c.Blocked != want {
			t.Errorf("%s: %q, want %q", node, c.Blocked, want)
		}
	}
	if c := s.clock(t, "broker-3"); !c.AwaitsUser() || c.LastCopies != 3 {
		t.Errorf("waits %v, with the last copies of %d partitions", c.AwaitsUser(), c.LastCopies)
	}
}

func TestACutThatNamesAControllerFirstIsWatchedUntilItsBrokerLeaves(t *testing.T) {
	s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2}, {ID: 3, Registered: true}}}
	for name, test := range map[string]struct {
		subject, peer string
		change        func(*Clock)
		want          bool
	}{
		"its broker is a member": {"controller-101", "broker-3", func(*Clock) {}, true},
		"its broker has left":    {"controller-101", "broker-2", func(*Clock) {}, false},
		"two controllers":        {"controller-101", "controller-102", func(*Clock) {}, false},
		"two brokers":            {"broker-1", "broker-3", func(*Clock) {}, false},
		"it is healed":           {"controller-101", "broker-3", func(c *Clock) { c.Resumed = time.Second }, false},
		"it is over":             {"controller-101", "broker-3", func(c *Clock) { c.OverAt = time.Now() }, false},
	} {
		cut := admin.Event{Kind: admin.KindFault, New: string(cluster.Cut), Subject: test.subject, Extent: test.peer}
		c := newClock(cut, s, cluster.NodeStatus{})
		test.change(c)
		if got := c.mayDropPeer(s); got != test.want || c.mayDropPeer(nil) {
			t.Errorf("%s: got %v, want %v, and false without a snapshot", name, got, test.want)
		}
	}
}

func TestWhoseFaultNeedsARecovery(t *testing.T) {
	for name, test := range map[string]struct {
		clock                      Clock
		isOfCluster, needsRecovery bool
	}{
		"a marked host":    {Clock{Broker: -1, Fault: admin.Event{Subject: "kafka1", New: "mark"}}, true, true},
		"a rack":           {Clock{Broker: -1, Fault: admin.Event{Subject: "rack a", New: "starve", AllNodes: "rack:a"}}, true, true},
		"several brokers":  {Clock{Broker: 1, Fault: admin.Event{Subject: "2 brokers", New: "starve"}}, true, true},
		"a starved writer": {Clock{Broker: -1, Fault: admin.Event{Subject: "writer-1", New: "starve"}}, false, false},
		"a member of a group": {
			Clock{Broker: -1, Fault: admin.Event{Subject: "reader-1", New: "starve"}, Consumer: Consumer{Group: "billing"}}, false, true,
		},
	} {
		if c := test.clock; c.IsOfCluster() != test.isOfCluster || c.needsNoRecovery() == test.needsRecovery {
			t.Errorf("%s: of the cluster: %v; needs no recovery: %v", name, c.IsOfCluster(), c.needsNoRecovery())
		}
	}
	if c := clockOf(admin.Event{At: start, Kind: admin.KindFault, Subject: admin.Applications, New: "fail"}); c.Unseen {
		t.Error("a fault for applications needs a snapshot")
	}
}
