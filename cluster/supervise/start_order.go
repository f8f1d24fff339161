package supervise

import (
	"context"
	"errors"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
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
			n.Since, n.Exit = last.At, last.Exited().How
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
		s.startInOrder(ctx, planUp(ctx, status, wentDown), returning, held)
	})
}

func (m *member) hasEnded() bool { return m.Exit != nil }

// planUp returns the order of starts for any choice of nodes. wentDown is when the stop of the whole cluster began, or zero. The brokers
// then leave their ISRs one by one, which makes none of them stale, so the partitions are taken from the time before.
func planUp(ctx context.Context, status cluster.Status, wentDown time.Time) func(nodes []string) fault.Starts {
	if wentDown.IsZero() {
		return func(nodes []string) fault.Starts { return fault.PlanStarts(ctx, status, nodes...) }
	}
	s := fault.WithKnownPast(&status, fault.LastKnown(&status, wentDown))
	return func(nodes []string) fault.Starts { return fault.OrderStarts(&status, s, nodes) }
}

// harmfulIn returns the held brokers whose start loses records in any order.
func harmfulIn(order fault.Starts, held []string) (names []string) {
	for _, erasure := range order.Erasures {
		names = append(names, admin.NodeName(erasure.Broker))
	}
	for _, loss := range order.Losses {
		switch stale := admin.NodeName(loss.Stale); {
		case !loss.IsEmptied:
		case slices.Contains(held, stale):
			names = append(names, stale)
		default: // it runs already, and leads once the others have returned
			return held
		}
	}
	return slices.DeleteFunc(slices.Clone(held), func(name string) bool { return !slices.Contains(names, name) })
}

const acceptLoss = " To accept the loss: kdrill heal --yes"

// startInOrder releases the brokers turn by turn. Those that would lose records stay stopped, because only the user can accept that.
func (s *Supervisor) startInOrder(ctx context.Context, plan func([]string) fault.Starts, returning, held []string) {
	order := plan(returning)
	for harmful := harmfulIn(order, held); len(harmful) > 0; harmful = harmfulIn(order, held) {
		stopped, reason := harmful, order.Harm()+acceptLoss
		s.post(func() { s.release(stopped, reason) })

		isHarmful := func(name string) bool { return slices.Contains(stopped, name) }
		returning, held = slices.DeleteFunc(returning, isHarmful), slices.DeleteFunc(slices.Clone(held), isHarmful)
		if len(held) == 0 {
			return
		}
		order = plan(returning)
	}

	s.followOrder(ctx, order, held)
}

// followOrder stops before a turn that loses records. If the running brokers show a loss that the order lacked, it plans the rest again.
func (s *Supervisor) followOrder(ctx context.Context, order fault.Starts, held []string) {
	report := func(step fault.Step) { s.log.Info("order of starts", "step", step.Text) }
	left := slices.Clone(held)
	err := order.Follow(ctx, ownStatus{s}, held, report, func(names []string) error {
		for _, turn := range order.Turns {
			if turn.IsLossy && slices.Contains(names, admin.NodeName(turn.Brokers[0])) {
				return fault.StartsError{Harm: order.Harm() + acceptLoss}
			}
		}
		left = slices.DeleteFunc(left, func(name string) bool { return slices.Contains(names, name) })
		return s.ask(ctx, func() error { s.release(names, ""); return nil })
	})

	refusal, _ := errors.AsType[fault.StartsError](err)
	switch {
	case refusal.IsUnplanned && len(left) < len(held):
		s.startInOrder(ctx, planUp(ctx, s.Status(), time.Time{}), slices.Clone(left), left)
	case err != nil:
		s.post(func() { s.release(left, err.Error()) })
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
