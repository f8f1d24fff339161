package network

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/internal/socket"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
)

// Connections counts the connected clients and applies the limits. By max.connections and max.connection.creation.rate,
// additional connections wait. By max.connections.per.ip and the rates for addresses, they are refused.
//
// If there are other listeners, the one between brokers is protected: its connections do not wait for others. If there
// are too many connections because of it, the others lose the one that has been idle for longest. The same happens when
// connections use more than half of the files that the process may open, because the logs need the rest.
type Connections struct {
	files   int    // that half, as a number of connections
	scarce  func() // logs this once
	quotas  *quota.Quotas
	windows quota.Windows

	mu        sync.Mutex
	protected string        // the protected listener, "" if there is none
	changed   chan struct{} // closed when a client leaves or the limits change
	limits    connectionLimits
	rate      *quota.Rate // rate of connections to unprotected listeners
	listeners map[string]*listenerConnections
	addresses map[string]int
	total     int
}

// listenerConnections counts the connections of one listener.
type listenerConnections struct {
	rate           *quota.Rate
	stays          map[*stay]bool
	opened, closed int64
	refused        int64 // refused because of their address
	proven, failed int64 // successful and failed logins
}

// stay is one admitted connection.
type stay struct {
	in       *Connections
	listener string
	of       *listenerConnections // counters of its listener, which may have been removed
	address  string
	conn     net.Conn
	used     atomic.Int64 // nanoseconds since 1970
}

// NewConnections counts connections to the configured listeners. Rates are measured over windows.
func NewConnections(s *settings.Settings, quotas *quota.Quotas, w quota.Windows, log *slog.Logger) *Connections {
	c := &Connections{
		quotas: quotas, windows: w, changed: make(chan struct{}), rate: quota.NewRate(w), listeners: map[string]*listenerConnections{}, addresses: map[string]int{},
	}
	c.files = socket.MaxFiles() / 2
	c.scarce = sync.OnceFunc(func() {
		log.Warn("too many connections for the limit on open files, closing idle ones: raise the limit (ulimit -n)", "connections", c.files)
	})
	c.Follow(s.Values, s.Listeners, s.InterBrokerListener)
	return c
}

// Follow sets the current listeners, and the one between brokers. Clients of a removed listener count until they leave,
// and no new ones are admitted through it.
func (c *Connections) Follow(v settings.Values, all []settings.Listener, between string) {
	c.mu.Lock()
	before := c.listeners
	c.listeners = map[string]*listenerConnections{}
	for _, l := range all {
		c.listeners[l.Name] = before[l.Name]
		if before[l.Name] == nil {
			c.listeners[l.Name] = &listenerConnections{rate: quota.NewRate(c.windows), stays: map[*stay]bool{}}
		}
	}
	c.protected = ""
	if len(all) > 1 {
		c.protected = between
	}
	c.mu.Unlock()
	c.Limit(v)
}

// errRemoved is the error for connections to a removed listener.
var errRemoved = errors.New("the listener was removed")

// Limit applies changed limits. If max.connections is exceeded, connections are closed; the other limits only affect
// new ones.
func (c *Connections) Limit(v settings.Values) {
	c.mu.Lock()
	names := slices.Collect(maps.Keys(c.listeners))
	c.mu.Unlock()
	limits := readConnectionLimits(v, names)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.limits = limits
	c.makeRoom()
	c.news()
}

// news wakes the waiting clients. The caller holds the lock.
func (c *Connections) news() {
	close(c.changed)
	c.changed = make(chan struct{})
}

// Enter admits a connection of a listener as soon as the limits allow it. If it returns an error, the connection must
// be closed after the returned pause.
func (c *Connections) Enter(ctx context.Context, listener string, conn net.Conn) (wire.Stay, time.Duration, error) {
	if err := c.await(ctx, listener); err != nil {
		return nil, 0, err
	}
	s := &stay{in: c, listener: listener, address: addressOf(conn), conn: conn}
	s.Used()
	rest, err := c.admit(s)
	if err != nil {
		return nil, rest, err
	}
	return s, 0, nil
}

