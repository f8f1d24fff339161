package overview

import (
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// evidenceBeside is the least width of the screen for the evidence beside the full list of findings.
const evidenceBeside = 150

// leastPane is the height of a pane with one line.
const leastPane = ui.Border + 1

// fivePlacesHeight is the least height of the screen for a place of its own for the findings.
const fivePlacesHeight = 26

// places has the heights of the parts of the screen, from top to bottom. They depend on the terminal and on the size of the cluster, and
// never on its health.
type places struct {
	brokers, axis, changes int
	attention              int // 1 for a line without a frame; 0 if the findings share a frame with the changes
}

func placesIn(f contract.Frame, brokers ui.Slot) places {
	const maxAxis, maxAttention = 18, 9
	p := places{brokers: brokers.Least}
	rest := f.Height - p.brokers
	if f.Height < fivePlacesHeight {
		const minChart = ui.Border + 5 // two answers, the faults, the states and the scale
		p.attention = min(max(rest-minChart-leastPane, 0), 1)
		p.changes = max((rest-p.attention)/3, leastPane)
		p.axis = rest - p.changes - p.attention
		if p.axis < leastPane+1 {
			return places{brokers: p.brokers, axis: rest}
		}
		return p
	}
	p.axis = min(rest*11/20, maxAxis)
	p.attention = min(max((rest-p.axis)*9/20, leastPane), maxAttention)
	p.changes = rest - p.axis - p.attention
	return p
}

// place returns a slot with a fixed height.
func place(f contract.Frame, height int, draw func(contract.Frame) string) ui.Slot {
	if height <= 0 {
		return ui.Slot{}
	}
	return ui.Slot{Least: height, Draw: f.Draws(draw)}
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// Title implements contract.Screen.
func (*Screen) Title(contract.Frame) (left, right ui.Line) {
	return ui.Styled(themes.Strong, "Overview"), nil
}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	note := func(role themes.Role, text string) string {
		return ui.Titled("Overview").Around(f.Area(), ui.Note(f.Area().Inside(), role, text))
	}
	switch {
	case f.Snapshot == nil && f.Status == nil:
		return note(themes.Dim, "Looking for the cluster. Its nodes appear here as soon as one of them answers.")
	case f.Status == nil && f.Snapshot.Problem != "" && len(f.Snapshot.Brokers) == 0:
		return note(themes.Bad, wording.Trouble(f.Snapshot))
	case f.ShownDrill() != nil:
		return s.drawDrill(f, f.Drill)
	case s.attention.fillsScreen():
		return s.drawFullList(f)
	}
	if f.Predicted != nil {
		predicted := *s
		predicted.leaders = countLeaders(&f.Data)
		s = &predicted
	}
	brokers := s.brokersSlot(f)
	p := placesIn(f, brokers)
	if p.attention > 1 && s.attention.isEmpty() && !s.attention.showMuted { // only the lowest frames depend on the findings
		p.changes += p.attention - 1
		p.attention = 1
	}
	axis := place(f, p.axis, s.drawAxisPlace)
	return ui.Rows(f.Area(), brokers, axis, s.changesSlot(f, p), place(f, p.attention, s.drawFindings))
}

// DrawsPrediction implements contract.Predicting.
func (s *Screen) DrawsPrediction() bool { return !s.attention.fillsScreen() }

// drawAxisPlace draws the failover or the traffic. Without a fault, it lends its place to a text that the user needs more.
func (s *Screen) drawAxisPlace(f contract.Frame) string {
	finding := s.finding()
	switch {
	case f.Snapshot == nil:
		return ui.Titled("Traffic").Lines(f.Area(), ui.Styled(themes.Faint, "Waiting for a broker to answer."))
	case s.showsFailover():
		return s.drawFailover(f)
	case f.Snapshot.Problem != "":
		return ui.Titled("Unknown").Lines(f.Area(), ui.Wrap(themes.Bad, wording.Trouble(f.Snapshot), f.Width-ui.Margin)...)
	case finding != nil && (s.hasChosen || finding.Urgent):
		return s.drawEvidence(f)
	case s.invitesSteps(f.Data) && s.focus() != topicsPane && f.ShownDrill() == nil:
		return s.drawSteps(f)
	}
	return s.drawTraffic(f)
}

// hasFailover reports whether the time axis has a fault or failing partitions to show.
func (s *Screen) hasFailover() bool { return !s.states.Begin().IsZero() }

// changesSlot has the changes of leaders and ISRs beside the lag. On the smallest screens, important findings replace them.
func (s *Screen) changesSlot(f contract.Frame, p places) ui.Slot {
	left := s.drawChanges
	if p.attention == 0 {
		isFailingOver := f.Facts.HasFaults() && f.Facts.Shown().Fault.IsOpen()
		if s.focus() == findingsPane || len(s.attention.trouble) > 0 || !isFailingOver && !s.attention.isEmpty() {
			left = s.drawFindings
		}
	}

	changes, lag := ui.Slot{Grow: 1, Draw: f.Draws(left)}, ui.Slot{Grow: 1, Draw: f.Draws(s.drawGroups)}
	if f.Height < fivePlacesHeight {
		changes.Grow, lag.Grow = 3, 2
	}
	usual := f.Width * changes.Grow / (changes.Grow + lag.Grow)
	besideNames := f.Width - s.longestGroup - len("|>   9,999  keeps up |")
	if least := max(f.Width*2/5, len("| 1,000 leaders moved from broker-3 |"), besideNames); least < usual {
		changes = ui.Slot{Least: least, Draw: changes.Draw}
	}
	return place(f, p.changes, func(f contract.Frame) string {
		return ui.Columns(f.Area(), changes, lag)
	})
}

// brokersSlot has the cards with the quorum below them. A larger cluster has a grid of its brokers, and a still larger one its racks.
func (s *Screen) brokersSlot(f contract.Frame) ui.Slot {
	perRow := s.cardsPerRow(f.Width, f.Height)
	if perRow == 0 {
		if grid, fits := s.arrangeGrid(f); fits {
			return place(f, ui.Border+len(grid.rows), func(in contract.Frame) string { return s.drawGrid(in, grid) })
		}
		return s.racksSlot(f)
	}
	cards := s.cardsSlot(f, perRow)
	rows := (len(s.brokers) + perRow - 1) / perRow
	topicLines := cards.Least/rows - leastPane
	if f.Height < fivePlacesHeight {
		topicLines++
	}
	strip := s.stripSlot(f, s.ownTopics-topicLines)
	return ui.Slot{Least: cards.Least + strip.Least, Draw: func(a ui.Area) string { return ui.Rows(a, cards, strip) }}
}

func (s *Screen) drawFullList(f contract.Frame) string {
	findings := f.Draws(s.drawFindings)
	evidence := f.Draws(s.drawEvidence)
	if f.Width >= evidenceBeside {
		return ui.Columns(f.Area(), ui.Slot{Grow: 3, Draw: findings}, ui.Slot{Grow: 2, Draw: evidence})
	}
	rows := s.attention.wanted()
	return ui.Rows(f.Area(), ui.Slot{Least: min(rows, 8), Wanted: rows, Draw: findings}, ui.Slot{Least: 5, Draw: evidence})
}

// drawPane draws a pane that a click gives the focus.
func (s *Screen) drawPane(f contract.Frame, frame ui.Pane, which pane, fill func(*panes.Sheet)) string {
	return f.Area().Clickable(panes.Fill(f, frame, fill), func() []ui.Request {
		s.choose(which)
		return nil
	})
}
