package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// Cancellation cancels the unfinished plan and all moves. The partitions keep their previous replicas. A move continues if its
// cancellation would delete the last copy in sync, or do other harm that the user has not accepted.
type Cancellation struct {
	OnlyPlan bool // the moves of other tools continue
	Force    bool // accept all harm that a confirmed preview could accept
	// Confirmed is the preview that the user has accepted, or nil.
	Confirmed *CancellationPreview
	// Check gets the present preview before any change, and may forbid the cancellation. It may be nil.
	Check func(*CancellationPreview) error
}

// CancellationPreview has the consequences of a [Cancellation].
type CancellationPreview struct {
	Plan   Progress
	Moves  []Ongoing
	OfPlan int // how many of the first moves belong to the unfinished plan
	Harms  []Harm
	Damage string // a sentence if the stored plan cannot be read
}

// Continuing returns the partitions that keep moving, whatever the user confirms.
func (p *CancellationPreview) Continuing() map[admin.TopicPartition]bool {
	all := map[admin.TopicPartition]bool{}
	for _, h := range p.Harms {
		all[h.TopicPartition] = all[h.TopicPartition] || h.IsRefusal()
	}
	return all
}

// Warnings returns sentences about all harm.
func (p *CancellationPreview) Warnings() string {
	return sentences(p.Damage, describeHarms(p.Harms, slices.Concat(refusals, risks, drawbacks)...))
}

// isWarning reports whether a harm of a cancellation needs no confirmation, because clients notice no change. The result names it.
func isWarning(h Harm) bool { return h.Kind == RetentionPaused || h.Kind == StillRefuses }

func (o Cancellation) accepts() func(Harm) bool {
	type key struct {
		admin.TopicPartition
		HarmKind
	}
	named := map[key]bool{}
	for _, h := range cmp.Or(o.Confirmed, &CancellationPreview{}).Harms {
		named[key{h.TopicPartition, h.Kind}] = true
	}
	return func(h Harm) bool { return o.Force || isWarning(h) || named[key{h.TopicPartition, h.Kind}] }
}

// trackForCancellation does without a plan whose file is damaged, because the moves may be what harms the cluster.
func (e Executor) trackForCancellation(ctx context.Context, o Cancellation) (*tracker, error) {
	var plan *planStore
	var err error
	_ = outlastElection(ctx, func(ctx context.Context) error { // err has the last failure
		if plan, err = e.openPlanStore(ctx); plan != nil {
			return nil
		}
		return err
	})
	switch {
	case plan == nil:
		return nil, err
	case err != nil && o.OnlyPlan:
		return nil, fmt.Errorf("%w, or cancel the moves of all tools: kdrill topic move --cancel --all-moves", err)
	case err != nil:
		plan = &planStore{key: plan.key, damage: err}
	}
	t := &tracker{Executor: e, plan: plan}
	return t, outlastElection(ctx, t.poll)
}

// outlastElection repeats a reading while the cluster may be electing a controller.
func outlastElection(ctx context.Context, read func(context.Context) error) error {
	for began := time.Now(); ; {
		err := read(ctx)
		isLasting := timeoutAfter(err) < failureTimeout || kclient.Withheld(err)
		if err == nil || isLasting || time.Since(began) > silenceTimeout || sleep.For(ctx, time.Second) != nil {
			return err
		}
	}
}

// PreviewCancellation changes nothing.
func (e Executor) PreviewCancellation(ctx context.Context, o Cancellation) (*CancellationPreview, error) {
	t, err := e.trackForCancellation(ctx, o)
	if err != nil {
		return nil, err
	}
	return t.previewCancellation(ctx, o)
}

func (t *tracker) previewCancellation(ctx context.Context, o Cancellation) (*CancellationPreview, error) {
	p := &CancellationPreview{Plan: t.progress(), Moves: t.ownMoves(), Damage: t.describeDamage()}
	if p.Plan.State.IsOpen() {
		p.OfPlan = len(p.Moves)
	}
	if !o.OnlyPlan {
		p.Moves = append(p.Moves, t.others...)
	}
	return p, outlastElection(ctx, func(ctx context.Context) error {
		_, outcome, err := t.judgeCancellations(ctx, p.Moves)
		p.Harms = outcome.Harms
		return err
	})
}

func (t *tracker) describeDamage() string {
	if t.plan.damage == nil {
		return ""
	}
	return fmt.Sprintf("The stored plan cannot be read: %v.", t.plan.damage)
}

