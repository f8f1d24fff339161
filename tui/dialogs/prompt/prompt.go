// Package prompt is the line where the user types a filter.
package prompt

import (
	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/recall"
	"kdrill/tui/widgets/ui"
)

// prompt is the line at the bottom where the user types a filter. The screen changes with each key.
type prompt struct {
	input  ui.Input
	before string
	target contract.Filterable

	kind    recall.Kind
	history recall.Steps
	times   *timeRange // nil unless the target takes one
}

var _ ui.Updater = (*prompt)(nil)

// New returns the prompt for the filter of a screen.
func New(target contract.Filterable, in *recall.Lists) *prompt {
	kind := recall.RowFilters
	if _, searches := target.(contract.Searcher); searches {
		kind = recall.RecordFilters
	}
	before := target.Filter()
	history := recall.NewSteps(in.Earlier(kind, before))
	return &prompt{input: ui.NewProposal(before), before: before, target: target, kind: kind, history: history, times: rangeOf(target)}
}

// picking is the prompt of a list to choose from. The keys that move, mark and choose act on the list.
type picking struct {
	*prompt
	list    contract.Picker
	isClear bool // the user has chosen the row at the cursor
}

// Pick returns the prompt for a name whose first letter the user has typed.
func Pick(list contract.Picker, typed string) ui.Overlay {
	p := &picking{prompt: &prompt{input: ui.NewInput(typed), before: list.Filter(), target: list}, list: list}
	p.apply()
	return p
}

func (p *picking) apply() {
	p.list.SetFilter(p.input.Value())
	p.isClear = p.list.SelectName(p.input.Value()) // orders must win against backorders
}

// Press implements ui.Overlay.
func (p *picking) Press(k tea.KeyPressMsg) (bool, []ui.Request) {
	switch name := k.String(); name {
	case "esc":
		return p.prompt.Press(k)
	case "enter", "up", "down":
		p.isClear = true
		return name == "enter", ui.InOrder(ui.Press{Key: name})
	case "space":
		if !p.isClear { // it separates the words of one name
			p.input = ui.NewInput(p.input.Value() + ".*")
			return false, nil
		}
		// The next letters begin another name.
		p.input = ui.NewProposal(p.input.Value())
		return false, ui.InOrder(ui.Press{Key: name})
	}
	if p.input.Key(k) {
		p.apply()
	}
	return false, nil
}

// Box implements ui.Overlay.
func (p *picking) Box(f ui.Area) ui.Box {
	line := append(ui.Line{}.Gap(1).Add(themes.Accent, "/"), p.input.Line(themes.Text, max(10, f.Width-50), true)...)
	hints := ui.Hints([]ui.Key{
		{Keys: "enter", Hint: "choose", Own: true}, {Keys: "space", Hint: "mark", Own: true}, {Keys: "esc", Hint: "clear", Own: true},
	}, f.Width-line.Width()-2)
	return ui.Box{Lines: []ui.Line{append(line.Gap(2), hints...)}, Bottom: true}
}

// recall shows an earlier or a later filter.
func (p *prompt) recall(steps int) {
	p.history.Move(&p.input, steps)
	p.target.SetFilter(p.input.Value())
}

// Press implements ui.Overlay.
func (p *prompt) Press(k tea.KeyPressMsg) (bool, []ui.Request) {
	if p.times != nil && p.times.press(k) {
		return false, nil
	}
	switch k.String() {
	case "esc":
		p.target.SetFilter(p.before)
		return true, nil
	case "space", "backspace": // they continue the present filter, and other text replaces it
		if p.input.IsProposal() {
			p.input = ui.NewInput(p.before)
		}
	case "up", "ctrl+p":
		p.recall(1)
		return false, nil
	case "down", "ctrl+n":
		p.recall(-1)
		return false, nil
	case "enter":
		var requests []ui.Request
		s, searches := p.target.(contract.Searcher)
		if searches {
			var ok bool
			if requests, ok = s.Search(); !ok {
				return false, requests
			}
		}
		return true, append(requests, recall.Remember{Kind: p.kind, Text: p.input.Value()})
	}
	if p.input.Key(k) {
		p.target.SetFilter(p.input.Value())
	}
	return false, nil
}

// Update implements ui.Updater.
func (p *prompt) Update(msg tea.Msg) {
	paste, ok := msg.(tea.PasteMsg)
	if input := p.times.focused(); ok && input != nil {
		input.Paste(paste.Content)
	} else if ok {
		p.input.Paste(paste.Content)
		p.target.SetFilter(p.input.Value())
	}
}

// Box implements ui.Overlay.
func (p *prompt) Box(f ui.Area) ui.Box {
	line := ui.Line{}.Gap(1).Add(themes.Accent, "/")
	line = append(line, p.input.Line(themes.Text, max(10, f.Width-50), p.times.focused() == nil)...)
	if _, ok := p.target.(contract.Searcher); ok {
		if p.history.HasEarlier() && f.Width >= 72 {
			line = line.Dim("  up recalls earlier filters")
		}
		return ui.Box{Lines: append(p.times.lines(filterExamples()), line), Bottom: true}
	}
	if f.Width >= 90 {
		line = line.Dim("  ! inverse  -f fuzzy  enter keeps  esc clears")
	}
	return ui.Box{Lines: []ui.Line{line}, Bottom: true}
}

// filterExamples are examples of filters for records.
func filterExamples() ui.Line {
	line := ui.Line{}.Gap(1).Dim("examples:")
	for _, example := range []string{`.status == "fraud"`, "key:42", "header:web", "!error", "$size > 1MB"} {
		line = line.Gap(2).Text(example)
	}
	return line
}

// Keys implements ui.Overlay.
func (p *prompt) Keys() []ui.Key { return nil }
