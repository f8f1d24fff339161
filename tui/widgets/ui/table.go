package ui

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"kdrill/internal/human"
	"kdrill/internal/query"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Column is one column of a [Table].
type Column = tabular.Column

// Cell is one value of a [Table].
type Cell = tabular.Cell

// Row is one row. The selection follows its ID.
type Row struct {
	ID    string
	Cells []Cell
	Old   bool   // its values are old, so all of them are dimmed
	Group string // the heading above it and its neighbours, unless the user sorts the table

	Depth int    // in a tree, whose rows follow their parent, and are sorted among their siblings
	Lead  string // stands before the first cell, and is never shortened
}

// Indent is the number of cells before a row, for the cursor and the mark. Lines beside a table are indented as much.
const Indent = 2

const (
	flashFor    = time.Second     // how long a changed value is highlighted
	rememberFor = 8 * time.Second // how long the old value is visible
	gap         = 2               // cells between columns
	edge        = 1               // free cells at the right end
)

// change is the previous value of a cell.
type change struct {
	old string
	at  time.Time
}

type cellKey struct {
	row    string
	column int
}

// Table shows sorted and filtered rows. The cursor stays in the middle while the rows move, so that the table does not depend on its height.
type Table struct {
	Columns []Column
	Empty   string // a sentence for a table without rows
	Stick   bool   // the cursor starts at the last row and stays there when rows are added
	Marks   bool   // rows can be marked
	// Ranked is for rows that are given with the worst first. While others overtake each other, the selected row keeps its place.
	Ranked bool

	clickedLine int // from 1; 0 before the first click

	Still   bool // the table is next to another one: it has no cursor, and its columns stay together
	Blurred bool // the cursor is in another table of the screen
	// Cells lets the cursor also move sideways, nil for whole rows.
	Cells CellCursor
	// NameColumn names the row: a word of a filter matches it, even if it is a figure.
	NameColumn int
	// Related reports whether a word of a filter selects a row that does not show it. It may be nil.
	Related func(id, text string) bool
	// OnSort follows a key that chooses the order, for a column that is only filled on demand. It may be nil.
	OnSort func() []Request

	rows       []Row
	shown      []int // indices of rows that pass the filter, in order
	cursor     string
	expected   string // the row that the cursor moves to when it appears
	moved      bool   // by the user; before that, the cursor is on the first row
	isPinned   bool   // the selected row is not at its rank
	mayPin     bool   // the user sees the current order
	at         int    // the position of the cursor in shown
	sort       int    // column, -1 = as given
	descending bool
	places     Places // of the previous rows, while new ones are sorted by a figure
	pending    string // the restored order of a table that has no columns yet
	filter     string
	query      query.Query
	problem    error           // why the filter is searched as text
	matches    []query.Result  // of each row, nil until they are needed
	unknown    int             // rows that lack a value for the filter
	names      *NameList       // of all rows, nil until it is needed
	marked     map[string]bool // by ID
	changed    map[cellKey]change
	set        time.Time // when the rows were last set
	pinsFrom   time.Time // new rows have found their ranks by then
	widest     []int     // the widest cell of each column
	widths     []int     // of each column, with its limits
	whole      []int     // the same without Max
	page       int
	needed     map[int]int // by column, the width that its names needed to differ; it stays while the user scrolls
}

// NewTable returns a table that shows rows in the given order.
func NewTable(columns ...Column) Table { return Table{Columns: columns, sort: -1} }

// SetRows replaces the rows. It highlights the changes in watched columns, unless the previous rows are old because the screen was not open. Rows
// with the same cells as before cost almost nothing.
func (t *Table) SetRows(rows []Row, now time.Time, page int) {
	t.page = page
	last := t.Stick && t.at >= len(t.shown)-1
	t.expire(now)
	recent := now.Sub(t.set) <= rememberFor
	t.set = now
	changed, aligned := t.changes(rows)
	if aligned && len(changed) == 0 {
		t.rows, t.mayPin = rows, true
		return
	}
	if !aligned {
		t.matches, t.names = nil, nil
	}
	if recent {
		t.note(rows, changed, aligned, now)
		t.places = t.steadyPlaces()
	}
	if !aligned || !t.widen(rows, changed) {
		t.widest = widest(rows, len(t.Columns))
	}
	t.rows = rows
	for _, i := range changed {
		if t.matches != nil {
			t.matches[i] = t.matchRow(&rows[i])
		}
	}
	if !aligned {
		t.forget()
	}
	t.measure()
	t.rearrange()
	t.places = nil
	if last {
		t.Move(len(t.shown))
	}
}

