package quorum

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/log"
	"kdrill/node/kraft/quorum/raft"
)

// A Node is a voter or an observer of the metadata quorum. Its methods are safe for concurrent use.
//
// One goroutine owns the state machine, and never waits for the disk. Everything else asks it by a function in events. Each
// write and the Machine have goroutines of their own.
type Node struct {
	cfg     Config
	store   *store
	raft    *raft.Raft // used by Run's goroutine only
	machine *applier
	peers   *peers
	ctx     context.Context // of Run, for its goroutines

	background sync.WaitGroup // requests to other nodes, and the write
	written    chan written   // has room for the one write

	lingers time.Time // until then, the output waits; used by Run's goroutine only

	events  chan func()
	appends chan *appending
	ended   chan struct{}
	failure error // why the node ended; set before ended is closed

	leader        atomic.Pointer[Leader]
	end           atomic.Int64
	highWatermark atomic.Int64
	level         atomic.Int32    // of kraft.version
	joined        atomic.Bool     // a leader has reported the high watermark since the start
	said          map[string]bool // sentences since there was a leader

	answered bool // by another node, since the start
	patience auth.Patience
	refused  error // set if other nodes have refused this one from the start
}

// Leader is what a node knows of the leader.
type Leader struct {
	ID      int32 // or -1
	Epoch   int32
	Address string // "" if unknown
}

type appending struct {
	epoch   int32
	batch   log.Batch
	records int
	last    chan int64 // -1: not the leader
}

// ErrStopped means that the node does not run.
var ErrStopped = errors.New("the quorum's node has stopped")

// Open reads the metadata log. The node takes part in the quorum while Run runs.
func Open(c Config, m Machine) (*Node, error) {
	s, stored, err := openStore(c)
	if err != nil {
		return nil, err
	}
	n := &Node{
		cfg: c, store: s, machine: newApplier(m, s), events: make(chan func(), 16), appends: make(chan *appending, 1024),
		ended: make(chan struct{}), said: map[string]bool{}, written: make(chan written, 1),
	}
	n.raft = raft.New(raft.Config{
		Self: c.voter(), Listener: c.listener(), Static: c.Voters, Bootstrap: c.Bootstrap, Stands: c.Stands,
		ElectionTimeout: c.Timeouts.Election, FetchTimeout: c.Timeouts.Fetch, ElectionBackoffMax: c.Timeouts.ElectionBackoffMax,
		RequestTimeout: c.Timeouts.Request, RetryBackoff: c.Timeouts.RetryBackoff, Random: rand.Int64N,
	}, stored, time.Now())
	n.peers = newPeers(c)
	n.publish()
	return n, nil
}

// Run takes part in the quorum until ctx ends. A leader then gives the lead to another voter. The error is about the
// disk, because a node that cannot write must not vote, or about other nodes that refuse this one from the start.
func (n *Node) Run(ctx context.Context) error {
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n.ctx = background
	applied := make(chan error, 1)
	go func() { applied <- n.machine.run(background) }()
	err := n.loop(ctx, applied)
	n.failure = errors.Join(ErrStopped, err)
	close(n.ended)
	cancel()
	n.peers.close()
	n.background.Wait()
	<-applied
	return err
}

// farewell limits how long a stopping leader tells the others.
const farewell = time.Second

func (n *Node) loop(ctx context.Context, applied chan error) error {
	stop := ctx.Done()
	var late <-chan time.Time // set while a leader says farewell
	n.raft.Tick(time.Now())
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		next := n.lingers
		if n.raft.Role() != raft.Leader || !time.Now().Before(n.lingers) {
			n.lingers = time.Time{}
			n.work()
			next = n.raft.Next()
		}
		if late != nil && n.raft.Informed() {
			return nil
		}
		timer.Reset(time.Until(next))
		select {
		case event := <-n.events:
			if event(); n.refused != nil {
				return n.refused
			}
		case a := <-n.appends:
			n.append(a)
		case result := <-n.written:
			if err := n.finishWrite(result); err != nil {
				return fmt.Errorf("write the metadata log: %w", err)
			}
		case <-timer.C:
			n.raft.Tick(time.Now())
		case err := <-applied:
			applied <- nil
			return err
		case <-stop:
			stop, n.lingers = nil, time.Time{}
			if !n.raft.Resign(time.Now()) {
				return nil
			}
			late = time.After(farewell)
		case <-late:
			return nil
		}
	}
}

// call runs a function in the goroutine that owns the state machine.
func (n *Node) call(f func()) error {
	done := make(chan struct{})
	select {
	case n.events <- func() { f(); close(done) }:
	case <-n.ended:
		return n.failure
	}
	select {
	case <-done:
		return nil
	case <-n.ended:
		return n.failure
	}
}

// post is call without waiting.
func (n *Node) post(f func()) {
	select {
	case n.events <- f:
	case <-n.ended:
	}
}

