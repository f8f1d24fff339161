package ui

import (
	"slices"
	"strings"

	"kdrill/themes"
)

// heading stands for the heading of the next row in [Table.groupedLines].
const heading = -1

func (t *Table) hasGroups() bool { return len(t.shown) > 0 && t.rows[0].Group != "" && !t.Sorted() }

// Lines returns the number of lines that the visible rows need, with their headings.
func (t *Table) Lines() int {
	if t.hasGroups() {
		return len(t.groupedLines())
	}
	return len(t.shown)
}

// groupedLines returns the position of the row in each line.
func (t *Table) groupedLines() (lines []int) {
	group := ""
	for at, i := range t.shown {
		if t.rows[i].Group != group {
			group = t.rows[i].Group
			lines = append(lines, heading)
		}
		lines = append(lines, at)
	}
	return lines
}

func (t *Table) drawGroups(b *strings.Builder, f Area, columns spacing) {
	lines, height := t.groupedLines(), f.Height-1
	top := max(0, min(slices.Index(lines, t.at)-height/2, len(lines)-height))
	for y := top; y < top+height; y++ {
		b.WriteByte('\n')
		switch {
		case y >= len(lines):
			b.WriteString(Line{}.Render(f.Theme, f.Width))
		case lines[y] == heading:
			b.WriteString(Line{}.Gap(1).Add(themes.Accent, t.rows[t.shown[lines[y+1]]].Group).Render(f.Theme, f.Width))
		default:
			t.clickableRow(b, f, columns, t.shown[lines[y]], lines[y] == t.at && !t.Still && !t.Blurred)
		}
	}
}
