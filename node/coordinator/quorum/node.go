package quorum

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"golang.org/x/sync/errgroup"

	"kdrill/node/coordinator/quorum/alarm"
	"kdrill/node/coordinator/store"
)

// Config describes one node of an ensemble.
type Config struct {
	ID       uint64
	Addr     string       // for the other nodes
	Members  Members      // from this node's configuration file; the store may have newer ones
	Listener net.Listener // for the other nodes; nil if there are none
	Store    *store.Store
	Applier  Applier
	Log      *slog.Logger

	Tick          time.Duration // Raft's unit of time; see heartbeatTicks
	ElectionTicks int           // the least silence of a leader before an election, and the least time for one
	SyncTicks     int           // the longest silence of a node without which there is no majority
	SnapshotCount uint64        // entries between snapshots
	SnapshotBytes int           // a snapshot is also due after this many bytes; for a large state, see stateShare
}

// Applier is the replicated state machine. Its methods are never called concurrently.
type Applier interface {
	// Apply carries out entries in the order of the log.
	Apply(entries []Entry)
	// Freeze returns the current state, which another goroutine may write while the applier continues. Restore is the
	// inverse and replaces the state. Tokens of proposals that are already part of the new state are dropped.
	Freeze() io.WriterTo
	Restore(snapshot io.Reader) error
	// Up reports that this node serves, and its role. Down reports that it no longer serves, because there is no
	// leader.
	Up(Role)
	Down()
	// Heard reports sessions with signs of life on another node.
	Heard(sessions []int64)
}

// Entry is a committed proposal.
type Entry struct {
	Term    uint64
	Node    uint64 // the sender
	Payload []byte // nil for the first entry of a term
	Token   any    // from Submit; nil if the proposal came from another node, or from before a restart
}

// Role is a node's place in the ensemble.
type Role struct{ ID, Leader, Term uint64 }

// Leading reports whether the node is the leader.
func (r Role) Leading() bool { return r.ID == r.Leader }

// Node takes part in the replication.
type Node struct {
	cfg         Config
	transport   *transport
	inbox       *mailbox[func()] // events for the next turn
	writes      *mailbox[*raftpb.Message]
	applies     *mailbox[task]
	outbox      outbox
	applier     applier
	status      atomic.Pointer[Status]
	turns       turns
	running     atomic.Bool     // turns can run
	workCtx     context.Context // context of everything that a turn starts
	clock       clock
	failed      chan error    // the error that stopped the turns
	transferred chan struct{} // closed when another node has taken over from this leader

	// The remaining fields belong to the goroutine that runs the turn.
	rn              *raft.RawNode
	lead            uint64
	term            uint64
	state           raft.StateType
	ticks           int
	lostAt          int  // tick at which the leader was lost
	leaderDeadline  int  // tick at which a follower gives up its leader
	syncDeadline    int  // the same if no other leader could be elected
	serving         bool // the applier is up, or has a task that calls Up
	catchingUp      bool
	pendingTicks    int            // passed ticks that are not processed yet, see addTicks
	unreadBefore    []mark         // messages to read before pendingTicks are processed
	campaignAt      int            // tick of an early election, 0 for none
	noCampaignUntil int            // no early election before this tick
	connected       map[uint64]int // the number of connections to each peer that has one
	reads           reads
	lastHeard       map[uint64]int  // tick of the last message of each peer
	change          change          // of the members
	lostLog         uint64          // a peer with an emptied disk, see checkPeerLog; 0 for none
	sendingSnapshot map[uint64]bool // peers to which a snapshot is being sent
	newSnapshots    []string        // received snapshots, which Raft accepts or rejects in this turn
	heldProposals   []*raftpb.Entry // proposals of other nodes since this leader's last batch
	syncing         int             // batches of entries that are being written to this node's disk
	syncingVotes    int             // votes that are being written
	lastServedTerm  uint64          // the newest term whose leader has committed an entry, or the term at the start
	writing         bool            // this turn has queued data for the disk
	leaving         bool
}

// Status is a node's view of its ensemble.
type Status struct {
	Role
	Voters    int // during a change of members, old and new ones together
	Synced    int // followers that are up to date; only the leader knows
	Listening int // up-to-date nodes without a vote
}

