package records

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// mostInRow limits the bytes of a key or a value in a row.
const mostInRow = 1024

// grid has the widths of the list's columns in one frame, 0 for those without room.
type grid struct {
	of                gridKey
	offset, time, key int
	topic, size, wait int // wait is the time since the previous match
	kind, transaction int // the type of the value, and the word for an uncommitted or lost record
	pending           int // the groups that have not reached a match
	columns           []*column
	widths            []int
	hidden            int  // fields without room
	hasValue          bool // the whole value follows the fields
}

const (
	columnGap      = 2
	partitionWidth = 3
)

// arrange returns the grid for some rows. While the list follows, that is the last grid with more room for wider cells.
func (s *Screen) arrange(f contract.Frame, rows []*records.Record) grid {
	for _, r := range rows {
		s.widenFor(r)
	}

	g := grid{key: s.keyRoom(f), kind: s.shape.typeWidth(), columns: s.shownColumns()}
	g.hasValue = len(s.columns) > 0 || !slices.ContainsFunc(g.columns, func(c *column) bool { return c.path != causePath })
	g.of = gridKey{width: f.Width, field: s.field, order: s.shape.order, isRaw: s.rawRows, hasValue: g.hasValue}
	s.addOptionalColumns(&g, f, rows)
	g.offset = max(s.offsetWidth, len("offset"))
	for _, r := range rows {
		if state := s.stateOf(r); state != "" {
			g.transaction = max(g.transaction, len(state), len(stateTitle))
		}
		if !f.Narrow() {
			g.time = max(g.time, len("15:04:05.000"), len(f.Moment(r.At())))
		}
	}

	if s.follow && s.grid.of == g.of && len(s.grid.columns) > 0 {
		g = s.grid.grown(g)
	} else {
		position := partitionWidth + g.offset + 2*columnGap
		if room := g.room(); s.wantedWidth(f, room+position) > room || (g.topic > 0 && !f.Wide()) {
			g.offset = 0
		}
		g.fit(g.room(), min(s.field, len(g.columns)))
	}
	if !g.hasValue {
		g.key += min(max(s.keyWidth-g.key, 0), max(g.free(), 0))
	}
	s.grid = g
	return g
}

// addOptionalColumns adds the topics of several, the waits and the groups of their matches, and the sizes if the user looks at them.
func (s *Screen) addOptionalColumns(g *grid, f contract.Frame, rows []*records.Record) {
	if s.topic == "" && s.searchedFilter != "" && !f.Narrow() {
		for _, r := range rows {
			_, group, others := s.pendingCell(r)
			s.pendingWidth = max(s.pendingWidth, ui.Width(group+others))
		}
		g.pending = max(min(s.pendingWidth, f.Width/5), len(pendingTitle))
	}
	if s.topic == "" {
		g.topic = max(min(s.topicWidth, f.Width/4), len("topic"))
	}
	if g.of.hasWaits = s.topic == "" && s.searchedFilter != "" && f.Wide(); g.of.hasWaits {
		g.wait = len("+999 ms")
	}
	if g.of.hasSizes = s.showsSizes || strings.Contains(s.searchedFilter, filter.SizeVariable); g.of.hasSizes {
		g.size = len("999.9 kB")
	}
}

// narrowRoom returns the room for the columns in a terminal of 80 cells.
func (s *Screen) narrowRoom() int {
	narrow := contract.Frame{Width: 80 - ui.Border}
	return narrow.Width - 1 - s.keyRoom(narrow) - columnGap - len("15:04:05.000") - columnGap
}

// keyRoom returns the width that the keys get before the fields. A number gets all that it needs.
func (s *Screen) keyRoom(f contract.Frame) int {
	return max(min(s.keyWidth, mostKey(f)), s.numericKeyWidth, len(s.shape.ownTitle("key", "record")))
}

// wantedWidth returns the width that is more useful than partitions and offsets.
func (s *Screen) wantedWidth(f contract.Frame, room int) int {
	columns := s.shownColumns()
	if len(columns) == 0 && !s.rawRows && !f.Wide() {
		return s.lineWidth
	}
	width := 0
	for _, c := range columns {
		if !c.isMinor {
			width += c.neededWidth(room) + columnGap
		}
	}
	return width
}

// neededWidth returns the width that a column takes before the next one gets any. A message may take most of the room.
func (c *column) neededWidth(room int) int {
	if c.hasMessages && !c.isMinor {
		return min(c.width(), max(room*3/4, mostColumn))
	}
	return c.leastWidth()
}

func leastWidth(columns []*column) (width int) {
	for _, c := range columns {
		width += c.leastWidth() + columnGap
	}
	return width
}

