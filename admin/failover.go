package admin

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/values/zkstate"
	"kdrill/internal/human"
	"kdrill/internal/majority"
)

// FailoverState is the ability of a cluster to elect leaders, shrink an ISR and register a broker. Worse states are greater.
type FailoverState uint8

// The states of a [Failover].
const (
	FailoverWorks    FailoverState = iota
	FailoverUnknown                // there is no evidence either way
	FailoverDoubtful               // there is a sign of an outage, which may have a harmless cause such as an election
	FailoverLost
)

// Failover is the judgement of ZooKeeper or the KRaft controllers. Health, findings and the effect of a loss all follow from it.
type Failover struct {
	State FailoverState
	Why   string // a clause; empty if it works
}

// IsOutage reports whether ZooKeeper or the majority of the controllers is lost or suspected. No broker should be restarted then.
func (f Failover) IsOutage() bool { return f.State >= FailoverDoubtful }

const (
	// MajorityLostAfter is the time without a KRaft leader that no election explains. A broker may wait this long for a former leader.
	MajorityLostAfter = 30 * time.Second
	// zooKeeperEvidenceLasts is how long [Snapshot.ZooKeeperAnswered] describes the present.
	zooKeeperEvidenceLasts = time.Minute
)

// NoQuorum is the Error of a ZooKeeper node that runs without a majority.
const NoQuorum = "does not serve: it has no quorum"

// Failover judges whether the cluster could react to the loss of a broker now.
func (s *Snapshot) Failover() Failover {
	switch {
	case s.countsNoMajority():
		return Failover{FailoverLost, s.DescribeServing()}
	case s.stoppedVoters > 0 && !majority.Holds(s.voters-s.stoppedVoters, s.voters): // brokers cannot list the voters then
		return Failover{FailoverLost, fmt.Sprintf("%d of %d %s serve", s.voters-s.stoppedVoters, s.voters, s.Ensemble())}
	case s.FoundZooKeeper.State == zkstate.FoundWithoutQuorum:
		return Failover{FailoverLost, s.FoundZooKeeper.Problem()}
	case s.ZooKeeperSuspected:
		return Failover{FailoverLost, "the brokers answer, except when they need ZooKeeper"}
	case s.Mode == ModeKRaft:
		return s.judgeControllers()
	case s.Mode == ModeZooKeeper:
		return s.judgeZooKeeper()
	}
	return Failover{FailoverUnknown, "no broker has reported whether it uses ZooKeeper or KRaft"}
}

func (s *Snapshot) judgeControllers() Failover {
	switch {
	case s.Controller >= 0:
		return Failover{}
	case s.ControllerUnknown():
		return Failover{FailoverUnknown, "the brokers have not reported the state of the controllers"}
	case !s.LeaderlessSince.IsZero() && s.At.Sub(s.LeaderlessSince) >= MajorityLostAfter:
		return Failover{FailoverLost, NoLeader}
	}
	return Failover{FailoverDoubtful, NoLeader}
}

func (s *Snapshot) judgeZooKeeper() Failover {
	works := s.ShowsWorkingZooKeeper()
	serving := s.ServingCoordinators()
	isMinority := !s.MajorityProven && serving > 0 && 2*(serving+s.PendingCoordinators()) < len(s.Coordinators)
	hasStoppedBroker := slices.ContainsFunc(s.Brokers, func(b Broker) bool { return b.expected })
	switch {
	case isMinority: // a node needs some seconds to notice that it has lost its majority
		return Failover{FailoverUnknown, s.DescribeServing()}
	case works && s.Controller < 0 && !hasStoppedBroker: // another broker replaces a stopped controller
		return Failover{FailoverUnknown, "no broker is the controller"}
	case works:
		return Failover{}
	case !s.HasAskedCoordinators():
		return Failover{FailoverUnknown, "the state of ZooKeeper is unknown (--zookeeper shows it)"}
	case s.PendingCoordinators() > 0:
		return Failover{FailoverUnknown, s.DescribeServing()}
	case slices.ContainsFunc(s.Coordinators, func(c Coordinator) bool { return c.Error == NoQuorum }):
		return Failover{FailoverLost, s.DescribeServing()}
	}
	return Failover{FailoverDoubtful, s.DescribeServing()}
}

// ShowsWorkingZooKeeper reports whether a node, a session or a broker has just shown that ZooKeeper has a majority.
func (s *Snapshot) ShowsWorkingZooKeeper() bool {
	hasAnswered := !s.ZooKeeperAnswered.IsZero() && s.At.Sub(s.ZooKeeperAnswered) < zooKeeperEvidenceLasts
	return hasAnswered || s.Watching || s.ServingCoordinators() > 0
}

// ServingCoordinators returns the number of known ZooKeeper nodes or controllers that work.
func (s *Snapshot) ServingCoordinators() (serving int) {
	for i := range s.Coordinators {
		if s.Coordinators[i].Serves() {
			serving++
		}
	}
	return serving
}

