package quorum

import (
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// ticksWithLeader returns how many ticks pass until a node that gets no message has no leader.
func ticksWithLeader(t *testing.T, n *Node) int {
	t.Helper()
	start := n.ticks
	for n.lead != 0 && n.ticks-start < 1000 {
		n.addTicks(1)
		n.turn(t.Context())
	}
	return n.ticks - start
}

// Node 1 leads. A node is stalled if it is connected, and dead otherwise. syncLimit is 104 ticks.
func TestOnlyANodeThatTheMajorityNeedsMayStallUntilSyncLimit(t *testing.T) {
	leader := func(t *testing.T) *Node { return newLeader(t) }
	follower := func(t *testing.T) *Node {
		n := newMember(t, 2)
		n.received(heartbeat(1, 2, 1))
		n.turn(t.Context())
		return n
	}
	deserted := func(t *testing.T) *Node {
		n := follower(t)
		n.received(vote(raftpb.MsgPreVote, 1, 2, 2))
		return n
	}

	for name, c := range map[string]struct {
		node      func(*testing.T) *Node
		connected map[uint64]int
		min, max  int
	}{
		"the last follower stalls":           {leader, map[uint64]int{2: 1}, 104, 104 + 4*heartbeatTicks},
		"both followers are dead":            {leader, map[uint64]int{}, 0, 4 * heartbeatTicks},
		"the followers may elect a leader":   {leader, map[uint64]int{2: 1, 3: 1}, 0, 4 * heartbeatTicks},
		"the leader stalls, and is needed":   {follower, map[uint64]int{1: 1}, 104, 104},
		"the leader stalls, and is spare":    {follower, map[uint64]int{1: 1, 3: 1}, 17, 17},
		"the needed leader has stepped down": {deserted, map[uint64]int{1: 1}, 17, 17},
	} {
		t.Run(name, func(t *testing.T) {
			n := c.node(t)
			n.connected = c.connected
			if got := ticksWithLeader(t, n); got < c.min || got > c.max {
				t.Errorf("the leader is given up after %d ticks, want %d to %d", got, c.min, c.max)
			}
		})
	}
}

func TestOnlyALeaderThatCommitsEndsTheBackOff(t *testing.T) {
	ticksUntilElection := func(commits bool) int {
		n := newMember(t, 2)
		n.connected = map[uint64]int{1: 1, 3: 1}
		for term := range uint64(5) { // four elections fail
			n.received(vote(raftpb.MsgHeartbeat, 1, 2, term+1))
			n.turn(t.Context())
		}

		entry := vote(raftpb.MsgApp, 1, 2, 5)
		last := n.lastIndex()
		lastTerm, err := n.cfg.Store.Term(last)
		if err != nil {
			t.Fatal(err)
		}
		entry.Index, entry.LogTerm = &last, &lastTerm
		entry.Entries = []*raftpb.Entry{{Term: new(uint64(5)), Index: new(last + 1)}}
		if commits {
			entry.Commit = new(last + 1)
		}
		n.received(entry)
		n.turn(t.Context())
		for _, m := range n.writes.take() {
			if err := n.cfg.Store.Append(batches([]*raftpb.Message{m})); err != nil {
				t.Fatal(err)
			}
			n.answer(m.GetResponses())
		}

		n.peerDown(1)
		n.turn(t.Context())
		for n.state == raft.StateFollower && n.ticks < 1000 {
			n.addTicks(1)
			n.turn(t.Context())
		}
		return n.ticks
	}

	if served, failed := ticksUntilElection(true), ticksUntilElection(false); served != 1 || failed < 8 {
		t.Errorf("an election begins %d ticks after a leader that has committed, and %d after one that has not", served, failed)
	}
}
