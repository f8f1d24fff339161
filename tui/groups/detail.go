package groups

import (
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// detail shows the selected group next to the list: its members, and the partitions with the greatest lag.
func (s *Screen) detail(p *parts.Sheet) {
	g, ok := p.Snapshot.Group(s.table.Selection())
	if !ok {
		return
	}
	p.Lines(ui.Line{}.Gap(2).Strong(ui.Cut(g.ID, p.Width-4, true)))
	p.Note(themes.Warn, g.Error)
	found, _ := p.Findings()
	for _, f := range found {
		if kind := parts.FindingKind(f); f.Kind.OfGroup() && f.Subject == g.ID {
			p.Note(kind.Role, kind.Text+": "+f.Summary)
		}
	}
	p.Fact("state", g.State, themes.Text)
	p.Fact("type", strings.TrimSpace(g.Type+" "+g.Epochs()), themes.Text)
	p.Fact("assigns by", g.Protocol, themes.Text)
	p.Fact("coordinator", admin.NodeName(g.Coordinator), themes.Text)
	var members []ui.Row
	for i := range g.Members {
		m := &g.Members[i]
		members = append(members, ui.Row{Cells: []ui.Cell{{Text: m.ClientID}, {Text: strings.TrimPrefix(m.Host, "/"), Role: themes.Dim}, {Text: m.Reads(), Role: themes.Dim}}})
	}
	p.Table(max(p.Left()/2, 3), members, ui.Column{Title: "member", Min: 12, Max: 24}, ui.Column{Title: "host", Max: 18, Priority: 1}, ui.Column{Title: "reads", Min: 12, Fill: true})
	var partitions []ui.Row
	for _, l := range ui.Greatest(ui.Pointers(g.Partitions), p.Left(), func(l *admin.GroupLag) float64 { return float64(l.Lag) }) {
		word, worse := l.Trend.Word(l.Lag, l.PerSecond)
		role := themes.Dim
		if worse {
			role = themes.Warn
		}
		partitions = append(partitions, ui.Row{Cells: []ui.Cell{
			{Text: fmt.Sprintf("%s/%d", l.Topic, l.Partition)}, {Text: l.Behind()}, {Text: word, Role: role}, {Text: human.Rate(l.PerSecond), Role: themes.Dim},
		}})
	}
	p.Table(p.Left(), partitions, ui.Column{Title: "partition", Min: 12, Fill: true, Whole: true}, ui.Column{Title: "lag", Right: true, Min: 7}, ui.Column{Title: "trend", Min: 8}, ui.Column{Title: "consumes", Right: true, Min: 8, Priority: 1})
}
