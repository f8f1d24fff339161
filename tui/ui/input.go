package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/clipperhouse/displaywidth"

	"kdrill/internal/plain"
	"kdrill/themes"
)

// Input is a line of text that the user edits with the keys of a shell. The cursor moves by grapheme clusters.
type Input struct {
	cells  []string // grapheme clusters, which may be control characters
	at     int      // cells left of the cursor
	marked bool     // the text is a proposal that the next key replaces
}

// NewInput returns an input with the cursor at the end of the text.
func NewInput(text string) Input {
	cells := clusters(text)
	return Input{cells: cells, at: len(cells)}
}

// NewProposal returns an input whose text is replaced when the user types. If the user moves the cursor first, the text stays.
func NewProposal(text string) Input {
	in := NewInput(text)
	in.marked = len(in.cells) > 0
	return in
}

func clusters(text string) []string {
	var cells []string
	for g := displaywidth.StringGraphemes(text); g.Next(); {
		cells = append(cells, g.Value())
	}
	return cells
}

// Value returns the text.
func (in *Input) Value() string { return strings.Join(in.cells, "") }

// Paste inserts text as one line. Line breaks around it were selected by accident, and others become spaces.
func (in *Input) Paste(text string) {
	in.insert(Clean(strings.Trim(withNewlines(text), "\n")))
}

// withNewlines restores the line breaks of pasted text, which terminals send as carriage returns.
func withNewlines(pasted string) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(pasted)
}

// insert inserts text at the cursor.
func (in *Input) insert(text string) {
	in.replace()
	cells := clusters(text)
	in.cells = slices.Insert(in.cells, in.at, cells...)
	in.at += len(cells)
}

// Key handles a key and reports whether the input uses it.
func (in *Input) Key(k tea.KeyPressMsg) bool {
	if in.marked {
		return in.first(k)
	}
	return in.edit(k)
}

// first handles the first key after a proposal: it replaces the text, or only moves the cursor.
func (in *Input) first(k tea.KeyPressMsg) bool {
	switch k.String() {
	case "backspace", "ctrl+h", "delete", "ctrl+d", "ctrl+w", "alt+backspace":
		in.replace()
		return true
	}
	known := in.edit(k)
	in.marked = in.marked && !known
	return known
}

// replace removes a proposal.
func (in *Input) replace() {
	if in.marked {
		in.cells, in.at, in.marked = nil, 0, false
	}
}

func (in *Input) edit(k tea.KeyPressMsg) bool {
	switch k.String() {
	case "left", "ctrl+b":
		in.at = max(0, in.at-1)
	case "right", "ctrl+f":
		in.at = min(len(in.cells), in.at+1)
	case "home", "ctrl+a":
		in.at = 0
	case "end", "ctrl+e":
		in.at = len(in.cells)
	case "backspace", "ctrl+h":
		in.remove(in.at-1, in.at)
	case "delete", "ctrl+d":
		in.remove(in.at, in.at+1)
	case "ctrl+u":
		in.remove(0, in.at)
	case "ctrl+k":
		in.remove(in.at, len(in.cells))
	case "ctrl+w", "alt+backspace":
		in.remove(in.word(), in.at)
	default:
		if k.Text == "" || k.Mod&(tea.ModCtrl|tea.ModAlt) != 0 {
			return false
		}
		in.insert(k.Text)
	}
	return true
}

// remove removes the cells between two positions.
func (in *Input) remove(from, to int) {
	from, to = max(0, from), min(to, len(in.cells))
	if from >= to {
		return
	}
	in.cells = slices.Delete(in.cells, from, to)
	in.at = from
}

// word returns the start of the word before the cursor.
func (in *Input) word() int {
	i := in.at
	for i > 0 && in.cells[i-1] == " " {
		i--
	}
	for i > 0 && in.cells[i-1] != " " {
		i--
	}
	return i
}

// Line draws the text in width cells, with the cursor visible.
func (in *Input) Line(role themes.Role, width int, focused bool) Line {
	visible := *in
	visible.cells = make([]string, len(in.cells))
	for i, cell := range in.cells {
		visible.cells[i] = Clean(plain.Line(cell))
	}
	return visible.draw(role, width, focused)
}

func (in *Input) draw(role themes.Role, width int, focused bool) Line {
	if !focused {
		return Styled(role, Fit(in.Value(), width, false))
	}
	if in.marked {
		text := Fit(in.Value(), min(width, Width(in.Value())), false)
		return Line{{themes.Cursor, text}, {role, Fit("", width-Width(text), false)}}
	}
	left := strings.Join(in.cells[:in.at], "")
	under, right := " ", ""
	if in.at < len(in.cells) {
		under, right = in.cells[in.at], strings.Join(in.cells[in.at+1:], "")
	}
	for from := 1; Width(left)+Width(under) > width && from <= in.at; from++ {
		left = mark + strings.Join(in.cells[from:in.at], "")
	}
	room := max(0, width-Width(left)-Width(under))
	return Line{{role, left}, {themes.Cursor, under}, {role, Fit(right, room, false)}}
}
