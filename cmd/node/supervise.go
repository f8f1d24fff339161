package node

import (
	"context"
	"log/slog"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/supervise"
	"kdrill/cmd/cli"
	"kdrill/cmd/node/logfile"
	"kdrill/internal/background"
	"kdrill/internal/idle"
)

func NewSupervise(a *cli.App) *cobra.Command {
	var path string
	c := &cobra.Command{
		Use:   "supervise",
		Short: `Run the supervisor of a local cluster in the foreground; "kdrill up" does this for you`,
		Long: "Run the supervisor of a local cluster in the foreground; \"kdrill up\" does this for you.\n\n" +
			"The supervisor starts and watches the nodes. If it is interrupted, the nodes keep running, and the next supervisor takes " +
			"over.",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return runSupervisor(c.Context(), a, path) },

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.Flags().StringVar(&path, "log", "", "write the log to this file instead of standard error; after 16 MB it is renamed to FILE.1")
	return c
}

func runSupervisor(ctx context.Context, a *cli.App, path string) error {
	if _, err := a.OpenLocal(); err != nil {
		return err
	}
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	if err := supervise.MarkSupervisor(stateDir, a.Cluster); err != nil {
		return err
	}
	out := a.Err
	if path != "" {
		file, err := logfile.Open(path)
		if err != nil {
			return err
		}
		out = file
	}
	log := slog.New(slog.NewTextHandler(out, nil))
	supervisor := supervise.New(supervise.Config{StateDir: stateDir, Name: a.Cluster, Log: log, Permit: fault.Permit, Tracked: true})
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var tracking background.Tasks
	tracking.Go(func() {
		select {
		case <-supervisor.Serving():
			background.Go(func() { limitBetweenEvents(ctx, supervisor) })
			recovery.NewTracker(supervisor, log).Run(ctx)
		case <-ctx.Done():
		}
	})
	defer background.Changing("The nodes keep running, and the next command starts another supervisor.")()
	err = supervisor.Run(ctx)
	stop()
	tracking.Wait()
	return err
}

// limitBetweenEvents limits an idle supervisor to one processor, until the next event such as a fault.
func limitBetweenEvents(ctx context.Context, supervisor *supervise.Supervisor) {
	limiter := idle.Start(ctx, idle.NodeCPU)
	for {
		select {
		case <-supervisor.NextEvent():
			limiter.NoteWork()
		case <-ctx.Done():
			return
		}
	}
}
