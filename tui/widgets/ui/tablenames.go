package ui

import (
	"slices"

	"kdrill/internal/tabular"
)

// namesAmong returns for each column the names that tell its cells in some rows apart. The rows are positions.
func (t *Table) namesAmong(known *Names, positions []int) []*Names {
	if rows, column := t.rows, t.NameColumn; t.names == nil {
		t.names = ListNames(func() []string { return namesIn(rows, column) })
	}

	names := make([]*Names, len(t.Columns))
	for i, c := range t.Columns {
		names[i] = known
		if c.Kind == tabular.Name && t.widest[i] > 0 {
			if i == t.NameColumn { // a twin may be on another page
				names[i] = known.With(t.names)
			}
			names[i] = AmongRows(names[i], positions, func(at int) string { return t.rows[t.shown[at]].Cells[i].Text })
		}
	}
	return names
}

func namesIn(rows []Row, column int) []string {
	names := make([]string, len(rows))
	for i := range rows {
		names[i], _ = withoutNumber(rows[i].Cells[column].Text)
	}
	return names
}

// arrangeFor returns the columns for some rows. It leaves out further optional ones, until no name could be taken for another.
func (t *Table) arrangeFor(known *Names, width int, positions []int) spacing {
	const step = 4
	columns := spacing{t.layout(width), gap, t.namesAmong(known, positions)}
	for i, c := range t.Columns {
		isAmbiguous := func(at int) bool {
			_, is := t.nameIn(columns, at, i)
			return is
		}
		for c.Kind == tabular.Name && !c.IsOptional() && columns.widths[i] < t.whole[i] && slices.ContainsFunc(positions, isAmbiguous) {
			if t.needed == nil {
				t.needed = map[int]int{}
			}
			t.needed[i] = max(t.needed[i], columns.widths[i]+step)
			before := columns.widths[i]
			if columns.widths = t.layout(width); columns.widths[i] <= before {
				break
			}
		}
	}
	return columns
}

// nameIn returns the form of a name, and whether it could be taken for another one.
func (t *Table) nameIn(columns spacing, at, column int) (short string, isAmbiguous bool) {
	row, width := &t.rows[t.shown[at]], columns.widths[column]
	if column == 0 {
		width -= min(Width(row.Lead), width/2)
	}
	return columns.names[column].shorten(row.Cells[column].Text, width)
}

// lookAlikes returns the rows in which a name has the same form as another one, with that name. The rows are positions.
func (t *Table) lookAlikes(columns spacing, positions []int) map[int]string {
	column := t.NameColumn
	if t.Columns[column].Kind != tabular.Name || columns.widths[column] >= t.whole[column] {
		return nil
	}

	whole := map[int]string{}
	owners := map[string]int{}
	for _, at := range positions {
		short, _ := t.nameIn(columns, at, column)
		name := t.rows[t.shown[at]].Cells[column].Text
		other, isTaken := owners[short]
		if !isTaken {
			owners[short] = at
		} else if otherName := t.rows[t.shown[other]].Cells[column].Text; otherName != name {
			whole[at], whole[other] = name, otherName
		}
	}
	return whole
}

// fitCell returns the text of a cell for a width. The caller cuts what is still too long.
func fitCell(kind tabular.Kind, names *Names, text string, width int) string {
	switch {
	case Width(text) <= width || kind == tabular.Figure:
		return text
	case kind == tabular.Name:
		return names.Short(text, width)
	case kind == tabular.Value:
		return names.Label(text, width)
	}

	short := names.Shorten(Plain(text), width)
	if kind == tabular.Text {
		short = names.Abridge(Plain(text), width)
	}
	if !isCut(short.String()) {
		return short.String()
	}
	return names.Fit(Plain(text), width).CutOldValue(width).String()
}

// Selected receives the name in the selected row while a screen is drawn, if that row shortens it. The console then shows it whole.
type Selected struct{ Name string }

// Note takes a selected name, and the form in which it is shown. The first one stays. s may be nil.
func (s *Selected) Note(name, shown string) {
	if s != nil && s.Name == "" && shown != name {
		s.Name = name
	}
}
