package overview

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// grid has a place for each broker, with its leaders and its rate. It depends on the terminal and the brokers, and never on their health.
type grid struct {
	rows       []rack // a rack may have several, and then only the first has its label
	labelWidth int
	nameWidth  int
	cellWidth  int
}

// The widths of the parts of a broker's cell.
const (
	signsWidth   = len("> x ")
	leadersWidth = len(" 113 leaders")
	changeWidth  = len(" (+17)")
	roleWidth    = len(" controller")
	rateWidth    = len(" 999/s")
)

// arrangeGrid gives each rack its own rows if there is room, and otherwise fills the rows.
func (s *Screen) arrangeGrid(f contract.Frame) (g grid, fits bool) {
	racks := s.racks()
	for _, n := range s.brokers {
		g.nameWidth = max(g.nameWidth, len(n.Name))
	}
	for _, r := range racks {
		g.labelWidth = max(g.labelWidth, ui.Width(strings.TrimSpace(r.label)))
	}

	const maxCell = 56
	maxRows := max(f.Height/5-1, 3)
	minCell := signsWidth + g.nameWidth + leadersWidth + rateWidth + 1
	for _, groups := range [][]rack{racks, {{brokers: s.brokers}}} {
		width := f.Width - ui.Margin - g.labelWidth
		widest := slices.MaxFunc(append(groups, rack{}), func(a, b rack) int { return len(a.brokers) - len(b.brokers) })
		for _, cell := range []int{minCell + changeWidth, minCell} {
			perRow := min(width/cell, len(widest.brokers))
			g.rows = rowsOf(groups, perRow)
			if 0 < len(g.rows) && len(g.rows) <= maxRows {
				g.cellWidth = min(width/perRow, maxCell)
				return g, true
			}
		}
		g.labelWidth = 0
	}
	return g, false
}

func rowsOf(racks []rack, perRow int) (rows []rack) {
	for i := 0; perRow > 0 && i < len(racks); i++ {
		label := strings.TrimSpace(racks[i].label)
		for brokers := range slices.Chunk(racks[i].brokers, perRow) {
			rows = append(rows, rack{label, brokers})
			label = ""
		}
	}
	return rows
}

func (s *Screen) drawGrid(f contract.Frame, g grid) string {
	mostLeads := 0
	for _, n := range s.brokers {
		mostLeads = max(mostLeads, s.leaders[n.ID].now)
	}

	var lines []string
	for _, row := range g.rows {
		var line strings.Builder
		line.WriteString(ui.Line{}.Gap(1).Dim(row.label).Render(f.Theme, g.labelWidth+1))
		for _, n := range row.brokers {
			cell := s.brokerCell(&f.Data, n, g, mostLeads).Render(f.Theme, g.cellWidth)
			line.WriteString(f.Area().Clickable(cell, s.selectNode(n.Name)))
		}
		line.WriteString(ui.Line{}.Render(f.Theme, f.Width-ui.Border-g.labelWidth-1-len(row.brokers)*g.cellWidth))
		lines = append(lines, line.String())
	}

	pane := s.brokersPane(f)
	if other := s.describeOtherNode(&f.Data); other != nil {
		pane.Footer = ui.FirstFitting(f.Width-ui.Margin-1, slices.Concat(other.Gap(3), pane.Footer), other)
	}
	return pane.Around(f.Area(), strings.Join(lines, "\n"))
}

// brokerCell has the state of a broker in the place of its bar, or else of its rate.
func (s *Screen) brokerCell(d *contract.Data, n contract.Node, g grid, mostLeads int) ui.Line {
	const minBar, maxBar = 4, 14
	cursor, name := ui.Plain("  "), themes.Text
	if s.isSelected(n.Name) {
		cursor, name = ui.Styled(themes.Accent, " >"), themes.Flash
	}
	line := append(cursor, healthOf(*d, n)).Gap(1).Add(name, n.Name).Gap(g.nameWidth - len(n.Name) + 1)
	room := g.cellWidth - line.Width()

	load := s.leaders[n.ID]
	counts := append(ui.Line{}.Gap(len(human.Count(int64(mostLeads)))-len(human.Count(int64(load.now)))), load.line()...)
	state, _ := describeNode(*d, n)
	if state.Role == themes.Bad || state.Role == themes.Warn {
		return append(line, ui.FirstFitting(room, slices.Concat(ui.Line{state}.Gap(2), load.line()), ui.Line{state})...)
	}

	writes := wording.Rate(n.In, s.hot.Brokers[n.ID])
	rate := ui.Styled(writes.Role, ui.Fit(writes.Text, max(rateWidth, len(writes.Text)+1), true))
	spare := room - leadersWidth - changeWidth - rateWidth
	if state.Text != "" && spare >= roleWidth {
		rate = rate.Gap(1).Add(themes.Accent, state.Text)
	}
	if d.Snapshot == nil || d.Snapshot.Mode != admin.ModeKRaft { // any broker may become the controller
		spare -= roleWidth
	}
	if bar := min(spare, maxBar); bar >= minBar {
		line = append(line, load.bar(mostLeads, bar-1).Gap(1)...)
		room -= bar
	}
	load.hidesChange = true
	aligned := slices.Concat(counts, ui.Line{}.Gap(leadersWidth+changeWidth-1-counts.Width()))
	fitting := ui.FirstFitting(room, slices.Concat(aligned, rate), slices.Concat(counts, rate), slices.Concat(load.line(), rate), rate)
	return append(line, fitting...)
}

// describeOtherNode returns the selected node of the quorum or client, or else one in trouble. Only brokers have a place in the grid.
func (s *Screen) describeOtherNode(d *contract.Data) (line ui.Line) {
	for _, n := range slices.Concat(s.voters, s.clients) {
		state, _ := describeNode(*d, n)
		switch {
		case s.isSelected(n.Name):
			return ui.Styled(themes.Accent, "> ").Add(themes.Flash, n.Name).Add(state.Role, strings.TrimRight(" "+state.Text, " "))
		case line == nil && state.Role != themes.Dim:
			line = ui.Plain(n.Name).Add(state.Role, " "+state.Text)
		}
	}
	return line
}
