package tui

import (
	"kdrill/tui/widgets/ui"
)

// recall steps through the earlier texts of an input line.
type recall struct {
	earlier []string // the oldest first
	steps   int      // back from the draft
	draft   string   // what the user typed before the first step
}

// move replaces the text of the input with an earlier or a later one.
func (r *recall) move(input *ui.Input, steps int) {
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
