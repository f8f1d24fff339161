package quorum

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"kdrill/internal/closing"
	"kdrill/internal/sleep"
	"kdrill/internal/socket"
)

// receiver handles the events of the transport.
type receiver interface {
	lastIndex() uint64
	checkPeerLog(from, lastIndex uint64)
	received(m *raftpb.Message)
	touched(sessions []int64)
	wake()              // all messages that arrived together have been read
	peerUp(id uint64)   // there is a connection to the peer
	peerLost(id uint64) // the connection to the peer has ended
	peerDown(id uint64) // the peer's last connection to this node has ended
	unreachable(id uint64)
	snapshotSent(id uint64, status raft.SnapshotStatus)
	openSnapshot(index uint64) (*os.File, int64, error)
	receive(file io.Reader, size int64) (name string, err error)
}

// transport carries frames to the other nodes over TCP.
type transport struct {
	id     uint64
	to     receiver
	log    *slog.Logger
	wg     sync.WaitGroup
	silent *socket.SilentConns // incoming connections before their hello

	mu        sync.Mutex
	addr      string       // this node's address for the others
	startAddr string       // value of addr when this node started
	listener  net.Listener // listens on addr, or still on the previous address
	peers     map[uint64]*peer
	inbound   map[*inbound]struct{}
	ctx       context.Context // nil before run, cancelled after it
}

// peer is another node of the ensemble.
type peer struct {
	id      uint64
	addr    string
	guest   bool          // a connected node that is not a member
	inbound *atomic.Int32 // number of its connections to this node
	stop    context.CancelFunc

	mu      sync.Mutex
	out     *socket.Out // the connection to the peer; nil if there is none
	waiting []byte      // frames that wait for a connection
}

func newTransport(id uint64, addr string, l net.Listener, to receiver, log *slog.Logger) *transport {
	return &transport{silent: socket.NewSilentConns(), id: id, addr: addr, startAddr: addr, listener: l, peers: map[uint64]*peer{}, inbound: map[*inbound]struct{}{}, to: to, log: log}
}

// run serves until ctx is done. It returns when all connections are closed.
func (t *transport) run(ctx context.Context) {
	defer t.wg.Wait()
	t.mu.Lock()
	l := t.listener
	if l == nil {
		t.mu.Unlock()
		return
	}
	t.ctx = ctx
	for _, p := range t.peers {
		t.start(p)
	}
	if t.addr != t.startAddr {
		t.move(t.addr)
	}
	t.mu.Unlock()
	t.accept(ctx, l)
	<-ctx.Done()
}

// accept accepts connections at one address.
func (t *transport) accept(ctx context.Context, l net.Listener) {
	defer closing.AtEnd(ctx, l)()
	for {
		conn, err := l.Accept()
		if ctx.Err() != nil {
			if err == nil {
				conn.Close()
			}
			return
		}
		if errors.Is(err, net.ErrClosed) {
			return // this node has changed its address
		}
		if err != nil {
			t.log.Warn("cannot accept a connection from another node", "err", err)
			time.Sleep(redialPause) // most likely out of file descriptors
			continue
		}
		t.silent.Add(conn)
		t.wg.Go(func() {
			if err := t.receive(ctx, conn); err != nil && ctx.Err() == nil {
				t.log.Warn("connection from a peer closed", "remote", conn.RemoteAddr(), "err", err)
			}
		})
	}
}

// move listens on another address as soon as that is free, and then stops listening on the old one. The caller holds
// mu.
func (t *transport) move(addr string) {
	t.addr = addr
	if t.listener == nil || t.ctx == nil || t.ctx.Err() != nil {
		return
	}
	t.wg.Go(func() {
		for logged := false; ; logged = true {
			l, err := net.Listen("tcp", addr)
			t.mu.Lock()
			ctx, old, still := t.ctx, t.listener, t.addr == addr
			if err == nil && still {
				t.listener = l
			}
			t.mu.Unlock()
			switch {
			case err == nil && still:
				old.Close()
				t.log.Info("address for the other nodes changed", "address", addr, "before", old.Addr())
				t.accept(ctx, l)
				return
			case err == nil:
				l.Close()
				return
			case !still:
				return
			case !logged:
				t.log.Error("the other nodes cannot reach this node at its new address: stop the program that uses the port", "address", addr, "err", err)
			}
			if sleep.For(ctx, redialPause) != nil {
				return
			}
		}
	})
}

// start connects to a peer. The caller holds mu and has checked that run is active.
func (t *transport) start(p *peer) {
	ctx, stop := context.WithCancel(t.ctx)
	p.stop = stop
	t.wg.Go(func() { t.send(ctx, p) })
}

// members sets the peers to the nodes in addrs. Connected guests stay.
func (t *transport) members(addrs map[uint64]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, p := range t.peers {
		if addrs[id] == "" {
			p.guest = true
			if p.inbound.Load() == 0 {
				t.forget(p)
			}
		}
	}
	for id, addr := range addrs {
		switch {
		case id != t.id:
			t.addPeer(id, addr, false)
		case addr != t.addr:
			t.move(addr)
		}
	}
}

// addGuest adds a connected node, which need not be a member, as a peer.
func (t *transport) addGuest(id uint64, addr string) *peer {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.peers[id]; p != nil && !p.guest {
		return p
	}
	return t.addPeer(id, addr, true)
}

// addPeer adds the node at addr as a peer. The caller holds mu.
func (t *transport) addPeer(id uint64, addr string, guest bool) *peer {
	p := t.peers[id]
	if p != nil && p.addr == addr {
		p.guest = guest
		return p
	}
	inbound := &atomic.Int32{}
	if p != nil {
		inbound = p.inbound
		t.forget(p)
	}
	p = &peer{id: id, addr: addr, guest: guest, inbound: inbound}
	t.peers[id] = p
	if t.ctx != nil && t.ctx.Err() == nil {
		t.start(p)
	}
	return p
}

func (t *transport) forget(p *peer) {
	delete(t.peers, p.id)
	if p.stop != nil {
		p.stop()
	}
}

// removeGuest removes a guest that has disconnected.
func (t *transport) removeGuest(p *peer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now := t.peers[p.id]; now != nil && now.guest && now.inbound.Load() == 0 {
		t.forget(now)
	}
}

func (t *transport) peer(id uint64) *peer {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.peers[id]
}

// connectedNodes returns the nodes that are connected to this one.
func (t *transport) connectedNodes() map[uint64]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	here := map[uint64]bool{}
	for id, p := range t.peers {
		if p.inbound.Load() > 0 {
			here[id] = true
		}
	}
	return here
}
