package quorum

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"kdrill/internal/majority"
)

// addTicks adds ticks that have passed. They count only after all earlier messages of the other nodes are handled, or
// with the next ticks at the latest. A process that was paused, or runs on a busy machine, sees its timer and the
// leader's heartbeats at the same time. It must not suspect its leader then. Time during a pause does not count at all.
func (n *Node) addTicks(ticks int) {
	if n.unreadBefore = nil; n.pendingTicks == 0 {
		n.unreadBefore = n.transport.unread()
	}
	n.pendingTicks += ticks
}

// runTicks processes the pending ticks.
func (n *Node) runTicks() {
	passed := n.pendingTicks
	n.pendingTicks, n.unreadBefore = 0, nil
	for range passed {
		n.tick()
	}
	n.reconcile()
	n.publish()
}

// slowestElections limits how often the time of an election doubles.
const slowestElections = 5

// tickRaft advances the time for Raft and an early election. A vote only counts when it is on the disk, so without a leader the time stands
// still while this node writes one. The disks of others may be slower, so the time of an election doubles with each failed one.
// An election has also failed if its leader has committed nothing.
func (n *Node) tickRaft() {
	switch {
	case n.follows(): // see checkSilentLeader
		return
	case n.lead == n.cfg.ID && n.awaitsStalledFollowers(): // Raft's check of the quorum would end the leadership
		n.sendHeartbeats()
		return
	case n.lead == n.cfg.ID && n.ticks%heartbeatTicks >= raftHeartbeatTicks:
		return
	case n.lead == 0:
		failed := min(max(n.term, n.lastServedTerm+1)-n.lastServedTerm-1, slowestElections)
		if n.syncingVotes > 0 || n.ticks%(1<<failed) != 0 {
			return
		}
	}
	n.rn.Tick()
	n.campaign()
}

// grantsVote reports whether a message for the disk stores a vote, for this node or another one.
func grantsVote(m *raftpb.Message) bool {
	return slices.ContainsFunc(m.GetResponses(), func(r *raftpb.Message) bool {
		return r.GetType() == raftpb.MsgVoteResp && !r.GetReject()
	})
}

// voteSynced gives the election its full time, because it could not end before.
func (n *Node) voteSynced() {
	n.syncingVotes--
	n.noCampaignUntil = n.ticks + n.cfg.ElectionTicks
}

// campaignSoon schedules an early election, which takes place if there is still no leader. Each node uses another
// delay, so that they do not split the vote.
func (n *Node) campaignSoon(except uint64) {
	if n.campaignAt > 0 || n.lead != 0 {
		return
	}
	voters, rank, reached := n.rn.Status().Config.Voters.IDs(), 0, 1
	for id := range n.connected {
		if _, votes := voters[id]; !votes {
			continue
		}
		reached++
		if id < n.cfg.ID && id != except {
			rank++
		}
	}
	if _, votes := voters[n.cfg.ID]; !votes || !majority.Holds(reached, len(voters)) {
		return
	}
	n.campaignAt = n.ticks + 1 + 2*rank
}

// campaign starts an election if one is due.
func (n *Node) campaign() {
	if n.campaignAt == 0 || n.ticks < max(n.campaignAt, n.noCampaignUntil) {
		return
	}
	n.campaignAt = 0
	if n.lead == 0 {
		n.rn.Campaign()
	}
}

// holdBack records that this node has granted a vote or pre-vote, to itself or to another node. This node then starts
// no election until the current one has had time to finish. A second election could replace the leader that the first
// has just elected.
func (n *Node) holdBack(m *raftpb.Message) {
	switch {
	case m.GetReject():
	case m.GetType() == raftpb.MsgVoteResp, m.GetType() == raftpb.MsgPreVoteResp && m.GetTo() != n.cfg.ID:
		n.noCampaignUntil = n.ticks + n.cfg.ElectionTicks
	}
}
