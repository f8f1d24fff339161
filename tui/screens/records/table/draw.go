package table

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// View has the visible rows of one frame.
type View struct {
	Rows      []Row
	Filter    filter.List // its matches are marked
	Searched  string      // the filter with which the records were read
	HasTopics bool        // the records are from several topics
	Follows   bool        // new rows move the others up, so the columns must keep their places
}

func (v View) wantsPending(f contract.Frame) bool {
	return v.HasTopics && v.Searched != "" && !f.Narrow()
}

// NeedsPending reports whether the rows of a view need [Row.Pending]. A list that follows keeps that column after the user has cleared
// the search, because the other columns would move.
func (t *Table) NeedsPending(f contract.Frame, v View) bool {
	return v.wantsPending(f) || t.grid.pending > 0
}

// Row is a record with what the list knows about it.
type Row struct {
	*records.Record
	Previous         *records.Record // in the list, nil for the first one
	State            string          // the word that warns of it
	IsLost, IsMarked bool
	Pending          Pending
}

// Pending is the cell with the groups that have not reached a record.
type Pending struct {
	Role          themes.Role
	Group, Others string // the first one, and a text about the others
}

// pendingTitle names the column of a search with the groups that have not reached a match.
const pendingTitle = "not read by"

// Draw returns the titles, and a line for each row. It also returns the number of fields without room.
func (t *Table) Draw(f contract.Frame, v View) (titles ui.Line, lines []ui.Line, hidden int) {
	g := t.arrange(f, v)
	var shown []*records.Record
	for _, r := range v.Rows {
		shown = append(shown, r.Record)
	}
	if g.topic > 0 {
		f.Names = f.Names.Among(topicsOf(shown)...)
	}

	hasFields := len(v.Rows) == 0 || g.hasValue
	for _, r := range v.Rows {
		line, isInColumns := t.row(r, v.Filter, &f, g)
		hasFields = hasFields || isInColumns
		lines = append(lines, line)
	}
	return t.titles(g, hasFields, timeTitle(f, shown)), lines, g.hidden
}

