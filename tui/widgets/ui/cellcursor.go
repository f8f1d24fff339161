package ui

import (
	"strings"

	"kdrill/themes"
)

// CellCursor selects one cell in the selected row. Its text must begin and end with a space, which brackets replace.
type CellCursor interface {
	CursorColumn() int // 0 for none
	SelectColumn(column int) (isSelectable bool)
}

// selectableCell draws a cell of a table whose cursor also moves sideways.
func (t *Table) selectableCell(b *strings.Builder, f Area, theme themes.Theme, row *Row, column, width int) {
	const brackets = 2
	var drawn strings.Builder
	hasCursor := column > 0 && row.ID == t.Selection() && column == t.Cells.CursorColumn()
	if cell := row.Cells[column]; hasCursor && width > brackets {
		if row.Old {
			cell.Role = themes.Faint
		}
		text := Cut(strings.TrimSpace(cell.Text), width-brackets, true)
		drawn.WriteString(Styled(themes.Strong, "[").Add(cell.Role, text).Strong("]").Render(theme, width))
	} else {
		t.cell(&drawn, f, theme, row, column, width)
	}
	b.WriteString(f.Clickable(drawn.String(), func() []Request {
		t.Cells.SelectColumn(column)
		return nil
	}))
}
