package parts

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// Trend returns a cell that describes how a lag changes.
func Trend(t admin.Trend, lag int64, perSecond float64) ui.Cell {
	words, worse := t.Words(lag, perSecond)
	c := ui.Cell{Text: words, Role: themes.Dim, Order: t.Change}
	if worse {
		c.Role = themes.Warn
	}
	return c
}

// ProgressIn is [Data.Progress] for some partitions of a group.
func (d *Data) ProgressIn(g *admin.Group, partitions []admin.GroupLag, byCommits ui.Cell) ui.Cell {
	part := *g
	part.Partitions = partitions
	return d.Progress(&part, byCommits)
}

// ProgressInTopic is [Data.Progress] for one topic of a group. A finding there has the same word as in the list of groups.
func (d *Data) ProgressInTopic(g *admin.Group, topic string) ui.Cell {
	part, _ := g.In(topic)
	trend := Trend(part.Trend, part.Lag, part.PerSecond)
	if d.isOutdated(g) {
		return d.ProgressIn(g, part.Partitions, trend)
	}
	isOnlyTopic := len(part.Partitions) == len(g.Partitions)
	for _, f := range d.Findings().ByGroup[g.ID] {
		if isOnlyTopic || f.Record != nil && f.Record.Topic == topic {
			return WithFinding(trend, part.Trend, f)
		}
	}
	return d.ProgressIn(g, part.Partitions, trend)
}

// WithFinding replaces the words of a trend by the kind of a finding. A count of missed records stays, because it says more.
func WithFinding(cell ui.Cell, trend admin.Trend, f *admin.Finding) ui.Cell {
	if f.Kind == admin.Losing && trend.Missed > 0 {
		return cell
	}
	kind := FindingKind(f)
	kind.Order = cell.Order
	return kind
}

// StateWidth is the width of every [State], so that a rebalance moves no column.
const StateWidth = 11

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
		{Title: "read by", Min: 12, Fill: true},
		{Title: "state", Min: StateWidth, Priority: 3, Watch: true},
		{Title: "members", Right: true, Priority: 4},
		{Title: "lag", Right: true, Min: 7},
		{Title: "trend", Min: 8},
		{Title: "consumes", Right: true, Min: 8, Priority: 1},
	}
}

// Readers returns a row for each group that reads a topic.
func Readers(d Data, topic string) (rows []ui.Row) {
	for i := range d.Snapshot.Groups {
		g := &d.Snapshot.Groups[i]
		part, reads := g.In(topic)
		if !reads {
			continue
		}
		rows = append(rows, ui.Row{ID: g.ID, Old: d.StaleGroup(g) > 0, Cells: []ui.Cell{
			{Text: g.ID, Role: themes.Strong},
			{Text: State(g)},
			{Text: human.Count(part.MemberCount()), Order: float64(part.MemberCount())},
			{Text: human.Count(part.Lag), Order: float64(part.Lag)},
			d.ProgressInTopic(g, topic),
			{Text: human.Rate(part.PerSecond), Role: themes.Dim, Order: part.PerSecond},
		}})
	}
	return rows
}

// NoReaders returns why no group reads a topic.
func NoReaders(s *admin.Snapshot) string {
	if why := s.WhyUnread("groups"); len(why) > 0 {
		return "Unknown: " + strings.Join(why, "; ")
	}
	if s.GroupsAt.IsZero() {
		return "Reading the groups of every broker."
	}
	return "No group reads the topic or has committed an offset in it."
}

// ResetGroups opens a form for the new offsets of groups.
func ResetGroups(d Data, groups []string) []ui.Request {
	if n, isMember := ownMember(d, groups); isMember {
		how := ui.Keyed(". Stop it first, with {-} among the partitions of its topic")
		return ui.Key{Not: "kdrill's " + n.Name + " is a member of " + n.Group + how}.Press()
	}
	names := human.And(groups)
	if len(groups) > 1 && ui.Width(names) > 40 {
		names = human.Plural(len(groups), "group")
	}
	read := func(v []string) (operate.ResetOffsets, error) {
		o := operate.ResetOffsets{Groups: groups}
		var err error
		if o.To, err = operate.ReadTarget(v[0], d.Now); err != nil {
			return o, err
		}
		o.Only, err = places(v[1])
		return o, err
	}
	var form *ui.Form
	form = ui.NewForm(ui.Form{
		Title: "Set the offsets of " + names,
		Verb:  "preview",
		Fields: []ui.Field{
			{
				Name: "to", Value: "earliest", Proposed: true,
				Help: "earliest, latest, an offset, -100 or +100 records, 1h for the last hour, a time: 2006-01-02T15:04 (UTC), " +
					"or group NAME for its offsets",
				Check: func(v string) error { _, err := operate.ReadTarget(v, d.Now); return err },
			},
			{Name: "topics", Help: "orders payments/0,2; empty: all partitions with committed offsets", Check: checkPlaces},
		},
		Line: func(v []string) string {
			o, err := read(v)
			if err != nil {
				return ""
			}
			return d.Line(o)
		},
		Submit: func(v []string) ([]ui.Request, error) {
			o, err := read(v)
			note := o.To.ZoneNote(d.Local(d.Now).Location())
			return []ui.Request{Preview{Title: "Reset the offsets of " + names, Verb: "Reset", Of: o, Form: form, Warning: note}}, err
		},
	})
	return AskIfPermitted(operate.ResetOffsets{Groups: groups}, form)
}

// ownMember returns a consumer that the user has started in one of some groups.
func ownMember(d Data, groups []string) (_ cluster.NodeStatus, exists bool) {
	for _, n := range cmp.Or(d.Status, &cluster.Status{}).Nodes {
		if n.Role == cluster.Measuring && !n.Demo && n.PID > 0 && slices.Contains(groups, n.Group) {
			return n, true
		}
	}
	return cluster.NodeStatus{}, false
}

func checkPlaces(text string) error {
	_, err := places(text)
	return err
}

func places(text string) (all []operate.Place, err error) {
	for word := range strings.FieldsSeq(text) {
		p, err := operate.ReadPlace(word)
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

// DropGroups asks before it deletes groups.
func DropGroups(names []string) []ui.Request {
	return []ui.Request{Preview{Title: "Delete " + human.Plural(len(names), "group"), Verb: "Delete", Of: operate.DeleteGroups{Groups: names}}}
}

// MemberNames returns a short name for each member id: its label, and the end of its id if another member has the same label.
func MemberNames(g *admin.Group) map[string]string {
	counts, names := map[string]int{}, map[string]string{}
	for i := range g.Members {
		counts[g.Members[i].Label()]++
	}
	for i := range g.Members {
		m := &g.Members[i]
		if names[m.ID] = m.Label(); counts[m.Label()] > 1 {
			id := []rune(m.ID)
			names[m.ID] += " ~" + string(id[max(0, len(id)-4):])
		}
	}
	return names
}