// New creates a node from the content of its store. The applier gets the newest snapshot, if there is one.
func New(cfg Config) (*Node, error) {
	n := &Node{
		cfg: cfg, inbox: newMailbox[func()](), writes: newMailbox[*raftpb.Message](), applies: newMailbox[task](),
		outbox: outbox{node: cfg.ID}, failed: make(chan error, 1), transferred: make(chan struct{}),
		connected: map[uint64]int{}, lastHeard: map[uint64]int{}, sendingSnapshot: map[uint64]bool{},
		reads: reads{question: uint64(time.Now().UnixNano())},
	}
	n.status.Store(&Status{Role: Role{ID: cfg.ID}, Voters: len(cfg.Members.Voters)})
	_, conf, err := cfg.Store.InitialState()
	if err != nil {
		return nil, err
	}
	n.clock = clock{tick: cfg.Tick, stride: 1, deliver: func() { n.do(func() { n.addTicks(n.clock.take()) }) }}
	n.applier = applier{node: n, origins: map[uint64]*origin{}, conf: conf}
	n.turns.turn, n.turns.after = n.safeTurn, n.applier.wake
	n.applier.turns.turn, n.applier.turns.after = n.applier.turn, func() {}
	index := cfg.Store.Latest()
	if index > 0 {
		if err := n.applier.restore(index); err != nil {
			return nil, err
		}
	}
	n.rn, err = raft.NewRawNode(&raft.Config{
		ID: cfg.ID, ElectionTick: cfg.ElectionTicks, HeartbeatTick: raftHeartbeatTicks, Storage: cfg.Store, Applied: index,
		AsyncStorageWrites: true, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, MaxUncommittedEntriesSize: 64 << 20,
		CheckQuorum: true, PreVote: true, StepDownOnRemoval: true, Logger: raftLogger{cfg.Log},
	})
	if err != nil {
		return nil, err
	}
	n.lastServedTerm = n.rn.BasicStatus().GetTerm()
	n.transport = newTransport(cfg.ID, cfg.Addr, cfg.Listener, n, cfg.Log)
	n.transport.members(cfg.Members.Addrs())
	return n, nil
}

// Submit proposes payload. When this node applies it, the entry contains token. Proposals of one node are applied in
// order on all nodes. Submit returns false if this node does not serve. If it stops serving before the payload is
// applied, the token is dropped, and the payload may or may not be applied.
func (n *Node) Submit(payload []byte, token any) bool {
	if !n.outbox.add(payload, token) {
		return false
	}
	n.wake()
	return true
}

// Sync calls done when this node has applied all entries that any node had committed before the call. done runs on the
// applier's goroutine. If the node stops serving first, done is never called.
func (n *Node) Sync(done func()) { n.do(func() { n.reads.add(done) }) }

// Touched reports sessions with signs of life on this node to the leader.
func (n *Node) Touched(leader uint64, sessions []int64) { n.transport.touch(leader, sessions) }

// Status is safe for concurrent use.
func (n *Node) Status() Status { return *n.status.Load() }

// Run replicates until ctx is done. A leader then transfers its leadership. It returns an error if the node cannot
// continue.
func (n *Node) Run(ctx context.Context) error {
	workCtx, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	g, workCtx := errgroup.WithContext(workCtx)
	n.workCtx, n.applier.ended = workCtx, workCtx.Done()
	n.running.Store(true)
	defer n.running.Store(false)
	g.Go(func() error { defer end(); return n.loop(ctx, workCtx) })
	g.Go(func() error { return n.write(workCtx) })
	g.Go(func() error { return n.applier.run(workCtx) })
	g.Go(func() error { n.transport.run(workCtx); return nil })
	err := g.Wait()
	return errors.Join(err, n.cfg.Store.Close())
}

// batchBytes limits how much is proposed at once.
const batchBytes = 1 << 20

// handoverTimeout limits how long a stopping leader waits for its successor.
const handoverTimeout = 500 * time.Millisecond

// loop runs the clock, and handles the end of ctx.
func (n *Node) loop(ctx, workCtx context.Context) error {
	n.clock.start(alarm.System)
	defer n.clock.stop()
	n.do(func() {
		if n.voters() == 1 {
			n.rn.Campaign()
		}
	})
	leave := ctx.Done()
	var handover <-chan time.Time
	for {
		select {
		case <-leave:
			leave, handover = nil, time.After(handoverTimeout)
			n.do(n.leave)
		case err := <-n.failed:
			return err
		case <-n.transferred:
			return nil
		case <-handover:
			return nil
		case <-workCtx.Done():
			return nil
		}
	}
}

// leave transfers leadership, if this node has it and another can take over.
func (n *Node) leave() {
	if !n.transfer(0) {
		close(n.transferred)
		return
	}
	n.leaving = true
}

// do runs event in the next turn.
func (n *Node) do(event func()) {
	n.inbox.put(event)
	n.wake()
}

// later is like do, for callers that may hold locks.
func (n *Node) later(event func()) {
	n.inbox.put(event)
	go n.wake()
}

// wake runs a turn for the queued events and applies the committed entries. It uses the caller's goroutine, unless
// another one is already running turns. So the caller must not hold a lock that the Applier takes.
func (n *Node) wake() {
	if !n.running.Load() {
		return
	}
	n.turns.request()
}

func (n *Node) safeTurn() {
	defer func() {
		if p := recover(); p != nil { // the library panics on input that it considers impossible
			n.fail(fmt.Errorf("raft: %v", p))
		}
	}()
	n.turn(n.workCtx)
}

// fail ends Run with an error. No more turns run.
func (n *Node) fail(err error) {
	n.running.Store(false)
	select {
	case n.failed <- err:
	default:
	}
}

