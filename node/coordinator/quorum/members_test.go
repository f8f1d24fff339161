package quorum

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"go.etcd.io/raft/v3"
	raftquorum "go.etcd.io/raft/v3/quorum"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// listed parses a list such as "1 2 3 observers 4".
func listed(text string) (voters, observers []uint64) {
	to := &voters
	for word := range strings.FieldsSeq(text) {
		if word == "observers" {
			to = &observers
			continue
		}
		var id uint64
		fmt.Sscan(word, &id)
		*to = append(*to, id)
	}
	return voters, observers
}

func parseMembers(text string) *Members {
	m := Members{Voters: map[uint64]string{}, Observers: map[uint64]string{}}
	voters, observers := listed(text)
	for _, id := range voters {
		m.Voters[id] = fmt.Sprint("voter ", id)
	}
	for _, id := range observers {
		m.Observers[id] = fmt.Sprint("observer ", id)
	}
	return &m
}

// raftConfig returns Raft's configuration with the nodes in text. Observers and guests are learners.
func raftConfig(text string) tracker.Config {
	voters, learners := listed(text)
	now := tracker.Config{Voters: raftquorum.JointConfig{{}, {}}, Learners: map[uint64]struct{}{}}
	for _, id := range voters {
		now.Voters[0][id] = struct{}{}
	}
	for _, id := range learners {
		now.Learners[id] = struct{}{}
	}
	return now
}

// addConnections adds a connection from each node to n.
func (n *Node) addConnections(ids ...uint64) {
	for _, id := range ids {
		inbound := &atomic.Int32{}
		inbound.Store(1)
		n.transport.peers[id] = &peer{id: id, inbound: inbound}
	}
}

// describe formats changes, for example as "voter 4, learner 2, remove 3".
func describe(changes []*raftpb.ConfChangeSingle) string {
	kinds := map[raftpb.ConfChangeType]string{raftpb.ConfChangeAddNode: "voter", raftpb.ConfChangeAddLearnerNode: "learner", raftpb.ConfChangeRemoveNode: "remove"}
	var words []string
	for _, c := range changes {
		words = append(words, fmt.Sprintf("%s %d", kinds[c.GetType()], c.GetNodeId()))
	}
	slices.Sort(words)
	return strings.Join(words, ", ")
}

func TestNextStep(t *testing.T) {
	for _, c := range []struct {
		name, has, want string
		here            []uint64 // connected nodes besides the members
		step            string
		done            bool
	}{
		{"nothing to do", "1 2 3", "1 2 3", nil, "", true},
		{"a voter joins", "1 2 3 observers 4", "1 2 3 4", nil, "voter 4", false},
		{"a voter leaves and becomes a learner", "1 2 3 4", "1 2 3", nil, "learner 4", false},
		{"a removed node is still connected", "1 2 3 observers 4", "1 2 3", []uint64{4}, "", true},
		{"a voter becomes an observer", "1 2 3", "1 2 observers 3", nil, "learner 3", false},
		{"an observer becomes a voter", "1 2 observers 3", "1 2 3", nil, "voter 3", false},
		{"a voter is replaced", "1 2 3 observers 4", "1 2 4", nil, "learner 3, voter 4", false},
		{"all are replaced: first the new ones become voters", "1 2 3 observers 4 5 6", "4 5 6", nil, "voter 4, voter 5, voter 6", false},
		{"all are replaced: then the old ones become learners", "1 2 3 4 5 6", "4 5 6", nil, "learner 1, learner 2, learner 3", false},
		{"an observer joins", "1 2 3", "1 2 3 observers 4", nil, "learner 4", false},
		{"a guest has connected", "1 2 3", "1 2 3", []uint64{7}, "learner 7", true},
		{"a guest is a learner already", "1 2 3 observers 7", "1 2 3", []uint64{7}, "", true},
		{"a guest has just disconnected", "1 2 3 observers 7", "1 2 3", nil, "", true},
		{"a disconnected member stays", "1 2 3 observers 4", "1 2 3 observers 4", nil, "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newMember(t, 1)
			n.change.want = parseMembers(c.want)
			n.addConnections(c.here...)
			step, done := n.step(raftConfig(c.has))
			if describe(step) != c.step || done != c.done {
				t.Errorf("%q, done %v; want %q, %v", describe(step), done, c.step, c.done)
			}
		})
	}
}

// A guest is removed after a long time without a connection. If it reconnects, the time starts again.
func TestDisconnectedGuestIsRemoved(t *testing.T) {
	n := newMember(t, 1)
	n.change.want = parseMembers("1 2 3")
	pass := func(ticks int) string {
		n.ticks += ticks
		step, _ := n.step(raftConfig("1 2 3 observers 7"))
		return describe(step)
	}
	long := 20 * n.cfg.ElectionTicks
	if got := pass(0) + pass(long); got != "" {
		t.Errorf("too early: %s", got)
	}
	n.addConnections(7)
	if got := pass(long); got != "" {
		t.Errorf("while it is connected: %s", got)
	}
	delete(n.transport.peers, 7)
	if got := pass(1) + pass(long); got != "" {
		t.Errorf("too early after another disconnect: %s", got)
	}
	if got := pass(1); got != "remove 7" {
		t.Errorf("%q", got)
	}
}

