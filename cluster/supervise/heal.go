package supervise

import (
	"errors"
	"net/http"
	"slices"
	"syscall"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

func (s *Supervisor) postHeal(w http.ResponseWriter, r *http.Request) error {
	a, err := readRequest(w, r)
	if err != nil {
		return err
	}
	err = s.ask(r.Context(), func() error {
		for _, name := range a.Nodes {
			if _, err := s.spec.Node(name); err != nil {
				return httpError{http.StatusNotFound, err}
			}
		}
		return s.heal(a)
	})
	return s.replyStatus(w, errors.Join(err, s.bring(r.Context(), a)))
}

func (s *Supervisor) heal(a cluster.Request) (err error) {
	if s.closing != nil {
		return cluster.ErrClosing
	}
	s.log.Info("request", "verb", "heal", "nodes", a.Nodes, "by", a.By)
	chosen := slices.DeleteFunc(s.local(), func(m *member) bool { return len(a.Nodes) > 0 && !slices.Contains(a.Nodes, m.Name) })
	if relay := s.relayNode(); relay != nil { // first, since it heals the links
		err = s.restore(relay)
	}
	err = errors.Join(err, s.repair(chosen, a.Later))
	for _, m := range chosen {
		err = errors.Join(err, s.revertFailed(m), s.restore(m))
	}
	s.advance()
	s.changed()
	return err
}

// applyFaults applies the faults of a node to its process.
func (s *Supervisor) applyFaults(m *member) (err error) {
	if m.Share > 0 && m.stopStarving == nil {
		if m.stopStarving, err = s.host.Starve(m.Process, m.Share); err != nil {
			m.Share = 0
		}
	}
	if m.Full {
		if wrong := s.host.Limit(m.Process, true); wrong != nil {
			m.Full = false
			err = errors.Join(err, wrong)
		}
	}
	if m.Role == cluster.Broker {
		err = errors.Join(err, s.writePauses())
	}
	return err
}

// reapplyFaults applies the faults of a node to its new process, and logs errors.
func (s *Supervisor) reapplyFaults(m *member) {
	if err := s.applyFaults(m); err != nil {
		s.log.Error("cannot apply a fault to the new process", "node", m.Name, "err", err)
	}
}

// repair undoes the faults of running nodes, and records an event for each. It leaves their links to the later nodes.
func (s *Supervisor) repair(members []*member, later []string) (err error) {
	defer s.recordUndone()
	for _, m := range members {
		m.endStarving()
		m.Share = 0
		err = errors.Join(err, s.resumeReplication(m), s.freeDisk(m))
	}

	remaining := slices.DeleteFunc(slices.Clone(s.links), func(l cluster.Link) bool {
		isLater := slices.Contains(later, l.From) || slices.Contains(later, l.To)
		return !isLater && slices.ContainsFunc(members, func(m *member) bool { return l.From == m.Name || l.To == m.Name })
	})
	if len(remaining) == len(s.links) {
		return err
	}
	return errors.Join(err, s.keepLinks(remaining))
}

func (s *Supervisor) freeDisk(m *member) error {
	if !m.Full {
		return nil
	}
	if err := s.host.Limit(m.Process, false); err != nil && !errors.Is(err, host.ErrGone) {
		return err
	}
	m.Full = false
	return nil
}

// keepLinks ends all other faults of links.
func (s *Supervisor) keepLinks(remaining []cluster.Link) error {
	if err := s.setLinks(remaining, nil); err != nil {
		return err
	}
	for _, m := range s.members {
		m.Hurt = m.Hurt && slices.ContainsFunc(remaining, func(l cluster.Link) bool { return l.From == m.Name || l.To == m.Name })
	}
	return nil
}

// endStarving lets a starved node run all the time again.
func (m *member) endStarving() {
	if m.stopStarving != nil {
		m.stopStarving()
		m.stopStarving = nil
	}
}

// restore resumes a paused node, and starts one that does not run.
func (s *Supervisor) restore(m *member) error {
	switch {
	case m.pending != "": // its process is about to end
		m.pending = cluster.Restart
	case m.State == cluster.Paused:
		if err := s.host.Signal(m.Process, syscall.SIGCONT); err != nil && !errors.Is(err, host.ErrGone) {
			return err
		}
		s.continued(m)
	case !m.State.Runs() && !s.hasFinished(m): // a finished client would end again at once
		m.Wanted, m.isHeld = true, false
		m.enter(cluster.Waiting)
	}
	return nil
}
