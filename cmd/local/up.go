// Package local has the commands that start, show and stop local clusters, including temporary ones and the demo.
package local

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/cluster"
	"kdrill/cluster/clone"
	"kdrill/cluster/control"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

// UpFlags has the flags that describe a new cluster.
type UpFlags struct {
	brokers, Coordinators int
	racks                 int
	quorumInRacks         bool
	timing, restart       string
	engine                string
	brokerEngine          string // same as engine if empty
	coordinatorEngine     string
	disk                  string // size of each log directory
	mode, heap            string
	port                  int // of broker-1; 0 for the default
	set                   []string
	listen, advertise     string
	Links                 bool
	Schemas               bool
	forTests              bool // the cluster gets a proxy, and any free ports
	AnyPorts              bool // it gets any free ports
	Yes                   bool
	wait                  bool
	timeout               time.Duration
	Given                 func(flag string) bool // whether the user gave it

	shape *clone.Shape // of a copy, otherwise nil
}

func NewUp(a *cli.App) *cobra.Command {
	var f UpFlags
	var like likeFlags
	c := &cobra.Command{
		Use:   "up",
		Short: "Start a local cluster, or its stopped nodes",
		Example: "  kdrill up\n" +
			"  kdrill up --brokers 5 --set broker.num.partitions=6\n" +
			"  kdrill up --cluster rehearsal --like shop-prod\n" +
			"  kdrill up --cluster next --engine apache --mode kraft",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			f.Given = c.Flags().Changed
			if f.Given("like") {
				return upLike(c.Context(), a, f, like)
			}
			if err := refuseWithoutSource(f); err != nil {
				return err
			}
			return up(c.Context(), a, f)
		},

		Annotations: cli.ActsOn(cli.NewCluster),
	}
	f.Define(c.Flags())
	like.defineAll(c.Flags())
	c.Flags().BoolVar(&f.wait, "wait", true, "wait until every node is ready")
	return c
}

// Define adds the flags to a command.
func (f *UpFlags) Define(flags *pflag.FlagSet) {
	flags.IntVar(&f.brokers, "brokers", 3, "number of brokers; if an existing cluster has fewer, brokers are added")
	flags.IntVar(&f.Coordinators, "coordinators", 3, "number of ZooKeeper nodes in a new cluster, or of controllers in kraft mode")
	flags.IntVar(&f.racks, "racks", 0, "spread the brokers of a new cluster over this number of racks, named a, b, c and so on")
	flags.BoolVar(&f.quorumInRacks, "quorum-in-racks", false,
		"put the ZooKeeper nodes or controllers of a new cluster into the racks, too, so that a fault of a rack includes them")
	flags.StringVar(&f.timing, "timing", cluster.Brisk.Name(),
		"timeouts of a new cluster: short (faults show within seconds) or apache (Apache's defaults)")
	flags.StringVar(&f.engine, "engine", cluster.Embedded,
		`Kafka version for a new cluster: embedded (part of kdrill), apache (the newest in "kdrill engine list"), or a `+
			`name from that list, such as apache-3.9.1`)
	flags.StringVar(&f.brokerEngine, "broker-engine", "", "like --engine, for the brokers only")
	flags.StringVar(&f.coordinatorEngine, "coordinator-engine", "", "like --engine, for the ZooKeeper nodes or controllers only")
	flags.StringVar(&f.mode, "mode", string(cluster.ZooKeeper),
		"storage for the metadata of a new cluster: zookeeper or kraft (always kraft with Kafka 4); with --coordinators "+
			"0, the first brokers of a kraft cluster are also its controllers")
	flags.StringVar(&f.heap, "heap", "",
		"heap size of each JVM, such as 512m, or apache for the defaults of Apache's scripts (default: KAFKA_HEAP_OPTS, "+
			"or a small heap)")
	flags.StringVar(&f.disk, "disk", "",
		"size of the disk of each embedded broker in a new cluster, such as 500MB (default: the disk of this computer)")
	flags.IntVar(&f.port, "port", 0,
		"port of broker-1 in a new cluster (default 9092, or 9192, 9292 and so on if ports are in use); all other ports "+
			"shift by the same amount")
	flags.StringArrayVar(&f.set, "set", nil,
		"configuration property of a new cluster, as ROLE.NAME=VALUE or NODE.NAME=VALUE, such as broker.num.partitions=6 "+
			"or coordinator-1.admin.enableServer=true; may be repeated")
	flags.BoolVar(&f.Links, "links", false,
		`connect the nodes of a new cluster through a relay, which "kdrill cut", "slow", "throttle" and "reset" require (Linux only)`)
	flags.BoolVar(&f.Schemas, "schemas", false, "start a schema registry, also for an existing cluster")
	flags.StringVar(&f.listen, "listen", "",
		"address of this machine, such as 172.17.0.1, on which brokers of a new cluster accept connections from "+
			"containers and other machines (default: only from this machine)")
	flags.StringVar(&f.advertise, "advertise", "",
		"host name that containers and other machines use for this machine, such as host.docker.internal (default: the "+
			"address of --listen)")
	flags.BoolVarP(&f.Yes, "yes", "y", false, "do not ask for confirmation of --listen")
	flags.StringVar(&f.restart, "restart", string(cluster.RestartNo),
		"when to restart exited nodes of a new cluster: no (never), on-success (after status 0), on-failure (after "+
			"another status or a signal), on-abnormal (after a signal), always")
	flags.Var(human.NewDurationFlag(&f.timeout, time.Minute), "timeout",
		"how long to wait until every node is ready; with JVMs, the default is 5m")
}

