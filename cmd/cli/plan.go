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
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

// DryRun adds the flag --dry-run to a command.
func DryRun(c *cobra.Command, dry *bool) {
	c.Flags().BoolVar(dry, "dry-run", false, "show the changes without making them")
}

// AddConfirmTimeout adds the flag --timeout to a command whose change waits until the brokers report it, and returns the command.
func AddConfirmTimeout(a *App, c *cobra.Command) *cobra.Command {
	c.Flags().Var(human.NewDurationFlag(&a.confirmTimeout, operate.ConfirmTimeout), "timeout",
		"how long to wait until the brokers report the change; exit with status 4 if they take longer")
	return c
}

// RefuseEarly returns an error if the context forbids changes, whatever the user answers. Call it before any question or input.
func (a *App) RefuseEarly() error {
	if err := a.Settle(); err != nil {
		return err
	}
	if a.ReadOnly || (a.Named != nil && (a.Named.Locked() || !a.Asks(false))) { // in these cases, the check asks nothing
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

// Propose returns the usual proposal of an operation.
func (a *App) Propose(client *kclient.Client, o operate.Operation) Usual {
	return Usual{App: a, Env: operate.Env{Client: client, Journal: client.Config().Journal}, Operation: o}
}

// OperationProposal is a [Usual], or a type that embeds it.
type OperationProposal interface {
	Proposal
	usual() Usual
}

func (u Usual) usual() Usual { return u }

// CarryOut is [Decide] after a check of the user's permissions. A dry run prints its plan before that check.
func (a *App) CarryOut(ctx context.Context, p OperationProposal, f ChangeFlags) error {
	client, o := p.usual().Env.Client, p.usual().Operation
	operate.ConnectAhead(client, o)
	if f.Dry {
		if err := Decide(ctx, a, p, f, AskInTerminal); err != nil {
			return err
		}
		return operate.Permitted(ctx, client, o)
	}
	if err := a.MayDoOperation(ctx, client, o); err != nil {
		return err
	}
	return Decide(ctx, a, p, f, AskInTerminal)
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
		PrintTable(a.Out, changesTable(changes))
	} else {
		fmt.Fprintln(a.Out, "nothing would change")
	}
	for _, plan := range plans {
		a.printConsequences(plan)
	}
	return nil
}

func changesTable(changes []operate.Change) *document.Table {
	table := document.NewTable(
		tabular.Text.Titled("what"), tabular.Text.Titled("now"), tabular.Text.Titled("then"), tabular.Text.Titled(""),
	)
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
		return human.Compact(human.Percent(n))
	}
	table := document.NewTable(
		tabular.Name.Titled("broker"), tabular.Value.Titled("rack").Optional(3), tabular.Figure.Titled("bytes"),
		tabular.Figure.Titled("disk"), tabular.Figure.Titled("peak"), tabular.Figure.Titled("replicas").Optional(1),
		tabular.Figure.Titled("leaders").Optional(2), tabular.Figure.Titled("if one fails").Optional(4),
	)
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
	PrintTable(out, table)
}

// ChangeFlags has the flags of a command that shows its changes and asks for confirmation.
type ChangeFlags struct {
	Dry, Yes  bool
	SkipsDone bool // --if-exists or --if-not-exists
}

// IfExists adds --if-exists to a command, and returns it.
func (f *ChangeFlags) IfExists(c *cobra.Command) *cobra.Command {
	c.Flags().BoolVar(&f.SkipsDone, "if-exists", false, "skip what does not exist, instead of failing")
	return c
}

// IfNotExists adds --if-not-exists to a command, and returns it.
func (f *ChangeFlags) IfNotExists(c *cobra.Command) *cobra.Command {
	c.Flags().BoolVar(&f.SkipsDone, "if-not-exists", false, "leave what already exists unchanged, and succeed")
	return c
}

// ReportNoChange prints the result of a change that has nothing left to do, after the reasons.
func ReportNoChange(a *App, f ChangeFlags, skipped ...error) error {
	printSkipped(a, skipped...)
	if f.Dry {
		return a.PrintPlan(operate.Plan{})
	}
	return a.Report("Nothing to change.", nil)
}

func printSkipped(a *App, reasons ...error) {
	for _, reason := range reasons {
		a.PrintWarning("skipped: " + plain.Line(DescribeError(a, reason)))
	}
}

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
		if f.SkipsDone {
			rest, skipped, err := operate.Remaining(c.Context(), client, o)
			if err != nil {
				return err
			}
			if o = rest; rest == nil {
				return ReportNoChange(a, f, skipped...)
			}
			printSkipped(a, skipped...)
		}
		return a.CarryOut(c.Context(), a.Propose(client, o), f)
	})
}
