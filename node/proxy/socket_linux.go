//go:build !portable

package proxy

import (
	"errors"
	"io"
	"math"
	"net"
	"runtime"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// socket is a TCP connection that Go's scheduler does not watch. Its system calls never wait, but the scheduler prepares for that at each call, which
// costs a fifth of the proxy's processor time.
type socket struct {
	*net.TCPConn
	raw syscall.RawConn
}

// quick returns a TCP connection as a socket, and other connections unchanged.
func quick(conn net.Conn) net.Conn {
	if tcp, ok := conn.(*net.TCPConn); ok {
		if raw, err := tcp.SyscallConn(); err == nil {
			return &socket{tcp, raw}
		}
	}
	return conn
}

func (s *socket) Read(b []byte) (n int, err error) {
	return transfer(s.raw.Read, unix.SYS_READ, b)
}

func (s *socket) Write(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		var part int
		part, err = transfer(s.raw.Write, unix.SYS_WRITE, b[n:])
		n += part
	}
	return n, err
}

// transfer reads or writes some bytes as soon as the connection is ready.
func transfer(ready func(func(uintptr) bool) error, call uintptr, b []byte) (n int, err error) {
	var failed syscall.Errno
	err = ready(func(fd uintptr) bool {
		n, failed = try(call, fd, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), 0, 0, 0)
		return failed != unix.EAGAIN
	})
	return n, result(n, failed, err)
}

// result returns the error of a transfer of n bytes.
func result(n int, failed syscall.Errno, err error) error {
	switch {
	case err != nil || n > 0:
		return err
	case failed != 0:
		return failed
	}
	return io.EOF
}

// try makes a system call that never waits, again after a signal.
//
//go:uintptrescapes
func try(call, a, b, c, d, e, f uintptr) (int, syscall.Errno) {
	for {
		n, _, err := syscall.RawSyscall6(call, a, b, c, d, e, f)
		if err == 0 {
			return int(n), 0
		}
		if err != unix.EINTR {
			return 0, err
		}
	}
}

// ignoreConnections makes a listener drop the first packet of new connections, or ends this. Accepted connections inherit the filter, so it lets all
// other packets pass.
func ignoreConnections(l net.Listener, on bool) error {
	raw, err := l.(*net.TCPListener).SyscallConn()
	if err != nil {
		return err
	}
	const flagsAt, syn = 13, 2 // in the TCP header
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsAt},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: syn, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0},
		{Code: unix.BPF_RET | unix.BPF_K, K: math.MaxUint32},
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		if on {
			failed = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})
		} else {
			failed = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0)
		}
	})
	return errors.Join(err, failed)
}

// pipe moves data from one socket to another without copying it.
type pipe struct{ out, in int }

// pipes contains empty pipes, and nil if the user may not have more large ones.
var pipes = sync.Pool{New: func() any {
	const size = 1 << 20
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC|unix.O_NONBLOCK); err != nil {
		return (*pipe)(nil)
	}
	p := &pipe{ends[0], ends[1]}
	runtime.AddCleanup(p, func(p pipe) { _, _ = unix.Close(p.out), unix.Close(p.in) }, *p)
	if _, err := unix.FcntlInt(uintptr(p.out), unix.F_SETPIPE_SZ, size); err != nil {
		return (*pipe)(nil)
	}
	return p
}}

// splice sends what has passed, and the next n bytes, which do not leave the kernel. It reports whether this is possible.
func (s *stream) splice(n int) (possible bool, err error) {
	from, fromTCP := s.from.(*socket)
	to, toTCP := s.to.(*socket)
	if !fromTCP || !toTCP {
		return false, nil
	}
	p := pipes.Get().(*pipe)
	if p == nil {
		return false, nil
	}
	held := 0 // bytes in the pipe
	if passed := s.buf[s.sent:s.at]; len(passed) > 0 && len(passed) <= readAhead {
		held, _ = try(unix.SYS_WRITE, uintptr(p.in), uintptr(unsafe.Pointer(&passed[0])), uintptr(len(passed)), 0, 0, 0) // an empty pipe has room for all
		s.sent += held
	}
	if err := s.flush(); err != nil {
		return true, err
	}
	for n > 0 || held > 0 {
		moved, failed := 0, syscall.Errno(0)
		if n > 0 {
			err := from.raw.Read(func(fd uintptr) bool {
				moved, failed = try(unix.SYS_SPLICE, fd, 0, uintptr(p.in), 0, uintptr(n), unix.SPLICE_F_NONBLOCK)
				return held > 0 || failed != unix.EAGAIN
			})
			if err = result(held+moved, failed, err); err != nil {
				s.ended = true
				return true, err
			}
			n, held = n-moved, held+moved
		}
		err := to.raw.Write(func(fd uintptr) bool {
			for moved = 1; held > 0 && moved > 0; held -= moved {
				moved, failed = try(unix.SYS_SPLICE, uintptr(p.out), 0, fd, 0, uintptr(held), unix.SPLICE_F_NONBLOCK)
			}
			return failed != unix.EAGAIN
		})
		if err = result(moved, failed, err); err != nil {
			return true, err // the pipe is not empty
		}
	}
	pipes.Put(p)
	return true, nil
}
