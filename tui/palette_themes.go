package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/ui"
)

const themeCommand = "theme "

// themeNames begins with the theme in use, so that the preview starts without a change.
func themeNames(m *Model) []string {
	current := themes.Dark
	switch {
	case m.chosen != nil:
		current = m.chosen.Name
	case m.light:
		current = themes.Light
	}
	others := slices.DeleteFunc(m.cfg.Themes.Names(), func(name string) bool { return name == current })
	return append([]string{current}, others...)
}

func (m *Model) changeTheme(name string) tea.Cmd {
	if name == "" {
		return m.handle(m.openPalette(themeCommand)())
	}
	theme, err := m.cfg.Themes.Load(name)
	if err != nil {
		return m.refuse(err.Error())
	}
	m.chosen = &theme
	m.applyTheme()
	if m.theme.Name != name {
		return m.toast(ui.Toast{Text: "The terminal has too few colours for " + name + ", or NO_COLOR is set.", Role: themes.Warn})
	}
	return m.toast(ui.Toast{Text: `To keep it, write "theme: ` + name + `" into the file that kdrill config names.`})
}

// previewTheme shows the theme under the cursor, or else the chosen one.
func (p *palette) previewTheme(isClosed bool) {
	before := p.m.previewed
	p.m.previewed = nil
	if !isClosed {
		p.m.previewed = p.selectedTheme()
	}
	if p.m.previewed != before {
		p.m.applyTheme()
	}
}

// selectedTheme returns nil if the cursor is not on a theme that can be read. Enter reports the error.
func (p *palette) selectedTheme() *themes.Theme {
	list := p.suggestions()
	if p.at >= len(list) || !strings.HasPrefix(list[p.at].line, themeCommand) {
		return nil
	}
	theme, err := p.m.cfg.Themes.Load(strings.TrimPrefix(list[p.at].line, themeCommand))
	if err != nil {
		return nil
	}
	return &theme
}
