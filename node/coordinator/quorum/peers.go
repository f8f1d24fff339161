package quorum

import (
	"context"
	"errors"
	"io"
	"os"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// sendSnapshot sends a snapshot in the background.
func (n *Node) sendSnapshot(ctx context.Context, m *raftpb.Message) {
	if n.sendingSnapshot[m.GetTo()] {
		return
	}
	n.sendingSnapshot[m.GetTo()] = true
	go n.transport.snapshot(ctx, m)
}

// active reports whether a peer is connected and has sent a message recently. Raft also tracks this, but resets it at
// intervals.
func (n *Node) active(id uint64) bool {
	at, ever := n.lastHeard[id]
	return ever && n.connected[id] > 0 && n.ticks-at <= 2*n.cfg.ElectionTicks
}

func (n *Node) openSnapshot(index uint64) (*os.File, int64, error) {
	return n.cfg.Store.OpenSnapshot(index)
}

func (n *Node) receive(r io.Reader, size int64) (name string, err error) {
	return n.cfg.Store.Receive(r, size)
}

func (n *Node) lastIndex() uint64 {
	last, _ := n.cfg.Store.LastIndex()
	return last
}

// checkPeerLog checks that a peer still has the entries that it acknowledged. A leader does not repeat acknowledged
// entries. If a peer's disk was emptied, it can only get them from another leader, which does not know the
// acknowledgements.
func (n *Node) checkPeerLog(from, lastIndex uint64) {
	n.do(func() {
		if n.state != raft.StateLeader || n.rn.Status().Progress[from].Match <= lastIndex {
			return
		}
		n.cfg.Log.Warn("a node has lost its log; transferring leadership so that it gets a copy", "peer", from, "last", lastIndex)
		n.lostLog = from
	})
}

// received queues a message. The transport calls wake when it has read all messages that arrived together.
func (n *Node) received(m *raftpb.Message) {
	n.inbox.put(func() {
		n.lastHeard[m.GetFrom()] = n.ticks
		if m.GetType() == raftpb.MsgSnap {
			n.newSnapshots = append(n.newSnapshots, string(m.GetSnapshot().GetData()))
		}
		if m.GetType() == raftpb.MsgProp && n.state == raft.StateLeader {
			n.heldProposals = append(n.heldProposals, m.GetEntries()...)
			return
		}
		if m.GetType() == raftpb.MsgHeartbeat { // the leader may not know yet that this node's log was emptied
			m.Commit = new(min(m.GetCommit(), n.lastIndex()))
		}
		if (m.GetType() == raftpb.MsgVote || m.GetType() == raftpb.MsgPreVote) && !n.isMember(m.GetFrom()) {
			return
		}
		if err := n.rn.Step(m); err != nil && !errors.Is(err, raft.ErrProposalDropped) {
			n.cfg.Log.Debug("raft message", "type", m.GetType(), "from", m.GetFrom(), "err", err)
		}
		n.noteLeaderAlive(m)
	})
}

func (n *Node) touched(sessions []int64) {
	n.applier.put(task{call: func() { n.cfg.Applier.Heard(sessions) }})
}

func (n *Node) peerUp(id uint64) {
	n.do(func() {
		n.connected[id]++
		n.greet(id)
		n.campaignSoon(0)
		if id == n.lead {
			n.outbox.resend()
		}
	})
}

// peerLost handles the end of the connection to a peer. Messages in flight may be lost. If the peer has a new address, the
// next connection may already be there.
func (n *Node) peerLost(id uint64) {
	n.do(func() {
		n.connected[id]--
		if n.connected[id] == 0 {
			delete(n.connected, id)
		}
		n.rn.ReportUnreachable(id)
	})
	n.peerDown(id)
}

// peerDown handles the end of a peer's connection to this node. For a killed process this is much faster than a
// timeout.
func (n *Node) peerDown(id uint64) {
	n.do(func() {
		if id == n.lead && n.state == raft.StateFollower {
			n.giveUpLeader()
		}
	})
}

func (n *Node) unreachable(id uint64) { n.do(func() { n.rn.ReportUnreachable(id) }) }

func (n *Node) snapshotSent(id uint64, status raft.SnapshotStatus) {
	n.do(func() {
		delete(n.sendingSnapshot, id)
		n.rn.ReportSnapshot(id, status)
	})
}
