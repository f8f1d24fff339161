package socket

import (
	"math"
	"net"
	"slices"
	"sync"
	"syscall"
)

// MaxFiles returns the number of files, including connections, that this process may have open.
func MaxFiles() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return math.MaxInt
	}
	return int(min(limit.Cur, math.MaxInt))
}

// SilentConns holds connections that have not sent a request yet. If there are too many, the oldest is closed. So
// silent connections never use up the node's file descriptors.
type SilentConns struct {
	max int

	mu    sync.Mutex
	conns []net.Conn // oldest first
}

// NewSilentConns limits silent connections to a small part of the files that the process may open.
func NewSilentConns() *SilentConns { return &SilentConns{max: max(MaxFiles()/16, 4)} }

// Add adds a newly accepted connection.
func (n *SilentConns) Add(conn net.Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.conns) >= n.max {
		n.conns[0].Close()
		n.conns = slices.Delete(n.conns, 0, 1)
	}
	n.conns = append(n.conns, conn)
}

// Remove removes a connection, when it has sent its first request and when it ends.
func (n *SilentConns) Remove(conn net.Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if i := slices.Index(n.conns, conn); i >= 0 {
		n.conns = slices.Delete(n.conns, i, i+1)
	}
}
