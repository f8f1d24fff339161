package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kdrill/internal/human"
)

// explain adds the state of the cluster to the error that has ended a run. If no move has the throttle, it removes that first.
func (r *run) explain(ctx context.Context, err error) error {
	looking, stop := withGrace(ctx)
	defer stop()
	isCurrent := r.refresh(looking) == nil
	if isCurrent && len(r.inState(MoveCopying)) == 0 {
		_ = r.unthrottle(looking) // the note shows what remains
	}
	if ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	return withSentences(err, r.describeMoved(), r.describeMoving(isCurrent), r.describeWaiting(), r.describeThrottle(), r.describeNext())
}

func (t *tracker) describeMoved() string {
	if n := len(t.inState(MoveDone)); n > 0 {
		return "Replicas of " + human.Plural(n, "partition") + " moved."
	}
	return ""
}

func (r *run) describeMoving(isCurrent bool) string {
	moving := targetsOf(slices.Concat(r.inState(MoveCopying), r.unconfirmed))
	switch {
	case len(moving) == 0:
		return "No replica of the plan is moving."
	case isCurrent:
		return "The brokers are still moving " + human.Plural(len(moving), "partition") + "."
	}
	return "The brokers may still be moving " + human.Plural(len(moving), "partition") + "."
}

func (r *run) describeWaiting() string {
	waiting := targetsOf(r.inState(MoveWaiting))
	for _, m := range r.unconfirmed {
		delete(waiting, m.TopicPartition)
	}
	if len(waiting) == 0 || !r.plan.State.IsOpen() {
		return ""
	}
	return "The move of " + human.Plural(len(waiting), "partition") + " has not begun."
}

func (r *run) describeThrottle() string {
	if r.Folder == "" && r.isThrottled {
		return "The throttle remains: " + verifyRemoves
	}
	return r.describeNotedThrottle()
}

const verifyRemoves = "kdrill topic move --verify waits for the running moves, and removes it."

// describeNotedThrottle names the settings that this user's moves have left. It sends no request.
func (t *tracker) describeNotedThrottle() string {
	topics := map[string]bool{}
	brokers := map[int32]bool{}
	for _, change := range t.peekThrottleNote(t.plan.key) {
		if change.isRate() {
			brokers[change.Broker] = true
		} else {
			topics[change.Topic] = true
		}
	}
	if len(topics)+len(brokers) == 0 {
		return ""
	}
	where := someTopics(slices.Sorted(maps.Keys(topics)))
	if len(topics) == 0 {
		where = BrokerNames(slices.Sorted(maps.Keys(brokers)))
	}
	return fmt.Sprintf("The throttle remains on %s: %s", where, verifyRemoves)
}

const afterForeignCancellation = "kdrill topic move --continue repeats the cancelled moves, --back restores the old placement, " +
	"and --cancel forgets the plan."

func (r *run) describeNext() string {
	switch {
	case r.plan.isCancelledByOthers():
		return "The plan is cancelled: " + afterForeignCancellation
	case r.plan.State == PlanCancelled && len(r.own) > 0:
		return "kdrill topic move --cancel says why they continue."
	case r.plan.State == PlanCancelled:
		return "kdrill topic move --back restores the old placement."
	case !r.plan.State.IsOpen():
		return ""
	case r.plan.path == "":
		return "The plan could not be stored: repeat the command to continue."
	}
	return "The plan is stored: kdrill topic move --continue finishes it, --status shows it, and --cancel cancels it."
}
