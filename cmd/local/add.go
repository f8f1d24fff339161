package local

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

func NewAdd(a *cli.App) *cobra.Command {
	add := &cobra.Command{
		Use:   "add",
		Short: "Add nodes to a local cluster",
		Args:  cli.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.Usagef("add: the kind of node is missing: use kdrill add broker, coordinator, controller or registry")
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	for _, kind := range []struct {
		role  cluster.Role
		short string
	}{
		{cluster.Broker, "Add a broker to a local cluster and start it"},
		{cluster.Coordinator, "Add a ZooKeeper node to a local cluster, and restart the others one at a time"},
		{cluster.Controller, "Add a controller to a local cluster in KRaft mode, and start it"},
		{cluster.Registry, "Add a schema registry to a local cluster and start it"},
	} {
		var timeout time.Duration
		c := &cobra.Command{
			Use:   string(kind.role),
			Short: kind.short,
			Args:  cli.NoArgs,
			RunE:  func(c *cobra.Command, _ []string) error { return addMember(c.Context(), a, kind.role, timeout) },
		}
		c.Flags().Var(human.NewDurationFlag(&timeout, 0), "timeout", fmt.Sprintf(
			"how long to wait until the %s is ready (default 1m, or 5m with JVMs)", kind.role))
		add.AddCommand(c)
	}
	return add
}

func addMember(ctx context.Context, a *cli.App, role cluster.Role, timeout time.Duration) error {
	client, err := a.OpenLocal()
	if err != nil {
		return err
	}
	cli.NameCluster(a)
	report := func(s fault.Step) { fmt.Fprintln(a.Err, s.Text) }
	n, err := Addition{Cluster: client, Role: role, By: "command line", Timeout: timeout, Report: report}.Do(ctx)
	if err != nil {
		return a.Advise(err)
	}
	if a.Output == "json" {
		return a.PrintJSON(n)
	}
	if role == cluster.Registry {
		n.Address = "http://" + n.Address
	}
	_, err = fmt.Fprintf(a.Out, "%s serves on %s (pid %d)\n", n.Name, n.Address, n.PID)
	return err
}

// Addition is a new node for a local cluster.
type Addition struct {
	Cluster *control.Client
	Role    cluster.Role
	By      string
	Timeout time.Duration // for each node; 0 for the cluster's default
	Report  func(fault.Step)
}

// Do adds the node, and returns it when it serves.
func (a Addition) Do(ctx context.Context) (n cluster.NodeStatus, err error) {
	name, err := a.Cluster.AddMember(ctx, a.Role, a.By)
	if err != nil {
		return n, err
	}
	if n, err = a.await(ctx, name); err != nil || a.Role != cluster.Coordinator {
		return n, err
	}
	if err := a.restartEnsemble(ctx, name); err != nil {
		return n, fmt.Errorf("%s was added, but has no vote until you run kdrill restart coordinators: %w", name, err)
	}
	return a.await(ctx, name)
}

func (a Addition) await(ctx context.Context, name string) (cluster.NodeStatus, error) {
	timeout := cmp.Or(a.Timeout, a.Cluster.StartTimeout())
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	n, err := a.Cluster.Await(limited, name, func(n cluster.NodeStatus) bool {
		return n.State == cluster.Serving || n.State == cluster.Exited
	})
	switch {
	case ctx.Err() != nil:
		return n, fmt.Errorf("interrupted: %s was added and is still starting; kdrill ps shows its state", name)
	case limited.Err() != nil:
		problem := fmt.Errorf("%s was added but does not serve after %s", name, timeout)
		return n, shell.Suggest(problem, "see", shell.Command("kdrill logs", name))
	case err == nil && n.State == cluster.Exited:
		return n, fmt.Errorf("%s was added but did not start: %s; kdrill start %s tries again", name, n.Failure(), name)
	}
	return n, err
}

// restartEnsemble lets the older ZooKeeper nodes read the new list of servers. The leader is the last one, so that all voters of the
// next election have that list.
func (a Addition) restartEnsemble(ctx context.Context, added string) error {
	status, err := a.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	all, err := fault.Resolve(ctx, status, []string{"coordinator-leader", cluster.AllQuorumNodes})
	if err != nil {
		return err
	}
	names := slices.DeleteFunc(fault.Names(all), func(name string) bool { return name == added })
	slices.Reverse(names)
	restart := &fault.Causing{Order: cluster.Order{Verb: cluster.Restart, Nodes: names, By: a.By, Timeout: a.Timeout}}
	_, err = fault.PrepareUnexamined(fault.Env{Supervisor: a.Cluster, Report: a.Report}, restart).Run(ctx, operate.Yes)
	return err
}
