package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

const themeCommand = "theme "

// themeNames begins with the theme in use, so that the preview starts without a change.
func (t *terminal) themeNames() []string {
	current := themes.Dark
	switch {
	case t.chosen != nil:
		current = t.chosen.Name
	case t.light:
		current = themes.Light
	}
	others := slices.DeleteFunc(t.catalog.Names(), func(name string) bool { return name == current })
	return append([]string{current}, others...)
}

func (c *commandLine) changeTheme(name string) ui.Request {
	if name == "" {
		return c.openPalette(themeCommand)()
	}
	theme, err := c.terminal.catalog.Load(name)
	if err != nil {
		return ui.Refusal(err.Error())
	}
	c.terminal.chosen = &theme
	c.terminal.applyTheme()
	if c.terminal.theme.Name != name {
		return ui.Warning("The terminal has too few colours for " + name + ", or NO_COLOR is set.")
	}
	return ui.Toast{Text: "To keep " + name + " for later consoles, type :save-theme."}
}

func (c *commandLine) saveTheme(string) ui.Request {
	save := c.changes.cfg.SaveTheme
	if c.terminal.chosen == nil || save == nil {
		return ui.Warning("There is no theme to save: :theme chooses one.")
	}
	name := c.terminal.catalog.LastingName(c.terminal.chosen.Name)
	return tea.Cmd(func() tea.Msg {
		where, err := save(name)
		if err != nil {
			return ui.Failure(err)
		}
		return ui.Toast{Text: "Saved the theme " + name + " in " + where + "."}
	})
}

// previewTheme shows the theme under the cursor, or else the chosen one.
func (p *palette) previewTheme(isClosed bool) {
	t := p.commands.terminal
	before := t.previewed
	t.previewed = nil
	if !isClosed {
		t.previewed = p.selectedTheme()
	}
	if t.previewed != before {
		t.applyTheme()
	}
}

// selectedTheme returns nil if the cursor is not on a theme that can be read. Enter reports the error.
func (p *palette) selectedTheme() *themes.Theme {
	list := p.suggestions()
	if p.at >= len(list) || !strings.HasPrefix(list[p.at].line, themeCommand) {
		return nil
	}
	theme, err := p.commands.terminal.catalog.Load(strings.TrimPrefix(list[p.at].line, themeCommand))
	if err != nil {
		return nil
	}
	return &theme
}