// judgeCancellations reads only the topics of the moves, to spare a cluster that may be sick. It reads the directories
// last, because brokers know of their failure before the controller.
func (t *tracker) judgeCancellations(ctx context.Context, moves []Ongoing) (s State, outcome Outcome, err error) {
	s = State{Snapshot: &admin.Snapshot{}, Dirs: t.dirs, readAt: time.Now()}
	partitions := map[admin.TopicPartition]bool{}
	for _, o := range moves {
		if o.ChangesBrokers() {
			partitions[o.TopicPartition] = true
		}
	}
	if len(partitions) > 0 {
		if s.Snapshot, err = t.Cluster.Snapshot(ctx, interests.Interest{EachBroker: true, Only: topicsOf(partitions)}); err != nil {
			return s, outcome, fmt.Errorf("could not check which replicas are in sync: %w", err)
		}
		s.Dirs = t.Cluster.LogDirs(ctx, replicasByBroker(moves, s.Serves))
	}
	return s, Guard(s, Change{Cancel: moves}), nil
}

func replicasByBroker(moves []Ongoing, serves func(int32) bool) map[int32][]admin.TopicPartition {
	all := map[int32][]admin.TopicPartition{}
	for _, o := range moves {
		for _, id := range o.Replicas {
			if serves(id) {
				all[id] = append(all[id], o.TopicPartition)
			}
		}
	}
	return all
}

// cancelled is the result of [tracker.cancelSafely].
type cancelled struct {
	sent     map[admin.TopicPartition]Ongoing
	warnings map[admin.TopicPartition]Harm // about those that were sent
	kept     []Harm                        // why the others continue
}

// cancelSafely cancels moves until each remaining one is unsafe. Every attempt has its own reading. After an error, the result has the
// requests that were sent.
func (t *tracker) cancelSafely(ctx context.Context, moves func() []Ongoing, accepts func(Harm) bool) (cancelled, error) {
	c := cancelled{sent: map[admin.TopicPartition]Ongoing{}, warnings: map[admin.TopicPartition]Harm{}}
	advancedAt := time.Now()
	for left := len(moves()); ; {
		isDone, err := t.tryToCancel(ctx, &c, moves(), accepts)
		if isDone && err == nil {
			return c, nil
		}
		if err != nil {
			_ = sleep.For(ctx, time.Second) // the poll notices an interruption
		}
		for failed := t.poll(ctx); failed != nil; failed = t.poll(ctx) {
			if time.Since(advancedAt) > silenceTimeout || sleep.For(ctx, time.Second) != nil {
				return c, cmp.Or(err, failed)
			}
		}
		if len(moves()) < left {
			left = len(moves())
			advancedAt = time.Now()
		} else if waited := time.Since(advancedAt); waited > silenceTimeout || err != nil && waited >= timeoutAfter(err) {
			return c, cmp.Or(err, errors.New("the controller has accepted the cancellation, but still lists the moves"))
		}
	}
}

// tryToCancel reports true if it has found nothing to cancel.
func (t *tracker) tryToCancel(ctx context.Context, c *cancelled, moves []Ongoing, accepts func(Harm) bool) (bool, error) {
	s, outcome, err := t.judgeCancellations(ctx, moves)
	if err != nil {
		return false, err
	}
	blocked := outcome.blocked(accepts)
	safe := slices.DeleteFunc(slices.Clone(moves), func(o Ongoing) bool { return blocked[o.TopicPartition].Err != nil })
	c.kept = nil
	for _, at := range sortedPartitions(blocked) {
		c.kept = append(c.kept, blocked[at])
	}
	if len(safe) == 0 {
		return true, findOutdated(c.kept)
	}
	for _, o := range safe {
		c.sent[o.TopicPartition] = o
	}
	for _, h := range outcome.Harms {
		if blocked[h.TopicPartition].Err == nil {
			c.warnings[h.TopicPartition] = h
		}
	}
	fresh, stop := s.whileFresh(ctx)
	defer stop()
	return false, t.sendCancellations(fresh, safe)
}

// findOutdated returns an error if a move has changed between two requests, so that it deserves another attempt.
func findOutdated(all []Harm) error {
	if i := slices.IndexFunc(all, func(h Harm) bool { return h.Kind == Outdated }); i >= 0 {
		return all[i].Err
	}
	return nil
}

