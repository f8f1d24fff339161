package ui

import (
	"slices"
	"strings"

	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/widgets/abbrev"
)

// View draws the titles, and the rows around the cursor.
func (t *Table) View(f Area) string {
	if len(t.shown) == 0 {
		sentence := t.Empty
		if len(t.rows) > 0 {
			sentence = t.explainNoMatch()
		}
		return Note(f, themes.Dim, sentence)
	}
	height := f.Height - 1
	lines, positions := t.linesInView(height)
	columns := t.spread(t.arrangeFor(f.Names, f.Width-Indent-edge, positions))
	lines = t.withNames(lines, t.lookAlikes(columns, positions), height)

	var b strings.Builder
	b.Grow(max(f.Height, 0) * t.rowBytes(f))
	b.WriteString(t.titles(columns).Render(f.Theme, f.Width))
	for i := range height {
		b.WriteByte('\n')
		switch {
		case i >= len(lines):
			b.WriteString(f.Theme.Paint(themes.Text, Spaces(f.Width)))
		case lines[i].heading != "":
			b.WriteString(Line{}.Gap(1).Add(themes.Strong, lines[i].heading).Render(f.Theme, f.Width))
		case lines[i].name != "":
			name := columns.names[t.NameColumn].Short(lines[i].name, f.Width-2*Indent)
			b.WriteString(Line{}.Gap(2*Indent).Dim(name).Render(f.Theme, f.Width))
		default:
			t.clickableRow(&b, f, columns, t.shown[lines[i].at], lines[i].at == t.at && !t.Still && !t.Blurred)
		}
	}
	return b.String()
}

// ViewAs draws the table with other cells for the same rows.
func (t *Table) ViewAs(f Area, rows []Row) string {
	other := *t
	other.rows = rows
	return other.View(f)
}

// ViewRows draws the rows at some positions, without titles.
func (t *Table) ViewRows(f Area, positions []int, focused bool) string {
	columns := t.arrangeFor(f.Names, f.Width-Indent-edge, positions)
	var b strings.Builder
	b.Grow(len(positions) * t.rowBytes(f))
	for i, at := range positions {
		if i > 0 {
			b.WriteByte('\n')
		}
		t.clickableRow(&b, f, columns, t.shown[at], at == t.at && focused)
	}
	return b.String()
}

// rowBytes estimates the size of a drawn row with its styles.
func (t *Table) rowBytes(f Area) int { return max(f.Width, 0) + 48*(len(t.Columns)+1) }

// Cut returns the cells of the selected row that do not fit into a width, with their titles. It leaves out the first
// column, which has the name of the row.
func (t *Table) Cut(width int) (cells [][2]string) {
	if len(t.shown) == 0 {
		return nil
	}
	row := t.rows[t.shown[t.at]]
	for i, w := range t.layout(width - Indent - edge) {
		if text := Clean(row.Cells[i].Text); i > 0 && w > 0 && Width(text) > w {
			cells = append(cells, [2]string{t.Columns[i].Title, text})
		}
	}
	return cells
}

// Hides reports whether a width leaves out the column with a title, or cuts its cell in the selected row.
func (t *Table) Hides(title string, width int) bool {
	column := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Title == title })
	row, exists := t.SelectedRow()
	return exists && column >= 0 && t.layout(width - Indent - edge)[column] < Width(row.Cells[column].Text)
}

func (t *Table) titles(columns spacing) Line {
	widths := columns.widths
	line := Line{}.Gap(Indent)
	first := true
	for i, c := range t.Columns {
		if widths[i] == 0 {
			continue
		}
		if !first {
			line = line.Gap(columns.gap)
		}
		first = false
		if i != t.sort {
			line = line.Dim(Fit(c.Title, widths[i], c.Kind == tabular.Figure))
			continue
		}
		line = line.Add(themes.Accent, Fit(t.title(i), widths[i], c.Kind == tabular.Figure))
	}
	return line
}

// top returns the position of the first row in view. The cursor is in the middle, or in the line of the last click.
func (t *Table) top(height int) int {
	above := height / 2
	if 0 < t.clickedLine && t.clickedLine <= height {
		above = t.clickedLine - 1
	}
	return max(0, min(t.at-above, len(t.shown)-height))
}

