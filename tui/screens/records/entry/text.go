package entry

import (
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// The limits of the texts, in bytes.
const (
	MaxInCell = 300      // of a field in a row
	MaxInRow  = 1024     // of a key or a value in a row
	MaxShown  = 64 << 10 // of a key or a value on the screen
)

// ColumnGap is the number of spaces between two texts in a line.
const ColumnGap = 2

// Key returns the beginning of a record's key, in one line.
func Key(r *records.Record) string {
	return ui.Clean(Head(r.KeyAs.WithoutSchema(r.Key).Shown(), r.Key))
}

// Head returns the beginning of a key or a value.
func Head(as records.Decoded, data []byte) string { return as.HeadText(data, MaxInRow) }

// CellText returns a copy of the beginning of a text, so that the rest can be freed.
func CellText(text string) string { return ui.Clean(string(records.Head([]byte(text), MaxInCell))) }

// Highlight marks the matches of filters in a line of a key, a value or a header.
func Highlight(line ui.Line, field string, filters filter.List) ui.Line {
	if len(filters) == 0 {
		return line
	}
	text := line.String()
	trimmed := strings.TrimLeft(text, " ") // so that ^ matches
	marked := make([]bool, len(text))
	for _, f := range filters {
		for _, place := range f.Places(field, trimmed) {
			for i := place[0]; i < place[1]; i++ {
				marked[len(text)-len(trimmed)+i] = true
			}
		}
	}
	return markBytes(line, marked)
}

func markBytes(line ui.Line, marked []bool) (out ui.Line) {
	for _, span := range line {
		for text := span.Text; text != ""; {
			role := span.Role
			if marked[0] {
				role = themes.WarnBadge
			}
			end := slices.Index(marked[:len(text)], !marked[0])
			if end < 0 {
				end = len(text)
			}
			out = out.Add(role, text[:end])
			text = text[end:]
			marked = marked[end:]
		}
	}
	return out
}
