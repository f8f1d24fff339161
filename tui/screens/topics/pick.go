package topics

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"kdrill/tui/widgets/ui"
)

// StartsName implements contract.Picker. Capitals, digits and signs keep their meanings, unless a listed name begins with them.
func (s *Screen) StartsName(text string) bool {
	first, size := utf8.DecodeRuneInString(text)
	if !s.pick || size == 0 || size < len(text) || len(s.table.Rows()) == 0 {
		return false
	}
	return unicode.IsLower(first) || slices.ContainsFunc(s.table.Rows(), func(r ui.Row) bool { return strings.HasPrefix(r.ID, text) })
}

// SelectName implements contract.Picker.
func (s *Screen) SelectName(name string) bool {
	s.shown().Select(name)
	return s.shown().Selection() == name || len(slices.Collect(s.shown().Shown())) == 1
}

// withoutLetters leaves a list to choose from with the keys that choose, because letters type its filter.
func (s *Screen) withoutLetters(keys []ui.Key) (kept []ui.Key) {
	if !s.StartsName("a") {
		return keys
	}
	for _, k := range keys {
		names := slices.DeleteFunc(strings.Fields(k.Keys), s.StartsName)
		if len(names) > 0 && (k.Task == ui.Looking || k.Task == ui.Navigating) || k.SortsBy != "" {
			k.Keys = strings.Join(names, " ")
			kept = append(kept, k)
		}
	}
	return kept
}
