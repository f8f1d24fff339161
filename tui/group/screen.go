package group

import (
	"cmp"
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// The tabs.
const (
	lagTab = iota
	membersTab
	tabs
)

// Screen shows one group.
type Screen struct {
	id     string
	data   parts.Data
	tab    int
	tables [tabs]ui.Table
	group  *admin.Group // nil if it was not found
	read   bool         // the groups have been read at least once
}

// inFlight is an additional column for share groups.
var inFlight = ui.Column{Title: "in flight", Right: true, Min: 9, Priority: 1}

// New returns the screen of a group.
func New(id string) *Screen {
	s := &Screen{id: id}
	s.tables[lagTab] = ui.NewTable(
		ui.Column{Title: "partition", Min: 12, Fill: true},
		ui.Column{Title: "committed", Right: true, Min: 9},
		ui.Column{Title: "end", Right: true, Min: 9, Priority: 2},
		ui.Column{Title: "lag", Right: true, Min: 8},
		ui.Column{Title: "trend", Min: 8, Priority: 3},
		ui.Column{Title: "consumes", Right: true, Min: 8, Priority: 1},
		ui.Column{Title: "member", Watch: true, Max: 40, Priority: 4},
	)
	s.tables[membersTab] = ui.NewTable(
		ui.Column{Title: "member", Min: 12, Fill: true},
		ui.Column{Title: "client", Max: 24, Priority: 2},
		ui.Column{Title: "host", Max: 24, Priority: 3},
		ui.Column{Title: "instance", Max: 24, Priority: 4},
		ui.Column{Title: "reads", Min: 12, Watch: true},
	)
	return s
}

// Update implements parts.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	d, ok := msg.(parts.Data)
	if !ok || d.Snapshot == nil {
		return nil
	}
	s.data = d
	s.read = s.read || !d.Snapshot.GroupsAt.IsZero()
	g, ok := d.Snapshot.Group(s.id)
	if !ok {
		s.group = nil
		return nil
	}
	s.group = g
	s.tables[lagTab].Empty, s.tables[membersTab].Empty = "This group has committed no offsets.", "This group has no members now."
	if g.Error != "" {
		s.tables[lagTab].Empty, s.tables[membersTab].Empty = "Unknown: "+g.Error, "Unknown: "+g.Error
	}
	if t := &s.tables[lagTab]; g.Type == admin.Share && t.Columns[len(t.Columns)-1].Title != inFlight.Title {
		t.Columns = append(t.Columns, inFlight)
	}
	s.tables[lagTab].SetRows(s.lagRows(g, d), d.Now, d.Page)
	s.tables[membersTab].SetRows(memberRows(g, d), d.Now, d.Page)
	return nil
}

func partition(p admin.GroupLag) string { return fmt.Sprintf("%s/%d", p.Topic, p.Partition) }

func (s *Screen) lagRows(g *admin.Group, d parts.Data) []ui.Row {
	old := d.Stale(g.At) > 0
	rows := make([]ui.Row, 0, len(g.Partitions))
	for i, p := range g.Partitions {
		member := ui.Cell{Role: themes.Dim}
		switch readers := g.Readers(p.Topic, p.Partition); len(readers) {
		case 0:
			member = ui.Cell{Text: "none", Role: themes.Faint}
		case 1:
			member.Text = readers[0].Name()
		default:
			member.Text = human.Plural(len(readers), "member")
		}
		committed := ui.Cell{Text: human.Count(p.Committed), Order: float64(p.Committed)}
		if p.Committed < 0 {
			committed = ui.Cell{Text: "none", Role: themes.Faint, Order: -1}
		}
		rows = append(rows, ui.Row{ID: partition(p), Old: old, Cells: []ui.Cell{
			{Text: partition(p), Role: themes.Strong, Order: float64(i)},
			committed,
			{Text: human.Count(p.End), Role: themes.Dim, Order: float64(p.End)},
			{Text: p.Behind(), Order: float64(p.Lag)},
			parts.Trend(p.Trend, p.Lag, p.PerSecond),
			{Text: human.Rate(p.PerSecond), Role: themes.Dim, Order: p.PerSecond},
			member,
		}})
		if g.Type == admin.Share {
			row := &rows[i]
			row.Cells = append(row.Cells, ui.Cell{Text: human.Count(p.Held()), Order: float64(p.Held())})
		}
	}
	return rows
}

func memberRows(g *admin.Group, d parts.Data) []ui.Row {
	old := d.Stale(g.At) > 0
	rows := make([]ui.Row, 0, len(g.Members))
	for _, m := range g.Members {
		rows = append(rows, ui.Row{ID: m.ID, Old: old, Cells: []ui.Cell{
			{Text: m.ID, Role: themes.Strong},
			{Text: m.ClientID},
			{Text: strings.TrimPrefix(m.Host, "/"), Role: themes.Dim},
			{Text: m.InstanceID, Role: themes.Dim},
			{Text: m.Reads()},
		}})
	}
	return rows
}

func members(g *admin.Group) string {
	if g.MemberCount() < 0 {
		return "members unknown"
	}
	return human.Plural(len(g.Members), "member")
}

