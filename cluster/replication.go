package cluster

import (
	"fmt"
	"slices"

	"kdrill/internal/shell"
	"kdrill/node/kafka/weakness"
)

// ReplicationFlag turns the command pause into [PauseReplication].
const ReplicationFlag = "--replication"

// ReplicationPause is a follower that does not fetch.
type ReplicationPause = weakness.Pause

// PausesFollower reports whether a broker does not fetch a partition, such as orders/0.
func (n NodeStatus) PausesFollower(partition string) bool {
	return slices.ContainsFunc(n.PausedFollowers, func(p ReplicationPause) bool { return p.Covers(partition) })
}

// IsImpaired reports whether a node has a fault under which its process keeps running.
func (n NodeStatus) IsImpaired() bool {
	return n.Hurt || n.Full || n.Share > 0 || len(n.PausedFollowers) > 0
}

// HasLinks reports whether the traffic between the nodes passes a relay.
func (s *Status) HasLinks() bool {
	return slices.ContainsFunc(s.Nodes, func(n NodeStatus) bool { return n.Role == Relaying })
}

// Possible is [Verb.Possible] with the further conditions for the replication of a node.
func (s *Status) Possible(verb Verb, n NodeStatus) error {
	switch {
	case verb == Resume && len(n.PausedFollowers) > 0:
		return nil
	case verb != PauseReplication:
	case n.Role != Broker:
		return fmt.Errorf("%s is no broker, so it follows no partition: name a broker, or a role such as follower:orders/0", n.Name)
	case n.Engine != Embedded && s.HasLinks():
		cut := shell.Command("kdrill cut", n.Name, "leader:TOPIC/0")
		return fmt.Errorf("%s: %s: cut it from the leader instead, with %s, and write to the partition", n.Name, ApacheCannotPause, cut)
	case n.Engine != Embedded:
		return fmt.Errorf("%s: %s: pause the whole broker without %s. %s", n.Name, ApacheCannotPause, ReplicationFlag, CutNeedsLinks)
	case n.Older:
		return fmt.Errorf("%s runs an older version of kdrill: to pause its replication, first use kdrill restart %[1]s", n.Name)
	}
	return verb.Possible(n.Name, n.State)
}

// CutNeedsLinks names the other way to fail a follower.
const CutNeedsLinks = "To cut a follower from its leader, add --links to the command that creates the cluster"

// ApacheCannotPause is the reason why only embedded brokers take [PauseReplication].
const ApacheCannotPause = "Apache's brokers cannot pause only their replication"
