package detail

import (
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// labelWidth is the room for the labels of a preview. A pane of less than minLabelled cells indents only the first line of each part.
const labelWidth, minLabelled = len("headers  "), 60

// minHeaderCells is the room for an empty header: an equals sign and a gap.
const minHeaderCells = 1 + columnGap

// preview returns at most height lines: the failure of a dead letter, the key and the headers, and the value in the remaining room.
func (p page) preview(height int) layout {
	lines := p.failure()
	omitted := 0
	add := func(part []ui.Line, limit int) {
		shown := min(len(part), max(limit, 1))
		lines = append(lines, part[:shown]...)
		omitted += len(part) - shown
	}

	add(p.labelled("key", p.keyParts()), (height-len(lines))/3)
	headers, moreHeaders := p.headerParts(height * p.width / minHeaderCells)
	add(p.labelled("headers", headers), (height-len(lines))/2)
	omitted += moreHeaders // each has a line in the open record
	p.height = height - len(lines)
	value, note, folded := p.previewValue()
	lines = append(lines, value...)

	shown := min(len(lines), height)
	return layout{lines: lines[:shown], hidden: omitted + len(lines) - shown, note: note, folded: folded}
}

func (p page) keyParts() []ui.Line {
	r := p.record
	switch {
	case r.Key == nil:
		return []ui.Line{ui.Styled(themes.Faint, "(none)")}
	case len(r.Key) == 0:
		return []ui.Line{ui.Styled(themes.Faint, "(empty)")}
	}
	text := entry.Key(r)
	if r.Cut.Key > 0 || len(r.KeyAs.Of(r.Key)) > entry.MaxInRow {
		text += "~"
	}
	return []ui.Line{entry.Highlight(ui.Styled(themes.Strong, text), "key", p.filters)}
}

// headerParts returns the first headers, and the number of those behind the limit. It leaves out the ones that [page.failure] sums up.
func (p page) headerParts(limit int) (all []ui.Line, more int) {
	_, isDead := p.record.DeadLetter()
	for i, h := range p.record.Headers {
		if len(all) > limit {
			return all, len(p.record.Headers) - i
		}
		if isDead && h.AboutFailure() {
			continue
		}
		part := ui.Line{}.Dim(entry.CellText(h.Key) + "=")
		switch {
		case h.Value == nil:
			part = part.Add(themes.Faint, "(null)")
		case len(h.Value) > entry.MaxInRow:
			part = part.Text(ui.Clean(records.Text(records.Head(h.Value, entry.MaxInRow))) + "~")
		default:
			part = part.Text(ui.Clean(h.Text()))
		}
		all = append(all, entry.Highlight(part, "header", p.filters))
	}
	return all, 0
}

func label(name string) ui.Line { return ui.Line{}.Dim(name).Gap(labelWidth - len(name)) }

func (p page) labelled(name string, parts []ui.Line) []ui.Line {
	return p.flow(label(name), parts, func(int) int { return columnGap })
}

// flow puts parts side by side after a beginning, and continues in further lines. It breaks only a part that is wider than a line.
// gapBefore returns the spaces before each part but the first.
func (p page) flow(line ui.Line, parts []ui.Line, gapBefore func(part int) int) (lines []ui.Line) {
	indent := labelWidth
	if p.width < minLabelled {
		indent = 2
	}
	for i, part := range parts {
		switch {
		case i == 0:
		case line.Width()+gapBefore(i)+part.Width() <= p.width:
			line = line.Gap(gapBefore(i))
		default:
			lines = append(lines, line)
			line = ui.Line{}.Gap(indent)
		}
		broken := BreakLine(append(line, part...), p.width, indent)
		lines = append(lines, broken[:len(broken)-1]...)
		line = broken[len(broken)-1]
	}
	if len(parts) == 0 {
		return nil
	}
	return append(lines, line)
}

// previewValue returns the lines of the value, and its size and kind. JSON gets as many lines as the height allows.
func (p page) previewValue() (lines []ui.Line, note ui.Line, folded int) {
	r := p.record
	decoded := r.ValueAs.WithoutSchema(r.Value)
	inner := p
	if p.width >= minLabelled {
		inner.width -= labelWidth - 2 // a block is indented by 2
	} else {
		inner.height-- // the label has a line
	}
	block, folded := inner.block("Value", r.Value, decoded, r.Cut.Value)
	switch {
	case r.Value == nil:
		return []ui.Line{label("value").Add(themes.Faint, "(tombstone)")}, nil, 0
	case len(block) == 1:
		return []ui.Line{label("value").Add(themes.Faint, "(empty)")}, nil, 0
	}
	note, lines = trimIndent(block[0][1:]), block[1:]

	content := decoded.Shown().Content(r.Value)
	isJSON := decoded.Problem == "" && len(content) <= entry.MaxShown && structured(content, false)
	if p.width < minLabelled {
		lines = slices.Insert(lines, 0, label("value"))
	}
	switch {
	case isJSON && len(lines) > p.height:
		if lines = p.flowJSON(content, true); len(lines) > p.height {
			lines = p.flowJSON(content, false)
		}
		return lines, note, 0
	case p.width < minLabelled:
		return lines, note, folded
	}
	name := "value"
	for i, line := range lines {
		lines[i] = append(ui.Line{}.Dim(name).Gap(labelWidth-2-len(name)), line...)
		name = ""
	}
	return lines, note, folded
}

// flowJSON puts as many fields into each line as fit. With lineByField, each outermost field begins a line.
func (p page) flowJSON(data []byte, lineByField bool) []ui.Line {
	rows := strings.Split(plain.Indent(records.Readable(data)), "\n")
	parts := make([]ui.Line, len(rows))
	for i, row := range rows {
		parts[i] = trimIndent(entry.Highlight(coloured(ui.Clean(strings.TrimSpace(row))), "value", p.filters))
	}
	return p.flow(label("value"), parts, func(i int) int {
		const outermostIndent = 2
		switch indent := len(rows[i]) - len(strings.TrimLeft(rows[i], " ")); {
		case !strings.HasSuffix(rows[i-1], ","):
			return 0
		case lineByField && indent == outermostIndent:
			return p.width
		}
		return 1
	})
}

func trimIndent(line ui.Line) ui.Line {
	line = slices.Clone(line)
	for len(line) > 0 {
		if line[0].Text = strings.TrimLeft(line[0].Text, " "); line[0].Text != "" {
			break
		}
		line = line[1:]
	}
	return line
}
