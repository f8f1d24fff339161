package tui

import (
	"cmp"
	"strings"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// maxHints is the number of hints that a screen teaches at once.
const maxHints = 6

// footer has the hints of the top dialog. Without one, it has those of the screen, and on the right those of the console.
func (m *Model) footer() string {
	const margins = 4
	width := m.terminal.Width()
	if top := m.dialogs.Top(); top != nil {
		return append(ui.Line{}.Gap(1), ui.Hints(top.Keys(), width-2)...).Render(m.terminal.Theme(), width)
	}

	keys := m.router.screen().Keys()
	always := m.consoleHints(keys)
	hints := ui.Hints(m.screenHints(keys), width-always.Width()-margins)
	optional := ui.Hints(m.optionalHints(keys), width-always.Width()-hints.Width()-3*margins)
	if len(optional) > 0 {
		always = append(optional.Gap(3), always...)
	}
	return ui.Justify(append(ui.Line{}.Gap(1), hints...), always.Gap(1), width).Render(m.terminal.Theme(), width)
}

// screenHints returns the first keys of the screen's guide that can act. A screen without a guide has few keys, and shows them in order.
func (m *Model) screenHints(keys []ui.Key) []ui.Key {
	if m.whyStopped() != "" {
		return m.stoppedHints()
	}
	filter := m.filterKey()
	if _, searches := m.router.screen().(contract.Searcher); searches {
		filter.Hint = "search"
	}
	keys = append(keys, filter)
	if m.router.here().Screen == contract.OverviewScreen {
		keys = append(keys, searchKey)
	}

	hints := make([]ui.Key, 0, maxHints)
	add := func(k ui.Key) {
		if k.HasHint() && len(hints) < maxHints && !k.Has("x") {
			hints = append(hints, k)
		}
	}
	order := m.router.here().Row().Guide.Hints
	for name := range strings.FieldsSeq(order) {
		if k, _ := ui.Find(keys, name); k.IsNamed(name) {
			add(k)
		}
	}
	for i := 0; order == "" && i < len(keys); i++ {
		add(keys[i])
	}
	return hints
}

// consoleHints returns the hints that the footer never drops.
func (m *Model) consoleHints(keys []ui.Key) ui.Line {
	menu, _ := ui.Find(keys, "x")
	if menu.Not != "" {
		menu.Hint = ""
	}
	always := ui.Hint("x", cmp.Or(menu.Hint, "more"))
	if m.router.typesName(ui.KeyFor("x")) {
		always = ui.Hint("a-z", "filter")
	}
	always = append(always.Gap(3), ui.Hint("?", "help")...)
	if m.router.isEnlarged {
		always = append(ui.Hint("_", "all panes").Gap(3), always...)
	}
	return always
}

// optionalHints returns the keys of the console for a wide footer, unless the screen has taken them.
func (m *Model) optionalHints(keys []ui.Key) (optional []ui.Key) {
	for _, k := range []ui.Key{m.rehearse.key(), m.commandKey(), m.quitKey()} {
		if _, isTaken := ui.Find(keys, k.Keys); !isTaken && !m.router.typesName(k.Shown()) {
			optional = append(optional, k)
		}
	}
	return optional
}
