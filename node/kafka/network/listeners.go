package network

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"syscall"

	"kdrill/internal/loopback"
	"kdrill/node/kafka/settings"
)

// Listeners are the sockets for incoming connections, one for each listener. A socket is first bound and then open. If
// its listener is removed while the broker runs, it is retired: its connections end as soon as the client that removed
// the listener has received an answer.
type Listeners struct {
	mu      sync.Mutex
	doors   map[string]*door // by listener name
	serving context.Context  // nil before Run
	running sync.WaitGroup
	backlog int        // connections that may wait to be accepted
	failed  chan error // receives the first error; has room for one
}

// door is the socket of one listener.
type door struct {
	at      settings.Listener
	socket  net.Listener
	serve   func(context.Context, net.Listener) error // nil until the listener is open
	end     context.CancelFunc                        // nil until it is served
	shared  *sharedClose                              // the socket while it is served
	retired bool
}

// NewListeners returns an empty set. backlog limits how many connections of an open listener may wait to be accepted.
func NewListeners(backlog int) *Listeners {
	return &Listeners{doors: map[string]*door{}, backlog: backlog, failed: make(chan error, 1)}
}

// Bind binds the listeners that are not open yet, and releases bound sockets that are no longer needed. It binds as
// many as possible, and returns the first error.
func (l *Listeners) Bind(all []settings.Listener) (err error) {
	l.EndRetired() // a removed listener may have used the port
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release(all)
	for _, at := range all {
		if l.doors[at.Name] != nil {
			continue
		}
		socket, failure := Bind("listeners", at.Address())
		if failure != nil {
			err = cmp.Or(err, l.own(at, failure))
			continue
		}
		l.doors[at.Name] = &door{at: at, socket: socket}
	}
	return err
}

// Release closes the sockets that are bound but not open.
func (l *Listeners) Release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release(nil)
}

// release is like Release, but does not close the listeners in but. The caller holds the lock.
func (l *Listeners) release(but []settings.Listener) {
	for name, d := range l.doors {
		if d.serve == nil && !slices.Contains(but, d.at) {
			d.socket.Close()
			delete(l.doors, name)
		}
	}
}

// own returns an error that names our own listener, if that prevents another from being bound. The caller holds the
// lock.
func (l *Listeners) own(at settings.Listener, failure error) error {
	if _, taken := errors.AsType[portTakenError](failure); !taken {
		return failure
	}
	for name, d := range l.doors {
		if d.socket.Addr().(*net.TCPAddr).Port == at.Port {
			return fmt.Errorf("listeners: %s of listener %s is in use by listener %s: remove that one first", at.Address(), at.Name, name)
		}
	}
	return failure
}

// portTakenError reports an address that another program uses.
type portTakenError struct{ property, address string }

func (e portTakenError) Error() string {
	return fmt.Sprintf("%s: %s is in use by another process: stop that one or choose another port", e.property, e.address)
}

// Bind listens on the address in a property.
func Bind(property, address string) (net.Listener, error) {
	bound, err := loopback.Listen(address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, portTakenError{property, address}
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", property, err)
	}
	return bound, nil
}

// limitBacklog limits the queue of a socket. A system that refuses keeps the usual, longer queue.
func limitBacklog(socket net.Listener, backlog int) {
	if tcp, ok := socket.(*net.TCPListener); ok {
		if raw, err := tcp.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { _ = syscall.Listen(int(fd), backlog) })
		}
	}
}

// Tell stores the ports that the system chose.
func (l *Listeners) Tell(listening *settings.Listening) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, at := range listening.Listeners {
		if d := l.doors[at.Name]; d != nil && at.Port == 0 {
			listening.Bound(at.Name, d.socket.Addr().(*net.TCPAddr).Port)
		}
	}
}

// Open calls serve to accept the connections of a bound listener.
func (l *Listeners) Open(name string, serve func(context.Context, net.Listener) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if d := l.doors[name]; d != nil && d.serve == nil {
		d.serve = serve
		l.start(d)
	}
}

// start serves an open listener, if Run is active. The caller holds the lock.
func (l *Listeners) start(d *door) {
	if l.serving == nil {
		return
	}
	for _, socket := range loopback.Sockets(d.socket) {
		limitBacklog(socket, l.backlog)
	}
	ctx, end := context.WithCancel(l.serving)
	shared := &sharedClose{Listener: d.socket}
	d.end, d.shared = end, shared
	l.running.Go(func() {
		defer end()
		if err := d.serve(ctx, shared); err != nil && ctx.Err() == nil {
			select {
			case l.failed <- err:
			default: // only the first error matters
			}
		}
	})
}

// sharedClose makes every call of Close wait until the port is free, not only the first one.
type sharedClose struct {
	net.Listener
	once sync.Once
}

func (s *sharedClose) Close() (err error) {
	s.once.Do(func() { err = s.Listener.Close() })
	return err
}

// Retire marks a listener as removed.
func (l *Listeners) Retire(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if d := l.doors[name]; d != nil {
		d.retired = true
	}
}

// EndRetired closes the connections of removed listeners.
func (l *Listeners) EndRetired() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, d := range l.doors {
		if !d.retired {
			continue
		}
		if d.end != nil {
			d.end()
			d.shared.Close()
		}
		d.socket.Close()
		delete(l.doors, name)
	}
}

// Run serves open listeners, including those opened later, until ctx ends or a listener fails.
func (l *Listeners) Run(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l.mu.Lock()
	l.serving = ctx
	for _, d := range l.doors {
		if d.serve != nil {
			l.start(d)
		}
	}
	l.mu.Unlock()
	select {
	case err = <-l.failed:
	case <-ctx.Done():
	}
	l.mu.Lock()
	l.serving = nil
	l.mu.Unlock()
	cancel()
	l.running.Wait()
	return err
}

// Close closes every socket.
func (l *Listeners) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.doors {
		d.socket.Close()
	}
}
