package listing

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
)

// Mutes are patterns for the findings that a user has accepted, such as fragile:scratch or unread:test-*. A star matches any text, and
// \* matches a star.
type Mutes []string

// Match returns the first pattern that mutes a finding, or "".
func (m Mutes) Match(f *admin.Finding) string {
	for _, pattern := range m {
		kind, subject, _ := strings.Cut(pattern, ":")
		isOwn := matchesPattern(kind, string(f.Kind)) && matchesPattern(subject, f.Subject)
		if isOwn || HasOtherKey(f, pattern) || matchesAlias(kind, subject, f.Alias) {
			return pattern
		}
	}
	return ""
}

// HasOtherKey reports whether a pattern is exactly another key that mutes the finding.
func HasOtherKey(f *admin.Finding, pattern string) bool {
	isOfCause := f.RepeatsCause && pattern == escapeStars(f.CausedBy)
	return pattern != "" && (pattern == f.Alias || isOfCause)
}

// matchesAlias reports whether a pattern is meant for a [admin.Finding.Alias]. It must spell the first word of the alias's subject,
// because fragile:c* is meant for topics.
func matchesAlias(kind, subject, alias string) bool {
	aliasKind, aliasSubject, hasAlias := strings.Cut(alias, ":")
	word, _, _ := strings.Cut(aliasSubject, "-")
	return hasAlias && strings.HasPrefix(subject, word) && matchesPattern(kind, aliasKind) && matchesPattern(subject, aliasSubject)
}

// Pattern returns the pattern that mutes only this finding.
func Pattern(f admin.Finding) string { return escapeStars(f.Key()) }

func escapeStars(key string) string { return strings.ReplaceAll(key, "*", `\*`) }

// ParseMute returns a pattern that a user has written, with its kind in lower case.
func ParseMute(text string) (string, error) {
	kind, subject, _ := strings.Cut(text, ":")
	if kind == "" || subject == "" {
		return "", fmt.Errorf("finding %q: write KIND:SUBJECT, such as fragile:orders or unread:test-*", text)
	}
	return strings.ToLower(kind) + ":" + subject, nil
}

// CheckMutedKind returns an error if a pattern matches no kind of finding.
func CheckMutedKind(pattern string) error {
	kind, _, _ := strings.Cut(pattern, ":")
	matches := func(k admin.FindingKind) bool { return matchesPattern(kind, string(k)) }
	if matches(Unchecked) || slices.ContainsFunc(admin.FindingKinds, matches) {
		return nil
	}
	return fmt.Errorf("finding %q: write KIND:SUBJECT; the kinds are %v, and * stands for all", pattern, admin.FindingKinds)
}

// matchesPattern reports whether a text matches a pattern. Unlike with path.Match, slashes and brackets are ordinary characters.
func matchesPattern(pattern, text string) bool {
	if !strings.Contains(pattern, "*") {
		return pattern == text
	}
	literal, rest, starred := cutAtStar(pattern)
	text, found := strings.CutPrefix(text, literal)
	if !found || !starred {
		return found && text == ""
	}
	for {
		if literal, rest, starred = cutAtStar(rest); !starred {
			return strings.HasSuffix(text, literal)
		}
		if _, text, found = strings.Cut(text, literal); !found {
			return false
		}
	}
}

// cutAtStar splits a pattern at its first wildcard. literal has no escapes.
func cutAtStar(pattern string) (literal, rest string, found bool) {
	for {
		before, after, found := strings.Cut(pattern, "*")
		if !found || !strings.HasSuffix(before, `\`) {
			return literal + before, after, found
		}
		literal += strings.TrimSuffix(before, `\`) + "*"
		pattern = after
	}
}
