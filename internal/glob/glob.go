// Package glob matches names with the patterns of a POSIX shell, as its case statement does: *, ?, [a-z] and [!a-z].
//
// A [List] is immutable, and safe for concurrent use.
package glob

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/pattern"

	"kdrill/internal/lazy"
)

// HasWildcard reports whether a word has *, ? or [, which no topic can contain.
func HasWildcard(word string) bool { return strings.ContainsAny(word, "*?[") }

var (
	// quoted matches the parts of a pattern in which any character may stand: escapes and brackets.
	quoted = lazy.Regexp(`\\.|\[[!^]?\]?(\[:\w+:\]|[^\]])*\]`)
	// foreign matches the signs of lists, of exclusions and of regular expressions.
	foreign = lazy.Regexp(`[|,;&{}()^$~%+!]|^\.\*.`)
)

// CheckSigns returns an error for a word that seems to have the syntax of another tool, such as {a,b}* or .*prod.*. A shell's case
// statement would take these signs for themselves.
func CheckSigns(word string) error {
	if sign := foreign().FindString(quoted().ReplaceAllString(word, "_")); sign != "" {
		return fmt.Errorf("%q has no meaning in a pattern, which has only *, ? and brackets", sign[:min(len(sign), 2)])
	}
	return nil
}

// HasText reports whether a pattern has a letter or a digit outside its brackets.
func HasText(word string) bool {
	return strings.ContainsFunc(quoted().ReplaceAllString(word, ""), func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}

// Quote returns a pattern that matches only a name.
func Quote(name string) string { return pattern.QuoteMeta(name, 0) }

// List has names and patterns. The zero value matches nothing.
type List struct {
	names    map[string]bool
	patterns []*regexp.Regexp
}

// Compile returns the list of some words. If one is malformed, it returns an error, and a list that matches nothing.
func Compile(words ...string) (List, error) {
	l := List{names: map[string]bool{}}
	for _, word := range words {
		if !HasWildcard(word) {
			l.names[word] = true
			continue
		}
		compiled, isValid := compile(word)
		if !isValid {
			return List{}, fmt.Errorf("%q is neither a name nor a pattern such as 'shop.*'", word)
		}
		l.patterns = append(l.patterns, compiled)
	}
	return l, nil
}

func compile(word string) (_ *regexp.Regexp, isValid bool) {
	expression, err := pattern.Regexp(word, pattern.EntireString)
	if err != nil {
		return nil, false
	}
	// A shell takes a bracket without its end for itself, and the library escapes it. In 'shop.[ab*', the user has forgotten the end.
	if strings.Count(expression, `\[`) > strings.Count(word, `\[`) {
		return nil, false
	}
	compiled, err := regexp.Compile(expression)
	return compiled, err == nil
}

// Match reports whether a name is in the list, or matches one of its patterns.
func (l List) Match(name string) bool {
	return l.names[name] || slices.ContainsFunc(l.patterns, func(p *regexp.Regexp) bool { return p.MatchString(name) })
}
