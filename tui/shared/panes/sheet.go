package panes

import (
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Sheet is a frame that is filled from top to bottom. Lines that do not fit are left out.
type Sheet struct {
	contract.Frame
	rows       []string
	onlyCounts bool // the lines are not drawn
}

// Left returns the number of free lines.
func (p *Sheet) Left() int { return p.Height - len(p.rows) }

// Lines adds lines.
func (p *Sheet) Lines(lines ...ui.Line) {
	for _, l := range lines {
		switch {
		case p.Left() <= 0:
			return
		case p.onlyCounts:
			p.rows = append(p.rows, "")
		default:
			p.rows = append(p.rows, p.Names.Fit(l, p.Width).Render(p.Theme, p.Width))
		}
	}
}

// Indented adds lines that begin where the rows of a table do.
func (p *Sheet) Indented(lines ...ui.Line) {
	for _, l := range lines {
		p.Lines(append(ui.Line{}.Gap(ui.Indent), l...))
	}
}

// Gap adds an empty line.
func (p *Sheet) Gap() { p.Lines(nil) }

// Head adds a title after an empty line.
func (p *Sheet) Head(title ui.Line) {
	if len(p.rows) > 0 {
		p.Gap()
	}
	p.Lines(append(ui.Line{}.Gap(ui.Indent), title...))
}

// FactIndent is the number of cells in a line of [Sheet.Fact] that its value cannot use, unless its name is long.
const FactIndent = factName + ui.Indent + 1

const factName = 17

// Fact adds a value with its name, unless the value is empty.
func (p *Sheet) Fact(name, value string, role themes.Role) {
	width := max(factName, ui.Width(name)+2)
	for _, l := range ui.Wrap(role, value, max(p.Width-width-ui.Indent-1, 12)) {
		p.Lines(append(ui.Line{}.Gap(ui.Indent).Dim(ui.Fit(name, width, false)), l...))
		name = ""
	}
}

// Fact is a value with its name.
type Fact struct {
	Name  string // empty for a further value of the fact before
	Value ui.Span
}

// Facts adds values with their names.
func (p *Sheet) Facts(all []Fact) {
	for _, f := range all {
		p.Fact(f.Name, f.Value.Text, f.Value.Role)
	}
}

// Note adds a sentence. It leaves out the last phrases without room.
func (p *Sheet) Note(role themes.Role, sentence string) {
	lines := ui.Wrap(role, sentence, p.Width-2*ui.Indent)
	if left := p.Left(); left > 0 && left < len(lines) {
		lines = p.Names.WrapInto(ui.Styled(role, sentence), p.Width-2*ui.Indent, left)
	}
	for _, l := range lines {
		p.Lines(append(ui.Line{}.Gap(ui.Indent), l...))
	}
}

// Draw adds lines that are already drawn in the width of the sheet.
func (p *Sheet) Draw(drawn string) {
	for line := range strings.SplitSeq(drawn, "\n") {
		if p.Left() > 0 {
			p.rows = append(p.rows, line)
		}
	}
}

// Table adds rows with their titles after an empty line, in at most most lines.
func (p *Sheet) Table(most int, rows []ui.Row, columns ...ui.Column) {
	if len(p.rows) > 0 {
		p.Gap()
	}
	if most = min(most, p.Left()); most < 2 || len(rows) == 0 {
		return
	}
	more := 0
	if len(rows) > most-1 {
		more = len(rows) - max(most-2, 1)
		rows = rows[:len(rows)-more]
	}
	columns = slices.Clone(columns)
	columns[0].Title = strings.ToUpper(columns[0].Title[:1]) + columns[0].Title[1:]
	t := ui.NewTable(columns...)
	t.Still = true
	t.SetRows(rows, time.Time{}, 0)
	f := p.Frame
	f.Height = len(rows) + 1
	p.Draw(t.View(f.Area()))
	if more > 0 && most > 2 {
		p.Lines(ui.Line{}.Gap(ui.Indent).Add(themes.Faint, "and "+human.More(more, "")))
	}
}

// String returns the sheet in its full height.
func (p *Sheet) String() string {
	for p.Left() > 0 {
		p.Gap()
	}
	return strings.Join(p.rows, "\n")
}

// Fill draws a pane with the lines that fill adds.
func Fill(f contract.Frame, pane ui.Pane, fill func(*Sheet)) string {
	sheet := &Sheet{Frame: f.In(f.Area().Inside())}
	fill(sheet)
	return pane.Around(f.Area(), sheet.String())
}
