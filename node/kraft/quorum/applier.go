package quorum

import (
	"context"
	"errors"
	"os"
	"sync"

	"kdrill/node/kafka/log"
	"kdrill/node/kraft/quorum/raft"
)

// applier passes to the Machine what is committed.
type applier struct {
	machine Machine
	store   *store

	mu      sync.Mutex
	target  target
	changed chan struct{} // has room for one

	next int64 // everything before it is applied
	led  int32 // epoch in which the Machine leads, or -1
}

// target is how far the Machine may go.
type target struct {
	committed int64
	lead      int32 // epoch in which this node leads, or -1
	start     int64 // offset of the first record of that epoch
}

func newApplier(m Machine, s *store) *applier {
	return &applier{machine: m, store: s, changed: make(chan struct{}, 1), led: -1, target: target{committed: -1, lead: -1}}
}

func (a *applier) set(t target) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.target == t {
		return
	}
	a.target = t
	select {
	case a.changed <- struct{}{}:
	default:
	}
}

func (a *applier) get() target {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.target
}

// run applies until ctx ends. It returns an error if the log or a snapshot is damaged.
func (a *applier) run(ctx context.Context) error {
	if err := a.restore(a.store.newest()); err != nil {
		return err
	}
	for ctx.Err() == nil {
		t := a.get()
		if a.led >= 0 && t.lead != a.led {
			a.led = -1
			a.machine.Follow()
		}
		if a.next < t.committed {
			if err := a.advance(t.committed); err != nil {
				return err
			}
			continue
		}
		if t.lead >= 0 && t.lead != a.led && a.next > t.start {
			a.led = t.lead
			a.machine.Lead(t.lead)
		}
		select {
		case <-a.changed:
		case <-ctx.Done():
		}
	}
	return nil
}

// advance applies some batches, or a snapshot if the log begins later.
func (a *applier) advance(committed int64) error {
	if newest := a.store.newest(); a.next < a.store.log.Start() && newest.Offset > a.next {
		return a.restore(newest)
	}
	raw, err := a.store.log.Read(a.next, committed, maxFetch, true)
	if errors.Is(err, log.ErrOffsetOutOfRange) && a.store.newest().Offset > a.next { // a snapshot was installed meanwhile
		return nil
	}
	if err == nil && len(raw) == 0 {
		err = log.ErrCorrupt
	}
	var batches []Batch
	for b, err2 := range log.Batches(raw) {
		if err = err2; err == nil {
			var one Batch
			one, err = committedBatch(b)
			batches = append(batches, one)
		}
		if err != nil {
			break
		}
		a.next = b.LastOffset() + 1
	}
	if err != nil {
		return a.store.damaged(a.next, err)
	}
	if len(batches) > 0 {
		a.machine.Commit(batches)
	}
	return nil
}

// restore passes a snapshot to the Machine. The one at offset 0 has what the format command wrote.
func (a *applier) restore(p raft.Position) error {
	path := snapshotPath(a.store.folder, p)
	file, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) && p.Offset == 0 {
		return nil
	} else if err != nil {
		return err
	}
	var batches []Batch
	for b, err := range checkedSnapshot(file) {
		if err != nil {
			return damagedSnapshot(path, err)
		}
		batches = append(batches, b)
	}
	if a.led >= 0 {
		a.led = -1
		a.machine.Follow()
	}
	a.machine.Restore(p.Offset, p.Epoch, func(yield func(Batch) bool) {
		for _, b := range batches {
			if !yield(b) {
				return
			}
		}
	})
	a.next = p.Offset
	return nil
}
