package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// Verification waits for the end of all moves.
type Verification struct {
	Throttle     int64 // a new rate for the moves; 0 keeps it
	AllThrottles bool  // see [ThrottleRemoval.All]
}

// errPlanUnfinished ends the run of a verification before moves that have not begun.
var errPlanUnfinished = errors.New("the plan is unfinished")

// Verify waits for all moves that have begun, and removes their throttle. It starts none. Without an error, no replica moves, and a new
// reading has shown the result of the stored plan, unless that had ended before.
func (e Executor) Verify(ctx context.Context, o Verification, listener Listener) (string, error) {
	defer background.Changing(remainsOfMoves)()
	t, err := e.track(ctx)
	if err != nil {
		return "", err
	}
	if err := t.changeThrottle(ctx, o.Throttle, listener); err != nil {
		return "", err
	}
	wasUnfinished := t.plan.State.IsOpen() || t.plan.State == PlanSent && !t.plan.IsVerified
	removal := t.removalAfter(o)
	finished, err := t.awaitEnd(ctx, listener)
	if err != nil {
		return "", err
	}
	removed, err := e.RemoveThrottles(ctx, removal)
	if err != nil {
		return "", withSentences(err, "No replica is moving.")
	}
	listener.warn(sentences(removed.String(), e.describeDirRates(ctx, removed)))
	if t.plan.State == PlanCancelled {
		if err := t.requireNoLoss(ctx, listener); err != nil {
			return "", withSentences(err, "The plan is cancelled, and no replica is moving.")
		}
	}
	switch {
	case t.plan.State == PlanPaused:
		return "", t.unfinishedError(PlanPaused)
	case t.plan.State == PlanRunning:
		return "", t.unfinishedError(PlanInterrupted)
	case t.plan.isCancelledByOthers():
		const text = "%w by another tool after %s, and no replica is moving: %s"
		return "", fmt.Errorf(text, ErrPlanCancelled, t.progress().Count(), afterForeignCancellation)
	case t.plan.State == PlanCancelled && wasUnfinished:
		return "", fmt.Errorf("%w after %s, and no replica is moving", ErrPlanCancelled, t.progress().Count())
	case t.plan.State == PlanSent && wasUnfinished:
		if err := t.verifySent(ctx, listener); err != nil {
			return "", withSentences(err, "No replica is moving: kdrill topic move --continue finishes the plan, and --cancel forgets it.")
		}
	}
	if err := t.requireNoNewPause(); err != nil {
		return "", err
	}
	return sentences(finished, "Done: every move that was started has ended."), nil
}

// PreviewVerification returns the throttles that [Executor.Verify] would remove.
func (e Executor) PreviewVerification(ctx context.Context, o Verification) (RemovedThrottles, error) {
	t, err := e.track(ctx)
	if err != nil {
		return RemovedThrottles{}, err
	}
	removal := t.removalAfter(o)
	removal.DryRun = true
	return e.RemoveThrottles(ctx, removal)
}

// removalAfter selects the throttles of the moves that run now. The note has those of the stored plan.
func (t *tracker) removalAfter(o Verification) ThrottleRemoval {
	removal := ThrottleRemoval{All: o.AllThrottles, topics: map[string]bool{}}
	for _, move := range t.others {
		removal.topics[move.Topic] = true
	}
	return removal
}

func (t *tracker) unfinishedError(state PlanState) error {
	const text = "the plan is %s after %s, and no replica is moving: kdrill topic move --continue continues it, and --cancel cancels it"
	return fmt.Errorf(text, state, t.progress().Count())
}

// requireNoNewPause returns an error if another command has paused the plan since the last poll. That poll can be many seconds old,
// because the removal of a throttle waits for dead brokers.
func (t *tracker) requireNoNewPause() error {
	if err := t.plan.reload(); err != nil {
		return err
	}
	if t.plan.State == PlanPaused && t.plan.Began.Equal(t.began) {
		return t.unfinishedError(PlanPaused)
	}
	return nil
}

