package remote

import (
	"context"
	"errors"
	"io"
	"time"

	"kdrill/internal/background"
)

// ErrHeld is the error if a supervisor of another machine or user has locked the node.
var ErrHeld = errors.New("another kdrill is causing or healing a fault in this cluster: try again in a moment")

// The script on the host releases the lock after 15 s without a message: see keep in common.sh.
const (
	holdEvery = 5 * time.Second
	holdTime  = 10 * time.Minute
)

// Hold locks a node on its host until release is called, and returns the state of its unit. name identifies the node, and must be the same on every
// machine. The error is [ErrHeld] if another supervisor has the lock.
func (u Unit) Hold(ctx context.Context, name string) (f Facts, release func(), err error) {
	return hold(ctx, u, name)
}

func hold(ctx context.Context, p place, name string) (f Facts, release func(), err error) {
	t, f, err := call(ctx, p, holdTime, "hold", name)
	if err != nil {
		return nil, nil, err
	}
	if f.Get("held") != "" {
		_ = t.Close()
		return nil, nil, ErrHeld
	}
	released, ended := make(chan struct{}), make(chan struct{})
	background.Go(func() {
		defer close(ended)
		tick := time.NewTicker(holdEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				_, _ = io.WriteString(t.in, "on\n") // without it, the script on the host releases the lock
			case <-released:
				time.AfterFunc(time.Second, t.stop) // do not wait for a host that hangs
				_ = t.Close()
				return
			}
		}
	})
	return f, func() { close(released); <-ended }, nil
}