// Renew lets the next rows highlight no changes, as if the screen had not been open.
func (t *Table) Renew() { t.set = time.Time{} }

// Rows returns all rows, whether they match the filter or not.
func (t *Table) Rows() []Row { return t.rows }

// changes returns the indices of the rows with other cells than before. aligned is false if the rows themselves differ.
func (t *Table) changes(rows []Row) (changed []int, aligned bool) {
	if len(rows) != len(t.rows) || len(rows) == 0 {
		return nil, false
	}
	for i := range rows {
		if rows[i].ID != t.rows[i].ID {
			return nil, false
		}
		a, b := rows[i].Cells, t.rows[i].Cells
		if len(a) != len(b) || len(a) > 0 && &a[0] != &b[0] || rows[i].Old != t.rows[i].Old {
			changed = append(changed, i)
		}
	}
	return changed, true
}

// expire removes changes that are no longer visible.
func (t *Table) expire(now time.Time) {
	for key, c := range t.changed {
		if now.Sub(c.at) > rememberFor {
			delete(t.changed, key)
		}
	}
}

// note keeps the previous values of watched cells.
func (t *Table) note(rows []Row, changed []int, aligned bool, now time.Time) {
	if !slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Watch }) {
		return
	}
	if aligned {
		for _, i := range changed {
			t.compare(rows[i], t.rows[i].Cells, now)
		}
		return
	}
	before := make(map[string][]Cell, len(t.rows))
	for _, r := range t.rows {
		before[r.ID] = r.Cells
	}
	for _, r := range rows {
		t.compare(r, before[r.ID], now)
	}
}

// compare keeps the previous values of one row.
func (t *Table) compare(r Row, old []Cell, now time.Time) {
	if len(old) != len(r.Cells) || len(old) == 0 || &old[0] == &r.Cells[0] {
		return
	}
	for i, c := range t.Columns {
		if c.Watch && old[i].Text != r.Cells[i].Text {
			if t.changed == nil {
				t.changed = map[cellKey]change{}
			}
			t.changed[cellKey{r.ID, i}] = change{old[i].Text, now}
		}
	}
}

// arrange filters and sorts the rows, and moves the cursor back to its row.
func (t *Table) arrange() {
	t.isPinned = false
	if len(t.widest) == len(t.Columns) {
		t.measure() // the title of the sorted column is wider
	}
	t.applyFilter()
	if t.sort >= 0 {
		t.sortSiblings(t.shown)
	}
	if t.expected != "" {
		t.Select(t.expected)
	}
	if i := slices.IndexFunc(t.shown, func(i int) bool { return t.rows[i].ID == t.cursor }); i >= 0 && t.moved {
		t.at = i
		return
	}
	if !t.moved {
		t.at = 0
	}
	t.Move(0)
}

// mark marks or unmarks the selected row, and moves to the next one.
func (t *Table) mark() {
	if id := t.Selection(); id != "" {
		t.SetMark(id, !t.marked[id])
		t.step(1)
	}
}

// MarkAll marks the rows that pass the filter. If they are all marked, it unmarks them. Other marks stay.
func (t *Table) MarkAll() {
	hasUnmarked := slices.ContainsFunc(t.shown, func(i int) bool { return !t.marked[t.rows[i].ID] })
	for id := range t.Shown() {
		t.SetMark(id, hasUnmarked)
	}
}

// IsMarked reports whether a row is marked.
func (t *Table) IsMarked(id string) bool { return t.marked[id] }

// SetMark marks or unmarks a row.
func (t *Table) SetMark(id string, isMarked bool) {
	switch {
	case !isMarked:
		delete(t.marked, id)
	case t.marked == nil:
		t.marked = map[string]bool{id: true}
	default:
		t.marked[id] = true
	}
}

// forget removes the marks of rows that no longer exist.
func (t *Table) forget() {
	if len(t.marked) == 0 {
		return
	}
	here := make(map[string]bool, len(t.marked))
	for _, r := range t.rows {
		if t.marked[r.ID] {
			here[r.ID] = true
		}
	}
	t.marked = here
}

// Marked returns the number of marked rows, visible or not.
func (t *Table) Marked() int { return len(t.marked) }

