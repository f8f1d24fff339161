// Package plain makes text safe for a terminal: it replaces control characters by visible ones. Names, records, znodes
// and logs are written by other people, and must not move the cursor, change the title or fill the clipboard.
package plain

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Obeyed reports whether a terminal interprets a rune instead of printing it. That is true for control characters,
// including those with eight bits, line ends and tabs, and for marks that change the direction of the following text.
func Obeyed(r rune) bool {
	if ' ' <= r && r <= '~' {
		return false
	}
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == '\u2028' || r == '\u2029'
}

// Picture returns the visible replacement for a control character.
func Picture(r rune) rune {
	switch {
	case r < ' ':
		return '\u2400' + r // the block of control pictures
	case r == '\x7f':
		return '\u2421'
	}
	return utf8.RuneError
}

// Text replaces control characters by visible ones, except line ends and tabs.
func Text(text string) string {
	return strings.Map(func(r rune) rune {
		if Obeyed(r) && r != '\n' && r != '\t' {
			return Picture(r)
		}
		return r
	}, text)
}

// Line returns text in one line.
func Line(text string) string {
	return strings.Map(func(r rune) rune {
		if Obeyed(r) {
			return Picture(r)
		}
		return r
	}, text)
}
