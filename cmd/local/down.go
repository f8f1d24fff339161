package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/internal/atomicfile"
)

func NewDown(a *cli.App) *cobra.Command {
	var purge, yes, afterInput bool
	c := &cobra.Command{
		Use:   "down",
		Short: "Stop all nodes of a local cluster",
		Long: `Stop all nodes of a local cluster and its supervisor.

For a cluster that kdrill did not start (--bootstrap-server), this stops only kdrill's own processes: the supervisor, which records the
cluster's events, and any kdrill clients and proxies. The cluster keeps running.`,
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if !afterInput {
				return down(c.Context(), a, purge, yes)
			}
			left := endCommandAfter(c.Context(), a.In)
			return errors.Join(left, down(c.Context(), a, purge, yes))
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.Flags().BoolVar(&purge, "purge", false, "also delete the cluster with all its data; asks first, but only on a terminal")
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	c.Flags().BoolVar(&afterInput, "after-input", false, "wait until the standard input ends: for kdrill run")
	_ = c.Flags().MarkHidden("after-input")
	return c
}

// downed is the JSON output of down.
type downed struct {
	Name    string `json:"name"`
	Stopped bool   `json:"stopped"` // false if the cluster was already down
	Purged  bool   `json:"purged"`
}

func down(ctx context.Context, a *cli.App, purge, yes bool) error {
	client, err := a.Supervisor(ctx)
	if client == nil && errors.Is(err, cluster.ErrNotFound) {
		return tellDown(&a.Streams, downed{Name: a.Cluster}, "there is no cluster %s: nothing to stop", a.Cluster)
	}
	if client == nil {
		return err
	}
	if purge && a.Asks(yes) {
		if err := confirmPurge(ctx, a, client); err != nil {
			return err
		}
	}
	var leftovers error
	if purge && a.Foreign() {
		leftovers = endClients(ctx, &a.Streams, client)
	}
	ran, err := client.Down(ctx, purge)
	if errors.Is(err, context.Canceled) {
		return cli.Interrupted("interrupted: cluster " + client.Name() + " may still run, and may still have its data: repeat the command")
	}
	if err == nil && a.Foreign() {
		err = endFormer(ctx, &a.Connection, client, purge)
	}
	if err != nil {
		return err
	}
	if purge && !a.Foreign() {
		cli.ForgetLayouts(client.Name())
	}
	done := downed{Name: client.Name(), Stopped: ran, Purged: purge}
	said := map[bool]string{true: "cluster %s is down", false: "cluster %s is down already"}[ran]
	if a.Foreign() {
		said = "kdrill no longer records events of %s; the cluster keeps running"
	}
	if purge {
		return cmp.Or(tellDown(&a.Streams, done, said+"; %s was deleted", client.Name(), client.Directory()), leftovers)
	}
	return tellDown(&a.Streams, done, said, client.Name())
}

// confirmPurge asks before a cluster is deleted, and again if another cluster has taken its name meanwhile.
func confirmPurge(ctx context.Context, a *cli.App, client *control.Client) error {
	question := fmt.Sprintf("Stop cluster %s and delete %s with all its data?", client.Name(), client.Directory())
	if a.Foreign() {
		question = fmt.Sprintf("Delete the recorded events of %s? The cluster keeps running.", client.Name())
	}
	for {
		replaced, err := atomicfile.IsReplacedDuring(client.Directory(), func() error { return a.Confirm(ctx, false, question) })
		if err != nil || !replaced {
			return err
		}
		fmt.Fprintf(a.Err, "Cluster %s was created again while the question was open. Nothing was done yet.\n", client.Name())
	}
}

// lastPatience limits the deletion of the clients' topics and groups.
const lastPatience = 10 * time.Second

// endClients removes the measuring clients with their topics and groups, and names those that it cannot delete.
func endClients(ctx context.Context, w *cli.Streams, client *control.Client) error {
	team := measure.Team{Cluster: client, By: "command line", Timeout: lastPatience}
	running, err := team.Look(ctx)
	if err != nil {
		return nil
	}
	kept, err := team.Discard(ctx)
	for _, group := range kept {
		fmt.Fprintln(w.Err, "kdrill: "+measure.DescribeKept(group))
	}
	if err != nil {
		return operate.Unfinished(fmt.Sprintf("could not delete %s: delete them yourself on %s", measure.Left(running), client.Name()))
	}
	return nil
}

// endFormer stops the recording of clusters that had the same address before. It deletes no topics, because another cluster has the
// address now.
func endFormer(ctx context.Context, conn *cli.Connection, now *control.Client, purge bool) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	for _, former := range cluster.FindAttached(stateDir, cluster.Attached{Name: conn.ClusterName(), Bootstrap: conn.Bootstrap}) {
		client, wrong := control.Attach(stateDir, former)
		if wrong == nil && client.Directory() != now.Directory() {
			_, wrong = client.Down(ctx, purge)
		}
		err = errors.Join(err, wrong)
	}
	return err
}

func tellDown(w *cli.Streams, d downed, format string, args ...any) error {
	if w.Output == "json" {
		return w.PrintJSON(d)
	}
	_, err := fmt.Fprintf(w.Out, format+"\n", args...)
	return err
}
