package document

import (
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

type markdownBlock interface {
	// Markdown returns the block in GitHub's dialect, with a line end, or "".
	Markdown() string
}

// Markdown returns the document in GitHub's dialect.
func (d Document) Markdown() string {
	parts := []string{"# " + escape(d.Title) + "\n"}
	for _, b := range d.Blocks {
		if text := b.Markdown(); text != "" {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, "\n")
}

// Markdown implements [Block].
func (b Heading) Markdown() string { return "## " + escape(b.Text) + "\n" }

// Markdown implements [Block].
func (p Paragraph) Markdown() string { return escape(p.Text) + "\n" }

// Markdown implements [Block].
func (Chart) Markdown() string { return "" }

// Markdown implements [Block].
func (l List) Markdown() string {
	var text strings.Builder
	for _, item := range l {
		text.WriteString("- " + escape(item) + "\n")
	}
	return text.String()
}

// Markdown implements [Block].
func (l Listing) Markdown() string {
	text, fence := strings.Join(l.Lines(0), "\n"), "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + "\n" + text + "\n" + fence + "\n"
}

// Markdown implements [Block].
func (t *Table) Markdown() string {
	var text strings.Builder
	addRow := func(cells []string) {
		for _, cell := range cells {
			text.WriteString("| " + escape(cell) + " ")
		}
		text.WriteString("|\n")
	}

	addRow(t.titles())
	for _, c := range t.Columns {
		if c.Kind == tabular.Figure {
			text.WriteString("|--:")
		} else {
			text.WriteString("|---")
		}
	}
	text.WriteString("|\n")
	for _, row := range t.Rows {
		addRow(row.Cells)
	}
	return text.String()
}

// markup matches characters that have a meaning in Markdown.
var markup = lazy.Regexp("[\\\\`*_\\[\\]<>|~&$#]")

// escape makes Markdown show a text unchanged, in one line.
func escape(text string) string {
	return markup().ReplaceAllString(plain.Line(strings.Join(strings.Fields(text), " ")), `\$0`)
}
