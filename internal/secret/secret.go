// Package secret finds and hides passwords, tokens and keys in texts that kdrill quotes: command lines, settings and the
// output of other programs.
//
// A secret is recognised by its form, such as the login of a URL, or by the name in front of it. A [Set] remembers the
// values that were found, and also hides them where they stand alone.
//
// The functions are safe for concurrent use. A Set may be read concurrently after its last change.
package secret

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// Hidden replaces the value of a secret.
const Hidden = "(hidden)"

const (
	shortestValue = 4  // shorter values occur in any text by chance
	distinctValue = 12 // from this length, a value is also replaced within a word
)

// Set contains the values of known secrets. Its zero value is empty.
type Set struct {
	values []string // the longest first
}

// Add adds the value of a secret, with the spellings that it has in URLs. name may be empty.
func (s *Set) Add(name, value string) {
	if name == loginName || userInfoName().MatchString(name) {
		_, value, _ = strings.Cut(value, ":")
	}
	value = strings.Trim(strings.TrimSpace(value), `"`)
	if isOrdinary(name, value) {
		return
	}
	unescaped, _ := url.PathUnescape(value)
	for _, spelling := range []string{value, unescaped, url.QueryEscape(value)} {
		if len(spelling) >= shortestValue && !strings.Contains(Hidden, spelling) {
			s.insert(spelling)
		}
	}
}

func (s *Set) insert(value string) {
	i, found := slices.BinarySearchFunc(s.values, value, func(a, b string) int {
		return cmp.Or(len(b)-len(a), cmp.Compare(a, b))
	})
	if !found {
		s.values = slices.Insert(s.values, i, value)
	}
}

// AddSetting adds the value of a setting if its name is that of a secret, and the secrets within the value.
func (s *Set) AddSetting(name, value string) {
	if IsName(name) {
		s.Add(name, value)
	}
	for _, found := range findForms(value) {
		s.Add(found.name, found.value)
	}
}

// Hide returns a text without the known secrets, and without those that have a known form.
func (s *Set) Hide(text string) string {
	return hideSpans(text, append(findForms(text), s.findValues(text)...))
}

// Hide returns a text without the secrets that have a known form.
func Hide(text string) string {
	return hideSpans(text, findForms(text))
}

// findValues returns the places of the known values. A short one must be a whole word: the password postgres is no part
// of postgresql.
func (s *Set) findValues(text string) (spans []span) {
	for _, value := range s.values {
		for from := 0; ; {
			i := strings.Index(text[from:], value)
			if i < 0 {
				break
			}
			start := from + i
			end := start + len(value)
			standsAlone := !isInWord(text, start-1) && !isInWord(text, end)
			if standsAlone || len(value) >= distinctValue {
				spans = append(spans, span{from: start, to: end})
			}
			from = start + 1
		}
	}
	return spans
}

func isInWord(text string, i int) bool {
	if i < 0 || i >= len(text) {
		return false
	}
	lower := text[i] | 0x20
	return '0' <= text[i] && text[i] <= '9' || 'a' <= lower && lower <= 'z'
}

// span is the place of a secret in a text.
type span struct {
	from, to int
	name     string // empty if its form has none
	value    string // without the quotes of a shell
}

// hideSpans replaces the spans by [Hidden], overlapping ones together.
func hideSpans(text string, spans []span) string {
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	var out strings.Builder
	done := 0
	for i, s := range spans {
		if i == 0 || s.from >= done {
			out.WriteString(text[done:s.from])
			out.WriteString(Hidden)
		}
		done = max(done, s.to)
	}
	out.WriteString(text[done:])
	return out.String()
}