// changeThrottle limits the unfinished plan and all current moves to another rate.
func (t *tracker) changeThrottle(ctx context.Context, rate int64, listener Listener) error {
	isOfPlan := t.plan.State.IsOpen() || t.plan.State == PlanSent && len(t.own) > 0
	if rate == 0 || !isOfPlan && len(t.own)+len(t.others) == 0 {
		return nil
	}
	if err := t.Cluster.Allowed(); err != nil {
		return fmt.Errorf("--throttle has to change the brokers' configs: %w", err)
	}
	moves := t.copies()
	for _, o := range t.others {
		moves = append(moves, o.reassignment())
	}
	if isOfPlan {
		done, err := t.Steer(ctx, Steering{Throttle: rate})
		listener.warn(done)
		if err != nil || len(t.others) == 0 {
			return err
		}
	}
	plan, err := t.throttle(ctx, moves, rate)
	listener.warn(plan.warning)
	return err
}

// awaitEnd returns when nothing moves, and no other command runs the plan. It returns the result of an interrupted plan whose last batch
// has ended.
func (t *tracker) awaitEnd(ctx context.Context, listener Listener) (finished string, err error) {
	defer listener.show("")
	isBatchClosed := false
	for {
		isInterrupted := false
		err := t.watch(ctx, func(p Progress) bool {
			isInterrupted = t.plan.State == PlanRunning && !p.HasRunner && !isBatchClosed
			hasRunner := t.plan.State == PlanRunning && p.HasRunner
			listener.showProgress(p)
			return !isInterrupted && (len(t.own)+len(t.others) > 0 || hasRunner)
		})
		if ctx.Err() != nil {
			err = errors.New("interrupted")
		}
		if err != nil {
			const next = "The brokers continue their moves, with any throttle: kdrill topic move --list shows the progress, " +
				"--verify waits for the end and removes the throttle, --cancel cancels the moves."
			return "", withSentences(err, next)
		}
		if !isInterrupted {
			return finished, nil
		}
		finished, err = t.takeOver(ctx, listener)
		isBatchClosed = errors.Is(err, errPlanUnfinished)
		if err != nil && !isBatchClosed && !errors.Is(err, errPlanRuns) {
			return "", err
		}
	}
}

// takeOver follows the running batch of an interrupted plan to its end.
func (e Executor) takeOver(ctx context.Context, listener Listener) (string, error) {
	if err := e.Cluster.Allowed(); err != nil {
		return "", fmt.Errorf("the plan is interrupted, and --verify has to end its last batch (--status only shows it): %w", err)
	}
	r, err := e.newRun(ctx, listener)
	if err != nil {
		return "", err
	}
	defer r.close()
	if err := outlastElection(ctx, r.poll); err != nil || r.plan.State != PlanRunning {
		return "", err
	}
	r.isVerifying = true
	return r.resume(ctx, Steering{})
}

// verifySent checks the result of moves that all began at once. It starts nothing, because such a plan may be weeks old. For the same
// reason, it accepts that another tool has moved a partition further.
func (t *tracker) verifySent(ctx context.Context, listener Listener) error {
	for deadline := time.Now().Add(settleTimeout); ; {
		s, err := t.readForPlan(ctx)
		if err != nil {
			return err
		}
		missing := t.plan.findMissing(s)
		if missing == "" {
			if err := cmp.Or(t.requireNoLoss(ctx, listener), t.requireVisibleTopics(ctx, s.Snapshot, t.plan.Goal)); err != nil {
				return err
			}
			// After a failure, the next call checks again.
			_ = t.plan.update(func(p *storedPlan) { p.IsVerified = p.State == PlanSent && p.Began.Equal(t.began) })
			return nil
		}
		if time.Now().After(deadline) || sleep.For(ctx, time.Second) != nil {
			return errors.New(missing)
		}
	}
}

// findMissing describes a partition that is on its old replicas or differs from the goal, or returns "".
func (p *storedPlan) findMissing(s State) string {
	for _, r := range p.Moves {
		t, _ := s.Topic(r.Topic)
		now, exists := s.Partition(r.TopicPartition)
		if !exists || !r.isOfTopic(t.ID) {
			continue
		}
		if sameBrokers(now.Replicas, r.From) && !slices.Equal(now.Replicas, r.To) || s.isInOtherDir(r) {
			return r.String() + " is still in its old place"
		}
	}
	_, gap := p.Goal.unmet(s.Snapshot)
	return gap
}
