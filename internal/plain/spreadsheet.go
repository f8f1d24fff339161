package plain

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// NeedsApostrophe reports whether a cell of a CSV file gets a leading apostrophe.
//
// Spreadsheets interpret text such as =1+1 as a formula, which may call programs and addresses. So such text gets an apostrophe, as OWASP
// recommends, and so does text that already begins with one: a program that removes the first apostrophe of each cell restores the
// original. Numbers are unchanged.
func NeedsApostrophe(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	if !strings.ContainsRune("=+-@'\t\r\n\x00＝＋－＠", first) {
		return false
	}
	_, err := strconv.ParseFloat(text, 64)
	return err != nil || strings.Trim(text, "0123456789+-.eE") != ""
}
