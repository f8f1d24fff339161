package ensemble

import (
	"context"
	"slices"
	"sync"
)

// Queue holds the paths that must be read. It contains a path at most once, and gives it to one reader at a time. A
// path that is pushed while it is being read is returned again after Done.
type Queue struct {
	// First is a path that overtakes all others. No other path is returned until it is done. Set it before the queue is used.
	First string

	mu      sync.Mutex
	waiting []string
	state   map[string]reading
	ready   chan struct{} // capacity 1: signals waiting paths
	idle    func()
}

type reading struct{ reading, again bool }

// NewQueue creates a queue. It calls idle when the last path is done and none is waiting.
func NewQueue(idle func()) *Queue {
	return &Queue{state: map[string]reading{}, ready: make(chan struct{}, 1), idle: idle}
}

// Push adds paths to the queue.
func (q *Queue) Push(paths ...string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, path := range paths {
		s, known := q.state[path]
		switch {
		case !known:
			q.state[path] = reading{}
			q.waiting = append(q.waiting, path)
		case s.reading:
			q.state[path] = reading{reading: true, again: true}
		}
	}
	q.signal()
}

func (q *Queue) signal() {
	if len(q.waiting) == 0 {
		return
	}
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

// Next waits for a path. ok is false when ctx ends.
func (q *Queue) Next(ctx context.Context) (path string, ok bool) {
	for ctx.Err() == nil {
		q.mu.Lock()
		path, ok = q.take()
		q.mu.Unlock()
		if ok {
			return path, true
		}
		select {
		case <-ctx.Done():
		case <-q.ready:
		}
	}
	return "", false
}

func (q *Queue) take() (path string, ok bool) {
	first, hasFirst := q.state[q.First]
	switch {
	case len(q.waiting) == 0 || first.reading:
		return "", false
	case hasFirst:
		path = q.First
		q.waiting = slices.DeleteFunc(q.waiting, func(p string) bool { return p == path })
	default:
		path, q.waiting = q.waiting[0], q.waiting[1:]
	}
	q.state[path] = reading{reading: true}
	q.signal()
	return path, true
}

// Done marks a path as read.
func (q *Queue) Done(path string) {
	q.mu.Lock()
	again := q.state[path].again
	delete(q.state, path)
	if again {
		q.state[path] = reading{}
		q.waiting = append(q.waiting, path)
	}
	q.signal()
	idle := len(q.state) == 0
	q.mu.Unlock()
	if idle {
		q.idle()
	}
}
