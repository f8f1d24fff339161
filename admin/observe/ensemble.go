package observe

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/majority"
)

// addEnsemble adds the evidence for [admin.Snapshot.Failover].
func (w *world) addEnsemble(s *admin.Snapshot) {
	s.LeaderlessSince = w.quorum.leaderlessSince
	s.ZooKeeperAnswered = w.zookeeper.answeredBrokers
	s.MajorityProven = w.quorum.isProven && s.Mode != admin.ModeKRaft
	s.EnsemblePartial = w.zookeeper.isNamedByUser && s.Mode == admin.ModeZooKeeper && w.mayHaveOtherNodes(s)
	if w.zookeeper.ignored != "" {
		s.Unread[admin.UnreadZnodes] = w.zookeeper.ignored
	}
}

// noteConfigsAnswered records that a broker has returned the configs of a topic, which it reads from ZooKeeper each time.
func (w *world) noteConfigsAnswered(at time.Time) {
	if w.mode != admin.ModeKRaft {
		w.zookeeper.answeredBrokers = at
	}
}

// mayHaveOtherNodes reports whether the named ZooKeeper nodes may be only a part of their ensemble.
func (w *world) mayHaveOtherNodes(s *admin.Snapshot) bool {
	const smallestEnsemble = 3
	named := len(s.Coordinators)
	serving := s.ServingCoordinators()
	switch {
	case s.Bare && serving == 0: // nothing else could show that the ensemble works
		return false
	case !majority.Holds(serving, named) && s.ShowsWorkingZooKeeper():
		return true
	case named < smallestEnsemble:
		return !w.zookeeper.isStandalone
	}
	leader := slices.IndexFunc(s.Coordinators, func(c admin.Coordinator) bool { return c.Leads() })
	if leader < 0 {
		return serving == named
	}
	details := s.Coordinators[leader].Details
	return details != nil && details.Learners >= named
}

// resumeEnsemble continues an outage that a recorded moment shows. Two readings hardly both meet an election.
func (w *world) resumeEnsemble(r *admin.Snapshot, now time.Time) {
	if now.Sub(r.At) > 2*time.Hour {
		return
	}
	if !r.LeaderlessSince.IsZero() && r.LeaderlessSince.Before(w.quorum.leaderlessSince) {
		w.quorum.leaderlessSince = r.LeaderlessSince
	}
	own := w.quorum.coordinators
	isSameNode := len(own) == 1 && len(r.Coordinators) == 1 && own[0].Address == r.Coordinators[0].Address
	if isSameNode && own[0].Role == "" {
		w.zookeeper.isStandalone = !r.EnsemblePartial
	}
}
