// Package table draws records as rows with columns.
//
// A [Table] measures the records as they are read, and finds the fields that they share. It ranks these by what they tell a reader. For
// each frame, it gets the visible rows as a [View], and gives the room to the best columns. It knows nothing of cursors or tails.
//
// Everything runs on the root model's goroutine.
package table

import (
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/records"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// Table has the columns of a list of records, and their widths.
type Table struct {
	Chosen         []records.Expr // by the user, nil for all fields
	Field          int            // the selected column, 0 for the key
	IsRaw          bool           // the rows show values instead of fields
	ShowsSizes     bool
	HasDeadLetters bool   // among the measured records
	Problem        string // why some columns are empty

	topicWidth      int
	pendingWidth    int
	keyWidth        int // the widest key in cells
	numericKeyWidth int
	offsetWidth     int
	lineWidth       int // the longest of the first values, in bytes

	shape    shape
	grid     grid                          // of the last frame
	cells    map[entry.ID][]records.Column // cached columns
	excerpts map[entry.ID]ui.Line          // cached matches of the filter
}

// Measure widens the columns of keys and offsets. They never shrink, because they would otherwise move with every record.
func (t *Table) Measure(read []records.Record, isNew, follows bool) {
	for i := range read {
		r := &read[i]
		if !isNew { // drawing measures the new records that it shows
			t.measureKey(r)
		}
		t.topicWidth = max(t.topicWidth, ui.Width(r.Topic))
		t.offsetWidth = max(t.offsetWidth, len(strconv.FormatInt(r.Offset, 10)))
		if !isNew && r.ValueAs.JSON == nil {
			t.lineWidth = max(t.lineWidth, len(r.Value))
		}
		t.ExplainEmpty(r)
	}
	t.learnShape(read, isNew, follows)
}

func (t *Table) measureKey(r *records.Record) {
	const maxNumber, maxText = 24, 40 // a longer key would take the room into which fields can grow
	text := entry.Key(r)
	t.keyWidth = max(t.keyWidth, min(ui.Width(text), maxText))
	if len(text) <= maxNumber && strings.Trim(text, "-0123456789") == "" && strings.LastIndexByte(text, '-') <= 0 {
		t.numericKeyWidth = max(t.numericKeyWidth, len(text))
	}
}

// learnShape measures a sample of the records, so that a busy topic costs no more than a quiet one. The columns keep their places once
// the first records are loaded, or the user has selected one.
func (t *Table) learnShape(read []records.Record, isNew, follows bool) {
	t.shape.isChosen = len(t.Chosen) > 0
	isLoading := !isNew && follows
	mayMove := (isLoading || t.shape.records <= SettledAfter) && t.Field == 0 && !t.shape.isChosen
	sampled := len(t.shape.keys)
	sample := mostSampled
	if isNew {
		sample = SettledAfter
	}
	for i := 0; i < len(read); i += len(read)/sample + 1 {
		if r := &read[i]; r.Value != nil || len(t.Chosen) > 0 {
			t.shape.add(r, t.fields(r))
		}
		if !t.HasDeadLetters {
			_, t.HasDeadLetters = read[i].DeadLetter()
		}
	}
	t.shape.choose()
	if mayMove && len(t.shape.keys) > sampled {
		t.shape.order++
		t.shape.shortenHeadings()
		t.shape.columns = rank(t.shape.columns, t.shape.keys, t.narrowRoom())
	}
}

// Reshape measures the columns again, after the user has chosen others.
func (t *Table) Reshape(loaded []records.Record, follows bool) {
	t.ForgetShape()
	t.grid = grid{}
	t.learnShape(loaded, false, follows)
}

// ForgetShape forgets the fields of the records.
func (t *Table) ForgetShape() { t.shape, t.cells, t.Field = shape{}, nil, 0 }

// ForgetCells drops the cached cells, because the records are read again.
func (t *Table) ForgetCells() { clear(t.cells) }

// ForgetMatches drops the cached matches, because the filter has changed.
func (t *Table) ForgetMatches() { t.excerpts = nil }

// Columns returns the columns after the key.
func (t *Table) Columns() []*Column {
	if t.IsRaw {
		return nil
	}
	return t.shape.columns
}

// SelectedPath returns the expression of the selected column.
func (t *Table) SelectedPath() string {
	if columns := t.Columns(); t.Field > 0 && t.Field <= len(columns) {
		return columns[t.Field-1].Path
	}
	return KeyPath
}

// MoveField selects a column to the right, or to the left if by is negative.
func (t *Table) MoveField(by int) { t.Field = max(0, min(t.Field+by, len(t.Columns()))) }

// SelectCause selects the column with the causes of dead letters, or else the key.
func (t *Table) SelectCause() {
	t.Field = 1 + slices.IndexFunc(t.Columns(), func(c *Column) bool { return c.Path == CausePath })
}

// widenFor makes room for a record that is shown. The sample may have missed it.
func (t *Table) widenFor(r *records.Record) {
	t.measureKey(r)
	t.shape.noteType(r)
	for _, f := range t.fields(r) {
		if c := t.shape.byPath[f.Path]; c != nil {
			c.widen(f)
		}
	}
}

// ExplainEmpty finds out why the columns of a record are empty.
func (t *Table) ExplainEmpty(r *records.Record) {
	for _, c := range t.Chosen {
		if t.Problem == "" {
			t.Problem = c.Blind(r)
		}
	}
}

// mostCells limits how many records have cached columns.
const mostCells = 1000

// fields returns the cells of a record. They are cached, because a screen is drawn many times a second.
func (t *Table) fields(r *records.Record) []records.Column {
	if fields, ok := t.cells[entry.IDOf(r)]; ok {
		return fields
	}
	if t.cells == nil || len(t.cells) > mostCells {
		t.cells = map[entry.ID][]records.Column{}
	}
	fields := t.readFields(r)
	for i := range fields {
		fields[i].Text = entry.CellText(fields[i].Text)
	}
	t.cells[entry.IDOf(r)] = fields
	return fields
}

func (t *Table) readFields(r *records.Record) (fields []records.Column) {
	for _, c := range t.Chosen {
		text := c.Cell(r)
		_, err := strconv.ParseFloat(text, 64)
		field := records.Field{Path: c.String(), Text: text, IsNumber: err == nil}
		fields = append(fields, records.Column{Field: field, Title: TitleOf(field.Path)})
	}
	if len(fields) > 0 || len(r.Value) > entry.MaxShown {
		return fields
	}
	if letter, ok := r.DeadLetter(); ok {
		fields = append(fields, records.Column{Field: records.Field{Path: CausePath, Text: letter.Exception}, Title: TitleOf(CausePath)})
	}
	return append(fields, r.Columns()...)
}
