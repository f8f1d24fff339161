package nodes

import (
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// detail shows the facts about the selected node that do not fit into its row, the busiest topics that it leads, and its latest events.
func (s *Screen) detail(p *parts.Sheet) {
	n, ok := s.selected()
	if !ok {
		return
	}
	p.Lines(ui.Line{}.Gap(2).Strong(n.Name).Dim("  " + n.Address))
	p.Fact("problem", n.Problem, themes.Warn)
	if p.Snapshot != nil {
		if b, ok := p.Snapshot.Broker(n.ID); ok {
			p.Fact("rack", b.Rack, themes.Text)
		}
	}
	p.Fact("quorum", n.Quorum, themes.Text)
	if status, ok := p.Node(n.Name); ok {
		for _, line := range fault.Links(p.Status.Links, n.Name) {
			p.Fact("links", line, themes.Warn)
		}
		p.Fact("last exit", status.Exit, themes.Text)
		p.Fact("log", status.Log, themes.Dim)
	}
	if n.Session > 0 {
		p.Fact("session", fmt.Sprintf("%.1f s until the cluster gives it up", n.Session.Seconds()), themes.Text)
	}
	if age := p.Stale(n.Answered); age > 0 {
		p.Fact("last answer", strings.TrimSuffix(human.Old(age), " old")+" ago", themes.Warn)
	}
	if !n.Coordinator {
		p.Fact("on disk", human.Bytes(n.LogBytes), themes.Text)
	}
	if n.CPU > 0 {
		p.Fact("cpu", human.Age(n.CPU), themes.Text)
	}
	if n.Restarts > 0 {
		p.Fact("restarts", human.Count(int64(n.Restarts)), themes.Text)
	}
	if p.Snapshot != nil && !n.Coordinator && !p.Snapshot.Large() {
		p.Table(max(p.Left()/2, 3), led(p.Snapshot, n.ID, p.Left()), ui.Column{Title: "leads", Min: 12, Fill: true}, ui.Column{Title: "partitions", Right: true}, ui.Column{Title: "in", Right: true, Min: 6})
	}
	p.Latest("Nothing has happened to it since the console opened.", parts.RecentOf(p.Events, func(e admin.Event) bool {
		return !e.Internal() && (e.Subject == n.Name || e.Old == n.Name || e.New == n.Name)
	}))
}

// led returns the n busiest topics with partitions that a broker leads.
func led(s *admin.Snapshot, broker int32, n int) (rows []ui.Row) {
	busiest := ui.Greatest(s.Topics, n, func(t *admin.Topic) float64 {
		if leads, in := part(t, broker); leads > 0 {
			return in
		}
		return ui.Never
	})
	for _, t := range busiest {
		leads, in := part(t, broker)
		rows = append(rows, ui.Row{Cells: []ui.Cell{{Text: t.Name}, {Text: human.Count(int64(leads))}, {Text: human.Rate(in), Role: themes.Dim}}})
	}
	return rows
}

// part returns how many partitions of a topic a broker leads, and the records per second in these, -1 unknown.
func part(t *admin.Topic, broker int32) (leads int, in float64) {
	in = -1
	for i := range t.Partitions {
		if p := &t.Partitions[i]; p.Leader == broker {
			leads++
			if p.PerSecond >= 0 {
				in = max(in, 0) + p.PerSecond
			}
		}
	}
	return leads, in
}
