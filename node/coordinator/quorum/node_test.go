package quorum

import (
	"bytes"
	"io"
	"log/slog"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"kdrill/node/coordinator/store"
)

// silentApplier is a state machine without state.
type silentApplier struct{}

func (silentApplier) Apply([]Entry)           {}
func (silentApplier) Restore(io.Reader) error { return nil }
func (silentApplier) Freeze() io.WriterTo     { return bytes.NewReader(nil) }
func (silentApplier) Up(Role)                 {}
func (silentApplier) Down()                   {}
func (silentApplier) Heard([]int64)           {}

var trio = Members{Voters: map[uint64]string{1: "one", 2: "two", 3: "three"}}

// newMember returns node id of three. It runs turns only when the test calls turn.
func newMember(t *testing.T, id uint64) *Node {
	t.Helper()
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	s, _, err := store.Open(store.Config{LogDir: dir, SnapshotDir: dir, SegmentBytes: 1 << 20, Trailing: 5, Snapshots: 1, Log: log}, trio.Genesis())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	n, err := New(Config{
		ID: id, Members: trio, Store: s, Applier: silentApplier{}, Log: log,
		Tick: 25 * time.Millisecond, ElectionTicks: 12, SyncTicks: 104, SnapshotCount: 1000, SnapshotBytes: 1 << 20,
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func heartbeat(from, to, term uint64) *raftpb.Message {
	return &raftpb.Message{Type: raftpb.MsgHeartbeat.Enum(), From: &from, To: &to, Term: &term}
}

// A follower forgets its leader when the leader's connection ends. If a message of the leader arrives before the next
// Ready, that Ready shows no change.
func TestForgottenLeaderIsFollowedAgain(t *testing.T) {
	n := newMember(t, 2)
	n.received(heartbeat(1, 2, 1))
	n.turn(t.Context())
	if n.lead != 1 {
		t.Fatalf("leader %d after a heartbeat of 1", n.lead)
	}
	n.peerDown(1)
	n.received(heartbeat(1, 2, 1))
	n.turn(t.Context())
	if n.lead != 1 || n.Status().Leader != 1 {
		t.Errorf("leader %d, in the status %d; Raft follows 1", n.lead, n.Status().Leader)
	}
	n.peerDown(1)
	n.turn(t.Context())
	if n.lead != 0 || n.Status().Leader != 0 {
		t.Errorf("leader %d, in the status %d, after its connection has ended", n.lead, n.Status().Leader)
	}
	n.received(heartbeat(1, 2, 2))
	n.received(heartbeat(3, 2, 3))
	n.turn(t.Context())
	if n.lead != 3 || n.Status().Term != 3 {
		t.Errorf("leader %d of term %d, 3 leads term 3", n.lead, n.Status().Term)
	}
}

// The grace period starts when the leader is lost. Elections do not restart it.
func TestElectionsDoNotExtendGracePeriod(t *testing.T) {
	n := newMember(t, 2)
	n.received(heartbeat(1, 2, 1))
	n.turn(t.Context())
	n.serving = true
	n.peerDown(1)
	n.turn(t.Context())
	for range 2*n.cfg.ElectionTicks + 1 {
		n.tick()
		n.rn.Campaign()
		n.turn(t.Context())
	}
	if n.serving {
		t.Error("the node serves without a leader")
	}
}

// A node serves as soon as the leader has confirmed the commit index. It repeats its question, and accepts the answer
// to any repetition.
func TestLateAnswerOfLeaderCounts(t *testing.T) {
	n := newMember(t, 2)
	n.received(heartbeat(1, 2, 1))
	n.turn(t.Context())
	asked := n.reads.context(n)
	for range 3 * n.cfg.ElectionTicks {
		n.received(heartbeat(1, 2, 1))
		n.tick()
		n.turn(t.Context())
	}
	n.received(&raftpb.Message{
		Type: raftpb.MsgReadIndexResp.Enum(), From: new(uint64(1)), To: new(uint64(2)), Term: new(uint64(1)), Index: new(uint64(0)),
		Entries: []*raftpb.Entry{{Data: asked}},
	})
	n.turn(t.Context())
	for _, task := range n.applies.take() {
		if err := n.applier.do(task); err != nil {
			t.Fatal(err)
		}
	}
	n.turn(t.Context())
	if !n.serving {
		t.Error("the answer was ignored")
	}
	if string(newMember(t, 2).reads.context(n)) == string(asked) {
		t.Error("after a restart, the node would accept this answer")
	}
}

// If a member joins while a snapshot is written, it needs the next snapshot. The node must check by itself whether that
// is due, because no other event may follow.
func TestNextSnapshotIsCheckedAfterSnapshot(t *testing.T) {
	a := &newMember(t, 2).applier
	a.snapshotAt, a.changed = a.applied-1, true
	a.maybeSnapshot()
	select {
	case <-a.node.applies.wake:
	case <-time.After(time.Minute):
		t.Fatal("no check follows")
	}
	if a.saving.Load() {
		t.Error("the node still counts the old snapshot as unfinished")
	}
}