// Cancel describes its result. It returns an error if a move continues that it was asked to cancel.
func (e Executor) Cancel(ctx context.Context, o Cancellation) (string, error) {
	defer background.Changing(remainsOfMoves)()
	t, err := e.trackForCancellation(ctx, o)
	if err != nil {
		return "", withSentences(err, "Nothing was cancelled.")
	}
	if err := t.mayCancel(ctx, o); err != nil {
		return "", err
	}
	before := t.progress()
	before.State = t.plan.State // the file counts, also if another tool has cancelled a move
	wasUnchecked := t.plan.mayHaveUncheckedBatch()
	selected := t.selectForCancellation(o)
	closing := t.closePlan()
	c, err := t.cancelSafely(ctx, selected, o.accepts())
	if err == nil && before.HasRunner { // it may have begun a batch at that moment
		t.plan.awaitRelease(ctx)
		err = t.cancelRest(ctx, &c, selected, o)
	}
	text := sentences(t.describeDamage(), describePlanEnd(before, closing), t.describeCancelled(ctx, c))
	if err != nil {
		const next = "Replicas may still be moving, with any throttle: kdrill topic move --list shows them, and --cancel tries again."
		return "", withSentences(fmt.Errorf("cancel moves: %w", err), text, next)
	}
	removal := ThrottleRemoval{OnlyNoted: o.OnlyPlan || before.State.IsOpen() && len(before.Others) == 0}
	throttle := t.removeAfterCancellation(ctx, removal, c)
	done, err := o.conclude(before, c, text, throttle, closing)
	if before.HasRunner || !wasUnchecked {
		return done, err
	}
	return t.addLoss(ctx, done, err)
}

// addLoss adds the records that the last batch has lost to the result of a cancellation.
func (t *tracker) addLoss(ctx context.Context, done string, failure error) (string, error) {
	var unknown string
	err := t.requireNoLoss(ctx, Listener{Warn: func(text string) { unknown = text }})
	_, isLoss := errors.AsType[lossError](err)
	if err != nil && !isLoss {
		unknown = "It is unknown whether the moves have lost records: kdrill topic move --verify checks that."
	}
	switch {
	case failure != nil && isLoss:
		return "", withSentences(failure, err.Error())
	case failure != nil:
		return "", failure
	case isLoss:
		return "", fmt.Errorf("%w %s kdrill topic move --status shows the plan", err, done)
	}
	return sentences(done, unknown), nil
}

func (t *tracker) mayCancel(ctx context.Context, o Cancellation) error {
	if o.Check != nil {
		p, err := t.previewCancellation(ctx, o)
		if err == nil {
			err = o.Check(p)
		}
		if err != nil {
			return err
		}
	}
	if t.plan.State.IsOpen() || len(t.own)+len(t.others) > 0 {
		return t.Cluster.Allowed()
	}
	return nil
}

// selectForCancellation leaves out the moves that other tools begin later.
func (t *tracker) selectForCancellation(o Cancellation) func() []Ongoing {
	targets := map[admin.TopicPartition][]int32{}
	for _, other := range t.others {
		targets[other.TopicPartition] = other.Target()
	}
	isLater := func(other Ongoing) bool {
		target, wasSeen := targets[other.TopicPartition]
		return o.OnlyPlan || !wasSeen || other.ChangesBrokers() && !sameBrokers(target, other.Target())
	}
	return func() []Ongoing { return append(t.ownMoves(), slices.DeleteFunc(slices.Clone(t.others), isLater)...) }
}

// closePlan keeps further batches from beginning.
func (t *tracker) closePlan() error {
	isUnfinished := func(p *storedPlan) bool {
		return p.State.IsOpen() || p.State == PlanSent && !p.IsVerified || p.isCancelledByOthers()
	}
	if !isUnfinished(&t.plan.storedPlan) {
		return nil
	}
	return t.plan.update(func(p *storedPlan) {
		if isUnfinished(p) {
			p.State = PlanCancelled
			p.Hold = ""
		}
	})
}

func (t *tracker) cancelRest(ctx context.Context, c *cancelled, selected func() []Ongoing, o Cancellation) error {
	if err := t.poll(ctx); err != nil {
		return err
	}
	rest, err := t.cancelSafely(ctx, selected, o.accepts())
	maps.Copy(c.sent, rest.sent)
	maps.Copy(c.warnings, rest.warnings)
	c.kept = rest.kept
	return err
}

func describePlanEnd(before Progress, closing error) string {
	if !before.State.IsOpen() || closing != nil {
		return ""
	}
	return "The plan is cancelled after " + before.Count() + "."
}

