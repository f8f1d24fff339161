//go:build !portable

package wire

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// congestionControl is an algorithm that every process may select on every Linux system.
const congestionControl = "reno"

// disablePacing replaces BBR, if it is the default, for connections within this machine, because its pacing timers only
// cost time there. Errors are ignored.
func disablePacing(conn net.Conn) {
	peer, ok := conn.RemoteAddr().(*net.TCPAddr)
	if !ok || !peer.IP.IsLoopback() {
		return
	}
	c, ok := conn.(syscall.Conn)
	if !ok {
		return
	}
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION, congestionControl)
		})
	}
}
