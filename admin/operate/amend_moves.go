package operate

import (
	"context"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/reassign"
	"kdrill/internal/shell"
)

// Amend steers the unfinished plan of a cluster or cancels a retirement, whichever process runs it.
type Amend struct{ Amendment reassign.Amendment }

// Line implements Operation.
func (o Amend) Line() shell.Line { return o.Amendment.Command() }

func (Amend) interest() interests.Interest { return interests.Interest{LogDirs: true} }

// Plan returns the plan for a snapshot.
func (o Amend) Plan(s *admin.Snapshot) (Plan, error) {
	if steering, ok := o.Amendment.(reassign.Steering); ok {
		return Plan{Changes: ChangesOf(steering.Steps())}, nil
	}
	plan := planNoting("Unfinished moves are cancelled where that does no harm. Replicas that have moved stay on their new brokers.")
	if s == nil {
		return plan, nil
	}
	steps, err := o.Amendment.(reassign.RetirementCancellation).Steps(s)
	plan.Changes = ChangesOf(steps)
	return plan, err
}

// prepare implements Operation.
func (o Amend) prepare(ctx context.Context, env Env) (Plan, error) {
	if _, ok := o.Amendment.(reassign.Steering); !ok {
		return planFromSnapshot(ctx, env.Client, o, o.interest())
	}
	began, err := Executor(env.Client).UnfinishedSince(ctx)
	plan, _ := o.Plan(nil)
	plan.basis.ids = []string{began.String()}
	return plan, err
}

// apply implements Operation.
func (o Amend) apply(ctx context.Context, env Env) (Result, error) {
	if steering, ok := o.Amendment.(reassign.Steering); ok {
		return resultOf(Executor(env.Client).Steer(ctx, steering))
	}
	return resultOf(Executor(env.Client).CancelRetirement(ctx, o.Amendment.(reassign.RetirementCancellation)))
}