func topicsOf(rows []*records.Record) (topics []string) {
	for _, r := range rows {
		topics = append(topics, r.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// leading has the texts of the cells before the key.
type leading struct{ topic, partition, offset, time, wait, size string }

// begin returns the cells before the key.
func (g grid) begin(mark ui.Line, cells leading, topicRole themes.Role) ui.Line {
	line := mark
	add := func(role themes.Role, text string, width int, isRight bool) {
		if width > 0 {
			line = line.Add(role, ui.Fit(text, width, isRight)).Gap(columnGap)
		}
	}
	add(topicRole, cells.topic, g.topic, false)
	if g.offset > 0 {
		line = line.Dim(fmt.Sprintf("%*s%*s", partitionWidth, cells.partition, g.offset+columnGap, cells.offset)).Gap(columnGap)
	}
	add(themes.Dim, cells.time, g.time, false)
	add(themes.Dim, cells.wait, g.wait, true)
	add(themes.Dim, cells.size, g.size, true)
	return line
}

func (g grid) leadingCells(r Row, f *contract.Frame) leading {
	cells := leading{partition: fmt.Sprint(r.Partition), offset: fmt.Sprint(r.Offset), time: f.Moment(r.At()), size: human.Bytes(r.Size())}
	if g.topic > 0 {
		cells.topic = f.Names.Short(r.Topic, g.topic)
	}
	if g.wait > 0 && r.Previous != nil && r.Dated() && r.Previous.Dated() && !r.Time.Before(r.Previous.Time) {
		cells.wait = "+" + human.Seconds(r.Time.Sub(r.Previous.Time))
	}
	return cells
}

// timeTitle names the zone of the shown times, unless the clocks have changed between them.
func timeTitle(f contract.Frame, rows []*records.Record) string {
	title := f.WithZone("time", f.Now)
	for i, r := range rows {
		own := f.WithZone("time", r.Time)
		if i > 0 && own != title {
			return "local time"
		}
		title = own
	}
	return title
}

// stateTitle stands above the words for lost records and transactions.
const stateTitle = "state"

// titles names the columns. If no row shows a field, the values stand where the fields would.
func (t *Table) titles(g grid, hasFields bool, timeTitle string) ui.Line {
	own := leading{"topic", "p", "offset", timeTitle, "after", "size"}
	line := g.begin(ui.Plain(" "), own, themes.Dim)
	titles := ui.NewNames(ui.ListNames(func() (headings []string) {
		for _, c := range g.columns {
			headings = append(headings, c.Heading)
		}
		return headings
	}))
	add := func(path, title string, width int, right bool) {
		role := themes.Dim
		if path == t.SelectedPath() && len(g.columns) > 0 {
			role = themes.Strong
		}
		line = line.Add(role, ui.Fit(titles.Short(title, width), width, right)).Gap(columnGap)
	}
	add(KeyPath, t.shape.ownTitle("key", "record"), g.key, false)
	if g.pending > 0 {
		line = line.Dim(ui.Fit(pendingTitle, g.pending, false)).Gap(columnGap)
	}
	if g.kind > 0 {
		add("", t.shape.ownTitle("type", "value"), g.kind, false)
	}
	if g.transaction > 0 {
		line = line.Dim(ui.Fit(stateTitle, g.transaction, false)).Gap(columnGap)
	}
	if !hasFields {
		return line.Dim("value")
	}
	for i, c := range g.columns {
		add(c.Path, c.Heading, g.widths[i], c.isNumeric())
	}
	if g.hasValue {
		return line.Dim("value")
	}
	return line
}

// row also reports whether the record has fields in the columns, or no value.
func (t *Table) row(row Row, filters filter.List, f *contract.Frame, g grid) (_ ui.Line, isInColumns bool) {
	r := row.Record
	mark, stateRole := ui.Plain(" "), themes.Warn
	if row.IsLost {
		mark, stateRole = ui.Styled(themes.Bad, themes.Out), themes.Bad
	}
	if row.IsMarked {
		mark = ui.Styled(themes.Accent, "*")
	}
	line := g.begin(mark, g.leadingCells(row, f), themes.Text)
	line = line.Add(themes.Text, ui.Fit(entry.Key(r), g.key, false)).Gap(columnGap)
	if g.pending > 0 {
		role, group, others := row.Pending.Role, row.Pending.Group, row.Pending.Others
		line = line.Add(role, ui.Fit(ui.Clean(f.Names.Short(group, g.pending-len(others)))+others, g.pending, false)).Gap(columnGap)
	}
	if g.kind > 0 {
		line = line.Text(ui.Fit(typeName(r), g.kind, false)).Gap(columnGap)
	}
	if g.transaction > 0 {
		line = line.Add(stateRole, ui.Fit(row.State, g.transaction, false)).Gap(columnGap)
	}

	content, isInColumns := t.content(r, filters, g, f.Width-line.Width())
	content, isExcerpt := t.withMatch(r, filters, content, f.Width-line.Width())
	return append(line, content...), isInColumns && !isExcerpt
}

// content returns the fields or the value of a row.
func (t *Table) content(r *records.Record, filters filter.List, g grid, width int) (line ui.Line, isInColumns bool) {
	cells, hasFields := g.cells(t.fields(r))
	line = entry.Highlight(cells, "value", filters)
	switch {
	case r.Value == nil:
		return line.Add(themes.Faint, "tombstone"), true
	case hasFields && !g.hasValue:
		rare := t.rareFields(r, width-line.Width())
		if last := &line[len(line)-1]; len(rare) > 0 && line.Width() >= width { // their ~ takes the gap
			last.Text = strings.TrimSuffix(last.Text, " ")
		}
		return append(line, entry.Highlight(rare, "value", filters)...), true
	}
	as := r.ValueAs
	if !t.IsRaw {
		as = as.Shown()
	}
	value := entry.Head(as, r.Value)
	if !t.IsRaw && line.Width()+ui.Width(value) > width {
		value = shortenLogLine(value)
	}
	return append(line, entry.Highlight(ui.Plain(ui.Clean(value)), "value", filters)...), hasFields
}

// rareFields returns the fields of a record that have no column, such as the error of a single one, as far as they fit into a width.
func (t *Table) rareFields(r *records.Record, width int) (line ui.Line) {
	for _, f := range t.fields(r) {
		if isEmpty(f.Text) || slices.Contains(t.shape.columns, t.shape.byPath[f.Path]) {
			continue
		}
		name := entry.CellText(f.Title) + "="
		room := width - line.Width() - ui.Width(name)
		needed := ui.Width(f.Text)
		if !f.IsNumber {
			needed = min(needed, cutColumn/2)
		}
		if needed > room {
			return line.Dim("~")
		}
		line = line.Dim(name).Text(ui.Cut(f.Text, room, true)).Gap(columnGap)
	}
	return line
}

// cells returns the cells of a record up to its last one, and whether any of them is from its value.
func (g grid) cells(fields []records.Column) (line ui.Line, hasFields bool) {
	blank := 0
	for i, c := range g.columns {
		at := slices.IndexFunc(fields, func(f records.Column) bool { return f.Path == c.Path })
		if at < 0 {
			blank += g.widths[i] + columnGap
			continue
		}
		line = line.Gap(blank).Text(c.format(fields[at], g.widths[i]) + ui.Spaces(columnGap))
		blank = 0
		hasFields = hasFields || c.Path != CausePath
	}
	return line, hasFields
}
