package overview

import (
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// The least widths of a terminal for panes side by side.
const (
	twoLists       = 76
	evidenceBeside = 110
	threeLists     = 116
)

// The numbers of lines of panes, with their titles.
const (
	leastList     = 3
	leastEvidence = 5
	usualEvidence = 9
	leastLanes    = 4
	usualLanes    = 8
	leastLatest   = 3
	usualLatest   = 6
	leastChart    = 5
	stepsLines    = 5
)

// roomyHeight is the least height at which an empty line separates the panes.
const roomyHeight = 30

// band is a row of panes across the screen.
type band struct {
	least  int // lines without which it is left out
	wanted int
	draw   func(parts.Frame) string
	height int
}

// View implements parts.Screen.
func (s *Screen) View(f parts.Frame) string {
	if f.Snapshot == nil && f.Status == nil {
		return ui.Note(f.Area(), themes.Dim, "Looking for the cluster. Its nodes appear here as soon as one of them answers.")
	}
	if f.Status == nil && f.Snapshot.Problem != "" && len(f.Snapshot.Brokers) == 0 {
		return ui.Note(f.Area(), themes.Bad, parts.Trouble(f.Snapshot))
	}
	gap := 0
	if f.Height >= roomyHeight {
		gap = 1
	}
	p := &parts.Sheet{Frame: f}
	for _, b := range s.arrange(f, gap) {
		if b.height == 0 {
			continue
		}
		if gap > 0 && p.Left() < f.Height {
			p.Gap()
		}
		area := f
		area.Height = b.height
		p.Draw(b.draw(area))
	}
	return p.String()
}

// room hands out the lines of the screen.
type room struct {
	left int
	gap  int // lines before each band
}

// grant lets a band grow to a height, as far as there is room.
func (r *room) grant(b *band, height int) {
	cost := 0
	if b.height == 0 {
		cost = r.gap
	}
	height = min(height, b.wanted, b.height+r.left-cost)
	if height <= b.height || height < min(b.least, b.wanted) {
		return
	}
	r.left -= height - b.height + cost
	b.height = height
}

// arrange returns the bands from top to bottom, with their heights. The order of the grants is the order of importance.
func (s *Screen) arrange(f parts.Frame, gap int) []*band {
	r := &room{left: f.Height + gap, gap: gap}
	findings := s.findingsBand(f)
	if s.attention.fillsScreen() {
		findings.height = f.Height
		return []*band{findings}
	}
	problems := problemsBand(f)
	lists, moreLists := s.listBands(f)
	steps := s.stepsBand(f)
	lanes := s.lanesBand()
	latest := &band{least: leastLatest, wanted: 1 + max(s.recent.Len(), 1), draw: s.drawLatest}
	chart := &band{least: leastChart, draw: drawTraffic}
	if hasTraffic(f.Data) {
		chart.wanted = f.Height / 3
	}

	r.grant(lists, leastList)
	r.grant(problems, problems.wanted)
	if f.Past != nil { // the lanes have the cursor of the time
		r.grant(lanes, leastLanes)
	}
	r.grant(findings, max(f.Height*2/3, leastEvidence+4))
	r.grant(lists, s.unwell+2)
	r.grant(findings, f.Height*5/6)
	r.grant(lists, min(lists.wanted, 4))
	r.grant(moreLists, 4)
	r.grant(steps, stepsLines)
	r.grant(lanes, leastLanes)
	r.grant(latest, leastLatest)
	r.grant(lists, 9)
	r.grant(lanes, usualLanes)
	r.grant(latest, usualLatest)
	for _, b := range []*band{lists, moreLists, lanes, chart, findings, latest} {
		r.grant(b, b.wanted)
	}
	return []*band{findings, problems, lists, moreLists, steps, chart, lanes, latest}
}

// findingsBand has the findings, with the evidence beside or below them. Its height does not depend on the cursor.
func (s *Screen) findingsBand(f parts.Frame) *band {
	rows := s.attention.wanted()
	switch {
	case s.attention.length() == 0 && f.Height < 12 && !s.attention.fillsScreen():
		return &band{} // the header has the health
	case s.attention.length() == 0:
		return &band{least: 2, wanted: 2, draw: s.drawFindings}
	case f.Width >= evidenceBeside:
		return &band{least: 2, wanted: max(rows, usualEvidence), draw: func(f parts.Frame) string {
			return drawColumns(f, column{s.drawFindings, 64}, column{s.drawEvidence, 36})
		}}
	}
	return &band{least: 2, wanted: rows + leastEvidence + 1, draw: s.drawFindingsAboveEvidence}
}

func (s *Screen) drawFindingsAboveEvidence(f parts.Frame) string {
	const leastRows = 5
	above, below := f, f
	above.Height = min(s.attention.wanted(), max(f.Height-leastEvidence, leastRows))
	below.Height = f.Height - above.Height
	if below.Height < 3 {
		return s.drawFindings(f)
	}
	return s.drawFindings(above) + "\n" + s.drawEvidence(below)
}

// listBands returns the nodes, groups and topics. On a narrow terminal they need a second band, or share their places.
func (s *Screen) listBands(f parts.Frame) (first, second *band) {
	first = &band{least: 2, wanted: s.nodes.wanted(), draw: s.drawNodes}
	second = &band{least: leastList}
	busy := max(s.groups.wanted(), s.topics.wanted())
	crowded := s.attention.length() > 0 || f.Height < 12 || f.Past != nil
	groupsOrTopics := s.drawGroups
	if s.focus() == topicsPane {
		groupsOrTopics = s.drawTopics
	}
	switch {
	case s.groups.length()+s.topics.length() == 0:
	case f.Width >= threeLists:
		first.wanted = max(first.wanted, busy)
		first.draw = func(f parts.Frame) string {
			return drawColumns(f, column{s.drawNodes, 41}, column{s.drawGroups, 35}, column{s.drawTopics, 24})
		}
	case f.Width >= twoLists && crowded:
		first.wanted = max(first.wanted, busy)
		first.draw = func(f parts.Frame) string { return drawColumns(f, column{s.drawNodes, 52}, column{groupsOrTopics, 48}) }
	case f.Width >= twoLists:
		second.wanted = busy
		second.draw = func(f parts.Frame) string { return drawColumns(f, column{s.drawGroups, 52}, column{s.drawTopics, 48}) }
	case s.focus() >= groupsPane:
		first.wanted = busy
		first.draw = groupsOrTopics
	default:
		second.wanted = s.groups.wanted()
		second.draw = s.drawGroups
	}
	return first, second
}

// column is a pane with its share of the width.
type column struct {
	draw    func(parts.Frame) string
	percent int
}

func drawColumns(f parts.Frame, columns ...column) string {
	drawn := make([]string, len(columns))
	left := f.Width
	for i, c := range columns {
		area := f
		area.Width = f.Width * c.percent / 100
		if i == len(columns)-1 {
			area.Width = left
		}
		left -= area.Width
		drawn[i] = c.draw(area)
	}
	return parts.Join(drawn...)
}

// problemsBand has the reasons why the cluster, or a part of it, cannot be read.
func problemsBand(f parts.Frame) *band {
	if f.Snapshot == nil {
		return &band{}
	}
	var lines []ui.Line
	if f.Snapshot.Problem != "" {
		for _, line := range ui.Wrap(themes.Bad, parts.Trouble(f.Snapshot), f.Width-2*ui.Indent) {
			lines = append(lines, append(ui.Line{}.Gap(ui.Indent), line...))
		}
	}
	for _, why := range f.Snapshot.WhyUnread("") {
		lines = append(lines, ui.Line{}.Gap(ui.Indent).Dim("Unknown   ").Add(themes.Warn, why))
	}
	return &band{least: 1, wanted: min(len(lines), max(f.Height/3, 4)), draw: func(f parts.Frame) string {
		return ui.Lines(f.Theme, f.Width, f.Height, lines...)
	}}
}

func (s *Screen) lanesBand() *band {
	if len(s.lately.Lanes) == 0 {
		return &band{}
	}
	return &band{least: 3, wanted: len(s.lately.Lanes) + 2, draw: func(f parts.Frame) string {
		p := newPane(f, ui.Plain("Events side by side"), trimStart(s.lately.Legend(f.Theme)), false)
		p.Lines(s.lately.Lines(f.Theme, f.Width-1, p.Left())...)
		return p.String()
	}}
}

// trimStart removes the gap at the start of a line.
func trimStart(line ui.Line) ui.Line {
	if len(line) > 0 && line[0].Text == ui.Spaces(len(line[0].Text)) {
		return line[1:]
	}
	return line
}

func (s *Screen) drawLatest(f parts.Frame) string {
	p := newPane(f, ui.Plain("Latest"), nil, false)
	p.LatestLines("Nothing has happened since the console opened.", s.recent)
	return p.String()
}
