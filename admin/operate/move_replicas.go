package operate

import (
	"context"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Mover is an operation that moves replicas in batches. Its plan has a [reassign.Preview].
type Mover interface {
	Operation
	// Title names the work for a heading: "Balance".
	Title() string
	// Run carries out the operation to its end.
	Run(ctx context.Context, c *kclient.Client, listener reassign.Listener) (done string, err error)
	Options() MoveOptions
	With(MoveOptions) Mover
}

// MoveOptions are the choices that a user can change while looking at a plan.
type MoveOptions struct {
	Throttle  int64
	DiskLimit int
	Except    []admin.TopicPartition
}

// Mover returns the operation that is bound to the moves of the plan, or nil.
func (p Plan) Mover() Mover {
	bound, _ := p.basis.bound.(Mover)
	return bound
}

// Continuation returns the operation that finishes a stored plan.
func Continuation(p reassign.Progress) Mover {
	if len(p.Retires) > 0 {
		brokers := slices.Clone(p.Retires)
		return RetireBrokers{Brokers: brokers, Throttle: p.Throttle, DiskLimit: p.DiskLimit, MovesPerBroker: p.MovesPerBroker}
	}
	return MoveReplicas{Continue: true, Throttle: p.Throttle}
}

// Transfer returns the operation for a copy of its cluster. It returns nil if the operation depends on log directories or on a stored
// plan, which a copy lacks.
func Transfer(m Mover) Mover {
	switch o := m.(type) {
	case MoveReplicas:
		if !o.Back && !o.Continue {
			return MoveReplicas(reassign.Request(o).ForCopy())
		}
	case RetireBrokers:
		return RetireBrokers(reassign.Retirement(o).ForCopy())
	}
	return nil
}

// MoveReplicas moves replicas of partitions to other brokers, or changes their number.
type MoveReplicas reassign.Request

var _ Mover = MoveReplicas{}

// Line implements Operation.
func (o MoveReplicas) Line() shell.Line { return reassign.Request(o).Line() }

// Title implements Mover.
func (o MoveReplicas) Title() string { return reassign.Request(o).Title() }

// Check returns an error, in one sentence, if the operation is invalid in every cluster.
func (o MoveReplicas) Check() error { return reassign.Request(o).Check() }

// Options implements Mover.
func (o MoveReplicas) Options() MoveOptions { return MoveOptions{o.Throttle, o.DiskLimit, o.Except} }

// With implements Mover.
func (o MoveReplicas) With(options MoveOptions) Mover {
	o.Throttle = options.Throttle
	o.DiskLimit = options.DiskLimit
	o.Except = options.Except
	return o
}

// Plan implements Operation.
func (o MoveReplicas) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return Plan{Cost: "Replicas are copied to other brokers."}, o.Check()
	}
	return planOfRequest(reassign.Request(o).Preview(reassign.State{Snapshot: s}))
}

// PlanNow implements Current. A snapshot has neither the stored plan, nor the throttles, nor the writes in bytes.
func (o MoveReplicas) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	return planOfRequest(Executor(c).Preview(ctx, reassign.Request(o)))
}

func planOfRequest(p *reassign.Preview, err error) (Plan, error) {
	if err != nil {
		return Plan{}, err
	}
	return planOfMoves(p, MoveReplicas(p.Request)), nil
}

// Do implements Operation. It takes as long as the moves.
func (o MoveReplicas) Do(ctx context.Context, c *kclient.Client) (string, error) {
	return runWithWarnings(ctx, c, o)
}

func runWithWarnings(ctx context.Context, c *kclient.Client, o Mover) (string, error) {
	var warnings string
	done, err := o.Run(ctx, c, reassign.Listener{Warn: func(text string) { warnings = sentences(warnings, text) }})
	return sentences(done, warnings), err
}

// Run implements Mover.
func (o MoveReplicas) Run(ctx context.Context, c *kclient.Client, listener reassign.Listener) (string, error) {
	return Executor(c).Run(ctx, reassign.Request(o), listener)
}

// planOfMoves returns the question before the moves of a preview.
func planOfMoves(p *reassign.Preview, bound Mover) Plan {
	plan := Plan{Cost: p.Summary, Move: p, basis: basis{bound: bound, facts: slices.Clone(p.Facts)}}
	if stored := p.Continues; stored != nil {
		plan.Changes = []Change{{What: "plan: " + stored.Title, Before: string(stored.State), After: string(reassign.PlanRunning)}}
	}
	for i, r := range p.Moves {
		plan.Changes = append(plan.Changes, changesOf(r, p.Effects[i])...)
	}
	if p.Continues != nil {
		return plan
	}
	for _, b := range p.Brokers {
		if p.Request.Balance || b.Before != b.After {
			plan.Brokers = append(plan.Brokers, b.BrokerChange)
		}
	}
	for _, r := range p.Moves {
		plan.basis.noteTopic(r.Topic, r.TopicID)
		plan.basis.facts = append(plan.basis.facts, fmt.Sprint(r.TopicPartition, r.From, r.To, r.Dirs, r.Risks))
	}
	plan.basis.count("bytes to copy", p.Bytes, p.Bytes >= 0)
	plan.basis.whenBusy = "Records are still being written, so the amount to copy grows."
	return plan
}

// ChangesBesideMoves returns the changes of a plan with a preview that are not its moves.
func (p Plan) ChangesBesideMoves() []Change {
	isMove := map[Change]bool{}
	for i, r := range p.Move.Moves {
		for _, change := range changesOf(r, p.Move.Effects[i]) {
			isMove[change] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(p.Changes), func(change Change) bool { return isMove[change] })
}

func changesOf(r reassign.Reassignment, effect string) (all []Change) {
	if !slices.Equal(r.From, r.To) {
		all = []Change{{What: "replicas of " + r.String(), Before: admin.IDs(r.From), After: admin.IDs(r.To), Effect: effect}}
	}
	for _, d := range r.Dirs {
		change := Change{What: directoryOf(r.TopicPartition, d), Before: d.From, After: d.To}
		if d.From != "" {
			change.Effect = "copies " + human.Bytes(r.Size)
		}
		all = append(all, change)
	}
	return all
}

func directoryOf(at admin.TopicPartition, d reassign.DirMove) string {
	return fmt.Sprintf("directory of %s on %s", at, admin.NodeName(d.Broker))
}

// ChangesOf returns steps as the changes of a plan.
func ChangesOf(steps []reassign.Step) (all []Change) {
	for _, step := range steps {
		all = append(all, Change(step))
	}
	return all
}
