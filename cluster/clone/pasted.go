package clone

import (
	"strings"
	"unicode/utf8"

	"kdrill/internal/lazy"
)

// A terminal wraps a long line at its width, also within a word, and a pager cuts it there. Neither leaves a sign. The width is unknown,
// but no line exceeds it. So only the widest lines of a text can be wrapped or cut, and all others are whole. A widest line is joined with
// the next one, unless that begins a row. It then gets [atEdge], because it may be cut, or simply be the longest line of a whole text.

// atEdge follows a row whose end may be missing.
const atEdge = "\x00"

var (
	escapeSequence = lazy.Regexp(`\x1b(\[[0-?]*[ -/]*[@-~]|\][^\a\x1b]*(\a|\x1b\\)|[ -/]*[0-~])`)
	rowStart       = lazy.Regexp(`^\W*Topic:`)
)

// lineWidth measures a line in both ways in which programs count a tab.
type lineWidth struct{ characters, columns int }

func widthOf(line string) (w lineWidth) {
	const tabStop = 8
	for _, c := range line {
		if w.columns++; c == '\t' {
			w.columns = (w.columns + tabStop - 1) / tabStop * tabStop
		}
	}
	w.characters = utf8.RuneCountInString(line)
	return w
}

func (w lineWidth) reaches(edge lineWidth) bool {
	return w.characters >= edge.characters || w.columns >= edge.columns
}

// unwrap returns a text without colours, with line feeds for all line ends, and with its wrapped lines joined.
func unwrap(text string) string {
	text = escapeSequence().ReplaceAllString(text, "")
	text = strings.NewReplacer("\u00a0", " ", "\r\r\n", "\n", "\r\n", "\n", "\r", "\n", `\t`, "\t", atEdge, "").Replace(text)
	lines := strings.Split(text, "\n")
	var edge lineWidth
	for _, line := range lines {
		if w := widthOf(line); describedKey().MatchString(line) { // a prompt may come from another window
			edge = lineWidth{max(edge.characters, w.characters), max(edge.columns, w.columns)}
		}
	}
	var whole strings.Builder
	for i, line := range lines {
		whole.WriteString(line)
		isContinued := i+1 < len(lines) && lines[i+1] != "" && !rowStart().MatchString(lines[i+1])
		if strings.HasSuffix(line, ":") { // copying drops the space at the end of a line
			line += " "
		}
		switch isFull := widthOf(line).reaches(edge); {
		case !isFull:
			whole.WriteString("\n")
		case !isContinued:
			whole.WriteString(atEdge + "\n")
		}
	}
	return whole.String()
}
