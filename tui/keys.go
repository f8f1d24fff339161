package tui

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/prompt"
	"kdrill/tui/screens"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/ui"
)

// press sends a key to the top dialog. If none is open, the screen gets it, and then the console.
func (m *Model) press(k tea.KeyPressMsg) tea.Cmd {
	cmd := m.Do(m.pressed(k))
	m.router.watch()            // other rows may be visible
	if m.dialogs.Top() != nil { // a filter counts when it is complete
		return cmd
	}
	return tea.Batch(cmd, m.layouts.Keep(m.router.here(), m.router.screen()))
}

func (m *Model) pressed(k tea.KeyPressMsg) ui.Request {
	name := ui.Meant(k)
	if m.dialogs.Top() != nil { // a letter of the user's keys may be text here
		name = k.String()
	}
	if name == "ctrl+c" {
		return m.exit.interrupt()
	}
	if name == "ctrl+z" {
		if m.feed.Playing() {
			return ui.Warning("Not suspended: the drill would stop with its faults open.")
		}
		return m.terminal.Suspend()
	}
	if name == "ctrl+l" {
		return terminal.Repaint()
	}
	if m.terminal.TooSmall() { // the user would not see what a key does
		return nil
	}
	if m.dialogs.Top() != nil {
		return m.dialogs.Press(k)
	}
	if m.router.typesName(k.Text) {
		return ui.Ask{Overlay: prompt.Pick(m.router.screen().(contract.Picker), k.Text)}
	}
	m.lock.pressed = name
	if key, ok := ui.Find(m.router.screen().Keys(), name); ok && (name != "x" || key.Not == "") { // else the footer offers the menu
		hint := m.pointToDelete(k.String())
		return ui.InOrder(m.pressOrExplain(key, name), hint)
	}
	if key, ok := ui.Find(m.keys(), name); ok {
		return key.Press()
	}
	return ui.Unbound(k, append(m.router.screen().Keys(), m.keys()...))
}

// pointToDelete names the key that deletes a topic, after a key that does so in other programs. Here, that key has another action.
func (m *Model) pointToDelete(pressed string) ui.Request {
	here := m.router.here().Screen
	isHabit := pressed == "d" && here == contract.TopicsScreen ||
		pressed == "ctrl+d" && (here == contract.TopicsScreen || here == contract.TopicScreen)
	if !isHabit {
		return nil
	}
	if key, exists := ui.Find(m.router.screen().Keys(), "D"); !exists || key.Not != "" {
		return nil
	}
	return ui.Toast{Text: pressed + ui.Keyed(" does not delete: use {D} (delete the topic)."), Refusal: ui.NoEffect}
}

// pressOrExplain presses a key of the screen, and reports if it has no effect, such as a sort of an empty list. A cursor at the end of its
// list needs no words, and its keys must stay fast.
func (m *Model) pressOrExplain(key ui.Key, name string) []ui.Request {
	if ui.IsMove(name) {
		return key.Press()
	}
	before := m.drawContained()
	requests := key.Press()
	if len(requests) > 0 || m.drawContained() != before {
		return requests
	}
	return ui.InOrder(ui.Toast{Text: ui.KeyFor(name) + " (" + key.Brief() + ") changes nothing on the screen now.", Refusal: ui.NoEffect})
}

var searchKey = ui.Key{
	Keys: "*", Does: "search all topics", Hint: "find a record", Act: func() []ui.Request { return ui.InOrder(screens.FindRecords("")) },
}

