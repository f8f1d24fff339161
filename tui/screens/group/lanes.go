package group

import (
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// lane has the partitions of one topic with the same history.
type lane struct {
	partitions []admin.GroupLag
	owners     []string // the member's id in each phase, "" for none
}

// latestDeparture returns nil if no member has left lately.
func (s *Screen) latestDeparture() *takeover.Departure {
	if len(s.departures) == 0 {
		return nil
	}
	return &s.departures[len(s.departures)-1]
}

// ShowsAnswer implements contract.Answering.
func (s *Screen) ShowsAnswer() bool {
	return s.data.Facts.HasFaults() && s.data.Facts.Shown().Fault.Main().Group == s.id && s.latestDeparture() != nil
}

func answerLine(d *takeover.Departure, now time.Time) ui.Line {
	role := themes.Text
	if d.TakenAt.IsZero() && len(d.Dropped) == 0 {
		role = themes.Warn
	}
	return ui.Line{}.Strong(ui.Clean(d.Name)+" "+d.Verb()).Gap(3).Add(role, ui.Clean(d.Answer(now)))
}

// lanes returns a lane for each partition. With too few rows, equal ones share a lane, and those of the last member to leave come first.
func (s *Screen) lanes(rows int) (all []lane) {
	owners := make([]map[admin.TopicPartition]*admin.Member, len(s.history))
	for i := range s.history {
		owners[i] = s.history[i].Owners()
	}

	folds := len(s.group.Partitions) > rows
	index := map[string]int{}
	for _, p := range s.group.Partitions {
		ids := make([]string, len(owners))
		for i := range owners {
			if m := owners[i][p.At()]; m != nil {
				ids[i] = m.ID
			}
		}
		key := p.Topic + "\n" + strings.Join(ids, "\n")
		if _, exists := index[key]; !exists || !folds {
			index[key] = len(all)
			all = append(all, lane{owners: ids})
		}
		all[index[key]].partitions = append(all[index[key]].partitions, p)
	}

	if d := s.latestDeparture(); d != nil && len(all) > rows {
		rank := func(l lane) int { return min(slices.Index(l.owners, d.Member.ID), 0) }
		slices.SortStableFunc(all, func(a, b lane) int { return rank(b) - rank(a) })
	}
	return all
}

func (l lane) name(names *ui.Names, width int) string {
	ids := make([]int32, len(l.partitions))
	for i := range ids {
		ids[i] = l.partitions[i].Partition
	}
	suffix := "/" + wording.Ranges(ids)
	if len(suffix) > width/2 {
		suffix = " (" + human.Count(int64(len(ids))) + ")"
	}
	return names.Short(l.partitions[0].Topic, width-len(suffix)) + suffix
}

// shownPeriod reaches back before the last departure. It grows in steps, so that the scale seldom changes.
func (s *Screen) shownPeriod(now time.Time) time.Duration {
	const before = 5 * time.Second
	period := 30 * time.Second
	if d := s.latestDeparture(); d != nil {
		from := d.At()
		if silent := d.SilentSince(); !silent.IsZero() {
			from = silent
		}
		for period < now.Sub(from)+before && period < departuresShownFor {
			period *= 2
		}
	}
	return period
}

// drawReaders draws the answer to the last departure, the lanes, and the lag on the same time axis.
func (s *Screen) drawReaders(f contract.Frame) string {
	const lagWidth, minLagRows, maxLagRows = len("  lag 99,999"), 2, 4
	width, height := f.Width-ui.Margin, f.Height-ui.Border-1
	pane := ui.Titled("Assignment")
	var lines []ui.Line
	if d := s.latestDeparture(); d != nil {
		node, _ := f.Node(d.Fault.Subject)
		lines = slices.Concat(answerLine(d, f.Now).Wrap(width), ui.Wrap(themes.Dim, d.Reason(node.Session), width))
		if len(d.Successors) > 0 && !d.HasGap {
			pane.Note = ui.Styled(themes.Dim, "reassigned at "+f.Local(d.TakenAt).Format("15:04:05.0"))
		}
	}
	lines = append(lines, make([]ui.Line, max(min(height/5, 3)-len(lines), 0))...) // so that an answer moves no lane

	rows := max(height-len(lines)-minLagRows, 1)
	lanes := s.lanes(rows)
	hidden := 0
	for _, l := range lanes[min(rows, len(lanes)):] {
		hidden += len(l.partitions)
	}
	lanes = lanes[:min(rows, len(lanes))]
	names := ui.AmongRows(f.Names, lanes, func(l lane) string { return l.partitions[0].Topic })
	left := len("0 to 9,999  ")
	for _, l := range lanes {
		left = max(left, ui.Width(l.name(names, width/3))+2)
	}

	axis := &ui.Axis{From: f.Now.Add(-s.shownPeriod(f.Now)), To: f.Now, Cells: max(width-left-lagWidth, 1)}
	var drawn []ui.Lane
	for i, l := range lanes {
		drawn = append(drawn, s.drawLane(l, axis))
		lag, _ := admin.LagOf(l.partitions)
		lines = append(lines, append(ui.Plain(l.name(names, width/3)).To(left), drawn[i].Line()...).Dim("  lag ").Text(human.Count(lag)))
	}
	if height-len(lines) > maxLagRows {
		lines = append(lines, nil)
	}
	lines = append(lines, s.lagBars(axis, left, min(height-len(lines), maxLagRows))...)
	axis.AddAges(themes.Dim)

	pane.Footer = ui.Legend(drawn, failover.ReadsLegend...)
	if hidden > 0 {
		pane.Footer = pane.Footer.Gap(2 * min(len(pane.Footer), 1)).Dim(human.More(hidden, "partition"))
	}
	return pane.Lines(f.Area(), append(lines, append(ui.Line{}.Gap(left), axis.Line()...))...)
}

// endOf returns the time until which a phase is taken to hold.
func (s *Screen) endOf(phase int, now time.Time) time.Time {
	isLast := phase == len(s.history)-1
	switch {
	case isLast && s.data.StaleGroup(s.group) == 0 && s.group.Error == "":
		return now
	case isLast || s.history[phase+1].FollowsGap:
		return s.history[phase].To
	}
	return s.history[phase+1].From
}

// drawLane draws the members, covered by the spans without a reader. It leaves the times without readings empty.
func (s *Screen) drawLane(l lane, axis *ui.Axis) ui.Lane {
	drawn := ui.NewLane(axis.Cells, ui.Span{Text: " "})
	names := ui.NewLane(axis.Cells, ui.Span{})
	var unread failure.Spans
	for i, id := range l.owners {
		from, to := s.history[i].From, s.endOf(i, axis.To)
		if id != "" && to.After(axis.From) {
			first, end := ui.CellOf(from, axis.From, axis.To, axis.Cells), ui.CellOf(to, axis.From, axis.To, axis.Cells)
			drawn.Paint(first, end, ui.Span{Role: s.colourOf(id), Text: themes.Works})
			names.Paint(first, end, ui.Span{Role: s.colourOf(id), Text: s.names[id]})
		}
		if silent := s.silentSince(id); id == "" || !silent.IsZero() {
			unread = append(unread, failure.Span{
				State: failure.NoReader, From: failure.At(failure.Later(from, silent)), To: failure.At(to),
				IsTransient: id == "" && s.history[i].IsRebalancing,
			})
		}
	}

	failover.Paint(drawn, unread, axis.From, axis.To.Sub(axis.From)/time.Duration(axis.Cells))
	for x := range drawn {
		if drawn[x].Text != themes.Works {
			names[x] = ui.Span{}
		}
	}
	s.writeNames(drawn, names)
	return drawn
}

func (s *Screen) silentSince(id string) time.Time {
	if d := s.departureOf(id); d != nil {
		return d.SilentSince()
	}
	return time.Time{}
}

// colourOf depends only on the name, so that a member keeps its colour. Names that differ in their number get different ones.
func (s *Screen) colourOf(id string) themes.Role {
	colours := []themes.Role{themes.Accent, themes.Changed, themes.Good}
	sum := 0
	for _, r := range s.names[id] {
		sum += int(r)
	}
	return colours[sum%len(colours)]
}

// writeNames puts each name into the middle of its stroke, if it has room there.
func (s *Screen) writeNames(drawn, names ui.Lane) {
	const minCells = 14
	members := s.data.Names.Among(slices.Collect(maps.Values(s.names))...)
	for from, end := 0, 0; from < len(names); from = end {
		for end < len(names) && names[end] == names[from] {
			end++
		}
		name := ui.Clean(names[from].Text)
		if name == "" || end-from < min(minCells, ui.Width(name)+2) {
			continue
		}

		label := " " + members.Short(name, end-from-2) + " "
		first := from + (end-from-ui.Width(label))/2
		drawn.Paint(first, first+ui.Width(label), ui.Span{Role: names[from].Role})
		drawn[first].Text = label
	}
}

func (s *Screen) lagBars(axis *ui.Axis, left, rows int) (lines []ui.Line) {
	values := s.columns(s.points(), axis.From, axis.To.Sub(axis.From), axis.Cells)
	top := max(slices.Max(values), s.calmLag())
	for i, bars := range ui.Bars(values, top, axis.Cells, max(rows, 0)) {
		var label string
		switch i {
		case 0:
			label = "lag"
		case rows - 1:
			scale := human.Count(int64(top))
			label = ui.FirstFitting(left-2, ui.Plain("0 to "+scale), ui.Plain("to "+scale), ui.Plain(scale)).String()
		}
		lines = append(lines, ui.Line{}.Dim(ui.Fit(label, left-2, true)).Gap(2).Add(themes.Dim, bars))
	}
	return lines
}
