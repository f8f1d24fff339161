// Package document writes one content as text, Markdown or HTML. It knows nothing of Kafka.
//
// A [Document] is a title and a sequence of blocks: headings, paragraphs, lists, tables, listings and charts. Every format has all blocks,
// except that only HTML has charts. A [Table] can also stand alone, in a terminal or as CSV or JSON.
//
// Texts often quote names that other people have chosen, so each format escapes them, and replaces their control characters.
package document

// Document is what a report says.
type Document struct {
	Title  string
	Blocks []Block
}

// Block is a part of a document. Each one has its three forms.
type Block interface {
	textBlock
	markdownBlock
	htmlBlock
	isEmpty() bool
}

// Add appends the blocks that have a content.
func (d *Document) Add(blocks ...Block) {
	for _, b := range blocks {
		if !b.isEmpty() {
			d.Blocks = append(d.Blocks, b)
		}
	}
}

// AddSection appends some blocks below a heading, unless all of them are empty.
func (d *Document) AddSection(heading string, blocks ...Block) {
	var section Document
	if section.Add(blocks...); len(section.Blocks) > 0 {
		d.Add(Heading{Text: heading})
		d.Add(section.Blocks...)
	}
}

// Tone is the colour of a text in HTML, which only repeats its meaning. page.css has a class for each.
type Tone string

// The tones beside the usual one, which is empty.
const (
	Good Tone = "good"
	Warn Tone = "warn"
	Bad  Tone = "bad"
	Dim  Tone = "dim"
	Lead Tone = "lead" // the paragraph with which a document begins
)

// Heading begins a section.
type Heading struct {
	Text string
	Tone Tone
}

// Paragraph is some sentences.
type Paragraph struct {
	Text string
	Tone Tone
}

// List has an item for each text.
type List []string

// Listing has lines whose columns are aligned already. HTML folds it under its title.
type Listing struct {
	Title string
	Rows  []string
}

// Chart is a picture in lines of [ChartWidth] cells.
type Chart [][]Span

// ChartWidth fits on a phone.
const ChartWidth = 72

// Span is a part of a line in one colour.
type Span struct {
	Text  string
	Width int
	Tone  Tone
}

func (b Heading) isEmpty() bool   { return b.Text == "" }
func (p Paragraph) isEmpty() bool { return p.Text == "" }
func (l List) isEmpty() bool      { return len(l) == 0 }
func (l Listing) isEmpty() bool   { return len(l.Rows) == 0 }
func (c Chart) isEmpty() bool     { return len(c) == 0 }
func (t *Table) isEmpty() bool    { return len(t.Rows) == 0 }