// HiddenMarks returns the IDs of the marked rows that the filter hides.
func (t *Table) HiddenMarks() (ids []string) {
	if len(t.marked) == 0 || t.query.IsEmpty() {
		return nil
	}
	for i, r := range t.rows {
		if t.marked[r.ID] && t.matches[i] != query.True {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// Unmark removes all marks and reports whether there were any.
func (t *Table) Unmark() bool {
	n := len(t.marked)
	clear(t.marked)
	return n > 0
}

// Only returns the single chosen row, for an action that needs exactly one. Otherwise, not is the reason.
func Only(chosen []string, what string) (id, not string) {
	switch len(chosen) {
	case 0:
		return "", "no " + what + " is selected"
	case 1:
		return chosen[0], ""
	}
	return "", fmt.Sprintf("this needs one %s, but %d are marked: press esc to clear the marks", what, len(chosen))
}

// Chosen returns the IDs of the marked rows, or of the selected row.
func (t *Table) Chosen() []string {
	if len(t.marked) > 0 {
		return slices.Sorted(maps.Keys(t.marked))
	}
	if id := t.Selection(); id != "" {
		return []string{id}
	}
	return nil
}

// First reports whether the cursor is on the first row.
func (t *Table) First() bool { return t.at == 0 }

// Last reports whether the cursor is on the last row.
func (t *Table) Last() bool { return t.at >= len(t.shown)-1 }

// ShownRows yields all rows that pass the filter, in order. Their cells are whole, and have the titles in Columns.
func (t *Table) ShownRows() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		for _, i := range t.shown {
			if !yield(t.rows[i]) {
				return
			}
		}
	}
}

// Shown yields the IDs of [Table.ShownRows].
func (t *Table) Shown() iter.Seq[string] {
	return func(yield func(string) bool) {
		t.ShownRows()(func(r Row) bool { return yield(r.ID) })
	}
}

// inViewStep rounds the range of [Table.InView], so that it does not change with every move of the cursor.
const inViewStep = 32

// InView returns the IDs of the rows on the screen, and of a few more.
func (t *Table) InView() []string {
	half := t.page/2 + 1
	first := max(0, min(t.at-half, len(t.shown)-t.page-1)) / inViewStep * inViewStep
	last := (max(t.at+half, t.page+1) + inViewStep - 1) / inViewStep * inViewStep
	var ids []string
	for _, i := range t.shown[min(first, len(t.shown)):min(last, len(t.shown))] {
		ids = append(ids, t.rows[i].ID)
	}
	return ids
}

// Sorted reports whether the user has sorted the rows.
func (t *Table) Sorted() bool { return t.sort >= 0 }

// Filter returns the current filter.
func (t *Table) Filter() string { return t.filter }

// SetFilter shows only the rows that match a filter of package query, such as: orders rate>10.
func (t *Table) SetFilter(text string) {
	t.filter, t.matches, t.needed = text, nil, nil
	t.arrange()
	if text != "" {
		t.Select(text) // retention.ms, and not delete.retention.ms
	}
}

// Natural returns the width that all columns need.
func (t *Table) Natural() int { return Indent + t.total(t.widths) + edge }

// Uncut returns the width from which no cell is cut.
func (t *Table) Uncut() int { return Indent + t.total(t.whole) + edge }

// Counts returns how many rows match the filter, and how many there are.
func (t *Table) Counts() (shown, all int) { return len(t.shown), len(t.rows) }

// Heading returns a title with the filter and the counts: Topics(/ord)[12 of 1,000].
func (t *Table) Heading(name string) Line {
	shown, all := t.Counts()
	line := Styled(themes.Strong, name)
	if t.query.IsEmpty() {
		return t.headMarks(line.Dim("[" + human.Count(int64(all)) + "]"))
	}
	line = line.Add(themes.Accent, "(/"+t.filter+")").Dim("[" + human.Count(int64(shown)) + " of " + human.Count(int64(all)) + "]")
	if t.unknown > 0 {
		line = line.Add(themes.Warn, "  "+human.Count(int64(t.unknown))+" unknown")
	}
	if t.problem != nil {
		line = line.Add(themes.Warn, "  searching for this text")
	}
	return t.headMarks(line)
}

func (t *Table) headMarks(line Line) Line {
	if len(t.marked) == 0 {
		return line
	}
	line = line.Add(themes.Accent, "  "+human.Count(int64(len(t.marked)))+" marked")
	if hidden := len(t.HiddenMarks()); hidden > 0 {
		line = line.Add(themes.Warn, ", "+human.Count(int64(hidden))+" of them hidden")
	}
	return line
}
