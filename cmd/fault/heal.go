package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func NewHeal(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	return f.Define(&cobra.Command{
		Use:   "heal [NODE…]",
		Short: "Heal faults: resume paused nodes, start stopped ones, repair their links",
		Long: "Heal all faults, or the faults of the named nodes: resume paused nodes, start stopped ones " +
			"and repair their links. The command\n" +
			"returns when these nodes are ready again. An id from \"kdrill faults\", such as f3, heals only that fault.\n\n" +
			"If a topic allows unclean elections, or a disk has lost records, heal first starts the brokers that have all records. If " +
			"records would still be lost, heal asks for confirmation, or needs --yes in a script. It also asks before it starts a broker " +
			"with the last copy of records that an unclean election has dropped, unless you name that broker.\n\n" +
			"If \"kdrill restart\" stopped because a node failed with a new engine or config, heal restores the old engine or config " +
			"on all changed nodes.\n\n" +
			roleHelp,
		Example: "  kdrill heal\n  kdrill heal broker-1\n  kdrill heal f3",
		RunE:    func(c *cobra.Command, nodes []string) error { return heal(c.Context(), a, nodes, f) },

		Annotations: cli.ActsOn(cli.Processes),
	})
}

const nothingToHeal = "nothing to heal"

func isDown(ctx context.Context, client *control.Client) bool {
	_, err := client.Passive().Status(ctx)
	return errors.Is(err, cluster.ErrDown)
}

func heal(ctx context.Context, a *cli.App, words []string, f cli.ChangeFlags) error {
	client, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	if a.Foreign() && a.Targets == nil && len(words) == 0 && isDown(ctx, client) { // asking would start a recorder
		fmt.Fprintln(a.Err, nothingToHeal)
		return nil
	}
	cli.NameCluster(a)
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	nodes := words
	if !fault.AreIDs(words) {
		targets, err := fault.Resolve(ctx, status, words)
		if err != nil {
			return cli.Misnamed(err)
		}
		nodes = fault.Names(targets)
	}

	healing := fault.Healing{Nodes: nodes, ByID: fault.AreIDs(nodes), Words: words, By: "command line"}
	p := &healProposal{proposal{Usual: cli.Usual{App: a}, client: client, status: status, operation: healing}, healing}
	return p.explain(cli.Decide(ctx, a, p, f, cli.AskIfHarmful))
}

// healProposal is the proposal to heal some nodes, or all of them and the faults of applications.
type healProposal struct {
	proposal
	healing fault.Healing
}

func (p *healProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	return p.prepare(ctx, p.printStep)
}

func (p *healProposal) Ask(ctx context.Context, plan operate.Plan) (bool, error) {
	p.App.PrintWarning(plan.Warning())
	return true, p.App.Confirm(ctx, false, "Heal anyway?")
}

// PrintDry adds the brokers that start first.
func (p *healProposal) PrintDry(ctx context.Context, plan operate.Plan) error {
	if first, isOrdered := fault.PlanStarts(ctx, p.status, p.healing.Nodes...).Awaited(); isOrdered {
		plan.Changes[0].Effect = "first " + admin.NodeNames(first.Leaders)
	}
	return p.App.PrintPlan(plan)
}

// Report also ends the faults of applications, if the proxy is among the nodes.
func (p *healProposal) Report(ctx context.Context, _ operate.Result, err error) error {
	a, nodes := p.App, p.healing.Nodes
	if p.healing.ByID {
		return errors.Join(a.Advise(cli.Misnamed(err)), p.unprinted)
	}

	healed := p.steps
	if proxy, _ := p.status.Proxy(); len(nodes) == 0 || slices.Contains(nodes, proxy.Name) {
		ended, failed := fault.HealApplications(ctx, p.client)
		if healed += ended; ended > 0 && a.Output == "text" {
			fmt.Fprintf(a.Out, "%s of applications ended\n", human.Plural(ended, "fault"))
		}
		err = errors.Join(err, failed)
	}
	if err == nil && healed == 0 {
		fmt.Fprintln(a.Err, nothingToHeal)
	}
	return errors.Join(a.Advise(err), p.unprinted)
}
