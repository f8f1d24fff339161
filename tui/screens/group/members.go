package group

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/failure"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// departuresShownFor is how long a member that has left stays on the screen.
const departuresShownFor = 10 * time.Minute

// followMembers finds the members that have left. A recorded moment has no history, but only its own reading.
func (s *Screen) followMembers() {
	s.history = s.data.Assignments[s.id]
	if s.data.IsPast || len(s.history) == 0 {
		s.history = takeover.History{{From: s.group.At, To: s.group.At, Members: s.group.Members, IsRebalancing: s.group.Rebalancing()}}
	}
	s.names = s.history.Names()

	own := s.ownMembers()
	var events []admin.Event
	for i := range s.data.Events {
		if e := &s.data.Events[i]; slices.Contains(own, e.Subject) {
			events = append(events, *e)
		}
	}
	hitsOwn := func(f *failure.Fault) bool { return slices.Contains(own, f.Main().Node()) } // any client can have the id of a node
	faults := s.data.FailuresBetween(time.Time{}, time.Time{}).Where(hitsOwn)
	s.departures = slices.DeleteFunc(s.history.Departures(faults, events), func(d takeover.Departure) bool {
		return s.data.Now.Sub(d.At()) > departuresShownFor
	})
}

// ownMembers returns the nodes that kdrill has started for the group.
func (s *Screen) ownMembers() (names []string) {
	if s.data.Status == nil {
		return nil
	}
	for _, n := range s.data.Status.Nodes {
		if n.Role == cluster.Measuring && n.Group == s.id {
			names = append(names, n.Name)
		}
	}
	return names
}

// departureOf returns nil for a member that is well.
func (s *Screen) departureOf(id string) *takeover.Departure {
	if i := slices.IndexFunc(s.departures, func(d takeover.Departure) bool { return d.Member.ID == id }); i >= 0 {
		return &s.departures[i]
	}
	return nil
}

// listedMembers returns the members, and the latest ones that have left without returning.
func (s *Screen) listedMembers() []admin.Member {
	const maxLeft = 3
	all := slices.Clone(s.group.Members)
	for _, d := range slices.Backward(s.departures) {
		isListed := slices.ContainsFunc(all, func(m admin.Member) bool {
			return s.names[m.ID] == d.Name || (d.IsOwn() && m.ClientID == d.Member.ClientID)
		})
		if !isListed && len(all) < len(s.group.Members)+maxLeft {
			all = append(all, d.Member)
		}
	}
	slices.SortStableFunc(all, func(a, b admin.Member) int { return cmp.Compare(s.names[a.ID], s.names[b.ID]) })
	return all
}

func (s *Screen) fillMembers() {
	partitions := map[string][]admin.GroupLag{}
	for _, p := range s.group.Partitions {
		partitions[p.Member] = append(partitions[p.Member], p)
	}

	fields, isOld := s.memberFields(partitions), s.data.StaleGroup(s.group) > 0
	var rows []ui.Row
	for _, m := range s.listedMembers() {
		rows = append(rows, ui.Row{ID: m.ID, Old: isOld, Cells: fields.Cells(&columns.Member{Member: &m, Group: s.group})})
	}
	s.tables[membersTab].ChangeColumns(fields.Columns())
	s.tables[membersTab].SetRows(rows, s.data.Now, s.data.Page)
}

// memberFields returns the columns, given the partitions of each member.
func (s *Screen) memberFields(partitions map[string][]admin.GroupLag) tabular.Fields[columns.Member] {
	type row = columns.Member
	fields := tabular.Fields[row]{
		columns.MemberName.In(ui.Column{Min: 12, Max: 40}).Edited(s.editName),
		columns.MemberState.In(ui.Column{Min: len("stopped 59 min ago")}).Edited(func(m *row, c *ui.Cell) {
			*c = s.stateCell(m.Member, partitions[m.ID], *c)
		}),
		columns.MemberReads.In(ui.Column{Min: 16, Fill: true}).Edited(s.editReads),
		tabular.NewField(ui.Column{Title: "lag", Kind: tabular.Figure, Min: 5, Priority: 1}, func(m *row) ui.Cell {
			if len(partitions[m.ID]) == 0 {
				return ui.Cell{}
			}
			lag, _ := admin.LagOf(partitions[m.ID])
			return columns.Count(lag, themes.Text)
		}),
		columns.MemberHost.In(ui.Column{Kind: tabular.Name, Max: 24}).Edited(func(_ *row, c *ui.Cell) {
			c.Text = strings.TrimPrefix(c.Text, "/")
		}),
	}
	if s.hasInstances {
		fields = append(fields, columns.InstanceID.In(ui.Column{Kind: tabular.Name, Max: 40, Priority: 1}))
	}
	return fields
}

