package cli

import (
	"context"
	"errors"
	"fmt"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/background"
)

// Proposal is an operation with the steps that lead from its plan to its result. Every command that carries out an operation does so by
// [Proposal.Run], so that no harm happens unless the user has accepted it.
type Proposal[O any] struct {
	Operation O
	Preview   func(O) (operate.Plan, error)
	// Ask shows a plan, and returns whether to carry it out.
	Ask func(operate.Plan) (bool, error)
	// IsRoutine leaves out the question, unless the plan has a harm.
	IsRoutine bool
	// AlwaysAsks keeps the question without a terminal.
	AlwaysAsks bool
	// Allowed returns an error if the cluster must not be changed. It may ask for the name of a production cluster.
	Allowed func() error
	// Do carries out the operation and prints its result.
	Do func(O) error
	// PrintDry replaces the plan as the output of a dry run. It may be nil.
	PrintDry func(operate.Plan) error
}

// Run prints the plan of a dry run. Otherwise it carries out the operation: in a terminal after a question, and elsewhere if its plan has
// no harm. With --yes, it does neither of these checks.
func (p Proposal[O]) Run(a *App, f ChangeFlags) error {
	a.Extent.Begin("nothing was changed")
	do := p.Do
	p.Do = func(o O) error {
		a.Extent.Set("the change may have been made, or a part of it: check the cluster before you repeat it")
		return do(o)
	}

	if err := checkServersAgree(a); err != nil {
		return err
	}
	if f.Dry {
		plan, err := p.Preview(p.Operation)
		if err != nil {
			return err
		}
		if p.PrintDry != nil {
			defer a.announceRefusal(f, plan)
			return p.PrintDry(plan)
		}
		return a.PrintDryRun(f, plan)
	}
	if !a.Asks(f.Yes) && !p.AlwaysAsks {
		return p.runUnattended(a, f.Yes)
	}

	plan, err := p.Preview(p.Operation)
	if err != nil {
		return err
	}
	if p.IsRoutine && len(plan.Harms()) == 0 {
		return p.doUnasked(a, plan)
	}
	return p.confirm(a, plan)
}

// runUnattended plans even with --yes, so that no part is done if another one is impossible.
func (p Proposal[O]) runUnattended(a *App, yes bool) error {
	if err := p.Allowed(); err != nil {
		return err
	}
	plan, err := p.Preview(p.Operation)
	isUnreadable := kclient.Denied(err) || znodes.IsDenied(err) // a user may be allowed to change what they may not read
	switch {
	case isUnreadable && !yes:
		return fmt.Errorf("nothing was changed, because the change could not be checked (--yes tries it anyway): %w", err)
	case err != nil && !isUnreadable:
		return err
	case len(plan.Harms()) > 0 && !yes:
		return Usagef("nothing was changed, because %w", operate.HarmError(plan.Harms()))
	}
	return p.doUnasked(a, plan)
}

func (p Proposal[O]) doUnasked(a *App, plan operate.Plan) error {
	defer NameCluster(a) // unless the result has done that
	a.PrintWarning(a.Advice(plan.Warning()))
	return p.do(p.Operation)
}

// confirm asks about a plan, and carries it out. It asks again if the cluster has changed meanwhile.
func (p Proposal[O]) confirm(a *App, plan operate.Plan) error {
	NameCluster(a)
	for {
		if err := p.askAndDo(plan); !errors.Is(err, operate.ErrChanged) {
			return err
		}
		fmt.Fprintln(a.Err, operate.ChangedNotice)
		now, err := p.Preview(p.Operation)
		if err != nil {
			return err
		}
		plan = now.Replacing(plan)
	}
}

// askAndDo asks about a plan, and carries out exactly that plan.
func (p Proposal[O]) askAndDo(plan operate.Plan) error {
	if confirmed, err := p.Ask(plan); !confirmed || err != nil {
		return err
	}
	if err := p.Allowed(); err != nil {
		return err
	}
	bound, err := operate.Verify(p.Operation, plan, p.Preview)
	if err != nil {
		return err
	}
	return p.do(bound)
}

func (p Proposal[O]) do(o O) error {
	defer background.Changing(operate.Remains)()
	return p.Do(o)
}

// AcceptHarms is the gate for harms that appear during the step Do of a [Proposal], as in the records of an input.
func AcceptHarms(ctx context.Context, a *App, f ChangeFlags, plan operate.Plan) error {
	harms := operate.HarmError(plan.Harms())
	if len(harms) == 0 || f.Yes {
		return nil
	}
	if a.Asks(f.Yes) {
		if _, err := a.AskToContinue(ctx)(plan); !errors.Is(err, ErrDeclined) { // its message would deny the earlier changes
			return err
		}
	}
	return Usage(harms)
}

// PrintDryRun prints plans, and whether a script would need --yes for them.
func (a *App) PrintDryRun(f ChangeFlags, plans ...operate.Plan) error {
	defer a.announceRefusal(f, operate.Join(plans...))
	return a.PrintPlan(plans...)
}

func (a *App) announceRefusal(f ChangeFlags, plan operate.Plan) {
	if harms := plan.Harms(); len(harms) > 0 && !f.Yes && !a.Asks(f.Yes) {
		a.PrintWarning("without a terminal, the change needs --yes, because " + operate.HarmError(harms).Reason())
	}
}
