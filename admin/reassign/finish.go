package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// maxExtensions limits how often a run adds new partitions to its plan. Only a cordon keeps them off a broker.
const maxExtensions = 5

// finish closes a plan if a new reading shows what the user asked for. Partitions that were created meanwhile extend the plan.
func (r *run) finish(ctx context.Context) error {
	if time.Since(r.checkedAt) < metadataEvery && r.isFinishHeld {
		return nil
	}
	r.checkedAt = time.Now()
	r.isFinishHeld = false
	s, err := r.readForPlan(ctx)
	if err != nil {
		return err
	}
	if err := r.doubt(r.plan.requireArrived(s)); err != nil {
		return err
	}
	r.doubtSince = time.Time{}
	if unmet, gap := r.plan.Goal.unmet(s.Snapshot); len(unmet) > 0 {
		if r.isVerifying {
			r.warn(gap + ".")
			return finalError{errPlanUnfinished}
		}
		return r.extend(s, unmet, gap)
	}
	if err := r.requireVisibleTopics(ctx, s.Snapshot, r.plan.Goal); err != nil {
		if _, isHidden := errors.AsType[hiddenTopicError](err); isHidden {
			return finalError{err}
		}
		return err
	}
	if err := r.tidyUp(ctx); err != nil {
		return err
	}
	return r.plan.update(func(p *storedPlan) {
		if p.State.IsOpen() {
			p.State = PlanDone
			p.Hold = ""
		}
	})
}

// tidyUp removes the throttle, and elects the leaders of the moves that are done.
func (r *run) tidyUp(ctx context.Context) error {
	if err := r.removeLastThrottle(ctx); err != nil {
		return err
	}
	if err := r.elect(ctx, sortedPartitions(targetsOf(r.inState(MoveDone)))); err != nil {
		r.warn(fmt.Sprintf("some of the first replicas do not lead yet (%v): kdrill elect tries again", err))
	}
	return nil
}

// requireArrived returns an error unless each partition of the plan is where the plan wanted it, or is deleted.
func (p *storedPlan) requireArrived(s State) error {
	var changed []Reassignment
	racks := p.racks()
	for _, r := range p.Moves {
		t, _ := s.Topic(r.Topic)
		now, exists := s.Partition(r.TopicPartition)
		if !exists || !r.isOfTopic(t.ID) {
			continue
		}
		if !slices.Equal(now.Replicas, r.To) || s.isInOtherDir(r) {
			changed = append(changed, r)
			continue
		}
		hadRacks := !slices.ContainsFunc(r.To, func(id int32) bool { return racks[id] == "" })
		planned := countRacks(r.To, func(id int32) string { return racks[id] })
		if actual := countRacks(r.To, s.rackOf); hadRacks && actual < planned {
			return fmt.Errorf("%s is in %s instead of %d, because a broker has changed its rack", r, human.Plural(actual, "rack"), planned)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	const text = "another tool has moved %s since the plan was made, such as %s: repeat the command to plan them again"
	return fmt.Errorf(text, human.Plural(len(changed), "partition"), changed[0])
}

// isInOtherDir reports whether a broker lists the replica of a move between directories elsewhere.
func (s State) isInOtherDir(r Reassignment) bool {
	return slices.ContainsFunc(r.Dirs, func(d DirMove) bool {
		dir, _ := s.Dirs[d.Broker].find(r.TopicPartition)
		return d.From != "" && dir != "" && dir != d.To
	})
}

// extend adds the moves for partitions that were created or changed after the preview. No user has seen them, so they may do no harm.
func (r *run) extend(s State, unmet []admin.TopicPartition, gap string) error {
	if hold := r.plan.holdIn(s); hold != "" {
		r.isFinishHeld = true
		return r.setHold(hold)
	}
	if r.extensions == maxExtensions {
		return finalError{fmt.Errorf("%s, and new partitions keep arriving: stop creating them for a moment", gap)}
	}
	moves, err := r.planFor(s, unmet)
	if err != nil {
		return finalError{fmt.Errorf("%s, which was not in the plan, and cannot be added to it: %w", gap, err)}
	}
	r.extensions++
	r.send(r.Notify, fmt.Sprintf("The plan gets %s, because %s.", human.Plural(len(moves), "further move"), gap))
	isReplaced := targetsOf(moves)
	return r.plan.update(func(p *storedPlan) {
		kept := slices.DeleteFunc(slices.Clone(p.Moves), func(m Reassignment) bool { return isReplaced[m.TopicPartition] != nil })
		p.Moves = append(kept, moves...)
	})
}

// planFor accepts only what is unknown about the brokers, and only if the user has accepted that for another move.
func (t *tracker) planFor(s State, unmet []admin.TopicPartition) ([]Reassignment, error) {
	p := t.plan
	o := Request{Topics: []string{"*"}, Brokers: p.Goal.Brokers, Off: p.Goal.Off, Factor: p.Goal.Factor, DiskLimit: p.DiskLimit}
	o.only = unmet
	preview, err := o.Preview(s)
	if err != nil {
		return nil, err
	}
	isAccepted := map[HarmKind]bool{}
	for _, m := range t.moves {
		for _, kind := range m.Risks {
			isAccepted[kind] = kind == UnknownDisk || kind == UnknownRetention
		}
	}
	for _, h := range preview.harms {
		if !isAccepted[h.Kind] {
			return nil, fmt.Errorf("%w. To accept that, repeat the command", h.Err)
		}
	}
	return preview.Moves, nil
}

func (r *run) result() string {
	var retirement string
	if len(r.plan.Retires) > 0 && !r.isRetiring {
		retirement = retireCommand(r.plan.Retires).String() + " finishes the retirement."
	}
	return cmp.Or(sentences(r.describeMoved(), r.describeSkipped(), retirement), "No replica had to move.")
}
