package operate

import (
	"context"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/shell"
)

// BalanceDirs evens out the log directories within brokers, and empties the cordoned ones.
type BalanceDirs reassign.DirBalance

var _ Mover = BalanceDirs{}

// Line implements Operation.
func (o BalanceDirs) Line() shell.Line { return reassign.DirBalance(o).Line() }

// Title implements Mover.
func (o BalanceDirs) Title() string { return reassign.DirBalance(o).Title() }

// Options implements Mover.
func (o BalanceDirs) Options() MoveOptions { return MoveOptions{o.Throttle, o.DiskLimit, o.Except} }

// With implements Mover.
func (o BalanceDirs) With(options MoveOptions) Mover {
	o.Throttle = options.Throttle
	o.DiskLimit = options.DiskLimit
	o.Except = options.Except
	return o
}

// Plan implements Operation. A snapshot does not have the directories of replicas.
func (BalanceDirs) Plan(*admin.Snapshot) (Plan, error) {
	return Plan{Cost: "Replicas are copied to other log directories of their brokers."}, nil
}

// PlanNow implements Current.
func (o BalanceDirs) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	p, bound, err := Executor(c).PreviewDirBalance(ctx, reassign.DirBalance(o))
	if err != nil {
		return Plan{}, err
	}
	return planOfMoves(p, BalanceDirs(bound)), nil
}

// Do implements Operation. It takes as long as the moves.
func (o BalanceDirs) Do(ctx context.Context, c *kclient.Client) (string, error) {
	return runWithWarnings(ctx, c, o)
}

// Run implements Mover.
func (o BalanceDirs) Run(ctx context.Context, c *kclient.Client, listener reassign.Listener) (string, error) {
	return Executor(c).BalanceDirs(ctx, reassign.DirBalance(o), listener)
}