// keys returns the keys of the console itself.
func (m *Model) keys() []ui.Key {
	opens := func(screen ui.ScreenName) func() []ui.Request {
		return func() []ui.Request { return m.router.selection().Open(screen, "") }
	}
	by := func(move func(steps int) ui.Request, steps int) func() []ui.Request {
		return func() []ui.Request { return ui.InOrder(move(steps)) }
	}
	help := func() []ui.Request { return ui.InOrder(m.router.help(m.keys())) }
	menu := func() []ui.Request {
		keys := append(m.router.screen().Keys(), m.feed.UndoKey(), m.lock.key())
		return []ui.Request{ui.Ask{Overlay: ui.ScreenMenu(m.router.chosenName(), keys)}}
	}
	freeze := func() []ui.Request { return ui.InOrder(m.playback.ToggleFreeze()) }
	keys := []ui.Key{
		m.commandKey(),
		{Keys: "C", Does: "connect to a cluster, or switch to another one", Task: ui.Navigating, Act: contract.OpenClusters},
		m.filterKey(),
		{Keys: "?", Does: "help for this screen", Task: ui.Handling, Hint: "help", Act: help},
		{Keys: "esc", Does: "clear marks or filter, or go back", Task: ui.Handling, Act: m.escape},
		m.quitKey(),
		{Keys: "ctrl+c", Does: "quit at once", Task: ui.Handling},
		{Keys: "ctrl+z", Does: "return to the shell; fg continues", Task: ui.Handling},
		{Keys: "tab", Does: "next tab", Task: ui.Navigating, Act: func() []ui.Request { return m.router.nextTab(1) }},
		{Keys: "shift+tab", Does: "previous tab", Task: ui.Navigating, Act: func() []ui.Request { return m.router.nextTab(-1) }},
		{Keys: "[", Does: "back in the history", Task: ui.Navigating, Act: by(m.router.travel, -1)},
		{Keys: "]", Does: "forward in the history", Task: ui.Navigating, Act: by(m.router.travel, 1)},
		{Keys: "<", Does: "an earlier moment, or step of a fault", Task: ui.Navigating, Act: by(m.playback.Step, -1)},
		{Keys: ">", Does: "a later one; esc returns to now", Task: ui.Navigating, Act: by(m.playback.Step, 1)},
		{Keys: "ctrl+l", Does: "repaint the screen", Task: ui.Handling},
		{Keys: "r", Does: "refresh now", Task: ui.Handling, Act: m.refresh},
		{
			Keys: "ctrl+r", Does: "change the refresh interval, now " + human.ExactSeconds(m.feed.Shown().Interval), Task: ui.Handling,
			Act: m.nextInterval,
		},
		{Keys: "z", Does: "freeze or continue the display", Task: ui.Handling, Act: freeze},
		m.router.enlargeKey(),
		{Keys: "c", Does: "copy the selected names, or the impact of a fault", Not: m.router.notSelected(), Act: m.router.copySelection},
		{Keys: "x", Does: "menu of the actions that are possible now", Task: ui.Handling, Act: menu},
		{Keys: "y", Does: "show the selection as JSON", Not: m.router.notRaw(), Act: m.router.showRaw},
		{Keys: "ctrl+s", Does: "save this screen to a file", Task: ui.Handling, Act: m.saveScreen},
		{Keys: "@", Does: "action log: your changes, to undo or copy", Act: opens(contract.ActionsScreen)},
		{
			Keys: "ctrl+x", Does: "stop a rolling restart after the current node, a copy, a save or a move", Task: ui.Rehearsing,
			Not: m.tasks.NotStoppable(), Act: m.tasks.Stop,
		},
		{Keys: "!", Does: "list the faults, with their answers", Act: opens(contract.TimelineScreen)},
		{Keys: "I", Does: "what if a broker dies? Nothing is changed", Act: m.whatIf},
		searchKey,
		m.feed.UndoKey(),
		m.changes.repeatKey(),
		m.rehearse.key(),
		m.lock.key(),
	}
	for i, t := range screens.Tabs {
		keys = append(keys, ui.Key{
			Keys: screens.TabKey(i), Does: t.TabTitle(m.feed.Shown().Snapshot), Task: ui.Switching,
			Act: opens(t.Name),
		})
	}
	return keys
}

