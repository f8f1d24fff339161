package check

import (
	"context"
	"sync/atomic"
	"time"

	"kdrill/cluster/drill/script"
	"kdrill/internal/background"
)

const (
	loadTick     = 50 * time.Millisecond
	fullLoadTime = 6 * time.Second // a little more than the usual time between automatic commits
	lightLoad    = 6               // records of a tick
	mostLoad     = 20_000          // records of a case
)

// load keeps the program busy. Its queues are then never empty, and new records follow those that are on their way.
type load struct {
	backlogNeeded atomic.Bool
	stopping      chan struct{}
	ended         chan error
}

func (f *feeder) startLoad(ctx context.Context) *load {
	l := &load{stopping: make(chan struct{}), ended: make(chan error, 1)}
	l.backlogNeeded.Store(true)
	background.Go(func() { l.ended <- l.run(ctx, f) })
	return l
}

// stop returns the error of the load, which may be nil.
func (l *load) stop() error {
	if l == nil {
		return nil
	}
	close(l.stopping)
	return <-l.ended
}

func (l *load) run(ctx context.Context, f *feeder) error {
	began := time.Now()
	for sent := 0; sent < mostLoad; {
		backlogNeeded := l.backlogNeeded.Load() && time.Since(began) < fullLoadTime
		count := read(f.state, func() int { return f.state.recordsForTick(backlogNeeded) })
		if count > 0 {
			if _, err := f.send(ctx, script.Action{Count: count}); err != nil {
				return err
			}
		}
		sent += count
		select {
		case <-l.stopping:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(loadTick):
		}
	}
	return nil
}

func (s *state) recordsForTick(backlogNeeded bool) int {
	waiting := len(filter(s.phaseRecords(), s.isMissing))
	switch backlog := s.pace.backlog(); {
	case waiting >= 2*backlog:
		return 0
	case backlogNeeded:
		return max(lightLoad, backlog-waiting)
	}
	return lightLoad
}
