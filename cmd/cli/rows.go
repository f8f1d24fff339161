package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// The values of --output that only lists have.
const (
	NameOutput = "name" // only the names
	CSVOutput  = "csv"
)

const sortFlag = "sort"

// OfferList adds --sort, [CSVOutput] and further formats to a command. It must print its list with [PrintRows].
func OfferList(c *cobra.Command, formats ...string) {
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[ExtraOutput] = strings.Join(append(formats, CSVOutput), " ")
	c.Flags().String(sortFlag, "", "sort by this `column`, with the greatest figure first; add :asc or :desc to choose the direction")
}

// RefuseListFlags returns an error for --sort or [CSVOutput] in a form of a command that prints no list.
func RefuseListFlags(w *Streams, form string) error {
	if w.Sort != "" || w.Output == CSVOutput {
		return Usagef("%s prints no list: leave out --sort and --output csv", form)
	}
	return nil
}

// PrintFields prints the table of some rows, or the rows themselves as a JSON array.
func PrintFields[T any](w *Streams, fields tabular.Fields[T], rows []T) error {
	return PrintRows(w, fields, rows, func(sorted []T) error { return w.PrintJSON(append([]T{}, sorted...)) })
}

// PrintRows prints a list in the order of --sort and the format of --output.
func PrintRows[T any](w *Streams, fields tabular.Fields[T], rows []T, printJSON func(sorted []T) error) error {
	rows, err := sortRows(w, fields, rows)
	if err != nil {
		return err
	}
	switch w.Output {
	case "json":
		return printJSON(rows)
	case NameOutput:
		fmt.Fprint(w.Out, namesOf(fields, rows)) // a single write succeeds even if grep -q stops reading at its first match
	case CSVOutput:
		fmt.Fprint(w.Out, csvOf(fields, rows))
	default:
		PrintTable(w.Out, TableOf(fields, rows))
	}
	return nil
}

// namesOf returns a line for each distinct value of the first titled column.
func namesOf[T any](fields tabular.Fields[T], rows []T) string {
	field := fields[max(0, slices.IndexFunc(fields, func(f *tabular.Field[T]) bool { return f.Title != "" }))]
	var names strings.Builder
	printed := map[string]bool{}
	for i := range rows {
		if name := plain.Line(field.Cell(&rows[i]).Text); !printed[name] {
			printed[name] = true
			names.WriteString(name + "\n")
		}
	}
	return names.String()
}

func csvOf[T any](fields tabular.Fields[T], rows []T) string {
	table := TableOf(fields, rows)
	for n := range rows {
		row := &table.Rows[n]
		for i, cell := range fields.Cells(&rows[n]) {
			text := row.Cells[i]
			if text == "-" && fields[i].Kind != tabular.Name && fields[i].Kind != tabular.Text { // a placeholder
				text = ""
			}
			row.Values = append(row.Values, fields[i].Value(&cell, text))
		}
	}
	return table.CSV()
}

// parseSort returns the column and the direction of --sort.
func parseSort(text string, columns []tabular.Column) (column int, isDescending bool, err error) {
	name, direction, hasDirection := strings.Cut(text, ":")
	column = slices.IndexFunc(columns, func(c tabular.Column) bool { return name != "" && c.HasName(name) })
	switch direction = strings.ToLower(direction); {
	case column < 0:
		var titles []string
		for _, c := range columns {
			titles = append(titles, strings.Join(strings.Fields(c.Title), "-"))
		}
		titles = slices.DeleteFunc(titles, func(title string) bool { return title == "" })
		return 0, false, Usagef("--sort %q: name one of the columns %s; :asc or :desc may follow", text, human.And(titles))
	case !hasDirection:
		return column, columns[column].StartsDownwards(), nil
	case direction != "asc" && direction != "desc":
		return 0, false, Usagef("--sort %q: the direction must be asc or desc", text)
	}
	return column, direction == "desc", nil
}

// sortRows returns the rows in the order of --sort. A row without a value is neither the least nor the greatest, so it comes last.
func sortRows[T any](w *Streams, fields tabular.Fields[T], rows []T) ([]T, error) {
	if w.Sort == "" {
		return rows, nil
	}
	column, isDescending, err := parseSort(w.Sort, fields.Columns())
	if err != nil {
		return nil, err
	}
	field := fields[column]
	cells, presences, order := make([]tabular.Cell, len(rows)), make([]tabular.Presence, len(rows)), make([]int, len(rows))
	unknown := 0
	for i := range rows {
		cells[i], order[i] = field.Cell(&rows[i]), i
		if presences[i] = presenceOf(field.Column, &cells[i]); presences[i] == tabular.Unknown {
			unknown++
		}
	}
	slices.SortStableFunc(order, func(a, b int) int {
		by := field.Compare(&cells[a], &cells[b], themes.Gravity)
		if isDescending {
			by = -by
		}
		return cmp.Or(cmp.Compare(presences[a], presences[b]), by)
	})

	if unknown > 0 {
		fmt.Fprintf(w.Err, "kdrill: --sort: the column %s is unknown in %s, listed last\n", field.Title, human.Plural(unknown, "row"))
	}
	sorted := make([]T, len(rows))
	for to, from := range order {
		sorted[to] = rows[from]
	}
	return sorted, nil
}

func presenceOf(c tabular.Column, cell *tabular.Cell) tabular.Presence {
	_, presence := c.Figure(cell)
	switch {
	case c.Kind == tabular.Name:
	case cell.LacksValue():
		return tabular.Unknown
	case c.Kind == tabular.Figure && presence == tabular.Absent:
		return tabular.Absent
	}
	return tabular.Known
}

// Row is a row of a list whose cells are filled together. Value is its JSON.
type Row = inspect.Row

// fieldsOf returns the fields of rows whose last cells may be missing.
func fieldsOf(columns []tabular.Column) tabular.Fields[Row] {
	fields := make(tabular.Fields[Row], len(columns))
	for i, c := range columns {
		fields[i] = tabular.NewField(c, func(r *Row) tabular.Cell {
			if i >= len(r.Cells) {
				return tabular.Cell{}
			}
			return r.Cells[i]
		})
	}
	return fields
}

// NewRow returns the row of a value. Each cell is a [tabular.Cell], or is printed as text.
func NewRow(value any, cells ...any) Row {
	row := Row{Value: value}
	for _, c := range cells {
		cell, isCell := c.(tabular.Cell)
		if !isCell {
			cell.Text = fmt.Sprint(c)
		}
		row.Cells = append(row.Cells, cell)
	}
	return row
}

// PrintLines is [PrintRows] for a list whose JSON has a line for each row with a value.
func PrintLines(w *Streams, rows []Row, columns ...tabular.Column) error {
	return PrintRows(w, fieldsOf(columns), rows, func(sorted []Row) (err error) {
		for _, row := range sorted {
			if row.Value != nil {
				err = cmp.Or(err, w.PrintJSON(row.Value))
			}
		}
		return err
	})
}
