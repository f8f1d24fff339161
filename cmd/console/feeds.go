package console

import (
	"context"
	"time"

	"kdrill/admin"
	"kdrill/cluster/control"
	"kdrill/internal/sleep"
)

// newest replaces a value that the console has not read yet. Only one goroutine may call it.
func newest[T any](values chan T, v T) {
	select {
	case <-values:
	default:
	}
	values <- v
}

// unlessDone returns err unless ctx has ended.
func unlessDone(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func drain(ctx context.Context, events <-chan admin.Event) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-events:
		}
	}
}

// pastEvents is how much of the timeline the console reads when it opens.
const pastEvents = 1000

// follow sends the recorded events to a channel. After a restart of the supervisor, it continues after the last event.
func follow(ctx context.Context, client *control.Client, to chan<- admin.Event) {
	var last admin.Event
	for ctx.Err() == nil {
		known := 0
		if !last.At.IsZero() {
			known = pastEvents
		}
		for e, err := range client.Events(ctx, -pastEvents, true) {
			if err != nil {
				break
			}
			event := e
			if known > 0 {
				known--
				if isSameEvent(event, last) {
					known = 0
				}
				continue
			}
			select {
			case to <- event:
				last = event
			case <-ctx.Done():
				return
			}
		}
		_ = sleep.For(ctx, 500*time.Millisecond)
	}
}

func isSameEvent(a, b admin.Event) bool {
	return a.At.Equal(b.At) && a.Kind() == b.Kind() && a.Subject == b.Subject
}
