package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/sleep"
)

// ErrPlanCancelled ends a run whose plan a user has cancelled.
var ErrPlanCancelled = errors.New("the plan was cancelled")

const (
	// failureTimeout is how long a run repeats a step that fails, for example while a broker dies or a laptop finds its network.
	failureTimeout = 5 * time.Minute
	// refusalTimeout is the same for a request that Kafka refuses. If a broker has just died, the next reading shows it.
	refusalTimeout = 2 * time.Second
)

// finalError is a failure that no repetition can fix.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

// errUnsettled repeats a step soon, because the brokers may not know the controller's latest change yet.
var errUnsettled = errors.New("the brokers report other replicas than expected")

// run carries out the stored plan. Each step follows from the plan and the cluster, so a new run can take over at any point.
type run struct {
	Listener
	*tracker

	isVerifying bool // it starts no move, and ends with the running batch
	isRetiring  bool // the caller continues with the retirement
	isResumed   bool // until the first reading for a batch

	reading      *State                                // of the preview, until the first batch has used it
	batch        map[admin.TopicPartition]Reassignment // the moves that have begun, until their end is confirmed
	note         batchNote                             // the same, for a later run
	withdrawn    map[admin.TopicPartition]bool         // the moves of the batch that this run has cancelled
	unconfirmed  []Reassignment                        // sent, but neither confirmed nor followed by a reading
	batches      int                                   // that may have begun
	extensions   int                                   // of the plan, by new partitions
	doubtSince   time.Time                             // zero unless the brokers report other replicas than expected
	heldSince    time.Time                             // zero unless the next batch waits
	checkedAt    time.Time                             // for that batch
	isFinishHeld bool                                  // the plan's extension waits
	shownHold    string
	shownAt      time.Time
	endsAt       time.Time // when the ends of the batch were last read
	disksAt      time.Time // when a new reading last checked the disks of the batch
	overflow     string    // a sentence if a move fills a disk, and cannot be cancelled

	isThrottled bool    // a throttle may have to be removed
	rate        int64   // that this run has set for the batch
	postponed   string  // sentences about what its last removal has left
	withoutRate []int32 // see [throttlePlan.absent]
}

// repeat calls step until the plan has left the states that need a runner.
func (r *run) repeat(ctx context.Context, step func(context.Context) error) error {
	var failingSince time.Time
	for {
		wasFresh := r.batches == 0
		err := step(ctx)
		switch {
		case ctx.Err() != nil && !r.hasSucceeded():
			return ctx.Err()
		case errors.Is(err, errUnsettled):
			if time.Since(r.doubtSince) > settleTimeout/2 {
				r.report(err)
			}
			_ = sleep.For(ctx, 200*time.Millisecond) // the next step notices an interruption
			continue
		case err == nil:
			failingSince = time.Time{}
		case failingSince.IsZero():
			failingSince = time.Now()
		}
		if err != nil && time.Since(failingSince) >= timeoutAfter(err) {
			return err
		}
		r.report(err)
		if r.hasSucceeded() {
			return nil
		}
		if isFirstBatch := wasFresh && r.batches > 0; !isFirstBatch || err != nil { // small moves end at once
			r.rest(ctx)
		}
	}
}

func (r *run) hasSucceeded() bool { return r.plan.State == PlanDone || r.plan.State == PlanSent }

// timeoutAfter returns how long a step is repeated after an error.
func timeoutAfter(err error) time.Duration {
	_, isFinal := errors.AsType[finalError](err)
	refusal, isRefusal := errors.AsType[*kerr.Error](err)
	switch {
	case isFinal:
		return 0
	case isRefusal && !refusal.Retriable && refusal != kerr.UnknownServerError:
		return refusalTimeout
	}
	return failureTimeout
}

func (r *run) report(failure error) {
	p := r.progress()
	if failure != nil {
		p.Hold = failure.Error()
		p.Seconds = -1
	}
	hold := ""
	if p.Hold != "" {
		hold = "The plan waits: " + strings.TrimSuffix(p.Hold, ".") + "."
	}
	if p.State == PlanPaused {
		hold = "The plan is paused: kdrill topic move --continue continues it."
	}
	hasOnlyOtherNumbers := withoutDigits(hold) == withoutDigits(r.shownHold) // as for a partition that grows while it waits for room
	if hold != r.shownHold && (!hasOnlyOtherNumbers || time.Since(r.shownAt) > time.Minute) {
		r.shownAt = time.Now()
		r.send(r.Notify, cmp.Or(hold, "The plan continues."))
		r.shownHold = hold
	}
	r.showProgress(p)
}

