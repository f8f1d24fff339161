package operate

import (
	"context"
	"fmt"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/internal/shell"
)

// CancelMoves cancels the unfinished plan, and perhaps all moves; see [reassign.Cancellation].
type CancelMoves struct {
	OnlyPlan bool
	Force    bool

	confirmed *reassign.CancellationPreview
}

// Line implements Operation.
func (o CancelMoves) Line() shell.Line {
	line := shell.Command("kdrill topic move --cancel")
	if !o.OnlyPlan {
		line = line.Add("--all-moves")
	}
	if o.Force {
		line = line.Add("--force")
	}
	return line
}

// prepare implements Operation.
func (o CancelMoves) prepare(ctx context.Context, env Env) (Plan, error) {
	p, err := Executor(env.Client).PreviewCancellation(ctx, reassign.Cancellation{OnlyPlan: o.OnlyPlan})
	if err != nil {
		return Plan{}, err
	}
	return o.planOf(p), nil
}

// planOf counts what a confirmation covers, because moves may end meanwhile.
func (o CancelMoves) planOf(p *reassign.CancellationPreview) Plan {
	const cost = "The new replicas of these moves are deleted. Replicas that have already moved stay on their new brokers."
	plan := Plan{basis: basis{facts: []string{cost}}}
	plan.note(cost)
	plan.warnOf(p.Warnings())
	if p.Plan.IsActive() {
		plan.Changes = []Change{{What: "plan: " + p.Plan.Title, Before: p.Plan.Count() + " done", After: string(reassign.PlanCancelled)}}
		plan.basis.count(p.Plan.Began.String(), 1, true)
	}
	continuing := p.Continuing()
	for i, m := range p.Moves {
		plan.Changes = append(plan.Changes, changesOfCancellation(m, continuing[m.TopicPartition])...)
		if i >= p.OfPlan { // otherwise the answer covers all batches
			plan.basis.count(fmt.Sprint(m.TopicPartition, m.Target()), 1, true)
		}
	}
	o.confirmed = p
	plan.basis.bound = o
	return plan
}

func changesOfCancellation(m reassign.Ongoing, continues bool) (all []Change) {
	change := Change{What: "replicas of " + m.String(), Before: "moving to " + admin.IDs(m.Target()), After: admin.IDs(m.Origin())}
	if continues {
		change.After = change.Before
		change.Effect = "is not cancelled"
		return []Change{change}
	}
	if m.ChangesBrokers() {
		all = []Change{change}
	}
	for _, d := range m.Dirs {
		all = append(all, Change{What: directoryOf(m.TopicPartition, d), Before: "moving to " + d.To, After: d.From})
	}
	return all
}

// apply implements Operation.
func (o CancelMoves) apply(ctx context.Context, env Env) (Result, error) {
	cancellation := reassign.Cancellation{OnlyPlan: o.OnlyPlan, Force: o.Force, Confirmed: o.confirmed}
	if o.confirmed != nil {
		cancellation.Check = func(now *reassign.CancellationPreview) error {
			if o.planOf(o.confirmed).isOutgrownBy(o.planOf(now)) {
				return ErrChanged
			}
			return nil
		}
	}
	return resultOf(Executor(env.Client).Cancel(ctx, cancellation))
}
