package cli

import (
	"fmt"
	"io"
	"strings"

	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// TableOf returns the table of some rows.
func TableOf[T any](fields tabular.Fields[T], rows []T) *document.Table {
	table := document.NewTable(fields.Columns()...)
	texts := make([]any, len(fields))
	for row := range rows {
		for i, f := range fields {
			text := f.Cell(&rows[row]).Text
			if f.Kind == tabular.Figure { // scripts split a row at its spaces
				text = human.Compact(text)
			}
			texts[i] = text
		}
		table.Add(texts...)
	}
	return table
}

// PrintTable prints a table. A pipe gets all columns, and a terminal those that fit.
func PrintTable(w io.Writer, table *document.Table) { PrintTableWithin(w, table, ColumnsOf(w)) }

// PrintTableWithin prints a table within a width, unless that is 0. It names the columns that it leaves out.
func PrintTableWithin(w io.Writer, table *document.Table, width int) {
	var leftOut []string
	if width > 0 {
		table, leftOut = table.Within(width)
	}

	lines := table.Lines(width)
	if len(leftOut) > 0 && IsTerminal(w) {
		note := document.Paragraph{Text: "Not shown: " + strings.Join(leftOut, ", ") + ". For all columns, add | less -S"}
		lines = append(lines, note.Lines(width)...)
	}
	for _, line := range lines {
		fmt.Fprintln(w, line)
	}
}

func OrDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}
