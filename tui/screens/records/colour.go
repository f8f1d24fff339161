package records

import (
	"slices"
	"strings"

	"kdrill/admin/records/filter"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// coloured returns a line of indented JSON with colours for names, text and other values.
func coloured(line string) ui.Line {
	value := strings.TrimLeft(line, " ")
	out := make(ui.Line, 0, 5).Gap(2 + len(line) - len(value))
	if n := quoted(value); strings.HasPrefix(value[n:], ": ") {
		out, value = out.Add(themes.Accent, value[:n+2]), value[n+2:]
	}
	role := themes.Strong // numbers, true, false, null
	if strings.HasPrefix(value, `"`) || strings.Trim(value, "{}[],") == "" {
		role = themes.Text
	}
	return out.Add(role, value)
}

// quoted returns the length of the string at the start of text, 0 if there is none.
func quoted(text string) int {
	if !strings.HasPrefix(text, `"`) {
		return 0
	}
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return 0
}

// highlight marks the matches of filters in a line of a key, a value or a header.
func highlight(line ui.Line, field string, filters filter.List) ui.Line {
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

// breakLine breaks a line at a width, and indents its continuations. Unlike [ui.Line.Wrap], it keeps every space.
func breakLine(line ui.Line, width, indent int) (lines []ui.Line) {
	width = max(width, indent+2)
	if line.Width() <= width {
		return []ui.Line{line}
	}
	var current ui.Line
	for _, span := range line {
		for text := span.Text; text != ""; {
			part := ui.Cut(text, width-current.Width(), false)
			current = current.Add(span.Role, part)
			if text = text[len(part):]; text != "" {
				lines = append(lines, current)
				current = ui.Line{}.Gap(indent)
			}
		}
	}
	return append(lines, current)
}
