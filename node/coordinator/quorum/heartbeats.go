package quorum

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// Heartbeats are most of the work of an idle ensemble, so they are rare. Raft's random timeout would then replace a leader either late or
// without need. A follower uses a fixed timeout instead, and campaignSoon prevents a split vote.
const (
	// heartbeatTicks is the number of ticks between two heartbeats.
	heartbeatTicks = 8
	// raftHeartbeatTicks is how many of them a leader passes to Raft. Each of Raft's checks of the quorum then covers two heartbeats.
	raftHeartbeatTicks = 6
	// overdueTicks is the time after a heartbeat at which a follower wakes up because the next one is missing.
	overdueTicks = heartbeatTicks + 2
	// heartbeatGraceTicks prolongs the timeout after a heartbeat, because a healthy leader is silent until the next one.
	heartbeatGraceTicks = 5
)

func (n *Node) follows() bool { return n.lead != 0 && n.lead != n.cfg.ID }

// stride returns the number of ticks for which the node may sleep.
func (n *Node) stride() int {
	hasTimedWork := n.campaignAt != 0 || n.lostLog != 0 || n.change.onResult != nil
	switch {
	case !n.serving || n.lead == 0 || hasTimedWork:
		return 1
	case n.lead == n.cfg.ID:
		return heartbeatTicks
	case n.ticks+n.pendingTicks+overdueTicks < n.leaderDeadline:
		return overdueTicks
	}
	return 1
}

// noteLeaderAlive restarts the leader's timeout if it has sent a message as the leader. Raft has handled the message.
func (n *Node) noteLeaderAlive(m *raftpb.Message) {
	timeout := n.cfg.ElectionTicks
	switch m.GetType() {
	case raftpb.MsgHeartbeat:
		timeout += heartbeatGraceTicks
	case raftpb.MsgApp, raftpb.MsgSnap:
	case raftpb.MsgPreVote:
		if m.GetFrom() == n.lead { // it has not stalled, but stepped down
			n.syncDeadline = 0
		}
		return
	default:
		return
	}
	n.updateLeader()
	if m.GetFrom() != n.lead || m.GetTerm() != n.term {
		return
	}
	n.pendingTicks += n.clock.take()
	n.leaderDeadline = max(n.leaderDeadline, n.ticks+n.pendingTicks+timeout)
	n.syncDeadline = n.ticks + n.pendingTicks + n.cfg.SyncTicks
}

// checkSilentLeader gives up a leader whose timeout has passed.
func (n *Node) checkSilentLeader() {
	if !n.follows() || n.ticks < n.leaderDeadline || n.awaitsStalledLeader() {
		return
	}
	n.giveUpLeader()
	if n.campaignAt == 0 { // it reaches no majority, and Raft's own timeout would only begin now
		n.campaignAt = n.ticks + 1
	}
}

// giveUpLeader lets a follower vote for others, and schedules its own election.
func (n *Node) giveUpLeader() {
	former := n.lead
	_ = n.rn.ForgetLeader() // it cannot fail on a follower
	n.updateLeader()
	n.campaignSoon(former)
}

// greet sends a heartbeat to a peer that has just connected, so that it catches up at once.
func (n *Node) greet(id uint64) {
	status := n.rn.BasicStatus()
	if status.RaftState == raft.StateLeader && n.isMember(id) {
		n.transport.message(&raftpb.Message{Type: raftpb.MsgHeartbeat.Enum(), From: &n.cfg.ID, To: &id, Term: new(status.GetTerm())})
	}
}
