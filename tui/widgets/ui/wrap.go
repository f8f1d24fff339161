package ui

import (
	"slices"
	"strings"

	"kdrill/themes"
	"kdrill/tui/widgets/abbrev"
)

// Wrap breaks a line between words into lines of at most width cells. It breaks words that are longer than a line, such as the names of
// topics of Kafka Streams.
func (l Line) Wrap(width int) (lines []Line) {
	if width < 2 || l.Width() <= width { // a wide character takes two cells
		return []Line{l}
	}
	var now Line
	end := func() {
		lines, now = append(lines, now), nil
	}
	for _, s := range l {
		for text := s.Text; text != ""; {
			room := width - now.Width()
			if Width(text) <= room {
				now = now.Add(s.Role, text)
				break
			}
			part := firstLine(text, room, width, len(now) > 0)
			if part != "" {
				now = now.Add(s.Role, part)
			}
			end()
			text = strings.TrimLeft(text[len(part):], " ")
		}
	}
	if len(now) > 0 {
		end()
	}
	return lines
}

// firstLine returns the words of a text that fit into the rest of a line.
func firstLine(text string, room, width int, hasLineBegun bool) string {
	word, _, _ := strings.Cut(strings.TrimLeft(text, " "), " ")
	part := Cut(text, room, false)
	switch space := strings.LastIndexByte(part, ' '); {
	case text[len(part)] == ' ':
	case space >= 0:
		return part[:space]
	case hasLineBegun && Width(word) <= width:
		return ""
	}
	return part
}

// wrapAll wraps each of the lines.
func wrapAll(lines []Line, width int) (all []Line) {
	for _, l := range lines {
		all = append(all, l.Wrap(width)...)
	}
	return all
}

// WrapCut wraps a line into some lines, at least one. If it is too long, the last one is full, and ends with a mark.
func (l Line) WrapCut(width, lines int) []Line { return CutLines(l.Wrap(width), width, max(lines, 1)) }

// CutLines returns the first lines of a wrapped text. The last one continues as far as it has room, and ends with a mark.
func CutLines(wrapped []Line, width, lines int) []Line {
	if len(wrapped) <= lines {
		return wrapped
	}

	last := slices.Clone(wrapped[lines-1])
	for _, next := range wrapped[lines:] {
		if last = append(last.Gap(1), next...); last.Width() > width {
			break
		}
	}
	return append(slices.Clone(wrapped[:lines-1]), cutAfterWord(last, width))
}

const (
	omitted   = " " + abbrev.Mark // ends a line that has lost words
	maxWasted = 16                // the cells that such a line may leave free
)

// cutAfterWord ends a long line after a word, unless that would waste much of its room, as in JSON.
func cutAfterWord(l Line, width int) Line {
	if l.Width() <= width {
		return l
	}
	if short := l.Wrap(width - Width(omitted))[0]; short.Width() >= width-maxWasted && !isInWord(l.String(), len(short.String())) {
		return slices.Concat(short, Styled(themes.Dim, omitted))
	}
	return l.Cut(width)
}

func isInWord(text string, at int) bool {
	return 0 < at && at < len(text) && text[at-1] != ' ' && text[at] != ' '
}