// runAll carries out Raft's work, like the goroutines of a running node.
func (n *Node) runAll(t *testing.T) {
	t.Helper()
	for range 10 {
		n.turn(t.Context())
		for _, m := range n.writes.take() {
			n.syncing = 0
			if err := n.cfg.Store.Append(batches([]*raftpb.Message{m})); err != nil {
				t.Fatal(err)
			}
			n.answer(m.GetResponses())
		}
		for _, task := range n.applies.take() {
			if err := n.applier.do(task); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// newLeader returns node 1 of three as the leader. The nodes in upToDate have its whole log.
func newLeader(t *testing.T, upToDate ...uint64) *Node {
	t.Helper()
	n := newMember(t, 1)
	term := uint64(1)
	receive := func(from uint64, kind raftpb.MessageType, index uint64) {
		n.received(&raftpb.Message{Type: kind.Enum(), From: &from, To: new(uint64(1)), Term: &term, Index: &index})
		n.runAll(t)
	}
	n.rn.Campaign()
	n.runAll(t)
	receive(2, raftpb.MsgPreVoteResp, 0)
	receive(2, raftpb.MsgVoteResp, 0)
	if n.state != raft.StateLeader {
		t.Fatalf("node 1 is %v", n.state)
	}
	last, err := n.cfg.Store.LastIndex()
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range upToDate {
		n.connected[id]++
		receive(id, raftpb.MsgAppResp, last)
	}
	return n
}

// hasProposed reports whether the last entry of the log is a change of members.
func (n *Node) hasProposed(t *testing.T) bool {
	t.Helper()
	n.runAll(t)
	last, _ := n.cfg.Store.LastIndex()
	entries, err := n.cfg.Store.Entries(last, last+1, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	return entries[0].GetType() == raftpb.EntryConfChangeV2
}

func TestLeaderReconcilesMembers(t *testing.T) {
	const undecided, yes, no = "undecided", "done", "impossible"
	for _, c := range []struct {
		name, want string
		upToDate   []uint64
		ticks      int // time that passes first, in election timeouts
		result     string
		proposed   bool
		next       uint64
	}{
		{"no change", "1 2 3", []uint64{2, 3}, 0, yes, false, 0},
		{"one leaves, the others are up to date", "1 2", []uint64{2}, 0, undecided, true, 0},
		{"one leaves, no other is up to date yet", "1 2", nil, 1, undecided, false, 0},
		{"one leaves, no other gets up to date", "1 2", nil, 5, no, false, 0},
		{"the new members are not connected", "1 4 5", []uint64{2, 3}, 5, no, false, 0},
		{"the leader leaves: it transfers leadership first", "2 3", []uint64{2, 3}, 0, undecided, false, 2},
		{"the leader becomes an observer: it transfers leadership first", "2 3 observers 1", []uint64{3, 2}, 0, undecided, false, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newLeader(t, c.upToDate...)
			got := undecided
			n.TryMembers(*parseMembers(c.want), func(ok bool) { got = map[bool]string{true: yes, false: no}[ok] })
			for _, event := range n.inbox.take() {
				event()
			}
			n.ticks += c.ticks * n.cfg.ElectionTicks
			for _, id := range c.upToDate {
				n.lastHeard[id] = n.ticks
			}
			n.reconcile()
			next := n.rn.BasicStatus().LeadTransferee
			if c.next != 0 && next != 0 {
				c.next = next // any up-to-date node
				if !slices.Contains(c.upToDate, next) {
					t.Errorf("leadership goes to %d, which is not up to date", next)
				}
			}
			if proposed := n.hasProposed(t); got != c.result || proposed != c.proposed || next != c.next {
				t.Errorf("%s, proposed %v, next leader %d; want %s, %v, %d", got, proposed, next, c.result, c.proposed, c.next)
			}
			if c.result == no && n.change.want != nil {
				t.Error("the leader continues to try")
			}
		})
	}
}

// Only a leader changes members, and only after SetMembers or TryMembers.
func TestFollowerDoesNotChangeMembers(t *testing.T) {
	n := newMember(t, 2)
	n.received(heartbeat(1, 2, 1))
	n.runAll(t)
	n.TryMembers(*parseMembers("1 2"), func(bool) { t.Error("a follower calls onResult") })
	for range 10 * n.cfg.ElectionTicks {
		n.ticks++
		n.runAll(t)
		n.reconcile()
	}
	if n.change.want != nil {
		t.Error("a follower has stored the new members")
	}
	n = newLeader(t, 2, 3)
	before := maps.Clone(n.rn.Status().Config.Voters.IDs())
	n.reconcile()
	if n.hasProposed(t) || !maps.Equal(before, n.rn.Status().Config.Voters.IDs()) {
		t.Error("a leader changes members without a request")
	}
}

// The connection to a peer's new address can begin before the end of the old one is reported.
func TestAPeerThatMovesStaysConnected(t *testing.T) {
	n := newLeader(t, 2)
	n.peerUp(2)
	for _, want := range []bool{true, false} {
		n.peerLost(2)
		n.turn(t.Context())
		if got := n.active(2); got != want {
			t.Errorf("active is %t, want %t", got, want)
		}
	}
}
