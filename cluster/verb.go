package cluster

import (
	"fmt"
	"strings"

	"kdrill/admin"
)

// Verb is an action on a node.
type Verb string

// Mark takes the place of the verb for a fault that kdrill did not cause.
const Mark Verb = "mark"

// OwnExit takes the place of the verb for a node that has exited on its own.
const OwnExit Verb = "exit"

// VerbOf returns the verb of a fault's first event, or "" for any other event.
func VerbOf(e admin.Event) Verb { return Verb(e.Faulted().Verb) }

// The verbs. All but resume and start are faults.
const (
	Kill     Verb = "kill"     // SIGKILL; the node stays down
	Stop     Verb = "stop"     // SIGTERM, a controlled shutdown; the node stays down
	Pause    Verb = "pause"    // SIGSTOP
	Hang     Verb = "hang"     // SIGSTOP, and new connections get no answer
	Resume   Verb = "resume"   // SIGCONT
	Restart  Verb = "restart"  // stop if it runs, then start
	Start    Verb = "start"    // start if it does not run
	Cut      Verb = "cut"      // stop the traffic on its links
	Slow     Verb = "slow"     // delay the traffic on its links
	Throttle Verb = "throttle" // limit the bytes a second on its links
	Reset    Verb = "reset"    // reset its connections; it may open new ones
	Starve   Verb = "starve"   // let it run only a share of the time
	Fill     Verb = "fill"     // make its disk appear full

	// PauseReplication keeps a broker from fetching as a follower. Users write it as pause with [ReplicationFlag].
	PauseReplication Verb = "pause-replication"
)

var verbs = []Verb{Kill, Stop, Pause, Hang, Resume, Restart, Start, Cut, Slow, Throttle, Reset, Starve, Fill, PauseReplication}

// RemoteFaults lists the faults that a targets file may allow for nodes on other hosts.
var RemoteFaults = []Verb{Kill, Stop, Pause, Restart}

// Possible returns an error if a verb makes no sense for a node in this state.
func (verb Verb) Possible(node string, state State) error {
	pending := state == Waiting || state == BackOff
	switch verb {
	case Kill:
		if !state.Runs() {
			return fmt.Errorf("%s does not run: %s", node, state.Of("it"))
		}
	case Stop:
		if !state.Runs() && !pending || state == Stopping {
			return fmt.Errorf("%s already", state.Of(node))
		}
	case Pause, Hang:
		if state != Serving && state != Starting {
			return fmt.Errorf("%s cannot be paused: %s", node, state.Of("it"))
		}
	case Resume:
		if state != Paused {
			return fmt.Errorf("%s is not paused: %s", node, state.Of("it"))
		}
	case Restart:
		if state == Stopping {
			return fmt.Errorf("%s is stopping: start it once it has stopped", node)
		}
	case Start:
		if state.Runs() {
			return fmt.Errorf("%s runs already: %s", node, state.Of("it"))
		}
	case Starve, Fill, PauseReplication:
		if state != Serving && state != Starting {
			return fmt.Errorf("%s does not run: %s", node, state.Of("it"))
		}
	case Cut, Slow, Throttle, Reset:
	default:
		return fmt.Errorf("verb %q: must be %s", verb, join(verbs))
	}
	return nil
}

// Harms reports whether a verb takes a running node out of its cluster.
func (verb Verb) Harms() bool {
	return verb == Kill || verb == Stop || verb == Pause || verb == Hang || verb == Restart
}

// Silences reports whether a verb ends or halts a process without a shutdown. A consumer then stays in its group until its session ends.
func (verb Verb) Silences() bool { return verb == Kill || verb == Pause || verb == Hang }

// Signals reports whether a verb ends, halts or starts a process. The node keeps running under all other faults.
func (verb Verb) Signals() bool { return verb.Harms() || verb == Resume || verb == Start }

func join[T ~string](words []T) string {
	texts := make([]string, len(words))
	for i, w := range words {
		texts[i] = string(w)
	}
	return strings.Join(texts, ", ")
}
