// Package fault has the commands that cause, undo, mark and list the faults of nodes.
//
// kill.go creates a command for each row of the table Faults in cluster/fault: also stop, pause, restart, cut and the others.
package fault

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

const roleHelp = `NODE is a name from "kdrill ps", such as broker-1 or coordinator-1 (a ZooKeeper node), or one of these roles:

  controller                    the broker that is the controller
  leader:TOPIC/PARTITION        the leader of a partition, such as leader:orders/0
  follower:TOPIC/PARTITION      an in-sync follower of a partition
  group-coordinator:GROUP       the broker that coordinates a consumer group
  rack:NAME                     all nodes in a rack, such as rack:b
  host:NAME                     all nodes on a host; locally, host:2 has broker-2 and the second ZooKeeper node or controller
  coordinator-leader            the leader of the ZooKeeper nodes
  coordinator-majority          just enough ZooKeeper nodes to break the quorum
  controller-leader             the active KRaft controller
  brokers                       all brokers
  coordinators                  all ZooKeeper nodes, or all KRaft controllers`

const linksHelp = `The fault affects the connections between the first NODE and the other named nodes (default: all other nodes). Clients
can still reach every node. The cluster must have been started with "kdrill up --links". To end the fault, use "kdrill heal".`

const replicationHelp = `With --replication, the broker keeps running, but stops copying records from the leaders of its partitions.
To pause only some partitions, name them after the broker, as in "broker-2 orders/0". The role follower:orders/0 also pauses only that
partition. Once a paused replica has missed a write for long enough, the leader drops it from the ISR. --replication works only on
embedded brokers.`

const changeHelp = `With --set, --unset or --engine, each node restarts with the new config or version, and keeps it from then on. To
try a change first, name only one node. If a node fails with the change, no further node is restarted, and "kdrill heal" undoes the
change. To continue an interrupted restart, repeat the command. Only nodes that kdrill started can be changed.`

const changeExamples = "  kdrill restart brokers --set message.max.bytes=2000\n  kdrill restart coordinators brokers --engine apache-4.4.0"

// changeFlags are the flags of restart that change its nodes.
type changeFlags struct {
	engine     string
	set, unset []string
}

func (f *changeFlags) define(c *cobra.Command) {
	c.Long = strings.Replace(c.Long, roleHelp, changeHelp+"\n\n"+roleHelp, 1)
	c.Flags().StringVar(&f.engine, "engine", "", `version of Apache Kafka for the nodes, from "kdrill engine list", such as apache-4.4.0`)
	c.Flags().StringArrayVar(&f.set, "set", nil, "config for the files of the nodes, as NAME=VALUE; may be repeated")
	c.Flags().StringArrayVar(&f.unset, "unset", nil, "name of a config to remove from the nodes; may be repeated")
}

// faultExamples shows the arguments of each fault.
var faultExamples = map[cluster.Verb]string{
	cluster.Kill:     "  kdrill kill broker-1\n  kdrill kill rack:b --dry-run",
	cluster.Stop:     "  kdrill stop broker-1\n  kdrill stop controller",
	cluster.Pause:    "  kdrill pause leader:orders/0\n  kdrill pause follower:orders/0 --replication",
	cluster.Hang:     "  kdrill hang broker-1",
	cluster.Resume:   "  kdrill resume broker-1\n  kdrill resume follower:orders/0\n  kdrill resume broker-2 orders/0",
	cluster.Restart:  "  kdrill restart broker-1\n  kdrill restart brokers\n" + changeExamples,
	cluster.Start:    "  kdrill start broker-1\n  kdrill start broker-1 --empty-disk",
	cluster.Cut:      "  kdrill cut broker-1\n  kdrill cut broker-1 broker-2 --one-way",
	cluster.Slow:     "  kdrill slow broker-1 100ms\n  kdrill slow broker-1 broker-2 100ms",
	cluster.Throttle: "  kdrill throttle broker-1 1MB\n  kdrill throttle broker-1 broker-2 1MB",
	cluster.Reset:    "  kdrill reset broker-1 broker-2",
	cluster.Fill:     "  kdrill fill broker-1",
	cluster.Starve:   "  kdrill starve broker-1 50%",
}