func (r *run) step(ctx context.Context) error {
	if err := r.refresh(ctx); err != nil {
		return err
	}
	if r.plan.State == PlanCancelled {
		return r.cancel(ctx)
	}
	if copying := r.inState(MoveCopying); len(copying) > 0 {
		return r.follow(ctx, copying)
	}
	if err := r.endBatch(ctx); err != nil {
		return err
	}
	waiting := r.inState(MoveWaiting)
	switch {
	case r.isVerifying && (len(waiting) > 0 || r.plan.State != PlanRunning):
		return finalError{errPlanUnfinished}
	case len(waiting) == 0:
		return r.finish(ctx)
	case r.plan.State == PlanRunning:
		return r.startNextBatch(ctx, waiting)
	}
	return nil
}

func (r *run) refresh(ctx context.Context) error {
	err := r.poll(ctx)
	if err != nil {
		return err
	}
	r.unconfirmed = nil
	return r.plan.addAddresses(r.placed.Brokers)
}

// follow accompanies the moves that have begun, also those of an earlier run or of a request whose answer was lost.
func (r *run) follow(ctx context.Context, copying []Reassignment) error {
	r.doubtSince = time.Time{}
	failure := cmp.Or(r.addToBatch(copying), r.watchEnds(ctx), r.keepThrottle(ctx), r.redirect(ctx, copying), r.protectDisks(ctx))
	return cmp.Or(r.setHold(cmp.Or(r.overflow, r.describeStall())), failure)
}

// redirect moves the new replicas that grow in another directory than the named one. A broker forgets that name when it restarts.
func (r *run) redirect(ctx context.Context, copying []Reassignment) error {
	var strays []Reassignment
	for _, m := range copying {
		ongoing := r.own[m.TopicPartition]
		m.From = ongoing.Replicas
		m.To = ongoing.Replicas
		m.Dirs = slices.DeleteFunc(slices.Clone(m.Dirs), func(d DirMove) bool {
			dir, _ := r.dirs[d.Broker].find(m.TopicPartition)
			return d.From != "" || dir == "" || dir == d.To || r.dirs[d.Broker].Futures[m.TopicPartition].Dir == d.To
		})
		if len(m.Dirs) > 0 && ongoing.ChangesBrokers() {
			strays = append(strays, m)
		}
	}
	if len(strays) == 0 || r.isVerifying || time.Since(r.checkedAt) < metadataEvery {
		return nil
	}
	r.checkedAt = time.Now()
	s, err := r.readForPlan(ctx)
	if err != nil {
		return err
	}
	admitted, _ := r.plan.admit(s, strays, planner.Shared) // after the move, the others wait with their reason
	admitted = slices.DeleteFunc(admitted, Reassignment.changesList)
	if _, err := r.throttle(ctx, slices.Concat(copying, admitted), r.plan.Throttle); err != nil {
		return err
	}
	_, err = r.sendStarts(ctx, admitted)
	return err
}

// startBatch throttles only the replicas of the batch, because the ordinary replication of listed replicas uses up the rate.
func (r *run) startBatch(ctx context.Context, s State, batch []Reassignment) error {
	if err := r.setThrottle(ctx, batch); err != nil {
		return err
	}
	if time.Since(s.readAt) > maxReadingAge {
		var err error
		if batch, err = r.readmit(ctx, batch); err != nil {
			return err
		}
	}
	return r.sendBatch(ctx, batch)
}

// sendBatch sends nothing if the plan was paused or cancelled meanwhile.
func (r *run) sendBatch(ctx context.Context, batch []Reassignment) error {
	if err := cmp.Or(ctx.Err(), r.plan.reload()); err != nil || r.plan.State != PlanRunning || len(batch) == 0 {
		return err
	}
	if err := r.requireRates(batch); err != nil {
		return err
	}
	sending, stop := withGrace(ctx)
	defer stop()
	mayHaveBegun, err := r.sendStarts(sending, batch)
	if mayHaveBegun {
		r.batches++
		r.unconfirmed = batch
	}
	if err != nil {
		return fmt.Errorf("move replicas: %w", err)
	}
	if err := r.addToBatch(batch); err != nil {
		return err
	}
	r.endsAt = time.Time{}
	_ = r.watchEnds(sending) // the next step repeats it
	return nil
}

