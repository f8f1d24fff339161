package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/admin/reassign/planner"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// DryRun adds the flag --dry-run to a command.
func DryRun(c *cobra.Command, dry *bool) {
	c.Flags().BoolVar(dry, "dry-run", false, "show the changes without making them")
}

// RefuseEarly returns an error if the context forbids changes, whatever the user answers. Call it before any question or input.
func (a *App) RefuseEarly() error {
	if err := a.Settle(); err != nil {
		return err
	}
	if a.Named != nil && (a.Named.Locked() || !a.Asks(false)) { // in both cases, the check asks nothing
		return checkChange(a)
	}
	return nil
}

// ReadInput is [Streams.ReadFile] for the input of a change. The user may have to type it, so a refusal comes first.
func (a *App) ReadInput(path string, f ChangeFlags) ([]byte, error) {
	if err := f.Refuse(a); err != nil && !errors.Is(err, ErrOnlyParses) {
		return nil, err
	}
	return a.ReadFile(path)
}

// Proposal is an operation with the steps that lead from its plan to its result.
type Proposal[O any] struct {
	Operation O
	Preview   func(O) (operate.Plan, error)
	// Ask shows a plan, and returns whether to carry it out.
	Ask func(operate.Plan) (bool, error)
	// Allowed returns an error if the cluster must not be changed. It may ask for the name of a production cluster.
	Allowed func() error
	// Do carries out the operation and prints its result.
	Do func(O) error
}

