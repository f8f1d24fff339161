package overview

import (
	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// most limits the topics and groups in the lists.
const most = 12

// The widths of the lists next to the nodes.
const (
	topicsWidth = 43
	groupsWidth = 37
)

// nodesWidth is the least width of the nodes next to a list.
const nodesWidth = 80

var topicColumns = []ui.Column{
	{Title: "Busiest topics", Fill: true}, {Title: "", Min: spark, Priority: 1}, {Title: "in", Right: true, Min: 6}, {Title: "lag", Right: true, Min: 5, Priority: 2},
}

var groupColumns = []ui.Column{{Title: "Groups", Min: 8, Fill: true}, {Title: "lag", Right: true, Min: 5}, {Title: "trend", Min: 8, Priority: 1}}

// spark is the width of a topic's sparkline.
const spark = 6

// busiest returns the topics with the most new records.
func (s *Screen) busiest(d parts.Data) (rows []ui.Row) {
	rate := func(t *admin.Topic) float64 {
		if t.Internal {
			return ui.Never
		}
		return t.PerSecond
	}
	for _, t := range ui.Greatest(d.Snapshot.Topics, most, rate) {
		if s.lags[t.Name] == "" {
			s.lags[t.Name] = lagIn(d.Snapshot, t.Name)
		}
		lag := ui.Cell{Text: s.lags[t.Name], Role: themes.Dim}
		rows = append(rows, ui.Row{ID: t.Name, Cells: []ui.Cell{
			{Text: t.Name}, {Text: ui.Sparkline(d.History(t), spark), Role: themes.Accent}, {Text: human.Rate(t.PerSecond)}, lag,
		}})
	}
	return rows
}

func lagIn(s *admin.Snapshot, topic string) string {
	if s.GroupsAt.IsZero() {
		return human.Unknown
	}
	if n, read := s.LagIn(topic); read {
		return human.Count(n)
	}
	return "-"
}

// furthest returns the groups with the greatest lag.
func furthest(d parts.Data) (rows []ui.Row) {
	for _, g := range ui.Greatest(ui.Pointers(d.Snapshot.Groups), most, func(g *admin.Group) float64 { return float64(g.Lag) }) {
		word, worse := g.Trend.Word(g.Lag, g.PerSecond)
		role := themes.Dim
		if worse {
			role = themes.Warn
		}
		rows = append(rows, ui.Row{ID: g.ID, Old: d.StaleGroup(g) > 0, Cells: []ui.Cell{{Text: g.ID}, {Text: human.Count(g.Lag)}, {Text: word, Role: role}}})
	}
	return rows
}

// beside draws the nodes, with the lists next to them if there is room.
func (s *Screen) beside(f parts.Frame) string {
	table := s.nodes
	table.Blurred = s.attention.focused()
	if f.Snapshot == nil || len(s.topics) == 0 || f.Width < nodesWidth+topicsWidth {
		return table.View(f.Area())
	}
	nodes, topics, groups := f, f, f
	groups.Width = 0
	if f.Width >= nodesWidth+topicsWidth+groupsWidth {
		groups.Width = groupsWidth
	}
	nodes.Width = min(s.nodes.Natural(), max(nodesWidth, f.Width-topicsWidth-groups.Width))
	topics.Width = f.Width - nodes.Width - groups.Width
	if more := (topics.Width - topicsWidth) / 2; groups.Width > 0 {
		groups.Width, topics.Width = groups.Width+more, topics.Width-more
	}
	lists := []string{table.View(nodes.Area()), list(topics, s.topics, topicColumns, "")}
	if groups.Width > 0 {
		lists = append(lists, list(groups, s.groups, groupColumns, noGroups(f.Snapshot)))
	}
	return parts.Join(lists...)
}

// The least numbers of lines that the lanes and the latest events keep.
const (
	leastLanes  = 6
	leastEvents = 4
)

// leastRows is the number of topics and groups that keep their lines on a small terminal, except during a fault.
const leastRows = 3

// listsNeed returns the least number of lines for the lists below the nodes, with their title and gap.
func (s *Screen) listsNeed(f parts.Frame) int {
	if len(s.topics) == 0 || f.Width < topicsWidth+groupsWidth || f.Width >= nodesWidth+topicsWidth || f.Past != nil || f.Health.Impaired() {
		return 0
	}
	return min(max(len(s.topics), len(s.groups)), leastRows) + 2
}

// below draws the lists below the nodes if there is no room next to them. Beyond their least size, the first lanes and events are more important.
func (s *Screen) below(p *parts.Pane) {
	f := p.Frame
	happened := min(len(s.lately.Lanes), leastLanes) + min(len(s.data.Events), leastEvents) + 5 // with titles and gaps
	f.Height = min(max(len(s.topics), len(s.groups)), fewest, p.Left()-happened-2) + 1
	f.Height = max(f.Height, min(s.listsNeed(f), p.Left())-1)
	if len(s.topics) == 0 || f.Width < topicsWidth+groupsWidth || f.Width >= nodesWidth+topicsWidth || f.Height < 2 {
		return
	}
	topics, groups := f, f
	groups.Width = f.Width * groupsWidth / (topicsWidth + groupsWidth)
	topics.Width -= groups.Width
	p.Gap()
	p.Draw(parts.Join(list(topics, s.topics, topicColumns, ""), list(groups, s.groups, groupColumns, noGroups(f.Snapshot))))
}

// noGroups returns why there are no groups.
func noGroups(s *admin.Snapshot) string {
	switch {
	case len(s.WhyUnread("groups")) > 0:
		return "The groups are unknown."
	case s.GroupsAt.IsZero():
		return "Reading the groups."
	}
	return "No group reads a topic."
}

func list(f parts.Frame, rows []ui.Row, columns []ui.Column, none string) string {
	p := parts.Pane{Frame: f}
	if len(rows) == 0 {
		p.Head(ui.Line{}.Dim(columns[0].Title))
		p.Note(themes.Faint, none)
	}
	p.Table(f.Height, rows[:min(len(rows), f.Height-1)], columns...)
	return p.String()
}
