package detail

import (
	"strings"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// coloured returns a line of indented JSON with colours for names, texts and other values. Punctuation and folded values are dim.
func coloured(line string) ui.Line {
	out := make(ui.Line, 0, 8).Gap(2)
	for line != "" {
		role, n := themes.Dim, quoted(line)
		switch {
		case n > 0 && strings.HasPrefix(line[n:], ":"):
			role = themes.Text
		case n > 0:
			role = themes.Good
		case line[0] == '"': // the value was cut
			role, n = themes.Good, len(line)
		case strings.IndexByte(punctuation, line[0]) >= 0:
			n = len(line) - len(strings.TrimLeft(line, punctuation))
		default:
			n = len(line)
			if end := strings.IndexAny(line, `]}",`); end >= 0 {
				n = end
			}
			if !strings.Contains(line[:n], " ") {
				role = themes.Changed
			}
		}
		out, line = out.Add(role, line[:n]), line[n:]
	}
	return out
}

const punctuation = " {}[],:"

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

// BreakLine breaks a line at a width, and indents its continuations. Unlike [ui.Line.Wrap], it keeps every space.
func BreakLine(line ui.Line, width, indent int) (lines []ui.Line) {
	width = max(width, indent+2)
	if line.Width() <= width {
		return []ui.Line{line}
	}
	var current ui.Line
	for _, span := range line {
		for text := span.Text; text != ""; {
			part := ui.Cut(text, width-current.Width(), false)
			if part == "" && current.Width() <= indent { // a letter with very many marks is wider than any line
				part = string(records.Head([]byte(text[:min(len(text), width+utf8.UTFMax)]), max(width-indent, utf8.UTFMax)))
			}
			current = current.Add(span.Role, part)
			if text = text[len(part):]; text != "" {
				lines = append(lines, current)
				current = ui.Line{}.Gap(indent)
			}
		}
	}
	return append(lines, current)
}