// clickableRow draws a row that a click selects. A click on the selected row opens it.
func (t *Table) clickableRow(b *strings.Builder, f Area, columns spacing, index int, selected bool) {
	if f.Zones == nil || t.Still {
		t.row(b, f, columns, index, selected)
		return
	}
	var row strings.Builder
	t.row(&row, f, columns, index, selected)
	b.WriteString(f.Clickable(row.String(), func() []Request {
		if selected && t.Cells == nil {
			return []Request{Press{Key: "enter"}}
		}
		top := t.top(f.Height - 1)
		t.Select(t.rows[index].ID)
		t.clickedLine = t.at - top + 1
		return nil
	}))
}

// row draws one row into b. The console spends most of its time here.
func (t *Table) row(b *strings.Builder, f Area, columns spacing, index int, selected bool) {
	row := &t.rows[index]
	theme := f.Theme
	left := f.Width - Indent
	role, sign := themes.Text, "  "
	if selected {
		theme, role, sign = theme.Selected(), themes.Accent, "> "
	}
	if t.marked[row.ID] {
		role, sign = themes.Accent, sign[:1]+"*"
	}
	theme.PaintTo(b, role, sign)
	first := true
	for i, w := range columns.widths {
		if w == 0 {
			continue
		}
		if !first {
			theme.PaintTo(b, themes.Text, Spaces(min(columns.gap, left)))
			left -= columns.gap
		}
		first = false
		left -= w
		f.Names = columns.names[i]
		if name, c := row.Cells[i].Text, &t.Columns[i]; selected && c.Kind == tabular.Name && !c.IsOptional() {
			f.Selected.Note(name, f.Names.Short(name, w))
		}
		if t.Cells == nil {
			t.cell(b, f, theme, row, i, w)
		} else {
			t.selectableCell(b, f, theme, row, i, w)
		}
	}
	if left > 0 {
		theme.PaintTo(b, themes.Text, Spaces(left))
	}
}

func (t *Table) cell(b *strings.Builder, f Area, theme themes.Theme, row *Row, i, width int) {
	cell, column := row.Cells[i], &t.Columns[i]
	text := func() string { return Clean(fitCell(column.Kind, f.Names, cell.Text, width)) }
	role := cell.Role
	if row.Old {
		role = themes.Faint
	}
	if i == 0 && row.Lead != "" {
		lead := Cut(row.Lead, width/2, false)
		theme.PaintTo(b, themes.Dim, lead)
		width -= Width(lead)
	}
	if column.Watch && len(t.changed) > 0 {
		if c, ok := t.changed[cellKey{row.ID, i}]; ok {
			switch age := f.Now.Sub(c.at); {
			case age < flashFor:
				role = themes.Flash
			case age < rememberFor:
			default:
				ok = false
			}
			if ok && column.Kind != tabular.Figure {
				t.beside(b, theme, role, text(), Clean(c.old), width)
				return
			}
		}
	}
	if theme != f.Theme && !theme.HasPanels() && strings.ContainsAny(cell.Text, themes.Levels) { // reversed, a chart is upside down
		theme = f.Theme
	}
	theme.PaintTo(b, role, Fit(text(), width, column.Kind == tabular.Figure))
}

// beside draws a value, and the previous one before it if there is room.
func (t *Table) beside(b *strings.Builder, theme themes.Theme, role themes.Role, text, old string, width int) {
	text = Cut(text, width, true)
	left := width - Width(text)
	hadValue := old != "" && old != "-" && old != human.Unknown
	if stem := strings.LastIndexByte(old, '-') + 1; stem > 0 && left < Width(old)+3 && strings.HasPrefix(text, old[:stem]) {
		old = abbrev.Mark + old[stem:] // the new value has the rest: …3 → billing-2
	}
	if text != "" && hadValue && left >= Width(old)+3 { // alone, the old value would look like the present one
		theme.PaintTo(b, themes.Faint, old+" "+themes.Arrow+" ")
		left -= Width(old) + 3
	}
	theme.PaintTo(b, role, text)
	theme.PaintTo(b, themes.Text, Spaces(left))
}

// Note draws a sentence instead of rows.
func Note(f Area, role themes.Role, sentence string) string {
	lines := []Line{nil}
	for _, l := range Wrap(role, sentence, max(f.Width-4, 10)) {
		lines = append(lines, append(Line{}.Gap(2), l...))
	}
	return Lines(f.Theme, f.Width, f.Height, lines...)
}

// Trouble describes a cluster that cannot be reached.
func Trouble(problem string) string { return human.Sentence(problem) + " The console keeps trying." }
