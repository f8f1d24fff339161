// Package coordinators is the first screen of the ZooKeeper tab: the ZooKeeper nodes, each as its own answers describe it. For a KRaft
// cluster, it shows the controllers of the quorum.
//
// There is one row for each node, and the details of the selected one next to the table or below it. A node that does not answer keeps its
// last values, dimmed and with their age.
//
// Like all screens, it runs on the root model's goroutine.
package coordinators

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/interests"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/majority"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen lists the coordinators.
type Screen struct {
	data    contract.Data
	table   ui.Table
	fields  tabular.Fields[columns.QuorumNode]
	kraft   bool
	members []admin.Coordinator
	losses  panes.LossCache
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Marker
	contract.Chooser
	contract.Rawer
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	s := &Screen{}
	s.createTable(false)
	return s
}

// createTable creates the table for ZooKeeper or for KRaft.
func (s *Screen) createTable(kraft bool) {
	s.kraft = kraft
	s.fields = s.zooKeeperFields()
	if kraft {
		s.fields = s.controllerFields()
	}
	s.table = ui.NewTable(s.fields.Columns()...)
	s.table.Marks = true
	s.table.Empty = "No ZooKeeper node is known yet."
}

// Interest implements contract.Interested. It needs the answers to mntr, and in a local cluster the sessions.
func (s *Screen) Interest() interests.Interest {
	return interests.Interest{Coordinators: true, Sessions: s.data.IsLocal() && s.data.IsTall()}
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool { return s.table.Unmark() }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if c, ok := s.selected(); ok {
		return c
	}
	return nil
}

func (s *Screen) selected() (admin.Coordinator, bool) {
	if s.data.Snapshot == nil {
		return admin.Coordinator{}, false
	}
	for _, c := range slices.Concat(s.members, s.data.Snapshot.Observers) {
		if s.name(c) == s.table.Selection() {
			return c, true
		}
	}
	return admin.Coordinator{}, false
}

// name returns the name of a node in the list of nodes.
func (s *Screen) name(c admin.Coordinator) string {
	if s.kraft {
		return contract.KRaftName(s.data, c)
	}
	return wording.CoordinatorName(s.data, c.Address)
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	d, ok := msg.(contract.Data)
	if !ok || d.Snapshot == nil {
		return nil
	}
	if kraft := d.Snapshot.Mode == admin.ModeKRaft; kraft != s.kraft {
		s.createTable(kraft)
	}
	s.data, s.members = d, d.Snapshot.Coordinators
	rows := make([]ui.Row, 0, len(s.members)+len(d.Snapshot.Observers))
	for _, c := range slices.Concat(s.members, d.Snapshot.Observers) {
		rows = append(rows, s.row(c))
	}
	if !s.kraft { // the column for notes has a width only while there is a note
		notes := &s.table.Columns[len(s.table.Columns)-1]
		notes.Min = 0
		if slices.ContainsFunc(s.members, func(c admin.Coordinator) bool { return s.note(c) != "" }) {
			notes.Min = 10
		}
	}
	s.table.SetRows(rows, d.Now, d.Page)
	return nil
}

func (s *Screen) row(c admin.Coordinator) ui.Row {
	node := columns.QuorumNode{Coordinator: &c, Name: s.name(c), Voters: len(s.members)}
	hasValues := s.kraft || !c.Answered.IsZero()
	isOld := hasValues && (c.Error != "" || s.data.Stale(c.Answered) > 0)
	return ui.Row{ID: node.Name, Old: isOld, Cells: s.fields.Cells(&node)}
}

// note describes the problem of a node and the age of its values.
func (s *Screen) note(c admin.Coordinator) string {
	var parts []string
	isDated := s.kraft && c.Error != "" // the leader reports the time of its last fetch
	if age := s.data.Stale(c.Answered); age > 0 && !isDated {
		parts = append(parts, "seen "+human.Ago(age))
	}
	if c.Error != "" {
		parts = append(parts, c.Error)
	}
	return strings.Join(parts, ", ")
}

// Chosen implements contract.Chooser.
func (s *Screen) Chosen() []string { return s.table.Chosen() }

// Keys implements contract.Screen. The keys act on the marked nodes, or on the selected one.
func (s *Screen) Keys() []ui.Key {
	node := s.table.Selection()
	keys := verbs.ZooKeeperKeys(s.data, contract.CoordinatorsScreen)
	faults := verbs.FaultKeys(s.data, node, "", "there is no ZooKeeper node yet")
	if s.table.Marked() > 0 {
		faults = verbs.FaultsKeys(s.data, s.table.Chosen())
	}
	keys = append(append(keys, faults...),
		ui.Key{Keys: "l enter", Does: "show the log of the node", Hint: "log", Not: verbs.NoNode(s.data, node), Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: contract.LogScreen, Arg: node}}
		}})
	return s.table.With(keys)
}

