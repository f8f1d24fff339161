package overview

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// mostRows limits the groups and the topics. Their own screens have all.
const mostRows = 12

// rowLimit gives a high terminal more rows.
func rowLimit(d contract.Data) int { return max(mostRows, d.Page/3) }

func newGroups() list {
	return list{table: ui.NewTable(
		ui.Column{Kind: tabular.Name, Min: 6, Whole: true},
		ui.Column{Priority: 2},                       // trend
		ui.Column{Kind: tabular.Figure, Min: 4},      // lag
		ui.Column{Kind: tabular.Figure, Priority: 3}, // lag in time
		ui.Column{Kind: tabular.Verdict, Fill: true},
	)}
}

func (s *Screen) fillGroups(d contract.Data) {
	var all []admin.Group
	if d.Snapshot != nil {
		all = d.Snapshot.Groups
	}
	s.longestGroup = 0
	for i := range all {
		s.longestGroup = max(s.longestGroup, len(all[i].ID))
	}
	found := d.Findings().ByGroup
	s.groups.trouble = map[string]themes.Role{}
	active := s.countGroups(&d, all)
	s.groupRanks = s.groupRanks.Next(&d)
	rank := func(g *admin.Group) float64 { return s.groupRanks.WithLag(g.ID) }
	shown := ui.Greatest(active, rowLimit(d), rank)

	trendWidth := min(d.Columns/5, 40)
	for _, g := range shown {
		const otherCells = 29
		trendWidth = max(min(trendWidth, d.Columns*2/5-otherCells-ui.Width(g.ID)), leastTrend)
	}
	top := float64(panes.UsualLag) // the charts share their scale
	for _, g := range shown {
		top = max(top, 5*g.PerSecond, slices.Max(panes.LagsUntil(d.Lags[g.ID], d.ShownTime(), lagCell, trendWidth)))
	}
	var rows []ui.Row
	for _, g := range shown {
		f := contract.Worst(found[g.ID])
		rows = append(rows, groupRow(d, g, f, top, trendWidth))
		if f != nil {
			s.groups.trouble[g.ID] = severityOf(f).Role
		}
	}
	s.groups.unlisted = len(all) - len(rows)
	s.groups.table.SetRows(rows, d.Now, d.Page)
}

// groupCounts divides all groups, with or without a row.
type groupCounts struct{ inTrouble, overdue, behind, paused, keepUp, others, unknown, inactive int }

// countGroups counts the groups, and returns those that are not inactive.
func (s *Screen) countGroups(d *contract.Data, all []admin.Group) (active []*admin.Group) {
	s.readers = groupCounts{}
	found := d.Findings().ByGroup
	for _, g := range ui.Pointers(all) {
		f := contract.Worst(found[g.ID])
		activity := g.Activity()
		switch {
		case activity == admin.GroupInactive && wording.IsCalm(g, f):
			s.readers.inactive++
			continue
		case f != nil:
			s.readers.inTrouble++
		case verdict.RestingSinkOf(d.Snapshot, g.ID) != nil:
			s.readers.paused++
		case activity == admin.GroupInTrouble: // its finding is muted, or follows in a moment
			s.readers.overdue++
		case activity == admin.GroupUnknown || d.IsOutdated(g):
			s.readers.unknown++
		case predict.OutlookOfGroup(g).KeepsUp() && d.Progress(g, ui.Cell{Role: themes.Dim}).Role == themes.Dim:
			s.readers.keepUp++
		case wording.ShortTrend(predict.OutlookOfGroup(g)).Role == themes.Warn: // as its row warns
			s.readers.behind++
		default:
			s.readers.others++
		}
		active = append(active, g)
	}
	return active
}

