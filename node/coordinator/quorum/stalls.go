package quorum

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"kdrill/internal/majority"
)

// The timeouts of heartbeats are short, so that a failover is quick. That only pays if the other nodes can elect a leader. If the
// ensemble needs a stalled node for its majority, an election gains nothing, and costs several syncs. With slow disks, the next stall
// would come before the new leader serves. So the nodes wait for such a node as long as Apache's do: for syncLimit.

// isMajority reports whether most voters meet a condition.
func (n *Node) isMajority(meets func(id uint64) bool) bool {
	count, voters := 0, 0
	n.rn.WithProgress(func(id uint64, kind raft.ProgressType, _ tracker.Progress) {
		if kind != raft.ProgressTypePeer {
			return
		}
		voters++
		if meets(id) {
			count++
		}
	})
	return majority.Holds(count, voters)
}

// awaitsStalledFollowers reports whether this leader lacks a majority only because of stalled followers. It does not wait for followers
// that are enough to replace it, because its clients would miss the failover.
func (n *Node) awaitsStalledFollowers() bool {
	isHeardWithin := func(ticks int) func(uint64) bool {
		return func(id uint64) bool {
			return id == n.cfg.ID || (n.connected[id] > 0 && n.ticks-n.lastHeard[id] <= ticks)
		}
	}
	isTimely := isHeardWithin(heartbeatTicks)
	isStalled := func(id uint64) bool { return n.connected[id] > 0 && !isTimely(id) }

	return !n.isMajority(isTimely) && n.isMajority(isHeardWithin(n.cfg.SyncTicks)) && !n.isMajority(isStalled)
}

// sendHeartbeats replaces Raft's heartbeats while its time stands still.
func (n *Node) sendHeartbeats() {
	if n.ticks%heartbeatTicks != 0 {
		return
	}
	for id := range n.connected {
		n.greet(id)
	}
}

// awaitsStalledLeader reports whether this follower keeps its silent leader, because no other one could be elected.
func (n *Node) awaitsStalledLeader() bool {
	canVote := func(id uint64) bool { return id == n.cfg.ID || (id != n.lead && n.connected[id] > 0) }
	return n.ticks < n.syncDeadline && n.connected[n.lead] > 0 && !n.isMajority(canVote)
}
