package fault

import (
	"context"
	"errors"
	"sync"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
)

// proposal is the common part of the [cli.Proposal] of an order and of a healing.
type proposal struct {
	cli.Usual
	client    *control.Client
	status    cluster.Status // before the change
	operation fault.Operation
	mayChange func() error // nil for the undo of a fault, which is always allowed

	hasStarted bool
	steps      int
	unprinted  error
}

func (p *proposal) Allowed() error {
	if p.mayChange == nil {
		return nil
	}
	return p.mayChange()
}

// prepare plans the operation. report gets its progress.
func (p *proposal) prepare(ctx context.Context, report func(fault.Step)) (*operate.Prepared, error) {
	return fault.Prepare(ctx, fault.Env{Supervisor: p.client, Report: report, MayChange: p.mayChange, Advice: p.App.Advice}, p.operation)
}

func (p *proposal) Start() { p.hasStarted = true }

func (p *proposal) printStep(s fault.Step) {
	p.steps++
	p.unprinted = errors.Join(p.unprinted, tell(&p.App.Streams, s))
}

// explain adds advice to the error of a plan, such as one for a cluster that is down. A report has explained any other error.
func (p *proposal) explain(err error) error {
	if p.hasStarted {
		return err
	}
	return cli.Misnamed(p.App.Advise(err))
}

// orderProposal is the proposal to cause a fault.
type orderProposal struct {
	proposal
	causing *fault.Causing
}

// decideOrder asks about an order if it needs an answer, and carries it out.
func decideOrder(
	ctx context.Context, a *cli.App, client *control.Client, o cluster.Order, status cluster.Status, targets []fault.Target, yes bool,
) error {
	causing := &fault.Causing{Order: o, FollowsRoles: true, Asks: a.Asks(yes)}
	p := &orderProposal{proposal{Usual: cli.Usual{App: a}, client: client, status: status, operation: causing}, causing}
	if needsPermission(o, targets) {
		p.mayChange = sync.OnceValue(a.Allowed)
	}
	asking := cli.AskIfHarmful
	if fault.NeedsAnswer(o) {
		asking = cli.AskInTerminal
	}
	return p.explain(cli.Decide(ctx, a, p, cli.ChangeFlags{Yes: yes}, asking))
}

func (p *orderProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	return p.prepare(ctx, func(s fault.Step) {
		s.Text = p.App.Advice(s.Text)
		p.printStep(s)
	})
}

// Ask shows the effects of the fault. After warnings, the user has to type the name of the cluster.
func (p *orderProposal) Ask(ctx context.Context, _ operate.Plan) (bool, error) {
	q, name := p.causing.Show(), p.status.Name
	printFacts(p.App, p.App.Err, q.Effects())
	if !q.Warned {
		return true, p.App.Confirm(ctx, false, q.Title+" of cluster "+name+"?")
	}
	return true, p.App.Typed(ctx, q.Title+" anyway? Type "+name+" to confirm: ", name)
}

func (p *orderProposal) Start() {
	p.proposal.Start()
	o := p.causing.Order
	if starts := o.Verb == cluster.Start || o.Verb == cluster.Restart; starts && !o.Changes() {
		cli.WarnOfEdit(p.App, p.status)
	}
}

func (p *orderProposal) Report(_ context.Context, _ operate.Result, err error) error {
	return errors.Join(p.App.Advise(err), p.unprinted)
}
