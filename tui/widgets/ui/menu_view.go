package ui

import (
	"slices"
	"strings"

	"kdrill/internal/human"
	"kdrill/themes"
)

// Box implements Overlay. Its size is that of the menu without a filter, so that typing moves no border.
func (m *Menu) Box(f Area) Box {
	const around = Border + 1 // with the footer
	all := m.Items
	if m.typed != "" {
		all = m.matches("")
	}
	whole, _ := m.arrange(all, -1, f.Width-BoxMargins)
	lines, selected := m.arrange(m.Items, m.at, f.Width-BoxMargins)
	width := min(max(widestLine(whole), widestLine(lines)), f.Width-BoxMargins)
	notes := m.explanation(f, width)
	for len(lines) < len(whole) {
		lines = append(lines, nil)
	}
	room := max(1, min(f.Height-around-len(notes), len(lines)))
	from := max(0, selected-room+1)

	title := Styled(themes.Strong, m.Title)
	if m.typed != "" {
		title = title.Add(themes.Accent, "  /"+Clean(m.typed))
	}
	if below := slices.DeleteFunc(slices.Clone(lines[from+room:]), func(l Line) bool { return l == nil }); len(below) > 0 {
		title = title.Dim("  " + human.More(len(below), "") + " below")
	}
	shown := lines[from : from+room]
	shown[0] = shown[0].Gap(width - shown[0].Width())
	return Box{Title: title, Lines: slices.Concat(shown, notes)}
}

func widestLine(lines []Line) (width int) {
	for _, l := range lines {
		width = max(width, l.Width())
	}
	return width
}

// arrange returns the lines of some items, and the line of the selected one. Their groups are side by side, as far as they have room.
func (m *Menu) arrange(items []Key, at, width int) (best []Line, selected int) {
	if len(items) == 0 {
		return []Line{Styled(themes.Faint, "  No action matches.")}, 0
	}
	// Each layout has the column of each group.
	for _, layout := range [][]int{{0, 0, 0}, {0, 0, 1}, {0, 1, 1}, {0, 1, 0}, {0, 1, 2}} {
		var columns [3][]Line
		line := 0
		for first, end := 0, 0; first < len(items); first = end {
			group := groupOf(items[first])
			for end < len(items) && (!m.isOfScreen || groupOf(items[end]) == group) {
				end++
			}
			column := &columns[layout[group]]
			if m.isOfScreen {
				*column = append(*column, Styled(themes.Strong, menuGroups[group]))
			}
			if first <= at {
				line = len(*column) + at - first
			}
			*column = append(*column, m.lines(items[first:end], at-first)...)
		}
		if lines := sideBySide(columns[:]); best == nil || len(lines) < len(best) && widestLine(lines) <= width {
			best, selected = lines, line
		}
	}
	return best, selected
}

func sideBySide(columns [][]Line) (lines []Line) {
	left := 0
	for _, column := range columns {
		for y, l := range column {
			if y == len(lines) {
				lines = append(lines, nil)
			}
			lines[y] = append(lines[y].Gap(left-lines[y].Width()), l...)
		}
		left = widestLine(lines) + 1
	}
	return lines
}

func (m *Menu) lines(items []Key, at int) (lines []Line) {
	width := 0
	for _, item := range items {
		width = max(width, Width(m.own(item).Shown())+gap)
	}
	for i, item := range items {
		line, role := Line{}.Text("  "), themes.Text
		if i == at {
			line, role = Line{}.Add(themes.Accent, "> "), themes.Strong
		}
		if item.Not != "" {
			role = themes.Faint
		}
		lines = append(lines, line.Add(themes.Key, Fit(m.own(item).Shown(), width, false)).Add(role, item.Brief()))
	}
	return lines
}

// explanation returns what the selected item does, or why it has no effect. Its size is the same for all items, so that the menu stays
// in place.
func (m *Menu) explanation(f Area, width int) (lines []Line) {
	const usualWidth = 50
	width = min(max(width, usualWidth), f.Width-BoxMargins)
	explain := func(item Key) []Line {
		if item.Not == "" && (m.isOfScreen || item.Does != item.Brief()) {
			return Wrap(themes.Dim, item.Does, width)
		}
		return Wrap(themes.Warn, item.Not, width)
	}
	if 0 <= m.at && m.at < len(m.Items) {
		lines = explain(m.Items[m.at])
	}
	for _, item := range slices.Concat(m.Items, m.matches("")) {
		for height := len(explain(item)); len(lines) < height; {
			lines = append(lines, nil)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return append([]Line{Styled(themes.Faint, strings.Repeat(themes.Rule, width))}, lines...)
}
