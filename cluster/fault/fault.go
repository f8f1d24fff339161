package fault

import (
	"slices"
	"strings"

	"kdrill/cluster"
)

// Kind is a kind of fault: something that can be done to nodes, with the words for it.
type Kind struct {
	Verb         cluster.Verb
	Command      cluster.Verb // whose flag selects this fault, empty if it has a command of its own
	Key          string       // the key in the console, empty if there is none
	Takes        string       // the arguments of the command, nodes if empty
	Does         string       // the description of the command
	Signal       string       // the signal for the process
	Past         string       // describes a node after the fault: broker-2 killed; see [Kind.Became]
	Undo         cluster.Verb // the verb that brings the node back, empty if none is needed or heal does it
	Asks         bool         // it harms the node: the user has to confirm it
	KeepsRunning bool         // the process keeps running, with the fault until it is healed

	// done reports whether a node shows the effect; before is its status before the fault.
	done func(before, now cluster.NodeStatus) bool
	// needless reports whether a node in this state does not need the order.
	needless func(cluster.State) bool
}

// Faults are all faults, and the orders that undo them.
var Faults = []Kind{
	{
		Verb: cluster.Kill, Key: "K", Does: "Kill nodes with SIGKILL; they stay down", Signal: "SIGKILL", Past: "killed", Undo: cluster.Restart, Asks: true,
		done: exited, needless: IsDown,
	},
	{
		Verb: cluster.Stop, Key: "X", Does: "Stop nodes with a controlled shutdown (SIGTERM); they stay down", Signal: "SIGTERM", Past: "stopped", Undo: cluster.Restart, Asks: true,
		done: exited, needless: func(s cluster.State) bool { return IsDown(s) || s == cluster.Stopping },
	},
	{
		Verb: cluster.Pause, Key: "P", Does: `Pause nodes with SIGSTOP, until "kdrill resume"`, Signal: "SIGSTOP", Past: "paused", Undo: cluster.Resume, Asks: true,
		done: func(_, now cluster.NodeStatus) bool {
			return now.State != cluster.Serving && now.State != cluster.Starting
		},
		needless: func(s cluster.State) bool { return s == cluster.Paused },
	},
	{
		Verb: cluster.Hang, Does: `Pause nodes, and let them accept no new connections, like an unreachable host; "kdrill resume" ends this`, Signal: "SIGSTOP", Past: "hung", Undo: cluster.Resume, Asks: true,
		done:     func(_, now cluster.NodeStatus) bool { return now.State == cluster.Paused },
		needless: func(s cluster.State) bool { return s == cluster.Paused },
	},
	{
		Verb: cluster.Resume, Key: "P", Does: "Resume paused nodes, and their replication", Signal: "SIGCONT", Past: "resumed",
		done:     func(_, now cluster.NodeStatus) bool { return now.State != cluster.Paused },
		needless: func(s cluster.State) bool { return s != cluster.Paused },
	},
	{
		Verb: cluster.Restart, Key: "R", Does: "Restart nodes; several are restarted one at a time, each as soon as the cluster can do without it", Signal: "SIGTERM, then start", Past: "restarted", Asks: true,
		done: started, needless: func(cluster.State) bool { return false },
	},
	{
		Verb: cluster.Start, Does: "Start nodes that are not running", Past: "started",
		done: started, needless: cluster.State.Runs,
	},
	keepsRunning(Kind{Verb: cluster.Cut, Takes: linksOf, Does: "Cut the connection between a node and others; all of them keep running"}),
	keepsRunning(Kind{
		Verb: cluster.Slow, Takes: linksOf + " DELAY",
		Does: "Delay the traffic between a node and others, for example by 100ms",
	}),
	keepsRunning(Kind{
		Verb: cluster.Throttle, Takes: linksOf + " RATE",
		Does: "Limit the traffic between a node and others, for example to 1MB a second",
	}),
	keepsRunning(Kind{
		Verb: cluster.Reset, Takes: linksOf,
		Does: "Reset the connections between a node and others; the nodes can connect again at once",
	}),
	keepsRunning(Kind{Verb: cluster.Starve, Takes: "NODE… [SHARE%]", Does: "Slow nodes down to a share of the CPU (default 10%)"}),
	keepsRunning(Kind{Verb: cluster.Fill, Does: "Make the disk look full to nodes: their files cannot grow"}),
	keepsRunning(Kind{
		Verb: cluster.PauseReplication, Command: cluster.Pause, Does: "Stop brokers from fetching as followers",
		Past: "paused as a follower",
	}),
}

// Commands returns the faults that have a command, a step in drills and a route of their own.
func Commands() []Kind {
	return slices.DeleteFunc(slices.Clone(Faults), func(f Kind) bool { return f.Command != "" })
}

// linksOf are the arguments for the links between a node and others, by default all of its links.
const linksOf = "NODE [NODE…]"

// Links reports whether the fault affects the links of a node.
func (f Kind) Links() bool { return strings.HasPrefix(f.Takes, linksOf) }

// keepsRunning completes a fault that does not end the process. It has an effect immediately, until it is healed.
func keepsRunning(f Kind) Kind {
	f.Asks, f.KeepsRunning = true, true
	f.done = func(_, _ cluster.NodeStatus) bool { return true }
	f.needless = func(cluster.State) bool { return false }
	return f
}

// Of returns the fault of a verb.
func Of(verb cluster.Verb) Kind {
	if i := slices.IndexFunc(Faults, func(f Kind) bool { return f.Verb == verb }); i >= 0 {
		return Faults[i]
	}
	if verb == cluster.Mark { // kdrill does not know how to undo it
		return Kind{Verb: verb, Past: "marked"}
	}
	// The timeline also has a fault for a node that exited on its own.
	return Kind{Verb: verb, Past: "died", Undo: cluster.Restart}
}

// IsDown reports whether a node in this state stays down until it is started.
func IsDown(s cluster.State) bool { return s == cluster.Exited || s == cluster.Stopped }

// exited reports whether the process of before has ended. In a pod every process has the same PID.
func exited(before, now cluster.NodeStatus) bool {
	return now.PID != before.PID || now.Restarts != before.Restarts
}

func started(before, now cluster.NodeStatus) bool {
	return exited(before, now) && now.State == cluster.Serving || failed(before, now)
}

// failed reports whether a process that was started after before has exited.
func failed(before, now cluster.NodeStatus) bool {
	return now.State == cluster.Exited && now.Since.After(before.Since)
}