// Append appends records as one batch if this node still leads in an epoch, and returns the offset of the last one. They
// are committed when Machine.Commit gets them. ErrNotLeader means that they are not in the log.
func (n *Node) Append(epoch int32, records [][]byte) (last int64, err error) {
	now := time.Now().UnixMilli()
	list := make([]log.Record, len(records))
	for i, r := range records {
		list[i] = log.Record{Timestamp: now, Value: r}
	}
	a := &appending{epoch: epoch, batch: log.EncodeBatch(list...), records: len(records), last: make(chan int64, 1)}
	if len(records) == 0 || len(a.batch) > maxBatch {
		return 0, fmt.Errorf("append to the metadata log: %d records with %d bytes are not one batch of up to %d bytes", len(records), len(a.batch), maxBatch)
	}
	select {
	case n.appends <- a:
	case <-n.ended:
		return 0, n.failure
	}
	select {
	case last = <-a.last:
	case <-n.ended:
		return 0, n.failure
	}
	if last < 0 {
		return 0, ErrNotLeader
	}
	return last, nil
}

// A controller appends one change after the other without waiting for commits. The next one arrives within linger, so
// that many share one sync of the disk.
const (
	linger    = 200 * time.Microsecond
	lingerAll = 5 * time.Millisecond
)

// append appends a batch, and those that follow at once.
func (n *Node) append(a *appending) {
	now := time.Now()
	timer := time.NewTimer(linger)
	defer timer.Stop()
	for size := 0; ; {
		offset, ok := n.raft.Append(now, a.epoch, a.records, a.batch)
		if !ok {
			offset = -int64(a.records)
		}
		a.last <- offset + int64(a.records) - 1
		if size += len(a.batch); !ok || size > maxBatch || time.Since(now) > lingerAll {
			break
		}
		timer.Reset(linger)
		select {
		case a = <-n.appends:
			continue
		case <-timer.C:
		}
		break
	}
	n.raft.Tick(time.Now())
	if n.cfg.Linger > 0 && n.lingers.IsZero() {
		n.lingers = now.Add(n.cfg.Linger)
	}
}

// work carries out what the state machine wants.
func (n *Node) work() {
	n.startWrite()
	out := n.raft.Take()
	for _, q := range out.Requests {
		n.background.Go(func() { n.send(q) })
	}
	for _, r := range out.Replies {
		r.Ref.(chan raft.Answer) <- r.Answer
	}
	for _, note := range out.Notes {
		n.say(note)
	}
	n.publish()
}

// publish lets others see the state of the quorum.
func (n *Node) publish() {
	id, endpoints := n.raft.Leader()
	if n.raft.Role() == raft.Resigned {
		id, endpoints = raft.Nobody, nil
	}
	now := Leader{ID: id, Epoch: n.raft.Epoch(), Address: raft.AddressOf(endpoints, n.cfg.listener())}
	if old := n.leader.Load(); old == nil || *old != now {
		n.leader.Store(&now)
		if n.cfg.OnLeader != nil {
			n.cfg.OnLeader(now)
		}
		if now.ID != raft.Nobody {
			n.cfg.Log.Info("quorum has a leader", "leader", now.ID, "epoch", now.Epoch)
			clear(n.said)
		}
	}
	n.end.Store(n.raft.Last().Offset)
	n.highWatermark.Store(n.raft.HighWatermark())
	n.level.Store(int32(n.raft.Version()))
	if n.raft.Joined() {
		n.joined.Store(true)
	}
	t := target{committed: n.raft.Committed(), lead: -1}
	if n.raft.Role() == raft.Leader {
		t.lead, t.start = n.raft.Epoch(), n.raft.EpochStart()
	}
	n.machine.set(t)
}

// Upgrade raises kraft.version to 1 if this node leads in an epoch, so that voters can be added and removed. With check, it
// only reports whether that is possible.
func (n *Node) Upgrade(epoch int32, check bool) error {
	var missing []int32
	var leads bool
	if err := n.call(func() { missing, leads = n.raft.Upgrade(time.Now(), epoch, check) }); err != nil {
		return err
	}
	switch {
	case !leads:
		return ErrNotLeader
	case len(missing) > 0:
		return fmt.Errorf("controllers %v have not announced to the leader that they support kraft.version 1: they must run, with Kafka 3.9 or later", missing)
	}
	return nil
}

// Leader returns what this node knows of the leader.
func (n *Node) Leader() Leader { return *n.leader.Load() }

// End returns the offset of the next record.
func (n *Node) End() int64 { return n.end.Load() }

// Version returns the level of kraft.version.
func (n *Node) Version() int16 { return int16(n.level.Load()) }

// HighWatermark returns the end of the committed records, or -1 if no leader has reported it since the start.
func (n *Node) HighWatermark() int64 {
	if !n.joined.Load() {
		return -1
	}
	return n.highWatermark.Load()
}