// isRead reports whether a member has answered, or has failed to.
func isRead(c admin.Coordinator) bool { return c.Role != "" || c.Error != "" || !c.Answered.IsZero() }

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	name := "ZooKeeper nodes"
	if s.kraft {
		name = "KRaft quorum" // the table also has its observers
	}
	left = s.table.Heading(name)
	if len(s.members) == 0 {
		return left, nil
	}
	if s.members[0].Untold() {
		return left, right.Add(themes.Bad, s.members[0].Error)
	}
	if !slices.ContainsFunc(s.members, isRead) {
		return left, right.Dim("not read yet")
	}
	serving, leader := s.data.Snapshot.ServingCoordinators(), "no leader"
	if slices.ContainsFunc(s.members, func(c admin.Coordinator) bool { return !isRead(c) }) {
		leader = "leader unknown"
	}
	for _, c := range s.members {
		if c.Role == "leader" || c.Role == "standalone" {
			leader = "leader " + s.name(c)
		}
	}
	if s.data.Snapshot.EnsemblePartial {
		return left, right.Text(fmt.Sprintf("%d of %d named nodes up", serving, len(s.members)))
	}
	role := themes.Text
	switch {
	case !majority.Holds(serving, len(s.members)):
		role = themes.Bad
	case serving < len(s.members):
		role = themes.Warn
	}
	right = right.Add(role, fmt.Sprintf("%d of %d voters up", serving, len(s.members)))
	if !f.Narrow() {
		right = right.Gap(3).Text(leader)
	}
	return left, right
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch none := contract.NoZooKeeper(f.Data); {
	case f.Snapshot == nil:
		return panes.Notice(f, s, themes.Dim, "Looking for ZooKeeper nodes. They appear here as soon as one of them answers.")
	case len(s.members) > 0:
	case f.Snapshot.Problem != "":
		return panes.Notice(f, s, themes.Bad, wording.Trouble(f.Snapshot))
	case none != "" && !s.kraft:
		return panes.Notice(f, s, themes.Dim, none)
	}
	return panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.about, Reserved: f.Height / 3}.Draw(f)
}

// about adds the facts that do not fit into the row.
func (s *Screen) about(d *panes.Detail) {
	c, ok := s.selected()
	if !ok {
		return
	}
	name := s.name(c)
	d.Text(panes.Named(name, c.Address), panes.MediumPane, func(p *panes.Sheet) { s.addFacts(p, c) })
	if losses := d.VoterLosses(&s.losses, name, c); losses != nil {
		d.Text(ui.Titled("Predicted impact"), panes.MediumPane, func(p *panes.Sheet) { p.Facts(losses) })
	}
	addSessions(d, c)
	d.Latest(func(e admin.Event) bool {
		return e.Subject == name || e.Kind() == admin.KindZooKeeperLeader || e.Kind() == admin.KindQuorum
	})
}

func (s *Screen) addFacts(p *panes.Sheet, c admin.Coordinator) {
	if s.kraft {
		p.Fact("quorum member", phrases.Standing(s.data.Snapshot, c.ID), themes.Text)
		p.Fact("features", phrases.Agreed(s.data.Snapshot), themes.Text)
	} else {
		p.Fact("problem", c.Error, themes.Warn)
	}
	if age := p.Stale(c.Answered); age > 0 {
		p.Fact("last answer", human.Ago(age)+", its values are from that time", themes.Warn)
	}
	p.Fact("version", c.Version, themes.Text)
	if d := c.Details; d != nil {
		if d.Uptime > 0 {
			p.Fact("up", human.Age(d.Uptime), themes.Text)
		}
		if d.Received >= 0 {
			p.Fact("packets", human.Count(d.Received)+" received, "+human.Count(d.Sent)+" sent", themes.Text)
		}
		if d.DataBytes >= 0 {
			p.Fact("data", fmt.Sprintf("%s znodes in %s, %s ephemeral, %s watches", human.Count(int64(c.Znodes)), human.Bytes(d.DataBytes),
				human.Count(int64(d.Ephemerals)), human.Count(int64(d.Watches))), themes.Text)
		}
		p.Fact("unknown", d.Hidden, themes.Dim)
	}
}
