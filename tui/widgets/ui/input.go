package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/clipperhouse/displaywidth"

	"kdrill/internal/plain"
	"kdrill/themes"
)

// Input is a text that the user edits with the keys of a shell. The cursor moves by grapheme clusters.
type Input struct {
	cells  []string // grapheme clusters, which may be control characters
	at     int      // cells left of the cursor
	marked bool     // the text is a proposal that the next key replaces

	hasLines bool // see [Input.AllowLines]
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

// PasteVerbatim inserts text with its line breaks and tabs.
func (in *Input) PasteVerbatim(text string) { in.insert(withNewlines(text)) }

// IsEmpty reports whether there is no text.
func (in *Input) IsEmpty() bool { return len(in.cells) == 0 }

// IsProposal reports whether typing would replace the text.
func (in *Input) IsProposal() bool { return in.marked }

// IsAtEnd reports whether typed text would be appended.
func (in *Input) IsAtEnd() bool { return in.at == len(in.cells) && !in.marked }

// MoveToCell moves the cursor, which makes a proposal ordinary text.
func (in *Input) MoveToCell(at int) {
	in.at = max(0, min(at, len(in.cells)))
	in.marked = false
}

// Masked returns a copy that shows only the length of the text.
func (in *Input) Masked() Input {
	masked := *in
	masked.cells = slices.Repeat([]string{"*"}, len(in.cells))
	return masked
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
	if k.Code == tea.KeyBackspace { // shift is still held after a capital letter
		k.Mod &^= tea.ModShift
		k.Text = ""
	}
	if in.marked {
		return in.first(k)
	}
	return in.edit(k)
}

// first handles the first key after a proposal: it replaces the text, or only moves the cursor.
func (in *Input) first(k tea.KeyPressMsg) bool {
	switch k.String() {
	case "backspace", "ctrl+h", "delete", "ctrl+d", "ctrl+w", "alt+backspace", "ctrl+u":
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
	key := k.String()
	if in.move(key) || in.hasLines && in.editLines(key) {
		return true
	}
	switch key {
	case "backspace", "ctrl+h":
		in.remove(in.at-1, in.at)
	case "delete", "ctrl+d":
		in.remove(in.at, in.at+1)
	case "ctrl+u": // at the beginning of a line, it joins two lines
		in.remove(min(in.lineStart(in.at), in.at-1), in.at)
	case "ctrl+k":
		in.remove(in.at, max(in.lineEnd(in.at), in.at+1))
	case "ctrl+w", "alt+backspace":
		in.remove(in.wordStart(), in.at)
	case "alt+d":
		in.remove(in.at, in.wordEnd())
	default:
		if k.Text == "" || k.Mod&(tea.ModCtrl|tea.ModAlt) != 0 {
			return false
		}
		in.insert(k.Text)
	}
	return true
}

// move reports whether a key moves the cursor.
func (in *Input) move(key string) bool {
	switch key {
	case "left", "ctrl+b":
		in.MoveToCell(in.at - 1)
	case "right", "ctrl+f":
		in.MoveToCell(in.at + 1)
	case "alt+left", "ctrl+left", "alt+b":
		in.MoveToCell(in.wordStart())
	case "alt+right", "ctrl+right", "alt+f":
		in.MoveToCell(in.wordEnd())
	case "home", "ctrl+a":
		in.MoveToCell(in.lineStart(in.at))
	case "end", "ctrl+e":
		in.MoveToCell(in.lineEnd(in.at))
	case "ctrl+home":
		in.MoveToCell(0)
	case "ctrl+end":
		in.MoveToCell(len(in.cells))
	default:
		return false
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

func (in *Input) isSpace(i int) bool { return in.cells[i] == " " || in.isBreak(i) }

// wordStart returns the start of the word before the cursor.
func (in *Input) wordStart() int {
	i := in.at
	for i > 0 && in.isSpace(i-1) {
		i--
	}
	for i > 0 && !in.isSpace(i-1) {
		i--
	}
	return i
}

// wordEnd returns the end of the word after the cursor.
func (in *Input) wordEnd() int {
	i := in.at
	for i < len(in.cells) && in.isSpace(i) {
		i++
	}
	for i < len(in.cells) && !in.isSpace(i) {
		i++
	}
	return i
}

// visible returns a cell as it is drawn.
func visible(cell string) string {
	if isSimple(cell) {
		return cell
	}
	return Clean(plain.Line(cell))
}

// shown returns the cells between two positions as they are drawn. It stops after the first one beyond a width.
func (in *Input) shown(from, to, width int) string {
	var text strings.Builder
	for i := from; i < to && width >= 0; i++ {
		cell := visible(in.cells[i])
		text.WriteString(cell)
		width -= Width(cell)
	}
	return text.String()
}

// firstShown returns the first cell in view, so that the cursor is in view, too. Unless it is 0, a mark precedes it.
func (in *Input) firstShown(width int, focused bool) int {
	if !focused || in.marked {
		return 0
	}
	room := width - max(1, Width(in.shown(in.at, min(in.at+1, len(in.cells)), 0)))
	if Width(in.shown(0, in.at, room)) <= room {
		return 0
	}
	from := in.at
	for room -= len(mark); from > 0 && Width(visible(in.cells[from-1])) <= room; from-- {
		room -= Width(visible(in.cells[from-1]))
	}
	return from
}

// CellAt returns the position at a column of the drawn line.
func (in *Input) CellAt(width, x int, focused bool) int {
	from := in.firstShown(width, focused)
	if from > 0 {
		x -= len(mark)
	}
	return in.CellInRow(InputRow{from: from, to: len(in.cells)}, x)
}

// Line draws the text in width cells, with the cursor visible.
func (in *Input) Line(role themes.Role, width int, focused bool) Line {
	if !focused {
		return Styled(role, Fit(in.shown(0, len(in.cells), width), width, false))
	}
	if in.marked {
		text := Cut(in.shown(0, len(in.cells), width), width, true)
		return Line{{themes.Cursor, text}, {role, Spaces(width - Width(text))}}
	}

	from := in.firstShown(width, focused)
	left := in.shown(from, in.at, width)
	if from > 0 {
		left = mark + left
	}
	under := " "
	if in.at < len(in.cells) {
		under = visible(in.cells[in.at])
	}
	room := max(0, width-Width(left)-Width(under))
	return Line{{role, left}, {themes.Cursor, under}, {role, Fit(in.shown(in.at+1, len(in.cells), room), room, false)}}
}

// LineWith is [Input.Line] with a faint placeholder or completion after the text. The cursor must be at its end.
func (in *Input) LineWith(faint string, width int, focused bool) Line {
	if faint == "" {
		return in.Line(themes.Text, width, focused)
	}
	if !focused {
		return Styled(themes.Faint, Fit(Clean(faint), width, false))
	}
	typed := in.Line(themes.Text, width, focused)[:1]
	cells := clusters(Fit(Clean(faint), max(1, width-typed.Width()), false))
	return typed.Add(themes.Cursor, cells[0]).Add(themes.Faint, strings.Join(cells[1:], ""))
}

// Cursor returns the column of the cursor in a line with a focused input.
func (l Line) Cursor() (x int, exists bool) {
	i := slices.IndexFunc(l, func(s Span) bool { return s.Role == themes.Cursor })
	return l[:max(i, 0)].Width(), i >= 0
}
