package observe

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/layout"

	"kdrill/admin"
	"kdrill/internal/background"
)

// sessionsAnswer is the result of one reading.
type sessionsAnswer struct {
	at          time.Time
	connections map[string][]ensemble.Connection // by server
	silent      []string                         // servers that did not answer
	dump        *ensemble.Dump                   // nil if no server returned one
	owners      map[int64][]string               // owners visible to clients, if there is no dump
	partly      string                           // describes which znodes owners covers
	hidden      error                            // the first refusal
	err         error
}

// walkFunc finds the owners of ephemeral znodes with a client's permissions. partly describes in words which znodes are
// covered, if not all.
type walkFunc func(ctx context.Context) (owners map[int64][]string, partly string, err error)

// readSessions reads the clients of every ZooKeeper node, and all sessions from one of them.
func readSessions(ctx context.Context, prober *ensemble.Prober, coordinators []admin.Coordinator, limit time.Duration, walk walkFunc) sessionsAnswer {
	a := sessionsAnswer{connections: map[string][]ensemble.Connection{}}
	var mu sync.Mutex
	var asked background.Group
	for _, c := range coordinators {
		asked.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, limit)
			defer cancel()
			list, err := prober.Connections(ctx, c.Address)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				a.refused(err)
				a.silent = append(a.silent, c.Address)
				return
			}
			a.connections[c.Address] = list
		})
	}
	asked.Wait()
	a.readDump(ctx, prober, coordinators, limit)
	if a.dump == nil && walk != nil {
		owners, partly, err := walk(ctx)
		a.owners, a.partly = owners, partly
		if err != nil && len(a.connections) == 0 {
			a.err = cmp.Or(a.err, err)
		}
	}
	if a.dump != nil || a.owners != nil || len(a.connections) > 0 {
		a.err = nil
	}
	a.at = time.Now()
	return a
}

func (a *sessionsAnswer) refused(err error) {
	if _, ok := errors.AsType[*ensemble.NotAllowedError](err); ok {
		a.hidden = cmp.Or(a.hidden, err)
		return
	}
	a.err = cmp.Or(a.err, err)
}

// readDump asks followers first, because they report the timeouts of sessions, and Apache's leader does not.
func (a *sessionsAnswer) readDump(ctx context.Context, prober *ensemble.Prober, coordinators []admin.Coordinator, limit time.Duration) {
	order := slices.SortedStableFunc(slices.Values(coordinators), func(x, y admin.Coordinator) int { return dumpOrder(x) - dumpOrder(y) })
	for _, c := range order {
		limited, cancel := context.WithTimeout(ctx, limit)
		dump, err := prober.Dump(limited, c.Address)
		cancel()
		if err == nil {
			a.dump = &dump
			return
		}
		a.refused(err)
	}
}

func dumpOrder(c admin.Coordinator) int {
	switch {
	case c.Role == "":
		return 2
	case c.Leads():
		return 1
	}
	return 0
}

// applySessions processes one reading.
func (w *world) applySessions(a sessionsAnswer) {
	w.sessions.Error, w.sessions.Hidden = "", ""
	if a.err != nil {
		w.sessions.Error = a.err.Error()
		return
	}
	if a.hidden != nil {
		w.sessions.Hidden = "a ZooKeeper node " + a.hidden.Error()
		if a.partly != "" {
			w.sessions.Hidden += ". " + a.partly
		}
	}
	known := map[int64]*zkstate.Session{}
	for _, s := range w.sessions.List {
		known[int64(s.ID)] = &s
	}
	next := map[int64]*zkstate.Session{}
	session := func(id int64) *zkstate.Session {
		if s, ok := next[id]; ok {
			return s
		}
		s, ok := known[id]
		if !ok {
			s = &zkstate.Session{ID: zkstate.SessionID(id), Received: -1}
		}
		s.Connected = zkstate.ConnectedUnknown
		next[id] = s
		return s
	}
	if a.dump != nil {
		for id, timeout := range a.dump.Sessions {
			s := session(id)
			s.Timeout = cmp.Or(timeout, s.Timeout)
			s.Ephemerals = nil
		}
		for id, paths := range a.dump.Ephemerals {
			session(id).Ephemerals = sorted(paths)
		}
	}
	for id, paths := range a.owners {
		session(id).Ephemerals = sorted(paths)
	}
	a.connected(session)
	w.sessions.List = w.sessions.List[:0:0]
	for _, s := range next {
		if s.Connected == zkstate.ConnectedUnknown && len(a.silent) == 0 && a.dump != nil {
			s.Connected = zkstate.ConnectedNo
			if s.HeardAt.IsZero() {
				s.HeardAt = a.at // the last sign of life cannot be later
			}
		}
		w.sessions.List = append(w.sessions.List, *s)
	}
	w.sessions.At = a.at
}

