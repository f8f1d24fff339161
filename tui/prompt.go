package tui

import (
	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// prompt is the line at the bottom where the user types a filter. The screen changes with each key.
type prompt struct {
	input  ui.Input
	before string
	target parts.Filterable
}

func (m *Model) openFilter() []ui.Request {
	target := m.screen().(parts.Filterable)
	return []ui.Request{ui.Ask{Overlay: &prompt{input: ui.NewInput(target.Filter()), before: target.Filter(), target: target}}}
}

// Press implements ui.Overlay.
func (p *prompt) Press(k tea.KeyPressMsg) (bool, []ui.Request) {
	switch k.String() {
	case "esc":
		p.target.SetFilter(p.before)
		return true, nil
	case "enter":
		if s, ok := p.target.(parts.Searcher); ok {
			requests, ok := s.Search()
			return ok, requests
		}
		return true, nil
	}
	if p.input.Key(k) {
		p.target.SetFilter(p.input.Value())
	}
	return false, nil
}

// Update implements ui.Updater.
func (p *prompt) Update(msg tea.Msg) {
	if paste, ok := msg.(tea.PasteMsg); ok {
		p.input.Paste(paste.Content)
		p.target.SetFilter(p.input.Value())
	}
}

// Box implements ui.Overlay.
func (p *prompt) Box(f ui.Area) ui.Box {
	line := ui.Line{}.Gap(1).Add(themes.Accent, "/")
	line = append(line, p.input.Line(themes.Text, max(10, f.Width-50), true)...)
	if _, ok := p.target.(parts.Searcher); ok {
		return ui.Box{Lines: []ui.Line{recordFilters(), line}, Bottom: true}
	}
	if f.Width >= 90 {
		line = line.Dim("  ! inverse  -f fuzzy  enter keeps  esc clears")
	}
	return ui.Box{Lines: []ui.Line{line}, Bottom: true}
}

// recordFilters are examples of filters for records.
func recordFilters() ui.Line {
	line := ui.Line{}.Gap(1).Dim("such as")
	for _, example := range []string{`.status == "fraud"`, "key:42", "header:web", "!error"} {
		line = line.Gap(2).Text(example)
	}
	return line.Dim("   enter searches all")
}

// Keys implements ui.Overlay.
func (p *prompt) Keys() []ui.Key { return nil }
