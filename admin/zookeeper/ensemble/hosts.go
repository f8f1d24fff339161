package ensemble

import (
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// pause is how long a client waits after a server that did not open a session, because it is unreachable or has no
// quorum.
const pause = 100 * time.Millisecond

// hosts returns the servers in turn, beginning with a random one. The client library waits for a second after all were
// tried, which is too long for a cluster that is just starting. But only then does it check whether it was closed. So
// hosts reports that all were tried exactly when the session is being closed.
type hosts struct {
	servers []string
	next    int
	without bool // the last server did not open a session
	closing atomic.Bool
}

// Init implements zk.HostProvider.
func (h *hosts) Init(servers []string) error {
	h.servers, h.next = servers, rand.IntN(len(servers))
	return nil
}

// Len implements zk.HostProvider.
func (h *hosts) Len() int { return len(h.servers) }

// Next implements zk.HostProvider.
func (h *hosts) Next() (server string, retryStart bool) {
	if h.without && !h.closing.Load() {
		time.Sleep(pause)
	}
	server = h.servers[h.next%len(h.servers)]
	h.next++
	h.without = true
	return server, h.closing.Load()
}

// Connected implements zk.HostProvider.
func (h *hosts) Connected() { h.without = false }
