package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/internal/document"
	"kdrill/internal/tabular"
)

// TableOf returns the table of some rows.
func TableOf[T any](fields tabular.Fields[T], rows []T) *document.Table {
	table := document.NewTable(fields.Columns()...)
	texts := make([]any, len(fields))
	for row := range rows {
		for i, f := range fields {
			texts[i] = f.Cell(&rows[row]).Text
		}
		table.Add(texts...)
	}
	return table
}

// PrintFields prints the table of some rows, or the rows themselves as a JSON array.
func PrintFields[T any](w *Streams, fields tabular.Fields[T], rows []T) error {
	if w.Output == "json" {
		return w.PrintJSON(append([]T{}, rows...))
	}
	PrintNamed(w, TableOf(fields, rows))
	return nil
}

// NameOutput is the value of --output that prints only the names in a list.
const NameOutput = "name"

// OfferNames lets a command accept [NameOutput]. It must print its list with [PrintNamed].
func OfferNames(c *cobra.Command) {
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[ExtraOutput] = NameOutput
}

// PrintNamed prints a list, or with [NameOutput] each value of its first titled column once.
func PrintNamed(w *Streams, table *document.Table) {
	if w.Output != NameOutput {
		PrintTable(w.Out, table)
		return
	}
	column := max(0, slices.IndexFunc(table.Columns, func(c tabular.Column) bool { return c.Title != "" }))
	var names strings.Builder // a single write succeeds even if grep -q stops reading at its first match
	printed := map[string]bool{}
	for _, row := range table.Rows {
		if name := row.Cells[column]; !printed[name] {
			printed[name] = true
			names.WriteString(name + "\n")
		}
	}
	fmt.Fprint(w.Out, names.String())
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
