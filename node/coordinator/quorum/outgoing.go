package quorum

import (
	"context"
	"encoding/binary"
	"maps"
	"net"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"kdrill/internal/sleep"
	"kdrill/internal/socket"
)

const (
	queueMax     = 32 << 20 // waiting bytes per peer; more are dropped, and Raft repeats them
	redialPause  = 50 * time.Millisecond
	writeTimeout = 5 * time.Second // a connection that accepts no data for this long is closed
	snapshotPart = 256 << 10
)

// message queues a Raft message for the next flush.
func (t *transport) message(m *raftpb.Message) {
	t.queue(m.GetTo(), frameMessage, func(b []byte) []byte {
		b, err := proto.MarshalOptions{}.MarshalAppend(b, m)
		if err != nil {
			t.log.Error("cannot encode a message", "err", err)
		}
		return b
	})
}

// touch reports sessions with signs of life.
func (t *transport) touch(to uint64, sessions []int64) {
	t.queue(to, frameTouched, func(b []byte) []byte {
		for _, s := range sessions {
			b = binary.BigEndian.AppendUint64(b, uint64(s))
		}
		return b
	})
	t.flush()
}

// queue adds a frame for a peer.
func (t *transport) queue(to uint64, kind byte, body func(b []byte) []byte) {
	p := t.peer(to)
	if p == nil {
		return
	}
	frame := func(b []byte) []byte {
		if len(b) > queueMax {
			return b
		}
		start := len(b)
		b = body(append(b, 0, 0, 0, 0, kind))
		binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start-4))
		return b
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.out != nil {
		p.out.Put(frame)
		return
	}
	p.waiting = frame(p.waiting)
}

// flush sends the queued frames.
func (t *transport) flush() {
	t.mu.Lock()
	peers := slices.AppendSeq(make([]*peer, 0, 8), maps.Values(t.peers))
	t.mu.Unlock()
	for _, p := range peers {
		p.mu.Lock()
		out := p.out
		p.mu.Unlock()
		if out != nil {
			out.Flush()
		}
	}
}

// connected sets the connection for new frames; nil means that they wait for one. It returns the frames that have
// waited so far.
func (p *peer) connected(out *socket.Out) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	waiting := p.waiting
	p.out, p.waiting = out, nil
	if out != nil {
		out.Put(func(b []byte) []byte { return append(b, waiting...) })
	}
	return waiting
}

func (t *transport) dial(ctx context.Context, p *peer) (net.Conn, error) {
	d := net.Dialer{Timeout: time.Second}
	conn, err := d.DialContext(ctx, "tcp", p.addr)
	if err != nil {
		return nil, err
	}
	hello := append(make([]byte, 0, helloSize), helloMagic...)
	hello = binary.BigEndian.AppendUint64(hello, t.id)
	hello = binary.BigEndian.AppendUint64(hello, p.id)
	hello = binary.BigEndian.AppendUint64(hello, t.to.lastIndex())
	t.mu.Lock()
	hello = binary.BigEndian.AppendUint16(hello, uint16(len(t.addr)))
	hello = append(hello, t.addr...)
	t.mu.Unlock()
	if _, err := conn.Write(hello); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// send keeps a connection to a peer open and writes its frames.
func (t *transport) send(ctx context.Context, p *peer) {
	for ctx.Err() == nil {
		conn, err := t.dial(ctx, p)
		if err != nil {
			if len(p.connected(nil)) > 0 {
				t.to.unreachable(p.id)
			}
			_ = sleep.For(ctx, redialPause)
			continue
		}
		t.to.peerUp(p.id)
		err = t.stream(ctx, p, conn)
		conn.Close()
		t.to.peerLost(p.id)
		if ctx.Err() == nil {
			t.log.Debug("connection to peer lost", "peer", p.id, "err", err)
		}
	}
}

// stream sends frames to conn until the connection ends.
func (t *transport) stream(ctx context.Context, p *peer, conn net.Conn) error {
	out := socket.NewOut(conn, writeTimeout)
	stop := context.AfterFunc(ctx, out.Close)
	defer stop()
	p.connected(out)
	defer p.connected(nil)
	out.Flush()
	conn.Read(make([]byte, 1)) // a peer never sends anything on this connection, so Read returns when it ends
	out.Close()
	return out.Err()
}
