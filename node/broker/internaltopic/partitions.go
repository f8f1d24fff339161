package internaltopic

import (
	"cmp"
	"context"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/sleep"
)

// Config defines how a coordinator loads and drops its partitions.
type Config[T any] struct {
	What string // the loaded data, such as "groups"
	// Load reads a partition. install, which stores the result in Items, is called with the partition's lock. It is not
	// called if the broker has resigned the partition meanwhile.
	Load func(p *Partition[T]) (install func(), err error)
	Drop func(T) // optional; called for each item of a resigned partition
	Log  *slog.Logger
}

// Partition is one partition that the broker leads.
type Partition[T any] struct {
	Number int32
	Ctx    context.Context // cancelled when the partition is resigned

	epoch  atomic.Int32
	resign context.CancelFunc
	loaded chan struct{} // closed when Items are loaded

	Mu    sync.Mutex
	Items map[string]T // by id; empty after the partition was resigned
}

// Epoch returns the leader epoch.
func (p *Partition[T]) Epoch() int32 { return p.epoch.Load() }

// Rest waits for d, and reports whether the broker still leads the partition then.
func (p *Partition[T]) Rest(d time.Duration) bool { return sleep.For(p.Ctx, d) == nil }

// Await waits until the partition is loaded or resigned.
func (p *Partition[T]) Await(ctx context.Context) error {
	select {
	case <-p.loaded:
	case <-p.Ctx.Done():
	case <-ctx.Done():
		return kerr.CoordinatorLoadInProgress
	}
	return nil
}

// Partitions holds the partitions that the broker leads.
type Partitions[T any] struct {
	cfg  Config[T]
	ctx  context.Context // for work that outlives a request; cancelled by Close
	stop context.CancelFunc

	starting   sync.Mutex // prevents the start of background work during Close
	background sync.WaitGroup

	mu  sync.RWMutex
	all map[int32]*Partition[T]
}

// New returns an empty set.
func New[T any](cfg Config[T]) *Partitions[T] {
	ps := &Partitions[T]{cfg: cfg, all: map[int32]*Partition[T]{}}
	ps.ctx, ps.stop = context.WithCancel(context.Background())
	return ps
}

// Ctx returns a context that Close cancels.
func (ps *Partitions[T]) Ctx() context.Context { return ps.ctx }

// Spawn starts work that outlives a request. It does nothing after Close.
func (ps *Partitions[T]) Spawn(work func()) {
	ps.starting.Lock()
	defer ps.starting.Unlock()
	if ps.ctx.Err() == nil {
		ps.background.Go(work)
	}
}

// Close resigns all partitions and waits for the work that Spawn started.
func (ps *Partitions[T]) Close() {
	ps.starting.Lock()
	ps.stop()
	ps.starting.Unlock()
	ps.mu.RLock()
	numbers := slices.Collect(maps.Keys(ps.all))
	ps.mu.RUnlock()
	for _, n := range numbers {
		ps.Resign(n)
	}
	ps.background.Wait()
}

// Lead takes a partition over. A leader that begins the next epoch, for example because a follower failed, keeps its
// data. If it missed an epoch, another broker may have led meanwhile, and the data is loaded again.
func (ps *Partitions[T]) Lead(number, epoch int32) {
	ps.mu.Lock()
	old := ps.all[number]
	if old != nil && old.Epoch() >= epoch-1 {
		old.epoch.Store(max(old.Epoch(), epoch))
		ps.mu.Unlock()
		return
	}
	p := &Partition[T]{Number: number, loaded: make(chan struct{}), Items: map[string]T{}}
	p.epoch.Store(epoch)
	p.Ctx, p.resign = context.WithCancel(ps.ctx)
	ps.all[number] = p
	ps.mu.Unlock()
	if old != nil {
		ps.drop(old)
	}
	ps.Spawn(func() { ps.load(p) })
}

// Resign gives a partition up.
func (ps *Partitions[T]) Resign(number int32) {
	ps.mu.Lock()
	p := ps.all[number]
	delete(ps.all, number)
	ps.mu.Unlock()
	if p != nil {
		ps.drop(p)
	}
}

func (ps *Partitions[T]) drop(p *Partition[T]) {
	p.resign()
	p.Mu.Lock()
	items := p.Items
	p.Items = map[string]T{}
	p.Mu.Unlock()
	if ps.cfg.Drop != nil {
		for _, item := range items {
			ps.cfg.Drop(item)
		}
	}
}

// retryLoad is the pause after a failed load.
const retryLoad = time.Second

func (ps *Partitions[T]) load(p *Partition[T]) {
	began := time.Now()
	install, err := ps.cfg.Load(p)
	for ; err != nil; install, err = ps.cfg.Load(p) {
		if p.Ctx.Err() != nil {
			return
		}
		ps.cfg.Log.Warn(ps.cfg.What+" not loaded, trying again", "partition", p.Number, "err", err)
		if !p.Rest(retryLoad) {
			return
		}
	}
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if p.Ctx.Err() != nil {
		return
	}
	install()
	close(p.loaded)
	if n := len(p.Items); n > 0 {
		ps.cfg.Log.Info(ps.cfg.What+" loaded", "partition", p.Number, "epoch", p.Epoch(), "count", n, "after", time.Since(began))
	}
}

// Find returns a partition, loaded or not, or nil if this broker does not lead it.
func (ps *Partitions[T]) Find(number int32) *Partition[T] {
	ps.mu.RLock()
	defer ps.mu.RUnlock()
	return ps.all[number]
}

// Loaded returns a partition for a request, or the error for its client. A negative number means that the topic does
// not exist yet.
func (ps *Partitions[T]) Loaded(number int32) (*Partition[T], error) {
	if number < 0 {
		return nil, kerr.CoordinatorNotAvailable
	}
	p := ps.Find(number)
	if p == nil {
		return nil, kerr.NotCoordinator
	}
	select {
	case <-p.loaded:
		return p, nil
	default:
		return nil, kerr.CoordinatorLoadInProgress
	}
}

// All returns the items of all loaded partitions. loading reports whether other partitions are still being loaded.
func (ps *Partitions[T]) All() (items []T, loading bool) {
	ps.mu.RLock()
	partitions := slices.Collect(maps.Values(ps.all))
	ps.mu.RUnlock()
	for _, p := range partitions {
		select {
		case <-p.loaded:
			p.Mu.Lock()
			items = slices.AppendSeq(items, maps.Values(p.Items))
			p.Mu.Unlock()
		default:
			loading = true
		}
	}
	return items, loading
}

// Replay passes the batches of a partition's log to read, until this broker stops leading the partition.
func (p *Partition[T]) Replay(batches iter.Seq2[[]byte, error], read func(raw []byte) error) error {
	for raw, err := range batches {
		if err := cmp.Or(err, p.Ctx.Err()); err != nil {
			return err
		}
		if err := read(raw); err != nil {
			return err
		}
	}
	return nil
}
