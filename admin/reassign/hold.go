package reassign

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
)

// maxReadingAge is the age up to which a reading justifies the start of a batch.
const maxReadingAge = 2 * time.Second

// startNextBatch repeats the checks of the plan, which may be hours old by now. The longer a batch waits, the less often it reads the
// cluster.
func (r *run) startNextBatch(ctx context.Context, waiting []Reassignment) error {
	const maxPause = 20 * time.Second
	if r.heldSince.IsZero() {
		r.heldSince = time.Now()
	}
	if time.Since(r.checkedAt) < min(time.Since(r.heldSince)/8, maxPause) {
		return nil
	}
	r.checkedAt = time.Now()
	r.doubtSince = time.Time{}
	if len(r.others) > 0 {
		return r.setHold(describeOther(r.others[0]))
	}
	s, err := r.readForBatch(ctx)
	if err != nil {
		return err
	}
	if r.isResumed && r.plan.holdIn(s) == "" {
		r.isResumed = false
		r.send(r.Notify, r.nameUnknownRetention(s))
		waiting = r.inState(MoveWaiting)
	}
	batch, hold := r.plan.nextBatch(s, waiting)
	if err := r.setHold(hold); err != nil || hold != "" {
		return err
	}
	r.heldSince = time.Time{}
	return r.startBatch(ctx, s, batch)
}

func describeOther(o Ongoing) string { return "another tool is moving " + o.String() }

// readForBatch also notes the excused brokers that have recovered, so that their next failure holds the plan.
func (r *run) readForBatch(ctx context.Context) (State, error) {
	if s := r.reading; s != nil && time.Since(s.readAt) <= maxReadingAge {
		r.reading = nil
		return *s, nil
	}
	s, err := r.readForPlan(ctx)
	if err != nil {
		return s, err
	}
	r.futures = futuresIn(s.Dirs)
	recovered := without(r.plan.Excused, s.troubledBrokers())
	if len(recovered) == 0 {
		return s, nil
	}
	return s, r.plan.update(func(p *storedPlan) { p.Excused = without(p.Excused, recovered) })
}

// readmit returns the part of a batch that a new reading permits.
func (r *run) readmit(ctx context.Context, batch []Reassignment) ([]Reassignment, error) {
	s, err := r.readForPlan(ctx)
	if err != nil || r.plan.holdIn(s) != "" {
		return nil, err
	}
	admitted, _ := r.plan.admit(s, batch, planner.Shared)
	return admitted, nil
}

func (r *run) setHold(hold string) error {
	if hold == r.plan.Hold {
		return nil
	}
	return r.plan.update(func(p *storedPlan) { p.Hold = hold })
}

// nextBatch returns moves that may begin, or else why none may.
func (p *storedPlan) nextBatch(s State, waiting []Reassignment) (batch []Reassignment, hold string) {
	if hold := p.holdIn(s); hold != "" {
		return nil, hold
	}
	for _, candidates := range batches(waiting, p.MovesPerBroker) {
		admitted, why := p.admit(s, candidates, planner.Shared)
		if len(admitted) > 0 {
			return admitted, ""
		}
		if hold == "" {
			hold = why
		}
	}
	return nil, hold
}

// holdIn returns why the cluster should get no further work, or "". The brokers that the plan empties may fail: their replicas are
// then copied from the others.
func (p *storedPlan) holdIn(s State) string {
	if len(s.Ongoing) > 0 {
		return describeOther(s.Ongoing[0])
	}
	troubled := without(s.troubledBrokers(), slices.Concat(p.Excused, p.Goal.Off))
	for _, id := range troubled {
		if !s.Serves(id) {
			return describeAbsence(s.Snapshot, id)
		}
	}
	if len(troubled) > 0 {
		return "replicas on " + BrokerNames(troubled) + " are out of sync"
	}
	if failover := s.Failover(); failover.IsOutage() {
		return fmt.Sprintf("replicas cannot move without %s: %s", s.MetadataStore(), failover.Why)
	}
	return ""
}

// admit returns the moves that do no harm beyond the plan's risks, and why the first other one has to wait.
func (p *storedPlan) admit(s State, moves []Reassignment, assumed planner.Sharing) (admitted []Reassignment, hold string) {
	named := map[admin.TopicPartition][]HarmKind{}
	for _, r := range moves {
		named[r.TopicPartition] = r.Risks
	}
	outcome := Guard(s, Change{Start: moves, DiskLimit: p.DiskLimit, Assumed: assumed})
	blocked := outcome.blocked(func(h Harm) bool { return slices.Contains(named[h.TopicPartition], h.Kind) })
	for _, r := range outcome.Start {
		switch h, isBlocked := blocked[r.TopicPartition]; {
		case !isBlocked:
			admitted = append(admitted, r)
		case hold != "":
		case h.IsRefusal():
			hold = h.Err.Error()
		default:
			hold = h.Err.Error() + ". The preview did not name this: to accept it, cancel the plan and repeat its command"
		}
	}
	return admitted, hold
}
