package plan

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

const (
	arrow     = " " + themes.Arrow + " "
	columnGap = 2
)

type broker = reassign.BrokerProgress

// brokers returns a new list of the shown plan's brokers.
func (s *Screen) brokers() (all []broker) {
	switch {
	case s.draft == nil && hasPlan(s.data.Move):
		return slices.Clone(s.data.Move.Brokers)
	case s.draft != nil && s.draft.plan.Move != nil:
		for _, b := range s.draft.plan.Move.Brokers {
			all = append(all, broker{BrokerPlan: b})
		}
	}
	return all
}

// column has a cell for each broker. A table of package ui has only one colour in a cell.
type column struct {
	title    string
	priority int // the highest is left out first; 0 always stays
	cells    []ui.Line
}

func newColumn(title string, priority int, all []broker, cell func(broker) ui.Line) column {
	c := column{title: title, priority: priority}
	for _, b := range all {
		c.cells = append(c.cells, cell(b))
	}
	return c
}

// changeColumn aligns the arrows between earlier and later values.
func changeColumn(title string, priority int, all []broker, values func(broker) (before, after string)) column {
	var left, right int
	for _, b := range all {
		before, after := values(b)
		left = max(left, len(before))
		right = max(right, len(after))
	}
	return newColumn(title, priority, all, func(b broker) ui.Line {
		before, after := values(b)
		if before == after {
			return ui.Plain(ui.Fit(after, left+ui.Width(arrow)+right, true))
		}
		return ui.Styled(themes.Dim, ui.Fit(before, left, true)+arrow).Strong(ui.Fit(after, right, true))
	})
}

func (c column) width() int {
	width := ui.Width(c.title)
	for _, cell := range c.cells {
		width = max(width, cell.Width())
	}
	return width
}

func nameCell(b broker) ui.Line { return ui.Plain(admin.NodeName(b.ID)) }

func rackCells(names *ui.Names) func(broker) ui.Line {
	const width = 12
	return func(b broker) ui.Line { return ui.Styled(themes.Dim, names.Short(b.Rack, width)) }
}

func peakCell(b broker) ui.Line {
	text := human.Percent(b.PeakDisk)
	if b.PeakDisk < 0 {
		text = human.Unknown
	}
	return ui.Plain(ui.Fit(text, len("disk peak"), true))
}

func counts(before, after int) (string, string) {
	return human.Count(int64(before)), human.Count(int64(after))
}

// valueColumns returns the columns behind the bars.
func (s *Screen) valueColumns(all []broker) []column {
	isOver := s.draft == nil && !s.data.Move.IsActive()
	bytes := changeColumn("   now"+arrow+" after", 0, all, func(b broker) (string, string) {
		if isOver {
			return human.Bytes(b.Before.Bytes), human.Bytes(b.Bytes())
		}
		return ui.Fit(human.Bytes(b.Bytes()), len("999 MB"), true), ui.Fit(human.Bytes(b.After.Bytes), len("999 MB"), true)
	})
	if isOver {
		return []column{bytes}
	}
	if s.draft == nil {
		return append([]column{bytes}, rateColumns(s.data.Move, all)...)
	}
	afterLoss := func(b broker) (string, string) { return counts(b.Before.LeadersAfterLoss, b.After.LeadersAfterLoss) }
	return []column{
		bytes,
		newColumn("disk peak", 2, all, peakCell),
		changeColumn("replicas", 5, all, func(b broker) (string, string) { return counts(b.Before.Replicas, b.After.Replicas) }),
		changeColumn("leads+internal", 1, all, func(b broker) (string, string) { return counts(b.Before.Leaders, b.After.Leaders) }),
		changeColumn("if one fails", 4, all, afterLoss),
	}
}

// rateColumns have fixed widths, so that the bars stay in place.
func rateColumns(m *contract.Move, all []broker) []column {
	const trendWidth = 8
	isLimited := func(b broker) bool { return m.Throttle > 0 && max(b.Sends, b.Receives) >= m.Throttle/10*8 }
	direction := func(b broker) (string, themes.Role) {
		if b.Receives > b.Sends {
			return "receives", themes.Changed
		}
		return "sends", themes.Accent
	}
	rate := newColumn("receives 999 MB/s", 1, all, func(b broker) ui.Line {
		verb, _ := direction(b)
		if max(b.Sends, b.Receives) <= 0 {
			return nil
		}
		return ui.Styled(themes.Dim, ui.Fit(verb, len("receives"), false)).Text(ui.Fit(reassign.Rate(max(b.Sends, b.Receives)), 9, true))
	})
	trend := newColumn("", 2, all, func(b broker) ui.Line {
		_, role := direction(b)
		return ui.Styled(role, ui.Trend(m.Rates[b.ID], float64(m.Throttle), trendWidth))
	})
	limit := newColumn("at the throttle", 4, all, func(b broker) ui.Line {
		if !isLimited(b) {
			return nil
		}
		return ui.Styled(themes.Dim, "at the throttle")
	})
	return []column{rate, trend, limit}
}

