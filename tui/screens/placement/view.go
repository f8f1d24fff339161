package placement

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Nodes > ").Strong("Placement")
	if !s.query.IsEmpty() {
		left = left.Add(themes.Accent, "(/"+s.filter+")")
	}
	if s.supposes() && !s.isLostAlready() {
		left = left.Gap(3).Dim("preview: ").Add(themes.Accent, "without "+s.chosen.String())
	}
	if f.Snapshot != nil {
		if age := f.Stale(f.Snapshot.TopicsAt); age > 0 {
			right = ui.Styled(themes.Warn, human.Old(age))
		}
	}
	return left, right
}

// grid is the horizontal layout of the map.
type grid struct {
	name, cell, result int      // widths
	digits             int      // of the longest id, if ids are written downwards because cells are narrow; otherwise 0
	brokers            []column // those that fit
	first              int      // the index of the first one
}

// The widths of the map's parts, in cells.
const (
	leastName, mostName = 14, 40
	leastResult         = 11
	usualResult         = 24 // long names leave this much
	usualCell           = 4  // for a count
	usualName           = 24
	roomyResult         = 34
	roomyCell           = 8
)

// framing is the greatest number of lines above and below the rows.
const framing = 9

// grid fits the brokers into a width. If there are too many, it keeps the chosen ones in view.
func (s *Screen) grid(width int) grid {
	g, least := grid{name: leastName}, 2
	for _, t := range s.data.Snapshot.Topics {
		if !t.Internal || s.internal || s.cost.Internal > 0 {
			g.name = max(g.name, len(t.Name)+4)
		}
	}
	for _, c := range s.brokers {
		least = max(least, len(strconv.Itoa(int(c.id)))+1)
	}
	n := max(len(s.brokers), 1)
	width -= ui.Indent + 1
	if leastName+n*least+roomyResult > width && least > 2 {
		g.digits, least = least-1, 2
	}
	spare := max(width/5, min(width/3, width-n*least-leastResult), width-n*max(least, usualCell)-usualResult)
	g.name = max(leastName, min(g.name, mostName, spare))
	room := width - g.name
	g.cell = max(least, min(roomyCell, max((room-roomyResult)/n, min((room-leastResult)/n, 5))))
	if g.name > usualName { // long names take their room from the cells, and not from the result
		g.cell = max(least, min(g.cell, (room-usualResult)/n))
	}
	fit := max(1, (room-leastResult)/g.cell)
	if s.supposes() && fit < len(s.brokers) {
		g.first = max(0, min(s.columnOf(s.chosen.Brokers[0])-max(fit-len(s.chosen.Brokers), 0)/2, len(s.brokers)-fit))
	}
	g.brokers = s.brokers[g.first:min(g.first+fit, len(s.brokers))]
	g.result = room - len(g.brokers)*g.cell - 1
	if g.cell > g.digits {
		g.digits = 0
	}
	return g
}

// line returns a label, a cell for each broker, and a remark.
func (g grid) line(label ui.Line, cell func(column) (themes.Role, string), remark ui.Line) ui.Line {
	line := label.Gap(ui.Indent + g.name + 1 - label.Width())
	for _, c := range g.brokers {
		role, text := cell(c)
		line = line.Add(role, ui.Fit(text, g.cell, false))
	}
	for len(remark) > 1 && remark.Width() > g.result { // the explanation has no room
		remark = remark[:len(remark)-1]
	}
	return append(line.Gap(1), remark...)
}

func label(text string) ui.Line { return ui.Line{}.Gap(ui.Indent).Dim(text) }

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch snapshot := s.data.Snapshot; {
	case snapshot == nil:
		return panes.Notice(f, s, themes.Dim, "Asking the brokers for their partitions.")
	case snapshot.Problem != "" && len(snapshot.Topics) == 0:
		return panes.Notice(f, s, themes.Bad, wording.Trouble(snapshot))
	}
	pane := panes.MainPane(f, s)
	return s.drawWithDetail(f, f.Draws(func(f contract.Frame) string {
		sheet := &panes.Sheet{Frame: f.In(f.Area().Inside())}
		pane.Footer = s.addMap(sheet).Legend()
		if s.byTopic {
			pane.Footer = ui.Line{}.Dim("leaders of each topic   " + themes.InSync + " only followers")
		}
		return pane.Around(f.Area(), sheet.String())
	}))
}

