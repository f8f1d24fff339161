package ui

import (
	"slices"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/tui/widgets/abbrev"
)

// joints are the places before which a sentence stays true and complete.
var joints = []string{". ", ": ", "; ", ", ", " (", " before ", " after ", " without ", " in ", " of the ", " for the ", "  "}

// furtherItems matches the rest of a list of names or numbers, each perhaps with a remark in brackets.
var furtherItems = lazy.Regexp(`^( \([^)]*\))?(, \S+( \([^)]*\))?(,|;|$| and | {2})| and \d|, [\d,]+ more| {2}\S+/\d)`)

// completion matches phrases without which the words before them mean something else: "done in 5m".
var completion = lazy.Regexp(`^ in (sync|the ISR|about |\d+(\.\d+)? ?[smhd]\b|\d+[mhd]\d)`)

// moreItems ends a list that has lost its last items.
const moreItems = ", " + abbrev.Mark

// Shorten returns the longest beginning of a sentence that fits and ends with a phrase. It only cuts a sentence without one.
func Shorten(sentence string, width int) string {
	if Width(sentence) <= width {
		return sentence
	}
	for end := len(Cut(sentence, width, false)); end > 0; end-- {
		start, rest := sentence[:end], sentence[end:]
		isJoint := slices.ContainsFunc(joints, func(joint string) bool { return strings.HasPrefix(rest, joint) })
		isInBrackets := strings.LastIndexByte(start, '(') > strings.LastIndexByte(start, ')')
		isList := isJoint && furtherItems().MatchString(rest)
		switch {
		case !isJoint, isInBrackets, strings.HasSuffix(start, ","), completion().MatchString(rest):
		case isList && Width(start+moreItems) <= width:
			return start + moreItems
		case !isList && !strings.HasPrefix(rest, "  "):
			return start
		}
	}
	return Cut(sentence, width, true)
}

// isCut reports whether a text ends in the middle of a phrase.
func isCut(text string) bool { return strings.HasSuffix(text, mark) }

// Shorten is [Shorten] for a line.
func (l Line) Shorten(width int) (short Line) {
	whole := l.String()
	text := Shorten(whole, width)
	if text == whole {
		return l
	}
	text, hasMore := strings.CutSuffix(text, moreItems)
	if !strings.HasPrefix(whole, text) {
		return l.Cut(width)
	}
	for _, s := range l {
		s.Text = s.Text[:min(len(s.Text), len(text))]
		text = text[len(s.Text):]
		short = append(short, s)
	}
	if hasMore {
		return short.Dim(moreItems)
	}
	return short
}

// WrapInto wraps a text into at most some lines, and leaves out the last phrases that do not fit.
func (l Line) WrapInto(width, lines int) []Line {
	if lines <= 0 {
		return nil
	}
	all := l.Wrap(width)
	for room := width * lines; len(all) > lines; room-- {
		all = l.Shorten(room).Wrap(width)
	}
	return all
}
