package wording

import (
	"cmp"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/widgets/ui"
)

// WithFinding replaces the words of a trend by the kind of a finding. A count of missed records stays, because it says more.
func WithFinding(cell ui.Cell, trend admin.Trend, f *admin.Finding) ui.Cell {
	if f.Kind == admin.Losing && trend.Missed > 0 {
		return cell
	}
	kind := FindingKind(f)
	kind.Order = cell.Order
	return kind
}

// IsCalm reports whether a group has no finding, or only that of an abandoned group. Lists then show its state, and not the finding.
func IsCalm(g *admin.Group, f *admin.Finding) bool {
	if f == nil {
		return true
	}
	return f.Alias == admin.AbandonedGroups && !f.Urgent && g.Activity() == admin.GroupInactive
}

// State returns the state of a group in a short word. Kafka's names for a rebalance have up to 19 letters.
func State(g *admin.Group) string {
	switch g.State {
	case "PreparingRebalance":
		return "Preparing"
	case "CompletingRebalance", "AwaitingSync":
		return "Completing"
	}
	return g.State
}

// ReaderColumns returns the columns of [Readers].
func ReaderColumns() []ui.Column {
	return []ui.Column{
		{Title: "read by", Kind: tabular.Name, Min: 12, Fill: true},
		{Title: "state", Min: StateWidth, Priority: 3, Watch: true},
		{Title: "members", Kind: tabular.Figure, Priority: 4},
		{Title: "lag", Kind: tabular.Figure, Min: 7},
		{Title: "trend", Kind: tabular.Verdict, Min: len("no traffic")},
		{Title: "read rate", Aliases: "rate", Kind: tabular.Figure, Priority: 1},
	}
}

// Readers returns a row for each group that reads a topic, the inactive ones last.
func Readers(d contract.Data, topic string) (rows []ui.Row) {
	var inactive []ui.Row
	for i := range d.Snapshot.Groups {
		g := &d.Snapshot.Groups[i]
		part, reads := g.In(topic)
		if !reads {
			continue
		}
		row := ui.Row{ID: g.ID, Old: d.StaleGroup(g) > 0, Cells: []ui.Cell{
			{Text: g.ID, Role: themes.Strong},
			{Text: State(g)},
			{Text: human.Count(part.MemberCount()), Order: float64(part.MemberCount())},
			{Text: human.Count(part.Lag), Order: float64(part.Lag)},
			ProgressInTopic(&d, g, topic),
			{Text: human.Rate(part.PerSecond), Role: themes.Dim, Order: part.PerSecond},
		}}
		if g.ReaderStateIn(part.Partitions) == admin.ReaderInactive {
			inactive = append(inactive, row)
		} else {
			rows = append(rows, row)
		}
	}
	return append(rows, inactive...)
}

// NoReaders returns why no group reads a topic.
func NoReaders(s *admin.Snapshot) string {
	if why := s.WhyUnread("groups"); len(why) > 0 {
		return "Unknown: " + strings.Join(why, "; ")
	}
	if s.GroupsAt.IsZero() {
		return "Reading the groups."
	}
	if s.MayHide(admin.HiddenGroups) {
		return "No visible group reads this topic. Seeing all needs " + permissions[admin.HiddenGroups] + "."
	}
	return "No group reads this topic."
}

// MemberNames returns a short name for each member id: its label, and the end of its id if another member has the same label.
func MemberNames(g *admin.Group) map[string]string {
	return takeover.History{{Members: g.Members}}.Names()
}

// Trend returns a cell that describes how a lag changes.
func Trend(o predict.Outlook) ui.Cell {
	words, isWorse := o.Words()
	return trendCell(o, words, isWorse)
}

// ShortTrend is [Trend] for a narrow column.
func ShortTrend(o predict.Outlook) ui.Cell {
	word, isWorse := o.Word()
	if word == predict.BlockedLag {
		word = "open txn"
	}
	return trendCell(o, word, isWorse)
}

func trendCell(o predict.Outlook, words string, isWorse bool) ui.Cell {
	if words == predict.SteadyLag { // beside "keeps up", it would sound as good
		words = "stays behind"
	}
	if o.NeedsTime() {
		words = "measuring"
	}
	c := ui.Cell{Text: words, Role: themes.Dim, Order: o.Change}
	if isWorse {
		c.Role = themes.Warn
	}
	return c
}

// ProgressInTopic is [contract.Data.Progress] for one topic of a group. A finding there has the same word as in the list of groups.
func ProgressInTopic(d *contract.Data, g *admin.Group, topic string) ui.Cell {
	part, _ := g.In(topic)
	trend := Trend(predict.OutlookOfGroup(&part))
	if d.IsOutdated(g) {
		return d.ProgressIn(g, part.Partitions, trend)
	}
	isOnlyTopic := len(part.Partitions) == len(g.Partitions)
	for _, f := range d.Findings().ByGroup[g.ID] {
		isAboutTopic := isOnlyTopic || (f.Record != nil && f.Record.Topic == topic)
		if isAboutTopic && !IsCalm(g, f) {
			return WithFinding(trend, part.Trend, f)
		}
	}
	return d.ProgressIn(g, part.Partitions, trend)
}

// StateWidth is the width of every [State], so that a rebalance moves no column.
const StateWidth = 11

// Lag formats a lag where its range has no room. isWhole is false if partitions without a commit may have more unread records.
func Lag(lag int64, isWhole bool) string {
	if isWhole || lag < 0 {
		return human.Count(lag)
	}
	return human.Count(lag) + "+"
}

// GroupName returns the id of a group, or a word for the empty id, which old clients use by default.
func GroupName(id string) string { return cmp.Or(id, "(no name)") }

// ColourSick gives cells the colour of a verdict that reports a problem.
func ColourSick(verdict ui.Cell, cells ...*ui.Cell) {
	if verdict.Role != themes.Warn && verdict.Role != themes.Bad {
		return
	}
	for _, cell := range cells {
		cell.Role = verdict.Role
	}
}
