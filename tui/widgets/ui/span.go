package ui

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clipperhouse/displaywidth"

	"kdrill/internal/plain"
	"kdrill/themes"
)

// Span is a piece of text and its role.
type Span struct {
	Role themes.Role
	Text string
}

// Line is one row of the terminal. It contains no escape sequences.
type Line []Span

// Plain returns a line of ordinary text.
func Plain(text string) Line { return Line{{themes.Text, text}} }

// Styled returns a line in one role.
func Styled(role themes.Role, text string) Line { return Line{{role, text}} }

func (l Line) Add(role themes.Role, text string) Line { return append(l, Span{role, text}) }

// Text appends ordinary text.
func (l Line) Text(text string) Line { return l.Add(themes.Text, text) }

// Strong appends important text.
func (l Line) Strong(text string) Line { return l.Add(themes.Strong, text) }

// Dim appends less important text.
func (l Line) Dim(text string) Line { return l.Add(themes.Dim, text) }

// Gap appends spaces.
func (l Line) Gap(n int) Line {
	if n <= 0 {
		return l
	}
	return l.Add(themes.Text, Spaces(n))
}

// To pads the line with spaces up to a column. A longer line gets two spaces.
func (l Line) To(column int) Line {
	if n := column - l.Width(); n > 0 {
		return l.Gap(n)
	}
	return l.Gap(2)
}

// Width returns the width of the line in cells.
func (l Line) Width() int {
	n := 0
	for _, s := range l {
		n += Width(s.Text)
	}
	return n
}

func (l Line) String() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.Text)
	}
	return b.String()
}

// Render draws the line in exactly width cells. A longer line is cut and gets a mark.
func (l Line) Render(t themes.Theme, width int) string {
	const styleBytes = 32
	var b strings.Builder
	b.Grow(max(width, 0) + styleBytes*(len(l)+1))
	left := width
	for i, s := range l {
		text := Clean(s.Text)
		w := Width(text)
		if w > left || (w == left && hasText(l[i+1:])) {
			text = Cut(text, left, true)
			t.PaintTo(&b, s.Role, text)
			left -= Width(text)
			break
		}
		t.PaintTo(&b, s.Role, text)
		left -= w
	}
	if left > 0 {
		t.PaintTo(&b, themes.Text, Spaces(left))
	}
	return b.String()
}

// hasText reports whether spans contain visible text.
func hasText(spans Line) bool {
	for _, s := range spans {
		if strings.TrimRight(s.Text, " ") != "" {
			return true
		}
	}
	return false
}

// Justify puts left at the start and right at the end of a line of width cells. It omits the right part if both do not fit.
func Justify(left, right Line, width int) Line {
	gap := width - left.Width() - right.Width()
	if gap < 2 && len(left) > 0 {
		return left
	}
	line := append(Line{}, left...)
	return append(line.Gap(gap), right...)
}

// mark ends a text that was cut. It has one cell in every terminal.
const mark = "~"

// Width returns the width of a text in cells.
func Width(text string) int {
	for i := range len(text) {
		if text[i] < utf8.RuneSelf {
			continue
		}
		if isSimple(text[i:]) {
			return utf8.RuneCountInString(text)
		}
		return plain.Width(text)
	}
	return len(text)
}

// isSimple reports whether a text has only printable ASCII and the characters of borders and charts, which need no tables.
func isSimple(text string) bool {
	ascii := 0
	for ascii < len(text) && ' ' <= text[ascii] && text[ascii] <= '~' {
		ascii++
	}
	for _, r := range text[ascii:] {
		if !plain.IsOneCell(r) {
			return false
		}
	}
	return true
}

// Cut shortens text to at most width cells and never splits a wide character. If marked is true, the last cell shows that the text was cut.
func Cut(text string, width int, marked bool) string {
	if width <= 0 {
		return ""
	}
	head := plain.Head(text, width)
	if marked && len(head) < len(text) {
		return plain.Head(head, width-len(mark)) + mark
	}
	return head
}

// Fit returns text in exactly width cells.
func Fit(text string, width int, right bool) string {
	w := Width(text)
	if w > width {
		text = Cut(text, width, true)
		w = Width(text)
	}
	if pad := Spaces(width - w); right {
		return pad + text
	} else {
		return text + pad
	}
}

const blank = "                                                                                                "

func Spaces(n int) string {
	switch {
	case n <= 0:
		return ""
	case n <= len(blank):
		return blank[:n]
	}
	return strings.Repeat(" ", n)
}

// Clean replaces everything that a terminal would interpret instead of print: control characters, marks that change the direction of text, and invalid
// UTF-8.
func Clean(text string) string {
	if isSimple(text) {
		return text
	}
	if !utf8.ValidString(text) || strings.ContainsFunc(text, unprintable) {
		text = strings.Map(func(r rune) rune {
			switch {
			case r == '\t', r == '\n', r == '\r':
				return ' '
			case unprintable(r), r == utf8.RuneError:
				return '.'
			}
			return r
		}, text)
	}
	return isolate(text)
}

// isolate replaces a first or last character that would change the width of adjacent text, such as a combining mark.
func isolate(text string) string {
	for range 8 {
		own := displaywidth.String(text)
		if displaywidth.String(text+"x") != own+1 {
			_, n := utf8.DecodeLastRuneInString(text)
			text = text[:len(text)-n] + "."
		} else if displaywidth.String("x"+text) != own+1 {
			_, n := utf8.DecodeRuneInString(text)
			text = "." + text[n:]
		} else {
			break
		}
	}
	return text
}

func unprintable(r rune) bool {
	return r != zeroWidthJoiner && (plain.Obeyed(r) || unicode.Is(unicode.Cf, r))
}

const zeroWidthJoiner = '\u200d'

// Lines draws lines in a box of width and height, and cuts what does not fit.
func Lines(t themes.Theme, width, height int, lines ...Line) string {
	var b strings.Builder
	for i := range height {
		if i > 0 {
			b.WriteByte('\n')
		}
		if i < len(lines) {
			b.WriteString(lines[i].Render(t, width))
		} else {
			t.PaintTo(&b, themes.Text, Spaces(width))
		}
	}
	return b.String()
}

// Wrap wraps a text into lines of at most width cells. A longer word continues on the next line.
func Wrap(role themes.Role, text string, width int) []Line {
	if text = strings.Join(strings.Fields(Clean(text)), " "); text == "" {
		return nil
	}
	return Styled(role, text).Wrap(width)
}

// Cut returns at most width cells of the line.
func (l Line) Cut(width int) Line {
	for i, s := range l {
		if own := Width(s.Text); own > width || (own == width && hasText(l[i+1:])) {
			return append(l[:i:i], Span{s.Role, Cut(s.Text+" ", width, true)})
		}
		width -= Width(s.Text)
	}
	return l
}

// CutOldValue shortens the word before the first arrow until the word after it fits, so that a change keeps its new value in view.
func (l Line) CutOldValue(width int) Line {
	const arrow = " " + themes.Arrow + " "
	i := slices.IndexFunc(l, func(s Span) bool { return strings.Contains(s.Text, arrow) })
	if i < 0 {
		return l
	}
	before, after, _ := strings.Cut(l[i].Text, arrow)
	label := before[:strings.LastIndex(before, " ")+1]
	old := before[len(label):]
	_, rest, _ := strings.Cut(after+l[i+1:].String(), " ")
	excess := l.Width() - Width(rest) - width
	l = slices.Clone(l)
	l[i].Text = label + Cut(old, max(Width(old)-excess, 1), true) + arrow + after
	return l
}
