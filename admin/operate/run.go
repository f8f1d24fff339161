package operate

import (
	"context"
	"fmt"
	"time"

	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/background"
)

// Consent is the user's agreement to a change: [Unattended], [Yes] or [Confirmed].
type Consent interface{ isConsent() }

// unasked is a consent without a question.
type unasked int

const (
	// Unattended agrees to a change whose plan has no harm. It is the consent of a script without --yes.
	Unattended unasked = iota
	// Yes agrees to a change with all its harms.
	Yes
)

// Confirmed agrees to the plan that a question has shown, and to no other.
type Confirmed struct {
	Plan Plan
	// Timeout limits the comparison of the plan with the cluster, but not the change. 0 is no limit.
	Timeout time.Duration
}

func (unasked) isConsent()   {}
func (Confirmed) isConsent() {}

// Prepared is a change with its plan.
type Prepared struct {
	// OnStart is called after all checks, just before the change begins. It may be nil.
	OnStart func()

	change     change
	plan       Plan
	unreadable error // why the user may not read the plan

	journal   *journal.Journal // nil for a change that is no operation
	operation Operation
}

// Prepare plans an operation for the current state of the cluster. It changes nothing.
//
// A user may be allowed to change what they may not read. Prepare then returns both the refusal and a change, which needs [Yes].
// After any other error, the change is nil.
func Prepare(ctx context.Context, env Env, o Operation) (*Prepared, error) {
	return PrepareUnexamined(env, o).Examine(ctx)
}

// PrepareUnexamined is [Prepare] without a request. The plan has the harm [Unexamined], so [Unattended] refuses it. Use it if the
// consent does not depend on a new plan: a drill deletes its own topics, and the console has a plan that was [Confirmed].
func PrepareUnexamined(env Env, o Operation) *Prepared {
	p := PrepareExternal(connected{env}, o)
	p.journal, p.operation = env.Journal, o
	return p
}

// Driver plans and makes changes of the type O outside of this package, such as faults. Keep its type unexported, so that only
// [Prepared.Run] calls Apply.
type Driver[O any] interface {
	// Allowed returns an error if the cluster must not be changed.
	Allowed() error
	// Plan returns the changes for the current state of the cluster.
	Plan(ctx context.Context, o O) (Plan, error)
	// Apply makes the changes.
	Apply(ctx context.Context, o O) (Result, error)
}

// PrepareExternal is [PrepareUnexamined] for a change with a driver of its own.
func PrepareExternal[O any](driver Driver[O], o O) *Prepared {
	plan := Plan{Changes: []Change{{What: "the cluster", After: "changed"}}, isUnread: true}
	plan.add(inRefusal, Consequence{Text: "The change was not compared with the cluster.", Harm: Unexamined})
	return &Prepared{change: driven[O]{driver, o}, plan: plan}
}

// Examine returns the same change with a current plan. Its results are those of [Prepare].
func (p *Prepared) Examine(ctx context.Context) (*Prepared, error) {
	plan, err := p.change.plan(ctx)
	if isUnreadable := kclient.Denied(err) || znodes.IsDenied(err); err != nil && !isUnreadable {
		return nil, err
	}
	plan.isUnread = err != nil
	return &Prepared{change: p.change, plan: plan, unreadable: err, journal: p.journal, operation: p.operation}, err
}

// Plan returns what the change would do.
func (p *Prepared) Plan() Plan { return p.plan }

// Run makes the change, if the consent covers it. It returns a [HarmError] if [Unattended] meets a harm, and [ErrChanged] if a
// [Confirmed] plan no longer describes the cluster. On a read-only cluster, the client refuses the first request that would change it.
func (p *Prepared) Run(ctx context.Context, consent Consent) (Result, error) {
	covered, plan, err := p.admit(ctx, consent)
	if err != nil {
		return Result{}, err
	}

	if p.OnStart != nil {
		p.OnStart()
	}
	defer background.Changing(Remains)()
	if p.journal == nil {
		return covered.apply(ctx)
	}
	return applyRecorded(ctx, p.journal, p.operation, plan, covered)
}

// admit returns the change that a consent covers, and its latest plan.
func (p *Prepared) admit(ctx context.Context, consent Consent) (change, Plan, error) {
	if confirmed, isConfirmed := consent.(Confirmed); isConfirmed {
		return p.verify(ctx, confirmed)
	}

	switch harms := p.plan.Harms(); {
	case consent != Yes && p.unreadable != nil:
		const text = "nothing was changed, because the change could not be checked (--yes tries it anyway): %w"
		return nil, Plan{}, fmt.Errorf(text, p.unreadable)
	case consent != Yes && len(harms) > 0:
		return nil, Plan{}, HarmError(harms)
	case p.plan.basis.isChoice: // a second balance could choose moves whose harms were never checked
		return p.change.boundTo(p.plan), p.plan, nil
	}
	// The user has seen no offsets, so a truncation also deletes the records that have arrived since its plan.
	return p.change, p.plan, nil
}

// verify returns the change that is bound to a confirmed plan, unless the cluster has changed.
func (p *Prepared) verify(ctx context.Context, confirmed Confirmed) (change, Plan, error) {
	// The permission comes first, because the cluster may also change while the user types the name of a production cluster.
	if err := p.change.allowed(); err != nil {
		return nil, Plan{}, err
	}
	if confirmed.Timeout > 0 {
		limited, cancel := security.WithTimeout(ctx, confirmed.Timeout)
		defer cancel()
		ctx = limited
	}

	bound := p.change.boundTo(confirmed.Plan)
	now, err := bound.plan(ctx)
	if err != nil {
		return nil, Plan{}, err
	}
	if !confirmed.Plan.covers(now) {
		return nil, Plan{}, ErrChanged
	}
	return bound, now, nil
}

// change is a [driven] of any type.
type change interface {
	allowed() error
	plan(ctx context.Context) (Plan, error)
	apply(ctx context.Context) (Result, error)
	// boundTo returns the change that is limited to the ids, offsets and versions of one of its plans.
	boundTo(plan Plan) change
}

// driven is a change with its driver.
type driven[O any] struct {
	driver Driver[O]
	o      O
}

func (d driven[O]) allowed() error                            { return d.driver.Allowed() }
func (d driven[O]) plan(ctx context.Context) (Plan, error)    { return d.driver.Plan(ctx, d.o) }
func (d driven[O]) apply(ctx context.Context) (Result, error) { return d.driver.Apply(ctx, d.o) }

func (d driven[O]) boundTo(plan Plan) change {
	if bound, ok := plan.basis.bound.(O); ok {
		d.o = bound
	}
	return d
}

// connected is the [Driver] of all operations.
type connected struct{ Env }

func (c connected) Plan(ctx context.Context, o Operation) (Plan, error) { return o.prepare(ctx, c.Env) }

func (c connected) Apply(ctx context.Context, o Operation) (Result, error) {
	return o.apply(ctx, c.Env)
}
