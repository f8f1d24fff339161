package records

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// noTarget is the value of [Screen.target] before the first record.
const noTarget = -1

// targetID returns the partition for faults. While the list follows, it stays the same, because the selected record does not.
func (s *Screen) targetID() int32 {
	if len(s.partitions) == 1 {
		return s.partitions[0]
	}
	if r := s.selected(); r != nil && !s.follow {
		return r.Partition
	}
	return max(s.target, 0)
}

func (s *Screen) at(partition int32) admin.TopicPartition {
	return admin.TopicPartition{Topic: s.topic, Partition: partition}
}

// takeSelection takes the selection of the previous screen. For a broker alone, the target is a partition that it leads.
func (s *Screen) takeSelection(chosen contract.Selection) {
	if s.topic != "" && chosen.Partition.Topic == s.topic {
		s.target = chosen.Partition.Partition
		s.chosenNode = chosen.Node
		if p := s.targetPartition(); p != nil && admin.NodeName(p.LastLeader()) == chosen.Node { // a cursor begins on the leader
			s.chosenNode = ""
		}
		return
	}

	isLed := func(p admin.Partition) bool { return p.Leader >= 0 && admin.NodeName(p.Leader) == chosen.Node }
	if p := s.targetPartition(); p != nil && isLed(*p) {
		return
	}
	shown := s.shownPartitions()
	if i := slices.IndexFunc(shown, isLed); i >= 0 {
		s.target = shown[i].ID
	}
}

// Selected implements contract.Carrier.
func (s *Screen) Selected() contract.Selection {
	if r := s.selected(); s.topic == "" && r != nil {
		return contract.Selection{Partition: admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}}
	}
	chosen := contract.Selection{Partition: s.at(s.targetID())}
	if p := s.targetPartition(); p != nil && p.LastLeader() >= 0 {
		chosen.Node = admin.NodeName(p.LastLeader())
	}
	return chosen
}

// targetPartition returns nil if the snapshot lacks the partition.
func (s *Screen) targetPartition() *admin.Partition {
	if s.data.Snapshot == nil {
		return nil
	}
	p, _ := s.data.Snapshot.Partition(s.at(s.targetID()))
	return p
}

// faultKeys kill and stop the leader of the target, and pause a follower. Repairs go to the replica that needs them.
func (s *Screen) faultKeys() []ui.Key {
	at := s.at(s.targetID())
	leader, role := s.Selected().Node, ""
	p := s.targetPartition()
	if n, _ := s.data.Node(leader); n.State == cluster.Serving && !n.Hurt && !p.Offline() {
		role = "leader:" + at.String()
	}
	ofLeader := verbs.FaultKeysFor(s.data, "the partition's leader", leader, role, "the leader of "+at.String()+" is unknown")
	keys := []ui.Key{keyFor(ofLeader, "K"), keyFor(ofLeader, "X")}

	pause, hasFollower := verbs.FollowerKey(s.data, at, s.chosenNode)
	if !hasFollower {
		pause = keyFor(ofLeader, "P")
	}
	restart := keyFor(ofLeader, "R")
	if dead := verbs.FindReplica(s.data, p, func(n cluster.NodeStatus) bool { return n.PID == 0 }); dead != "" {
		restart = keyFor(verbs.FaultKeysFor(s.data, "the replica's broker", dead, "", ""), "R")
	}

	var selectedAt time.Time
	if r := s.selected(); r != nil && !s.follow {
		selectedAt = r.Seen
	}
	return append(keys, pause, restart, verbs.LogKey(s.data, "the partition's leader", leader, selectedAt))
}

func keyFor(keys []ui.Key, name string) ui.Key {
	key, _ := ui.Find(keys, name)
	return key
}

// writerKey starts a writer whose records appear in the list.
func (s *Screen) writerKey() ui.Key {
	k := ask.ClientKey(s.data, ask.ClientFor{Topic: s.topic, Record: s.selected()})
	k.Hint = "" // the frame has it while the topic is silent
	return k
}

// offersWriter reports whether a topic of a local cluster is silent, although it would take writes.
func (s *Screen) offersWriter() bool {
	topic := s.described()
	if topic == nil || topic.Internal || !s.data.IsLocal() || verbs.NoClients(&s.data) != "" {
		return false
	}
	return s.follow && s.progress.Live && s.data.Facts.AllWork() && s.arrivals.isSilent(s.data.Now)
}

// IsLoading implements contract.Loader.
func (s *Screen) IsLoading(key string) bool {
	if s.topic == "" && slices.Contains(needsOneTopic, key) {
		return false
	}
	switch key {
	case "W":
		return verbs.MayBeEmpty(&s.data, s.topic)
	case "K", "X", "P", "R", "l":
		return s.described() == nil
	case "enter": // also for the first match of a search
		return s.window.to == nil && s.stream != still && len(s.rows) == 0
	case "/", "p", "+", "t", "J", "L", "#", "*", "x":
		return false
	}
	return s.window.to == nil && s.stream != still && s.searchedFilter == "" && !s.latest
}
