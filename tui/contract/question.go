package contract

import (
	"cmp"

	"kdrill/admin/operate"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// NewQuestion returns a question with the warnings, the subjects and the other effects of a plan, but without choices.
func (d Data) NewQuestion(title string, q operate.Question) *ui.Confirm {
	ask := &ui.Confirm{Title: title, Subjects: d.subjectsOf(q.Subjects)}
	for _, w := range q.Warnings {
		ask.Warnings = append(ask.Warnings, ui.Caution{Text: w.Text, Detail: w.Detail, Kind: w.Kind, Lead: w.Lead, Names: w.Names})
	}
	for _, text := range q.Effects {
		ask.Body = append(ask.Body, ui.Wrap(themes.Text, WithArrows(text), d.textWidth())...)
	}
	return ask
}

// textWidth returns the width of a question's sentences.
func (d Data) textWidth() int {
	const usualColumns = 80
	return min(cmp.Or(d.Columns, usualColumns), usualColumns) - ui.BoxMargins
}

func (d Data) subjectsOf(table operate.Subjects) ui.Subjects {
	s := ui.Subjects{Columns: table.Columns, Result: table.Result}
	for _, row := range table.Rows {
		s.Rows = append(s.Rows, d.cellsOf(row, table.Columns))
	}
	return s
}

func (d Data) cellsOf(row operate.Subject, columns []operate.Column) []ui.Cell {
	const wideColumns = 120
	cells := make([]ui.Cell, len(row.Cells))
	for i, text := range row.Cells {
		lacksRoom := d.Columns < wideColumns && ui.Width(text) > ui.MinNameWidth
		switch c := columns[i]; {
		case c.Kind == tabular.Value:
			text = WithArrows(text)
		case c.Kind == tabular.Name && !c.Fill && lacksRoom:
			text = cmp.Or(row.Brief, text)
		}
		cells[i].Text = text
		if row.Risk > 0 {
			cells[i].Role = themes.Warn
		}
	}
	return cells
}
