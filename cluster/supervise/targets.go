package supervise

import (
	"context"
	"errors"
	"fmt"
	"os/user"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/engine"
	"kdrill/cluster/host"
	"kdrill/internal/background"
)

// A targets file names nodes of an attached cluster that run on other hosts, in Docker or in Kubernetes. Their processes are no children of the
// supervisor: their host reports their state every second, and causes the faults. Before a fault, the process has to prove that it is the right
// node, and the host makes sure that it returns.

// visit follows the nodes on other hosts until ctx ends.
func (s *Supervisor) visit(ctx context.Context) {
	for _, m := range s.targets() {
		m.number, m.cancel = 1, func() {}
		m.enter(cluster.Unseen)
		at := m.Managed()
		background.Go(func() {
			for report := range at.Watch(ctx) {
				s.post(func() { s.updated(m, report) })
			}
		})
	}
}

// firstLook limits how long a status waits for the first report of each host.
const firstLook = 6 * time.Second

// lookedAt waits until the state of each node on another host is known, or its host is known to be unreachable.
func (s *Supervisor) lookedAt(ctx context.Context) {
	ctx, stop := context.WithTimeout(ctx, firstLook)
	defer stop()
	for ctx.Err() == nil {
		status, _ := s.view.get()
		if !slices.ContainsFunc(status.Nodes, cluster.NodeStatus.Unsure) {
			return
		}
		host.Wait(ctx, 20*time.Millisecond)
	}
}

// updated applies the report of a host. During a fault it ignores reports, since they may be older than the fault.
func (s *Supervisor) updated(m *member, r host.Report) {
	if m.busy {
		return
	}
	m.removed = errors.Is(r.Err, host.ErrNoContainer)
	if r.Err != nil {
		if m.State != cluster.Unseen || m.Reason != r.Err.Error() {
			m.Reason = r.Err.Error()
			m.enter(cluster.Unseen)
			s.log.Warn("node unreachable", "node", m.Name, "err", r.Err)
			s.changed()
		}
		return
	}
	now := r.Process
	m.vital, m.returns = r.Vital, r.Returns
	known := m.Starts > 0 || m.Exit != nil // it was seen before
	if now != m.Process && !m.Process.IsZero() {
		m.due = s.over(m, r.Exit) == cluster.Restart
	}
	if now != m.Process && !now.IsZero() {
		s.found(m, r, known)
	}
	state := m.stateOf(r)
	switch {
	case m.State == state:
		s.view.refresh(s.status())
		return
	case m.State == cluster.Unseen && state == cluster.Starting: // the previous supervisor had not seen it serve
		s.probe(m)
	}
	switch {
	case state == cluster.Paused && m.State.Runs():
		s.halted(m)
	case m.State == cluster.Paused && state == cluster.Serving:
		s.continued(m)
	default:
		m.enter(state)
	}
	if m.State != cluster.Unseen && m.Reason != "" && m.State.Runs() {
		m.Reason = ""
	}
	s.changed()
}

// found takes over a process that something else started.
func (s *Supervisor) found(m *member, r host.Report, known bool) {
	m.Process, m.Started, m.Served, m.Exit, m.pending = r.Process, time.Now().Add(-r.Age), false, nil, ""
	m.Starts++
	m.number++
	if known {
		s.record(admin.Event{Subject: m.Name, Detail: admin.Noted{Kind: admin.KindStarted, New: fmt.Sprint(r.Process.PID)}})
	}
	m.enter(cluster.Starting)
	s.probe(m)
	s.changed()
}

// startsWithin limits the time between the end of a process and the start of the next one in a restart. During this time, the node does not
// count as failed, although a JVM exits with status 143 after SIGTERM.
const startsWithin = 10 * time.Second

// stateOf returns the state of a node from the report of its host.
func (m *member) stateOf(r host.Report) cluster.State {
	switch {
	case !m.Process.IsZero() && m.vital.Halted:
		return cluster.Paused
	case !m.Process.IsZero() && (r.Ending || m.pending == cluster.Stop || m.pending == cluster.Restart):
		return cluster.Stopping
	case !m.Process.IsZero() && m.Served:
		return cluster.Serving
	case !m.Process.IsZero():
		return cluster.Starting
	case r.Returning, m.due && time.Since(m.Ended) < startsWithin:
		return cluster.BackOff
	case r.Failed || m.State == cluster.Exited:
		return cluster.Exited
	}
	return cluster.Stopped
}

