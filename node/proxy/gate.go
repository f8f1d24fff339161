package proxy

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"kdrill/internal/closing"
	"kdrill/internal/sleep"
)

// gate is a port for one broker. It treats new connections as the broker does: it accepts, refuses or ignores them. Clients have other timeouts and
// other reactions for a connection that fails after it was accepted.
type gate struct {
	*entrance
	broker int32
	port   int

	doubts atomic.Int32 // checks because of missing responses, since the last response

	mu        sync.Mutex
	to        string         // address of the broker
	listeners []net.Listener // nil while the broker refuses connections
	ignoring  bool
	checking  bool
	checked   time.Time
}

func newGate(in *entrance, broker int32, address string) *gate {
	return &gate{entrance: in, broker: broker, to: address}
}

func (g *gate) address() string { return net.JoinHostPort(g.bind, strconv.Itoa(g.port)) }

// target returns the address of the broker.
func (g *gate) target() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.to
}

// leadTo sets the address of the broker, and reports whether it has changed.
func (g *gate) leadTo(broker string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	before := g.to
	g.to = broker
	return before != broker
}

// open listens on a port and accepts connections until the proxy ends. With port 0 it uses any free port.
func (g *gate) open(port int) error {
	l, err := listen(g.bind, port)
	if err != nil {
		return err
	}
	g.port = l.Addr().(*net.TCPAddr).Port
	g.accept(l)
	return nil
}

// accept serves a listener. For 127.0.0.1, it also listens on ::1 if possible, the first address of localhost on many computers.
func (g *gate) accept(first net.Listener) {
	all := []net.Listener{first}
	if g.bind == "127.0.0.1" {
		if l, err := listenTCP(net.JoinHostPort("::1", strconv.Itoa(g.port))); err == nil {
			all = append(all, l)
		}
	}
	g.mu.Lock()
	g.listeners, g.ignoring = all, false
	g.mu.Unlock()
	for _, l := range all {
		g.proxy.ended.Go(func() { g.serve(l) })
	}
}

// The system uses ports from 32768 on for outgoing connections. One of these could take the port of a gate while its broker or the proxy is down.
const firstFree, endFree = 30_200, 32_768

// listen listens on a port, or on a free one for 0.
func listen(host string, port int) (net.Listener, error) {
	for tries := 0; port == 0 && tries < 100; tries++ {
		l, err := listenTCP(net.JoinHostPort(host, strconv.Itoa(firstFree+rand.IntN(endFree-firstFree))))
		if err == nil {
			return l, nil
		}
	}
	return listenTCP(net.JoinHostPort(host, strconv.Itoa(port)))
}

// listenTCP listens without Multipath TCP, whose sockets cannot ignore connections.
func listenTCP(address string) (net.Listener, error) {
	var c net.ListenConfig
	c.SetMultipathTCP(false)
	return c.Listen(context.Background(), "tcp", address)
}

func (g *gate) serve(l net.Listener) {
	defer closing.AtEnd(g.ctx, l)()
	for {
		conn, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // too many open files: retry later
			g.proxy.log.Warn("connection not accepted", "port", g.port, "err", err)
			if !pause(g.ctx) {
				return
			}
			continue
		}
		g.proxy.ended.Go(func() { g.forward(conn) })
	}
}

// forward connects a client to the broker.
func (g *gate) forward(client net.Conn) {
	defer client.Close()
	defer context.AfterFunc(g.ctx, func() { client.Close() })()
	requests := &stream{from: client}
	if g.broker == unknownBroker && !g.external { // applications and HTTP clients use the same port
		first, err := requests.peek(4)
		if err != nil {
			return
		}
		if isHTTP(first) {
			g.proxy.answer(client, requests)
			return
		}
	}
	if g.proxy.lendsAccess() && !g.external { // the user has confirmed the ports for other machines
		if err := g.proxy.permit(client); err != nil {
			g.proxy.log.Warn("connection refused, because the proxy uses a client certificate or a tunnel", "client", client.RemoteAddr(), "err", err)
			return
		}
	}
	broker, err := g.dial()
	if err != nil {
		forceReset(client) // the closest substitute for a refusal
		if errors.Is(err, syscall.ECONNREFUSED) {
			g.refuse()
		}
		g.check()
		return
	}
	defer broker.Close()
	defer context.AfterFunc(g.ctx, func() { broker.Close() })()
	requests = g.proxy.decrypt(requests)
	requests.to = broker
	if brokerEnded := newExchange(g, requests).run(); brokerEnded {
		g.check()
	}
}

