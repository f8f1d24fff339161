package quorum

import (
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"
)

// updateLeader records the current leader. It asks Raft directly: a Ready only contains the difference from the
// previous one, so it would miss a leader that was lost and found again in between.
func (n *Node) updateLeader() {
	now := n.rn.BasicStatus()
	if now.Lead == n.lead && now.RaftState == n.state && now.GetTerm() == n.term {
		return
	}
	if n.lead != 0 && now.Lead == 0 {
		n.lostAt = n.ticks
	}
	if now.Lead != 0 && now.GetTerm() > max(n.term, n.lastServedTerm)+1 { // the terms that this node has missed may have served
		n.lastServedTerm = now.GetTerm() - 1
	}
	n.lead, n.state, n.term = now.Lead, now.RaftState, now.GetTerm()
	if n.leaving && n.lead != 0 && n.lead != n.cfg.ID {
		n.leaving = false
		close(n.transferred)
	}
	n.leaderChanged()
}

// leaderChanged handles a change of leader, role or term.
func (n *Node) leaderChanged() {
	n.publish()
	if n.lead == 0 {
		return
	}
	n.campaignAt = 0
	if n.lead != n.cfg.ID {
		n.lostLog, n.change = 0, change{}
	}
	n.lastHeard[n.lead] = n.ticks
	n.leaderDeadline = n.ticks + n.pendingTicks + n.cfg.ElectionTicks + heartbeatGraceTicks
	n.syncDeadline = n.ticks + n.pendingTicks + n.cfg.SyncTicks
	n.outbox.resend()
	n.reads.repeat(n)
	switch {
	case n.serving:
		role := n.role()
		n.applier.put(task{call: func() { n.cfg.Applier.Up(role) }})
	case !n.catchingUp:
		n.catchingUp = true
		n.reads.add(func() { n.do(n.startServing) })
	}
}

// startServing runs when the node has caught up with a leader.
func (n *Node) startServing() {
	n.catchingUp = false
	if n.serving || n.lead == 0 {
		return
	}
	n.serving = true
	n.lastServedTerm = n.term
	role := n.role()
	n.applier.put(task{call: func() {
		run := time.Now().UnixNano()
		if o := n.applier.origins[n.cfg.ID]; o != nil {
			run = max(run, o.run+1) // the clock may have been set back since then
		}
		n.outbox.open(run)
		n.cfg.Applier.Up(role)
	}})
}

func (n *Node) stopServing() {
	n.serving, n.catchingUp = false, false
	n.reads = reads{question: n.reads.question}
	n.applier.put(task{call: func() {
		n.outbox.close()
		n.applier.barriers = nil
		n.cfg.Applier.Down()
	}})
}

// transfer asks the most up-to-date follower, other than except, to take over. It returns false if there is none.
func (n *Node) transfer(except uint64) bool {
	if n.state != raft.StateLeader {
		return false
	}
	var next, match uint64
	n.rn.WithProgress(func(id uint64, kind raft.ProgressType, p tracker.Progress) {
		if id != n.cfg.ID && id != except && kind == raft.ProgressTypePeer && n.active(id) && p.Match > match {
			next, match = id, p.Match
		}
	})
	if next == 0 {
		return false
	}
	n.rn.TransferLeader(next)
	return true
}
