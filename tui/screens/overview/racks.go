package overview

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// racksSlot has the brokers of a large cluster.
func (s *Screen) racksSlot(f contract.Frame) ui.Slot {
	cells := len(s.rackLines(f.In(f.Area().Inside()), max(f.Height/5, 3)))
	rows := min(max(f.Height/10-1, 1), len(s.brokers))
	if fitsAll := ui.Border+cells+len(s.brokers) <= f.Height*3/10; fitsAll {
		rows = len(s.brokers)
	}
	height := min(ui.Border+cells+rows, max(f.Height/2, leastPane))
	return place(f, height, func(in contract.Frame) string { return s.drawRacks(in, cells) })
}

// drawRacks draws a cell for each broker in some lines, and rows for the nodes in trouble and around the cursor.
func (s *Screen) drawRacks(f contract.Frame, lines int) string {
	pane := s.brokersPane(f)
	return s.drawPane(f, pane, nodesPane, func(p *panes.Sheet) {
		if cells := s.rackLines(p.Frame, lines); len(cells) < p.Left() {
			p.Lines(cells...)
		}
		s.nodes.draw(p, pane.Focused, nil) // the cells show the others
	})
}

func (s *Screen) brokersPane(f contract.Frame) ui.Pane {
	pane := ui.Titled("Brokers")
	pane.Focused = s.focus() == nodesPane
	pane.Footer = append(ui.Styled(themes.Dim, quorumName(f.Snapshot)+": "), describeSpare(f.Data)...)
	if f.Snapshot != nil && f.Snapshot.Problem == "" {
		pane.Note = ui.Styled(themes.Dim, fmt.Sprintf("%d of %d up", f.Snapshot.Members(), len(s.brokers)))
	}
	if internal := describeInternal(f.Snapshot); internal != "" {
		pane.Note = ui.FirstFitting(f.Width-20, slices.Concat(ui.Styled(themes.Faint, internal+"   "), pane.Note), pane.Note)
	}
	return pane
}

// rack has the brokers of one rack, or those without a rack.
type rack struct {
	label   string
	brokers []contract.Node
}

func (s *Screen) racks() (all []rack) {
	byRack := map[string][]contract.Node{}
	for _, n := range s.brokers {
		byRack[n.Rack] = append(byRack[n.Rack], n)
	}
	racks := slices.Sorted(maps.Keys(byRack))
	names := s.data.Names.Among(racks...)
	for _, name := range racks {
		label := ""
		if name != "" {
			label = describeRack(names, name, 16) + "  "
		}
		all = append(all, rack{label, byRack[name]})
	}
	return all
}

// describeRack returns the name of a rack, with that word before a short one.
func describeRack(names *ui.Names, name string, width int) string {
	if len(name) <= 2 {
		return "rack " + ui.Clean(name)
	}
	return names.Short(name, width)
}

// cellSize is the room for a broker.
type cellSize int

const (
	withID cellSize = iota
	withGap
	onlyGlyph
)

// rackLines returns a line for each rack with its leaders. If they do not fit, it returns only the cells, several racks in a line.
func (s *Screen) rackLines(f contract.Frame, most int) []ui.Line {
	racks := s.racks()
	for size := withID; size <= onlyGlyph && len(racks) <= most; size++ {
		if lines := s.loadLines(f, racks, size); lines != nil {
			return lines
		}
	}
	if lines := s.packedLines(f, racks, withGap); len(lines) <= most {
		return lines
	}
	return s.packedLines(f, racks, onlyGlyph)
}

// loadLines returns nil if the cells of a rack leave no room for its leaders.
func (s *Screen) loadLines(f contract.Frame, racks []rack, size cellSize) (lines []ui.Line) {
	const leastBar, maxBar, countWidth = 5, 40, len("1,000 leaders (-1,000)  ")
	labelWidth, cellsEnd, most := 0, 0, 0
	for _, r := range racks {
		labelWidth = max(labelWidth, ui.Width(r.label))
		most = max(most, s.leaders.of(r.brokers).now)
	}
	for _, r := range racks {
		line := append(ui.Line{}.Gap(ui.Indent).Dim(ui.Fit(r.label, labelWidth, false)), s.cells(&f.Data, r.brokers, size)...)
		cellsEnd = max(cellsEnd, line.Width()+1)
		lines = append(lines, line)
	}
	barWidth := min(f.Width-cellsEnd-countWidth-1, maxBar)
	if barWidth < leastBar {
		return nil
	}
	for i, r := range racks {
		if load := s.leaders.of(r.brokers); len(racks) > 1 {
			lines[i] = slices.Concat(lines[i].Gap(cellsEnd-lines[i].Width()), load.bar(most, barWidth).Gap(2), load.line())
		}
	}
	return lines
}

func (s *Screen) packedLines(f contract.Frame, racks []rack, size cellSize) (lines []ui.Line) {
	for _, r := range racks {
		label := ui.Line{}.Gap(ui.Indent).Dim(r.label)
		for cells := range slices.Chunk(s.cells(&f.Data, r.brokers, size), max(f.Width-label.Width()-1, 1)) {
			part := slices.Concat(label, cells)
			if last := len(lines) - 1; last >= 0 && lines[last].Width()+part.Width() < f.Width {
				lines[last] = append(lines[last], part...)
			} else {
				lines = append(lines, part)
			}
		}
	}
	return lines
}

func (s *Screen) cells(d *contract.Data, brokers []contract.Node, size cellSize) (line ui.Line) {
	digits := len(strconv.Itoa(int(s.brokers[len(s.brokers)-1].ID)))
	for _, n := range brokers {
		line = append(line, s.cell(*d, n))
		switch size {
		case withID:
			line = line.Text(fmt.Sprintf(" %-*d ", digits, n.ID))
		case withGap:
			line = line.Gap(1)
		}
	}
	return line
}

// healthOf returns the sign of a broker.
func healthOf(d contract.Data, n contract.Node) ui.Span {
	switch state, _ := describeNode(d, n); state.Role {
	case themes.Bad:
		return contract.Out.Glyph()
	case themes.Warn:
		return ui.Span{Role: themes.Warn, Text: "!"}
	}
	return ui.Span{Role: themes.Good, Text: themes.Node}
}

func (s *Screen) cell(d contract.Data, n contract.Node) ui.Span {
	cell := healthOf(d, n)
	if cell.Role == themes.Good && s.hot.Brokers[n.ID] {
		cell = ui.Span{Role: themes.Warn, Text: "!"}
	}
	if s.isSelected(n.Name) {
		cell.Role = themes.Flash
	}
	return cell
}
