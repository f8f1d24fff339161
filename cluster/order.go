package cluster

import (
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
}

// Rolling reports whether the order restarts several nodes, one at a time.
func (o Order) Rolling() bool { return o.Verb == Restart && len(o.Nodes) > 1 }

// Line returns the equivalent command line.
func (o Order) Line() shell.Line {
	names := o.Words
	if len(names) == 0 {
		names = o.Nodes
	}
	return shell.Command("kdrill "+string(o.Verb), names...).Add(o.Extent.String())
}