// endBatch checks that the replicas have arrived, and elects their leaders. If another tool has cancelled a move, the plan is cancelled.
func (r *run) endBatch(ctx context.Context) error {
	arrived := map[admin.TopicPartition][]int32{}
	var missing error
	for _, m := range r.moves {
		sent, isOfBatch := r.batch[m.TopicPartition]
		if !isOfBatch || m.State == MoveDeleted {
			continue
		}
		if err := r.requireArrival(m, sent); err != nil {
			missing = cmp.Or(missing, err)
		} else {
			arrived[m.TopicPartition] = m.To
		}
	}
	if err := r.doubt(missing); errors.Is(err, errUnsettled) {
		return err
	}
	if err := r.unthrottle(ctx); err != nil {
		return err
	}
	if len(arrived) > 0 {
		r.Cluster.AwaitReplicas(ctx, arrived)
		_ = r.elect(ctx, sortedPartitions(arrived)) // the end of the plan repeats it, and reports a failure
	}
	if err := r.checkEnds(ctx); err != nil {
		return err
	}
	return r.closeBatch(missing)
}

// closeBatch stores the bad news of a batch before it forgets the batch, and returns them.
func (r *run) closeBatch(missing error) error {
	loss := r.note.Loss
	if missing == nil && loss == "" {
		return r.forgetBatch()
	}
	err := r.plan.update(func(p *storedPlan) {
		p.Notice = cmp.Or(loss, p.Notice)
		if missing != nil && p.State.IsOpen() {
			p.State = PlanCancelled
			p.Hold = missing.Error()
		}
	})
	if err == nil {
		err = r.forgetBatch()
	}
	switch {
	case err != nil:
		return err
	case missing != nil:
		return finalError{withSentences(missing, loss)}
	}
	return finalError{lossError{loss}}
}

// requireArrival accepts a new replica in the wrong directory, which a later batch corrects.
func (t *tracker) requireArrival(m ReassignmentStatus, sent Reassignment) error {
	p, _ := t.placed.partition(m.TopicPartition)
	switch {
	case m.State == MoveDone:
		return nil
	case !slices.Equal(p.Replicas, m.To):
		const text = "the replicas of %s are on %s, not on %s: the move was cancelled or replaced by another one"
		return fmt.Errorf(text, m, admin.IDs(p.Replicas), admin.IDs(m.To))
	}
	for _, d := range sent.Dirs {
		if dir, _ := t.dirs[d.Broker].find(m.TopicPartition); d.From != "" && dir == d.From {
			const text = "%s keeps %s in %s: the move to %s was cancelled, or has failed"
			return fmt.Errorf(text, admin.NodeName(d.Broker), m, dir, d.To)
		}
	}
	return nil
}

// doubt returns [errUnsettled] for a difference between the plan and the cluster, until it has lasted too long to be a broker's delay.
func (r *run) doubt(difference error) error {
	if difference == nil {
		return nil
	}
	if r.doubtSince.IsZero() {
		r.doubtSince = time.Now()
	}
	if time.Since(r.doubtSince) < settleTimeout {
		return errUnsettled
	}
	return finalError{difference}
}

// elect stays within the controller's limit for a request.
func (e Executor) elect(ctx context.Context, all []admin.TopicPartition) (first error) {
	for partitions := range slices.Chunk(all, maxPerRequest) {
		first = cmp.Or(first, e.Cluster.Elect(ctx, partitions))
	}
	return first
}

// cancel repeats the work of the command that has cancelled the plan, because a batch may have begun at that moment.
func (r *run) cancel(ctx context.Context) error {
	if _, err := r.cancelSafely(ctx, r.ownMoves, isWarning); err != nil {
		return err
	}
	if err := cmp.Or(r.removeLastThrottle(ctx), r.checkEnds(ctx)); err != nil {
		return err
	}
	return finalError{r.closeCancelledBatch()}
}

// closeCancelledBatch keeps the note while moves continue, so that --verify can check them.
func (r *run) closeCancelledBatch() error {
	if len(r.own) > 0 {
		return withSentences(ErrPlanCancelled, r.note.Loss)
	}
	if err := r.closeBatch(nil); err != nil {
		return fmt.Errorf("%w: %w", ErrPlanCancelled, err)
	}
	return ErrPlanCancelled
}
