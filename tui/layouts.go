package tui

import (
	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/contexts"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Layouts remembers how the user has arranged the screens, also after the console has ended.
type Layouts interface {
	Of(contexts.Place) parts.Layout
	Set(contexts.Place, parts.Layout)
	// Save writes the changes to a file.
	Save() error
}

// layoutPlace returns the place that has the layout of a screen. Screens of a topic have one for each topic.
func (m *Model) layoutPlace(p place) contexts.Place {
	at := contexts.Place{Cluster: m.cfg.Cluster, Screen: p.screen}
	switch {
	case p.screen == "topic":
		at.Topic = p.arg
	case p.screen == "records" && p.arg == "": // the list of topics
		at.Screen = "topics"
	case p.screen == "records":
		at.Topic = p.arg
		if one, ok := admin.ParsePartition(p.arg); ok {
			at.Topic = one.Topic
		}
	}
	return at
}

// arrange restores the layout of a new screen.
func (m *Model) arrange(p place, s parts.Screen) {
	if m.cfg.Layouts == nil {
		return
	}
	if _, ok := parts.LayoutOf(s); ok {
		parts.Arrange(s, m.cfg.Layouts.Of(m.layoutPlace(p)))
	}
}

// noteLayout notes the layout of the open screen, so that [Model.keepLayout] finds changes.
func (m *Model) noteLayout() { m.layout, _ = parts.LayoutOf(m.screen()) }

// keepLayout remembers the layout of the open screen if the user has just changed it. A filter counts when it is complete.
func (m *Model) keepLayout() tea.Cmd {
	now, ok := parts.LayoutOf(m.screen())
	if !ok || m.cfg.Layouts == nil || m.dialogs.top() != nil || now.Equal(m.layout) {
		return nil
	}
	m.layout = now
	return m.saveLayout(m.layoutPlace(m.here()), now)
}

func (m *Model) saveLayout(at contexts.Place, l parts.Layout) tea.Cmd {
	m.cfg.Layouts.Set(at, l)
	return func() tea.Msg {
		if err := m.cfg.Layouts.Save(); err != nil {
			return ui.Toast{Text: capital(err.Error()) + ".", Role: themes.Warn}
		}
		return nil
	}
}