// describe returns the counts for a line. The least important ones give way.
func (c groupCounts) describe(width int) ui.Line {
	inTrouble, keepUp := "with problems", "keep up"
	if c.inTrouble == 1 {
		inTrouble = "with a problem"
	}
	if c.keepUp == 1 {
		keepUp = "keeps up"
	}
	parts := []struct {
		count int
		role  themes.Role
		state string
	}{
		{c.inTrouble, themes.Warn, inTrouble},
		{c.overdue, themes.Faint, "overdue"},
		{c.behind, themes.Faint, "behind"},
		{c.paused, themes.Faint, "paused"},
		{c.keepUp, themes.Faint, keepUp},
		{c.others, themes.Faint, "running"},
		{c.inactive, themes.Faint, "inactive"},
		{c.unknown, themes.Faint, "unknown"},
	}

	var line ui.Line
	for _, part := range parts {
		longer := slices.Clone(line)
		if line != nil {
			longer = longer.Add(themes.Faint, ", ")
		}
		longer = longer.Add(part.role, human.Count(int64(part.count))+" "+part.state)
		if part.count > 0 && longer.Width() <= width {
			line = longer
		}
	}
	return line
}

func groupRow(d contract.Data, g *admin.Group, f *admin.Finding, top float64, trendWidth int) ui.Row {
	state := wording.ShortTrend(predict.OutlookOfGroup(g))
	switch {
	case f != nil:
		state = wording.FindingKind(f)
	case g.Error != "":
		state = ui.Cell{Text: "unknown", Role: themes.Warn}
	case state.Text == human.Unknown: // no title explains it here
		state.Text = ""
	}
	behind := ""
	if delay := g.Delay(); delay >= admin.TrendOver {
		behind = human.SteadyAge(delay) + " behind"
	}
	at := d.ShownTime()
	lag, isWhole := g.Lag, g.MaybeUnread == 0
	if d.Facts.IsOfStep() {
		lag = int64(panes.LagsUntil(d.Lags[g.ID], at, lagCell, 1)[0])
		isWhole = true
		state = ui.Cell{}
	}
	if f == nil {
		state = d.Progress(g, state)
		isWhole = isWhole && state.Text != contract.LagUnknown
	}
	lags := panes.LagsUntil(d.Lags[g.ID], at, lagCell, trendWidth)
	trend := ui.Cell{Text: ui.Trend(lags, top, trendWidth), Role: themes.Dim}
	if state.Role == themes.Warn || state.Role == themes.Bad {
		trend.Role = themes.Warn
	}
	cells := []ui.Cell{
		{Text: wording.GroupName(g.ID)}, trend, {Text: wording.Lag(lag, isWhole), Role: themes.Strong}, {Text: behind}, state,
	}
	wording.ColourSick(state, &cells[0], &cells[2], &cells[3])
	return ui.Row{ID: g.ID, Old: d.StaleGroup(g) > 0, Cells: cells}
}

// lagCell is the time of one cell in a chart of the lag.
const lagCell = 2 * time.Second

func (s *Screen) drawGroups(f contract.Frame) string {
	pane := ui.Titled("Lag")
	if f.Snapshot.MayHide(admin.HiddenGroups) {
		pane = ui.Titled("Lag of visible groups")
	}
	pane.Focused = s.focus() == groupsPane
	if s.groups.needsFooter(f.Area().Inside().Height) {
		pane.Footer = s.readers.describe(f.Width - 6)
	}
	return s.drawPane(f, pane, groupsPane, func(p *panes.Sheet) {
		if s.groups.length() == 0 {
			p.Note(themes.Faint, explainNoGroups(f.Snapshot, s.readers.inactive))
		}
		s.groups.draw(p, pane.Focused, func(int, int) ui.Line { return s.readers.describe(p.Width - ui.Indent) })
	})
}

func explainNoGroups(s *admin.Snapshot, inactive int) string {
	switch {
	case s != nil && (s.Problem != "" || len(s.WhyUnread("groups")) > 0):
		return "The groups are unknown."
	case s == nil || s.GroupsAt.IsZero():
		return "Reading the groups."
	case inactive > 0:
		return human.Plural(inactive, wording.Visible(s, admin.HiddenGroups)+"inactive group") + "."
	}
	return cmp.Or(wording.NoneVisible(s, admin.HiddenGroups), "No consumer groups.")
}
