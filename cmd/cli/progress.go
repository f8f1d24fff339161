package cli

import (
	"fmt"

	"kdrill/internal/plain"
)

// Progress returns a function that shows a step of a long task. In a terminal, each step replaces the one before.
func Progress(a *App) func(step string) {
	return func(step string) {
		if IsTerminal(a.Err) {
			a.replaceLine(plain.Line(step))
			return
		}
		fmt.Fprintln(a.Err, step)
	}
}

// EndProgress removes the last step from a terminal, before other output.
func EndProgress(a *App) { a.replaceLine("") }
