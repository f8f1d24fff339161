package supervise

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/host"
)

// do carries out an order on a node of this host.
func (s *Supervisor) do(m *member, o cluster.Order) error {
	if s.closing != nil {
		return cluster.ErrClosing
	}
	if o.Verb == cluster.KeepChange || o.Verb == cluster.StopRoll {
		return s.endRoll(m, o.Verb)
	}
	defer s.recordUndone()
	if o.Verb == cluster.Undo {
		return s.undo(m, o)
	}
	if err := s.prepare(m, o); err != nil {
		return err
	}
	s.log.Info("request", "verb", string(o.Verb), "node", m.Name, "extent", o.Extent.String(), "by", o.By)
	fault := admin.Event{At: time.Now(), Subject: m.Name, Scope: o.Scope(), By: o.By, Detail: admin.Faulted{
		Verb: string(o.Verb), Text: s.commandLine(o), Extent: o.Extent.String(), AllNodes: o.AllNodes, Role: o.Role, Turn: o.Turn,
	}}
	switch {
	case !o.Verb.Signals():
		if err := s.injectFault(m, o.Verb, o.Extent); err != nil {
			return fmt.Errorf("%s %s: %w", o.Verb, m.Name, err)
		}
		s.changed() // publish the fault before its effects are observed
		s.record(fault)
		return nil
	case o.Retires:
	case o.Verb.Harms() && m.State.Runs() && m.Role.Member(), o.Verb.Silences() && s.consumes(m):
		s.record(fault)
	}
	if err := s.carryOut(m, o.Verb, o.Extent); err != nil {
		return fmt.Errorf("%s %s: %w", o.Verb, m.Name, err)
	}
	if o.Verb == cluster.Stop && m.Role == cluster.Measuring {
		s.noteStoppedWriter(m)
	}
	s.changed()
	return nil
}

// hasExpired reports whether a node is a client that has reached its time limit.
func (s *Supervisor) hasExpired(m *member) bool {
	return cluster.HasExpired(s.spec.Settings[m.Name], time.Now())
}

// hasFinished reports whether a node is a client that has nothing more to do, because of its time limit or its count.
func (s *Supervisor) hasFinished(m *member) bool {
	return s.hasExpired(m) || s.spec.Completion(s.dir, m.Name) != ""
}

// noteStoppedWriter remembers the topics of a client, so that their silence is no finding.
func (s *Supervisor) noteStoppedWriter(m *member) {
	const kept = 48 * time.Hour
	now := time.Now()
	stopped := map[string]time.Time{} // published statuses share the old map
	for topic, at := range s.stoppedWriters {
		if now.Sub(at) < kept {
			stopped[topic] = at
		}
	}

	settings := s.spec.Settings[m.Name]
	for topic := range strings.FieldsFuncSeq(settings["produce"]+","+settings["to"], func(r rune) bool { return r == ',' }) {
		stopped[topic] = now
	}
	s.stoppedWriters = stopped
}

// prepare checks an order, and changes the node's files for it.
func (s *Supervisor) prepare(m *member, o cluster.Order) error {
	status := s.status()
	node, _ := status.Node(m.Name)
	if err := status.Possible(o.Verb, node); err != nil {
		return err
	}
	if err := o.Extent.Check(o.Verb); err != nil {
		return fmt.Errorf("%s %s: %w", o.Verb, m.Name, err)
	}
	switch {
	case o.EmptyDisk:
		return s.emptyDisk(m)
	case o.Changes():
		return s.change(m, o)
	}
	return nil
}

// consumes reports whether a node is a member of a consumer group.
func (s *Supervisor) consumes(m *member) bool {
	group, _ := s.spec.Consumer(m.Name)
	return group != ""
}

func (s *Supervisor) carryOut(m *member, verb cluster.Verb, e cluster.Extent) error {
	switch verb {
	case cluster.Kill:
		at := time.Now()
		if err := s.host.Signal(m.Process, syscall.SIGKILL); err != nil {
			return err
		}
		m.pending = cluster.Kill
		m.killedAt = at
	case cluster.Pause, cluster.Hang:
		m.endStarving()
		m.Share = 0
		if err := s.host.Signal(m.Process, syscall.SIGSTOP); err != nil {
			return err
		}
		s.halted(m)
	case cluster.Resume:
		if len(e.Partitions) > 0 {
			return s.resumePartitions(m, e.Partitions)
		}
		if err := s.resumeReplication(m); err != nil || m.State != cluster.Paused {
			return err
		}
		if err := s.host.Signal(m.Process, syscall.SIGCONT); err != nil {
			return err
		}
		s.continued(m)
	case cluster.Start, cluster.Restart, cluster.Stop:
		switch {
		case m.State.Runs():
			return s.terminate(m, verb)
		case verb == cluster.Stop:
			m.Wanted = false
			m.enter(cluster.Stopped)
		default:
			s.start(m)
		}
	}
	return nil
}

