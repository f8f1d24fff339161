package overview

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// The limits of cards. A larger cluster is drawn by rack.
const (
	leastCardWidth = 20
	leastTrend     = 4 // cells
	mostCardTopics = 30
	twoRowsHeight  = 30 // of the screen
)

// cardsPerRow returns how many cards are side by side, or 0 if the cluster is too large for cards.
func (s *Screen) cardsPerRow(width, height int) int {
	n := len(s.brokers)
	switch {
	case s.ownTopics > mostCardTopics:
		return 0
	case n*leastCardWidth <= width:
		return n
	case height >= twoRowsHeight && (n+1)/2*leastCardWidth <= width:
		return (n + 1) / 2
	}
	return 0
}

// cardsSlot has the brokers. Its height depends only on the terminal and the topics, so that no fault moves a card.
func (s *Screen) cardsSlot(f contract.Frame, perRow int) ui.Slot {
	rows := slices.Collect(slices.Chunk(s.brokers, perRow))
	const numbersAndSummary = 2
	most := max(f.Height*(2+len(rows))/9/len(rows), ui.Border+1)
	height := len(rows) * min(ui.Border+numbersAndSummary+max(s.ownTopics, 1), most)
	hasSummaryLine := f.Height >= fivePlacesHeight
	if !hasSummaryLine {
		height = len(rows) * max(min(ui.Border+s.ownTopics, most-1), leastPane)
	}
	return ui.Slot{Least: height, Draw: func(a ui.Area) string {
		var all []ui.Slot
		for _, row := range rows {
			cards := slices.Repeat([]ui.Slot{{Grow: 1, Draw: drawNothing}}, perRow)
			for i, n := range row {
				cards[i].Draw = func(a ui.Area) string {
					card := s.drawCard(f.In(a), n, f.Width/perRow, hasSummaryLine || a.Height > height || s.ownTopics == 0)
					return a.Clickable(card, s.selectNode(n.Name))
				}
			}
			all = append(all, ui.Slot{Grow: 1, Draw: func(a ui.Area) string { return ui.Columns(a, cards...) }})
		}
		return ui.Rows(a, all...)
	}}
}

func drawNothing(a ui.Area) string { return ui.Lines(a.Theme, a.Width, a.Height) }

// drawCard draws a broker with its replicas. All cards arrange them for the same width. A low card has its leaders in its frame.
func (s *Screen) drawCard(f contract.Frame, n contract.Node, width int, hasSummaryLine bool) string {
	pane := ui.Titled(n.Name)
	if version := f.Version(n.Name); version != "" {
		pane.Title = pane.Title.Add(themes.Dim, " "+version)
	}
	if n.Rack != "" {
		pane.Title = pane.Title.Dim(" " + describeRack(f.Names, n.Rack, width-pane.Title.Width()-7))
	}
	pane.Focused = s.isSelected(n.Name)
	state, age := describeNode(f.Data, n)
	if state.Role == themes.Bad || state.Role == themes.Warn {
		pane.Mood = state.Role
	}
	room := f.Width - pane.Title.Width() - 8
	if pane.Note = ui.FirstFitting(room, ui.Line{state}.Add(state.Role, age), ui.Line{state}); pane.Note.Width() > room {
		pane.Footer = ui.Styled(state.Role, ui.Cut(state.Text, f.Width-5, true))
	} else if pane.Focused && n.PID == 0 && f.Access.NoFaults == "" && f.Predicted == nil {
		pane.Footer = repairHint(f.Status, n.Name)
	} else {
		pane.Footer = f.MoveNote(n.ID)
	}
	if !hasSummaryLine {
		if len(pane.Footer) == 0 {
			pane.Footer = s.leaders[n.ID].line()
		}
		return pane.Lines(f.Area(), s.replicaLines(f, n.ID, width-ui.Margin, f.Height-ui.Border)...)
	}
	lines := s.replicaLines(f, n.ID, width-ui.Margin, f.Height-ui.Border-1)
	lines = append(lines, s.summary(f, n))
	if hasRoom := f.Height-ui.Border-len(lines) >= leastReplicaTable; !hasRoom || f.Snapshot == nil || f.Predicted != nil {
		return pane.Lines(f.Area(), lines...)
	}
	return panes.Fill(f, pane, func(sheet *panes.Sheet) {
		for _, line := range lines {
			sheet.Lines(append(ui.Line{}.Gap(1), line...))
		}
		sheet.Table(sheet.Left(), replicaRows(&f.Data, n.ID), replicaColumns...)
	})
}