// turn handles the queued events and passes on the results.
func (n *Node) turn(ctx context.Context) {
	for _, event := range n.inbox.take() {
		event()
	}
	if n.pendingTicks > 0 && allRead(n.unreadBefore) {
		n.ready(ctx) // votes granted in this turn must delay an election in the next tick
		n.runTicks()
	}
	n.updateLeader()
	n.propose()
	n.reads.ask(n)
	n.ready(ctx)
	for _, name := range n.newSnapshots {
		n.cfg.Store.Discard(name)
	}
	n.newSnapshots = nil
	n.clock.setStride(n.stride())
	n.transport.flush() // send before writing to disk, so that the other nodes write at the same time
	if n.writing {
		n.writing = false
		n.writes.signal()
	}
}

// tick advances the time for Raft, an early election and the end of a grace period.
func (n *Node) tick() {
	n.ticks++
	n.tickRaft()
	if n.serving && n.lead == 0 && n.ticks-n.lostAt > 2*n.cfg.ElectionTicks {
		n.stopServing()
	}
	if n.outbox.overdue(time.Second) {
		n.outbox.resend()
	}
	n.reads.tick(n)
	if n.lostLog != 0 {
		n.transfer(n.lostLog)
	}
	n.checkSilentLeader()
}

// publish updates the status. It runs with every tick, so it avoids Raft's own Status, which would copy the messages in
// flight to each follower.
func (n *Node) publish() {
	s := Status{Role: n.role()}
	n.rn.WithProgress(func(id uint64, kind raft.ProgressType, _ tracker.Progress) {
		upToDate := n.state == raft.StateLeader && id != n.cfg.ID && n.active(id)
		switch {
		case kind == raft.ProgressTypePeer:
			s.Voters++
			if upToDate {
				s.Synced++
			}
		case upToDate:
			s.Listening++
		}
	})
	if s != *n.status.Load() {
		n.status.Store(&s)
	}
}

func (n *Node) role() Role { return Role{ID: n.cfg.ID, Leader: n.lead, Term: n.term} }

// propose passes the outbox to Raft and, if this node leads, also the proposals of other nodes. If Raft rejects a
// proposal, its sender repeats it with the next tick.
//
// While a leader writes to disk, new proposals wait and form the next batch. Meanwhile the disks of the other nodes are
// busy, too.
func (n *Node) propose() {
	if n.lead != n.cfg.ID {
		n.heldProposals = nil
	} else if n.syncing > 0 {
		return
	}
	for n.lead != 0 {
		data, last := n.outbox.unsent(batchBytes)
		entries := n.heldProposals
		n.heldProposals = nil
		for _, d := range data {
			entries = append(entries, &raftpb.Entry{Data: d})
		}
		if len(entries) == 0 {
			return
		}
		m := &raftpb.Message{Type: raftpb.MsgProp.Enum(), From: &n.cfg.ID, Entries: entries}
		if n.rn.Step(m) != nil {
			return
		}
		if len(data) > 0 {
			n.outbox.delivered(last)
		}
	}
}

// ready passes on all results of Raft's last step.
func (n *Node) ready(ctx context.Context) {
	for n.rn.HasReady() {
		n.dispatch(ctx, n.rn.Ready())
	}
}

// dispatch passes one Ready of Raft to the disk, the peers and the applier.
func (n *Node) dispatch(ctx context.Context, rd raft.Ready) {
	n.updateLeader()
	if committed := rd.CommittedEntries; len(committed) > 0 {
		n.lastServedTerm = max(n.lastServedTerm, committed[len(committed)-1].GetTerm())
	}
	for _, r := range rd.ReadStates {
		n.reads.confirmed(n, r)
	}
	for _, m := range rd.Messages {
		switch {
		case m.GetTo() == raft.LocalAppendThread:
			n.append(m)
		case m.GetTo() == raft.LocalApplyThread:
			n.applier.put(task{entries: m.GetEntries(), responses: m.GetResponses()})
		case m.GetType() == raftpb.MsgSnap:
			n.sendSnapshot(ctx, m)
		default:
			n.holdBack(m)
			n.transport.message(m)
		}
	}
}

// append queues a message for the disk. A commit index alone is written with the next message, because nothing waits
// for it.
func (n *Node) append(m *raftpb.Message) {
	n.writes.put(m)
	for _, response := range m.GetResponses() {
		n.holdBack(response)
	}
	if len(m.GetEntries()) > 0 {
		n.syncing++
	}
	if grantsVote(m) {
		n.syncingVotes++
	}
	if snap := m.GetSnapshot(); !raft.IsEmptySnap(snap) {
		n.newSnapshots = slices.DeleteFunc(n.newSnapshots, func(name string) bool { return name == string(snap.GetData()) })
	}
	if len(m.GetEntries()) > 0 || len(m.GetResponses()) > 0 || m.GetSnapshot() != nil {
		n.writing = true
	}
}
