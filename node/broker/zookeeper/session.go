package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/socket"
	"kdrill/node/kafka/settings"
)

// Session is the broker's connection to ZooKeeper. When a ZooKeeper session has expired, the client opens the next one.
type Session struct {
	Conn *zk.Conn // the underlying client
	log  *slog.Logger

	history history

	mu      sync.Mutex
	id      int64 // 0 without a session or connection
	last    int64 // id of the last session, 0 if it has expired
	dialed  int   // number of servers tried since the last session
	closing bool
	changed chan struct{}

	socket      net.Conn // the newest connection
	isAbandoned bool
}

// Abandon disconnects for good without ending the session, as the death of the process would. The caller still has to call Close.
func (s *Session) Abandon() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.closing = true
	s.isAbandoned = true
	_ = s.socket.Close() // it may be closed already
}

// use returns an error and closes a new connection if the session is abandoned.
func (s *Session) use(conn net.Conn) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.isAbandoned {
		return errors.Join(net.ErrClosed, conn.Close())
	}
	s.socket = conn
	return nil
}

// Close ends the session, unless it is abandoned.
func (s *Session) Close() {
	s.mu.Lock()
	s.closing = true
	isAbandoned := s.isAbandoned
	s.mu.Unlock()

	if isAbandoned { // the client would wait a second for a reply
		go s.Conn.Close()
		return
	}
	s.Conn.Close()
}

// Connect returns when there is a session. It creates the chroot if necessary.
func Connect(ctx context.Context, to settings.ZooKeeper, log *slog.Logger) (*Session, error) {
	if to.Chroot != "" {
		outside := to
		outside.Chroot = ""
		s, err := open(ctx, outside, log)
		if err != nil {
			return nil, err
		}
		defer s.Close()
		if err := s.Ensure(ctx, to.Chroot); err != nil {
			return nil, fmt.Errorf("zookeeper.connect: chroot %s: %w", to.Chroot, err)
		}
	}
	return open(ctx, to, log)
}

func open(ctx context.Context, to settings.ZooKeeper, log *slog.Logger) (*Session, error) {
	s := &Session{log: log, changed: make(chan struct{})}
	servers := strings.Join(to.Servers, ",")
	log.Info("connecting to ZooKeeper", "servers", servers)
	dial := func(network, address string, timeout time.Duration) (net.Conn, error) {
		conn, err := net.DialTimeout(network, address, timeout)
		if err != nil {
			return nil, err
		}
		if err := s.use(conn); err != nil {
			return nil, err
		}
		limit, resumes := s.next(to)
		layers := []layer{s.history.connect(!resumes)}
		if to.Chroot != "" {
			layers = append(layers, newChrooted(to.Chroot))
		}
		return newFramed(&impatient{Conn: socket.Direct(conn), limit: limit}, layers...), nil
	}
	s.mu.Lock() // events must wait until the fields are set
	conn, _, err := zk.Connect(to.Servers, to.SessionTimeout, zk.WithLogger(logger{log}),
		zk.WithEventCallback(s.event), zk.WithHostProvider(new(hosts)), zk.WithDialer(dial))
	s.Conn = conn
	s.mu.Unlock()
	if err != nil {
		return nil, fmt.Errorf("zookeeper.connect %s: %w", servers, err)
	}
	limit, cancel := context.WithTimeout(ctx, to.ConnectionTimeout)
	defer cancel()
	if _, err := s.Await(limit, func(id int64) bool { return id != 0 }); err != nil {
		s.Close()
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, fmt.Errorf("no ZooKeeper server at %s opened a session within %v: start the ZooKeeper nodes, or correct zookeeper.connect", servers, to.ConnectionTimeout)
	}
	return s, nil
}

// next returns how long the next server may take for its first reply, and whether a session exists that it can resume. A
// server that hangs must not cost that session. The time grows with each unsuccessful round, because all servers may be
// slow.
func (s *Session) next(to settings.ZooKeeper) (patience time.Duration, resumes bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rounds := s.dialed / len(to.Servers)
	s.dialed++
	if s.last == 0 {
		return to.SessionTimeout * time.Duration(1+rounds), false
	}
	return to.SessionTimeout / 3 * time.Duration(1+rounds), true
}

// impatient is a connection to a ZooKeeper server that may accept connections but hang. The client waits many session
// timeouts for the first reply; impatient waits only for limit, and then the next server is tried.
type impatient struct {
	net.Conn
	limit    time.Duration
	answered atomic.Bool
}

func (c *impatient) SetReadDeadline(t time.Time) error {
	if most := time.Now().Add(c.limit); !c.answered.Load() && t.After(most) {
		t = most
	}
	return c.Conn.SetReadDeadline(t)
}

func (c *impatient) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.answered.Store(true)
	}
	return n, err
}

// event is called by the client and must not block.
func (s *Session) event(e zk.Event) {
	if e.Type != zk.EventSession {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e.State {
	case zk.StateHasSession:
		if s.id = s.Conn.SessionID(); s.id != s.last {
			s.log.Info("ZooKeeper session opened", "server", e.Server)
		} else {
			s.log.Info("ZooKeeper session resumed", "server", e.Server)
		}
		s.last, s.dialed = s.id, 0
	case zk.StateExpired:
		s.id, s.last = 0, 0
		s.log.Warn("ZooKeeper session expired")
	case zk.StateDisconnected:
		if s.id != 0 && !s.closing {
			s.log.Warn("connection to ZooKeeper lost", "server", e.Server)
		}
		s.id = 0
	default:
		return
	}
	close(s.changed)
	s.changed = make(chan struct{})
}

// Current returns the id of the session, or 0 while there is none or the connection is down.
func (s *Session) Current() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.id
}

// Await blocks until wanted accepts the session's id, and returns it.
func (s *Session) Await(ctx context.Context, wanted func(id int64) bool) (int64, error) {
	for {
		s.mu.Lock()
		id, changed := s.id, s.changed
		s.mu.Unlock()
		if wanted(id) {
			return id, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
}

// logger receives the client's own log lines.
type logger struct{ log *slog.Logger }

func (l logger) Printf(format string, args ...any) {
	for _, a := range args {
		if err, ok := a.(error); ok && errors.Is(err, io.EOF) {
			return
		}
	}
	l.log.Debug("ZooKeeper client: " + fmt.Sprintf(format, args...))
}
