// Package help is the dialog that explains the keys.
package help

import (
	"strings"
	"sync"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// helpView is one of the lists that the help shows in turn.
type helpView int

const (
	jobKeys     helpView = iota // one page about the screen's job
	screenKeys                  // the keys of the screen and of the console that act now, by task
	settingKeys                 // all keys with their names in the settings
	helpViews
)

// help explains the keys. Its lists use the same key maps as the dispatch of keys.
type help struct {
	ui.Pager
	keys     []ui.Key
	others   func() []ui.Key // keys of other screens, which a search finds, too
	wanted   ui.Input        // words to search for
	typing   bool
	view     helpView
	sections []screens.Section // of the screen's guide
	ofScreen int               // the number of keys at the front that belong to the screen
}

// New returns the help for the open screen.
func New(here screens.Place, open contract.Screen, console []ui.Key, access contract.Access) *help {
	row := here.Row()
	title := string(row.Name)
	if here.Arg != "" {
		title += " > " + here.Arg
	}
	h := &help{sections: row.Guide.Page}
	var moves []ui.Key // most users know them
	for _, k := range open.Keys() {
		switch {
		case k.Task != ui.Navigating:
			h.keys = append(h.keys, k)
		case k.Keys != "":
			moves = append(moves, k)
		}
	}
	h.ofScreen = len(h.keys)
	list, isPicker := open.(contract.Picker)
	for _, k := range console {
		isTyped := isPicker && list.StartsName(k.Shown())
		if _, replaced := ui.Find(open.Keys(), k.Keys); !replaced && !isTyped {
			h.keys = append(h.keys, k)
		}
	}
	h.keys = append(h.keys, moves...)
	h.others = sync.OnceValue(func() []ui.Key { return otherKeys(here.Screen, access) })
	h.Pager = ui.Pager{Title: "Help: " + title}
	return h
}

// otherKeys returns the keys of other screens, with the name of the screen.
func otherKeys(open ui.ScreenName, access contract.Access) (all []ui.Key) {
	for _, row := range screens.All {
		if row.InHelp == "" || row.Name == open {
			continue
		}
		s := row.Create("", nil)
		s.Update(contract.Data{Access: access})
		for _, k := range s.Keys() {
			if k.Task < ui.Navigating {
				all = append(all, ui.Key{Keys: k.Keys, Hint: k.Hint, Does: row.InHelp + ": " + k.Does, Task: k.Task})
			}
		}
	}
	return all
}

// Press implements ui.Overlay.
func (h *help) Press(k tea.KeyPressMsg) (bool, []ui.Request) {
	switch name := k.String(); {
	case h.typing && name == "enter":
		h.typing = false
	case name == "esc" && (h.typing || h.wanted.Value() != ""):
		h.typing, h.wanted = false, ui.Input{}
	case h.typing:
		h.wanted.Key(k)
		h.Top()
	case name == "tab":
		h.view = (h.view + 1) % helpViews
		h.Top()
	case ui.Meant(k) == "/":
		h.typing, h.view = true, screenKeys
	default:
		return h.Pager.Press(k)
	}
	return false, nil
}

// Box implements ui.Overlay.
func (h *help) Box(f ui.Area) ui.Box {
	shown := h.Pager
	switch h.view {
	case jobKeys:
		shown.Lines = func(int) []ui.Line { return h.page(min(f.Width-ui.BoxMargins, 2*pageColumn)) }
	case settingKeys:
		shown.Title, shown.Lines = "All keys, with their names in your settings", allKeys
	default:
		shown.Lines = h.lines
	}

	box := shown.Box(f)
	if h.typing || h.wanted.Value() != "" {
		box.Title = append(box.Title.Add(themes.Accent, "  /"), h.wanted.Line(themes.Accent, 30, h.typing)...)
	}
	return box
}

// Keys implements ui.Overlay.
func (h *help) Keys() []ui.Key {
	if h.typing {
		return []ui.Key{{Keys: "enter", Hint: "read", Own: true}, {Keys: "esc", Hint: "end the search", Own: true}}
	}
	next := ui.Key{Keys: "tab", Hint: [helpViews]string{"all keys here", "names in the settings", "the first page"}[h.view], Own: true}
	keys := []ui.Key{next, {Keys: "/", Hint: "search"}}
	if h.view == jobKeys {
		return append(keys, ui.Key{Keys: "esc", Hint: "close"})
	}
	return append(keys, h.Pager.Keys()...)
}

const (
	keyWidth    = 12
	mostColumn  = 72 // longer lines are hard to read
	leastColumn = 48 // width of each of several columns
)

// lines returns the keys in as many columns as fit.
func (h *help) lines(width int) []ui.Line {
	columns := max(1, width/leastColumn)
	column := min(width/columns, mostColumn)
	blocks, height := h.blocks(column - 4) // a gap of 2 on each side
	if len(blocks) == 0 {
		return []ui.Line{ui.Styled(themes.Dim, ui.Keyed("No key matches. Press {:} to search the commands."))}
	}
	sides := make([][]ui.Line, 1, columns)
	for _, block := range blocks {
		at := len(sides) - 1
		if len(sides[at])*columns >= height && len(sides) < columns {
			sides = append(sides, nil)
			at++
		}
		if len(sides[at]) == 0 && block[0] == nil {
			block = block[1:]
		}
		sides[at] = append(sides[at], block...)
	}
	var lines []ui.Line
	for at, side := range sides {
		for i, line := range side {
			if i == len(lines) {
				lines = append(lines, nil)
			}
			lines[i] = append(lines[i].To(at*column), line...)
		}
	}
	return lines
}

// blocks returns the lines of each key, with the name of a task above its first key. height is the number of all lines.
func (h *help) blocks(width int) (blocks [][]ui.Line, height int) {
	add := func(head *[]ui.Line, k ui.Key) {
		if h.matches(k) {
			block := append(*head, describe(k, width)...)
			blocks, height, *head = append(blocks, block), height+len(block), nil
		}
	}
	for _, task := range h.tasks() {
		head := []ui.Line{nil, ui.Styled(themes.Strong, task.String())}
		for _, k := range h.keys {
			if k.Task == task && k.Keys != "" {
				add(&head, k)
			}
		}
	}
	head := []ui.Line{nil, ui.Styled(themes.Strong, ui.Keyed("In the menu, which {x} opens"))}
	for _, k := range h.keys {
		if k.Keys == "" {
			add(&head, k)
		}
	}
	if h.wanted.Value() == "" {
		return blocks, height
	}
	head = []ui.Line{nil, ui.Styled(themes.Strong, "On other screens")}
	for _, k := range h.others() {
		if k.Keys == "" {
			k.Keys = "x"
		}
		add(&head, k)
	}
	return blocks, height
}

// tasks returns the order of the sections. The faults come first where they act on the selection.
func (h *help) tasks() []ui.Task {
	if kill, hasFaults := ui.Find(h.keys, "K"); hasFaults && kill.Not == "" {
		return []ui.Task{ui.Rehearsing, ui.Looking, ui.Changing, ui.Navigating, ui.Switching, ui.Handling}
	}
	return []ui.Task{ui.Looking, ui.Changing, ui.Rehearsing, ui.Navigating, ui.Switching, ui.Handling}
}

// matches reports whether a key has all words of the search. Without one, the list has the keys that act now, except those of the tabs,
// which the bar shows.
func (h *help) matches(k ui.Key) bool {
	if h.wanted.Value() == "" {
		return k.Not == "" && k.Task != ui.Switching
	}
	text := strings.ToLower(ui.KeyFor(k.Keys) + " " + k.Hint + " " + k.Does + " " + k.Task.String())
	for word := range strings.FieldsSeq(strings.ToLower(h.wanted.Value())) {
		if !strings.Contains(text, word) {
			return false
		}
	}
	return true
}

func describe(k ui.Key, width int) (lines []ui.Line) {
	role := themes.Text
	if k.Not != "" {
		role = themes.Faint
	}
	line := ui.Line{}.Add(themes.Key, ui.Fit(fitting(ui.KeyFor(k.Keys), keyWidth-1), keyWidth-1, false)).Gap(1)
	for _, l := range ui.Wrap(role, k.Does, width-keyWidth) {
		lines = append(lines, append(line, l...))
		line = ui.Line{}.Gap(keyWidth)
	}
	return lines
}

// fitting returns as many of the key names as fit.
func fitting(keys string, width int) string {
	for ui.Width(keys) > width {
		i := strings.LastIndexByte(keys, ' ')
		if i < 0 {
			break
		}
		keys = keys[:i]
	}
	return keys
}
