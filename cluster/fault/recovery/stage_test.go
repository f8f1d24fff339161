package recovery

import (
	"context"
	"encoding/json"
	"iter"
	"log/slog"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/testkit/three"
)

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// after returns a time in seconds after the first fault.
func after(seconds float64) time.Time {
	return start.Add(time.Duration(seconds * float64(time.Second)))
}

// stage is a cluster of three brokers and three ZooKeeper nodes, and its supervisor.
type stage struct {
	*Tracker
	*Ledger
	status   cluster.Status
	now      admin.Snapshot
	recorded []cluster.Event
	sessions []int64
	shown    json.RawMessage
	settled  time.Duration
	phases   map[*Clock]Phase // at the last check
}

func newStage() *stage {
	s := &stage{phases: map[*Clock]Phase{}}
	s.status, s.now = three.Cluster(start)
	s.restart()
	s.look(-0.5, func() {})
	return s
}

func (s *stage) Status() cluster.Status { return s.status }
func (s *stage) Observes(session int64) { s.sessions = append(s.sessions, session) }

func (s *stage) Record(e cluster.Event)                                { s.recorded = append(s.recorded, e) }
func (s *stage) EarlierEvents() (first, end int)                       { return 0, 0 }
func (s *stage) Interrupted() bool                                     { return false }
func (s *stage) ShowFaults(now, _ json.RawMessage, _ time.Time, _ int) { s.shown = now }
func (s *stage) Events(context.Context, int) iter.Seq2[cluster.Event, error] {
	return func(func(cluster.Event, error) bool) {}
}

func (s *stage) Log(context.Context, string, int, bool) iter.Seq2[string, error] {
	return func(func(string, error) bool) {}
}

// restart gives the stage a tracker that has seen nothing. Its recoveries settle only on request.
func (s *stage) restart() {
	s.Tracker = NewTracker(s, slog.New(slog.DiscardHandler))
	s.Ledger = &s.ledger
	s.settleAfter(0)
}

func (s *stage) settleAfter(d time.Duration) {
	s.settled += d
	s.Tracker.now = func() time.Time { return start.Add(s.settled) }
	s.update(Evidence{})
}

func (s *stage) onEvent(e admin.Event) { s.update(Evidence{Event: &e}) }

// clockOf returns the clock of a fault that only events have shown.
func clockOf(fault admin.Event, events ...admin.Event) Clock {
	return FromEvents(append([]admin.Event{fault}, events...))[0].Clocks()[0]
}

// recordsOf returns the records of some clocks, with their shares of some outages.
func recordsOf(clocks []Clock, h outage.History) []Record { return Tell(clocks, h, nil, h.To).Records }

// result returns the statements about a clock alone.
func (c Clock) result(now time.Time) Fault { return (&Record{Clock: c, AsOf: now}).Result() }

// state returns what an open fault waits for, half a second after the first fault.
func (c Clock) state() string { return (&Record{Clock: c}).Pending(after(0.5)).Long() }

// node changes the status of a node.
func (s *stage) node(name string, state cluster.State, since float64) {
	i := slices.IndexFunc(s.status.Nodes, func(n cluster.NodeStatus) bool { return n.Name == name })
	s.status.Nodes = slices.Clone(s.status.Nodes)
	s.status.Nodes[i].State, s.status.Nodes[i].Since = state, after(since)
}

// look changes the cluster and sends a snapshot to the tracker.
func (s *stage) look(at float64, change func()) {
	topics := slices.Clone(s.now.Topics)
	for i, t := range topics {
		topics[i] = new(*t)
		topics[i].Partitions = slices.Clone(t.Partitions)
	}
	s.now.Topics, s.now.Brokers, s.now.Coordinators = topics, slices.Clone(s.now.Brokers), slices.Clone(s.now.Coordinators)
	s.now.At = after(at)
	change()
	s.onSnapshot(new(s.now))
	s.checkInvariants()
}

// partition changes the leader and the ISR of a partition of orders.
func (s *stage) partition(id int, at float64, leader int32, isr ...int32) {
	p := &s.now.Topics[0].Partitions[id]
	p.Leader, p.ISR, p.ChangedAt = leader, isr, after(at)
}

// fault records a fault of a node and its effect.
func (s *stage) fault(at float64, node string, verb cluster.Verb) {
	s.event(at, admin.KindFault, node, "", string(verb))
	switch verb {
	case cluster.Pause:
		s.event(at+0.001, admin.KindPaused, node, "", "")
		s.node(node, cluster.Paused, at)
	default:
		s.event(at+0.005, admin.KindExit, node, "", "signal 9")
		s.node(node, cluster.Exited, at)
	}
}

func (s *stage) event(at float64, kind admin.Kind, subject, from, to string) {
	s.onEvent(admin.Event{At: after(at), Kind: kind, Subject: subject, Old: from, New: to})
	s.checkInvariants()
}

// recovery returns the record of a node's recovery, empty if there is none.
func (s *stage) recovery(node string) string {
	s.settleAfter(settleTime)
	for _, e := range s.recorded {
		if e.Kind == cluster.KindRecovered && e.Subject == node {
			return e.New + ": " + e.Note
		}
	}
	return ""
}

func (s *stage) recordUnreplicated(e admin.Event) {
	for _, loss := range s.unreplicated(e, &s.status) {
		s.Record(cluster.Event(loss))
	}
}

func (s *stage) clock(t *testing.T, node string) Clock {
	t.Helper()
	s.show()
	for _, c := range Clocks(&cluster.Status{Faults: s.shown}) {
		if c.Fault.Subject == node {
			return c
		}
	}
	t.Fatalf("no clock of %s in %s", node, s.shown)
	return Clock{}
}
