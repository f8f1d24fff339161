package printer

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"kdrill/internal/plain"
)

// In a CSV file, text keeps its line ends and tabs, and other control characters become visible. Java's integers and longs are numbers,
// and other data is hex after 0x.
// Spreadsheets interpret text such as =1+1 as a formula, which may call programs and addresses. So such text gets a
// leading apostrophe, as OWASP recommends, and so does text that already begins with one: a program that removes the
// first apostrophe of each cell restores the original. Numbers are unchanged.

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

// needsApostrophe reports whether a cell gets a leading apostrophe.
func needsApostrophe(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	if !strings.ContainsRune("=+-@'\t\r\n\x00＝＋－＠", first) {
		return false
	}
	_, err := strconv.ParseFloat(text, 64)
	return err != nil || strings.Trim(text, "0123456789+-.eE") != ""
}
