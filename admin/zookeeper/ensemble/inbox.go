package ensemble

import (
	"context"
	"sync"

	"github.com/go-zookeeper/zk"
)

// Inbox queues events of the client library, whose callback must never block.
type Inbox struct {
	mu     sync.Mutex
	events []zk.Event
	ready  chan struct{}
}

func NewInbox() *Inbox { return &Inbox{ready: make(chan struct{}, 1)} }

func (b *Inbox) Put(e zk.Event) {
	b.mu.Lock()
	b.events = append(b.events, e)
	b.mu.Unlock()
	select {
	case b.ready <- struct{}{}:
	default:
	}
}

// Take waits for events and returns all of them. ok is false when ctx ends.
func (b *Inbox) Take(ctx context.Context) (events []zk.Event, ok bool) {
	select {
	case <-ctx.Done():
		return nil, false
	case <-b.ready:
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	events, b.events = b.events, nil
	return events, true
}