// columns returns those that fit. The bars get the remaining width.
func (s *Screen) columns(all []broker, bars scale, width int) []column {
	const barsAt = -1 // as a priority
	columns := []column{newColumn("", 0, all, nameCell)}
	rackNames := ui.AmongRows(s.data.Names, all, func(b broker) string { return b.Rack })
	if racks := newColumn("", 3, all, rackCells(rackNames)); racks.width() > 0 {
		columns = append(columns, racks)
	}
	columns = append(append(columns, column{priority: barsAt}), s.valueColumns(all)...)
	free := width + columnGap
	for _, c := range columns {
		free -= c.width() + columnGap
	}
	for priority := 5; priority > 0 && free < width/5; priority-- {
		if i := slices.IndexFunc(columns, func(c column) bool { return c.priority == priority }); i >= 0 {
			free += columns[i].width() + columnGap
			columns = slices.Delete(columns, i, i+1)
		}
	}
	i := slices.IndexFunc(columns, func(c column) bool { return c.priority == barsAt })
	columns[i] = newColumn(bars.title, 0, all, func(b broker) ui.Line { return bars.draw(b, max(free, 0)) })
	return columns
}

func (s *Screen) drawBrokers(f contract.Frame) string {
	all := s.brokers()
	bars := newScale(all)
	bars.isDone = s.draft == nil && s.data.Move.Percent == 100
	room := max(1, f.Height-ui.Border-1)
	pane := panes.MainPane(f, s)
	pane.Focused = s.onBrokers
	pane.Footer = bars.legend()
	slices.SortStableFunc(all, func(a, b broker) int { return cmp.Compare(a.Rack, b.Rack) })
	if len(all) > room {
		change := func(b broker) int64 { return max(b.After.Bytes-b.Before.Bytes, b.Before.Bytes-b.After.Bytes) }
		slices.SortStableFunc(all, func(a, b broker) int { return cmp.Compare(change(b), change(a)) })
		hint := ui.Hint("left", "selects them")
		if s.onBrokers {
			hint = ui.Hint("down", "scrolls")
		}
		more := append(ui.Styled(themes.Faint, human.More(len(all)-room, "")+": "), hint...)
		pane.Footer = ui.FirstFitting(f.Width-2*ui.Margin, append(pane.Footer.Gap(3), more...), more)
	}
	first := max(0, min(s.firstBroker, len(all)-room))
	lines := make([]ui.Line, 1+min(room, len(all)))
	end := 0
	for _, c := range s.columns(all, bars, f.Width-ui.Margin) {
		cells := append([]ui.Line{ui.Styled(themes.Dim, c.title)}, c.cells[first:]...)
		for i := range lines {
			lines[i] = append(lines[i].Gap(end-lines[i].Width()), cells[i]...)
		}
		end += c.width() + columnGap
	}
	if s.draft == nil {
		lines[0] = progressLine(s.data.Move, f.Width-ui.Margin)
	}
	for i := len(all); i > 0 && room >= 2*len(all); i-- {
		lines = slices.Insert(lines, i, nil)
	}
	return pane.Lines(f.Area(), lines...)
}

// scale draws the bars of all brokers alike.
type scale struct {
	title  string // what the bars measure
	top    int64
	isDone bool
}

const (
	ofDisks    = "disk"
	ofBytes    = "data"
	ofReplicas = "replicas"
)

// newScale leaves out free space that would dwarf the data, and counts replicas if sizes are missing.
func newScale(all []broker) scale {
	var bytes, disk, replicas int64
	for _, b := range all {
		bytes = max(bytes, b.Before.Bytes, b.After.Bytes, b.After.Bytes+b.Leaving)
		disk = max(disk, b.Before.Bytes+b.Free)
		replicas = max(replicas, int64(b.Before.Replicas), int64(b.After.Replicas))
	}
	switch {
	case bytes == 0 || slices.ContainsFunc(all, func(b broker) bool { return b.After.Bytes < 0 }):
		return scale{title: ofReplicas, top: max(replicas, 1)}
	case disk > 3*bytes || slices.ContainsFunc(all, func(b broker) bool { return b.Free < 0 }):
		return scale{title: ofBytes, top: bytes}
	}
	return scale{title: ofDisks, top: max(disk, bytes)}
}

func (s scale) draw(b broker, width int) ui.Line {
	bytes := share{stays: b.After.Bytes - b.Arriving, arrives: b.Arriving, leaves: b.Leaving}
	switch s.title {
	case ofBytes:
		return s.bar(bytes, 0, width)
	case ofDisks:
		return s.bar(bytes, b.Before.Bytes+b.Free, width)
	}
	if s.isDone { // only bytes are counted during a move
		return s.bar(share{stays: int64(b.After.Replicas)}, 0, width)
	}
	stays := int64(min(b.Before.Replicas, b.After.Replicas))
	return s.bar(share{stays: stays, arrives: int64(b.After.Replicas) - stays, leaves: int64(b.Before.Replicas) - stays}, 0, width)
}

func (s scale) bar(of share, capacity int64, width int) (line ui.Line) {
	extend := func(to int64, role themes.Role, glyph string) {
		end := min(width, int(math.Round(float64(to)/float64(s.top)*float64(width))))
		line = line.Add(role, strings.Repeat(glyph, max(0, end-line.Width())))
	}
	extend(of.stays, themes.Dim, themes.Filled)
	extend(of.stays+of.arrives, themes.Changed, themes.Waits)
	extend(of.total(), themes.Warn, themes.Stopped)
	extend(capacity, themes.Faint, themes.Dot)
	return line.Gap(width - line.Width())
}

func (s scale) legend() ui.Line {
	line := ui.Styled(themes.Dim, themes.Filled).Dim(" stays  ").Add(themes.Changed, themes.Waits).Dim(" arrives  ")
	line = line.Add(themes.Warn, themes.Stopped).Dim(" leaves")
	if s.title == ofDisks {
		return line.Dim("  " + themes.Dot + " free")
	}
	return line
}
