package operate

import (
	"context"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/shell"
)

// SteerMoves changes the unfinished plan of a cluster, whichever process runs it.
type SteerMoves reassign.Steering

// Line implements Operation.
func (o SteerMoves) Line() shell.Line { return reassign.Steering(o).Line() }

// Plan implements Operation.
func (o SteerMoves) Plan(*admin.Snapshot) (Plan, error) {
	return Plan{Changes: ChangesOf(reassign.Steering(o).Steps())}, nil
}

// PlanNow implements Current.
func (o SteerMoves) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	began, err := Executor(c).UnfinishedSince(ctx)
	plan, _ := o.Plan(nil)
	plan.basis.ids = []string{began.String()}
	return plan, err
}

// Do implements Operation.
func (o SteerMoves) Do(ctx context.Context, c *kclient.Client) (string, error) {
	return Executor(c).Steer(ctx, reassign.Steering(o))
}
