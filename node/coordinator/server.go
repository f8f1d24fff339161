package coordinator

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"kdrill/internal/closing"
	"kdrill/internal/sleep"
	"kdrill/internal/socket"
	"kdrill/node/coordinator/proto"
	"kdrill/node/coordinator/quorum"
	"kdrill/node/coordinator/session"
	"kdrill/node/coordinator/state"
)

// Server answers the clients of one node. It implements [quorum.Applier].
type Server struct {
	cfg           *settings
	log           *slog.Logger
	quorum        *quorum.Node
	tracker       *session.Tracker
	watches       *watches
	started       time.Time
	servedOnce    sync.Once // releases memory when the node serves for the first time
	stats         stats
	slowSyncs     func() int64 // slow syncs of the log
	lastID        atomic.Int64 // id of the last session created here
	traceMask     atomic.Int64 // value for gtmk and stmk; without effect, unlike in Apache
	words         map[string]fourLetterWord
	silent        *socket.SilentConns // clients that have not sent anything yet
	large         *semaphore.Weighted // memory for large requests, see reserveMemory
	unread        atomic.Int64        // bytes queued for clients
	warnedOfFiles sync.Once
	manyReads     sync.Mutex // allows one multiRead at a time, because its answer may be large

	deadlinesChanged chan struct{} // see rescheduleExpiry; has room for one

	mu              sync.RWMutex
	addr            string // address for clients
	clientListener  clientListener
	machine         *state.Machine
	sessions        map[int64]*conn // by session, for clients connected to this node
	role            quorum.Role
	up              chan struct{} // closed while the node serves
	downAt          time.Time     // when it last stopped serving
	reconfigRequest waiter        // the pending reconfiguration request of a client here; nil if there is none
	unflushed       []*conn       // see flushLater
	fileVersion     int64         // version of the members in this node's files

	connMu  sync.Mutex
	conns   map[*conn]struct{}
	perHost map[string]int
}

func newServer(s *settings, log *slog.Logger, addr string) *Server {
	now := time.Now()
	srv := &Server{
		cfg: s, log: log, addr: addr, started: now, downAt: now, clientListener: newClientListener(), fileVersion: s.version,
		tracker: session.New(pauseLimit(s)), watches: newWatches(), deadlinesChanged: make(chan struct{}, 1),
		machine: state.New(s.membership()), sessions: map[int64]*conn{}, up: make(chan struct{}),
		conns: map[*conn]struct{}{}, perHost: map[string]int{},
	}
	srv.words = fourLetterWords()
	srv.silent, srv.large = socket.NewSilentConns(), semaphore.NewWeighted(largeRequestsMax)
	srv.traceMask.Store(306) // Apache's default
	srv.lastID.Store(int64(uint64(now.UnixMilli())<<24>>8 | s.id<<56))
	return srv
}

// run accepts clients and checks sessions until ctx is done.
func (s *Server) run(ctx context.Context, listeners []net.Listener) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { s.watchSessions(ctx); return nil })
	g.Go(func() error { s.reap(ctx); return nil })
	g.Go(func() error { s.moveClientPort(ctx, g); return nil })
	s.mu.Lock()
	s.clientListener.current = listeners[0]
	s.mu.Unlock()
	for _, l := range listeners {
		g.Go(func() error { return s.accept(ctx, l) })
	}
	return g.Wait()
}

func (s *Server) accept(ctx context.Context, l net.Listener) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	defer closing.AtEnd(ctx, l)()
	for {
		nc, err := l.Accept()
		if ctx.Err() != nil {
			if err == nil {
				nc.Close()
			}
			return nil
		}
		if errors.Is(err, net.ErrClosed) {
			if s.wasReplaced(l) {
				return nil
			}
			return err
		}
		if err != nil { // most likely out of file descriptors
			s.log.Warn("cannot accept a client", "err", err)
			_ = sleep.For(ctx, 100*time.Millisecond)
			continue
		}
		c := newConn(s, nc)
		s.silent.Add(nc)
		if !s.admit(c) {
			s.silent.Remove(nc)
			s.stats.rejected.Add(1)
			s.log.Warn("client refused: too many connections", "remote", nc.RemoteAddr(), "maxClientCnxns", s.cfg.maxConnections, "maxCnxns", s.cfg.allConnections)
			nc.Close()
			continue
		}
		wg.Go(func() {
			c.serve(ctx)
			s.forget(c)
		})
	}
}

