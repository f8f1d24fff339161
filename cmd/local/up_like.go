package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/pflag"

	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/cluster/clone"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// originalTiming is the value of --timing that copies the timeouts.
const originalTiming = "original"

// likeFlags has the flags of kdrill up for a copy of another cluster.
type likeFlags struct {
	source, at, data string
	stopped          string
	topics           []string
	quorumRacks      []string
	traffic          bool
}

func (l *likeFlags) define(flags *pflag.FlagSet) {
	flags.StringVar(&l.source, "like", "", "start a local copy of a cluster, without its records; give the cluster's name, its "+
		"host:port, an exported recording, or a file with the output of kafka-topics --describe; "+
		"add --timing "+originalTiming+" to copy the timeouts too")
	flags.StringSliceVar(&l.topics, "topics", nil, "with --like, copy only these topics, such as 'orders,payments-*'")
	flags.StringSliceVar(&l.quorumRacks, "quorum-racks", nil,
		"with --like, the rack of each ZooKeeper node or controller, such as a,a,b; "+
			"write "+clone.NoRack+" for a node that is in no broker's rack")
	flags.StringVar(&l.data, "data", "200MB",
		"with --like, the maximum total size of the records that kdrill generates for the copy, counting all replicas")
	flags.StringVar(&l.at, "at", "",
		"with --like and a recording, copy the cluster as of this time, such as 03:12; 10m means ten minutes before the recording ends "+
			"(default: its end)")
}

// defineAll also adds the flags that do not suit a drill, which needs all brokers and has its own clients.
func (l *likeFlags) defineAll(flags *pflag.FlagSet) {
	l.define(flags)
	flags.BoolVar(&l.traffic, "traffic", false, "with --like, start clients that imitate the original's mix of writes and reads")
	flags.StringVar(&l.stopped, "stopped", "",
		"with --like, which of the original's down brokers were shut down cleanly, such as 2,3 (default: treat them all as crashed)")
}

// options checks the flags of a copy.
func (l likeFlags) options(f UpFlags) (o clone.Options, err error) {
	for _, flag := range []string{"brokers", "racks"} {
		if f.Given(flag) {
			return o, cli.Usagef("--like takes the %s from the original: leave out --%[1]s", flag)
		}
	}
	if !f.wait {
		return o, cli.Usagef("--like must wait for the nodes to create the topics: leave out --wait=false")
	}
	o = clone.Options{Topics: l.topics, Timeouts: f.timing == originalTiming, Traffic: l.traffic, QuorumInRacks: f.quorumInRacks}
	if o.QuorumRacks = l.quorumRacks; f.quorumInRacks && len(o.QuorumRacks) > 0 {
		return o, cli.Usagef("--quorum-racks already places the quorum: leave out --quorum-in-racks")
	}
	if len(o.QuorumRacks) > cluster.MaxNodes {
		return o, cli.Usagef("--quorum-racks: a quorum has at most %d nodes", cluster.MaxNodes)
	}
	if o.Settings, err = cluster.ParseSettings(f.set); err != nil {
		return o, cli.Usagef("--set %w", err)
	}
	if f.Given("coordinators") {
		o.Quorum = f.Coordinators
		if o.Quorum < 1 || o.Quorum > 100 {
			return o, cli.Usagef("--coordinators %d: must be 1 to 100 for a copy", o.Quorum)
		}
	}
	if o.Stopped, err = reassign.ReadBrokers(l.stopped); err != nil {
		return o, cli.Usagef("--stopped: %w", err)
	}
	if o.Bytes, err = human.ParseBytes(l.data); err != nil {
		return o, cli.Usagef("--data: %w", err)
	}
	return o, nil
}

// refuseWithoutSource returns an error for a flag that only a copy has.
func refuseWithoutSource(f UpFlags) error {
	for _, flag := range []string{"topics", "data", "at", "traffic", "stopped", "quorum-racks"} {
		if f.Given(flag) {
			return cli.Usagef("--%s is for a copy of a cluster: add --like, or leave it out", flag)
		}
	}
	return nil
}

// upLike starts a copy. --cluster names it, and all other connection flags describe the way to the original.
func upLike(ctx context.Context, a *cli.App, f UpFlags, l likeFlags) error {
	if a.Given("context") || a.Given("bootstrap-server") || a.Given("targets") {
		return cli.Usagef("--like names the original, and --cluster the copy: leave out --context, --bootstrap-server and --targets")
	}
	if os.Getenv(cli.ContextVariable) != "" && !a.Given("cluster") {
		return cli.Usagef("%s sends later commands to another cluster than the copy: name the copy with --cluster", cli.ContextVariable)
	}
	read, err := l.findSource(*a)
	if err != nil {
		return err
	}
	a.Leave()
	a.Settled = true
	if err := AskListen(ctx, &a.Streams, f); err != nil {
		return err
	}
	began := time.Now()
	c := copying{app: a, flags: f, like: l, read: read, report: cli.Progress(a)}
	client, err := c.run(ctx)
	cli.EndProgress(a)
	if err != nil {
		return err
	}
	if err := useDefault(a); err != nil {
		return err
	}
	if err := c.print(ctx, client, began); err != nil {
		return err
	}
	return printCurrent(a)
}

