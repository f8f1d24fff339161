package overview

import (
	"fmt"
	"maps"
	"slices"

	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// drawRacks draws a large cluster: a cell for each broker, and rows for the nodes in trouble and around the cursor.
func (s *Screen) drawRacks(f parts.Frame) string {
	pane := ui.Titled("Brokers")
	pane.Focused = s.focus() == nodesPane
	pane.Footer = append(ui.Styled(themes.Dim, quorumName(f.Snapshot)+": "), describeSpare(f.Data)...)
	if f.Snapshot != nil && f.Snapshot.Problem == "" {
		pane.Note = ui.Styled(themes.Dim, fmt.Sprintf("%d of %d up", f.Snapshot.Members(), len(s.brokers)))
	}
	return s.drawPane(f, pane, nodesPane, func(p *parts.Sheet) {
		if cells := s.rackLines(p.Frame); len(cells)+min(len(s.nodes.trouble), 1) < p.Left() {
			p.Lines(cells...)
		}
		s.nodes.draw(p, pane.Focused, describeMore)
	})
}

// rackLines returns the brokers by rack, several racks in a line.
func (s *Screen) rackLines(f parts.Frame) (lines []ui.Line) {
	byRack := map[string]ui.Line{}
	gap := 1
	if len(s.brokers) > f.Width/2 {
		gap = 0
	}
	for _, n := range s.brokers {
		byRack[n.Rack] = append(byRack[n.Rack], s.cell(f.Data, n)).Gap(gap)
	}
	for _, rack := range slices.Sorted(maps.Keys(byRack)) {
		label := ui.Line{}.Gap(ui.Indent)
		if rack != "" {
			label = label.Dim(ui.CutMiddle(ui.Clean(rack), 16) + " ")
		}
		for cells := range slices.Chunk(byRack[rack], max(f.Width-label.Width()-1, 1)) {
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

func (s *Screen) cell(d parts.Data, n parts.Node) ui.Span {
	cell := ui.Span{Role: themes.Good, Text: themes.Node}
	switch state, _ := describeNode(d, n); state.Role {
	case themes.Bad:
		cell = parts.Out.Glyph()
	case themes.Warn:
		cell = ui.Span{Role: themes.Warn, Text: "!"}
	}
	if s.isSelected(n.Name) {
		cell.Role = themes.Flash
	}
	return cell
}