// dial connects to the broker of the gate.
func (g *gate) dial() (net.Conn, error) {
	ctx, cancel := context.WithTimeout(g.ctx, connectTimeout)
	defer cancel()
	if g.broker == unknownBroker {
		return g.proxy.dialAny(ctx)
	}
	defer time.AfterFunc(nextAttempt, g.doubt).Stop()
	return g.proxy.dial(ctx, g.target())
}

// unanswered is the time without a reaction after which a broker seems to hang.
const unanswered = time.Second

// doubt checks a broker that does not respond. The checks become rarer, because each takes a place in the queue of a paused broker, and a broker with a full
// queue hangs.
func (g *gate) doubt() {
	g.mu.Lock()
	due := time.Since(g.checked) >= unanswered<<min(g.doubts.Load(), 5)
	if due {
		g.checked = time.Now()
		g.doubts.Add(1)
	}
	g.mu.Unlock()
	if due {
		g.check()
	}
}

// check lets the gate follow its broker until the broker accepts a connection. The entry stays open, because it also serves HTTP.
func (g *gate) check() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.checking || g.broker == unknownBroker || g.ctx.Err() != nil {
		return
	}
	g.checking = true
	go func() {
		for !g.follow(connectTimeout) && pause(g.ctx) {
		}
	}()
}

// follow connects to the broker, and makes the gate react in the same way. It reports whether the gate accepts connections, which ends the check.
func (g *gate) follow(timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(g.ctx, timeout)
	defer cancel()
	result := make(chan error, 1)
	go func() {
		conn, err := connect(ctx, g.proxy.over, g.target())
		if err == nil {
			conn.Close()
		}
		result <- err
	}()
	var err error
	select {
	case err = <-result:
	case <-time.After(unanswered):
		g.ignore(true)
		err = <-result
	}
	if err != nil {
		if timeout, ok := errors.AsType[net.Error](err); !ok || !timeout.Timeout() {
			g.refuse()
		}
		return false
	}
	g.ignore(false)
	return g.reopen()
}

// ignore makes the port ignore new connections like a host that hangs, or ends this.
func (g *gate) ignore(on bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ignoring == on || g.listeners == nil {
		return
	}
	g.ignoring = on
	var err error
	for _, l := range g.listeners {
		err = errors.Join(err, ignoreConnections(l, on))
	}
	g.proxy.log.Info("port follows its broker", "port", g.port, "hangs", on, "err", err)
}

// refuse closes the port.
func (g *gate) refuse() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.listeners == nil || g.broker == unknownBroker {
		return
	}
	for _, l := range g.listeners {
		l.Close()
	}
	g.listeners = nil
	g.proxy.log.Info("broker refuses connections, and so does its port here", "port", g.port)
}

// reopen listens again if the port is closed. It reports whether the port is open, and ends the check then.
func (g *gate) reopen() bool {
	g.mu.Lock()
	open := g.listeners != nil
	g.checking = !open
	g.mu.Unlock()
	if open {
		return true
	}
	l, err := listenTCP(g.address())
	if err != nil {
		g.proxy.log.Warn("port is taken", "port", g.port, "err", err)
		return false
	}
	g.proxy.log.Info("broker accepts connections again", "port", g.port)
	g.accept(l)
	return g.reopen()
}

// pause waits for a moment. It returns false if ctx is done.
func pause(ctx context.Context) bool {
	return sleep.For(ctx, 100*time.Millisecond) == nil
}

// isHTTP reports whether a connection starts with an HTTP method. As the size of a Kafka request, these bytes would
// mean more than a gigabyte.
func isHTTP(first []byte) bool {
	return slices.Contains([]string{"GET ", "HEAD", "POST", "DELE", "PUT ", "PATC", "OPTI"}, string(first))
}