// fit keeps the columns that have room, including the selected one. Long texts get the remaining room before minor columns do.
func (g *grid) fit(room, selected int) {
	first := 0
	for first < selected-1 && leastWidth(g.columns[first:selected]) > room {
		first++
	}
	end := max(min(first+1, len(g.columns)), selected)
	needed := 0
	whole := 0
	for i := first; i < len(g.columns); i++ {
		c := g.columns[i]
		if c.isMinor {
			needed = whole
		}
		if i >= end && needed+c.leastWidth()+columnGap > room {
			break
		}
		end = max(end, i+1)
		needed += c.neededWidth(room) + columnGap
		whole += c.leastWidth() + columnGap
		if !c.isMinor {
			whole += c.width() - c.leastWidth()
		}
	}
	g.hidden = len(g.columns) - (end - first)
	g.columns = g.columns[first:end]
	g.share(room - leastWidth(g.columns))
}

// share sets the widths. The spare room goes to messages first, then to other long texts.
func (g *grid) share(spare int) {
	if g.hasValue {
		spare /= 2
	}
	g.widths = make([]int, len(g.columns))
	for _, forMessages := range []bool{true, false} {
		for i, c := range g.columns {
			if c.hasMessages == forMessages {
				extra := max(0, min(c.width()-c.leastWidth(), spare))
				spare -= extra
				g.widths[i] = c.leastWidth() + extra
			}
		}
	}
}

// list draws the titles and the rows around the cursor. It also returns the number of fields without room.
func (s *Screen) list(f contract.Frame) (drawn string, hidden int) {
	visible := s.visibleLines(max(f.Height-1, 1))
	var rows []*records.Record
	for _, l := range visible {
		if l.row >= 0 {
			rows = append(rows, s.rows[l.row])
		}
	}

	cursor := s.cursor()
	g := s.arrange(f, rows)
	if g.topic > 0 {
		f.Names = f.Names.Among(topicsOf(rows)...)
	}
	hasFields := len(rows) == 0 || g.hasValue
	lines := []string{""} // the titles depend on the rows
	for _, l := range visible {
		if l.row < 0 {
			lines = append(lines, drawEvent(&f, l, f.Width).Render(f.Theme, f.Width))
			continue
		}
		theme := f.Theme
		if l.row == cursor {
			theme = theme.Selected()
		}
		row, isInColumns := s.row(l.row, &f, g)
		hasFields = hasFields || isInColumns
		lines = append(lines, f.Area().Clickable(row.Render(theme, f.Width), func() []ui.Request {
			s.focusList()
			return s.choose(l.row)
		}))
	}
	lines[0] = s.titles(g, hasFields, timeTitle(f, rows)).Render(f.Theme, f.Width)
	return strings.Join(lines, "\n"), g.hidden
}

