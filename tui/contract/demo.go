package contract

import (
	"kdrill/internal/shell"
)

// Demo starts the shop of the demo, or removes it.
type Demo struct{ Stop bool }

// Line implements Action.
func (d Demo) Line() shell.Line {
	if d.Stop {
		return shell.Command("kdrill demo stop")
	}
	return shell.Command("kdrill demo")
}
