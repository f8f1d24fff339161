package observe

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
)

// ResolveSeen is [Resolve] with the roles in a snapshot.
func ResolveSeen(s *admin.Snapshot, role string) (Node, error) {
	kind, of, _ := strings.Cut(role, ":")
	holder := int32(-1)
	switch kind {
	case "leader", "follower":
		return seenReplica(s, kind, of)
	case "group-coordinator":
		if g, ok := s.Group(of); ok {
			holder = g.Coordinator
		}
	case "controller", "controller-leader", "coordinator-leader":
		if s.Mode == admin.ModeKRaft || kind == "coordinator-leader" {
			return seenQuorumLeader(s, role)
		}
		if kind == "controller" {
			holder = s.Controller
		}
	}
	return seenBroker(holder, role)
}

func seenBroker(id int32, role string) (Node, error) {
	if id < 0 {
		return Node{}, noHolder(role)
	}
	return Node{Broker: id}, nil
}

func noHolder(role string) error { return fmt.Errorf("no node is known to be %s now", role) }

func seenQuorumLeader(s *admin.Snapshot, role string) (Node, error) {
	i := slices.IndexFunc(s.Coordinators, func(c admin.Coordinator) bool { return c.Role == "leader" || c.Role == "standalone" })
	if i < 0 {
		return Node{}, noHolder(role)
	}
	leader := s.Coordinators[i]
	if s.Mode == admin.ModeKRaft { // brokers and controllers share one range of ids
		return Node{Broker: leader.ID, Controller: leader.ID}, nil
	}
	return Node{Broker: -1, Coordinator: leader.Address}, nil
}

func seenReplica(s *admin.Snapshot, kind, partition string) (Node, error) {
	at, ok := admin.ParsePartition(partition)
	if !ok {
		return Node{}, fmt.Errorf("%s:%s: write %[1]s:TOPIC/PARTITION, such as %[1]s:orders/3", kind, partition)
	}
	found, ok := s.Partition(at)
	if !ok {
		return Node{}, fmt.Errorf("no partition %s is known", at)
	}
	if kind == "leader" {
		return seenBroker(found.Leader, "leader:"+partition)
	}
	led := map[int32]int{}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			switch {
			case t.Name == at.Topic:
				led[p.Leader] += ownTopicWeight
			case !t.Internal:
				led[p.Leader]++
			}
		}
	}
	isr := preferFetching(found.Leader, found.ISR, func(id int32) bool { return s.IsPaused(at, id) })
	return follower(at, found.Leader, isr, led, s.Controller)
}
