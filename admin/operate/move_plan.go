package operate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/planner"
	"kdrill/admin/writerates"
	"kdrill/internal/human"
	"kdrill/internal/userfile"
)

// Interest implements Interested.
func (o MoveReplicas) Interest() admin.Interest { return admin.Interest{LogDirs: true} }

// Plan implements Operation.
func (o MoveReplicas) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return Plan{Cost: "Replicas are copied to other brokers."}, o.Check()
	}
	all, placed, err := o.relocations(s)
	if err != nil {
		return Plan{}, err
	}
	if o.accepted != nil && len(o.Except) == 0 {
		placed.Notes = o.notes
	}
	plan := Plan{Brokers: placed.Brokers, Cost: sentences(placed.Notes...), Move: o.preview(s, all, placed)}
	if !o.Balance {
		plan.Brokers = slices.DeleteFunc(plan.Brokers, func(b planner.BrokerChange) bool { return b.Before == b.After })
	}
	for _, r := range all {
		plan.Changes = append(plan.Changes, r.changes(r.effect(s))...)
		plan.basis.noteRelocation(s, r)
	}
	if len(all) > 0 {
		risks := moveRisks(s, all)
		plan.basis.facts = append(plan.basis.facts, risks)
		plan.Cost = sentences(describeCopies(all), o.estimate(all).String(), cmp.Or(risks, "Clients are not interrupted."), plan.Cost)
	}
	o.planned = all
	o.notes = placed.Notes
	o.accepted = plan.Move
	o.excused = troubledBrokers(s)
	plan.basis.facts = append(plan.basis.facts, fmt.Sprint(o.excused))
	plan.basis.bound = o
	bytes, whole := bytesToCopy(all)
	plan.basis.count("bytes to copy", bytes, whole)
	plan.basis.whenBusy = "Records are still being written, so the amount to copy grows."
	return plan, nil
}

// noteRelocation notes what a plan shows of a relocation, except for its size.
func (b *basis) noteRelocation(s *admin.Snapshot, r relocation) {
	t, _ := s.Topic(r.Topic)
	b.noteTopic(t.Name, t.ID)
	r.size = 0
	b.facts = append(b.facts, fmt.Sprint(r.TopicPartition, r.from, r.to, r.dirs, r.effect(s)))
}

func (r relocation) changes(effect string) (all []Change) {
	if !slices.Equal(r.from, r.to) {
		all = []Change{{What: "replicas of " + r.String(), Before: admin.IDs(r.from), After: admin.IDs(r.to), Effect: effect}}
	}
	return append(all, r.dirChanges()...)
}

// read returns the state of the cluster. It completes the operation with its file, and with the writes if the plan depends on them.
func (o *MoveReplicas) read(ctx context.Context, c *kclient.Client) (*admin.Snapshot, error) {
	if o.File != "" && o.Assignments == nil {
		data, err := userfile.Bytes(o.File)
		if err != nil {
			return nil, err
		}
		if o.Assignments, err = ReadAssignments(o.File, data); err != nil {
			return nil, err
		}
	}
	s, err := observe.Once(ctx, c, o.Interest())
	if err != nil {
		return nil, err
	}
	if o.Assignments != nil {
		if o.dirs, err = o.planDirs(ctx, c, s); err != nil {
			return nil, err
		}
	}
	if o.recent == nil && o.Balance {
		o.recent = writerates.Read(ctx, c, s)
	}
	if o.writes == nil && (o.Balance || o.Throttle > 0) {
		o.writes = measureWrites(ctx, c, s)
	}
	return s, ctx.Err()
}

// PlanNow implements Current. A snapshot has neither the stored plan, nor the throttles, nor the writes in bytes.
func (o MoveReplicas) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	t, err := trackMoves(ctx, c)
	switch {
	case err != nil:
		return Plan{}, err
	case o.continues(t):
		return o.planRest(t)
	case t.plan.hasRunner():
		return Plan{}, errPlanRuns
	}
	return o.planAfter(ctx, t)
}

// planAfter returns the plan that follows the stored one.
func (o MoveReplicas) planAfter(ctx context.Context, t *moveTracker) (Plan, error) {
	err := t.requireIdle()
	note := t.describeReplaced()
	if o.Back && err == nil {
		o.Assignments, note, err = t.wayBack()
	}
	if err != nil {
		return Plan{}, err
	}
	s, err := o.read(ctx, t.client)
	if err != nil {
		return Plan{}, err
	}
	plan, err := o.Plan(s)
	if err != nil {
		return Plan{}, err
	}
	warning, err := throttle(ctx, t.client, plan.basis.bound.(MoveReplicas).planned, o.Throttle, true)
	plan.Cost = sentences(plan.Cost, note, warning)
	plan.Move.add(CheckNote, note, warning)
	plan.basis.facts = append(plan.basis.facts, warning)
	return plan, err
}

// effect describes notable consequences for one partition.
func (r relocation) effect(s *admin.Snapshot) string {
	adding := r.adding()
	p, _ := s.Partition(r.TopicPartition)
	switch {
	case len(adding) > 0 && p.Offline():
		return "has no leader: copying starts when it has one"
	case len(adding) > 0 && r.size < 0:
		return "copies " + human.Unknown
	case len(adding) > 0:
		return "copies " + human.Bytes(r.size*int64(len(adding)))
	}
	for _, id := range r.to {
		if s.IsSilent(id) {
			return admin.NodeName(id) + " does not answer"
		}
		if !s.Serves(id) {
			return admin.NodeName(id) + " is down"
		}
	}
	if len(r.to) == len(r.from) {
		return "copies nothing"
	}
	return ""
}

// CheckNow implements Checked. It refuses a second move, because that would replace the first.
func (o MoveReplicas) CheckNow(ctx context.Context, c *kclient.Client) error {
	moving, err := Moves(ctx, c)
	if err != nil {
		return fmt.Errorf("could not check for current moves: %w", err)
	}
	if len(moving) > 0 {
		return stillMoving(moving[0].TopicPartition)
	}
	return nil
}

func stillMoving(at admin.TopicPartition) error {
	const ways = "wait for them (kdrill topic move --verify), or cancel the move (kdrill topic move --cancel)"
	return fmt.Errorf("other replicas are still moving, such as %s: %s", at, ways)
}

// requireIdle is [MoveReplicas.CheckNow] for moves that have been read.
func (t *moveTracker) requireIdle() error {
	switch copying := t.inState(MoveCopying); {
	case len(copying) > 0 && t.plan.State.IsOpen():
		const text = "the last plan (%s) is still moving %s: kdrill topic move --continue finishes it, and --cancel cancels it"
		return fmt.Errorf(text, t.plan.Title, copying[0])
	case len(copying) > 0:
		return stillMoving(copying[0].TopicPartition)
	case len(t.others) > 0:
		return stillMoving(t.others[0].TopicPartition)
	}
	return nil
}
