// Package socket reads and writes connections with few wake-ups of threads.
//
// Bytes queued with [Out.Put] are sent by the next [Out.Flush], in as few writes as possible, on the goroutine that
// calls it: waking another goroutine takes longer than the write. Only if the other side does not accept everything at
// once does a new goroutine send the rest. So [Out] never waits for the other side. [Direct] returns a connection that does.
package socket

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Out is the sending side of a connection. It is safe for concurrent use.
type Out struct {
	// Unread counts the unsent bytes. Several connections may share it. It may be nil.
	Unread *atomic.Int64

	conn    net.Conn
	raw     syscall.RawConn // nil if the connection has no file descriptor
	timeout time.Duration
	ended   chan struct{}
	mu      sync.Mutex
	queued  []byte
	spare   []byte // memory for the next queue
	busy    bool   // a goroutine is writing
	closing bool   // close the connection when the queue is empty
	endedBy error  // the reason of the end
}

// spareMax is the number of bytes of memory that are kept for the next queue.
const spareMax = 64 << 10

// NewOut creates the sending side of conn. The connection ends if the other side accepts no data for the time timeout.
func NewOut(conn net.Conn, timeout time.Duration) *Out {
	o := &Out{conn: conn, timeout: timeout, ended: make(chan struct{})}
	if c, ok := conn.(syscall.Conn); ok {
		o.raw, _ = c.SyscallConn()
	}
	return o
}

// Put appends the output of body to the queue for the next Flush, and returns the size of the queue. It does nothing
// and returns 0 after Finish or the end of the connection.
func (o *Out) Put(body func(queued []byte) []byte) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.endedBy != nil || o.closing {
		return 0
	}
	if o.queued == nil {
		o.queued, o.spare = o.spare, nil
	}
	before := len(o.queued)
	o.queued = body(o.queued)
	o.addUnread(len(o.queued) - before)
	return len(o.queued)
}

// addUnread adds n to Unread; n may be negative.
func (o *Out) addUnread(n int) {
	if o.Unread != nil {
		o.Unread.Add(int64(n))
	}
}

// Flush sends the queue.
func (o *Out) Flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for !o.busy && o.endedBy == nil && len(o.queued) > 0 {
		b := o.takeQueue()
		o.mu.Unlock()
		n := o.tryWrite(b)
		o.mu.Lock()
		if n < len(b) {
			go o.drain(b, n)
			return
		}
		o.sent(b)
	}
	if o.closing && !o.busy {
		o.end(io.EOF)
	}
}

// takeQueue begins a write. The caller holds mu.
func (o *Out) takeQueue() []byte {
	b := o.queued
	o.queued, o.busy = nil, true
	return b
}

// sent ends a write. The caller holds mu.
func (o *Out) sent(b []byte) {
	o.busy = false
	o.addUnread(-len(b))
	if cap(b) <= spareMax {
		o.spare = b[:0]
	}
}

// tryWrite writes as much as the operating system accepts without waiting.
func (o *Out) tryWrite(b []byte) (n int) {
	if o.raw == nil {
		return 0
	}
	o.raw.Write(func(fd uintptr) bool {
		n, _ = write(fd, b) // drain gets the same error again
		return true
	})
	return max(n, 0)
}

// drain writes b from byte n on, and everything that is queued meanwhile, however long it takes.
func (o *Out) drain(b []byte, n int) {
	for {
		o.conn.SetWriteDeadline(time.Now().Add(o.timeout))
		_, err := o.conn.Write(b[n:])
		o.conn.SetWriteDeadline(time.Time{})
		o.mu.Lock()
		o.sent(b)
		if err != nil {
			o.end(err)
		}
		if o.endedBy != nil || len(o.queued) == 0 {
			if o.closing {
				o.end(io.EOF)
			}
			o.mu.Unlock()
			return
		}
		b, n = o.takeQueue(), 0
		o.mu.Unlock()
	}
}

// Finish sends the queue and then ends the connection.
func (o *Out) Finish() {
	o.mu.Lock()
	o.closing = true
	o.mu.Unlock()
	o.Flush()
}

// Close ends the connection at once.
func (o *Out) Close() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.end(net.ErrClosed)
}

// end closes the connection. The caller holds mu.
func (o *Out) end(err error) {
	if o.endedBy != nil {
		return
	}
	o.addUnread(-len(o.queued))
	o.endedBy, o.queued, o.spare = err, nil, nil
	close(o.ended)
	if err := o.conn.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
		o.endedBy = err
	}
}

// Ended returns a channel that is closed when the connection has ended.
func (o *Out) Ended() <-chan struct{} { return o.ended }

// Err returns the reason why the connection has ended: io.EOF after Finish, and nil while it is open.
func (o *Out) Err() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.endedBy
}