// connected records the server of each client, and which clients gave a sign of life since the previous reading.
func (a *sessionsAnswer) connected(session func(id int64) *zkstate.Session) {
	for server, list := range a.connections {
		for _, c := range list {
			if c.Session == 0 {
				continue
			}
			s := session(c.Session)
			if s.Received != c.Received || s.Client != c.Client {
				s.HeardAt = a.at
			}
			s.Client, s.Server, s.Connected, s.Received = c.Client, server, zkstate.ConnectedYes, c.Received
			s.Timeout = cmp.Or(c.Timeout, s.Timeout)
		}
	}
}

func sorted(paths []string) []string {
	paths = slices.Clone(paths)
	slices.Sort(paths)
	return paths
}

// namedSessions returns the sessions with the names of their owners.
func (w *world) namedSessions() zkstate.Sessions {
	all := w.sessions
	all.List = slices.Clone(all.List)
	for i := range all.List {
		s := &all.List[i]
		s.Owner = w.ownerOf(s)
	}
	slices.SortFunc(all.List, func(a, b zkstate.Session) int {
		return cmp.Or(cmp.Compare(ownerRank(a.Owner), ownerRank(b.Owner)), cmp.Compare(a.Owner, b.Owner), cmp.Compare(uint64(a.ID), uint64(b.ID)))
	})
	return all
}

// ownerOf returns the name of a session's owner. Brokers are identified by their registration.
func (w *world) ownerOf(s *zkstate.Session) string {
	if s.ID != 0 && (int64(s.ID) == w.zookeeper.session || w.zookeeper.companion != nil && int64(s.ID) == w.zookeeper.companion.Load()) {
		return zkstate.Own
	}
	for id, b := range w.Brokers {
		if b.SessionID == int64(s.ID) && b.Registered {
			return admin.NodeName(id)
		}
	}
	for _, path := range s.Ephemerals {
		if id, ok := strings.CutPrefix(path, w.zookeeper.chroot+layout.BrokerIDs+"/"); ok {
			return "broker-" + id
		}
	}
	return ""
}

// ownerRank sorts brokers first, then kdrill, then unknown owners.
func ownerRank(owner string) int {
	switch owner {
	case "":
		return 2
	case zkstate.Own:
		return 1
	}
	return 0
}

// askSessions is the name of this query in observation.busy and due.
const askSessions = "sessions"

// The intervals for reading sessions. A walk is more expensive.
const (
	sessionsEvery = 900 * time.Millisecond
	walkEvery     = 5 * time.Second
)

// sessions starts to read the sessions if that is due.
func (o *observation) sessions(ctx context.Context, now time.Time) {
	every := sessionsEvery
	if o.world.sessions.Hidden != "" {
		every = walkEvery
	}
	if o.watcher == nil || o.busy[askSessions] || !o.isDue(askSessions, every, now) {
		return
	}
	coordinators, chroot := slices.Clone(o.world.quorum.coordinators), o.world.zookeeper.chroot
	var find walkFunc
	if o.world.zookeeper.online {
		find = walk(o.watcher.Session(), chroot)
	}
	o.start(ctx, askSessions, func(ctx context.Context, post func(func(*world))) {
		answer := readSessions(ctx, o.prober, coordinators, min(o.cfg.Deadline, 500*time.Millisecond), find)
		post(func(w *world) { w.applySessions(answer) })
	})
}
