package coordinator

import (
	"fmt"
	"io"
	"time"

	"kdrill/internal/memory"
	"kdrill/node/coordinator/proto"
	"kdrill/node/coordinator/quorum"
	"kdrill/node/coordinator/state"
	"kdrill/node/coordinator/tree"
)

// waiter is the token that a connection submits to the quorum with a command. done receives the result, under the write
// lock of the state.
type waiter interface{ done(r *state.Result) }

// Apply implements [quorum.Applier].
func (s *Server) Apply(entries []quorum.Entry) {
	for _, c := range s.apply(entries) {
		if c.closing {
			c.out.Finish()
		} else {
			c.out.Flush()
		}
	}
}

// apply returns the connections that have something to send now.
func (s *Server) apply(entries []quorum.Entry) []*conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range entries {
		if e.Payload == nil {
			s.machine.StartTerm(e.Term)
			continue
		}
		c, err := state.DecodeCommand(e.Payload)
		if err != nil {
			s.log.Error("unreadable command in the log ignored", "err", err)
			continue
		}
		r := s.machine.Apply(e.Term, e.Node, &c)
		s.notifyWatchers(&r)
		w, waits := e.Token.(waiter)
		switch {
		case r.ReconfigStarted || r.ReconfigFinished:
			s.reconfigured(&r, w)
		case waits:
			w.done(&r)
		}
		s.endSession(r.Closed)
	}
	due := s.unflushed
	for _, c := range due {
		c.unflushed = false
	}
	s.unflushed = nil
	return due
}

// flushLater marks a connection whose queue must be sent after the current entries are applied. If closing is set, the
// connection ends then. The caller holds the write lock of the state.
func (s *Server) flushLater(c *conn, last bool) {
	c.closing = c.closing || last
	if !c.unflushed {
		c.unflushed = true
		s.unflushed = append(s.unflushed, c)
	}
}

// notifyWatchers sends the events of a result to the clients that watch them, and closes the older connection of a
// session that has moved here.
func (s *Server) notifyWatchers(r *state.Result) {
	for _, event := range r.Events {
		s.watches.fire(event, func(c *conn) {
			if c.allowed(event.ACL, proto.PermRead) {
				c.notify(event, r.Zxid)
				s.flushLater(c, false)
			}
		})
	}
	if o := r.Opened; o != nil {
		s.tracker.Open(o.ID, time.Duration(o.TimeoutMs)*time.Millisecond)
		s.rescheduleExpiry()
		if old := s.sessions[o.ID]; old != nil {
			delete(s.sessions, o.ID)
			old.kill()
		}
	}
}

// endSession disconnects the client whose session has ended; 0 means no session.
func (s *Server) endSession(session int64) {
	if session == 0 {
		return
	}
	s.tracker.Close(session)
	if c := s.sessions[session]; c != nil {
		delete(s.sessions, session)
		s.flushLater(c, true)
	}
}

// Restore implements [quorum.Applier].
func (s *Server) Restore(snapshot io.Reader) error {
	m, err := state.Decode(proto.NewReader(snapshot))
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.machine = m
	if s.quorum != nil { // at the start, initMembers is called later
		s.initMembers()
	}
	s.tracker.Clear()
	for _, o := range m.Sessions() {
		s.tracker.Open(o.ID, time.Duration(o.TimeoutMs)*time.Millisecond)
		s.rescheduleExpiry()
	}
	// Watched znodes may have changed without an event. Clients reconnect, and report the last zxid that they saw.
	s.dropAll()
	return nil
}

// Freeze implements [quorum.Applier].
func (s *Server) Freeze() io.WriterTo {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.machine.Freeze()
}

// Up implements [quorum.Applier].
func (s *Server) Up(role quorum.Role) {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.role
	if role == was {
		return
	}
	s.role = role
	s.rescheduleExpiry()
	if role.Leading() {
		s.tracker.Renew()
		s.stats.leading.Store(time.Now().UnixMilli())
		s.changeQuorum()
	} else {
		s.stats.leading.Store(0)
	}
	select {
	case <-s.up:
	default:
		close(s.up)
		s.servedOnce.Do(func() { go memory.ForgetStart() })
		s.dropReadOnly()
	}
	s.log.Info("ZooKeeper node serving", "id", role.ID, "role", s.mode(), "leader", role.Leader, "term", role.Term, "client", s.addr)
}

// Down implements [quorum.Applier].
func (s *Server) Down() {
	s.mu.Lock()
	s.role, s.reconfigRequest = quorum.Role{ID: s.role.ID}, nil
	s.stats.leading.Store(0)
	s.stats.elections.Add(1)
	s.up, s.downAt = make(chan struct{}), time.Now()
	s.mu.Unlock()
	s.log.Warn("ZooKeeper node not serving: no quorum; its clients were disconnected", "id", s.cfg.id)
	s.dropAll()
}

// Heard implements [quorum.Applier].
func (s *Server) Heard(sessions []int64) { s.tracker.TouchAll(sessions) }

// mode returns the node's role in ZooKeeper's words.
func (s *Server) mode() string {
	switch {
	case len(s.cfg.members) == 0:
		return "standalone"
	case s.isReadOnly():
		return "read-only"
	case s.role.Leading():
		return "leader"
	case s.observes():
		return "observer"
	}
	return "follower"
}

// observes reports whether this node is a member without a vote.
func (s *Server) observes() bool {
	m, ok := s.machine.Members().Find(s.cfg.id)
	return ok && m.Observer
}

// notify queues an event for the client.
func (c *conn) notify(event tree.Event, zxid int64) {
	c.server.stats.sent.Add(1)
	c.queue(func(e *proto.Encoder) {
		e.Int(proto.XidNotification)
		e.Long(zxid)
		e.Int(0)
		e.Int(int32(event.Type))
		e.Int(proto.StateConnected)
		e.String(event.Path)
	})
}

func hexID(session int64) string { return fmt.Sprintf("0x%x", uint64(session)) }
