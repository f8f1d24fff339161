package help

import (
	"slices"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// allKeys returns every key with the name of its action, in as many columns as fit.
func allKeys(width int) []ui.Line {
	keymap := ui.ActiveKeymap()
	var entries []keyEntry
	for i, a := range ui.Actions {
		if i == 0 || a.Task != ui.Actions[i-1].Task {
			entries = append(entries, keyEntry{name: a.Task.String()})
		}
		entries = append(entries, keyEntry{keymap.FirstKey(a), a.Name})
	}
	const maxColumns = 8
	for rows := len(entries) / maxColumns; ; rows++ {
		lines := keyColumns(entries, rows)
		if rows == len(entries) || !slices.ContainsFunc(lines, func(l ui.Line) bool { return l.Width() > width }) {
			return lines
		}
	}
}

// keyEntry is a line of a column. A heading has no key.
type keyEntry struct{ key, name string }

func keyColumns(entries []keyEntry, rows int) []ui.Line {
	const gap = 2
	lines := make([]ui.Line, rows)
	left := 0
	for len(entries) > 0 {
		n := min(rows, len(entries))
		if entries[n-1].key == "" { // a heading stays with its first key
			n--
		}
		keyWidth := 0
		for _, e := range entries[:n] {
			keyWidth = max(keyWidth, ui.Width(e.key))
		}
		right := left
		for y, e := range entries[:n] {
			lines[y] = append(lines[y].Gap(left-lines[y].Width()), e.line(keyWidth)...)
			right = max(right, lines[y].Width())
		}
		entries, left = entries[n:], right+gap
	}
	return lines
}

func (e keyEntry) line(keyWidth int) ui.Line {
	if e.key == "" {
		return ui.Styled(themes.Strong, e.name)
	}
	return ui.Styled(themes.Key, ui.Fit(e.key, keyWidth, true)).Text(" " + e.name)
}