func (s *Server) admit(c *conn) bool {
	s.connMu.Lock()
	defer s.connMu.Unlock()
	if s.cfg.maxConnections > 0 && s.perHost[c.host] >= s.cfg.maxConnections || s.cfg.allConnections > 0 && len(s.conns) >= s.cfg.allConnections {
		return false
	}
	if len(s.conns) >= socket.MaxFiles()/2 {
		s.warnedOfFiles.Do(func() {
			s.log.Error("clients refused: this process has reached its limit of open files; raise it (ulimit -n)", "connections", len(s.conns))
		})
		return false
	}
	s.perHost[c.host]++
	s.conns[c] = struct{}{}
	return true
}

func (s *Server) forget(c *conn) {
	s.watches.drop(c)
	s.silent.Remove(c.nc)
	c.releaseMemory(math.MaxInt64)
	s.mu.Lock()
	if id := c.session.Load(); s.sessions[id] == c {
		delete(s.sessions, id)
	}
	s.mu.Unlock()
	s.connMu.Lock()
	defer s.connMu.Unlock()
	delete(s.conns, c)
	if s.perHost[c.host]--; s.perHost[c.host] == 0 {
		delete(s.perHost, c.host)
	}
}

func (s *Server) dropAll() {
	s.connMu.Lock()
	defer s.connMu.Unlock()
	for c := range s.conns {
		c.kill()
	}
}

// pauseLimit returns the longest pause of this process that does not affect sessions. After a longer one, the silence
// of its clients proves nothing.
func pauseLimit(s *settings) time.Duration { return max(s.tick, time.Second) }

// watchSessions ends the sessions that have expired while this node leads. Otherwise it reports signs of life to the leader in batches.
func (s *Server) watchSessions(ctx context.Context) {
	reportEvery := min(100*time.Millisecond, s.cfg.minSession/16)
	var reportedAt time.Time
	for {
		s.mu.RLock()
		role := s.role
		s.mu.RUnlock()
		touched := s.tracker.TouchedSignal()
		var expiry <-chan time.Time
		if role.Leading() {
			s.expireSessions()
			touched = nil
			expiry = time.After(max(s.tracker.Next(sleep.UntilMultiple(pauseLimit(s.cfg)/2)), time.Millisecond))
		}
		select {
		case <-ctx.Done():
			return
		case <-expiry:
		case <-s.deadlinesChanged:
		case <-touched:
			if sleep.For(ctx, reportEvery-time.Since(reportedAt)) != nil {
				return
			}
			s.reportTouched()
			reportedAt = time.Now()
		}
	}
}

// rescheduleExpiry wakes watchSessions after a new session or role.
func (s *Server) rescheduleExpiry() {
	select {
	case s.deadlinesChanged <- struct{}{}:
	default:
	}
}

// reportTouched reports the sessions with signs of life on this node to the leader.
func (s *Server) reportTouched() {
	s.mu.RLock()
	role := s.role
	s.mu.RUnlock()
	touched := s.tracker.TakeTouched()
	if role.Leader != 0 && !role.Leading() && len(touched) > 0 {
		s.quorum.Touched(role.Leader, touched)
	}
}

// expireSessions ends the expired sessions, if this node leads.
func (s *Server) expireSessions() {
	s.mu.RLock()
	role := s.role
	s.mu.RUnlock()
	if !role.Leading() {
		return
	}
	s.tracker.TakeTouched()
	for _, id := range s.tracker.Expired() {
		s.log.Info("session expired", "session", hexID(id))
		s.submit(&state.Command{Kind: state.Expire, Session: id, Term: role.Term}, nil)
	}
}

// submit proposes a command. It returns false if the node does not serve.
func (s *Server) submit(c *state.Command, token any) bool {
	c.Time = time.Now().UnixMilli()
	e := proto.Encoder{B: make([]byte, 0, 64+len(c.Body))}
	c.Encode(&e)
	return s.quorum.Submit(e.B, token)
}

// waitUp waits until the node serves. It returns false after a second, so that the client tries another node.
func (s *Server) waitUp(ctx context.Context) bool {
	s.mu.RLock()
	up, timeout := s.up, time.Until(s.downAt.Add(time.Second))
	s.mu.RUnlock()
	select {
	case <-up:
		return true
	default:
	}
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-up:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	return false
}

func (s *Server) isUp() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	select {
	case <-s.up:
		return true
	default:
		return false
	}
}
