package wire

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/socket"
)

// maxResponse limits the size of a reply.
const maxResponse = 1 << 30

// Client is a connection to a broker. It sends requests in the order of the calls, and the broker replies in the same
// order. Several requests may be pending.
type Client struct {
	conn      net.Conn
	formatter *kmsg.RequestFormatter

	mu           sync.Mutex // guards the following fields and the order of writes
	last         int32      // last correlation id
	waiting      []*call    // in the order of their requests
	broken       error      // the error that made the connection unusable
	recycle      bool
	fetched      []byte // buffer of the last Fetch reply, which the next one overwrites
	smallReplies int    // number of consecutive replies that needed only a small part of fetched

	done chan struct{} // closed when the reader has ended

	login     func(context.Context) (lifetime time.Duration, err error) // nil without a login
	loginLock sync.RWMutex                                              // held exclusively by logIn, shared by requests
	expires   atomic.Int64                                              // time of the next login in Unix nanoseconds; 0 for never
}

// call is a request that waits for its reply.
type call struct {
	id      int32
	request kmsg.Request
	reply   chan result // has room for one
}

type result struct {
	response kmsg.Response
	err      error
}

// NewClient returns a client for an existing connection.
func NewClient(conn net.Conn, clientID string) *Client {
	c := &Client{
		conn: socket.Direct(conn), formatter: kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID)), done: make(chan struct{}),
	}
	c.expires.Store(never)
	go c.readReplies()
	return c
}

// Request sends a request and waits for its reply. The caller must set the version. If ctx ends first, the connection
// remains usable. A connection error fails all current and later calls.
func (c *Client) Request(ctx context.Context, request kmsg.Request) (kmsg.Response, error) {
	if c.login == nil {
		return c.exchange(ctx, request)
	}
	if c.needsLogin(time.Now()) {
		if err := c.logIn(ctx); err != nil {
			c.Close() // otherwise the broker would close the connection
			return nil, err
		}
	}
	c.loginLock.RLock()
	defer c.loginLock.RUnlock()
	return c.exchange(ctx, request)
}

func (c *Client) exchange(ctx context.Context, request kmsg.Request) (kmsg.Response, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	waiting, err := c.send(ctx, request)
	if err != nil {
		return nil, err
	}
	select {
	case r := <-waiting.reply:
		return r.response, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Recycle makes all Fetch replies share one buffer. The records of a reply are valid until the next Fetch is sent.
func (c *Client) Recycle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recycle = true
}

func (c *Client) send(ctx context.Context, request kmsg.Request) (*call, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.broken != nil {
		return nil, c.broken
	}
	c.last++
	waiting := &call{id: c.last, request: request, reply: make(chan result, 1)}
	frame := c.formatter.AppendRequest(nil, request, c.last)
	// A peer that does not read blocks the write. If ctx ends then, the frame is incomplete, so the connection must be
	// closed.
	stop := context.AfterFunc(ctx, func() { c.conn.Close() })
	c.waiting = append(c.waiting, waiting)
	_, err := c.conn.Write(frame)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		c.breakLocked(err)
		return nil, c.broken
	}
	return waiting, nil
}

// Close closes the connection. Pending calls fail.
func (c *Client) Close() {
	c.conn.Close() // close first, because a blocked write holds the lock
	c.mu.Lock()
	c.breakLocked(net.ErrClosed)
	c.mu.Unlock()
	<-c.done
}

// Broken returns the error that made the connection unusable, or nil.
func (c *Client) Broken() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.broken
}

func (c *Client) breakLocked(err error) {
	if c.broken != nil {
		return
	}
	c.broken = fmt.Errorf("connection to %s: %w", c.conn.RemoteAddr(), err)
	c.conn.Close()
	for _, w := range c.waiting {
		w.reply <- result{err: c.broken}
	}
	c.waiting = nil
}

func (c *Client) readReplies() {
	defer close(c.done)
	in := bufio.NewReaderSize(c.conn, 32<<10)
	for {
		if err := c.readReply(in); err != nil {
			c.mu.Lock()
			c.breakLocked(unexpectedEOF(err))
			c.mu.Unlock()
			return
		}
	}
}

// replyBuffer returns the buffer for the next reply. It is nil except for a Fetch, because other replies keep
// references to their frame.
func (c *Client) replyBuffer() (buf []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) > 0 && c.waiting[0].request.Key() == keyFetch {
		buf, c.fetched = c.fetched, nil
	}
	return buf
}

// maxSmallReplies is the number of small replies in a row after which a large buffer is dropped.
const maxSmallReplies = 16

// keep stores the buffer of a reply for the next one, unless recent replies needed only a small part of it. The caller
// holds mu.
func (c *Client) keep(frame []byte) {
	if c.smallReplies++; len(frame) > cap(frame)/4 || cap(frame) <= firstRead/4 {
		c.smallReplies = 0
	}
	if c.smallReplies < maxSmallReplies {
		c.fetched = frame
	}
}

func (c *Client) readReply(in *bufio.Reader) error {
	size, err := readSize(in, maxResponse)
	if err != nil {
		return err
	}
	frame, err := readPayload(in, c.replyBuffer(), size)
	if err != nil {
		return err
	}
	if len(frame) < 4 {
		return malformed("reply of %d bytes", len(frame))
	}
	id := int32(binary.BigEndian.Uint32(frame))
	c.mu.Lock()
	if len(c.waiting) == 0 || c.waiting[0].id != id {
		c.mu.Unlock()
		return malformed("reply with correlation id %d was not expected", id)
	}
	w := c.waiting[0]
	c.waiting = c.waiting[1:]
	if c.recycle && w.request.Key() == keyFetch {
		c.keep(frame)
	}
	c.mu.Unlock()
	response, err := readResponse(frame[4:], w.request)
	w.reply <- result{response, err}
	return err
}