// printCurrent names the cluster that later commands change, because that may still be the original.
func printCurrent(a *cli.App) error {
	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	current := cmp.Or(os.Getenv(cli.ContextVariable), os.Getenv(cli.ClusterVariable), file.Current, cluster.DefaultName)
	if current == a.Cluster {
		fmt.Fprintf(a.Err, "The current cluster is %s, the copy.\n", current)
		return nil
	}
	fmt.Fprintf(a.Err, "The current cluster is still %s, not the copy: add --cluster %s to each command, or run %s\n",
		current, a.Cluster, shell.Command("kdrill context use", a.Cluster))
	return nil
}

// useDefault sends later commands to a copy without a name of its own. They must not reach the original by mistake.
func useDefault(a *cli.App) error {
	if a.Given("cluster") || os.Getenv(cli.ClusterVariable) != "" {
		return nil
	}
	file, err := cli.LoadContexts()
	if err != nil || file.Current == "" {
		return err
	}
	fmt.Fprintf(a.Err, "commands now use cluster %s; to switch back: %s\n", a.Cluster, shell.Command("kdrill context use", file.Current))
	return cli.UseCluster(file, a.Cluster)
}

// StartCopy runs kdrill up --like for the cluster that original has selected, without output.
func StartCopy(ctx context.Context, original cli.App, name string, args []string, report func(string)) error {
	c := copying{app: silentApp(name), report: report}
	flags := c.flags.silentSet()
	c.like.defineAll(flags)
	if err := flags.Parse(args); err != nil {
		return err
	}
	original.Streams = c.app.Streams
	c.read = c.like.readRunning(&original)
	_, err := c.run(ctx)
	return err
}

// copying is one run of kdrill up --like.
type copying struct {
	app    *cli.App // selects the copy
	flags  UpFlags
	like   likeFlags
	read   source
	report func(step string)

	needsTimeouts bool // see [clone.Options.NeedsTimeouts]
}

// run returns the finished copy. After a failure or an interruption, it deletes the cluster.
func (c *copying) run(ctx context.Context) (*control.Client, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if err := c.plan(ctx); err != nil {
		return nil, err
	}
	c.report("starting nodes")
	client, err := raise(ctx, &c.app.Connection, c.flags, self)
	if client == nil {
		return nil, err
	}
	timeout := c.flags.timeout
	if !c.flags.Given("timeout") {
		timeout = 5 * time.Minute
	}
	if err == nil {
		quiet := *c.app
		if cli.IsTerminal(quiet.Err) { // it has one line for all steps
			quiet.Err = io.Discard
		}
		err = awaitServing(ctx, &quiet, client, timeout)
	}
	if err == nil {
		err = c.flags.shape.Build(ctx, client, timeout, c.report)
	}
	if err == nil {
		return client, nil
	}
	if ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	c.report("deleting the unfinished copy")
	if _, failed := client.Down(context.WithoutCancel(ctx), true); failed != nil {
		return nil, errors.Join(err, failed)
	}
	if _, hasExited := errors.AsType[unfit](err); hasExited {
		return nil, fmt.Errorf("%w; the unfinished copy was deleted; --port gives the next one other ports", err)
	}
	return nil, fmt.Errorf("%w; the unfinished copy was deleted", err)
}

// plan reads the original, and puts its shape into the flags.
func (c *copying) plan(ctx context.Context) error {
	f := &c.flags
	options, err := c.like.options(*f)
	if err = cmp.Or(err, checkUnused(c.app.Cluster)); err != nil {
		return err
	}
	options.NeedsTimeouts = c.needsTimeouts
	if options.Traffic {
		c.report("reading the original, and its rates")
	} else {
		c.report("reading the original")
	}
	original, err := c.read(ctx)
	if err != nil {
		return err
	}
	name := original.name
	if err := original.complete(&options, *f); err != nil {
		return err
	}
	if f.shape, err = clone.ShapeOf(original.Snapshot, options); err != nil {
		return fmt.Errorf("cannot copy %s: %w", name, err)
	}
	if len(f.shape.Down) > 0 && f.restart != string(cluster.RestartNo) {
		return cli.Usagef("--restart would start the brokers that are down in %s: leave it out", name)
	}
	f.mode = string(f.shape.Mode)
	if f.shape.TakesTimeouts {
		f.timing = string(cluster.Apache)
	}
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	return f.shape.FitsHere(stateDir)
}

func checkUnused(name string) error {
	if err := cluster.CheckName(name); err != nil {
		return cli.Usage(err)
	}
	exists, err := isKnownCluster(name)
	if exists {
		return cli.Usagef("cluster %s already exists: give the copy a new name with --cluster", name)
	}
	return err
}

func (c *copying) print(ctx context.Context, client *control.Client, began time.Time) error {
	a, shape := c.app, c.flags.shape
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	if a.Output == "json" {
		return a.PrintJSON(struct {
			cluster.Status
			Notes       []string              `json:"notes"`
			Differences []fidelity.Difference `json:"differences"`
		}{status, shape.Notes(), shape.Differences})
	}
	if err := printStarted(&a.Streams, client, c.flags, cluster.Status{}, status, began); err != nil {
		return err
	}
	fmt.Fprintf(a.Out, "contents   %s\nconsole    %s\n\n", shape.Summary(), shell.Command("kdrill").With("--cluster", a.Cluster))
	for _, note := range shape.Notes() {
		fmt.Fprintln(a.Out, note)
	}
	return nil
}
