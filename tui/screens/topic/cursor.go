package topic

import (
	"cmp"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// cursor is the selected replica. It stays on its broker through a failover, so that R starts the broker that K has killed.
type cursor struct {
	partition int32
	broker    int32
	isMoved   bool // sideways, by the user; until then, it is on the leader of each newly selected partition
}

// brokerIn returns the broker that the cursor selects in a partition, or -1.
func (c cursor) brokerIn(p *admin.Partition) int32 {
	switch {
	case p == nil:
		return -1
	case (c.isMoved || c.partition == p.ID) && slices.Contains(p.Replicas, c.broker):
		return c.broker
	case p.Offline() && len(p.Replicas) > 0:
		return p.Replicas[0]
	}
	return p.Leader
}

// anchorCursor binds the cursor to its broker before the leader can change.
func (s *Screen) anchorCursor() {
	if p := s.selected(); p != nil {
		s.cursor.broker = s.cursor.brokerIn(p)
		s.cursor.partition = p.ID
	}
}

// Selected implements contract.Carrier.
func (s *Screen) Selected() contract.Selection {
	p := s.selected()
	if p == nil || s.tab != onPartitions {
		return contract.Selection{}
	}
	node, _ := s.target(p)
	return contract.Selection{Partition: s.at(p), Node: node}
}

// placeCursor begins on the sickest partition, or else on a hot one. It does so only when the screen opens, because the keys of faults
// act on the selected one.
func (s *Screen) placeCursor(t *admin.Topic) {
	if s.isPlaced || len(t.Partitions) == 0 {
		return
	}
	s.isPlaced = true
	median := wording.MedianWrites(t)
	rank := func(p *admin.Partition) float64 {
		return wording.PartitionRank(p, s.sick[p.ID], wording.HotPartition.StandsOut(p.PerSecond, median))
	}
	worst := slices.MaxFunc(ui.Pointers(t.Partitions), func(a, b *admin.Partition) int { return cmp.Compare(rank(a), rank(b)) })
	if selected := s.selected(); selected != nil && rank(worst) > rank(selected) {
		s.partitions.Select(strconv.Itoa(int(worst.ID)))
	}
}

// adopt moves the cursor to the partition and the broker of the previous screen.
func (s *Screen) adopt(chosen contract.Selection) {
	if chosen.Partition.Topic != s.name {
		return
	}
	s.tab, s.isPlaced = onPartitions, true
	s.partitions.Unmark() // keys would act on the marked rows
	s.partitions.Expect(strconv.Itoa(int(chosen.Partition.Partition)))
	if broker := admin.ParseBroker(chosen.Node); broker >= 0 {
		s.cursor = cursor{partition: chosen.Partition.Partition, broker: broker}
	}
}

// CursorColumn implements ui.CellCursor.
func (s *Screen) CursorColumn() int {
	p := s.selected()
	if p == nil {
		return 0
	}
	return firstReplicaColumn + slices.Index(s.grid.brokersOf(p), s.cursor.brokerIn(p))
}

// SelectColumn implements ui.CellCursor.
func (s *Screen) SelectColumn(column int) bool {
	p := s.selected()
	if p == nil {
		return false
	}
	brokers := s.grid.brokersOf(p)
	i := column - firstReplicaColumn
	if i < 0 || i >= len(brokers) || !slices.Contains(p.Replicas, brokers[i]) {
		return false
	}
	s.cursor = cursor{partition: p.ID, broker: brokers[i], isMoved: true}
	return true
}

// step moves the cursor to the next replica in a direction. It wraps around, so that each arrow leads from the leader to a follower.
func (s *Screen) step(direction int) []ui.Request {
	i := s.CursorColumn() - firstReplicaColumn
	for range s.grid.columns {
		i = (i + direction + s.grid.columns) % s.grid.columns
		if s.SelectColumn(firstReplicaColumn + i) {
			break
		}
	}
	return nil
}

// replicaKeys select a replica, and act on its broker.
func (s *Screen) replicaKeys() []ui.Key {
	chosen, not := ui.Only(s.partitions.Chosen(), "partition")
	node, role := s.target(s.partition(chosen))
	if not == "" && node == "" {
		not = s.name + "/" + chosen + " has no known replica"
	}
	keys := verbs.FaultKeysFor(s.data, "the replica's broker", node, role, not)
	if p := s.partition(chosen); p != nil && not == "" {
		verbs.PauseReplica(s.data, keys, node, s.at(p), node != admin.NodeName(p.Leader))
		// The cursor begins on the leader, so the user has chosen a partition, and no replica.
		if pause, exists := verbs.FollowerKey(s.data, s.at(p), ""); exists && role != "" && !s.cursor.isMoved {
			keys[slices.IndexFunc(keys, func(k ui.Key) bool { return k.Has("P") })] = pause
		}
	}
	node, _ = s.target(s.selected())
	return append(keys,
		ui.Key{Keys: "right", Does: "next replica", Task: ui.Navigating, Act: func() []ui.Request { return s.step(1) }},
		ui.Key{Keys: "left", Does: "previous replica", Task: ui.Navigating, Act: func() []ui.Request { return s.step(-1) }},
		ui.Key{Keys: "l", Does: "show the log of the replica's broker", Not: verbs.NoNode(s.data, node), Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: contract.LogScreen, Arg: node}}
		}},
	)
}

// target returns the node for a fault. Only a working leader has a role: a failed one is about to lose it to another node.
func (s *Screen) target(p *admin.Partition) (node, role string) {
	broker := s.cursor.brokerIn(p)
	if broker < 0 {
		return "", ""
	}
	node = admin.NodeName(broker)
	if status, _ := s.data.Node(node); broker == p.Leader && status.State == cluster.Serving && !status.Hurt {
		role = "leader:" + s.at(p).String()
	}
	return node, role
}
