package overview

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

const leastTopicWidth = 10

func newTopics() list {
	return list{table: ui.NewTable(
		ui.Column{Kind: tabular.Name, Min: leastTopicWidth, Fill: true},
		ui.Column{Priority: 1}, // sparkline
		ui.Column{Kind: tabular.Figure, Min: 6},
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
	s.traffic = topicCounts{}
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
			s.traffic.offline++
			return math.MaxFloat64
		}
		s.traffic.add(t.PerSecond)
		return t.PerSecond
	}
	shown := ui.Greatest(all, rowLimit(d), rate)
	s.defaultTopic = cmp.Or(firstOfUser(d.Snapshot, shown), firstOfUser(d.Snapshot, all))
	if own > mostRows { // so many are a count, unless they are written
		shown = shown[:min(len(shown), s.traffic.offline+s.traffic.written)]
	}
	const rateColumn = 2
	earlier := ui.PlacesOf(slices.Values(s.topics.table.Rows()), rateColumn)
	working := shown[min(s.traffic.offline, len(shown)):]
	ui.Steady(working, earlier, true, func(t *admin.Topic) (string, float64) { return t.Name, t.PerSecond })
	const otherCells, longestTrend = 16, 40
	trendWidth := longestTrend
	s.hasLongTopics = slices.ContainsFunc(all, func(t *admin.Topic) bool { return len(t.Name) > longName })
	for _, t := range shown {
		nameWidth := max(ui.Width(t.Name), leastTopicWidth)
		trendWidth = max(min(trendWidth, s.topicsWidth(d.Columns)-otherCells-nameWidth), leastTrend)
	}
	rows := s.topicRows(&d, shown, trendWidth)
	s.ownTopics = own
	s.cardTopics = nil
	if own <= mostCardTopics {
		s.cardTopics = chooseCardTopics(all)
	}
	s.topics.unlisted = own - len(rows)
	s.topics.table.SetRows(rows, d.Now, d.Page)
}

// topicRows draws all charts on one scale.
func (s *Screen) topicRows(d *contract.Data, topics []*admin.Topic, trendWidth int) (rows []ui.Row) {
	var top float64
	for _, t := range topics {
		top = max(top, chartTop(d.History(t), t.PerSecond, trendWidth))
	}
	for _, t := range topics {
		rows = append(rows, ui.Row{ID: t.Name, Cells: []ui.Cell{
			{Text: t.Name},
			{Text: ui.Trend(d.History(t), top, trendWidth), Role: themes.Dim},
			wording.Rate(t.PerSecond, s.hot.Topics[t.Name]),
		}})
	}
	return rows
}

// headroom gives a steady rate the third of a cell's seven heights. At half of them, it would flicker between two.
const headroom = 7.0 / 3

// chartTop returns the scale that the latest rates need in a chart of some cells.
func chartTop(rates []float64, present float64, cells int) float64 {
	top := headroom * present
	for _, rate := range rates[max(len(rates)-cells, 0):] {
		top = max(top, rate)
	}
	return top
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

// longName is the length from which names take room from their neighbouring pane.
const longName = 30

// topicsWidth returns the room for the topics beside the traffic.
func (s *Screen) topicsWidth(columns int) int {
	if s.hasLongTopics {
		return min(max(columns*11/20, 46), columns*3/5, 100)
	}
	return min(columns*2/5, 76)
}

// topicCounts divides the topics that are not internal by their traffic.
type topicCounts struct{ offline, written, idle, unknown int }

func (c *topicCounts) add(perSecond float64) {
	switch {
	case perSecond > 0:
		c.written++
	case perSecond == 0:
		c.idle++
	default:
		c.unknown++
	}
}

// describeHidden counts the topics that have no line. The others are the offline ones, and then the busiest.
func (s *Screen) describeHidden(count, _ int) ui.Line {
	c := s.traffic
	if s.ownTopics <= mostRows {
		return ui.Styled(themes.Faint, "and "+human.More(count, ""))
	}

	var parts []string
	if more := count - c.idle - c.unknown; more > 0 && c.offline > 0 {
		parts = append(parts, human.More(more, ""))
	} else if more > 0 {
		parts = append(parts, human.More(more, "")+" written")
	}
	if c.idle > 0 {
		parts = append(parts, human.Count(int64(c.idle))+" idle")
	}
	if c.unknown > 0 {
		parts = append(parts, human.Count(int64(c.unknown))+" not measured")
	}
	return ui.Styled(themes.Faint, strings.Join(parts, ", "))
}

func (s *Screen) drawTopics(f contract.Frame) string {
	p := &panes.Sheet{Frame: f}
	switch {
	case s.ownTopics == 0:
		p.Note(themes.Faint, explainNoTopics(f.Snapshot))
	case s.topics.length() == 0:
		p.Indented(s.describeHidden(s.ownTopics, 0))
	}
	s.topics.draw(p, s.focus() == topicsPane, s.describeHidden)
	return p.String()
}

func explainNoTopics(s *admin.Snapshot) string {
	if s == nil || s.Problem != "" || s.Unread[admin.UnreadTopics] != "" {
		return "The topics are unknown."
	}
	return cmp.Or(wording.NoneVisible(s, admin.HiddenTopics), "There is no topic yet.")
}
