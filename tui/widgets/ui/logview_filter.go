package ui

import (
	"regexp"
	"strings"

	"github.com/sahilm/fuzzy"
)

// lineFilter selects the lines of a log with one regular expression that ignores case, and may have spaces. A leading "!" inverts it.
// After "-f ", it selects the lines that contain the letters in this order.
type lineFilter struct {
	text    string
	pattern *regexp.Regexp
	inverse bool
	letters string
}

// parseLineFilter parses a filter. A wrong expression matches its own text.
func parseLineFilter(text string) lineFilter {
	f := lineFilter{text: text}
	rest := strings.TrimSpace(text)
	if letters, ok := strings.CutPrefix(rest, "-f "); ok {
		f.letters = strings.TrimSpace(letters)
		return f
	}
	rest, f.inverse = strings.CutPrefix(rest, "!")
	if rest == "" {
		return f
	}
	var err error
	if f.pattern, err = regexp.Compile("(?i)" + rest); err != nil {
		f.pattern = regexp.MustCompile("(?i)" + regexp.QuoteMeta(rest))
	}
	return f
}

func (f lineFilter) match(line string) bool {
	switch {
	case f.letters != "":
		return len(fuzzy.FindNoSort(f.letters, []string{line})) > 0
	case f.pattern != nil:
		return f.pattern.MatchString(line) != f.inverse
	}
	return true
}
