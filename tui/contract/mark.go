package contract

import (
	"kdrill/internal/shell"
)

// Mark records a fault that kdrill did not cause, or its end. It changes nothing.
type Mark struct {
	Node string
	What string
	Over bool
}

// Line implements Action.
func (m Mark) Line() shell.Line {
	if m.Over {
		return shell.Command("kdrill mark", m.Node).Add("--over")
	}
	return shell.Command("kdrill mark", m.Node, m.What)
}
