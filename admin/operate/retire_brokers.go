package operate

import (
	"context"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/shell"
)

// RetireBrokers takes brokers out of a cluster for good.
type RetireBrokers reassign.Retirement

var _ Mover = RetireBrokers{}

// Line implements Operation.
func (o RetireBrokers) Line() shell.Line { return reassign.Retirement(o).Line() }

// Title implements Mover.
func (o RetireBrokers) Title() string { return reassign.Retirement(o).Title() }

// Options implements Mover.
func (o RetireBrokers) Options() MoveOptions { return MoveOptions{o.Throttle, o.DiskLimit, o.Except} }

// With implements Mover.
func (o RetireBrokers) With(options MoveOptions) Mover {
	o.Throttle = options.Throttle
	o.DiskLimit = options.DiskLimit
	o.Except = options.Except
	return o
}

// Plan implements Operation. A snapshot only shows the moves.
func (o RetireBrokers) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return MoveReplicas{Off: o.Brokers}.Plan(nil)
	}
	return planOfRetirement(reassign.Retirement(o).Preview(reassign.State{Snapshot: s}))
}

// PlanNow implements Current.
func (o RetireBrokers) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	return planOfRetirement(Executor(c).PreviewRetirement(ctx, reassign.Retirement(o)))
}

func planOfRetirement(p *reassign.RetirementPreview, err error) (Plan, error) {
	if err != nil {
		return Plan{}, err
	}
	plan := planOfMoves(p.Preview, RetireBrokers(p.Retirement))
	plan.Changes = slices.Concat(ChangesOf(p.Before), plan.Changes, ChangesOf(p.After))
	plan.Warning = p.Warning
	return plan, nil
}

// Do implements Operation. It takes as long as the moves.
func (o RetireBrokers) Do(ctx context.Context, c *kclient.Client) (string, error) {
	return runWithWarnings(ctx, c, o)
}

// Run implements Mover.
func (o RetireBrokers) Run(ctx context.Context, c *kclient.Client, listener reassign.Listener) (string, error) {
	return Executor(c).Retire(ctx, reassign.Retirement(o), listener)
}

// CancelRetirement lets leaving brokers get replicas again, and cancels the plan that empties them.
type CancelRetirement reassign.RetirementCancellation

// Line implements Operation.
func (o CancelRetirement) Line() shell.Line { return reassign.RetirementCancellation(o).Line() }

// Interest implements Interested.
func (CancelRetirement) Interest() admin.Interest { return admin.Interest{LogDirs: true} }

// Plan implements Operation.
func (o CancelRetirement) Plan(s *admin.Snapshot) (Plan, error) {
	plan := Plan{Cost: "Unfinished moves are cancelled where that does no harm. Replicas that have moved stay on their new brokers."}
	if s == nil {
		return plan, nil
	}
	steps, err := reassign.RetirementCancellation(o).Steps(s)
	plan.Changes = ChangesOf(steps)
	return plan, err
}

// Do implements Operation.
func (o CancelRetirement) Do(ctx context.Context, c *kclient.Client) (string, error) {
	return Executor(c).CancelRetirement(ctx, reassign.RetirementCancellation(o))
}
