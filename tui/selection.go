package tui

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/help"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// This file has what the console's keys need to know about the open screen and its selected rows. A function whose name
// begins with "not" returns why a key has no effect here, or an empty string if the key works.

func (r *router) notFilterable() string {
	if _, ok := r.screen().(contract.Filterable); !ok {
		return "this screen has no rows to filter"
	}
	return ""
}

// typesName reports whether a typed text begins the filter of a list to choose from.
func (r *router) typesName(text string) bool {
	list, isPicker := r.screen().(contract.Picker)
	return isPicker && list.StartsName(text)
}

func (r *router) notSelected() string {
	if s, ok := r.screen().(contract.Selector); !ok || s.Selection() == "" {
		return "nothing is selected here"
	}
	return ""
}

func (r *router) notRaw() string {
	if s, ok := r.screen().(contract.Rawer); !ok || s.Raw() == nil {
		return "nothing is selected here"
	}
	return ""
}

// selectedName returns the name of the selected row, or of the screen.
func (r *router) selectedName() string {
	if s, ok := r.screen().(contract.Selector); ok && s.Selection() != "" && ui.Width(s.Selection()) < 60 {
		return s.Selection()
	}
	return string(r.here().Screen)
}

// selection returns what the user takes along to another tab.
func (r *router) selection() contract.Selection {
	if s, ok := r.screen().(contract.Carrier); ok {
		return s.Selected()
	}
	return contract.Selection{}
}

// chosenName is the title of the menu: the selected row, or how many rows are marked.
func (r *router) chosenName() string {
	if s, ok := r.screen().(contract.Chooser); ok && len(s.Chosen()) > 1 {
		return fmt.Sprintf("%d marked", len(s.Chosen()))
	}
	return r.selectedName()
}

// showRaw shows the selected row as JSON.
func (r *router) showRaw() []ui.Request {
	text, err := json.MarshalIndent(r.screen().(contract.Rawer).Raw(), "", "  ")
	if err != nil {
		return []ui.Request{ui.Toast{Text: err.Error(), Role: themes.Bad}}
	}
	return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: r.selectedName(), Copy: string(text), Lines: func(width int) []ui.Line {
		var lines []ui.Line
		for l := range strings.SplitSeq(string(text), "\n") {
			lines = append(lines, ui.Plain(ui.Cut(l, width, true)))
		}
		return lines
	}}}}
}

func (r *router) copySelection() []ui.Request {
	if s, ok := r.screen().(contract.Copier); ok {
		return []ui.Request{ui.Copy{Text: s.Copied()}}
	}
	if s, ok := r.screen().(contract.Chooser); ok {
		return []ui.Request{ui.Copy{Text: strings.Join(s.Chosen(), "\n")}}
	}
	return []ui.Request{ui.Copy{Text: r.screen().(contract.Selector).Selection()}}
}

// hasTab reports whether the open screen has a tab. If it has, q quits the console.
func (r *router) hasTab() bool {
	return r.here().Row().Tab != "" && r.here().Arg == ""
}

func (r *router) quitHint() string {
	if r.hasTab() {
		return "quit"
	}
	return "back"
}

func (r *router) nextTab(steps int) []ui.Request {
	at := slices.IndexFunc(screens.Tabs, func(t screens.Row) bool { return t.Name == r.here().Tab() })
	next := (at + steps + len(screens.Tabs)) % len(screens.Tabs)
	return r.selection().Open(screens.Tabs[next].Name, "")
}

// help opens the help for the open screen.
func (r *router) help(console []ui.Key) ui.Request {
	return ui.Ask{Overlay: help.New(r.here(), r.screen(), console, r.feed.Shown().Access)}
}