// addMap returns the glyphs that it has drawn.
func (s *Screen) addMap(p *panes.Sheet) wording.Signs {
	signs := wording.Signs{}
	f := p.Frame
	g := s.grid(f.Width)
	for _, sentence := range s.summary() {
		p.Indented(sentence.Wrap(f.Width - ui.Indent)...)
	}
	if f.Height > 2*framing {
		p.Gap()
	}
	p.Lines(s.headings(g)...)
	totals := s.totals(g)
	totals = totals[:max(0, min(len(totals), p.Left()-3))]
	room := max(min(p.Left()-len(totals), len(s.rows)), 1)
	top := max(0, min(s.at-room/2, len(s.rows)-room))
	loss := s.loss()
	f.Names = ui.AmongRows(f.Names, s.rows[top:min(top+room, len(s.rows))], s.name)
	for i := top; i < min(top+room, len(s.rows)); i++ {
		theme, sign := f.Theme, "  "
		if i == s.at {
			theme, sign = theme.Selected(), "> "
		}
		line := s.row(&f, g, &loss, s.rows[i], sign)
		for _, span := range line {
			signs[strings.TrimSpace(span.Text)] = true
		}
		p.Draw(line.Render(theme, f.Width))
	}
	if len(s.rows) == 0 {
		p.Lines(label("There are no partitions to show."))
	}
	if p.Left() > len(totals) {
		p.Gap()
	}
	p.Lines(totals...)
	return signs
}

func (s *Screen) lost(broker int32) bool { return slices.Contains(s.chosen.Brokers, broker) }

func (s *Screen) down(broker int32) bool {
	b, ok := s.data.Snapshot.Broker(broker)
	return !ok || !b.Registered
}

// headings returns the racks, if there are any, and the brokers.
func (s *Screen) headings(g grid) (lines []ui.Line) {
	if slices.ContainsFunc(s.brokers, func(c column) bool { return c.rack != "" }) {
		line := label("rack").To(ui.Indent + g.name + 1)
		racks := ui.AmongRows(s.data.Names, g.brokers, func(c column) string { return c.rack })
		for i := 0; i < len(g.brokers); {
			rack, first := g.brokers[i].rack, i
			for i < len(g.brokers) && g.brokers[i].rack == rack {
				i++
			}
			role, width := themes.Strong, (i-first)*g.cell
			if rack != "" && rack == s.chosen.Rack {
				if role = themes.Accent; ui.Width(rack)+2 < width {
					rack = "[" + rack + "]"
				}
			}
			line = line.Add(role, ui.Fit(racks.Short(rack, width-1), width, false))
		}
		lines = append(lines, line)
	}
	remark := ""
	if len(g.brokers) < len(s.brokers) {
		remark = strconv.Itoa(len(g.brokers)) + " of " + strconv.Itoa(len(s.brokers))
	}
	for digit := range g.digits - 1 {
		lines = append(lines, s.ids(g, nil, digit, ""))
	}
	return append(lines, s.ids(g, label("broker"), g.digits-1, remark))
}

// ids returns the ids of the brokers, or one digit of each if they are written downwards.
func (s *Screen) ids(g grid, name ui.Line, digit int, remark string) ui.Line {
	return g.line(name, func(c column) (themes.Role, string) {
		id := strconv.Itoa(int(c.id))
		if g.digits > 0 {
			id = ui.Fit(id, g.digits, true)[digit : digit+1]
		}
		switch {
		case s.down(c.id) && len(id)+len("(down)") < g.cell:
			return themes.Bad, id + "(down)"
		case s.down(c.id):
			return themes.Bad, id
		case s.lost(c.id) && len(id)+2 < g.cell:
			return themes.Accent, "[" + id + "]"
		case s.lost(c.id):
			return themes.Accent, id
		}
		return themes.Strong, id
	}, ui.Styled(themes.Dim, remark))
}

func (s *Screen) row(f *contract.Frame, g grid, loss *predict.Loss, r row, sign string) ui.Line {
	now := f.Now
	t, partitions := s.topic(r), s.partitions(r)
	role := themes.Text
	if t.Internal {
		role = themes.Dim
	}
	short := f.Names.Short(s.name(r), g.name)
	if strings.HasPrefix(sign, ">") {
		f.Selected.Note(s.name(r), short)
	}
	name := ui.Styled(themes.Accent, sign).Add(role, short)
	if r.partition == wholeTopic {
		return g.line(name, func(c column) (themes.Role, string) { return s.topicCell(partitions, c.id, g.cell) }, s.topicResult(loss, t))
	}
	p := &partitions[0]
	e := loss.Effect(t, p)
	m, moved := s.moved[s.place(r)]
	result := s.resultNow(t, p, now, g.result)
	if s.supposes() && !s.isLostAlready() && !failsAlready(s.data.Snapshot.States(), t, p, e) {
		result = resultOf(e, p, g.result)
	}
	return g.line(name, func(c column) (themes.Role, string) {
		state := s.data.Replica(t, p, c.id)
		if s.supposes() && state == contract.LeadsSinceFailover {
			state = contract.Leads
		}
		if s.supposes() && c.id == e.Leader && c.id != p.Leader {
			state = contract.LeadsSinceFailover
		}
		glyph := state.Glyph()
		switch {
		case s.lost(c.id) && state != contract.NoReplica:
			return themes.Warn, themes.Out
		case c.id == p.Leader && moved && now.Sub(m.at) < 2*time.Second:
			glyph.Role = themes.Flash
		}
		return glyph.Role, glyph.Text
	}, result)
}