// View implements parts.Screen.
func (s *Screen) View(f parts.Frame) string {
	switch {
	case s.group != nil:
		return s.tables[s.tab].View(f.Area())
	case !s.read:
		return ui.Note(f.Area(), themes.Dim, "Reading the group.")
	}
	return ui.Note(f.Area(), themes.Dim, "There is no group "+s.id+" now: it was deleted, or its last offsets expired.")
}

// Title implements parts.Screen.
func (s *Screen) Title(f parts.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Groups > ")
	left = append(left, s.tables[s.tab].Heading(s.id)...)
	g := s.group
	if g == nil {
		return left, nil
	}
	for i, name := range []string{"lag", "members"} {
		role := themes.Dim
		if i == s.tab {
			role = themes.Accent
		}
		left = left.Gap(2).Add(role, name)
	}
	role := themes.Warn
	if g.State == "Stable" {
		role = themes.Text
	}
	if age := f.Stale(g.At); age > 0 {
		right = right.Add(themes.Warn, human.Old(age)).Gap(3)
	}
	if g.Type != admin.Classic && f.Wide() {
		right = right.Dim(g.Type + " group   ")
	}
	right = right.Add(role, g.State).Gap(3)
	if epochs := g.Epochs(); epochs != "" && f.Wide() {
		right = right.Dim(epochs).Gap(3)
	}
	right = right.Text(members(g)).Gap(3)
	right = right.Dim("lag ").Text(human.Count(g.Lag)).Gap(3).Text(human.Rate(g.PerSecond))
	if f.Wide() {
		right = right.Gap(3).Dim("coordinator ").Text(admin.NodeName(g.Coordinator))
	}
	return left, right
}

// Keys implements parts.Screen.
func (s *Screen) Keys() []ui.Key {
	topic, _, _ := strings.Cut(s.tables[lagTab].Selection(), "/")
	none := ""
	if s.tab != lagTab || topic == "" {
		none = "first select a partition on the lag tab"
	}
	hint := map[int]string{lagTab: "members", membersTab: "lag"}[s.tab]
	keys := append(s.tables[s.tab].Keys(),
		ui.Key{Keys: "right left", Does: "lag or members", Hint: hint, Task: ui.Navigating, Act: func() []ui.Request {
			s.tab = (s.tab + 1) % tabs
			return nil
		}},
		ui.Key{Keys: "enter d", Does: "open the topic of the partition", Hint: "topic", Not: none, Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: "topic", Arg: topic}}
		}},
		ui.Key{Keys: "t", Does: "tail the partition", Hint: "tail", Not: none, Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: "records", Arg: s.tables[lagTab].Selection()}}
		}},
	)
	writes := s.data.Access.NoWrites
	forget := writes
	if forget == "" {
		forget = none
	}
	keys = append(keys,
		ui.Key{Keys: "e", Does: "change the committed offsets of the group", Task: ui.Changing, Hint: "reset", Not: writes, Act: func() []ui.Request { return parts.ResetGroups(s.data, []string{s.id}) }},
		ui.Key{Keys: "u", Does: "delete the committed offsets for the topic", Task: ui.Changing, Not: forget, Act: func() []ui.Request {
			return []ui.Request{parts.Preview{Title: "Delete the offsets of " + s.id, Verb: "Delete", Of: operate.DeleteOffsets{Group: s.id, Of: []operate.Place{{Topic: topic}}}}}
		}},
		ui.Key{Keys: "o", Does: "remove the member from the group", Task: ui.Changing, Hint: "remove", Not: cmp.Or(writes, s.notMember()), Act: func() []ui.Request {
			return []ui.Request{parts.Preview{Title: "Remove a member of " + s.id, Verb: "Remove", Of: operate.RemoveMembers{Group: s.id, Members: []string{s.tables[membersTab].Selection()}}}}
		}},
		ui.Key{Keys: "D", Does: "delete the group", Task: ui.Changing, Hint: "delete", Not: writes, Act: func() []ui.Request { return parts.DropGroups([]string{s.id}) }},
	)
	return append(keys, parts.CoordinatorKeys(s.data, s.id, "")...)
}

// notMember returns why no member is selected, empty if one is.
func (s *Screen) notMember() string {
	if s.tab != membersTab || s.tables[membersTab].Selection() == "" {
		return "first select a member on the members tab"
	}
	return ""
}

// Tables implements parts.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.tables[lagTab], &s.tables[membersTab]} }

// Filter implements parts.Filterable.
func (s *Screen) Filter() string { return s.tables[s.tab].Filter() }

// SetFilter implements parts.Filterable.
func (s *Screen) SetFilter(text string) { s.tables[s.tab].SetFilter(text) }

// Selection implements parts.Selector.
func (s *Screen) Selection() string { return s.tables[s.tab].Selection() }

// Interest implements parts.Interested.
func (s *Screen) Interest() admin.Interest { return admin.Interest{Group: s.id} }

// Raw implements parts.Rawer.
func (s *Screen) Raw() any {
	if s.group == nil {
		return nil
	}
	return s.group
}
