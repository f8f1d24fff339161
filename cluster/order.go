package cluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/internal/shell"
)

// Order is an action on nodes, such as kill broker-2. Commands and keys create it, and the supervisor carries it out.
type Order struct {
	Verb    Verb          `json:"-"` // part of the request's path
	Nodes   []string      `json:"-"` // part of the request's path
	Words   []string      `json:"-"` // the user's words for the nodes, such as leader:orders/3; empty if these are their names
	Extent  Extent        `json:"extent,omitzero"`
	By      string        `json:"by"`             // console, command line or the name of a drill
	Sure    bool          `json:"sure,omitempty"` // the user has read the warnings and typed the name of the cluster
	Timeout time.Duration `json:"-"`              // for the effect on one node; 0 for the cluster's default

	AcceptsLoss bool `json:"-"` // the user knows that a stale broker will win an unclean election

	// PausesByNode limits a resume of some nodes to their pauses of these partitions. Typed has the words that named those pauses.
	PausesByNode map[string][]string `json:"-"`
	Typed        []string            `json:"-"`

	// AllNodes has the words for all nodes of the command, such as rack:c, if it has several. The supervisor gets each node alone.
	AllNodes string `json:"all_nodes,omitempty"`
	Turn     int    `json:"turn,omitempty"` // the position of the node in a rolling restart, from 1

	Role  string `json:"role,omitempty"`  // the only word of the command, if that is a role
	Fault string `json:"fault,omitempty"` // the id of the fault to [Undo]

	Change   Change `json:"change,omitzero"`     // for the next process of each node
	GoesBack bool   `json:"goes_back,omitempty"` // each node gets its [Rollback] instead
	IsWarned bool   `json:"-"`                   // the user has seen the warnings about the change
	// Roll has the names of all nodes that get the change.
	Roll []string `json:"roll,omitempty"`

	Retires bool `json:"retires,omitempty"` // the broker has no replicas, so its stop is no fault

	EmptyDisk bool `json:"empty_disk,omitempty"` // a start deletes the node's data first
}

// The verbs that end a roll. They are only requests to the supervisor.
const (
	KeepChange Verb = "keep-change" // removes the node's [Rollback]
	StopRoll   Verb = "stop-roll"   // makes the rollbacks of all nodes due
)

// Undo ends one fault of a node, and leaves its others. It is only a request to the supervisor.
const Undo Verb = "undo"

// Scope returns the part of a node that the order hits. Faults with different scopes are independent; see [admin.Event].
func (o Order) Scope() string {
	if o.Verb.Signals() {
		return ""
	}
	where := Extent{Peers: o.Extent.Peers, OneWay: o.Extent.OneWay, Partitions: o.Extent.Partitions}
	return strings.TrimSpace(string(o.Verb) + " " + where.String())
}

// CannotChange returns the error for a node that cannot get another engine or setting.
func CannotChange(node string) error {
	return fmt.Errorf("kdrill cannot change the engine or the configs of %s: it can only change brokers, controllers and ZooKeeper nodes "+
		"that it has started, such as those of a copy (--like)", node)
}

// Changes reports whether the order changes the engine or the configs of its nodes.
func (o Order) Changes() bool { return !o.Change.IsZero() || o.GoesBack }

// NoDisk returns the error for a node that cannot start with an empty disk.
func NoDisk(node string) error {
	return fmt.Errorf("%s cannot start with --empty-disk: only brokers, controllers and ZooKeeper nodes that kdrill started can", node)
}

// Rolling reports whether the order restarts nodes one at a time, and waits for the cluster. A change of one node waits, too.
func (o Order) Rolling() bool { return o.Verb == Restart && (len(o.Nodes) > 1 || o.Changes()) }

// Line returns the equivalent command line.
func (o Order) Line() shell.Line {
	if len(o.Typed) > 0 {
		return shell.Command("kdrill "+string(o.Verb), o.Typed...)
	}

	names := o.Words
	if len(names) == 0 {
		names = o.Nodes
	}
	if o.Verb == PauseReplication {
		isNamed := func(partition string) bool { return slices.Contains(names, "follower:"+partition) }
		partitions := slices.DeleteFunc(slices.Clone(o.Extent.Partitions), isNamed)
		return shell.Command("kdrill "+string(Pause), slices.Concat(names, partitions)...).Add(ReplicationFlag)
	}

	line := shell.Command("kdrill "+string(o.Verb), names...).Add(o.Extent.String())
	switch {
	case o.EmptyDisk:
		return line.Add("--empty-disk")
	case o.GoesBack:
		return shell.Command("kdrill heal", names...)
	}
	return o.Change.AddTo(line)
}