func addressOf(conn net.Conn) string {
	address, _, err := net.SplitHostPort(conn.RemoteAddr().String())
	if err != nil {
		return conn.RemoteAddr().String()
	}
	return address
}

// await blocks until a listener may have another connection, by rate and by number.
func (c *Connections) await(ctx context.Context, listener string) error {
	rest := time.NewTimer(c.pace(listener, time.Now()))
	defer rest.Stop()
	select {
	case <-rest.C:
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		c.mu.Lock()
		there, changed := c.listeners[listener] != nil, c.changed
		room := there && c.room(listener)
		c.mu.Unlock()
		switch {
		case !there:
			return errRemoved
		case room:
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// pace records a new connection, and returns how long it must wait because of the rates.
func (c *Connections) pace(listener string, now time.Time) (rest time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if listener != c.protected {
		rest = c.rate.Take(c.limits.rate, now)
	}
	if l := c.listeners[listener]; l != nil {
		rest = max(rest, l.rate.Take(c.limits.listeners[listener].rate, now))
	}
	return rest
}

// room reports whether a listener may have another connection. The caller holds the lock.
func (c *Connections) room(listener string) bool {
	if len(c.listeners[listener].stays) >= c.limits.listeners[listener].most {
		return false
	}
	return listener == c.protected || c.total < c.limits.most
}

// admit counts a connection, or refuses it because of its address.
func (c *Connections) admit(s *stay) (rest time.Duration, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	l, now := c.listeners[s.listener], time.Now()
	if l == nil {
		return 0, errRemoved
	}
	most, ok := c.limits.overrides[s.address]
	if !ok {
		most = c.limits.perAddress
	}
	if rest = c.quotas.Connect(s.address, now); rest > 0 {
		l.rate.Undo(now)
		if s.listener != c.protected {
			c.rate.Undo(now)
		}
		l.refused++
		return rest, fmt.Errorf("%s opens connections faster than its connection_creation_rate", s.address)
	}
	if c.addresses[s.address] >= most {
		l.refused++
		return 0, fmt.Errorf("%s has %d connections already (max.connections.per.ip)", s.address, most)
	}
	l.opened++
	s.of = l
	l.stays[s] = true
	c.addresses[s.address]++
	c.total++
	c.makeRoom()
	return 0, nil
}

// Authenticated counts a successful or failed login.
func (c *Connections) Authenticated(listener string, could bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch l := c.listeners[listener]; {
	case l == nil: // the listener was removed
	case could:
		l.proven++
	default:
		l.failed++
	}
}

// makeRoom closes connections while there are too many, beginning with the one that has been idle for longest. The
// caller holds the lock.
func (c *Connections) makeRoom() {
	for c.total > min(c.limits.most, c.files) {
		if c.total > c.files {
			c.scarce()
		}
		s := c.idlest()
		if s == nil {
			return
		}
		c.remove(s)
		s.conn.Close() // its goroutine notices this and leaves
	}
}

// idlest returns the connection that has been idle for longest, or nil if all are protected. The caller holds the lock.
func (c *Connections) idlest() (idlest *stay) {
	for name, l := range c.listeners {
		for s := range l.stays {
			if name != c.protected && (idlest == nil || s.used.Load() < idlest.used.Load()) {
				idlest = s
			}
		}
	}
	return idlest
}

// remove removes a connection from the count, once. The caller holds the lock.
func (c *Connections) remove(s *stay) {
	if !s.of.stays[s] {
		return
	}
	delete(s.of.stays, s)
	s.of.closed++
	c.total--
	if c.addresses[s.address]--; c.addresses[s.address] <= 0 {
		delete(c.addresses, s.address)
	}
	c.news()
}

// Used implements [wire.Stay].
func (s *stay) Used() { s.used.Store(time.Now().UnixNano()) }

// Leave implements [wire.Stay].
func (s *stay) Leave() {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	s.in.remove(s)
}
