package reassign

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Steering changes the unfinished plan of a cluster, whichever process runs it. A limit of 0 stays as it is.
type Steering struct {
	Pause          bool // begin no further batch
	Resume         bool // end the pause of a plan that a process still runs
	Throttle       int64
	DiskLimit      int
	MovesPerBroker int
}

func steeringOf(o Request) Steering {
	return Steering{Resume: true, Throttle: o.Throttle, DiskLimit: o.DiskLimit, MovesPerBroker: o.MovesPerBroker}
}

// Command returns the command line of the change.
func (o Steering) Command() shell.Line {
	line := withLimits(Request{Continue: o.Resume}.Command(), o.DiskLimit, o.Throttle, o.MovesPerBroker)
	if o.Pause {
		return line.Add("--pause")
	}
	return line
}

// Steps returns the values that the change sets.
func (o Steering) Steps() (all []Step) {
	add := func(applies bool, name, value string) {
		if applies {
			all = append(all, Step{What: name, After: value})
		}
	}
	add(o.Pause, "plan", string(PlanPaused))
	add(o.Resume, "plan", string(PlanRunning))
	add(o.Throttle > 0, "throttle", human.Bytes(o.Throttle)+" a second")
	add(o.DiskLimit > 0, "disk limit", human.Percent(o.DiskLimit))
	add(o.MovesPerBroker > 0, "number of moves per broker", strconv.Itoa(o.MovesPerBroker))
	return all
}

func (o Steering) apply(p *storedPlan) {
	if p.requireUnfinished() != nil { // it has just ended
		return
	}
	if o.Pause && p.State != PlanCancelled {
		p.State = PlanPaused
	}
	if o.Resume {
		p.State = PlanRunning
		p.Hold = ""
	}
	o.setLimits(p)
}

func (o Steering) setLimits(p *storedPlan) {
	if o.Throttle > 0 {
		p.Throttle = o.Throttle
		p.Notice = ""
	}
	p.DiskLimit = cmp.Or(o.DiskLimit, p.DiskLimit)
	p.MovesPerBroker = cmp.Or(o.MovesPerBroker, p.MovesPerBroker)
}

// UnfinishedSince returns the beginning of the unfinished plan, which identifies it, or an error if there is none.
func (e Executor) UnfinishedSince(ctx context.Context) (time.Time, error) {
	store, err := e.openPlanStore(ctx)
	if err != nil {
		return time.Time{}, err
	}
	return store.Began, store.requireUnfinished()
}

// Steer changes the unfinished plan, and describes the result.
func (e Executor) Steer(ctx context.Context, o Steering) (done string, err error) {
	store, err := e.openPlanStore(ctx)
	if err != nil {
		return "", err
	}
	if err := cmp.Or(store.requireUnfinished(), e.Cluster.Allowed()); err != nil {
		return "", err
	}
	if o.Pause && store.State == PlanCancelled {
		return "", fmt.Errorf("%w, so no batch begins: kdrill topic move --status shows it", ErrPlanCancelled)
	}
	if o.Resume && store.State != PlanPaused {
		return "", errPlanRuns
	}
	if err := store.update(o.apply); err != nil {
		return "", err
	}
	for _, step := range o.Steps() {
		done = sentences(done, "The "+step.What+" is "+step.After+".")
	}
	if o.Pause {
		done += " The brokers finish the moves that have begun."
	}
	if o.Throttle == 0 || store.hasRunner() { // a runner applies the rate within a second
		return done, nil
	}
	t := &tracker{Executor: e, plan: store}
	if err := t.poll(ctx); err != nil {
		return "", err
	}
	plan, err := e.throttle(ctx, t.inState(MoveCopying), o.Throttle)
	return sentences(done, plan.warning), err
}
