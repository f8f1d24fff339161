package plain

import (
	"cmp"
	"math/bits"
	"strings"
	"unicode"
	"unicode/utf8"
)

// NeedsASCII reports whether the locale in an environment has another character set than UTF-8. A locale that names none counts as UTF-8, because
// containers and ssh often lose the variables of a terminal that understands it. The exception is an explicit LC_ALL=C.
func NeedsASCII(environment []string) bool {
	values := map[string]string{}
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		values[name] = value
	}
	all := values["LC_ALL"]
	locale, _, _ := strings.Cut(cmp.Or(all, values["LC_CTYPE"], values["LANG"]), "@")
	_, set, named := strings.Cut(locale, ".")
	return all == "C" || all == "POSIX" || named && !strings.EqualFold(strings.ReplaceAll(set, "-", ""), "utf8")
}

// ASCII replaces other characters by ASCII ones of the same width: "…" by "~", Braille patterns by signs of similar weight, and the rest by "?".
func ASCII(text string) string {
	var out strings.Builder
	for g := range graphemes(text) {
		cluster, width := g.text, g.width()
		switch r, _ := utf8.DecodeRuneInString(cluster); {
		case r == '…':
			cluster = "~"
		case unicode.Is(unicode.Braille, r): // part of a chart
			cluster = string(" __==####"[bits.OnesCount8(uint8(r))])
		}
		for _, c := range []byte(cluster) { // a letter remains without its combining marks
			if c < utf8.RuneSelf {
				out.WriteByte(c)
				width--
			}
		}
		out.WriteString(strings.Repeat("?", max(0, width)))
	}
	return out.String()
}
