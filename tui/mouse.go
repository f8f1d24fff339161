package tui

import (
	tea "charm.land/bubbletea/v2"

	"kdrill/tui/ui"
)

// wheel moves the cursor by three rows.
func (m *Model) wheel(w tea.MouseWheelMsg) tea.Cmd {
	name := "down"
	if w.Button == tea.MouseWheelUp {
		name = "up"
	}
	if m.dialogs.top() != nil {
		return nil
	}
	key, ok := ui.Find(m.screen().Keys(), name)
	if !ok {
		return nil
	}
	for range 3 {
		m.handle(key.Press())
	}
	return nil
}

// click opens the tab under the pointer.
func (m *Model) click(c tea.MouseClickMsg) tea.Cmd {
	const row = 1
	if c.Button != tea.MouseLeft || m.dialogs.top() != nil || c.Y != row {
		return nil
	}
	x := 0
	at := 0
	for _, span := range m.tabLine() {
		x += ui.Width(span.Text)
		if at < len(tabs) && span.Text == m.tabTitle(tabs[at]) {
			if c.X < x {
				return m.goTo(place{screen: tabs[at].name})
			}
			at++
		}
	}
	return nil
}
