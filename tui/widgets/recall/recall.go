// Package recall remembers what the user has typed into an input line, and steps through it.
package recall

import (
	"kdrill/tui/widgets/ui"
)

// Steps steps through the earlier texts of an input line.
type Steps struct {
	earlier []string // the oldest first
	steps   int      // back from the draft
	draft   string   // what the user typed before the first step
}

// Move replaces the text of the input with an earlier or a later one.
func (r *Steps) Move(input *ui.Input, steps int) {
	if r.steps == 0 {
		r.draft = input.Value()
	}
	r.steps = max(0, min(r.steps+steps, len(r.earlier)))
	text := r.draft
	if r.steps > 0 {
		text = r.earlier[len(r.earlier)-r.steps]
	}
	*input = ui.NewInput(text)
}

// NewSteps begins at the draft. The oldest text is the first one.
func NewSteps(earlier []string) Steps { return Steps{earlier: earlier} }

// HasEarlier reports whether there is a text to recall.
func (r *Steps) HasEarlier() bool { return len(r.earlier) > 0 }

// IsRecalled reports whether the input has an earlier text.
func (r *Steps) IsRecalled() bool { return r.steps > 0 }

// Reset makes the text of the input the draft.
func (r *Steps) Reset() { r.steps = 0 }
