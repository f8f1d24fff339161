package tui

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/tui/ui"
)

// leastActionLetters keeps the first letters of a name from matching most actions.
const leastActionLetters = 3

// namesAndActions returns the names that contain the typed text, then actions, then names that are only similar.
func (m *Model) namesAndActions(typed string) []suggestion {
	names := m.jumps(typed)
	typed = strings.ToLower(strings.TrimSpace(typed))
	if len(typed) < leastActionLetters {
		return names
	}
	similar := slices.IndexFunc(names, func(s suggestion) bool { return !strings.Contains(strings.ToLower(s.text), typed) })
	if similar < 0 {
		similar = len(names)
	}
	return slices.Insert(names, similar, m.findActions(typed)...)
}

// findActions returns the matching actions of the open screen, then those of other screens.
func (m *Model) findActions(typed string) (list []suggestion) {
	add := func(k ui.Key, where string, action next) {
		isListed := slices.ContainsFunc(list, func(s suggestion) bool { return s.text == k.Does })
		if !isListed && describes(typed, k) {
			list = append(list, suggestion{text: k.Does, does: "key " + keyOrMenu(k) + where, line: k.Does, action: action})
		}
	}
	for _, k := range append(m.screen().Keys(), m.keys()...) {
		add(k, "", func() tea.Cmd { return m.act(k.Does) })
	}
	for _, p := range everyScreen {
		if p.arg != "" {
			continue
		}
		for _, k := range m.newScreen(p).Keys() {
			add(k, " in :"+p.screen, func() tea.Cmd { // the user has not chosen a row there yet
				return tea.Batch(m.goTo(p), m.toast(ui.Toast{Text: "Press " + keyOrMenu(k) + " here: " + k.Does + "."}))
			})
		}
	}
	return list
}

func keyOrMenu(k ui.Key) string { return cmp.Or(k.Shown(), "x") }

// describes reports whether k is an action, and each typed word begins a word of its texts.
func describes(typed string, k ui.Key) bool {
	text := strings.ToLower(" " + k.Does + " " + k.Hint)
	for word := range strings.FieldsSeq(typed) {
		if !strings.Contains(text, " "+word) {
			return false
		}
	}
	responds := k.Act != nil || k.Not != ""
	return responds && k.Task != ui.Navigating
}

// act presses the key with a description. It looks the key up again, because the cluster changes while the user types.
func (m *Model) act(does string) tea.Cmd {
	for _, k := range append(m.screen().Keys(), m.keys()...) {
		if k.Does == does {
			return m.handle(k.Press())
		}
	}
	return m.refuse("the screen no longer has this action")
}

// run carries out the selected action or command.
func (p *palette) run(list []suggestion) tea.Cmd {
	if p.at < len(list) && list[p.at].action != nil {
		return list[p.at].action()
	}
	return p.m.command(p.line(list))
}