// Run prints the plan if dry is set. Otherwise it carries out the operation: after a question if asks is set.
func (p Proposal[O]) Run(a *App, dry, asks bool) error {
	if !dry && !asks {
		defer NameCluster(a) // unless the result has done that
		return p.checkAndDo(a)
	}
	plan, err := p.Preview(p.Operation)
	if err != nil {
		return err
	}
	if dry {
		return a.PrintPlan(plan)
	}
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

// checkAndDo carries out the operation without a question. It plans first, so that no part is done if another one is impossible.
func (p Proposal[O]) checkAndDo(a *App) error {
	if err := p.Allowed(); err != nil {
		return err
	}
	plan, err := p.Preview(p.Operation)
	unreadable := kclient.Denied(err) || znodes.IsDenied(err) // a user may be allowed to change what they may not read
	if err != nil && !unreadable {
		return err
	}
	if err := p.do(p.Operation); err != nil {
		return err
	}
	a.PrintWarning(plan.Warning())
	return nil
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

// AskToContinue returns the usual question: the plan as a table, and "Continue?".
func (a *App) AskToContinue(ctx context.Context) func(operate.Plan) (bool, error) {
	return func(plan operate.Plan) (bool, error) {
		if err := a.PrintPlan(plan); err != nil || len(plan.Changes) == 0 {
			return false, err
		}
		return true, a.Confirm(ctx, false, "Continue?")
	}
}

// Propose returns the usual steps of an operation.
func (a *App) Propose(ctx context.Context, client *kclient.Client, o operate.Operation) Proposal[operate.Operation] {
	return Proposal[operate.Operation]{
		Operation: o,
		Preview:   func(o operate.Operation) (operate.Plan, error) { return operate.Preview(ctx, client, o) },
		Ask:       a.AskToContinue(ctx),
		Allowed:   client.Config().Allowed,
		Do:        func(o operate.Operation) error { return a.Report(o.Do(ctx, client)) },
	}
}

// CarryOut runs an operation. In a terminal, it first shows the changes and asks for confirmation, unless yes is set. With dry, it only
// shows them.
func (a *App) CarryOut(ctx context.Context, client *kclient.Client, p Proposal[operate.Operation], f ChangeFlags) error {
	if !f.Dry {
		if err := a.MayDoOperation(ctx, client, p.Operation); err != nil {
			return err
		}
	}
	return p.Run(a, f.Dry, a.Asks(f.Yes))
}

// MayDoOperation returns an error if the context or the user's permissions forbid an operation.
func (a *App) MayDoOperation(ctx context.Context, client *kclient.Client, o operate.Operation) error {
	if err := a.RefuseEarly(); err != nil {
		return err
	}
	return operate.Permitted(ctx, client, o)
}

// Report prints the result of an operation.
func (a *App) Report(done any, err error) error {
	if result, isAccepted := errors.AsType[*operate.ConnectorResultError](err); isAccepted {
		return a.reportAccepted(done, result)
	}
	if err != nil {
		return err
	}
	if a.Output == "json" {
		if sentence, ok := done.(string); ok {
			done = map[string]string{"done": sentence, "cluster": a.Name()}
		}
		return a.PrintJSON(done)
	}
	_, err = fmt.Fprintln(a.Out, a.Advice(fmt.Sprint(done))+ChangedCluster(a))
	return err
}

// PrintPlans prints the changes that operations would make now. interest selects the parts of the cluster to read.
func (a *App) PrintPlans(ctx context.Context, client *kclient.Client, interest interests.Interest, all ...operate.Operation) error {
	s, err := observe.Once(ctx, client, operate.WithStreams(ctx, client, interest, all...))
	if err != nil {
		return err
	}
	defer a.Warn(s)
	plans := []operate.Plan{}
	for _, o := range all {
		plan, err := o.Plan(s)
		if checked, ok := o.(operate.Checked); ok && err == nil {
			err = checked.CheckNow(ctx, client)
		}
		if err != nil {
			return err
		}
		plans = append(plans, plan)
	}
	return a.PrintPlan(plans...)
}

func (a *App) PrintPlan(plans ...operate.Plan) error {
	if a.Output == "json" {
		return a.PrintJSON(plans)
	}
	if len(plans) == 1 && isLongMove(plans[0]) && IsTerminal(a.Out) {
		a.printLongMove(plans[0])
		return nil
	}
	var changes []operate.Change
	for _, plan := range plans {
		changes = append(changes, plan.Changes...)
	}
	if len(changes) > 0 {
		changesTable(changes).Print(a.Out)
	} else {
		fmt.Fprintln(a.Out, "nothing would change")
	}
	for _, plan := range plans {
		a.printConsequences(plan)
	}
	return nil
}

func changesTable(changes []operate.Change) *Columns {
	table := NewColumns("WHAT", "NOW", "THEN", "")
	for _, c := range changes {
		table.Add(c.What, cmp.Or(c.Before, "-"), c.After, c.Effect)
	}
	return table
}

func (a *App) printConsequences(plan operate.Plan) {
	if len(plan.Brokers) > 0 {
		printBrokerChanges(a.Out, plan.Brokers)
	}
	if plan.Cost() != "" && len(plan.Changes)+len(plan.Brokers) > 0 {
		fmt.Fprintln(a.Out, a.Advice(plan.Cost()))
	}
}

// printBrokerChanges prints each broker before and after a move.
func printBrokerChanges(out io.Writer, brokers []planner.BrokerChange) {
	percent := func(n int) string {
		if n < 0 {
			return human.Unknown
		}
		return strconv.Itoa(n) + "%"
	}
	table := NewColumns("BROKER", "RACK", ">BYTES", ">DISK", ">PEAK", ">REPLICAS", ">LEADERS", ">IF ONE FAILS")
	for _, b := range brokers {
		change := func(text func(planner.Load) string) string {
			if text(b.Before) == text(b.After) {
				return text(b.After)
			}
			return text(b.Before) + " -> " + text(b.After)
		}
		table.Add(admin.NodeName(b.ID), cmp.Or(b.Rack, "-"),
			change(func(l planner.Load) string { return human.Bytes(l.Bytes) }),
			change(func(l planner.Load) string { return percent(l.Disk) }),
			percent(b.PeakDisk),
			change(func(l planner.Load) string { return strconv.Itoa(l.Replicas) }),
			change(func(l planner.Load) string { return strconv.Itoa(l.Leaders) }),
			change(func(l planner.Load) string { return strconv.Itoa(l.LeadersAfterLoss) }))
	}
	fmt.Fprintln(out)
	table.Print(out)
}

// ChangeFlags has the flags of a command that shows its changes and asks for confirmation.
type ChangeFlags struct{ Dry, Yes bool }

// Define adds --yes and --dry-run to a command, and returns it.
func (f *ChangeFlags) Define(c *cobra.Command) *cobra.Command {
	c.Flags().BoolVarP(&f.Yes, "yes", "y", false, "do not ask for confirmation")
	DryRun(c, &f.Dry)
	return c
}

// Refuse is [App.RefuseEarly], except for a dry run.
func (f ChangeFlags) Refuse(changer Changer) error {
	if f.Dry {
		return nil
	}
	return changer.RefuseEarly()
}

// Change connects to the cluster and runs an operation with its usual steps; see [App.CarryOut].
func (a *App) Change(c *cobra.Command, f ChangeFlags, o operate.Operation) error {
	if err := f.Refuse(a); err != nil {
		return err
	}
	return a.WithClientFor(c.Context(), o, func(client *kclient.Client) error {
		return a.CarryOut(c.Context(), client, a.Propose(c.Context(), client, o), f)
	})
}
