package cli

import (
	"fmt"

	"kdrill/internal/plain"
)

// Progress shows a step of a long task. In a terminal, it replaces the step before.
func (a *App) Progress(step string) {
	if IsTerminal(a.Err) {
		a.replaceLine(plain.Line(step))
		return
	}
	fmt.Fprintln(a.Err, step)
}

// EndProgress removes the last step from a terminal, before other output.
func (a *App) EndProgress() { a.replaceLine("") }