// PendingCoordinators returns the number of ZooKeeper nodes whose response is still on its way. They may serve.
func (s *Snapshot) PendingCoordinators() (pending int) {
	for i := range s.Coordinators {
		if c := &s.Coordinators[i]; c.Role == "" && c.Error == "" && (c.Answered.IsZero() || c.IsLate) {
			pending++
		}
	}
	return pending
}

// FailedCoordinators returns the number of ZooKeeper nodes or controllers that are known not to serve.
func (s *Snapshot) FailedCoordinators() int {
	return len(s.Coordinators) - s.ServingCoordinators() - s.PendingCoordinators()
}

// countsNoMajority reports whether all members of the ensemble are known, and too few of them serve. A ZooKeeper node that fails
// a probe may still vote, so the count means nothing against [Snapshot.MajorityProven].
func (s *Snapshot) countsNoMajority() bool {
	size := len(s.Coordinators)
	return s.HasAskedCoordinators() && !s.EnsemblePartial && !s.MajorityProven && !majority.Holds(size-s.FailedCoordinators(), size)
}

// DescribeServing says how many ZooKeeper nodes or controllers serve.
func (s *Snapshot) DescribeServing() string {
	if s.PendingCoordinators() > 0 {
		return fmt.Sprintf("%d of %d %s failed, and not all have answered yet", s.FailedCoordinators(), len(s.Coordinators), s.Ensemble())
	}
	if s.EnsemblePartial {
		return fmt.Sprintf("%d of %d named ZooKeeper nodes serve, and there may be others", s.ServingCoordinators(), len(s.Coordinators))
	}
	return fmt.Sprintf("%d of %d %s serve", s.ServingCoordinators(), len(s.Coordinators), s.Ensemble())
}

// DescribeLostFailover returns the line for the health of a cluster that cannot fail over.
func (s *Snapshot) DescribeLostFailover(f Failover, offline int) string {
	cause := s.LostQuorum()
	switch {
	case offline > 0:
		return fmt.Sprintf("%s, %s offline: %s", cause, human.Plural(offline, "partition"), f.Why)
	case s.Bare:
		return cause + ": " + f.Why
	}
	return cause + ", nothing can fail over: " + f.Why
}

// LostQuorum returns a few words for a quorum that is lost, according to the evidence for that.
func (s *Snapshot) LostQuorum() string {
	if s.ZooKeeperSuspected && !s.countsNoMajority() && s.FoundZooKeeper.State != zkstate.FoundWithoutQuorum {
		return "ZooKeeper seems lost"
	}
	return "no quorum"
}

// MetadataStore returns "ZooKeeper" or "the controller quorum".
func (s *Snapshot) MetadataStore() string {
	if s.Mode == ModeKRaft {
		return "the controller quorum"
	}
	return "ZooKeeper"
}

// RestartWarning returns the sentence that explains why no broker should be restarted during an outage.
func (s *Snapshot) RestartWarning() string {
	return "A broker that is stopped now cannot come back before " + s.MetadataStore() + " does, and its partitions get no new leaders."
}

// Leads reports whether the node was the leader of its ensemble in its last answer.
func (c *Coordinator) Leads() bool { return c.Role == "leader" || c.Role == "standalone" }

// LeadingCoordinator returns the address of the node that leads the ensemble, or "" while none does.
func (s *Snapshot) LeadingCoordinator() string {
	for _, c := range s.Coordinators {
		if c.Leads() {
			return c.Address
		}
	}
	return ""
}

// LastLeadingCoordinator returns the address of the node that leads, or that led last.
func (s *Snapshot) LastLeadingCoordinator() string {
	return cmp.Or(s.LeadingCoordinator(), s.FormerCoordinator)
}

// Serves reports whether a member of the ensemble is working, even if it is only electing a leader.
func (c *Coordinator) Serves() bool { return c.Role != "" && c.Error == "" || c.Error == NoLeader }

// HasAskedCoordinators reports whether any member of the ensemble has answered or failed to answer.
func (s *Snapshot) HasAskedCoordinators() bool {
	return slices.ContainsFunc(s.Coordinators, func(c Coordinator) bool { return !c.Answered.IsZero() || c.Error != "" })
}

// NoLeader is the Error of every member while there is no leader, because only the leader reports their state.
const NoLeader = "no controller answers"

// Untold reports whether a member of a KRaft quorum may be serving, though there is no leader to report it.
func (c *Coordinator) Untold() bool { return c.Error == NoLeader }

// ControllerUnknown reports whether there may be a controller although the snapshot has none.
func (s *Snapshot) ControllerUnknown() bool {
	return s.Controller < 0 && (s.Mode == ModeUnknown || s.Unasked || s.Unread[UnreadController] != "")
}

// Ensemble returns the word for the nodes that keep the metadata.
func (s *Snapshot) Ensemble() string {
	if s.Mode == ModeKRaft {
		return "controllers"
	}
	return "ZooKeeper nodes"
}

// HasSilentZooKeeper reports whether [zkstate.FoundSilent] is all that is known about ZooKeeper, because no broker could be asked.
func (s *Snapshot) HasSilentZooKeeper() bool {
	return s.FoundZooKeeper.State == zkstate.FoundSilent && s.ConfigsSkipped && !s.ShowsWorkingZooKeeper()
}
