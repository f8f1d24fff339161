package ui

import (
	"slices"
	"strings"
)

// joints are the places before which a sentence stays true and complete.
var joints = []string{". ", ": ", "; ", ", ", " (", " before ", " after ", " without ", " in ", " of the ", " for the "}

// Shorten returns the longest beginning of a sentence that fits and ends with a phrase. It only cuts a sentence without one.
func Shorten(sentence string, width int) string {
	if Width(sentence) <= width {
		return sentence
	}
	for end := len(Cut(sentence, width, false)); end > 0; end-- {
		rest := sentence[end:]
		isJoint := slices.ContainsFunc(joints, func(joint string) bool { return strings.HasPrefix(rest, joint) })
		isInBrackets := strings.LastIndexByte(sentence[:end], '(') > strings.LastIndexByte(sentence[:end], ')')
		if isJoint && !isInBrackets && !strings.HasPrefix(rest, " in sync") && !strings.HasPrefix(rest, " in the ISR") {
			return sentence[:end]
		}
	}
	return Cut(sentence, width, true)
}

// Shorten is [Shorten] for a line.
func (l Line) Shorten(width int) (short Line) {
	whole := l.String()
	text := Shorten(whole, width)
	if !strings.HasPrefix(whole, text) {
		return l.Cut(width)
	}
	for _, s := range l {
		s.Text = s.Text[:min(len(s.Text), len(text))]
		text = text[len(s.Text):]
		short = append(short, s)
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
