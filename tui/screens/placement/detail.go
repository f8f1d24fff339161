package placement

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// drawWithDetail gives the room that the map leaves to the cost of each loss, and to the events of the selected row.
func (s *Screen) drawWithDetail(f contract.Frame, drawMap func(ui.Area) string) string {
	const leastBeside, leastBelow, usualCell = 46, 6, 5
	detail := ui.Slot{Draw: func(a ui.Area) string { return s.detail(f).Draw(a) }}
	width := max(s.grid(f.Width).name+len(s.brokers)*usualCell+roomyResult+ui.Margin+1, f.Width*3/5)
	height := len(s.rows) + framing + len(s.summary()) + ui.Border
	switch {
	case f.Width-width >= leastBeside && height > f.Height*2/3:
		return ui.Columns(f.Area(), ui.Slot{Least: width, Draw: drawMap}, detail)
	case f.Height-height >= leastBelow:
		return ui.Rows(f.Area(), ui.Slot{Least: height, Draw: drawMap}, detail)
	}
	return drawMap(f.Area())
}

var lossColumns = []ui.Column{
	{Title: "if down", Kind: tabular.Name, Min: 8, Max: 30},
	{Title: "elections", Kind: tabular.Figure, Priority: 2},
	{Title: "refuse writes", Kind: tabular.Figure},
	{Title: "offline", Kind: tabular.Figure},
	{Title: "unknown", Kind: tabular.Figure, Priority: 1},
}

func (s *Screen) detail(f contract.Frame) *panes.Detail {
	d := &panes.Detail{Frame: f}
	if snapshot := s.data.Snapshot; snapshot.Problem == "" && len(snapshot.WhyUnread(admin.UnreadTopics)) == 0 {
		s.addSelected(d)
		rows := s.lossRows()
		title := strings.TrimSuffix("Partitions hit by the next failure, "+failover.WithInternal(snapshot), ", ")
		d.Table(title, len(rows), rows, lossColumns...)
	}
	selected := s.Selection()
	d.Latest(func(e admin.Event) bool { return e.Subject == selected || strings.HasPrefix(e.Subject, selected+"/") })
	return d
}

// addSelected describes the selected partition, and names the losses that would stop it.
func (s *Screen) addSelected(d *panes.Detail) {
	if len(s.rows) == 0 || s.rows[s.at].partition == wholeTopic {
		return
	}
	t := s.topic(s.rows[s.at])
	p := &s.partitions(s.rows[s.at])[0]
	losses := map[predict.Fate][]string{}
	for _, r := range s.risks {
		if slices.ContainsFunc(r.Brokers, func(id int32) bool { return slices.Contains(p.Replicas, id) }) {
			loss := predict.Lose(s.data.Snapshot, r.Nodes()...)
			fate := loss.Effect(t, p).Fate
			isImplied := r.Host != "" && slices.Contains(losses[fate], admin.NodeName(r.Brokers[0])) // the brokers come first
			if !isImplied {
				losses[fate] = append(losses[fate], r.String())
			}
		}
	}
	d.Text(panes.Named(s.Selection(), human.Bytes(p.Size)), panes.NarrowPane, func(sheet *panes.Sheet) {
		sheet.Fact("leader", admin.NodeName(p.Leader), themes.Text)
		sheet.Fact("replicas", admin.IDs(p.Replicas), themes.Text)
		if needs := t.Needs(p); needs > 0 && !p.Opaque() {
			sheet.Fact("in sync", fmt.Sprintf("%d of %d", len(p.ISR), len(p.Replicas)), themes.Text)
			sheet.Fact("min ISR", strconv.Itoa(needs), themes.Text)
		}
		without := func(name string, role themes.Role, lost []string) {
			if len(lost) > 0 {
				sheet.Fact(name, "if "+strings.Join(lost, " or ")+" fails", role)
			}
		}
		without("offline", themes.Warn, losses[predict.GoesOffline])
		without("no writes", themes.Warn, losses[predict.StopsWrites])
		without("unknown", themes.Warn, losses[predict.FateUnknown])
		without("leader moves", themes.Text, losses[predict.MovesLeader])
	})
}

func (s *Screen) lossRows() (rows []ui.Row) {
	count := func(n int, role themes.Role) ui.Cell {
		if n == 0 {
			role = themes.Dim
		}
		return ui.Cell{Text: human.Count(int64(n)), Role: role}
	}
	for _, r := range s.risks {
		if r.Role() == "" && s.down(r.Brokers[0]) {
			continue
		}
		name := ui.Cell{Text: r.String()}
		if s.supposes() && name.Text == s.chosen.String() {
			name.Role = themes.Accent
		}
		if r.Host != "" && len(r.Brokers) == 1 {
			name.Text = "host of " + admin.NodeName(r.Brokers[0]) + ", " + human.Plural(len(r.Names()), "node")
		}
		var unknown ui.Cell
		if r.Unknown > 0 {
			unknown = count(r.Unknown, themes.Warn)
		}
		rows = append(rows, ui.Row{Cells: []ui.Cell{
			name, count(r.Moves, themes.Text), count(r.NoWrites, themes.Warn), count(r.Offline, themes.Warn), unknown,
		}})
	}
	return rows
}
