package feed

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/testkit/eventtest"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// faultScene is the healthy cluster with some faults, which have the ids f1, f2 and so on.
type faultScene struct {
	status *cluster.Status
	faults []uitest.Course
}

func (s *faultScene) node(name string) *cluster.NodeStatus {
	for i := range s.status.Nodes {
		if s.status.Nodes[i].Name == name {
			return &s.status.Nodes[i]
		}
	}
	return &cluster.NodeStatus{}
}

// cause adds a fault, and returns its course.
func (s *faultScene) cause(verb cluster.Verb, node, extent string) *uitest.Course {
	switch n := s.node(node); verb {
	case cluster.Kill:
		n.State, n.PID = cluster.Exited, 0
	case cluster.Pause:
		n.State = cluster.Paused
	case cluster.Cut:
		n.Hurt = true
	case cluster.PauseReplication:
		n.PausedFollowers = append(n.PausedFollowers, cluster.ReplicationPause{Partition: extent})
	}
	count := len(s.faults) + 1
	s.faults = append(s.faults, uitest.CourseOf(admin.Event{
		At: uitest.Now.Add(time.Duration(count-10) * time.Second), Fault: fmt.Sprint("f", count), Subject: node,
		Detail: admin.Faulted{Verb: string(verb), Extent: extent},
	}))
	return &s.faults[count-1]
}

func (s *faultScene) kill(nodes ...string) {
	for _, node := range nodes {
		s.cause(cluster.Kill, node, "")
	}
}

func (s *faultScene) publish(f *Feed) {
	d := contract.Data{Status: s.status}
	uitest.Hurt(&d, s.faults...)
	f.AddStatus(d.Status)
}

func newFeedWith(faults func(*faultScene)) *Feed {
	s := &faultScene{status: uitest.Status()}
	faults(s)
	f := New(Config{Data: uitest.Empty()})
	f.SetTime(uitest.Now)
	s.publish(f)
	return f
}

// undone returns the action of the key that undoes a fault, or nil if the key is disabled.
func undone(f *Feed) ui.Request {
	key := f.UndoKey()
	if key.Not != "" {
		return nil
	}
	requests := key.Act()
	return requests[len(requests)-1]
}

func heal(words ...string) ui.Request { return contract.Heal{Nodes: words} }

func TestUndoEndsOnlyTheLatestFault(t *testing.T) {
	pauseFollower := func(s *faultScene, node, partition string) *uitest.Course {
		return s.cause(cluster.PauseReplication, node, partition)
	}
	killTogether := func(s *faultScene) {
		for _, node := range []string{"broker-1", "broker-3"} {
			eventtest.Edit(&s.cause(cluster.Kill, node, "").Event, func(d *admin.Faulted) { d.AllNodes = "broker-1 broker-3" })
		}
	}
	for name, test := range map[string]struct {
		faults func(*faultScene)
		want   ui.Request
	}{
		"no fault":              {func(*faultScene) {}, nil},
		"two kills":             {func(s *faultScene) { s.kill("broker-1", "broker-3") }, heal("broker-3")},
		"a pause after a kill":  {func(s *faultScene) { s.kill("broker-3"); s.cause(cluster.Pause, "broker-1", "") }, heal("broker-1")},
		"one kill of two nodes": {killTogether, heal("broker-1", "broker-3")},
		"one of them runs again": {
			func(s *faultScene) { killTogether(s); *s.node("broker-1") = uitest.Status().Nodes[0] }, heal("broker-3"),
		},
		"the latest node runs again": {
			func(s *faultScene) { s.kill("broker-1", "broker-3"); *s.node("broker-3") = uitest.Status().Nodes[2] }, heal("broker-1"),
		},
		"a crash without a fault": {func(s *faultScene) { s.node("broker-2").PID = 0 }, heal("broker-2")},
		"a kill and a crash":      {func(s *faultScene) { s.kill("broker-3"); s.node("broker-2").PID = 0 }, heal("broker-3")},
		"followers on two brokers": {
			func(s *faultScene) {
				pauseFollower(s, "broker-3", "orders/0")
				pauseFollower(s, "broker-2", "orders/0")
			}, heal("broker-2"),
		},
		"two followers on one broker": {
			func(s *faultScene) {
				pauseFollower(s, "broker-2", "orders/0")
				pauseFollower(s, "broker-2", "orders/2")
			}, heal("f2"),
		},
		"a follower that catches up": {
			func(s *faultScene) {
				s.kill("broker-3")
				pauseFollower(s, "broker-2", "orders/0").Undone = time.Second
				s.node("broker-2").PausedFollowers = nil
			},
			heal("broker-3"),
		},
		"a kill after a cut of another node": {
			func(s *faultScene) { s.cause(cluster.Cut, "broker-1", "broker-3"); s.kill("broker-3") }, heal("f2"),
		},
		"a fault of applications": {
			func(s *faultScene) { s.kill("broker-3"); s.cause(cluster.Cut, admin.Applications, "") }, contract.HealClients{},
		},
	} {
		if got := undone(newFeedWith(test.faults)); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, test.want)
		}
	}
}

