package coordinator

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/internal/socket"
	"kdrill/node/coordinator/proto"
)

const (
	pipelineMax  = 1000      // unfinished writes of one connection; more are not read until some finish
	backlogMax   = 64 << 20  // unread bytes of one client; a client with more is disconnected
	unreadMax    = 128 << 20 // unread bytes of all clients; beyond that, clients with more than unreadMin are disconnected
	unreadMin    = 1 << 20
	helloMax     = 1 << 10 // maximum size of the frame with which a client connects
	helloTimeout = 10 * time.Second
	flushTimeout = 10 * time.Second
)

// conn is the connection of one client.
type conn struct {
	server  *Server
	nc      net.Conn
	host    string
	since   time.Time
	session atomic.Int64 // 0 until the session is established
	auth    []proto.ID   // changed by one request at a time, under the state's read lock

	readOnly       atomic.Bool // the client connected while there was no quorum
	received, sent atomic.Int64

	out    *socket.Out
	queued requestQueue

	// Guarded by the state's write lock: see Server.flushLater.
	unflushed, closing bool

	mu           sync.Mutex
	reserved     int64         // memory reserved from Server.large
	pending      int           // unfinished writes
	limit        int           // the next request waits until pending has dropped to this
	limitReached chan struct{} // closed when pending reaches limit; nil if no request waits
}

func newConn(s *Server, nc net.Conn) *conn {
	host, _, err := net.SplitHostPort(nc.RemoteAddr().String())
	if err != nil {
		host = nc.RemoteAddr().String()
	}
	c := &conn{
		server: s, nc: nc, host: host, since: time.Now(), out: socket.NewOut(nc, flushTimeout),
		auth: []proto.ID{{Scheme: "ip", ID: host}},
	}
	c.out.Unread = &s.unread
	return c
}

// kill ends the connection at once.
func (c *conn) kill() { c.out.Close() }

// ended returns a channel that is closed when the connection has ended.
func (c *conn) ended() <-chan struct{} { return c.out.Ended() }

func (c *conn) hasEnded() bool {
	select {
	case <-c.ended():
		return true
	default:
		return false
	}
}

// queue appends one frame for the client, which the next flush sends. The caller holds a lock of the state, see the
// package comment.
func (c *conn) queue(body func(*proto.Encoder)) {
	backlog := c.out.Put(func(b []byte) []byte {
		start := len(b)
		e := proto.Encoder{B: append(b, 0, 0, 0, 0)}
		body(&e)
		binary.BigEndian.PutUint32(e.B[start:], uint32(len(e.B)-start-4))
		return e.B
	})
	if backlog > 0 {
		c.sent.Add(1)
	}
	if all := c.server.unread.Load(); backlog > backlogMax || backlog > unreadMin && all > unreadMax {
		c.server.log.Warn("client disconnected: it reads too slowly", "remote", c.nc.RemoteAddr(), "backlog", backlog, "all", all)
		c.kill()
	}
}

// writeStarted counts a write that has started.
func (c *conn) writeStarted() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending++
}

// writeFinished counts a write that has finished.
func (c *conn) writeFinished() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pending--; c.limitReached != nil && c.pending <= c.limit {
		close(c.limitReached)
		c.limitReached = nil
	}
}

// waitForWrites waits until at most limit writes are unfinished. It returns false if the connection has ended.
func (c *conn) waitForWrites(limit int) bool {
	c.mu.Lock()
	if c.pending <= limit {
		c.mu.Unlock()
		return !c.hasEnded()
	}
	reached := make(chan struct{})
	c.limit, c.limitReached = limit, reached
	c.mu.Unlock()
	c.out.Flush()
	select {
	case <-reached:
		return true
	case <-c.ended():
		return false
	}
}

// serve reads requests until the connection ends.
func (c *conn) serve(ctx context.Context) {
	stop := context.AfterFunc(ctx, c.kill)
	defer stop()
	err := c.read(ctx)
	err = cmp.Or(c.queued.finish(), err)
	if isDisconnect(err) {
		err = nil
	}
	if err != nil && ctx.Err() == nil {
		c.server.log.Warn("connection closed", "remote", c.nc.RemoteAddr(), "session", hexID(c.session.Load()), "err", err)
	}
	c.out.Finish() // send the queue before closing
	<-c.ended()
}

func isDisconnect(err error) bool {
	var timeout net.Error
	return err == nil || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) || errors.As(err, &timeout)
}

func (c *conn) read(ctx context.Context) error {
	c.nc.SetReadDeadline(time.Now().Add(helloTimeout))
	r := bufio.NewReaderSize(socket.Direct(c.nc), 4<<10)
	first, err := r.Peek(4)
	if err != nil {
		return err
	}
	if word := string(first); c.server.words[word] != nil {
		if _, err := r.Discard(len(word)); err != nil {
			return err
		}
		c.fourLetters(word, r)
		return nil
	}
	var frame []byte
	if frame, err = c.frame(ctx, r, frame, helloMax); err != nil {
		return err
	}
	c.server.silent.Remove(c.nc)
	if err := c.connect(ctx, frame); err != nil {
		return err
	}
	c.nc.SetReadDeadline(time.Time{})
	for {
		if frame, err = c.frame(ctx, r, frame, c.server.cfg.maxBuffer); err != nil {
			return err
		}
		err = c.request(frame)
		if !buffered(r) { // requests that arrived together are answered together
			c.out.Flush()
		}
		if err != nil {
			return err
		}
	}
}

// buffered reports whether the next frame is complete in the buffer.
func buffered(r *bufio.Reader) bool {
	if r.Buffered() < 4 {
		return false
	}
	head, _ := r.Peek(4)
	return uint32(r.Buffered()-4) >= binary.BigEndian.Uint32(head)
}

// frame reads the next frame, into the memory of the previous one if it fits.
func (c *conn) frame(ctx context.Context, r *bufio.Reader, b []byte, limit int) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := int32(binary.BigEndian.Uint32(head[:]))
	if n < 0 || int(n) > limit {
		c.server.stats.tooLarge.Add(1)
		return nil, fmt.Errorf("frame of %d bytes exceeds the limit: jute.maxbuffer is %d, the first frame may have %d", n, c.server.cfg.maxBuffer, helloMax)
	}
	if n > smallRequest {
		if err := c.reserveMemory(ctx, int64(n)); err != nil {
			return nil, err
		}
		c.nc.SetReadDeadline(time.Now().Add(largeTimeout))
		defer c.nc.SetReadDeadline(time.Time{})
	}
	if cap(b) < int(n) || cap(b) > smallRequest {
		b = make([]byte, n)
	}
	b = b[:n]
	_, err := io.ReadFull(r, b)
	c.received.Add(1)
	c.server.stats.received.Add(1)
	c.server.stats.bytesReceived.Add(int64(n) + 4)
	return b, err
}
