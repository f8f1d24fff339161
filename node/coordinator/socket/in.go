package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// in is the receiving side of a TCP connection.
type in struct{ raw syscall.RawConn }

// NewIn returns a reader of conn that wakes fewer threads than conn itself. The deadlines of conn apply.
func NewIn(conn net.Conn) io.Reader {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return conn
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return conn
	}
	return in{raw}
}

func (c in) Read(b []byte) (n int, err error) {
	waitErr := c.raw.Read(func(fd uintptr) bool {
		n, err = read(fd, b)
		for errors.Is(err, syscall.EINTR) {
			n, err = read(fd, b)
		}
		return !errors.Is(err, syscall.EAGAIN)
	})
	switch {
	case waitErr != nil:
		return 0, waitErr
	case err != nil:
		return 0, &net.OpError{Op: "read", Net: "tcp", Err: os.NewSyscallError("read", err)}
	case n == 0 && len(b) > 0:
		return 0, io.EOF
	}
	return n, nil
}

// HasUnread reports whether the operating system has unread bytes for a connection.
func HasUnread(conn syscall.RawConn) (waits bool) {
	err := conn.Control(func(fd uintptr) {
		n, err := peek(fd, make([]byte, 1))
		waits = err == nil && n > 0
	})
	return waits && err == nil
}