func TestUndoRestoresALostQuorumFirst(t *testing.T) {
	for want, killed := range map[string][]string{
		"broker-2":      {"coordinator-1", "broker-2"},
		"coordinator-3": {"coordinator-1", "coordinator-3", "broker-2"},
	} {
		f := newFeedWith(func(s *faultScene) { s.kill(killed...) })
		if got := undone(f); !reflect.DeepEqual(got, heal(want)) {
			t.Errorf("after the kill of %v: got %v, want %s", killed, got, want)
		}
	}
}

func TestTheEndOfAMeasurementIsNoFaultToUndo(t *testing.T) {
	stop := contract.Measure{Stop: true}
	for _, isDemo := range []bool{false, true} {
		client := cluster.NodeStatus{Name: "client-1", Role: cluster.Measuring, State: cluster.Exited, Exit: "signal 9", Demo: isDemo}
		f := newFeedWith(func(s *faultScene) { s.status.Nodes = append(s.status.Nodes, client) })
		f.BeginAction(stop)
		if got := undone(f); (got != nil) != isDemo {
			t.Errorf("demo: %v: during the stop, got %v", isDemo, got)
		}
		f.EndAction(contract.Done{Action: stop})
		if got := undone(f); !reflect.DeepEqual(got, heal("client-1")) {
			t.Errorf("demo: %v: after the stop, got %v", isDemo, got)
		}
	}
}

func TestUndoActsOnThePresentWhileAnotherTimeIsShown(t *testing.T) {
	past := recording.Past{Moment: recording.Moment{Snapshot: uitest.Snapshot(), Status: uitest.Status()}}
	for name, test := range map[string]struct {
		hold func(*Feed)
		want ui.Request
	}{
		"a frozen display":  {func(f *Feed) { f.holdAt(nil) }, heal("broker-3")},
		"a recorded moment": {func(f *Feed) { f.showRecorded(past, recovery.Of(past.Status), false) }, heal("broker-3")},
		"a replay":          {func(f *Feed) { f.showRecorded(past, recovery.Of(past.Status), true) }, nil},
		"no faults allowed": {func(f *Feed) { f.Shown().Access.NoFaults = "read-only" }, nil},
	} {
		f := newFeedWith(func(s *faultScene) { s.kill("broker-1") })
		test.hold(f)
		later := &faultScene{status: uitest.Status()}
		later.kill("broker-1", "broker-3")
		later.publish(f)
		if got := undone(f); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

func TestARoleIsResolvedInThePresentWhileTheDisplayIsFrozen(t *testing.T) {
	f := newFeedWith(func(*faultScene) {})
	f.AddSnapshot(uitest.Snapshot())
	f.holdAt(nil)
	elected := uitest.Snapshot()
	orders, _ := elected.Topic("orders")
	orders.Partitions[0].Leader = 3
	f.AddSnapshot(elected)

	got, err := f.CurrentNodes(cluster.Order{Verb: cluster.Kill, Nodes: []string{"broker-1"}, Words: []string{"leader:orders/0"}})
	if err != nil || !reflect.DeepEqual(got, []string{"broker-3"}) {
		t.Errorf("got %v, %v, want broker-3", got, err)
	}
}

func TestTheUndoHintNamesItsEffect(t *testing.T) {
	for verb, want := range map[cluster.Verb]string{cluster.Kill: "heals broker-2", cluster.PauseReplication: "heals the follower"} {
		f := newFeedWith(func(s *faultScene) { s.cause(verb, "broker-2", "") })
		if got := f.FaultStatus(80, true, true).String(); !strings.Contains(got, want) {
			t.Errorf("after %s: got %q, want %q", verb, got, want)
		}
	}
}

func TestALossStaysInANarrowStatusLine(t *testing.T) {
	f := newFeedWith(func(s *faultScene) {
		s.cause(cluster.Kill, "broker-2", "").Losses = fortyLost
	})
	f.FollowFault()
	const loss = "40 records lost in orders/0 "
	for width, want := range map[int]string{120: "broker-2 killed: " + loss, 60: loss} {
		if got := f.FaultStatus(width, true, false).String(); !strings.Contains(got, want) {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}
