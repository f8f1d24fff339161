package ui

import (
	"slices"
	"strings"

	"kdrill/themes"
)

// MinNameWidth is the room that a name keeps in a line. Shorter names are never shortened there.
const MinNameWidth = 18

// listedNameWidth is the room that each name keeps in a list that loses its end.
const listedNameWidth = 36

// mention is a known name in a span of a line.
type mention struct{ span, start, end int }

// Fit shortens the known names in a line until it has at most width cells. The rest of the line stays, even if it is still too long.
func (n *Names) Fit(l Line, width int) Line { return n.fit(l, width, MinNameWidth) }

// Label is [Names.Fit] for a few words in a narrow place, where names give up more of their room. It cuts what is still too long.
func (n *Names) Label(text string, width int) string {
	if n.family(text) != nil {
		return n.Short(text, width)
	}
	const minName = 10
	return Cut(Clean(n.fit(Plain(text), width, minName).String()), width, true)
}

func (n *Names) fit(l Line, width, minName int) Line {
	if n == nil || l.Width() <= width {
		return l
	}
	mentions := n.mentions(l)
	return n.limit(l, mentions, max(roomOfEach(l, mentions, width), minName))
}

// Shorten is [Line.Shorten] for a line with names. They give way to its phrases, and get the room that those leave.
func (n *Names) Shorten(l Line, width int) Line {
	if l.Width() <= width {
		return l
	}
	mentions := n.mentions(l)
	if len(mentions) == 0 {
		return l.Shorten(width)
	}

	least := min(MinNameWidth, width*2/3)
	if len(mentions) > 1 { // a few names that can be read say more than many
		least = min(listedNameWidth, width*2/3)
	}
	tight := n.limit(l, mentions, least)
	leftOut := tight.Width() - tight.Shorten(width).Width()
	return n.limit(l, mentions, max(roomOfEach(l, mentions, width+leftOut), least)).Shorten(width)
}

// Abridge is [Names.Shorten] with a mark for the phrases that are left out.
func (n *Names) Abridge(l Line, width int) Line {
	short := n.Shorten(l, width)
	if words := len(strings.Fields(l.String())); len(strings.Fields(short.String())) >= words || hasMark(short) {
		return short
	}

	if width-short.Width() > maxWasted { // the next phrase is long, so its first words use the room
		if filled := cutAfterWord(n.limit(l, n.mentions(l), listedNameWidth), width); !isCut(filled.String()) {
			return filled
		}
	}
	if short.Width()+Width(omitted) > width {
		short = n.Shorten(l, width-Width(omitted))
	}
	if hasMark(short) {
		return short
	}
	return slices.Concat(short, Styled(themes.Dim, omitted))
}

// FirstFitting is [FirstFitting] for lines with names, which give way to the longer line.
func (n *Names) FirstFitting(width int, lines ...Line) (fitted Line) {
	for _, l := range lines {
		if fitted = n.Fit(l, width); fitted.Width() <= width {
			break
		}
	}
	return fitted
}

// WrapInto is [Line.WrapInto] for a line with names, which stay whole if all phrases fit.
func (n *Names) WrapInto(l Line, width, lines int) []Line {
	mentions := n.mentions(l)
	const step = 4
	for room := width; len(mentions) > 0 && room > MinNameWidth; room -= step {
		if all := n.limit(l, mentions, room).Wrap(width); len(all) <= lines {
			return all
		}
	}
	return n.limit(l, mentions, MinNameWidth).WrapInto(width, lines)
}

// roomOfEach returns the greatest width of names with which a line fits.
func roomOfEach(l Line, mentions []mention, width int) int {
	widths := make([]int, len(mentions))
	free := width - l.Width()
	for i, m := range mentions {
		widths[i] = Width(l[m.span].Text[m.start:m.end])
		free += widths[i]
	}

	slices.Sort(widths)
	for i, own := range widths {
		if each := free / (len(widths) - i); each < own {
			return each
		}
		free -= own
	}
	return width
}

// limit returns a line in which no name has more than some cells.
func (n *Names) limit(l Line, mentions []mention, width int) Line {
	if len(mentions) == 0 {
		return l
	}
	n = AmongRows(n, mentions, func(m mention) string { return l[m.span].Text[m.start:m.end] })
	l = slices.Clone(l)
	for _, m := range slices.Backward(mentions) {
		text := l[m.span].Text
		l[m.span].Text = text[:m.start] + n.Short(text[m.start:m.end], width) + text[m.end:]
	}
	return l
}

// mentions finds the known names that are worth shortening. Only a name that fills its span may contain spaces.
func (n *Names) mentions(l Line) (all []mention) {
	for i, s := range l {
		if n == nil || len(s.Text) <= MinNameWidth {
			continue
		}
		if n.family(s.Text) != nil {
			all = append(all, mention{i, 0, len(s.Text)})
			continue
		}

		start := 0
		for word := range strings.SplitSeq(s.Text, " ") {
			opening := len(word) - len(strings.TrimLeft(word, `("'[`))
			if name := n.nameAtStart(word[opening:]); name != "" {
				all = append(all, mention{i, start + opening, start + opening + len(name)})
			}
			start += len(word) + 1
		}
	}
	return all
}

// nameAtStart returns the longest known name that only punctuation or a partition follows, or "".
func (n *Names) nameAtStart(word string) string {
	for len(word) > MinNameWidth {
		if n.family(word) != nil {
			return word
		}
		end := strings.LastIndexAny(word, `/#,;:)"']`)
		if strings.HasSuffix(word, ".") {
			end = len(word) - 1
		}
		word = word[:max(end, 0)]
	}
	return ""
}

func hasMark(l Line) bool { return isCut(l.String()) || strings.HasSuffix(l.String(), moreItems) }
