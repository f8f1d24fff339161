package group

import (
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// sinkNotes returns the verdict of the group's connector, unless a finding has it.
func (s *Screen) sinkNotes() []phrases.Note {
	sink := verdict.DescribeSink(s.data.Snapshot, s.id)
	if sink == "" || slices.ContainsFunc(s.findings, func(f *admin.Finding) bool { return f.Kind.Subject() == admin.OfConnector }) {
		return nil
	}
	return []phrases.Note{{Label: "connector", Text: ui.Clean(sink)}}
}

// notes returns the lines that explain the table of the tab.
func (s *Screen) notes(f contract.Frame) []phrases.Note {
	if s.tab == lagTab {
		return phrases.ExplainFigures(s.data.Snapshot, s.listed, f.Local)
	}
	if s.group.Protocol == "" || len(s.group.Members) == 0 {
		return nil
	}
	note := phrases.Note{Label: "assignor", Text: s.group.Protocol}
	if idle := phrases.ExplainIdleMembers(s.group); idle != "" {
		note.Text += "; " + idle
	}
	return []phrases.Note{note}
}

// detail shows the next record or the rebalances, the chart, and the events.
func (s *Screen) detail(d *panes.Detail) {
	isRestless := len(s.findings) > 0 && s.findings[0].Kind == admin.Restless
	if s.tab == membersTab && !isRestless && s.group.Type != admin.Share {
		const besideLanes = 10 // the answer, the lag and the axis
		d.Own(panes.WidePane, len(s.group.Partitions)+besideLanes, s.drawReaders)
		if d.Height >= eventsFromHeight {
			s.addRebalances(d)
		}
		return
	}

	if s.tab == membersTab {
		s.addRebalances(d)
	} else if line := s.nextLine(); line != nil {
		d.Text(ui.Titled("Next record"), panes.WidePane, func(p *panes.Sheet) {
			p.Indented(line.WrapCut(p.Width-2*ui.Indent, d.Height/10)...)
		})
	}
	s.addPast(d)
	pane := panes.Named("Total lag", "records")
	d.Plot(pane, panes.WidePane, func(p *panes.Sheet) { s.drawChart(p, min(max(p.Height-1, 1), panes.MaxChartRows)) })
	if d.Height >= eventsFromHeight {
		d.Latest(func(e admin.Event) bool { return e.Subject == s.id })
	}
}

// addPast compares writes and reads before and now. A small screen has only these two rows.
func (s *Screen) addPast(d *panes.Detail) {
	past := s.group.CurrentPast()
	if past == nil {
		return
	}
	rows := phrases.GroupRows(past, d.Local)
	if d.Height < eventsFromHeight {
		rows = rows[:min(len(rows), 2)]
	}
	if slices.ContainsFunc(rows, func(r phrases.PastRow) bool { return r.IsChange }) && s.latestDeparture() == nil {
		pane := panes.Named("Before and now", "at "+d.Local(past.At).Format(time.TimeOnly))
		d.Text(pane, panes.WidePane, func(p *panes.Sheet) { p.Indented(contract.PastLines(rows)...) })
	}
}

// eventsFromHeight leaves the room of a smaller screen to the chart.
const eventsFromHeight = 30

// addRebalances adds the latest rebalances, the newest first. Equal ones share a line.
func (s *Screen) addRebalances(d *panes.Detail) {
	all := s.group.History.Rebalances
	if len(all) == 0 {
		return
	}
	var order []string
	counts, last := map[string]int{}, map[string]time.Time{}
	for _, r := range slices.Backward(all) {
		what := r.String()
		if counts[what]++; counts[what] == 1 {
			order, last[what] = append(order, what), r.At
		}
	}
	var lines []ui.Line
	for _, what := range order {
		line := ui.Line{}.Gap(ui.Indent).Dim(s.data.Local(last[what]).Format("15:04:05")).Gap(2).Text(what)
		if n := counts[what]; n > 1 {
			line = line.Add(themes.Warn, "  "+strconv.Itoa(n)+" times")
		}
		lines = append(lines, line)
	}
	title := "Rebalances"
	if !slices.ContainsFunc(all, func(r admin.Rebalance) bool { return !r.IsRestart }) {
		title = "Restarts"
	}
	pane := ui.Titled(title + " of the last " + human.Age(max(s.data.Now.Sub(all[0].At), time.Second)))
	d.Text(pane, panes.WidePane, func(p *panes.Sheet) { p.Lines(lines...) })
}
