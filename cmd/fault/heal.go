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
			"If \"kdrill restart\" stopped because a node failed with a new engine or setting, heal restores the old engine or setting " +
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

	return cli.Proposal[[]string]{
		Operation: nodes, IsRoutine: true,
		Preview: func(nodes []string) (operate.Plan, error) { return planHeal(ctx, a, client, nodes, words) },
		Ask:     func(plan operate.Plan) (bool, error) { return true, confirmLoss(ctx, a, plan) },
		Allowed: func() error { return nil }, // the undo of a fault is always allowed
		Do: func(nodes []string) error {
			if fault.AreIDs(nodes) {
				return undo(ctx, a, client, nodes)
			}
			return healNodes(ctx, a, client, status, nodes)
		},
		PrintDry: func(plan operate.Plan) error { return printHeal(ctx, a, status, nodes, plan) },
	}.Run(a, f)
}

// planHeal returns a plan whose only harm is the loss of records by the return of a broker.
func planHeal(ctx context.Context, a *cli.App, client *control.Client, nodes, words []string) (operate.Plan, error) {
	change := operate.Change{What: "any fault", Before: "open", After: "healed"}
	if fault.AreIDs(nodes) {
		change.What = human.And(nodes)
	} else if len(nodes) > 0 {
		change.What += " of " + human.And(nodes)
	}
	err := fault.CheckStarts(ctx, client, nodes, words)
	if loss, isLoss := errors.AsType[fault.StartsError](err); isLoss {
		return operate.PlanOf(change, nil, operate.Consequence{Text: a.Advice(loss.Harm), Harm: operate.LosesData}), nil
	}
	return operate.PlanOf(change, nil), a.Advise(err)
}

func confirmLoss(ctx context.Context, a *cli.App, plan operate.Plan) error {
	a.PrintWarning(plan.Warning())
	return a.Confirm(ctx, false, "Heal anyway?")
}

// printHeal prints a dry run, with the brokers that start first.
func printHeal(ctx context.Context, a *cli.App, status cluster.Status, nodes []string, plan operate.Plan) error {
	if first, isOrdered := fault.PlanStarts(ctx, status, nodes...).Awaited(); isOrdered {
		plan.Changes[0].Effect = "first " + admin.NodeNames(first.Leaders)
	}
	return a.PrintPlan(plan)
}

// healNodes heals some nodes, or all of them and the faults of applications.
func healNodes(ctx context.Context, a *cli.App, client *control.Client, status cluster.Status, nodes []string) error {
	var unprinted error
	healed := 0
	err := fault.Heal(ctx, client, "command line", func(s fault.Step) {
		healed++
		unprinted = errors.Join(unprinted, tell(&a.Streams, s))
	}, nodes...)
	if proxy, _ := status.Proxy(); len(nodes) == 0 || slices.Contains(nodes, proxy.Name) {
		ended, failed := fault.HealApplications(ctx, client)
		if healed += ended; ended > 0 && a.Output == "text" {
			fmt.Fprintf(a.Out, "%s of applications ended\n", human.Plural(ended, "fault"))
		}
		err = errors.Join(err, failed)
	}
	if err == nil && healed == 0 {
		fmt.Fprintln(a.Err, nothingToHeal)
	}
	return errors.Join(a.Advise(err), unprinted)
}

func undo(ctx context.Context, a *cli.App, client *control.Client, ids []string) error {
	var unprinted error
	err := fault.Undo(ctx, client, "command line", func(s fault.Step) { unprinted = errors.Join(unprinted, tell(&a.Streams, s)) }, ids...)
	return errors.Join(a.Advise(cli.Misnamed(err)), unprinted)
}
