package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// Mover is the operation that moves replicas in batches. Its plan has a [reassign.Preview].
type Mover struct{ Work reassign.Work }

// Line implements Operation.
func (o Mover) Line() shell.Line { return o.Work.Command() }

// Work returns the work that is bound to the moves of the plan, or nil.
func (p Plan) Work() reassign.Work {
	bound, _ := p.basis.bound.(Mover)
	return bound.Work
}

// Continuation returns the work that finishes a stored plan.
func Continuation(p reassign.Progress) reassign.Work {
	if len(p.Retires) > 0 {
		brokers := slices.Clone(p.Retires)
		return reassign.Retirement{Brokers: brokers, Throttle: p.Throttle, DiskLimit: p.DiskLimit, MovesPerBroker: p.MovesPerBroker}
	}
	return reassign.Request{Continue: true, Throttle: p.Throttle}
}

// Transfer returns the work for a copy of its cluster. It returns nil if the work depends on log directories or on a stored
// plan, which a copy lacks.
func Transfer(w reassign.Work) reassign.Work {
	switch w := w.(type) {
	case reassign.Request:
		if !w.Back && !w.Continue {
			return w.ForCopy()
		}
	case reassign.Retirement:
		return w.ForCopy()
	}
	return nil
}

// Plan returns the plan for a snapshot. A snapshot only shows the moves, and does not have the directories of replicas.
func (o Mover) Plan(s *admin.Snapshot) (Plan, error) {
	switch w := o.Work.(type) {
	case reassign.DirBalance:
		return planNoting("Replicas are copied to other log directories of their brokers."), nil
	case reassign.Retirement:
		if s == nil {
			return Mover{reassign.Request{Off: w.Brokers}}.Plan(nil)
		}
		return planOfRetirement(w.Preview(reassign.State{Snapshot: s}))
	}
	request := o.Work.(reassign.Request)
	if s == nil {
		return planNoting("Replicas are copied to other brokers."), request.Check()
	}
	return planOfRequest(request.Preview(reassign.State{Snapshot: s}))
}

func (Mover) interest() interests.Interest { return interests.Interest{LogDirs: true} }

// prepare implements Operation. A snapshot has neither the stored plan, nor the throttles, nor the writes in bytes.
func (o Mover) prepare(ctx context.Context, env Env) (Plan, error) {
	c := env.Client
	switch w := o.Work.(type) {
	case reassign.DirBalance:
		p, bound, err := Executor(c).PreviewDirBalance(ctx, w)
		if err != nil {
			return Plan{}, err
		}
		return planOfMoves(p, bound), nil
	case reassign.Retirement:
		return planOfRetirement(Executor(c).PreviewRetirement(ctx, w))
	}
	return planOfRequest(Executor(c).Preview(ctx, o.Work.(reassign.Request)))
}

func planOfRequest(p *reassign.Preview, err error) (Plan, error) {
	if err != nil {
		return Plan{}, err
	}
	return planOfMoves(p, p.Request), nil
}

func planOfRetirement(p *reassign.RetirementPreview, err error) (Plan, error) {
	if err != nil {
		return Plan{}, err
	}
	plan := planOfMoves(p.Preview, p.Retirement)
	plan.Changes = slices.Concat(ChangesOf(p.Before), plan.Changes, ChangesOf(p.After))
	return plan, nil
}

// apply implements Operation. It takes as long as the moves.
func (o Mover) apply(ctx context.Context, env Env) (Result, error) {
	return resultOf(o.move(ctx, env.Client, env.Listener))
}

// move carries out the work to its end.
func (o Mover) move(ctx context.Context, c *kclient.Client, listener reassign.Listener) (done string, err error) {
	switch w := o.Work.(type) {
	case reassign.DirBalance:
		return Executor(c).BalanceDirs(ctx, w, listener)
	case reassign.Retirement:
		return Executor(c).Retire(ctx, w, listener)
	}
	done, err = Executor(c).Run(ctx, o.Work.(reassign.Request), listener)
	if partial, isPartial := errors.AsType[reassign.PartialRollback](err); isPartial {
		return done, Unfinished(partial)
	}
	return done, err
}

// planOfMoves returns the question before the moves of a preview.
func planOfMoves(p *reassign.Preview, bound reassign.Work) Plan {
	plan := Plan{Move: p, basis: basis{bound: Mover{bound}, isChoice: true, facts: slices.Clone(p.Facts)}}
	plan.dividePreview(p)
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

// dividePreview sets the cost and the parts of the question. A preview has already folded its risks by kind.
func (p *Plan) dividePreview(preview *reassign.Preview) {
	p.addTexts(asWarning, preview.Steps...)
	for _, check := range preview.Checks {
		if check.Level == reassign.CheckRisk {
			p.addTexts(asWarning, check.Text)
		} else {
			p.addTexts(asEffect, check.Text)
		}
	}
	if len(p.remarks) == 0 {
		p.addTexts(asEffect, preview.Summary)
	}
	p.addTexts(inCost, preview.Summary)
	p.addTexts(inScript, preview.Warnings())
	losses, stops := preview.Harms()
	p.add(inRefusal, Consequence{Text: losses, Harm: LosesData}, Consequence{Text: stops, Harm: StopsWork})

	p.subjects.Result = 2
	p.subjects.Columns = []Column{
		{Title: "partition", Kind: tabular.Name, Fill: true}, {Title: "from"}, {Title: "to"}, {Title: "copy", Kind: tabular.Figure},
	}
	for _, r := range preview.Moves {
		to := admin.IDs(r.To)
		if len(r.Dirs) > 0 {
			to += ", " + human.Plural(len(r.Dirs), "new dir")
		}
		risk := float64(len(r.Risks)) - 1/float64(max(r.Bytes(), 0)+2) // more bytes come first
		p.subjects.add(risk, r.String(), admin.IDs(r.From), to, human.Bytes(r.Bytes()))
	}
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
