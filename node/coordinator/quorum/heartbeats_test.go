package quorum

import (
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/coordinator/quorum/alarm"
)

// startFollower returns node 2 with a running clock, and the number of times that the clock has woken it. Node 1 leads.
func startFollower(t *testing.T) (*Node, *atomic.Int64) {
	n := newMember(t, 2)
	n.serving = true
	n.connected = map[uint64]int{1: 1, 3: 1}
	n.workCtx = t.Context()
	n.running.Store(true)
	wakeUps := new(atomic.Int64)
	deliver := n.clock.deliver
	n.clock.deliver = func() {
		wakeUps.Add(1)
		deliver()
	}
	n.clock.start(alarm.Runtime)
	t.Cleanup(n.clock.stop)
	receiveAndWait(n, heartbeat(1, 2, 1), 0)
	return n, wakeUps
}

func receiveAndWait(n *Node, m *raftpb.Message, d time.Duration) {
	n.received(m)
	n.wake()
	time.Sleep(d)
	synctest.Wait()
}

func TestIdleFollowerWakesOnlyForHeartbeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, wakeUps := startFollower(t)
		for range 51 {
			receiveAndWait(n, heartbeat(1, 2, 1), heartbeatTicks*n.cfg.Tick)
		}
		if wakeUps.Load() != 0 || n.ticks != 50*heartbeatTicks || n.lead != 1 {
			t.Errorf("%d wake-ups, %d ticks, leader %d", wakeUps.Load(), n.ticks, n.lead)
		}
	})
}

func TestSilentLeaderIsReplacedAfterAFixedTime(t *testing.T) {
	// A former leader that asks for votes is alive, but does not lead.
	preVote := heartbeat(1, 2, 2)
	preVote.Type = raftpb.MsgPreVote.Enum()
	synctest.Test(t, func(t *testing.T) {
		n, _ := startFollower(t)
		for range 4 {
			receiveAndWait(n, preVote, 100*time.Millisecond)
		}
		if n.lead != 1 {
			t.Fatal("one missing heartbeat has cost the leader")
		}
		receiveAndWait(n, preVote, 50*time.Millisecond)
		if n.state != raft.StatePreCandidate {
			t.Errorf("%v 450 ms after the last heartbeat", n.state)
		}
	})
}

// After a pause of the process, the timer may fire before a heartbeat and get its turn after it.
func TestEarlierTicksDoNotCountAgainstAHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startFollower(t)
		n.running.Store(false)
		receiveAndWait(n, heartbeat(1, 2, 1), time.Minute)
		n.running.Store(true)
		n.wake()
		time.Sleep(400 * time.Millisecond)
		synctest.Wait()
		if n.lead != 1 {
			t.Error("the pause has counted as silence of the leader")
		}
	})
}
