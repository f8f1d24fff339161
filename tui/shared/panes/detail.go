package panes

import (
	"slices"
	"time"

	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Detail collects the panes about the selected row of a [List], the most important first. They flow from left to right, and then
// down, like words. Those without room are left out. Its frame is the whole screen.
type Detail struct {
	contract.Frame
	Cut      [][2]string             // titles and whole values of the cells that are cut in the selected row
	Hides    func(title string) bool // whether the selected row lacks a column's value, or a part of it
	sections []section
}

// The widths that a pane needs to share its lines with other panes.
const (
	NarrowPane = 34
	MediumPane = 56
	WidePane   = 1 << 12 // it never shares them
)

type section struct {
	width int
	lines func(inside contract.Frame) int // that show all its content
	draw  func(contract.Frame) string

	isContent bool
}

func (d *Detail) add(width int, lines func(contract.Frame) int, draw func(contract.Frame) string) {
	d.sections = append(d.sections, section{width: width, lines: lines, draw: draw})
}

// Text adds a pane that is as high as its lines. fill is called twice: to measure, and to draw.
func (d *Detail) Text(pane ui.Pane, width int, fill func(*Sheet)) {
	measure := func(inside contract.Frame) int {
		sheet := &Sheet{Frame: inside, onlyCounts: true}
		fill(sheet)
		return len(sheet.rows)
	}
	d.add(width, measure, func(f contract.Frame) string { return Fill(f, pane, fill) })
}

// Chart adds a pane whose content adapts to any height. It asks for some lines.
func (d *Detail) Chart(pane ui.Pane, width, lines int, fill func(*Sheet)) {
	d.add(width, func(contract.Frame) int { return lines }, func(f contract.Frame) string { return Fill(f, pane, fill) })
}

// Plot is [Detail.Chart] for a chart with its axis.
func (d *Detail) Plot(pane ui.Pane, width int, fill func(*Sheet)) {
	d.Chart(pane, width, MaxChartRows+1, fill)
}

// Content is [Detail.Own] for a pane that gets the cells that its neighbours do not need.
func (d *Detail) Content(width int, draw func(contract.Frame) string) {
	d.Own(width, d.Height, draw)
	d.sections[len(d.sections)-1].isContent = true
}

// Own adds a pane that draws its own border. It asks for some lines.
func (d *Detail) Own(width, lines int, draw func(contract.Frame) string) {
	d.add(width, func(contract.Frame) int { return lines }, draw)
}

// RateChart adds a chart of records per second, unless there is no rate.
// current is the rate that the tables beside it show.
func (d *Detail) RateChart(title string, width int, rates []float64, current float64) {
	if len(rates) == 0 {
		return
	}
	d.Plot(Named(title, human.Rate(current)), width, func(p *Sheet) { p.PlotRates(rates) })
}

// Sentence adds a pane with one sentence.
func (d *Detail) Sentence(title string, role themes.Role, sentence string) {
	d.Text(ui.Titled(title), MediumPane, func(p *Sheet) { p.Note(role, sentence) })
}

// Table adds a pane with the first rows of total, unless there are none.
func (d *Detail) Table(title string, total int, rows []ui.Row, columns ...ui.Column) {
	d.TableIn(ui.Titled(title), total, rows, columns...)
}

// TableIn is [Detail.Table] in a given pane. The number of rows without room comes before its footer.
func (d *Detail) TableIn(pane ui.Pane, total int, rows []ui.Row, columns ...ui.Column) {
	if len(rows) == 0 {
		return
	}
	table := ui.NewTable(columns...)
	table.Still = true
	table.SetRows(rows, time.Time{}, 0)
	draw := func(f contract.Frame) string {
		pane, inside := pane, f.Area().Inside()
		if more := countShown(min(inside.Height-1, len(rows)), total); more != nil {
			pane.Footer = append(more.Gap(3*min(len(pane.Footer), 1)), pane.Footer...)
		}
		return pane.Around(f.Area(), table.View(inside))
	}
	const widthStep = 4 // so that the border stays while numbers grow
	d.add((table.Natural()+ui.Border+widthStep-1)/widthStep*widthStep, func(contract.Frame) int { return len(rows) + 1 }, draw)
}

// Draw fills an area with the panes.
func (d *Detail) Draw(a ui.Area) string {
	const usualFacts = 10 // lines
	var bands []ui.Slot
	least := max(a.Height/2, usualFacts)
	for rest := d.sections; len(rest) > 0; {
		n := countFitting(rest, a.Width)
		band := d.band(a, rest[:n])
		band.Least = min(band.Wanted, least)
		if n == len(rest) {
			band.Grow = 1
		}
		bands = append(bands, band)
		least = max(a.Height/4, leastPane+1)
		rest = rest[n:]
	}
	return ui.Rows(a, bands...)
}

// countFitting returns how many sections fit side by side, at least one.
func countFitting(sections []section, width int) int {
	for i, s := range sections {
		if width -= s.width; width < 0 {
			return max(i, 1)
		}
	}
	return len(sections)
}

// band puts sections side by side. They get equal widths if that suits all, so that borders stay while values change.
func (d *Detail) band(a ui.Area, sections []section) ui.Slot {
	hasContent := slices.ContainsFunc(sections, func(s section) bool { return s.isContent })
	isUneven := hasContent || slices.ContainsFunc(sections, func(s section) bool { return s.width > a.Width/len(sections) })
	slots := make([]ui.Slot, len(sections))
	for i, s := range sections {
		slots[i] = ui.Slot{Grow: 1, Draw: d.Draws(s.draw)}
		if isUneven {
			slots[i].Least = s.width
		}
		if hasContent && !s.isContent {
			slots[i].Grow = 0
		}
	}
	lines := 1
	for i, width := range ui.Share(a.Width, slots...) {
		lines = max(lines, sections[i].lines(d.In(a.Sized(width, a.Height).Inside())))
	}
	return ui.Slot{Wanted: lines + ui.Border, Draw: func(a ui.Area) string { return ui.Columns(a, slots...) }}
}

// Named returns a pane with the name of a row, and a remark.
func Named(name, remark string) ui.Pane {
	pane := ui.Titled(name)
	pane.Note = ui.Styled(themes.Dim, remark)
	return pane
}
