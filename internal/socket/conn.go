package socket

import (
	"cmp"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// directBytes limits the buffers of direct system calls. Larger messages cause work that the monitor thread must be able to interrupt.
const directBytes = 32 << 10

type directConn struct {
	*net.TCPConn
	raw syscall.RawConn
}

// Direct returns a connection that behaves like conn. Its small reads and writes do not wake the monitor thread of Go's runtime.
func Direct(conn net.Conn) net.Conn {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return conn
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return conn
	}
	return &directConn{tcp, raw}
}

func (c *directConn) Read(b []byte) (int, error) {
	if len(b) == 0 || len(b) > directBytes {
		return c.TCPConn.Read(b)
	}
	t := transfer{buffer: b}
	if waitErr := c.raw.Read(t.readSome); waitErr != nil || t.err != nil {
		return 0, c.describe("read", waitErr, t.err)
	}
	if t.done == 0 {
		return 0, io.EOF
	}
	return t.done, nil
}

func (c *directConn) Write(b []byte) (int, error) {
	if len(b) > directBytes {
		return c.TCPConn.Write(b)
	}
	t := transfer{buffer: b}
	if waitErr := c.raw.Write(t.writeAll); waitErr != nil || t.err != nil {
		return t.done, c.describe("write", waitErr, t.err)
	}
	return t.done, nil
}

// describe returns the error that a [net.TCPConn] would return.
func (c *directConn) describe(op string, waitErr, callErr error) error {
	cause := os.NewSyscallError(op, callErr)
	if waitErr != nil {
		cause = cmp.Or(errors.Unwrap(waitErr), waitErr)
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
}

// transfer is one read or write. Its methods return false to wait for the socket.
type transfer struct {
	buffer []byte
	done   int
	err    error
}

func (t *transfer) readSome(fd uintptr) bool {
	for {
		t.done, t.err = read(fd, t.buffer)
		if !errors.Is(t.err, syscall.EINTR) {
			return !errors.Is(t.err, syscall.EAGAIN)
		}
	}
}

func (t *transfer) writeAll(fd uintptr) bool {
	for t.done < len(t.buffer) {
		var n int
		n, t.err = write(fd, t.buffer[t.done:])
		t.done += max(n, 0)
		if t.err != nil && !errors.Is(t.err, syscall.EINTR) {
			return !errors.Is(t.err, syscall.EAGAIN)
		}
	}
	return true
}

// HasUnread reports whether the operating system has unread bytes for a connection.
func HasUnread(conn syscall.RawConn) (waits bool) {
	err := conn.Control(func(fd uintptr) {
		n, err := peek(fd, make([]byte, 1))
		waits = err == nil && n > 0
	})
	return waits && err == nil
}