// whatIf opens the placement with the loss of the selected broker, if one is selected.
func (m *Model) whatIf() []ui.Request {
	open := ui.Open{Screen: contract.PlacementScreen}
	if name := cmp.Or(m.router.selection().Node, m.router.selectedName()); name == admin.NodeName(admin.ParseBroker(name)) {
		open.Arg = name
	}
	return ui.InOrder(open)
}

func (m *Model) commandKey() ui.Key {
	return ui.Key{Keys: ":", Does: "command line", Task: ui.Navigating, Hint: "command", Act: m.commands.openPalette("")}
}

func (m *Model) filterKey() ui.Key {
	return ui.Key{
		Keys: "/", Does: "filter rows: a regular expression, ! inverts, -f fuzzy", Task: ui.Navigating,
		Hint: "filter", Not: m.router.notFilterable(), Act: m.openFilter,
	}
}

func (m *Model) quitKey() ui.Key {
	return ui.Key{Keys: "q", Does: "go back, or quit", Task: ui.Handling, Hint: m.router.quitHint(), Act: m.quit}
}

// quit goes back, or asks whether to leave the console.
func (m *Model) quit() []ui.Request {
	if !m.router.hasTab() {
		return []ui.Request{ui.Back{}}
	}
	return m.exit.ask()
}

func (m *Model) openFilter() []ui.Request {
	return []ui.Request{ui.Ask{Overlay: prompt.New(m.router.screen().(contract.Filterable), m.inputs)}}
}

// saveScreen writes the open screen to a file.
func (m *Model) saveScreen() []ui.Request {
	name := fmt.Sprintf("kdrill-%s-%s.txt", m.router.here().Screen, m.feed.Shown().Now.Format("20060102-150405"))
	return []ui.Request{ui.Save{Name: name, Text: m.drawAsText(), What: "the screen"}}
}

func (m *Model) escape() []ui.Request {
	if s, ok := m.router.screen().(contract.Marker); ok && s.Unmark() {
		return nil
	}
	if f, ok := m.router.screen().(contract.Filterable); ok && f.Filter() != "" {
		f.SetFilter("")
		return nil
	}
	if m.router.isEnlarged {
		return m.router.enlargeKey().Press()
	}
	if m.feed.IsStep() {
		return m.router.Resume()
	}
	if m.feed.IsRecorded() && !m.cfg.Replay {
		return ui.InOrder(m.playback.Present())
	}
	if m.router.here().Screen == contract.OverviewScreen && m.feed.Dismiss() {
		return m.router.refresh()
	}
	if m.router.hasTab() {
		if m.router.here().Screen == contract.OverviewScreen {
			return []ui.Request{ui.Toast{Text: ui.Keyed("This is the first screen: {q} quits.")}}
		}
		return []ui.Request{ui.Open{Screen: contract.OverviewScreen}}
	}
	return []ui.Request{ui.Back{}}
}

func (m *Model) refresh() []ui.Request {
	if m.cfg.RetryLogins != nil {
		m.cfg.RetryLogins()
	}
	m.backend.Refresh()
	requests := []ui.Request{ui.Toast{Text: "Refreshing."}}
	if s, ok := m.router.screen().(contract.Refreshable); ok {
		requests = append(requests, s.Refresh()...)
	}
	return requests
}

// intervals are the refresh intervals that the user can choose.
var intervals = []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second}

// nextInterval chooses the next longer refresh interval, and the shortest one after the longest.
func (m *Model) nextInterval() []ui.Request {
	next := intervals[0]
	if i := slices.IndexFunc(intervals, func(d time.Duration) bool { return d > m.feed.Shown().Interval }); i >= 0 {
		next = intervals[i]
	}
	m.feed.Change(func(d *contract.Data) { d.Interval = next })
	m.backend.SetInterval(next)
	return []ui.Request{ui.Toast{Text: "Refreshing every " + human.ExactSeconds(next) + "."}}
}
