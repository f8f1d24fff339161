package reassign

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// remainsOfMoves ends the message of a panic.
const remainsOfMoves = "Replicas may still be moving, with a throttle: " +
	"kdrill topic move --verify waits for them, and --cancel stops them."

// Run stores the plan of a request, moves the replicas in batches, and elects the first replicas after each. It plans first, unless the
// request comes from a preview. Without an error, a new reading has shown the result. An error says what still moves, and what remains.
//
// With [Request.AtOnce], Run returns when the controller has started all moves.
func (e Executor) Run(ctx context.Context, o Request, listener Listener) (done string, err error) {
	defer background.Changing(remainsOfMoves)()
	r, err := e.newRun(ctx, listener)
	if errors.Is(err, errPlanRuns) && o.Continue && !o.isRepeated {
		return e.Steer(ctx, steeringOf(o))
	}
	if err != nil {
		return "", err
	}
	defer r.close()
	if err := r.poll(ctx); err != nil {
		return "", err
	}
	r.isRetiring = len(o.retires) > 0
	if r.isContinuedBy(o) {
		return r.resume(ctx, steeringOf(o))
	}
	return r.begin(ctx, o)
}

// newRun takes the lock of the plan. The caller reads the cluster afterwards, so that it sees all that the last runner did.
func (e Executor) newRun(ctx context.Context, listener Listener) (*run, error) {
	plan, err := e.openPlanStore(ctx)
	if err != nil {
		return nil, err
	}
	if err := plan.claim(); err != nil {
		return nil, err
	}
	r := &run{Listener: listener, tracker: &tracker{Executor: e, plan: plan}}
	return r, nil
}

func (r *run) close() {
	r.show("")
	r.plan.release()
}

// resume takes over the stored plan with its running batch.
func (r *run) resume(ctx context.Context, steering Steering) (string, error) {
	if err := r.plan.requireUnfinished(); err != nil {
		return "", err
	}
	if err := r.Cluster.Allowed(); err != nil {
		return "", err
	}
	if err := r.plan.update(steering.apply); err != nil {
		return "", err
	}
	if err := r.takeOverBatch(steering.Resume); err != nil {
		return "", err
	}
	r.isThrottled = r.plan.Throttle > 0
	r.isResumed = true
	if err := r.repeat(ctx, r.step); err != nil {
		return "", r.explain(ctx, err)
	}
	return r.result(), nil
}

// begin stores a new plan, and carries it out.
func (r *run) begin(ctx context.Context, o Request) (string, error) {
	p := o.confirmed
	if p == nil {
		planned, s, err := r.previewNext(ctx, o)
		if err != nil {
			return "", err
		}
		r.warn(planned.Warnings())
		r.reading = &s
		p = planned
	} else if err := r.requireIdle(); err != nil {
		return "", err
	}
	if err := r.closeInterrupted(ctx); err != nil {
		return "", withSentences(err, "Nothing was moved: repeat the command to begin the new plan.")
	}
	if len(p.Moves) == 0 {
		return r.confirmNothingToDo(ctx, o)
	}
	if err := r.Cluster.Allowed(); err != nil {
		return "", err
	}
	previous := r.plan.storedPlan
	if err := r.store(o, p); err != nil {
		return "", fmt.Errorf("nothing was moved, because the plan could not be stored: %w", err)
	}
	step := r.step
	if o.AtOnce {
		step = r.sendAll
	}
	if err := r.repeat(ctx, step); err != nil {
		return "", r.abandon(ctx, err, previous)
	}
	return r.conclude(o, p)
}

// conclude returns the result of a new plan whose steps have succeeded.
func (r *run) conclude(o Request, p *Preview) (string, error) {
	done := "Replicas of " + human.Plural(len(p.Moves), "partition") + " are moving. " + sentAdvice
	if !o.AtOnce {
		done = r.result()
	}
	if foreign := p.Request.foreign; len(foreign) > 0 {
		return "", PartialRollback(sentences("the old placement is restored only in part.", done, describeForeign(foreign)))
	}
	return done, nil
}

const sentAdvice = "kdrill topic move --list shows the progress, --verify waits for the end. " +
	"Then kdrill elect makes the first replicas lead."

