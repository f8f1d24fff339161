package tui

import (
	"slices"
	"strconv"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// press sends a key to the top dialog. If none is open, the screen gets it, and then the console.
func (m *Model) press(k tea.KeyPressMsg) tea.Cmd {
	cmd := m.pressed(k)
	m.watch() // other rows may be visible
	return tea.Batch(cmd, m.keepLayout())
}

func (m *Model) pressed(k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "ctrl+c" {
		return m.interrupt()
	}
	if k.String() == "ctrl+z" {
		return m.suspend()
	}
	if k.String() == "ctrl+l" {
		return repaint()
	}
	if m.tooSmall() { // the user would not see what a key does
		return nil
	}
	if m.dialogs.top() != nil {
		return m.handle(m.dialogs.press(k))
	}
	if key, ok := ui.Find(m.screen().Keys(), k.String()); ok {
		return m.handle(key.Press())
	}
	if key, ok := ui.Find(m.keys(), k.String()); ok {
		return m.handle(key.Press())
	}
	return m.handle(ui.ExplainMove(m.screen().Keys(), k.String()))
}

// keys returns the keys of the console itself.
func (m *Model) keys() []ui.Key {
	open := func(overlay func() ui.Overlay) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{ui.Ask{Overlay: overlay()}} }
	}
	do := func(f func() tea.Cmd) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{next(f)} }
	}
	keys := []ui.Key{
		m.commandKey(),
		{Keys: "C", Does: "switch to another cluster", Task: ui.Navigating, Act: m.openPalette("ctx ")},
		m.filterKey(),
		{Keys: "?", Does: "help for this screen", Task: ui.Handling, Hint: "help", Act: open(func() ui.Overlay { return m.help() })},
		{Keys: "esc", Does: "clear marks or filter, or go back", Task: ui.Handling, Act: m.escape},
		m.quitKey(),
		{Keys: "ctrl+c", Does: "quit at once", Task: ui.Handling},
		{Keys: "ctrl+z", Does: "return to the shell; fg continues", Task: ui.Handling},
		{Keys: "tab", Does: "next tab", Task: ui.Navigating, Act: func() []ui.Request { return m.nextTab(1) }},
		{Keys: "shift+tab", Does: "previous tab", Task: ui.Navigating, Act: func() []ui.Request { return m.nextTab(-1) }},
		{Keys: "[", Does: "back in the history", Task: ui.Navigating, Act: do(func() tea.Cmd { return m.travel(-1) })},
		{Keys: "]", Does: "forward in the history", Task: ui.Navigating, Act: do(func() tea.Cmd { return m.travel(1) })},
		{Keys: "<", Does: "an earlier moment, or step of a fault", Task: ui.Navigating, Act: do(func() tea.Cmd { return m.stepFault(-1) })},
		{Keys: ">", Does: "a later one; esc returns to now", Task: ui.Navigating, Act: do(func() tea.Cmd { return m.stepFault(1) })},
		{Keys: "ctrl+l", Does: "repaint the screen", Task: ui.Handling},
		{Keys: "r", Does: "refresh now", Task: ui.Handling, Act: m.refresh},
		{Keys: "ctrl+r", Does: "change the refresh interval, now " + seconds(m.data.Interval), Task: ui.Handling, Act: m.nextInterval},
		{Keys: "z", Does: "freeze or continue the display", Task: ui.Handling, Act: do(m.toggleFreeze)},
		{Keys: "c", Does: "copy the selected names", Not: m.notSelected(), Act: m.copySelection},
		{Keys: "x", Does: "menu of all actions on this screen", Task: ui.Handling, Act: open(func() ui.Overlay { return ui.NewMenu(m.chosenName(), m.screen().Keys()) })},
		{Keys: "y", Does: "show the selection as JSON", Not: m.notRaw(), Act: m.showRaw},
		{Keys: "ctrl+s", Does: "save this screen to a file", Task: ui.Handling, Act: m.saveScreen},
		{Keys: "@", Does: "action log: your changes as command lines", Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: "actions"}} }},
		{Keys: "ctrl+x", Does: "stop a rolling restart after the current node, a copy, a save or a move", Task: ui.Rehearsing, Not: m.tasks.notStoppable(), Act: m.stopTask},
		m.undoKey(),
		{Keys: ".", Does: "repeat the last fault", Task: ui.Rehearsing, Not: m.notRepeatable(), Act: func() []ui.Request { return []ui.Request{m.lastFault} }},
	}
	for i, t := range tabs {
		keys = append(keys, ui.Key{Keys: t.key(i), Does: m.longTitle(t), Task: ui.Navigating, Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: t.name}} }})
	}
	return keys
}

func (m *Model) commandKey() ui.Key {
	return ui.Key{Keys: ":", Does: "command line", Task: ui.Navigating, Hint: "command", Act: m.openPalette("")}
}

func (m *Model) filterKey() ui.Key {
	return ui.Key{
		Keys: "/", Does: "filter rows: a regular expression, ! inverts, -f fuzzy", Task: ui.Navigating,
		Hint: "filter", Not: m.notFilterable(), Act: m.openFilter,
	}
}

func (m *Model) quitKey() ui.Key {
	return ui.Key{Keys: "q", Does: "go back, or quit", Task: ui.Handling, Hint: m.quitHint(), Act: m.quit}
}

func (m *Model) notRepeatable() string {
	switch {
	case m.data.Access.NoFaults != "":
		return m.data.Access.NoFaults
	case m.lastFault.Verb == "":
		return "this console has not caused a fault yet"
	}
	return ""
}

func (m *Model) escape() []ui.Request {
	if s, ok := m.screen().(parts.Marker); ok && s.Unmark() {
		return nil
	}
	if f, ok := m.screen().(parts.Filterable); ok && f.Filter() != "" {
		f.SetFilter("")
		return nil
	}
	if m.study != nil {
		return []ui.Request{next(m.endStudy)}
	}
	if m.past.shown() && !m.cfg.Replay {
		return []ui.Request{next(m.present)}
	}
	if m.here().screen == "overview" && m.stopwatch.dismiss(m.data.Now) {
		return []ui.Request{next(m.refreshScreen)}
	}
	if m.hasTab() {
		if m.here().screen == "overview" {
			return []ui.Request{ui.Toast{Text: "This is the first screen: q quits."}}
		}
		return []ui.Request{ui.Open{Screen: "overview"}}
	}
	return []ui.Request{ui.Back{}}
}

func (m *Model) refresh() []ui.Request {
	if m.cfg.RetryLogins != nil {
		m.cfg.RetryLogins()
	}
	m.backend.refresh()
	requests := []ui.Request{ui.Toast{Text: "Refreshing."}}
	if s, ok := m.screen().(parts.Refreshable); ok {
		requests = append(requests, s.Refresh()...)
	}
	return requests
}

// intervals are the refresh intervals that the user can choose.
var intervals = []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second}

// nextInterval chooses the next longer refresh interval, and the shortest one after the longest.
func (m *Model) nextInterval() []ui.Request {
	next := intervals[0]
	if i := slices.IndexFunc(intervals, func(d time.Duration) bool { return d > m.data.Interval }); i >= 0 {
		next = intervals[i]
	}
	m.data.Interval, m.newest().Interval = next, next
	m.backend.setInterval(next)
	return []ui.Request{ui.Toast{Text: "Refreshing every " + seconds(next) + "."}}
}

func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'g', 3, 64) + " s" }