// topicCell returns the number of partitions of a topic that a broker leads.
func (s *Screen) topicCell(partitions []admin.Partition, broker int32, width int) (themes.Role, string) {
	leads, holds := 0, false
	for i := range partitions {
		if partitions[i].Leader == broker {
			leads++
		}
		holds = holds || slices.Contains(partitions[i].Replicas, broker)
	}
	role, text := themes.Accent, strconv.Itoa(leads)
	switch {
	case !holds:
		return themes.Border, themes.Dot
	case leads == 0:
		role, text = themes.Dim, themes.InSync
	case len(text) >= width:
		text = themes.Leader
	}
	if s.lost(broker) {
		role = themes.Warn
	}
	return role, text
}

func (s *Screen) topicResult(loss *predict.Loss, t *admin.Topic) ui.Line {
	var counts [concerns]int
	states := s.data.Snapshot.States()
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if e := loss.Effect(t, p); s.supposes() && !s.isLostAlready() && !failsAlready(states, t, p, e) {
			counts[concernOfFate[e.Fate]]++
		} else {
			counts[s.concernNow(states, t, p)]++
		}
	}
	var texts []string
	role := themes.Dim
	for c, words := range [noConcern]string{"offline", "without writes", "unknown", "with a new leader", "with fewer replicas", "not led as preferred"} {
		if counts[c] == 0 {
			continue
		}
		texts = append(texts, strconv.Itoa(counts[c])+" "+words)
		if concern(c) <= unknown {
			role = themes.Warn
		}
	}
	if role == themes.Warn && !s.supposes() {
		role = themes.Bad
	}
	return ui.Styled(role, strings.Join(texts, ", "))
}

// belowMinISR leaves out the size of the ISR in a narrow place, because the row shows its replicas.
func belowMinISR(role themes.Role, isr, needed, width int) ui.Line {
	minISR := "min ISR " + strconv.Itoa(needed)
	line := ui.Styled(role, "NO WRITES").Dim("  " + strconv.Itoa(isr) + " in sync, " + minISR + " (for acks=all)")
	if line.Width() <= width {
		return line
	}
	return ui.Styled(role, "NO WRITES").Dim("  " + minISR + " (acks=all)")
}

// resultOf describes what the chosen loss does to a partition.
func resultOf(e predict.Effect, p *admin.Partition, width int) ui.Line {
	switch e.Fate {
	case predict.GoesOffline:
		why := "  no other replica is in sync"
		switch {
		case e.ISR > 0:
			why = "  no quorum elects a leader"
		case len(p.Replicas) == 1:
			why = "  the only replica"
		case len(p.ISR) == len(p.Replicas):
			why = "  no replica elsewhere"
		}
		return ui.Styled(themes.Warn, "OFFLINE  ").Dim(why)
	case predict.StopsWrites:
		if e.ISR >= e.MinISR && len(p.ISR) > 1 {
			return ui.Styled(themes.Warn, "NO WRITES").Dim("  for acks=all").Dim(": no quorum shrinks the ISR")
		}
		return belowMinISR(themes.Warn, e.ISR, e.MinISR, width)
	case predict.FateUnknown:
		if e.MinISR > 0 {
			return ui.Styled(themes.Warn, "UNKNOWN  ").Dim("  a failover is not certain")
		}
		return ui.Styled(themes.Warn, "UNKNOWN  ").Dim("  ISR or min ISR not reported")
	case predict.MovesLeader:
		return ui.Line{}.Text("writable ").Dim("  new leader " + admin.NodeName(e.Leader))
	case predict.LosesFollower:
		return ui.Line{}.Dim("writable   " + strconv.Itoa(e.ISR) + " in sync")
	}
	return ui.Styled(themes.Faint, "unaffected")
}

// resultNow describes the present state of a partition.
func (s *Screen) resultNow(t *admin.Topic, p *admin.Partition, now time.Time, width int) ui.Line {
	states := s.data.Snapshot.States()
	switch s.concernNow(states, t, p) {
	case offline:
		return ui.Styled(themes.Bad, "OFFLINE")
	case noWrites:
		if c := states.Of(t, p).Condition; c != admin.TooFewInSync {
			return ui.Styled(themes.Bad, "NO WRITES").Dim("  " + c.Words(1))
		}
		return belowMinISR(themes.Bad, len(p.ISR), t.Needs(p), width)
	case newLeader:
		m := s.moved[admin.TopicPartition{Topic: t.Name, Partition: p.ID}]
		what := "moved from " + admin.NodeName(m.from)
		if m.from < 0 || m.from == p.Leader {
			what = "has a leader again"
		}
		return ui.Line{}.Text(what).Dim(", " + human.Age(now.Sub(m.at)) + " ago")
	case fewerReplicas:
		return ui.Styled(themes.Warn, strconv.Itoa(len(p.ISR))+" of "+strconv.Itoa(len(p.Replicas))+" in sync")
	case notPreferred:
		return ui.Line{}.Dim("prefers " + admin.NodeName(p.Replicas[0]))
	}
	return nil
}
