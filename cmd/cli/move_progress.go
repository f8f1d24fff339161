package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
)

// MovesMayRemain is the [Extent] of a command that moves replicas.
const MovesMayRemain = "replicas may be moving, and a throttle may remain: see kdrill topic move --list"

// MovesPerBroker adds the flag --moves-per-broker to a command.
func MovesPerBroker(c *cobra.Command, text *string) {
	c.Flags().StringVar(text, "moves-per-broker", "", "number of replicas that a broker sends or receives at a time (default 5)")
}

// RunMover carries out work with its progress, and prints the value that result returns.
func (a *App) RunMover(ctx context.Context, client *kclient.Client, w reassign.Work, f ChangeFlags, result func(string) any) error {
	p := a.Propose(ctx, client, operate.Mover{Work: w})
	isUnattended := !f.Dry && !a.Asks(f.Yes)
	request, _ := w.(reassign.Request)
	var checked reassign.Work // by the last preview
	p.Preview = func(o operate.Operation) (operate.Plan, error) {
		if isUnattended && (f.Yes || request.Continue) { // the harms are accepted, and the run plans before it changes anything
			return operate.Plan{}, nil
		}
		plan, err := operate.Preview(ctx, client, o)
		checked = plan.Work()
		return plan, err
	}
	p.Do = func(bound operate.Operation) error {
		mover := bound.(operate.Mover)
		if isUnattended && checked != nil {
			mover.Work = checked
		}
		a.Extent.Set(a.Advice(MovesMayRemain))
		done, err := mover.Run(ctx, client, a.MoveListener())
		return a.Report(result(done), err)
	}

	err := a.CarryOut(ctx, client, p, f)
	if _, lacksBroker := errors.AsType[planner.TooFewBrokersError](err); lacksBroker && !a.Foreign() && a.Targets == nil {
		return fmt.Errorf("%w, or add a broker with kdrill add broker", err)
	}
	return err
}

// MoveListener prints the warnings of a move. In a terminal, it also keeps the progress in the last line.
func (a *App) MoveListener() reassign.Listener {
	warn := func(text string) { a.PrintWarning(a.Advice(text)) }
	return reassign.Listener{
		Warn:     warn,
		Notify:   warn,
		Progress: a.replaceLine,
		Report:   func(p reassign.Progress) { a.replaceLine(MoveBar(p)) },
	}
}

// MoveBar returns the progress of a plan in one line.
func MoveBar(p reassign.Progress) string {
	const cells = 20
	if !p.IsActive() {
		return p.String()
	}
	full := p.Percent * cells / 100
	return "[" + strings.Repeat("#", full) + strings.Repeat("-", cells-full) + "] " + p.String()
}

// replaceLine cuts the text, because a line that wraps cannot be replaced.
func (a *App) replaceLine(text string) {
	const columns = 79
	if IsTerminal(a.Err) {
		Control(a.Err, "\r\x1b[K")
		fmt.Fprintf(a.Err, "%.*s", columns, text)
	}
}
