package table

import (
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// withMatch returns the fields or the value of a row. If they do not show what the filter has found, it returns the text around the match.
func (t *Table) withMatch(r *records.Record, filters filter.List, content ui.Line, width int) (_ ui.Line, isExcerpt bool) {
	if len(filters) == 0 || t.Field > 0 || showsMatch(content, width) {
		return content, false
	}
	excerpt, isCached := t.excerpts[entry.IDOf(r)]
	if !isCached {
		if t.excerpts == nil || len(t.excerpts) > mostCells {
			t.excerpts = map[entry.ID]ui.Line{}
		}
		excerpt = findExcerpt(r, filters)
		t.excerpts[entry.IDOf(r)] = excerpt
	}
	if excerpt == nil {
		return content, false
	}

	// The match gets its room first. Most of the rest shows what precedes it, such as the name of its field.
	before, match := excerpt[0], excerpt[1]
	room := max(width-ui.Width(match.Text), 0)
	if extra := ui.Width(before.Text) - max(room*2/3, room-ui.Width(excerpt[2].Text)); extra > 0 {
		before.Text = "~" + plain.Slice(before.Text, extra+1, ui.Width(before.Text))
	}
	return ui.Line{before, match, excerpt[2]}, true
}

// showsMatch reports whether the first match of a line ends within a width.
func showsMatch(line ui.Line, width int) bool {
	at := slices.IndexFunc(line, func(s ui.Span) bool { return s.Role == themes.WarnBadge })
	return at >= 0 && (line[:at+1].Width() < width || line.Width() <= width)
}

// findExcerpt returns the text before the first match in the value or a header, the match, and the text after it. It returns nil if the key
// has the match, which its column shows. An expression has no place in a record.
func findExcerpt(r *records.Record, filters filter.List) ui.Line {
	parts := [][2]string{{"value", r.ValueAs.Shown().Text(r.Value)}}
	for _, h := range r.Headers {
		parts = append(parts, [2]string{"header", h.Key + "=" + h.Text()})
	}
	for _, f := range filters {
		if !f.Quick() || len(f.Places("key", entry.Key(r))) > 0 {
			continue
		}
		for _, part := range parts {
			if places := f.Places(part[0], part[1]); len(places) > 0 && places[0][0] < places[0][1] {
				return around(part[1], places[0][0], places[0][1])
			}
		}
	}
	return nil
}

func around(text string, from, to int) ui.Line {
	before := strings.ToValidUTF8(text[max(from-entry.MaxInCell, 0):from], "")
	if from > entry.MaxInCell {
		before = "~" + before
	}
	return ui.Plain(ui.Clean(before)).Add(themes.WarnBadge, entry.CellText(text[from:to])).Text(entry.CellText(text[to:]))
}
