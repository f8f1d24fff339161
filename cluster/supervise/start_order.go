package supervise

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
)

// holdBrokers keeps the brokers that do not run from starting, until their turn in a [fault.Starts] has come.
func (s *Supervisor) holdBrokers() {
	status := s.status()
	hasRun := len(s.timeline.earlierChanges) > 0 || slices.ContainsFunc(s.members, (*member).hasEnded)
	if !s.tracking.expected || !hasRun || !fault.MayNeedOrder(&status, nil) {
		return
	}

	var held, returning []string
	for i := range status.Nodes {
		n := &status.Nodes[i]
		m := s.member(n.Name)
		if m.IsRemote() || m.State.Runs() {
			continue
		}
		returning = append(returning, m.Name)
		if last, isKnown := s.timeline.earlierChanges[m.Name]; isKnown && m.Starts == 0 { // the notes end with the cluster
			n.Since, n.Exit = last.At, last.New
		}
		if m.Role == cluster.Broker {
			m.isHeld, m.downSince = true, n.Since
			held = append(held, m.Name)
		}
	}

	wentDown := s.timeline.downAt
	background.Go(func() {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		background.Go(func() {
			select {
			case <-s.ended:
				cancel()
			case <-ctx.Done():
			}
		})
		s.startInOrder(ctx, planUp(ctx, status, wentDown, returning), held)
	})
}

func (m *member) hasEnded() bool { return m.Exit != nil }

// planUp returns the order of starts. wentDown is when the stop of the whole cluster began, or zero. The brokers then leave their ISRs one
// by one, which makes none of them stale, so the partitions are taken from the time before.
func planUp(ctx context.Context, status cluster.Status, wentDown time.Time, nodes []string) fault.Starts {
	if wentDown.IsZero() {
		return fault.PlanStarts(ctx, status, nodes...)
	}
	s := recording.LastKnown(status.Directory, wentDown)
	return fault.OrderStarts(&status, fault.WithKnownPast(&status, s.Without(fault.Missing(&status)...)), nodes)
}

// startInOrder releases the brokers turn by turn. It stops before a turn that loses records, because only the user can accept that.
func (s *Supervisor) startInOrder(ctx context.Context, order fault.Starts, held []string) {
	report := func(step fault.Step) { s.log.Info("order of starts", "step", step.Text) }
	err := order.Follow(ctx, ownStatus{s}, held, report, func(names []string) error {
		for _, turn := range order.Turns {
			if turn.IsLossy && slices.Contains(names, admin.NodeName(turn.Brokers[0])) {
				return fault.StartsError{Harm: order.Harm() + " To accept the loss: kdrill heal --yes"}
			}
		}
		return s.ask(ctx, func() error { s.release(names, ""); return nil })
	})
	if err != nil {
		s.post(func() { s.release(held, err.Error()) })
	}
}

// release starts the brokers that are still held. With a reason, they stay stopped instead.
func (s *Supervisor) release(names []string, reason string) {
	for _, m := range s.members {
		if !m.isHeld || !slices.Contains(names, m.Name) {
			continue
		}
		m.isHeld = false
		if reason != "" && m.State == cluster.Waiting {
			m.Wanted, m.Reason = false, reason
			m.State, m.Since = cluster.Stopped, m.downSince // the next order depends on that time, too
		}
	}
	s.advance()
	s.changed()
}

// ownStatus is a supervisor as [fault.Statuses].
type ownStatus struct{ s *Supervisor }

func (o ownStatus) Status(context.Context) (cluster.Status, error) { return o.s.Status(), nil }