func (s *Screen) editName(m *columns.Member, c *ui.Cell) {
	c.Text = cmp.Or(s.names[m.ID], m.Label())
	if s.departureOf(m.ID) != nil {
		c.Role = themes.Dim
	}
}

func (s *Screen) editReads(m *columns.Member, c *ui.Cell) {
	c.Text = wording.Reads(m.Member)
	if d := s.departureOf(m.ID); d != nil {
		*c = ui.Cell{Text: "had " + wording.Assignment(d.Member.Assigned), Role: themes.Dim}
	}
}

// stateCell corrects the state that the coordinator reports. It calls a killed member assigned until its session ends.
func (s *Screen) stateCell(m *admin.Member, partitions []admin.GroupLag, reported ui.Cell) ui.Cell {
	switch d := s.departureOf(m.ID); {
	case d != nil:
		state := ui.Cell{Text: d.Verb(), Role: departureRole(d)}
		if age := s.data.Now.Sub(d.At()); age >= time.Minute { // the answer counts the seconds
			state.Text += " " + human.Ago(age)
		}
		return state
	case m.IsAway(), s.group.Rebalancing():
		reported.Role = themes.Warn
		return reported
	}
	return s.commitCell(partitions, reported)
}

// commitCell replaces the state of a member that commits in none of the partitions in which records wait.
func (s *Screen) commitCell(partitions []admin.GroupLag, state ui.Cell) ui.Cell {
	var silent *predict.Outlook
	for i := range partitions {
		switch o := predict.OutlookOfPartition(s.group, &partitions[i]); {
		case o.LacksCommit() && (silent == nil || o.Still < silent.Still):
			silent = &o
		case !o.LacksCommit() && o.Lag > 0:
			return state
		}
	}
	if silent == nil {
		return state
	}

	words, isWorse := silent.Words()
	if state = (ui.Cell{Text: words}); isWorse {
		state.Role = themes.Warn
	}
	return state
}

func departureRole(d *takeover.Departure) themes.Role {
	if d.IsOwn() {
		return themes.Bad
	}
	return themes.Dim
}

// faultKeys act on the selected member, or on the lag tab on the coordinator of the group.
func (s *Screen) faultKeys() []ui.Key {
	if s.tab != membersTab || s.group == nil {
		return verbs.CoordinatorKeys(s.data, s.id, "")
	}
	var node string
	own := s.ownMembers()
	for _, m := range s.listedMembers() {
		if m.ID == s.tables[membersTab].Selection() && slices.Contains(own, m.ClientID) {
			node = m.ClientID
		}
	}
	return verbs.FaultKeysFor(s.data, "the member", node, "", cmp.Or(s.notMember(), "kdrill did not start this member"))
}

// notMember returns why no member is selected, empty if one is.
func (s *Screen) notMember() string {
	if s.tab != membersTab || s.tables[membersTab].Selection() == "" {
		return "first select a member on the members tab"
	}
	return ""
}

// addKey starts a further member in a group of kdrill's own clients, or else a test group on its topic.
func (s *Screen) addKey() ui.Key {
	key := ask.ClientKey(s.data, ask.ClientFor{Group: s.id})
	if len(s.ownMembers()) == 0 {
		key.Hint = ""
		return key
	}

	askStart := key.Act
	key.Hint = "add a member"
	key.Act = func() []ui.Request {
		s.tab = membersTab
		return askStart()
	}
	return key
}