// describeNode returns the state of a node if that is worth a word, and the age of its fault.
func describeNode(d contract.Data, n contract.Node) (state ui.Span, age string) {
	if d.Predicted != nil && slices.Contains(d.Predicted.Nodes, n.Name) {
		return ui.Span{Role: themes.Bad, Text: "if " + d.Predicted.Became}, ""
	}
	if text := announceFault(d, n.Name); text != "" {
		return ui.Span{Role: themes.Warn, Text: text}, ""
	}
	if n.Look == themes.Text {
		return ui.Span{Role: themes.Dim, Text: n.Role}, ""
	}
	isPresent := !d.Facts.IsOfStep()
	switch status, ok := d.Node(n.Name); {
	case status.State == cluster.Waiting:
		n.State = "waits for a quorum"
	case ok && status.State != cluster.Serving && status.State != cluster.Starting && isPresent:
		age = " " + human.Age(max(d.Now.Sub(status.Since), 0)) + " ago"
	}
	if n.Look == themes.Dim {
		n.Look = themes.Warn
	}
	return ui.Span{Role: n.Look, Text: n.State}, age
}

// replicaLines returns a line for each topic with room, with a glyph for each partition.
func (s *Screen) replicaLines(f contract.Frame, broker int32, width, height int) (lines []ui.Line) {
	topics := s.cardTopics[:min(len(s.cardTopics), max(height, 0))]
	nameWidth, partitions := 0, 0
	for _, t := range topics {
		nameWidth = max(nameWidth, ui.Width(t.Name)+1)
		partitions = max(partitions, len(t.Partitions))
	}
	nameWidth = min(nameWidth, max(width-partitions, width/2))
	step := max(1, min((width-nameWidth)/max(partitions, 1), 3))
	if height > len(topics) && len(topics) > 0 {
		lines = append(lines, ui.Line{}.Gap(nameWidth).Add(themes.Faint, numbers(min(partitions, width-nameWidth), step)))
	}
	names := ui.AmongRows(f.Names, topics, func(t *admin.Topic) string { return t.Name })
	for _, t := range topics {
		line := ui.Plain(ui.Fit(names.Short(t.Name, nameWidth-1), nameWidth, false))
		shown := min(len(t.Partitions), width-nameWidth)
		for i := range shown {
			glyph := f.Replica(t, &t.Partitions[i], broker).Glyph()
			if i == shown-1 && shown < len(t.Partitions) {
				glyph = ui.Span{Role: themes.Faint, Text: "…"}
			}
			line = line.Add(glyph.Role, ui.Spaces(step-1)+glyph.Text)
		}
		if width-nameWidth-step*partitions >= shareWidth {
			line = ui.Justify(line, describeShare(&f.Data, t, broker), f.Width-ui.Margin)
		}
		lines = append(lines, line)
	}
	return lines
}

// shareWidth is the room that a card needs for [describeShare].
const shareWidth = 24

