package source

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/majority"
)

// quorum follows the nodes that keep the metadata: whether they have a majority, and a leader.
type quorum struct {
	harmedAt time.Time // when a voter last failed
}

// shownWithin is how long a reading may need to show that the failure of a voter has cost the majority.
const shownWithin = 3 * time.Second

var noQuorum, electing = key{state: failure.NoQuorum}, key{state: failure.Electing}

func (q *quorum) addEvent(l *list, e *admin.Event, last *admin.Snapshot, status *cluster.Status) {
	switch e.Kind {
	case admin.KindController, admin.KindZooKeeperLeader:
		if admin.ParseBroker(e.New) < 0 && e.New != admin.NodeName(-1) {
			l.end(electing, failure.At(e.At))
		}
	case admin.KindFault, admin.KindExit, admin.KindPaused:
		node, _ := status.Node(e.Subject)
		if !fault.Votes(node) && (e.Broker() >= 0 || !IsMember(e.Subject)) {
			return
		}
		q.harmedAt = e.At
		if m := VoterOf(last, status, e.Subject); m != nil && m.Leads() && e.Kind != admin.KindFault {
			l.begin(failure.Span{State: failure.Electing, From: failure.At(e.At)})
		}
	}
}

func (q *quorum) addReading(l *list, r reading) {
	now := r.sincePreviousReading(time.Time{})
	switch isLost := r.running.Failover().State == admin.FailoverLost; {
	case r.running.MajorityProven && !majority.Holds(r.running.ServingCoordinators(), len(r.running.Coordinators)):
		l.withdraw(noQuorum) // the nodes that fail their probes have voted all the time
	case !isLost:
		l.end(noQuorum, now)
	case r.seen.At.Sub(q.harmedAt).Abs() < shownWithin && l.begin(failure.Span{State: failure.NoQuorum, From: failure.At(q.harmedAt)}):
	default:
		l.begin(failure.Span{State: failure.NoQuorum, From: now})
	}

	election := l.open(electing)
	for i := 0; election != nil && i < len(r.running.Coordinators); i++ {
		if m := &r.running.Coordinators[i]; m.Leads() && m.Answered.After(election.Begin()) {
			l.end(electing, failure.Between(failure.Later(election.Begin(), r.answerBefore(m)), r.seen.At))
		}
	}
}

// answerBefore returns when a voter had last answered at the previous reading, or zero.
func (r reading) answerBefore(voter *admin.Coordinator) time.Time {
	for i := 0; r.before != nil && i < len(r.before.Coordinators); i++ {
		if m := &r.before.Coordinators[i]; m.ID == voter.ID && m.Address == voter.Address {
			return m.Answered
		}
	}
	return time.Time{}
}

// VoterOf returns a node as a member of the quorum, or nil if it is none. The snapshot may be nil.
func VoterOf(s *admin.Snapshot, status *cluster.Status, name string) *admin.Coordinator {
	node, _ := status.Node(name)
	for i := 0; s != nil && i < len(s.Coordinators); i++ {
		m := &s.Coordinators[i]
		hasName := s.Mode == admin.ModeKRaft && s.NameOf(m.ID) == name || node.Address == "" && phrases.KeeperName(s, i) == name
		if hasName || node.Address != "" && m.Address == node.Address {
			return m
		}
	}
	return nil
}
