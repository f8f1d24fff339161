package document

import (
	_ "embed"
	"fmt"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

type htmlBlock interface {
	html() g.Node
}

//go:embed page.css
var pageStyle string

// HTML returns a self-contained page that can be read on a phone and on paper.
//
// It uses no template: templates call methods by name, so the linker would keep all unused methods of the program.
func (d Document) HTML() string {
	head := h.Head(
		h.Meta(h.Charset("utf-8")),
		h.Meta(h.Name("viewport"), h.Content("width=device-width, initial-scale=1")),
		h.TitleEl(g.Text(d.Title)),
		h.StyleEl(g.Raw(pageStyle)),
	)
	body := h.Body(h.H1(g.Text(d.Title)), g.Map(d.Blocks, func(b Block) g.Node { return b.html() }))

	var page strings.Builder
	_ = h.Doctype(h.HTML(h.Lang("en"), head, body)).Render(&page) // a builder takes every write
	return plain.Text(page.String()) + "\n"
}

func (t Tone) class() g.Node { return g.If(t != "", h.Class(string(t))) }

func (b Heading) html() g.Node { return h.H2(b.Tone.class(), g.Text(b.Text)) }

func (p Paragraph) html() g.Node { return h.P(p.Tone.class(), g.Text(p.Text)) }

func (l List) html() g.Node {
	return h.Ul(g.Map(l, func(item string) g.Node { return h.Li(g.Text(item)) }))
}

func (l Listing) html() g.Node {
	return h.Details(h.Summary(g.Text(l.Title)), h.Pre(g.Text(strings.Join(l.Lines(0), "\n"))))
}

// html fixes the width of each span, because the block characters of a font may be wider than its letters.
func (c Chart) html() g.Node {
	return h.Div(h.Class("chart"), g.Map(c, func(line []Span) g.Node {
		return h.Div(g.Map(line, func(s Span) g.Node {
			return h.Span(s.Tone.class(), h.Style(fmt.Sprintf("width:%dch", s.Width)), g.Text(s.Text))
		}))
	}))
}

func (t *Table) html() g.Node {
	rowOf := func(element func(...g.Node) g.Node, row Row) g.Node {
		cells := make(g.Group, len(row.Cells))
		for i, text := range row.Cells {
			classes := map[tabular.Kind]Tone{tabular.Figure: "figure", tabular.Verdict: row.Tone}
			cells[i] = element(classes[t.Columns[i].Kind].class(), g.Text(text))
		}
		return h.Tr(cells)
	}
	rows := g.Map(t.Rows, func(row Row) g.Node { return rowOf(h.Td, row) })
	return h.Div(h.Class("table"), h.Table(rowOf(h.Th, Row{Cells: t.titles()}), rows))
}
