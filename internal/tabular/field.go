package tabular

import "cmp"

// Field declares a column once, for the console, the shell and saved lists. The Order of a figure's cell is its value, in its unit.
type Field[T any] struct {
	Column
	Cell func(*T) Cell
}

// NewField returns a column with the function that fills it.
func NewField[T any](c Column, cell func(*T) Cell) *Field[T] { return &Field[T]{c, cell} }

// Fields are the columns of a list, in order.
type Fields[T any] []*Field[T]

// Columns returns the columns without their functions.
func (all Fields[T]) Columns() []Column {
	columns := make([]Column, len(all))
	for i, f := range all {
		columns[i] = f.Column
	}
	return columns
}

// Cells returns the cells of a row.
func (all Fields[T]) Cells(row *T) []Cell {
	cells := make([]Cell, len(all))
	for i, f := range all {
		cells[i] = f.Cell(row)
	}
	return cells
}

// In returns the field for one table, with the widths and the priority of a layout. A layout may also choose the kind of a [Value].
func (f *Field[T]) In(layout Column) *Field[T] {
	layout.Title, layout.Aliases, layout.Values, layout.Unit = f.Title, f.Aliases, f.Values, f.Unit
	layout.Kind = cmp.Or(f.Kind, layout.Kind)
	return NewField(layout, f.Cell)
}

// Dropped returns the field for a table that leaves it out with a [Column.Priority].
func (f *Field[T]) Dropped(priority int) *Field[T] { return NewField(f.Optional(priority), f.Cell) }

// Edited returns the field with a function that changes each cell, for a table that knows more than the row.
func (f *Field[T]) Edited(edit func(row *T, cell *Cell)) *Field[T] {
	return NewField(f.Column, func(row *T) Cell {
		cell := f.Cell(row)
		edit(row, &cell)
		return cell
	})
}

// TextField returns a column whose cells have only a text.
func TextField[T any](c Column, text func(*T) string) *Field[T] {
	return NewField(c, func(row *T) Cell { return Cell{Text: text(row)} })
}

// RoleField is [TextField] with the same role for all cells.
func RoleField[T any](c Column, role Role, text func(*T) string) *Field[T] {
	return NewField(c, func(row *T) Cell { return Cell{Text: text(row), Role: role} })
}
