package document

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

// Table has rows of whole cells.
type Table struct {
	Columns []tabular.Column
	Rows    []Row
}

// Row has a cell for each column. Its tone is that of its verdicts.
type Row struct {
	Cells []string
	Tone  Tone
	// Values replace the cells in CSV and JSON, unless there are none. An unknown value is nil.
	Values []any
}

func (r Row) value(column int) any {
	if r.Values == nil {
		return r.Cells[column]
	}
	return r.Values[column]
}

// NewTable returns a table without rows.
func NewTable(columns ...tabular.Column) *Table { return &Table{Columns: columns} }

// Add appends a row. Its last cells may be missing.
func (t *Table) Add(cells ...any) { t.AddIn("", cells...) }

// AddIn is [Table.Add] with a tone.
func (t *Table) AddIn(tone Tone, cells ...any) {
	row := Row{Cells: make([]string, len(t.Columns)), Tone: tone}
	for i, cell := range cells {
		row.Cells[i] = plain.Line(fmt.Sprint(cell)) // a name with a line break must not look like another row
	}
	t.Rows = append(t.Rows, row)
}

func (t *Table) titles() []string {
	titles := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		titles[i] = plain.Line(c.Title)
	}
	return titles
}

// CSV returns the titles and the rows, of which a spreadsheet takes no cell for a formula.
func (t *Table) CSV() string {
	var text strings.Builder
	out := csv.NewWriter(&text)
	for _, row := range slices.Concat([]Row{{Cells: t.titles()}}, t.Rows) {
		cells := slices.Clone(row.Cells)
		for i := range cells {
			if cells[i] = fmt.Sprint(cmp.Or[any](row.value(i), human.Unknown)); plain.NeedsApostrophe(cells[i]) {
				cells[i] = "'" + cells[i]
			}
		}
		_ = out.Write(cells) // a builder takes every write
	}
	out.Flush()
	return text.String()
}

// JSON returns an array with an object for each row, whose keys are the titles.
func (t *Table) JSON() string {
	keys := t.titles()
	for i, key := range keys {
		if key == "" || slices.Contains(keys[:i], key) {
			keys[i] = cmp.Or(key, "column") + " " + strconv.Itoa(i+1)
		}
	}

	objects := make([]map[string]any, len(t.Rows))
	for n, row := range t.Rows {
		objects[n] = make(map[string]any, len(keys))
		for i := range row.Cells {
			objects[n][keys[i]] = row.value(i)
		}
	}
	var text bytes.Buffer
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	out.SetIndent("", "  ")
	_ = out.Encode(objects) // it has only texts and numbers
	return text.String()
}

// Where returns the table with only some of its columns.
func (t *Table) Where(stays func(column int) bool) *Table {
	some := &Table{Rows: make([]Row, len(t.Rows))}
	for i, c := range t.Columns {
		if !stays(i) {
			continue
		}
		some.Columns = append(some.Columns, c)
		for n, row := range t.Rows {
			kept := some.Rows[n]
			some.Rows[n] = Row{append(kept.Cells, row.Cells[i]), row.Tone, append(kept.Values, row.value(i))}
		}
	}
	return some
}
