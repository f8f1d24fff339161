package terminal

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// ThemeNames begins with the theme in use, so that the preview starts without a change.
func (t *Terminal) ThemeNames() []string {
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

// ChooseTheme changes the theme of this console.
func (t *Terminal) ChooseTheme(name string) ui.Request {
	theme, err := t.catalog.Load(name)
	if err != nil {
		return ui.Refusal(err.Error())
	}
	t.chosen = &theme
	t.applyTheme()
	if t.theme.Name != name {
		return ui.Warning("The terminal has too few colours for " + name + ", or NO_COLOR is set.")
	}
	return ui.Toast{Text: "To keep " + name + " for later consoles, type :save-theme."}
}

// SaveTheme stores the chosen theme for later consoles.
func (t *Terminal) SaveTheme() ui.Request {
	if t.chosen == nil || t.saveTheme == nil {
		return ui.Warning("There is no theme to save: :theme chooses one.")
	}
	name := t.catalog.LastingName(t.chosen.Name)
	return tea.Cmd(func() tea.Msg {
		where, err := t.saveTheme(name)
		if err != nil {
			return ui.Failure(err)
		}
		return ui.Toast{Text: "Saved the theme " + name + " in " + where + "."}
	})
}

// PreviewTheme shows a theme for a moment, and returns its description. An empty or a wrong name shows the chosen theme again.
func (t *Terminal) PreviewTheme(name string) (description string) {
	before := t.previewed
	t.previewed = nil
	if name != "" {
		if theme, err := t.catalog.Load(name); err == nil {
			t.previewed = &theme
			description = theme.Description()
		}
	}

	if t.previewed != before {
		t.applyTheme()
	}
	return description
}
