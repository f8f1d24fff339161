package cli

import (
	"context"
	"errors"
	"fmt"

	"kdrill/admin/operate"
)

// Proposal is a change as a command presents it. [Decide] takes it from its plan to its result. A command with a question or an output
// of its own embeds [Usual], and replaces that method.
type Proposal interface {
	// Allowed returns an error if the cluster must not be changed. It may ask for the name of a production cluster.
	Allowed() error
	// Prepare returns the change with its current plan, as [operate.Prepare] does.
	Prepare(ctx context.Context) (*operate.Prepared, error)
	// PrintDry prints the output of a dry run.
	PrintDry(ctx context.Context, plan operate.Plan) error
	// Ask shows a plan, and returns whether to carry it out.
	Ask(ctx context.Context, plan operate.Plan) (bool, error)
	// Start is called after all checks, just before the change.
	Start()
	// Report prints the result of a change that has started, and returns the error of the command.
	Report(ctx context.Context, result operate.Result, err error) error
}

// Usual is the [Proposal] of an operation with the usual question and output.
type Usual struct {
	App       *App
	Env       operate.Env
	Operation operate.Operation
}

// Allowed implements Proposal.
func (u Usual) Allowed() error { return u.Env.Allowed() }

// Prepare implements Proposal.
func (u Usual) Prepare(ctx context.Context) (*operate.Prepared, error) {
	return operate.Prepare(ctx, u.Env, u.Operation)
}

// PrintDry implements Proposal.
func (u Usual) PrintDry(_ context.Context, plan operate.Plan) error { return u.App.PrintPlan(plan) }

// Ask implements Proposal. It shows the plan as a table, and asks "Continue?".
func (u Usual) Ask(ctx context.Context, plan operate.Plan) (bool, error) {
	if err := u.App.PrintPlan(plan); err != nil || len(plan.Changes) == 0 {
		return false, err
	}
	return true, u.App.Confirm(ctx, false, "Continue?")
}

// Start implements Proposal.
func (Usual) Start() {}

// Report implements Proposal.
func (u Usual) Report(_ context.Context, result operate.Result, err error) error {
	if result.Znode != nil {
		return u.App.Report(result.Znode, err)
	}
	return u.App.Report(u.Describe(result), err)
}

// Describe returns the sentences of a result. It names the undo after those changes whose old values users do not know by heart.
func (u Usual) Describe(result operate.Result) string {
	switch u.Operation.(type) {
	case operate.ResetOffsets, operate.SkipRecord, operate.DeleteOffsets, operate.DeleteGroups, operate.ElectAway:
		if result.IsUndoable && u.App.Output != "json" {
			return result.Done + " To take that back, run: kdrill undo"
		}
	}
	return result.Done
}

// Asking says when a command asks before its change, unless it has --yes.
type Asking int

// The occasions for a question.
const (
	AskInTerminal Asking = iota
	AskIfHarmful         // in a terminal, and only if the plan has a harm
	AskAlways            // also without a terminal
)

// Decide prints the plan of a dry run. Otherwise it gets the user's consent, and runs the change: in a terminal after a question,
// and elsewhere if its plan has no harm or the command has --yes.
func Decide(ctx context.Context, a *App, p Proposal, f ChangeFlags, asking Asking) error {
	a.Extent.Begin("nothing was changed")
	if err := checkServersAgree(a); err != nil {
		return err
	}
	d := decision{a, p}
	if asks := a.Asks(f.Yes) || (asking == AskAlways && !f.Yes); !asks && !f.Dry {
		return d.runUnattended(ctx, f.Yes)
	}

	prepared, err := p.Prepare(ctx)
	switch {
	case err != nil:
		return err
	case f.Dry:
		defer a.announceRefusal(f, prepared.Plan())
		return p.PrintDry(ctx, prepared.Plan())
	case asking == AskIfHarmful && len(prepared.Plan().Harms()) == 0:
		return d.run(ctx, prepared, operate.Unattended)
	}
	return d.confirm(ctx, prepared)
}

// decision is a proposal on its way through [Decide].
type decision struct {
	a *App
	Proposal
}

// runUnattended plans even with --yes, so that no part is done if another one is impossible.
func (d decision) runUnattended(ctx context.Context, yes bool) error {
	if err := d.Allowed(); err != nil {
		return err
	}
	prepared, err := d.Prepare(ctx)
	if prepared == nil { // if the user only may not read the plan, the consent decides
		return err
	}
	if yes {
		return d.run(ctx, prepared, operate.Yes)
	}
	return d.run(ctx, prepared, operate.Unattended)
}

// confirm asks about a plan, and carries out exactly that plan. It asks again if the cluster has changed meanwhile.
func (d decision) confirm(ctx context.Context, prepared *operate.Prepared) error {
	NameCluster(d.a)
	for plan := prepared.Plan(); ; plan = prepared.Plan().Replacing(plan) {
		isConfirmed, err := d.Ask(ctx, plan)
		if isConfirmed && err == nil {
			err = d.run(ctx, prepared, operate.Confirmed{Plan: plan})
		}
		if !errors.Is(err, operate.ErrChanged) {
			return err
		}

		fmt.Fprintln(d.a.Err, operate.ChangedNotice)
		if prepared, err = d.Prepare(ctx); err != nil {
			return err
		}
	}
}

func (d decision) run(ctx context.Context, prepared *operate.Prepared, consent operate.Consent) error {
	hasStarted := false
	prepared.OnStart = func() {
		hasStarted = true
		if _, wasShown := consent.(operate.Confirmed); !wasShown {
			d.a.PrintWarning(d.a.Advice(prepared.Plan().Warning()))
		}
		d.a.Extent.Set("the change may have been made, or a part of it: check the cluster before you repeat it")
		d.Start()
	}

	result, err := prepared.Run(ctx, consent)
	if hasStarted {
		defer d.a.PrintWarning(result.Warning)
		defer NameCluster(d.a) // unless the result or the question has done that
		return d.Report(ctx, result, err)
	}
	if harms, isRefused := errors.AsType[operate.HarmError](err); isRefused {
		return Usagef("nothing was changed, because %w", harms)
	}
	return err
}

// AcceptHarms is the gate for harms that appear after a change has started, as in the records of an input.
func AcceptHarms(ctx context.Context, a *App, f ChangeFlags, plan operate.Plan) error {
	harms := operate.HarmError(plan.Harms())
	if len(harms) == 0 || f.Yes {
		return nil
	}
	if a.Asks(f.Yes) {
		if _, err := (Usual{App: a}).Ask(ctx, plan); !errors.Is(err, ErrDeclined) { // its message would deny the earlier changes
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