// NewFaultCommands returns a command for each fault.
func NewFaultCommands(a *cli.App) (all []*cobra.Command) {
	for _, f := range fault.Commands() {
		var yes, oneWay, dry, emptyDisk, replication bool
		var timeout time.Duration
		var change changeFlags
		c := &cobra.Command{
			Use:     string(f.Verb) + " " + cmp.Or(f.Takes, "NODE…"),
			Short:   f.Does,
			Long:    f.Does + ".\n\n" + roleHelp,
			Example: faultExamples[f.Verb],
			Args:    needNodes,
			RunE: func(c *cobra.Command, words []string) error {
				if replication {
					words = append(words, cluster.ReplicationFlag)
				}
				o, err := fault.Parse(f.Verb, words)
				if err != nil {
					return cli.Misnamed(err)
				}
				o.Extent.OneWay = oneWay
				o.By, o.Timeout, o.EmptyDisk = "command line", timeout, emptyDisk
				if o.Change, err = cluster.ParseChange(change.engine, change.set, change.unset); err != nil {
					return cli.Usage(err)
				}
				if dry {
					return previewFault(c.Context(), a, o)
				}
				return causeFault(c.Context(), a, o, yes)
			},

			Annotations: cli.ActsOn(cli.Processes),
		}
		if f.Links() {
			c.Long += "\n\n" + linksHelp
			c.Flags().BoolVar(&oneWay, "one-way", false, "affect only the traffic that the first node sends")
		}
		switch f.Verb {
		case cluster.Restart:
			change.define(c)
		case cluster.Pause:
			c.Long = strings.Replace(c.Long, roleHelp, replicationHelp+"\n\n"+roleHelp, 1)
			c.Flags().BoolVar(&replication, "replication", false,
				"only stop fetching as a follower; the broker keeps leading and answering")
		case cluster.Start:
			c.Flags().BoolVar(&emptyDisk, "empty-disk", false, "delete all data of the nodes first, as if their disks were replaced")
		}
		c.Flags().Var(human.NewDurationFlag(&timeout, 0), "timeout", "how long to wait for the effect (default 1m, or 5m with JVMs)")
		c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
		c.Flags().BoolVar(&dry, "dry-run", false,
			"show the effect without causing it; this works on any cluster, also without a targets file")
		all = append(all, c)
	}
	return all
}

func needNodes(c *cobra.Command, nodes []string) error {
	if len(nodes) == 0 {
		return cli.Usagef("%s: name at least one node; kdrill ps lists them", c.Name())
	}
	return nil
}

// causeFault carries out an order for the nodes that its words name.
func causeFault(ctx context.Context, a *cli.App, o cluster.Order, yes bool) error {
	if err := mayChange(a, o); err != nil {
		return err
	}
	client, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	status, targets, err := fault.FindTargets(ctx, client, &o)
	if err != nil {
		return cli.Misnamed(a.Advise(err))
	}
	if err := mayCause(a, o, status, targets, yes); err != nil {
		return err
	}
	cli.NameCluster(a)
	return decideOrder(ctx, a, client, o, status, targets, yes)
}

// mayChange refuses a change of a cluster that kdrill did not start, before anything connects to it.
func mayChange(a *cli.App, o cluster.Order) error {
	if err := a.Settle(); err != nil {
		return err
	}
	if o.Changes() && (a.Foreign() || a.Targets != nil) {
		return cli.Usage(cluster.CannotChange(human.And(o.Words)))
	}
	return nil
}

// affectsCluster reports whether an order for a node needs the permission to change the cluster. A proxy changes nothing, and neither does
// the end of a client.
func affectsCluster(verb cluster.Verb, role cluster.Role) bool {
	return role != cluster.Proxying && (role != cluster.Measuring || verb == cluster.Restart)
}

// mayCause returns an error if the targets file, the context or a missing terminal forbids an order.
func mayCause(a *cli.App, o cluster.Order, status cluster.Status, targets []fault.Target, yes bool) error {
	remote := slices.ContainsFunc(targets, func(t fault.Target) bool { return t.IsRemote() })
	for _, t := range targets {
		if o.EmptyDisk && (t.IsRemote() || !t.Role.Member()) {
			return cli.Usage(cluster.NoDisk(t.Name))
		}
	}
	if why := status.Attached.Forbids(o.Verb); why != "" && remote {
		return cli.Usagef("%s", why)
	}
	if !fault.NeedsAnswer(o) {
		return nil
	}
	if needsPermission(o, targets) {
		if err := a.RefuseEarly(); err != nil {
			return err
		}
	}
	cannotAsk := !yes && !a.Asks(yes)
	if remote && cannotAsk {
		return cli.Usagef("%s affects nodes on other hosts, and there is no terminal for a question: add --yes to confirm", o.Verb)
	}
	return nil
}

func needsPermission(o cluster.Order, targets []fault.Target) bool {
	return fault.NeedsAnswer(o) && slices.ContainsFunc(targets, func(t fault.Target) bool { return affectsCluster(o.Verb, t.Role) })
}

// tell prints a completed step to standard output, and progress to standard error.
func tell(w *cli.Streams, s fault.Step) error {
	switch {
	case s.Done == nil:
		_, err := fmt.Fprintln(w.Err, s.Text)
		return err
	case w.Output == "json":
		return w.PrintJSON(s.Done)
	}
	_, err := fmt.Fprintln(w.Out, s.Text)
	return err
}