// describeCancelled counts the partitions that the brokers report on their old replicas.
func (t *tracker) describeCancelled(ctx context.Context, c cancelled) string {
	origins := map[admin.TopicPartition][]int32{}
	for at, o := range c.sent {
		origins[at] = o.Origin()
	}
	for _, o := range append(t.ownMoves(), t.others...) {
		delete(origins, o.TopicPartition)
	}
	if len(origins) == 0 {
		return ""
	}
	t.Cluster.AwaitReplicas(ctx, origins)
	m, err := t.Cluster.Metadata(ctx, topicsOf(origins))
	warnings := describeHarms(sortedHarms(c.warnings), slices.Concat(risks, drawbacks)...)
	if err != nil {
		return sentences("The move of "+human.Plural(len(origins), "partition")+" has ended.", warnings)
	}
	back := 0
	for at, origin := range origins {
		if p, _ := m.partition(at); sameBrokers(p.Replicas, origin) {
			back++
		}
	}
	text := human.Plural(back, "partition") + " back on the old replicas."
	if ended := len(origins) - back; ended > 0 {
		text += " " + human.Plural(ended, "other move") + " had already ended."
	}
	return sentences(text, warnings)
}

func sortedHarms(all map[admin.TopicPartition]Harm) (sorted []Harm) {
	for _, at := range sortedPartitions(all) {
		sorted = append(sorted, all[at])
	}
	return sorted
}

// throttleResult is a sentence about the throttles that remain, or the failure of their removal.
type throttleResult struct {
	text string
	err  error
}

func (t *tracker) removeAfterCancellation(ctx context.Context, removal ThrottleRemoval, c cancelled) throttleResult {
	removal.topics = map[string]bool{}
	for at := range c.sent {
		removal.topics[at.Topic] = true
	}
	removal.ignoresDamage = true
	removed, err := t.RemoveThrottles(ctx, removal)
	if err != nil {
		return throttleResult{err: err}
	}
	text := removed.DescribeRest()
	hasDirs := func(o Ongoing) bool { return len(o.Dirs) > 0 }
	if slices.ContainsFunc(slices.Collect(maps.Values(c.sent)), hasDirs) {
		text = sentences(text, t.describeDirRates(ctx, removed))
	}
	return throttleResult{text: text}
}

// ErrOnlyOtherMoves is the result of a [Cancellation] of the stored plan if all moves belong to other tools.
var ErrOnlyOtherMoves = errors.New("nothing was cancelled, because this computer has no unfinished plan")

// NothingToCancel is the result of a [Cancellation] on a cluster without moves.
const NothingToCancel = "Nothing to cancel: no move is running."

func (o Cancellation) conclude(before Progress, c cancelled, text string, throttle throttleResult, closing error) (string, error) {
	var others string
	if len(before.Others) > 0 && o.OnlyPlan && (before.State.IsOpen() || len(c.sent) > 0) {
		others = "Another tool still moves " + human.Plural(len(before.Others), "partition") + "."
	}
	var failure error
	switch {
	case len(c.kept) > 0:
		failure = explainKept(c.kept)
		throttle.text = cmp.Or(throttle.text, "Any throttle of that move remains: "+verifyRemoves)
	case closing != nil:
		failure = fmt.Errorf("the plan could not be marked as cancelled, so its process may begin further moves: %w", closing)
	case throttle.err != nil:
		return "", withSentences(throttle.err, text, others)
	case before.State.IsOpen():
		return sentences(text, "kdrill topic move --back restores the old placement.", others, throttle.text), nil
	case len(c.sent) > 0:
		return sentences(text, others, throttle.text), nil
	case o.OnlyPlan && len(before.Others) > 0:
		failure = fmt.Errorf("%w: %s is moving", ErrOnlyOtherMoves, before.Others[0].TopicPartition)
		text = sentences(text, "To cancel the moves of other tools and computers, add --all-moves.")
	default:
		return sentences(NothingToCancel, text, throttle.text), nil
	}
	if throttle.err != nil {
		throttle.text = human.Sentence(throttle.err.Error())
	}
	return "", withSentences(failure, text, others, throttle.text)
}

func explainKept(kept []Harm) error {
	why := describeHarms(kept, slices.Concat(refusals, risks)...)
	next := "Repeat kdrill topic move --cancel then, or let the move end."
	if slices.ContainsFunc(kept, func(h Harm) bool { return !h.IsRefusal() }) {
		next = "To accept failing writes, run kdrill topic move --cancel --force, or confirm the preview in a terminal."
	}
	return fmt.Errorf("the move of %s continues. %s %s", human.Plural(len(kept), "partition"), why, next)
}
