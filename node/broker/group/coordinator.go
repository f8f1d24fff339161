package group

import (
	"context"
	"iter"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/sleep"
	"kdrill/node/broker/group/consumer"
	"kdrill/node/broker/group/shared"
	"kdrill/node/broker/internaltopic"
)

// A Store holds __consumer_offsets. Append returns when the batch is committed (acks=all), with the offset of its first
// record and errors of package kerr. epoch is the leader epoch passed to Lead. Read iterates over the committed batches
// of a partition, as raw bytes.
type Store interface {
	Append(ctx context.Context, partition, epoch int32, batch []byte) (at int64, err error)
	// Verify asks the coordinator of a producer's transaction whether a partition belongs to it (KIP-890). It returns a
	// function that appends the offsets, unless the transaction ends first.
	Verify(ctx context.Context, partition int32, by Producer) (Append, error)
	Read(partition int32) iter.Seq2[[]byte, error]
}

// Append is the type of [Store.Append].
type Append func(ctx context.Context, partition, epoch int32, batch []byte) (at int64, err error)

// A Producer commits offsets in a transaction.
type Producer struct {
	TransactionalID string
	ID              int64
	Epoch           int16
	Add             bool // the offsets join its transaction now: it has not added them itself
}

// Config holds the dependencies of a Coordinator.
type Config struct {
	Partitions func() int32 // of __consumer_offsets; 0 while the topic does not exist
	Store      Store
	Known      func(topic string, partition int32) bool // reports whether this broker knows a partition
	Topics     func() consumer.Topics                   // the current topics
	Shares     Shares                                   // nil: there are no share groups
	Settings   Settings
	Log        *slog.Logger
}

// A Coordinator coordinates the groups in the partitions of __consumer_offsets that this broker leads.
type Coordinator struct {
	cfg  Config
	led  *internaltopic.Partitions[*group]
	held holdings
}

// A partition is one that this broker leads.
type partition = internaltopic.Partition[*group]

// A group is a state machine with its committed offsets, lock and timer. Classic groups use fsm, consumer groups (KIP-848) use
// modern, and share groups use shared. Then fsm has no members.
type group struct {
	partition *partition
	// turn is held while appending, so that memory changes in the order of the log. It is taken before mu. Commits of
	// offsets share it: they do not wait for each other, and a commit that was overtaken finds the later one in memory.
	turn sync.RWMutex

	mu        sync.Mutex
	fsm       fsm
	modern    *consumer.Group // nil if it is no consumer group
	shared    *shared.Group   // nil if it is no share group
	offsets   map[place]commit
	undecided undecided
	timer     *time.Timer

	initializing sync.Mutex // held while the states of a share group are initialized
}

// New creates a coordinator that leads no partition yet.
func New(cfg Config) *Coordinator {
	c := &Coordinator{cfg: cfg}
	c.led = internaltopic.New(internaltopic.Config[*group]{What: "groups", Load: c.load, Drop: (*group).end, Log: cfg.Log})
	return c
}

// Run expires offsets until the context ends, and then resigns all partitions.
func (c *Coordinator) Run(ctx context.Context) error {
	defer c.led.Close()
	sleep.Every(ctx, c.cfg.Settings.RetentionCheck, func() { c.expire(time.Now()) })
	return nil
}

// PartitionFor returns the partition of __consumer_offsets whose leader coordinates a group, or -1 while the topic does
// not exist.
func (c *Coordinator) PartitionFor(groupID string) int32 {
	n := c.cfg.Partitions()
	if n <= 0 {
		return -1
	}
	return internaltopic.PartitionOf(groupID, n)
}

// Lead starts to coordinate the groups of a partition. They are loaded in the background; until then, requests for them
// get COORDINATOR_LOAD_IN_PROGRESS.
func (c *Coordinator) Lead(number, epoch int32) { c.led.Lead(number, epoch) }

// Resign stops coordinating the groups of a partition. Waiting members get an error that makes them look for the new
// coordinator.
func (c *Coordinator) Resign(number int32) { c.led.Resign(number) }

// end informs waiting members that another broker coordinates the group.
func (g *group) end() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.fsm.end(kerr.NotCoordinator, time.Now())
	g.halt()
}

// add returns a group, creating it if necessary. The caller holds the partition's lock.
func (c *Coordinator) add(p *partition, id string) *group {
	g := p.Items[id]
	if g == nil {
		g = &group{partition: p, fsm: newFSM(id, c.cfg.Settings.InitialRebalanceDelay, time.Now()), offsets: map[place]commit{}, undecided: undecided{}}
		p.Items[id] = g
	}
	return g
}

// find returns a group that is not a share group. Without create it returns nil if the group does not exist.
func (c *Coordinator) find(id string, create bool) (*group, error) {
	g, err := c.findAny(id, create)
	if g == nil || err != nil {
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shared != nil {
		return nil, refuseKind(id, "consumer")
	}
	return g, nil
}

// findAny returns a group of any kind.
func (c *Coordinator) findAny(id string, create bool) (*group, error) {
	p, err := c.led.Loaded(c.PartitionFor(id))
	if err != nil {
		return nil, err
	}
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if p.Ctx.Err() != nil {
		return nil, kerr.NotCoordinator
	}
	if !create {
		return p.Items[id], nil
	}
	return c.add(p, id), nil
}

// change runs f under the group's lock and handles the consequences.
func (c *Coordinator) change(g *group, f func(now time.Time)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	f(time.Now())
	c.follow(g)
}

// follow handles the consequences of a change. The caller holds the group's lock.
func (c *Coordinator) follow(g *group) {
	if g.fsm.state == dead {
		g.halt()
		return
	}
	c.arm(g)
	if g.fsm.unsaved {
		g.fsm.unsaved = false
		c.led.Spawn(func() { c.save(g) })
	}
}

// arm sets the timer to the next deadline. The caller holds the group's lock.
func (c *Coordinator) arm(g *group) {
	next := g.fsm.deadline()
	switch {
	case g.modern != nil:
		next = g.modern.Deadline()
	case g.shared != nil:
		next = g.shared.Deadline()
	}
	switch {
	case next.IsZero():
		g.halt()
	case g.timer == nil:
		g.timer = time.AfterFunc(time.Until(next), func() { c.tick(g) })
	default:
		g.timer.Reset(time.Until(next))
	}
}

// tick handles everything that is due.
func (c *Coordinator) tick(g *group) {
	g.mu.Lock()
	modern, shares := g.modern != nil, g.shared != nil
	g.mu.Unlock()
	switch {
	case modern:
		c.led.Spawn(func() { c.fence(g) })
	case shares:
		c.led.Spawn(func() { c.fenceShared(g) })
	default:
		c.change(g, g.fsm.tick)
	}
}

func (g *group) halt() {
	if g.timer != nil {
		g.timer.Stop()
	}
}
