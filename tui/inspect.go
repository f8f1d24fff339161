package tui

import (
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// State is what a console shows at one moment, for programs and tests that drive it.
type State struct {
	Place   screens.Place
	Screen  contract.Screen
	Dialogs []ui.Overlay // the top one last
	Keys    []ui.Key     // of the console itself
	Data    *contract.Data
	Actions []contract.Done
	IsHeld  bool // the screens show a frozen display or an earlier moment
	Theme   themes.Theme
	Notice  string
	Outcome Outcome
}

// State returns the present state.
func (m *Model) State() State {
	return State{
		Place: m.router.here(), Screen: m.router.screen(), Dialogs: m.dialogs.All(), Keys: m.keys(), Data: m.feed.Shown(),
		IsHeld: m.feed.IsHeld(), Actions: m.feed.Actions(), Theme: m.terminal.Theme(), Notice: m.notice.Text, Outcome: m.outcome,
	}
}

// Dialog returns the top dialog, or nil.
func (s State) Dialog() ui.Overlay {
	if len(s.Dialogs) == 0 {
		return nil
	}
	return s.Dialogs[len(s.Dialogs)-1]
}
