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

	deposed   admin.Coordinator // the last voter that has stopped leading
	deposedAt time.Time         // the first reading that has shown that
	electedAt time.Time         // the first reading with the latest leader
}

// shownWithin is how long a reading may need to show that the failure of a voter has cost the majority.
const shownWithin = 3 * time.Second

var noQuorum, electing = key{state: failure.NoQuorum}, key{state: failure.Electing}

func (q *quorum) addEvent(l *list, e *admin.Event, last *admin.Snapshot, status *cluster.Status) {
	switch e.Kind() {
	case admin.KindController, admin.KindZooKeeperLeader:
		if admin.ParseBroker(e.Next()) < 0 && e.Next() != admin.NodeName(-1) {
			l.end(electing, failure.At(e.At))
		}
	case admin.KindFault, admin.KindExit, admin.KindPaused:
		node, _ := status.Node(e.Subject)
		if !fault.Votes(node) && (e.Broker() >= 0 || !IsMember(e.Subject)) {
			return
		}
		q.harmedAt = e.At
		if m := VoterOf(last, status, e.Subject); m != nil && e.Kind() != admin.KindFault {
			q.addElection(l, m, e.At)
		}
	}
}

// addElection begins an election if a voter has led until it failed. Readings may show its loss, and even its successor, before that event.
func (q *quorum) addElection(l *list, voter *admin.Coordinator, failedAt time.Time) {
	election := failure.Span{State: failure.Electing, From: failure.At(failedAt)}
	switch {
	case voter.Leads():
	case !isSame(voter, &q.deposed) || failedAt.Sub(q.deposedAt).Abs() >= shownWithin:
		return
	case q.electedAt.After(failedAt):
		election.To = failure.Between(failedAt, q.electedAt)
	case !q.electedAt.Before(q.deposedAt): // it has handed over
		return
	}
	l.begin(election)
}

func isSame(a, b *admin.Coordinator) bool { return a.ID == b.ID && a.Address == b.Address }

func (q *quorum) addReading(l *list, r reading) {
	for _, m := range r.seen.Coordinators {
		if was := r.voterBefore(&m); was.Leads() && !m.Leads() {
			q.deposed, q.deposedAt = m, r.seen.At
		} else if !was.Leads() && m.Leads() {
			q.electedAt = r.seen.At
		}
	}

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
			l.end(electing, failure.Between(failure.Later(election.Begin(), r.voterBefore(m).Answered), r.seen.At))
		}
	}
}

// voterBefore returns a voter at the previous reading, or the zero value.
func (r reading) voterBefore(voter *admin.Coordinator) admin.Coordinator {
	for i := 0; r.before != nil && i < len(r.before.Coordinators); i++ {
		if m := &r.before.Coordinators[i]; isSame(m, voter) {
			return *m
		}
	}
	return admin.Coordinator{}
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