// AskListen asks for confirmation of --listen. Without a terminal, it requires --yes.
func AskListen(ctx context.Context, w *cli.Streams, f UpFlags) error {
	switch {
	case f.listen == "" || f.Yes:
		return nil
	case !w.Asks(f.Yes):
		return cli.Usagef("--listen %s lets other machines read, write and delete everything in the cluster without a password: "+
			"add --yes to confirm", f.listen)
	}
	question := fmt.Sprintf(
		"Every program that reaches %s can read, write and delete everything in this cluster without a password. "+
			"Continue?", f.listen)
	return w.Confirm(ctx, f.Yes, question)
}

func up(ctx context.Context, a *cli.App, f UpFlags) error {
	if err := AskListen(ctx, &a.Streams, f); err != nil {
		return err
	}
	if err := startHere(a); err != nil {
		return err
	}
	began := time.Now()
	client, before, err := start(ctx, a, f)
	if err != nil {
		return err
	}
	for _, warning := range client.IgnoredKeys() {
		fmt.Fprintln(a.Err, "kdrill:", warning)
	}
	if f.wait {
		if !f.Given("timeout") {
			f.timeout = client.StartTimeout()
		}
		if err := ready(ctx, a, client, before, f.timeout); err != nil {
			return err
		}
	}
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	tellOutdated(a, status)
	if a.Output == "json" {
		return a.PrintJSON(status)
	}
	return printStarted(&a.Streams, client, f, before, status, began)
}

// printStarted describes a cluster that is up, with its addresses.
func printStarted(w *cli.Streams, client *control.Client, f UpFlags, before, status cluster.Status, began time.Time) error {
	already := len(before.Nodes) > 0 && len(before.Nodes) >= len(status.Nodes)
	for _, n := range before.Nodes {
		already = already && n.State.Runs()
	}
	took := ""
	if f.wait && !already {
		took = fmt.Sprintf(", ready after %.1f s", time.Since(began).Seconds())
	}
	verb := map[bool]string{true: "is up already", false: "is up"}[already]
	spec, err := client.Spec()
	if err != nil {
		return err
	}
	timeouts := status.Timing.Words()
	if f.shape != nil && f.shape.HasTimeouts() {
		timeouts = "the original's timeouts"
	}
	fmt.Fprintf(w.Out, "cluster %s %s: %s, %s, %s%s\n", status.Name, verb, human.Plural(len(spec.Role(cluster.Broker)), "broker"),
		keepers(spec), timeouts, took)
	if status.CopyOf != nil {
		fmt.Fprintln(w.Out, status.CopyOf)
	}
	fmt.Fprintf(w.Out, "bootstrap  %s\n", strings.Join(status.Bootstrap, ","))
	if why, err := client.PortConflict(); err == nil && why != "" && !f.Given("port") {
		fmt.Fprintf(w.Out, "           not on the usual ports: %s\n", why)
	}
	if len(status.Outside) > 0 {
		fmt.Fprintf(w.Out, "outside    %s\n", strings.Join(status.Outside, ","))
	}
	if status.Registry != "" {
		fmt.Fprintf(w.Out, "registry   %s\n", status.Registry)
	}
	if status.Mode == cluster.KRaft {
		fmt.Fprintf(w.Out, "quorum     %s\n", strings.Join(status.Quorum, ","))
		return nil
	}
	fmt.Fprintf(w.Out, "zookeeper  %s\n", status.ZooKeeper)
	isDefaultMode := !f.Given("mode") && spec.CopyOf == nil
	if !already && isDefaultMode && !spec.RunsApache() {
		fmt.Fprintln(w.Out, "mode       zookeeper, like Kafka up to 3.9; with --mode kraft, a new cluster works like Kafka 4")
	}
	return nil
}

// keepers counts the nodes that keep the metadata.
func keepers(spec cluster.Spec) string {
	switch controllers := len(spec.Role(cluster.Controller)); {
	case spec.Mode != cluster.KRaft:
		return human.Plural(len(spec.Role(cluster.Coordinator)), "ZooKeeper node")
	case controllers == 0:
		return "brokers are controllers too"
	default:
		return human.Plural(controllers, "controller")
	}
}
