package printer

import "kdrill/admin/records"

// Table prints CSV with the columns of [records.CSVTitles], followed by those that the user has chosen.
type Table struct {
	Columns []records.Expr
	Topics  bool // the first column has the topic

	hasBegun bool
}

// Next implements [Printer]. It converts the records at once, because an expression belongs to one goroutine.
func (t *Table) Next(list []records.Record) func([]byte) []byte {
	var rows []byte
	if !t.hasBegun {
		t.hasBegun = true
		if t.Topics {
			rows = append(rows, "topic,"...)
		}
		rows = append(rows, records.CSVTitles...)
		for _, column := range t.Columns {
			rows = appendEscaped(append(rows, ','), "", column.String())
		}
		rows = append(rows, '\n')
	}

	for i := range list {
		if t.Topics {
			rows = append(appendCell(rows, list[i].Topic), ',')
		}
		rows = appendUsualCells(rows, &list[i])
		for _, column := range t.Columns {
			rows = appendCell(append(rows, ','), column.Cell(&list[i]))
		}
		rows = append(rows, '\n')
	}
	return func(out []byte) []byte { return append(out, rows...) }
}
