package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// Preview plans a request for the cluster as it is now. It changes nothing.
func (e Executor) Preview(ctx context.Context, o Request) (*Preview, error) {
	t, err := e.track(ctx)
	switch {
	case err != nil:
		return nil, err
	case t.isContinuedBy(o) && (o.Continue || !t.plan.hasRunner()):
		return t.previewRest(ctx, o)
	case t.plan.hasRunner():
		return nil, errPlanRuns
	}
	p, _, err := t.previewNext(ctx, o)
	return p, err
}

// isContinuedBy reports whether a request continues the stored plan. The plan's own command does so while its batch is still moving.
// Later, that command plans again, because the cluster may have changed.
func (t *tracker) isContinuedBy(o Request) bool {
	isRepeated := t.plan.Command == o.command() && o.File == "" && !o.AtOnce
	isMoving := t.plan.State.IsOpen() && len(t.inState(MoveCopying)) > 0
	return o.Continue || isRepeated && isMoving
}

// previewNext returns the plan that follows the stored one, and the reading that it comes from.
func (t *tracker) previewNext(ctx context.Context, o Request) (*Preview, State, error) {
	err := t.requireIdle()
	note := t.describeReplaced()
	if o.Back && err == nil {
		o.Assignments, note, err = t.rollback()
		isExcepted := func(r Reassignment) bool { return slices.Contains(o.Except, r.TopicPartition) }
		o.foreign = slices.DeleteFunc(t.inState(MoveForeign), isExcepted)
	}
	if err != nil {
		return nil, State{}, err
	}
	s, err := t.readFor(ctx, &o)
	if err != nil {
		return nil, s, err
	}
	p, err := o.Preview(s)
	if err != nil {
		return nil, s, err
	}
	if len(p.Moves) == 0 && len(o.foreign) > 0 {
		return nil, s, errors.New("nothing was moved. " + describeForeign(o.foreign))
	}
	warning, err := t.previewThrottle(ctx, p.Moves, o)
	p.add(CheckNote, note, warning)
	p.Facts = append(p.Facts, warning)
	if hidden, isHidden := errors.AsType[hiddenTopicError](t.requireVisibleTopics(ctx, s.Snapshot, o.goal())); isHidden {
		p.add(CheckRisk, hidden.Error()+".")
	}
	return p, s, err
}

// readFor completes a request with its file, and with the writes if the plan depends on them.
func (e Executor) readFor(ctx context.Context, o *Request) (State, error) {
	if o.File != "" && o.Assignments == nil {
		data, err := userfile.Bytes(o.File)
		if err != nil {
			return State{}, err
		}
		if o.Assignments, err = ReadAssignments(o.File, data); err != nil {
			return State{}, err
		}
	}
	var named []int32
	for _, dirs := range o.namedDirs() {
		named = withBrokersOf(named, dirs)
	}
	s, err := e.readState(ctx, named...)
	if err == nil && o.recent == nil && o.Balance {
		o.recent = e.Cluster.RecentWrites(ctx, s.Snapshot)
	}
	if err == nil && o.writes == nil && o.Throttle > 0 {
		o.writes = e.Cluster.Writes(ctx, s.Snapshot)
	}
	return s, cmp.Or(err, ctx.Err())
}

func withBrokersOf(brokers []int32, dirs []DirMove) []int32 {
	for _, d := range dirs {
		if !slices.Contains(brokers, d.Broker) {
			brokers = append(brokers, d.Broker)
		}
	}
	return brokers
}

// requireIdle is [RequireIdle] with the way to finish the stored plan.
func (t *tracker) requireIdle() error {
	if own := t.ownMoves(); len(own) > 0 && t.plan.State.IsOpen() {
		const text = "the last plan (%s) is still moving %s: kdrill topic move --continue finishes it, and --cancel cancels it"
		return fmt.Errorf(text, t.plan.Title, own[0].TopicPartition)
	}
	return RequireIdle(append(t.ownMoves(), t.others...))
}

// describeReplaced returns a sentence if a new plan would replace an unfinished one.
func (t *tracker) describeReplaced() string {
	if !t.plan.State.IsOpen() {
		return ""
	}
	return fmt.Sprintf("This replaces an unfinished plan (%s, %s done), and its way back.", t.plan.Title, t.progress().Count())
}

// rollback returns the placement before the stored plan. It leaves out what other tools have changed.
func (t *tracker) rollback() (all []Assignment, note string, err error) {
	if len(t.moves) == 0 {
		return nil, "", errNoPlan
	}
	if err := t.progress().RequireRollback(t.placed.isMember); err != nil {
		return nil, "", err
	}
	all = []Assignment{}
	for _, m := range t.moves {
		if m.State != MoveForeign && m.State != MoveDeleted {
			all = append(all, m.back())
		}
	}
	return all, t.describeSkipped(), nil
}

// PartialRollback is the error of [Request.Back] if it has moved only some of the partitions back.
type PartialRollback string

func (e PartialRollback) Error() string { return string(e) }

// describeForeign names the way back for each partition, because the rollback replaces the plan that has their old replicas.
func describeForeign(moves []Reassignment) string {
	var commands []string
	for _, r := range moves {
		commands = append(commands, shell.Command("kdrill topic move", r.TopicPartition.String()).With("--to", admin.IDs(r.From)).String())
	}
	const text = "Another tool has moved %s since the plan. To undo that move, run %s"
	return fmt.Sprintf(text, human.Plural(len(moves), "partition"), strings.Join(commands, "; "))
}

func (t *tracker) describeSkipped() string {
	skipped := t.inState(MoveForeign, MoveDeleted)
	if len(skipped) == 0 {
		return ""
	}
	const text = "The plan leaves out %s that another tool has moved or deleted, such as %s."
	return fmt.Sprintf(text, human.Plural(len(skipped), "partition"), skipped[0])
}

// previewRest returns the plan for continuing. It accepts no further harm but an unknown retention, and names the moves that will wait.
func (t *tracker) previewRest(ctx context.Context, o Request) (*Preview, error) {
	if err := t.plan.requireUnfinished(); err != nil {
		return nil, err
	}
	if t.plan.State != PlanPaused && t.plan.hasRunner() {
		return nil, errPlanRuns
	}
	s, err := t.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	progress := t.progress()
	steeringOf(o).setLimits(&t.plan.storedPlan)
	p := newPreview(t.inState(MoveCopying, MoveWaiting), t.estimate())
	for _, b := range progress.Brokers {
		p.Brokers = append(p.Brokers, b.BrokerPlan)
	}
	p.isFixed = true
	p.Bytes = progress.Left
	p.Continues = &progress
	const text = "This continues the stored plan: %s done, %s left to copy."
	p.check(CheckNote, fmt.Sprintf(text, progress.Count(), human.Bytes(progress.Left)))
	p.check(CheckRisk, t.nameUnknownRetention(s))
	if _, hold := t.plan.admit(s, t.inState(MoveWaiting), o.assumedSharing()); hold != "" {
		p.check(CheckRisk, "A move will wait: "+hold+".")
	}
	p.Summary = p.Warnings()
	p.Facts = []string{progress.Began.String()}
	o.isRepeated = !o.Continue
	o.Continue = true
	p.Request = o
	return p, nil
}

// readForPlan reads the cluster with the directories that the stored plan names.
func (t *tracker) readForPlan(ctx context.Context) (State, error) {
	var named []int32
	for _, r := range t.plan.Moves {
		named = withBrokersOf(named, r.Dirs)
	}
	s, err := t.readState(ctx, named...)
	s.formerRacks = t.plan.racks()
	return s, err
}
