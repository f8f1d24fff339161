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
	if request, _ := w.(reassign.Request); request.Continue && !f.Dry && !a.Asks(f.Yes) { // the first run has accepted the harms
		f.Yes = true
	}
	p := moveProposal{Usual: a.Propose(client, operate.Mover{Work: w}), isAccepted: f.Yes && !f.Dry, result: result}
	p.Env.Listener = a.MoveListener()

	err := a.CarryOut(ctx, p, f)
	if _, lacksBroker := errors.AsType[planner.TooFewBrokersError](err); lacksBroker && !a.Foreign() && a.Targets == nil {
		return fmt.Errorf("%w, or add a broker with kdrill add broker", err)
	}
	return err
}

// moveProposal is the proposal of an [operate.Mover].
type moveProposal struct {
	Usual
	isAccepted bool // with all harms
	result     func(done string) any
}

// Prepare reads no plan for an accepted move, because the run plans before it changes anything.
func (p moveProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	if p.isAccepted {
		return operate.PrepareUnexamined(p.Env, p.Operation), nil
	}
	return p.Usual.Prepare(ctx)
}

func (p moveProposal) Start() { p.App.Extent.Set(p.App.Advice(MovesMayRemain)) }

func (p moveProposal) Report(_ context.Context, result operate.Result, err error) error {
	return p.App.Report(p.result(result.Done), err)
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
