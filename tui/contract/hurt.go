package contract

import (
	"kdrill/cluster"
	"kdrill/internal/shell"
)

// Heal undoes the faults of nodes, or all faults if Nodes is empty.
type Heal struct {
	Nodes       []string // or the ids of single faults
	AcceptsLoss bool     // see [cluster.Order]
}

// Line implements Action.
func (h Heal) Line() shell.Line { return shell.Command("kdrill heal", h.Nodes...) }

// AskExtent opens the form for the extent of a fault.
type AskExtent struct {
	Node string
	Verb cluster.Verb
}
