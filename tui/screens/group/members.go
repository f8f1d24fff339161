package group

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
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

func newMemberTable() ui.Table {
	return ui.NewTable(
		ui.Column{Title: "member", Kind: tabular.Name, Min: 12, Max: 40},
		ui.Column{Title: "state", Kind: tabular.Verdict, Min: len("stopped 59m59s ago")},
		ui.Column{Title: "reads", Kind: tabular.Text, Min: 16, Fill: true},
		ui.Column{Title: "lag", Kind: tabular.Figure, Min: 5, Priority: 1},
		ui.Column{Title: "host", Kind: tabular.Name, Max: 24},
	)
}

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

// instanceColumn is an additional column for groups with static members.
var instanceColumn = ui.Column{Title: "instance id", Kind: tabular.Name, Max: 40, Priority: 1}

func (s *Screen) showsInstances() bool {
	columns := s.tables[membersTab].Columns
	return columns[len(columns)-1].Title == instanceColumn.Title
}

func (s *Screen) memberRows() (rows []ui.Row) {
	partitions := map[string][]admin.GroupLag{}
	for _, p := range s.group.Partitions {
		partitions[p.Member] = append(partitions[p.Member], p)
	}

	for _, m := range s.listedMembers() {
		name := ui.Cell{Text: cmp.Or(s.names[m.ID], m.Label()), Role: themes.Strong}
		state := ui.Cell{Text: string(s.group.StateOfMember(&m)), Role: themes.Dim}
		reads := ui.Cell{Text: wording.Reads(&m)}
		switch d := s.departureOf(m.ID); {
		case d != nil:
			name.Role = themes.Dim
			state = ui.Cell{Text: d.Verb(), Role: departureRole(d)}
			if age := s.data.Now.Sub(d.At()); age >= time.Minute { // the answer counts the seconds
				state.Text += " " + human.Ago(age)
			}
			reads = ui.Cell{Text: "had " + wording.Assignment(d.Member.Assigned), Role: themes.Dim}
		case m.IsAway(), s.group.Rebalancing():
			state.Role = themes.Warn
		default:
			state = s.commitCell(partitions[m.ID], state)
		}

		var lag ui.Cell
		if sum, _ := admin.LagOf(partitions[m.ID]); len(partitions[m.ID]) > 0 {
			lag = ui.Cell{Text: human.Count(sum), Order: float64(sum)}
		}
		host := ui.Cell{Text: strings.TrimPrefix(m.Host, "/"), Role: themes.Dim}
		cells := []ui.Cell{name, state, reads, lag, host}
		if s.showsInstances() {
			cells = append(cells, ui.Cell{Text: cmp.Or(m.InstanceID, "-"), Role: themes.Dim})
		}
		rows = append(rows, ui.Row{ID: m.ID, Old: s.data.StaleGroup(s.group) > 0, Cells: cells})
	}
	return rows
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