// terminate sends SIGTERM to a node for an order. The order determines whether the node starts again. It also applies to a node that has just exited on
// its own, before the supervisor handles that.
func (s *Supervisor) terminate(m *member, order cluster.Verb) error {
	paused := m.State == cluster.Paused
	if err := s.host.Signal(m.Process, syscall.SIGTERM); err != nil && !errors.Is(err, host.ErrGone) {
		return err
	}
	if paused { // a halted process handles SIGTERM only after it resumes
		if err := s.host.Signal(m.Process, syscall.SIGCONT); err != nil && !errors.Is(err, host.ErrGone) {
			return err
		}
	}
	m.pending = order
	m.enter(cluster.Stopping)
	s.killAfterGrace(m)
	return nil
}

// discard kills a node whose files will be deleted.
func (s *Supervisor) discard(m *member, order cluster.Verb) error {
	m.pending = order
	m.enter(cluster.Stopping)
	return s.host.Signal(m.Process, syscall.SIGKILL)
}

// killAfterGrace kills a stopping node if it takes too long.
func (s *Supervisor) killAfterGrace(m *member) {
	p, grace := m.Process, s.spec.GraceOf(m.Name)
	time.AfterFunc(grace, func() {
		s.post(func() {
			if m.Process != p || m.State != cluster.Stopping {
				return
			}
			s.log.Warn("node does not stop, killed", "node", m.Name, "pid", p.PID, "after", grace)
			if err := s.host.Signal(p, syscall.SIGKILL); err != nil {
				s.log.Error("cannot kill the node", "node", m.Name, "err", err)
			}
		})
	})
}

func (s *Supervisor) commandLine(o cluster.Order) string {
	line := o.Line()
	if s.name != cluster.DefaultName {
		line = line.Add("--cluster " + s.name)
	}
	return line.String()
}

// up starts every node that does not run: ZooKeeper nodes and controllers at once, brokers as soon as there is a quorum, and in
// the order that keeps their records.
func (s *Supervisor) up() error {
	if s.closing != nil {
		return cluster.ErrClosing
	}
	s.holdBrokers()
	for _, m := range s.members {
		switch {
		case m.State.Runs():
		case s.hasFinished(m):
			m.Wanted = false
			m.Exit = &host.Exit{Known: true}
			m.enter(cluster.Exited)
		default:
			m.Wanted, m.Reason = true, ""
			m.enter(cluster.Waiting)
		}
	}
	s.advance()
	s.changed()
	return nil
}

// closing is the state of a cluster on its way down.
type closing struct {
	waiting  []chan<- error
	stopping cluster.Role // the role that is being stopped
}

// goDown stops all nodes, one role after the other. It sends nil to result when all have ended, or an error if some cannot be stopped.
func (s *Supervisor) goDown(result chan<- error) {
	if s.closing != nil {
		s.closing.waiting = append(s.closing.waiting, result)
		return
	}
	s.log.Info("cluster stopping")
	if err := s.repair(s.members, nil); err != nil { // nodes with faults take longer to stop
		s.log.Warn("cannot heal all faults", "err", err)
	}
	if s.spec.Attached == nil { // an attached cluster keeps running, with its faults
		s.record(admin.Event{Subject: "cluster", Detail: admin.Noted{Kind: admin.KindDown}})
	} else if err := s.keepRecording(false); err != nil {
		s.log.Error("the next supervisor will keep recording", "err", err)
	}
	s.closing = &closing{waiting: []chan<- error{result}}
	for _, m := range s.members {
		if !m.State.Runs() && m.State != cluster.Exited {
			m.Wanted = false
			m.enter(cluster.Stopped)
		}
	}
	s.stopRole(s.spec.StopOrder()[0])
	s.stopNextRole()
	s.changed()
}

// stopNextRole stops the next role once all nodes of the last one have ended. After the last role, the cluster is down.
func (s *Supervisor) stopNextRole() {
	order := s.spec.StopOrder()
	for len(s.running(s.closing.stopping)) == 0 {
		next := slices.Index(order, s.closing.stopping) + 1
		if next == len(order) {
			s.down = true
			s.reportDown(nil)
			return
		}
		s.stopRole(order[next])
	}
}

func (s *Supervisor) reportDown(err error) {
	for _, result := range s.closing.waiting {
		result <- err
	}
	if err != nil {
		s.closing, s.purging = nil, false
	}
}

func (s *Supervisor) running(role cluster.Role) (running []*member) {
	for _, m := range s.local() {
		if m.Role == role && m.State.Runs() {
			running = append(running, m)
		}
	}
	return running
}

func (s *Supervisor) stopRole(role cluster.Role) {
	s.closing.stopping = role
	var grace time.Duration
	for _, m := range s.running(role) {
		grace = max(grace, s.spec.GraceOf(m.Name))
		if m.State == cluster.Stopping {
			continue
		}
		end := s.terminate
		if s.purging && m.Role.Member() {
			end = s.discard
		}
		if err := end(m, cluster.Stop); err != nil && !errors.Is(err, host.ErrGone) {
			s.log.Error("cannot stop the node", "node", m.Name, "err", err)
		}
	}
	closing := s.closing
	time.AfterFunc(grace+host.HardDeadline, func() {
		s.post(func() {
			if left := s.running(role); s.closing == closing && closing.stopping == role && len(left) > 0 {
				var names []string
				for _, m := range left {
					names = append(names, fmt.Sprintf("%s (pid %d)", m.Name, m.Process.PID))
				}
				s.reportDown(host.LeftBehind(names))
				s.changed()
			}
		})
	})
}