func (r *run) store(o Request, p *Preview) error {
	next := storedPlan{
		Title: o.Title(), Command: o.command(), Began: time.Now(), State: PlanRunning, Goal: o.goal(),
		Throttle: o.Throttle, DiskLimit: o.DiskLimit, MovesPerBroker: o.MovesPerBroker,
		Excused: p.excused, Retires: o.retires, Brokers: p.Brokers, Moves: p.Moves,
	}
	if err := r.plan.update(func(p *storedPlan) { *p = next }); err != nil {
		return err
	}
	r.adopt()
	r.addSample(time.Now())
	return nil
}

// closeInterrupted ends a plan whose last batch has ended without kdrill.
func (r *run) closeInterrupted(ctx context.Context) error {
	if !r.plan.mayHaveUncheckedBatch() {
		return nil
	}
	if !r.plan.State.IsOpen() {
		return r.requireNoLoss(ctx, r.Listener)
	}
	r.isThrottled = r.plan.Throttle > 0
	if err := r.tidyUp(ctx); err != nil {
		return err
	}
	if err := r.requireNoLoss(ctx, r.Listener); err != nil {
		return err
	}
	if len(r.inState(MoveDone, MoveDeleted)) < len(r.moves) || r.requireGoal(ctx, r.plan.Goal) != nil {
		return r.plan.setState(PlanCancelled)
	}
	return r.plan.setState(PlanDone)
}

// confirmNothingToDo checks a request without moves as the end of a plan is checked.
func (r *run) confirmNothingToDo(ctx context.Context, o Request) (string, error) {
	if g := o.goal(); len(g.Off) > 0 {
		if err := r.requireGoal(ctx, g); err != nil {
			return "", withSentences(err, "Nothing was moved.")
		}
	}
	switch {
	case len(o.Except) > 0:
		return "Nothing to do for the partitions that are not left out.", nil
	case o.Balance:
		return "Nothing to do: the brokers are as even as kdrill can make them.", nil
	}
	return "Nothing to do: all replicas are already on these brokers.", nil
}

// requireGoal returns an error unless a new reading meets a goal.
func (e Executor) requireGoal(ctx context.Context, g goal) error {
	s, err := e.Cluster.Snapshot(ctx, newestMetadata)
	if err != nil {
		return err
	}
	return e.requireGoalIn(ctx, s, g)
}

func (e Executor) requireGoalIn(ctx context.Context, s *admin.Snapshot, g goal) error {
	if unmet, gap := g.unmet(s); len(unmet) > 0 {
		return fmt.Errorf("%s: repeat the command to move it", gap)
	}
	return e.requireVisibleTopics(ctx, s, g)
}

// abandon explains the error of a new plan. If no move has begun, the previous plan returns, because its way back still holds.
func (r *run) abandon(ctx context.Context, err error, previous storedPlan) error {
	isUntouched := r.batches == 0 && len(r.own) == 0 && r.plan.State == PlanRunning
	if isUntouched && ctx.Err() == nil && r.unthrottle(ctx) == nil {
		if r.plan.update(func(p *storedPlan) { *p = previous }) == nil {
			return withSentences(err, "Nothing was moved.", r.describeThrottle())
		}
	}
	return r.explain(ctx, err)
}

// sendAll is the step of a plan whose moves all begin at once. It is repeated if a request fails.
func (r *run) sendAll(ctx context.Context) error {
	if err := r.refresh(ctx); err != nil {
		return err
	}
	if r.plan.State == PlanCancelled {
		return r.cancel(ctx)
	}
	if err := RequireIdle(r.others); err != nil {
		return finalError{err}
	}
	if waiting := r.inState(MoveWaiting); len(waiting) > 0 {
		if err := r.sendWaiting(ctx, waiting); err != nil {
			return err
		}
	}
	return r.plan.update(func(p *storedPlan) {
		if p.State == PlanRunning {
			p.State = PlanSent
		}
	})
}

func (r *run) sendWaiting(ctx context.Context, waiting []Reassignment) error {
	if err := r.setThrottle(ctx, r.inState(MoveCopying, MoveWaiting)); err != nil {
		return err
	}
	s, err := r.readForBatch(ctx)
	if err != nil {
		return err
	}
	admitted, hold := r.plan.admit(s, waiting, planner.Shared)
	if hold != "" {
		return r.doubt(errors.New(hold))
	}
	return r.sendBatch(ctx, admitted)
}
