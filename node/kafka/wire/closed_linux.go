//go:build !portable

package wire

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// isClosed reports whether either side has closed the connection, even if there is unread data.
func isClosed(conn net.Conn) bool {
	const established = 1
	c, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return true
	}
	ended := false
	err = raw.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		ended = err == nil && info.State != established
	})
	return ended || err != nil
}
