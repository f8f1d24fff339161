package printer

import (
	"strings"
	"unicode"

	"kdrill/internal/plain"
)

// In a CSV file, text keeps its line ends and tabs, and other control characters become visible. Java's integers and longs are numbers,
// and other data is hex after 0x.

// visibleCell replaces the control characters in a cell, apart from tabs and line ends.
func visibleCell(text string) string {
	for i := range len(text) {
		if c := text[i]; c < ' ' || c == 0x7f || c == 0xc2 { // 0xc2 begins the controls from U+0080 on
			return strings.Map(visibleInCell, text)
		}
	}
	return text
}

func visibleInCell(r rune) rune {
	if !unicode.IsControl(r) || r == '\t' || r == '\n' || r == '\r' {
		return r
	}
	return plain.Picture(r)
}
