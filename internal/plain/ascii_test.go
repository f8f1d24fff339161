package plain

import (
	"strings"
	"testing"
)

func TestNeedsASCII(t *testing.T) {
	for environment, want := range map[string]bool{
		"":                                       false,
		"LANG=C":                                 false,
		"LANG=de_DE.utf8@euro":                   false,
		"LC_CTYPE=UTF-8 LANG=ko_KR.eucKR":        false,
		"LC_ALL= LANG=ko_KR.eucKR":               true,
		"LC_ALL=C LANG=en_US.UTF-8":              true,
		"LC_ALL=C.UTF-8 LC_CTYPE=ru_RU.KOI8-R":   false,
		"LC_CTYPE=fr_FR.ISO-8859-15 LANG=C.utf8": true,
	} {
		if got := NeedsASCII(strings.Fields(environment)); got != want {
			t.Errorf("%q: got %t", environment, got)
		}
	}
}

func TestASCIIKeepsTheWidth(t *testing.T) {
	if got, want := ASCII("\x1b[1mlong…⣀⠶⣿\x1b[m 입금 é e\u0301\r\n\t."), "\x1b[1mlong~_=#\x1b[m ???? ? e\r\n\t."; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
