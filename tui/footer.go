package tui

import (
	"slices"

	"kdrill/tui/ui"
)

// footer has the hints.
func (m *Model) footer() string {
	keys := m.screen().Keys()
	always := append(ui.Hint("x", "more").Gap(3), ui.Hint("?", "help")...)
	if top := m.dialogs.top(); top != nil {
		keys = top.Keys()
		always = nil
	} else {
		keys = append(keys, slices.DeleteFunc(m.keys(), func(k ui.Key) bool { return k.Shown() == "?" || k.Not != "" })...)
	}
	hints := append(ui.Line{}.Gap(1), ui.Hints(keys, m.width-always.Width()-5)...)
	return ui.Justify(hints, always.Gap(1), m.width).Render(m.theme, m.width)
}
