package quorum

import (
	"maps"

	"kdrill/internal/majority"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// Members lists the nodes of an ensemble with their addresses.
type Members struct {
	Voters, Observers map[uint64]string // by number
}

// Addrs returns the addresses of all members.
func (m Members) Addrs() map[uint64]string {
	all := map[uint64]string{}
	maps.Copy(all, m.Observers)
	maps.Copy(all, m.Voters)
	return all
}

// Genesis returns Raft's first configuration of a new ensemble.
func (m Members) Genesis() *raftpb.ConfState {
	conf := &raftpb.ConfState{}
	for id := range m.Voters {
		conf.Voters = append(conf.Voters, id)
	}
	for id := range m.Observers {
		conf.Learners = append(conf.Learners, id)
	}
	return conf
}

// change is the change of members that the leader has to carry out. Only turns use it.
//
// Raft's configuration follows the members in the state machine, in joint steps. A connected node that is not a member
// becomes a learner: it receives the log and serves clients, but has no vote. So a new node has caught up before it may
// vote, and a removed one serves until it is stopped.
type change struct {
	want     *Members      // nil: no change
	onResult func(ok bool) // called with the outcome of TryMembers; nil after SetMembers
	since    int           // tick of the call of TryMembers
	started  bool
	absent   map[uint64]int // tick at which a learner disconnected
}

// SetMembers sets the members of the ensemble. If this node leads, it updates Raft's configuration.
func (n *Node) SetMembers(m Members) {
	n.transport.members(m.Addrs())
	n.later(func() {
		if n.state == raft.StateLeader {
			n.change.want, n.change.onResult, n.change.started = &m, nil, false
		}
	})
}

// TryMembers replaces the members, if this node leads. It calls onResult in a turn: with true after the change, or with
// false if no majority of the new members is connected and up to date. In that case the old members stay. If onResult
// is never called, the next leader has to try again.
func (n *Node) TryMembers(m Members, onResult func(ok bool)) {
	n.later(func() {
		if n.state == raft.StateLeader {
			n.change.want, n.change.onResult, n.change.since, n.change.started = &m, onResult, n.ticks, false
		}
	})
}

// voters returns the number of nodes with a vote.
func (n *Node) voters() int { return len(n.rn.Status().Config.Voters[0]) }

// isMember reports whether Raft's configuration contains a node. Only then may the node ask for votes.
func (n *Node) isMember(id uint64) bool {
	now := n.rn.Status().Config
	_, votes := now.Voters.IDs()[id]
	_, listens := now.Learners[id]
	_, will := now.LearnersNext[id]
	return votes || listens || will
}

// reconcile proposes the next step from Raft's current members to the wanted ones.
func (n *Node) reconcile() {
	if n.state != raft.StateLeader || n.change.want == nil {
		return
	}
	status := n.rn.Status()
	if len(status.Config.Voters[1]) > 0 {
		return // Raft leaves a joint configuration on its own
	}
	step, done := n.step(status.Config)
	switch {
	case done && n.change.onResult != nil:
		onResult := n.change.onResult
		n.change.onResult = nil
		onResult(true)
	case n.change.onResult != nil && !n.change.started && !n.majorityReady(status):
		if n.ticks-n.change.since <= 4*n.cfg.ElectionTicks {
			return // a new leader does not know the state of its peers yet
		}
		onResult := n.change.onResult
		n.change.want, n.change.onResult = nil, nil
		onResult(false)
		return
	}
	if len(step) == 0 {
		return
	}
	if next := n.successor(status); next != 0 {
		n.rn.TransferLeader(next)
		return
	}
	n.change.started = true
	if err := n.rn.ProposeConfChange(&raftpb.ConfChangeV2{Changes: step}); err != nil {
		n.cfg.Log.Debug("change of members not proposed", "err", err)
	}
}

// step returns the next changes to Raft's current configuration. done reports whether voters and observers are as
// wanted.
func (n *Node) step(now tracker.Config) (step []*raftpb.ConfChangeSingle, done bool) {
	want, voters := n.change.want, now.Voters[0]
	add := func(kind raftpb.ConfChangeType, id uint64) {
		step = append(step, &raftpb.ConfChangeSingle{Type: &kind, NodeId: &id})
	}
	staying := 0
	for id := range want.Voters {
		if _, votes := voters[id]; votes {
			staying++
		} else {
			add(raftpb.ConfChangeAddNode, id)
		}
	}
	for id := range want.Observers {
		if _, listens := now.Learners[id]; !listens {
			add(raftpb.ConfChangeAddLearnerNode, id)
		}
	}
	for id := range voters {
		_, stays := want.Voters[id]
		_, listens := want.Observers[id]
		if stays || listens {
			continue
		}
		if staying > 0 { // otherwise no current voter could stay leader: first all get a vote, then the old ones are removed
			add(raftpb.ConfChangeAddLearnerNode, id)
		}
	}
	done = len(step) == 0
	return append(step, n.guests(now)...), done
}

// guests returns the changes for nodes that are not members: connected ones become learners, and disconnected ones are
// removed after a while.
func (n *Node) guests(now tracker.Config) (step []*raftpb.ConfChangeSingle) {
	want, here := n.change.want.Addrs(), n.transport.connectedNodes()
	for id := range here {
		if _, listens := now.Learners[id]; want[id] == "" && !listens {
			if _, votes := now.Voters[0][id]; !votes {
				step = append(step, &raftpb.ConfChangeSingle{Type: raftpb.ConfChangeAddLearnerNode.Enum(), NodeId: proto.Uint64(id)})
			}
		}
	}
	if n.change.absent == nil {
		n.change.absent = map[uint64]int{}
	}
	for id := range now.Learners {
		switch since, absent := n.change.absent[id]; {
		case want[id] != "" || here[id] || id == n.cfg.ID:
			delete(n.change.absent, id)
		case !absent:
			n.change.absent[id] = n.ticks
		case n.ticks-since > 20*n.cfg.ElectionTicks:
			delete(n.change.absent, id)
			step = append(step, &raftpb.ConfChangeSingle{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: proto.Uint64(id)})
		}
	}
	return step
}

// majorityReady reports whether a majority of the wanted voters is connected and has the log.
func (n *Node) majorityReady(status raft.Status) bool {
	count := 0
	for id := range n.change.want.Voters {
		p, known := status.Progress[id]
		if id == n.cfg.ID || known && n.active(id) && p.Match > 0 {
			count++
		}
	}
	return majority.Holds(count, len(n.change.want.Voters))
}

// successor returns the node that takes over from a leader that loses its vote, or 0 if the leader stays.
func (n *Node) successor(status raft.Status) uint64 {
	if _, stays := n.change.want.Voters[n.cfg.ID]; stays {
		return 0
	}
	var next, match uint64
	for id := range n.change.want.Voters {
		_, votes := status.Config.Voters[0][id]
		if p := status.Progress[id]; votes && n.active(id) && p.Match > match {
			next, match = id, p.Match
		}
	}
	return next
}
