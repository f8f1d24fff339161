package wire

import (
	"context"
	"net"
	"runtime"
	"sync/atomic"
	"testing"
)

// slowListener wakes Accept long before it frees its port, as a real one does if its closing goroutine loses the processor.
type slowListener struct {
	net.Listener
	closing chan struct{}
	isFree  atomic.Bool
}

func (l *slowListener) Accept() (net.Conn, error) {
	<-l.closing
	return nil, net.ErrClosed
}

func (l *slowListener) Close() error {
	close(l.closing)
	for range 1000 {
		runtime.Gosched()
	}
	l.isFree.Store(true)
	return nil
}

func TestThePortIsFreeWhenServeReturns(t *testing.T) {
	listener := &slowListener{closing: make(chan struct{})}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := new(Server).Serve(ctx, listener); err != nil || !listener.isFree.Load() {
		t.Errorf("Serve returned %v; the port is free: %t", err, listener.isFree.Load())
	}
}