// reach carries out an order on a node of another host. The goroutine that owns the nodes does not wait for the host.
func (s *Supervisor) reach(ctx context.Context, m *member, o cluster.Order) error {
	verb := o.Verb
	if verb.Harms() && !o.Sure {
		release, err := s.permitted(ctx, o)
		if err != nil {
			return fmt.Errorf("%s %s: %w", verb, m.Name, err)
		}
		defer release()
	}
	var was host.Process
	var attached *cluster.Attached
	err := s.ask(ctx, func() error {
		attached = s.spec.Attached
		why := attached.Forbids(verb)
		switch {
		case s.closing != nil:
			return cluster.ErrClosing
		case m.State == cluster.Unseen:
			return fmt.Errorf("the state of %s is unknown: %s", m.Name, m.Reason)
		case m.busy:
			return fmt.Errorf("another order for %s is in progress: try again", m.Name)
		case why != "":
			return errors.New(why)
		}
		was = m.Process
		return verb.Possible(m.Name, m.State)
	})
	if err != nil {
		return err
	}
	proof := host.Proof{ID: m.ID, Cluster: attached.ID}
	if m.Role == cluster.Coordinator {
		proof.Cluster = ""
	}
	prepared, err := m.Managed().Prepare(context.WithoutCancel(ctx), string(verb), was, proof, attached.ReviveAfter)
	if err != nil {
		return fmt.Errorf("%s %s: %w", verb, m.Name, err)
	}
	line := m.Managed().Line(string(verb))
	fault := admin.Event{Subject: m.Name, By: o.By + ", " + userName(), Detail: admin.Faulted{
		Verb: string(verb), Text: line, AllNodes: o.AllNodes, Role: o.Role, Turn: o.Turn,
	}}
	recorded := false
	err = s.ask(ctx, func() error {
		m.busy = true
		if recorded = verb.Harms() && m.State.Runs(); recorded { // before anything follows from it
			s.record(fault)
		}
		return nil
	})
	if err != nil {
		return errors.Join(err, prepared.Close())
	}
	report, err := prepared.Do()
	return s.ask(context.WithoutCancel(ctx), func() error {
		m.busy = false
		s.log.Info("request", "verb", string(verb), "node", m.Name, "by", o.By, "line", line, "err", err)
		if err != nil {
			if recorded && !errors.Is(err, host.ErrUnanswered) {
				s.record(admin.Event{Subject: m.Name, Detail: admin.Recovered{Took: "0 s", Text: "not done: " + err.Error()}})
			}
			return fmt.Errorf("%s %s: %w", verb, m.Name, err)
		}
		m.pending = verb
		s.updated(m, report)
		return nil
	})
}

// userName returns the name of the current user.
func userName() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return "unknown user"
}

// bring undoes the faults of nodes on other hosts, of all if none is named.
func (s *Supervisor) bring(ctx context.Context, a cluster.Request) error {
	undo := map[*member]cluster.Verb{}
	err := s.ask(ctx, func() error {
		for _, m := range s.targets() {
			switch named := len(a.Nodes) == 0 || slices.Contains(a.Nodes, m.Name); {
			case !named || m.State == cluster.Unseen:
			case m.State == cluster.Paused:
				undo[m] = cluster.Resume
			case !m.State.Runs():
				undo[m] = cluster.Start
			}
		}
		return nil
	})
	results := make(chan error)
	for m, verb := range undo {
		background.Go(func() { results <- s.bringBack(ctx, m, verb, a.By) })
	}
	for range undo {
		err = errors.Join(err, <-results)
	}
	return err
}

// bringBack undoes a fault of a node. It is no error if its host has just done so.
func (s *Supervisor) bringBack(ctx context.Context, m *member, undo cluster.Verb, by string) error {
	err := s.reach(ctx, m, cluster.Order{Verb: undo, Nodes: []string{m.Name}, By: by, Sure: true})
	if err == nil || errors.Is(err, host.ErrChanged) {
		return nil
	}
	restored := false
	if s.ask(ctx, func() error { restored = m.State.Runs() && m.State != cluster.Paused; return nil }) == nil && restored {
		return nil
	}
	return err
}

// answers returns nil if a node serves its clients. For a node behind TLS, it only checks that the port is open.
func (s *Supervisor) answers(ctx context.Context, n cluster.Node, attached *cluster.Attached) error {
	switch {
	case !n.IsRemote():
		return s.serves(ctx, n)
	case n.Address() == "":
		return nil
	case n.Role == cluster.Coordinator || attached.Properties == "":
		return engine.Answers(ctx, attached.Over(), n)
	}
	return engine.Listens(ctx, attached.Over(), n.Address())
}
