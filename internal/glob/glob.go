// Package glob matches names with the patterns of a POSIX shell, as its case statement does: *, ?, [a-z] and [!a-z].
//
// A [List] is immutable, and safe for concurrent use.
package glob

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/pattern"
)

// HasWildcard reports whether a word has *, ? or [, which no topic can contain.
func HasWildcard(word string) bool { return strings.ContainsAny(word, "*?[") }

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
