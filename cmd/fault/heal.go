package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func NewHeal(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "heal [NODE…]",
		Short: "Heal faults: resume paused nodes, start stopped ones, repair their links",
		Long: "Heal all faults, or the faults of the named nodes: resume paused nodes, start stopped ones " +
			"and repair their links. The command\n" +
			"returns when these nodes are ready again. An id from \"kdrill faults\", such as f3, heals only that fault.\n\n" +
			"If a restart has stopped at a node that failed with a new engine or setting, heal takes all changed nodes back.\n\n" +
			roleHelp,
		Example: "  kdrill heal\n  kdrill heal broker-1\n  kdrill heal f3",
		RunE:    func(c *cobra.Command, nodes []string) error { return heal(c.Context(), a, nodes) },

		Annotations: cli.ActsOn(cli.Processes),
	}
}

const nothingToHeal = "nothing to heal"

func isDown(ctx context.Context, client *control.Client) bool {
	_, err := client.Passive().Status(ctx)
	return errors.Is(err, cluster.ErrDown)
}

func heal(ctx context.Context, a *cli.App, words []string) error {
	client, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	if a.Foreign() && a.Targets == nil && len(words) == 0 && isDown(ctx, client) { // asking would start a recorder
		fmt.Fprintln(a.Err, nothingToHeal)
		return nil
	}
	cli.NameCluster(a)
	if fault.AreIDs(words) {
		return undo(ctx, a, client, words)
	}
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	targets, err := fault.Resolve(ctx, status, words)
	if err != nil {
		return cli.Misnamed(err)
	}
	var unprinted error
	healed := 0
	err = fault.Heal(ctx, client, "command line", func(s fault.Step) {
		healed++
		unprinted = errors.Join(unprinted, tell(&a.Streams, s))
	}, fault.Names(targets)...)
	if proxy, _ := status.Proxy(); len(words) == 0 || slices.Contains(fault.Names(targets), proxy.Name) {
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