func topicsOf(rows []*records.Record) (topics []string) {
	for _, r := range rows {
		topics = append(topics, r.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// A column of more than mostColumn cells may be cut to cutColumn.
const mostColumn, cutColumn = 24, 20

// mostKey returns the greatest width of the keys.
func mostKey(f contract.Frame) int {
	if f.Wide() {
		return 24
	}
	return 14
}

// measure widens the columns of keys and offsets. They never shrink, because they would otherwise move with every record.
func (s *Screen) measure(read []records.Record, isNew bool) {
	for i := range read {
		r := &read[i]
		if !isNew { // drawing measures the new records that it shows
			s.measureKey(r)
		}
		s.topicWidth = max(s.topicWidth, ui.Width(r.Topic))
		s.offsetWidth = max(s.offsetWidth, len(strconv.FormatInt(r.Offset, 10)))
		if !isNew && r.ValueAs.JSON == nil {
			s.lineWidth = max(s.lineWidth, len(r.Value))
		}
		s.explainEmpty(r)
		if r.At().After(s.strip.newest) {
			s.strip.newest = r.Time
		}
	}
	s.learnShape(read, isNew)
}

func (s *Screen) measureKey(r *records.Record) {
	const maxNumber, maxText = 24, 40 // a longer key would take the room into which fields can grow
	text := key(r)
	s.keyWidth = max(s.keyWidth, min(ui.Width(text), maxText))
	if len(text) <= maxNumber && strings.Trim(text, "-0123456789") == "" && strings.LastIndexByte(text, '-') <= 0 {
		s.numericKeyWidth = max(s.numericKeyWidth, len(text))
	}
}

func key(r *records.Record) string {
	return ui.Clean(head(r.KeyAs.WithoutSchema(r.Key).Shown(), r.Key))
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

func (s *Screen) leadingCells(row int, f *contract.Frame, g grid) leading {
	r := s.rows[row]
	cells := leading{partition: fmt.Sprint(r.Partition), offset: fmt.Sprint(r.Offset), time: f.Moment(r.At()), size: human.Bytes(r.Size())}
	if g.topic > 0 {
		cells.topic = f.Names.Short(r.Topic, g.topic)
	}
	if g.wait > 0 && row > 0 && r.Dated() && s.rows[row-1].Dated() && !r.Time.Before(s.rows[row-1].Time) {
		cells.wait = "+" + gap(r.Time.Sub(s.rows[row-1].Time))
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
func (s *Screen) titles(g grid, hasFields bool, timeTitle string) ui.Line {
	own := leading{"topic", "p", "offset", timeTitle, "after", "size"}
	line := g.begin(ui.Plain(" "), own, themes.Dim)
	titles := ui.NewNames(ui.ListNames(func() (headings []string) {
		for _, c := range g.columns {
			headings = append(headings, c.heading)
		}
		return headings
	}))
	add := func(path, title string, width int, right bool) {
		role := themes.Dim
		if path == s.selectedPath() && len(g.columns) > 0 {
			role = themes.Strong
		}
		line = line.Add(role, ui.Fit(titles.Short(title, width), width, right)).Gap(columnGap)
	}
	add(keyPath, s.shape.ownTitle("key", "record"), g.key, false)
	if g.pending > 0 {
		line = line.Dim(ui.Fit(pendingTitle, g.pending, false)).Gap(columnGap)
	}
	if g.kind > 0 {
		add("", s.shape.ownTitle("type", "value"), g.kind, false)
	}
	if g.transaction > 0 {
		line = line.Dim(ui.Fit(stateTitle, g.transaction, false)).Gap(columnGap)
	}
	if !hasFields {
		return line.Dim("value")
	}
	for i, c := range g.columns {
		add(c.path, c.heading, g.widths[i], c.isNumeric())
	}
	if g.hasValue {
		return line.Dim("value")
	}
	return line
}

// row also reports whether the record has fields in the columns, or no value.
func (s *Screen) row(at int, f *contract.Frame, g grid) (_ ui.Line, isInColumns bool) {
	r := s.rows[at]
	mark, stateRole := ui.Plain(" "), themes.Warn
	if s.isLost(r) {
		mark, stateRole = ui.Styled(themes.Bad, themes.Out), themes.Bad
	}
	if s.marks[identify(r)] {
		mark = ui.Styled(themes.Accent, "*")
	}
	line := g.begin(mark, s.leadingCells(at, f, g), themes.Text)
	line = line.Add(themes.Accent, ui.Fit(key(r), g.key, false)).Gap(columnGap)
	if g.pending > 0 {
		role, group, others := s.pendingCell(r)
		line = line.Add(role, ui.Fit(ui.Clean(f.Names.Short(group, g.pending-len(others)))+others, g.pending, false)).Gap(columnGap)
	}
	if g.kind > 0 {
		line = line.Text(ui.Fit(typeName(r), g.kind, false)).Gap(columnGap)
	}
	if g.transaction > 0 {
		line = line.Add(stateRole, ui.Fit(s.stateOf(r), g.transaction, false)).Gap(columnGap)
	}

	content, isInColumns := s.content(r, g, f.Width-line.Width())
	content, isExcerpt := s.withMatch(r, content, f.Width-line.Width())
	return append(line, content...), isInColumns && !isExcerpt
}

// content returns the fields or the value of a row.
func (s *Screen) content(r *records.Record, g grid, width int) (line ui.Line, isInColumns bool) {
	cells, hasFields := g.cells(s.fields(r))
	line = highlight(cells, "value", s.filter)
	switch {
	case r.Value == nil:
		return line.Add(themes.Faint, "tombstone"), true
	case hasFields && !g.hasValue:
		rare := s.rareFields(r, width-line.Width())
		if last := &line[len(line)-1]; len(rare) > 0 && line.Width() >= width { // their ~ takes the gap
			last.Text = strings.TrimSuffix(last.Text, " ")
		}
		return append(line, highlight(rare, "value", s.filter)...), true
	}
	as := r.ValueAs
	if !s.rawRows {
		as = as.Shown()
	}
	value := head(as, r.Value)
	if !s.rawRows && line.Width()+ui.Width(value) > width {
		value = shortenLogLine(value)
	}
	return append(line, highlight(ui.Plain(ui.Clean(value)), "value", s.filter)...), hasFields
}

// rareFields returns the fields of a record that have no column, such as the error of a single one, as far as they fit into a width.
func (s *Screen) rareFields(r *records.Record, width int) (line ui.Line) {
	for _, f := range s.fields(r) {
		if isEmpty(f.Text) || slices.Contains(s.shape.columns, s.shape.byPath[f.Path]) {
			continue
		}
		name := cellText(f.Title) + "="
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
		at := slices.IndexFunc(fields, func(f records.Column) bool { return f.Path == c.path })
		if at < 0 {
			blank += g.widths[i] + columnGap
			continue
		}
		line = line.Gap(blank).Text(c.format(fields[at], g.widths[i]) + ui.Spaces(columnGap))
		blank = 0
		hasFields = hasFields || c.path != causePath
	}
	return line, hasFields
}

// head returns the beginning of a key or a value.
func head(as records.Decoded, data []byte) string {
	as.JSON = records.Head(as.JSON, mostInRow)
	as.Unpacked = records.Head(as.Unpacked, mostInRow)
	return as.Text(records.Head(data, mostInRow))
}