// describeShare returns in words what the glyphs of a topic show.
func describeShare(d *contract.Data, t *admin.Topic, broker int32) ui.Line {
	counts := map[contract.ReplicaState]int{}
	for i := range t.Partitions {
		counts[d.Replica(t, &t.Partitions[i], broker)]++
	}
	worstFirst := []contract.ReplicaState{
		contract.UnknownState, contract.Out, contract.DownInISR, contract.ProcessPausedInISR, contract.Paused,
		contract.PausedInISR, contract.Stuck, contract.OutOfSync, contract.CatchingUp,
	}
	for _, state := range worstFirst {
		if counts[state] > 0 {
			return ui.Styled(themes.Faint, fmt.Sprintf("%d %s", counts[state], state))
		}
	}
	leads := counts[contract.Leads] + counts[contract.LeadsSinceFailover]
	return ui.Styled(themes.Faint, human.Plural(leads, "leader")+", "+human.Plural(counts[contract.InSync], "follower"))
}

// numbers returns the numbers of partitions in columns, or their last digits.
func numbers(n, step int) string {
	var b strings.Builder
	for i := range n {
		if step < 3 {
			i %= 10
		}
		b.WriteString(ui.Fit(strconv.Itoa(i), step, true))
	}
	return b.String()
}

// summary returns how many partitions a broker leads, and the records that it receives.
func (s *Screen) summary(f contract.Frame, n contract.Node) ui.Line {
	if len(s.cardTopics) == 0 {
		return ui.Styled(themes.Faint, n.Address)
	}
	line := s.leaders[n.ID].line()
	isPresent := !f.Facts.IsOfStep()
	if rates := f.Rates[contract.RatesOf(n.ID)]; len(rates) > 0 && slices.Max(rates) > 0 && s.leaders[n.ID].now > 0 && isPresent {
		const leadsWidth, rateWidth = 17, 8
		width := f.Width - ui.Margin
		rate := n.In                             // as in Traffic, which shows the sum
		if rate < 0 || s.states.OpenID() != "" { // an average would hide the outage
			rate = rates[len(rates)-1]
		}
		var trend ui.Line
		if cells := min(width-leadsWidth-rateWidth-1, 60); cells >= leastTrend {
			trend = ui.Styled(themes.Dim, ui.Trend(rates, max(headroom*rate, s.cardTop(&f.Data, cells)), cells))
		}
		figure := wording.Rate(rate, s.hot.Brokers[n.ID])
		if s.states.OpenID() != "" && precedesFault(&f.Data) {
			figure.Text = ""
		}
		return ui.Justify(line, trend.Add(figure.Role, ui.Fit(figure.Text, rateWidth, true)), width)
	}
	return line
}

// cardTop returns the scale that the charts of all cards share.
func (s *Screen) cardTop(d *contract.Data, cells int) (top float64) {
	for _, n := range s.brokers {
		top = max(top, chartTop(d.Rates[contract.RatesOf(n.ID)], n.In, cells))
	}
	return top
}

// precedesFault reports whether the interval of the latest rates began before the shown fault.
func precedesFault(d *contract.Data) bool {
	n := len(d.RateTimes)
	return d.Facts.HasFaults() && n > 1 && d.RateTimes[n-2].Before(d.Facts.Shown().Fault.Begin())
}

// chooseCardTopics returns the topics that are not internal. Those of tools come last, and a small card leaves them out.
func chooseCardTopics(all []*admin.Topic) []*admin.Topic {
	own := slices.DeleteFunc(slices.Clone(all), func(t *admin.Topic) bool { return t.Internal })
	isAuxiliary := func(t *admin.Topic) int {
		if strings.HasPrefix(t.Name, "_") || strings.HasSuffix(t.Name, ".kdrill") {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(own, func(a, b *admin.Topic) int { return isAuxiliary(a) - isAuxiliary(b) })
	return own
}

// repairHint names the key for a stopped node. After a failed roll, a restart would fail in the same way.
func repairHint(status *cluster.Status, node string) ui.Line {
	if status != nil {
		if n, _ := status.Node(node); n.IsRollbackDue {
			return ui.Hint("U", "heal")
		}
	}
	return ui.Hint("R", "restart")
}
