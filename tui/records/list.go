package records

import (
	"fmt"
	"strconv"

	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// mostInRow limits the bytes of a key or a value in a row.
const mostInRow = 1024

// list draws the titles and the rows around the cursor.
func (s *Screen) list(f parts.Frame) string {
	room := max(f.Height-1, 1)
	cursor := s.cursor()
	from := max(min(cursor-room/2, len(s.rows)-room), 0)
	if s.follow {
		from = max(len(s.rows)-room, 0)
	}
	rows := s.rows[from:min(from+room, len(s.rows))]
	widths, times := s.widths(rows), 12
	for _, r := range rows {
		times = max(times, len(f.Moment(r.At())))
	}
	out := s.titles(f, times, widths).Render(f.Theme, f.Width)
	for i := range room {
		out += "\n"
		if i >= len(rows) {
			out += ui.Line{}.Render(f.Theme, f.Width)
			continue
		}
		theme := f.Theme
		if from+i == cursor {
			theme = theme.Selected()
		}
		out += s.row(rows[i], f, times, widths).Render(theme, f.Width)
	}
	return out
}

// widths returns the widths of the chosen columns.
func (s *Screen) widths(rows []*records.Record) []int {
	widths := make([]int, len(s.columns))
	for i, c := range s.columns {
		widths[i] = min(ui.Width(c.String()), mostColumn)
		for _, r := range rows {
			widths[i] = min(max(widths[i], ui.Width(ui.Clean(s.cell(r)[i]))), mostColumn)
		}
	}
	return widths
}

const mostColumn = 24

// mostKey returns the greatest width of the keys.
func mostKey(f parts.Frame) int {
	if f.Wide() {
		return 24
	}
	return 14
}

// measure widens the columns of keys and offsets. They never shrink, because they would otherwise move with every record.
func (s *Screen) measure(read []records.Record) {
	for i := range read {
		r := &read[i]
		if s.keyWidth < mostKey(parts.Frame{Width: 200}) {
			s.keyWidth = max(s.keyWidth, ui.Width(key(r)))
		}
		s.offsetWidth = max(s.offsetWidth, len(strconv.FormatInt(r.Offset, 10)))
		s.explainEmpty(r)
	}
}

func key(r *records.Record) string {
	return ui.Clean(head(r.KeyAs, r.Key))
}

// places returns the widths of offsets and keys.
func (s *Screen) places(f parts.Frame) (offset, key int) {
	return max(s.offsetWidth, 6), min(max(s.keyWidth, 3), mostKey(f))
}

func (s *Screen) titles(f parts.Frame, times int, widths []int) ui.Line {
	offset, key := s.places(f)
	line := ui.Line{}.Gap(1).Dim(ui.Fit("p", 4, true)).Gap(2).Dim(ui.Fit("offset", offset, true)).Gap(2)
	if !f.Narrow() {
		line = line.Dim(ui.Fit("time", times+2, false))
	}
	line = line.Dim(ui.Fit("key", key+2, false))
	for i, c := range s.columns {
		line = line.Dim(ui.Fit(c.String(), widths[i]+2, false))
	}
	return line.Dim("value")
}

func (s *Screen) row(r *records.Record, f parts.Frame, times int, widths []int) ui.Line {
	mark := " "
	if s.marks[identify(r)] {
		mark = "*"
	}
	offset, keys := s.places(f)
	line := ui.Line{}.Add(themes.Accent, mark).Dim(ui.Fit(fmt.Sprint(r.Partition), 4, true)).Gap(2).Text(ui.Fit(fmt.Sprint(r.Offset), offset, true)).Gap(2)
	if !f.Narrow() {
		line = line.Dim(ui.Fit(f.Moment(r.At()), times+2, false))
	}
	line = line.Add(themes.Accent, ui.Fit(key(r), keys, false)).Gap(2)
	for i, cell := range s.cell(r) {
		line = line.Text(ui.Fit(ui.Clean(cell), widths[i], false)).Gap(2)
	}
	if r.Transaction != "" {
		line = line.Add(themes.Warn, r.Transaction).Gap(2)
	}
	if r.Value == nil {
		return line.Add(themes.Faint, "tombstone")
	}
	return line.Text(ui.Clean(head(r.ValueAs, r.Value)))
}

// head returns the beginning of a key or a value.
func head(as records.Decoded, data []byte) string {
	as.JSON = records.Head(as.JSON, mostInRow)
	return as.Text(records.Head(data, mostInRow))
}
