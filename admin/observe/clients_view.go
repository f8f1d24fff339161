package observe

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/values/zkstate"
)

// clientsView is what the client has learnt about ZooKeeper through the requests that need it, and the user's notes about brokers.
type clientsView struct {
	isSuspected bool
	found       zkstate.Found
	cutOff      []int32
	retirements map[int32]kclient.RetirementNote
	failedReads []string
}

func viewOf(c *kclient.Client) clientsView {
	return clientsView{
		isSuspected: c.ZooKeeperSuspected(), found: c.FoundZooKeeper(), cutOff: c.CutOff(), retirements: c.Retirements(),
		failedReads: c.FailedReads(),
	}
}

// awaitsZooKeeper reports whether the next request for configs may end a problem.
func (w *world) awaitsZooKeeper() bool {
	return w.areConfigsSkipped || w.ofClient.isSuspected || len(w.ofClient.cutOff) > 0
}

// addClientsView adds that view to a snapshot. The watches of an observer know the registered brokers sooner.
func (w *world) addClientsView(s *admin.Snapshot) {
	s.ZooKeeperSuspected = w.ofClient.isSuspected
	s.FoundZooKeeper = w.ofClient.found
	s.FailedReads = w.ofClient.failedReads
	s.ConfigsSkipped = w.areConfigsSkipped
	for id, note := range w.ofClient.retirements {
		if b, found := s.Broker(id); found {
			b.Retirement = note.Stage
		}
	}
	s.Brokers = slices.DeleteFunc(s.Brokers, func(b admin.Broker) bool { return b.Retirement == admin.Retired && s.Removed(&b) })
	if w.zookeeper.online {
		return
	}
	for _, id := range w.ofClient.cutOff {
		if b, found := s.Broker(id); found && b.Registered && b.Error == "" {
			b.Registered = false
			b.Error = admin.CutOff
		}
	}
}
