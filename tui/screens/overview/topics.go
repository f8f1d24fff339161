package overview

import (
	"cmp"
	"math"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

const leastTopicWidth = 10

func newTopics() list {
	return list{table: ui.NewTable(
		ui.Column{Min: leastTopicWidth, Fill: true, Whole: true},
		ui.Column{Priority: 1}, // sparkline
		ui.Column{Right: true, Min: 6},
	)}
}

func (s *Screen) fillTopics(d contract.Data) {
	var all []*admin.Topic
	if d.Snapshot != nil {
		all = d.Snapshot.Topics
	}
	old := s.data.Snapshot
	if d.Snapshot != nil && (old == nil || !admin.SameGroups(old, d.Snapshot)) {
		s.readRate = describeReadRate(d.Snapshot)
	}
	own := 0
	s.writeRate = -1
	rate := func(t *admin.Topic) float64 {
		if t.Internal {
			return ui.Never
		}
		own++
		if t.PerSecond >= 0 {
			s.writeRate = max(s.writeRate, 0) + t.PerSecond
		}
		if d.Health.Offline > 0 && t.Totals().Offline > 0 {
			return math.MaxFloat64
		}
		return t.PerSecond
	}
	var rows []ui.Row
	shown := ui.Greatest(all, mostRows, rate)
	const otherCells, longestTrend = 16, 40
	trendWidth := longestTrend
	for _, t := range shown {
		nameWidth := max(ui.Width(t.Name), leastTopicWidth)
		trendWidth = max(min(trendWidth, topicsWidth(d.Columns)-otherCells-nameWidth), leastTrend)
	}
	for _, t := range shown {
		rows = append(rows, ui.Row{ID: t.Name, Cells: []ui.Cell{
			{Text: t.Name},
			{Text: ui.Trend(d.History(t), 2*t.PerSecond, trendWidth), Role: themes.Accent},
			{Text: human.Rate(t.PerSecond)},
		}})
	}
	s.ownTopics = own
	s.defaultTopic = cmp.Or(firstOfUser(d.Snapshot, shown), firstOfUser(d.Snapshot, all))
	s.cardTopics = nil
	if own <= mostCardTopics {
		s.cardTopics = chooseCardTopics(all)
	}
	s.topics.unlisted = own - len(rows)
	s.topics.table.SetRows(rows, d.Now, d.Page)
}

// firstOfUser returns the first topic that does not belong to Kafka, a registry or a framework, or "".
func firstOfUser(s *admin.Snapshot, topics []*admin.Topic) string {
	for _, t := range topics {
		if !t.Internal && !operate.IsInfrastructure(s, t.Name) {
			return t.Name
		}
	}
	return ""
}

// topicsWidth returns the room for the topics beside the traffic.
func topicsWidth(columns int) int { return min(columns*2/5, 76) }

func (s *Screen) drawTopics(f contract.Frame) string {
	p := &panes.Sheet{Frame: f}
	if s.topics.length() == 0 {
		addSentence(p, themes.Faint, explainNoTopics(f.Snapshot))
	}
	s.topics.draw(p, s.focus() == topicsPane, describeMore)
	return p.String()
}

func explainNoTopics(s *admin.Snapshot) string {
	if s == nil || s.Problem != "" || s.Unread[admin.UnreadTopics] != "" {
		return "The topics are unknown."
	}
	return "There is no topic yet."
}
