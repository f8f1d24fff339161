package document

import (
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

type textBlock interface {
	// Lines returns the block as plain text, within a width unless that is 0. No word is cut, so a line can still be wider.
	Lines(width int) []string
}

// Line is a line of plain text.
type Line struct {
	Text      string
	IsHeading bool
}

// Lines returns the document without its title, within a width unless that is 0.
func (d Document) Lines(width int) (all []Line) {
	for _, b := range d.Blocks {
		_, isHeading := b.(Heading)
		lines := b.Lines(width)
		if last := len(all) - 1; len(lines) > 0 && last >= 0 && !all[last].IsHeading {
			all = append(all, Line{})
		}
		for _, text := range lines {
			all = append(all, Line{text, isHeading})
		}
	}
	return all
}

// Text returns the document for a terminal or a mail, within a width unless that is 0.
func (d Document) Text(width int) string {
	var text strings.Builder
	if d.Title != "" {
		text.WriteString(plain.Line(d.Title) + "\n\n")
	}
	for _, line := range d.Lines(width) {
		text.WriteString(line.Text + "\n")
	}
	return text.String()
}

// Lines implements [Block].
func (b Heading) Lines(width int) []string { return wrap(b.Text, width) }

// Lines implements [Block].
func (p Paragraph) Lines(width int) []string { return wrap(p.Text, width) }

// Lines implements [Block].
func (Chart) Lines(int) []string { return nil }

// Lines implements [Block].
func (l List) Lines(width int) (lines []string) {
	for _, item := range l {
		lead := "- "
		for _, line := range wrap(item, max(width-len(lead), 0)) {
			lines, lead = append(lines, lead+line), "  "
		}
	}
	return lines
}

// Lines implements [Block].
func (l Listing) Lines(int) (lines []string) {
	for _, line := range l.Rows {
		lines = append(lines, plain.Line(line))
	}
	return lines
}

func wrap(text string, width int) (lines []string) {
	if text = plain.Line(text); width == 0 || displaywidth.String(text) <= width {
		return []string{text}
	}
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && displaywidth.String(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// gap is the number of cells between columns.
const gap = 2

// Lines implements [Block]. It wraps the columns of the kind Text, and has no line for titles that are all empty.
func (t *Table) Lines(width int) (lines []string) {
	rows := t.Rows
	if titles := t.titles(); strings.Join(titles, "") != "" {
		for i := range titles {
			titles[i] = strings.ToUpper(titles[i])
		}
		rows = slices.Concat([]Row{{Cells: titles}}, rows)
	}

	widths := t.widthsWithin(width)
	for _, row := range rows {
		wrapped, height := make([][]string, len(widths)), 1
		for i, cell := range row.Cells {
			wrapped[i] = wrap(cell, widths[i])
			height = max(height, len(wrapped[i]))
		}
		for y := range height {
			lines = append(lines, t.join(wrapped, y, widths))
		}
	}
	return lines
}

// join returns one of the lines of a row.
func (t *Table) join(wrapped [][]string, y int, widths []int) string {
	var line strings.Builder
	for i, cell := range wrapped {
		text := ""
		if y < len(cell) {
			text = cell[y]
		}
		pad := strings.Repeat(" ", max(widths[i]-displaywidth.String(text), 0))
		if t.Columns[i].Kind == tabular.Figure {
			text, pad = pad+text, ""
		}
		line.WriteString(text + pad + strings.Repeat(" ", gap))
	}
	return strings.TrimRight(line.String(), " ")
}

// measure returns the width of each column, and the least one to which it can be wrapped.
func (t *Table) measure() (whole, least []int) {
	const readable = 16
	whole, least = make([]int, len(t.Columns)), make([]int, len(t.Columns))
	for i, c := range t.Columns {
		whole[i] = displaywidth.String(c.Title)
		least[i] = max(whole[i], readable)
		for _, row := range t.Rows {
			whole[i] = max(whole[i], displaywidth.String(row.Cells[i]))
			for word := range strings.FieldsSeq(row.Cells[i]) {
				least[i] = max(least[i], displaywidth.String(word))
			}
		}
		if c.Kind != tabular.Text || least[i] > whole[i] {
			least[i] = whole[i]
		}
	}
	return whole, least
}

// widthsWithin narrows the widest texts until the table fits.
func (t *Table) widthsWithin(width int) []int {
	widths, least := t.measure()
	excess := -width - gap
	for _, w := range widths {
		excess += w + gap
	}

	for ; width > 0 && excess > 0; excess-- {
		widest := -1
		for i, w := range widths {
			if w > least[i] && (widest < 0 || w > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
	}
	return widths
}

// Within returns the table with the optional columns that fit into a width, the most important first, and the titles of the others.
func (t *Table) Within(width int) (narrow *Table, leftOut []string) {
	widths, least := t.measure()
	order := make([]int, len(t.Columns))
	for i, c := range t.Columns {
		order[i] = i
		if c.Kind == tabular.Text && c.Max > 0 { // wrapping it is better than losing a column
			widths[i] = min(widths[i], max(c.Max, least[i]))
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return t.Columns[a].Priority - t.Columns[b].Priority })

	stays, free := make([]bool, len(t.Columns)), width+gap
	for _, i := range order {
		if stays[i] = !t.Columns[i].IsOptional() || widths[i]+gap <= free; stays[i] {
			free -= widths[i] + gap
		}
	}
	for i, c := range t.Columns {
		if !stays[i] {
			leftOut = append(leftOut, strings.ToUpper(c.Title))
		}
	}
	return t.Where(func(column int) bool { return stays[column] }), leftOut
}
