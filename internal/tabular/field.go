package tabular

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
