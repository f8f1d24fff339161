// Package sessions lists the sessions of ZooKeeper: the owner of each, its ephemeral znodes, and how long the session of a silent client
// lasts.
//
// There is one row for each session, and below the table the ephemeral znodes of the selected one. If the configuration of ZooKeeper hides
// something, the screen names the setting that shows it.
//
// Like all screens, it runs on the root model's goroutine.
package sessions

import (
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/interests"
	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen lists the sessions.
type Screen struct {
	data   contract.Data
	table  ui.Table
	fields tabular.Fields[zkstate.Session]
	silent bool // show only sessions with a silent client
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Rawer
	contract.Tabular
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	s := &Screen{}
	s.fields = s.newFields()
	s.table = ui.NewTable(s.fields.Columns()...)
	s.table.Empty = "No session is known."
	return s
}

// Interest implements contract.Interested.
func (s *Screen) Interest() interests.Interest { return interests.Interest{Sessions: true} }

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.table} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if one, ok := s.selected(); ok {
		return one
	}
	return nil
}

func (s *Screen) selected() (zkstate.Session, bool) {
	if s.data.Snapshot != nil {
		for _, one := range s.data.Snapshot.Sessions.List {
			if one.ID.String() == s.table.Selection() {
				return one, true
			}
		}
	}
	return zkstate.Session{}, false
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	d, ok := msg.(contract.Data)
	if !ok || d.Snapshot == nil {
		return nil
	}
	s.data = d
	s.fill()
	return nil
}

func (s *Screen) fill() {
	if s.data.Snapshot == nil {
		return
	}
	all := &s.data.Snapshot.Sessions
	rows := make([]ui.Row, 0, len(all.List))
	for i, one := range all.List {
		if s.silent && !s.isSilent(one) {
			continue
		}
		cells := s.fields.Cells(&all.List[i])
		cells[0].Order = float64(i) // the list has the brokers first
		rows = append(rows, ui.Row{ID: one.ID.String(), Old: s.data.Stale(all.At) > 0, Cells: cells})
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

// isSilent reports whether the client was silent when the sessions were last read.
func (s *Screen) isSilent(one zkstate.Session) bool { return one.Silent(s.data.Snapshot.Sessions.At) }

func (s *Screen) newFields() tabular.Fields[zkstate.Session] {
	return tabular.Fields[zkstate.Session]{
		columns.SessionOwner.In(ui.Column{Min: 12, Max: 24}).Edited(nameOwner),
		columns.SessionID.In(ui.Column{Min: 10, Priority: 7}),
		tabular.NewField(ui.Column{Title: "state", Kind: tabular.Verdict, Min: 12, Watch: true}, s.stateCell),
		tabular.NewField(ui.Column{Title: "left", Kind: tabular.Figure, Unit: tabular.Seconds, Min: 6}, s.leftCell),
		columns.SessionTimeout.In(ui.Column{Min: 7, Priority: 2}).Edited(func(one *zkstate.Session, c *ui.Cell) {
			if one.Timeout > 0 {
				c.Text = human.ExactSeconds(one.Timeout)
			}
		}),
		columns.SessionClient.In(ui.Column{Kind: tabular.Name, Priority: 5, Max: 28}),
		columns.SessionServer.In(ui.Column{Priority: 6, Max: 24, Watch: true}).Edited(func(one *zkstate.Session, c *ui.Cell) {
			if one.Server != "" {
				c.Text = wording.CoordinatorName(s.data, one.Server)
			}
		}),
		columns.Ephemerals.In(ui.Column{Min: 18, Fill: true, Priority: 1}).Edited(func(one *zkstate.Session, c *ui.Cell) {
			c.Text = ephemerals(one.Ephemerals)
		}),
	}
}

func nameOwner(one *zkstate.Session, c *ui.Cell) {
	switch c.Text = wording.OwnerName(*one); one.Owner {
	case "":
		*c = ui.Cell{Text: "a client", Role: themes.Dim}
	case zkstate.Own:
		c.Role = themes.Text
	}
}

func (s *Screen) stateCell(one *zkstate.Session) ui.Cell {
	switch isSilent := s.isSilent(*one); {
	case isSilent && one.Connected == zkstate.ConnectedNo:
		return ui.Cell{Text: "disconnected", Role: themes.Bad}
	case isSilent:
		return ui.Cell{Text: "silent", Role: themes.Warn}
	case one.Connected == zkstate.ConnectedYes:
		return ui.Cell{Text: "connected"}
	}
	return ui.Cell{Text: "unknown", Role: themes.Faint}
}

// leftCell returns how long a session lasts if its client stays silent.
func (s *Screen) leftCell(one *zkstate.Session) ui.Cell {
	if !s.isSilent(*one) || one.Timeout <= 0 || one.HeardAt.IsZero() {
		return ui.Cell{}
	}
	left := one.Left(s.data.Now)
	return ui.Cell{Text: human.Tenths(left), Order: left.Seconds(), Role: themes.Bad}
}

func ephemerals(paths []string) string {
	switch len(paths) {
	case 0:
		return ""
	case 1:
		return paths[0]
	}
	return fmt.Sprintf("%d: %s", len(paths), strings.Join(paths[:min(len(paths), 4)], "  "))
}

// Keys implements contract.Screen. The keys act on the selected session, or on the broker that owns it.
func (s *Screen) Keys() []ui.Key {
	one, ok := s.selected()
	none := ""
	switch {
	case !ok:
		none = "there is no session yet"
	case len(one.Ephemerals) == 0:
		none = "the session has no ephemeral znodes"
	}
	hint := "silent only"
	if s.silent {
		hint = "all"
	}
	keys := append(verbs.ZooKeeperKeys(s.data, contract.SessionsScreen),
		ui.Key{Keys: "enter", Does: "show the first ephemeral znode of the session", Hint: "znode", Not: none, Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: contract.ZnodesScreen, Arg: one.Ephemerals[0]}}
		}},
		ui.Key{
			Keys: "F", Does: "show only sessions with a silent client, or all",
			Label: "show only silent clients", Hint: hint, Act: func() []ui.Request {
				s.silent = !s.silent
				s.fill()
				return nil
			},
		},
	)
	owner, why := "", "the owner of this session is not a known broker"
	if strings.HasPrefix(one.Owner, "broker-") {
		owner = one.Owner
	}
	return s.table.With(append(keys, verbs.FaultKeysFor(s.data, "the broker that owns it", owner, "", why)...))
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = s.table.Heading("Sessions")
	if s.silent {
		left = left.Add(themes.Accent, "  silent only")
	}
	if s.data.Snapshot == nil {
		return left, nil
	}
	all := &s.data.Snapshot.Sessions
	if age := f.Stale(all.At); age > 0 {
		right = right.Add(themes.Warn, human.Old(age)).Gap(3)
	}
	silent := 0
	for _, one := range all.List {
		if s.isSilent(one) {
			silent++
		}
	}
	if silent > 0 {
		right = right.Add(themes.Warn, fmt.Sprintf("%d silent", silent))
	}
	return left, right
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch none := contract.NoZooKeeper(f.Data); {
	case f.Snapshot == nil:
		return panes.Notice(f, s, themes.Dim, "Looking for the cluster.")
	case none != "":
		return panes.Notice(f, s, themes.Dim, none)
	case f.Snapshot.Problem != "" && f.Snapshot.Sessions.At.IsZero():
		return panes.Notice(f, s, themes.Bad, wording.Trouble(f.Snapshot))
	case f.Snapshot.Sessions.At.IsZero() && f.Snapshot.Sessions.Error != "":
		return panes.Notice(f, s, themes.Bad, ui.Trouble("Could not read the sessions: "+f.Snapshot.Sessions.Error))
	case f.Snapshot.Sessions.At.IsZero():
		return panes.Notice(f, s, themes.Dim, "Reading the sessions.")
	}
	list := panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.about, Reserved: f.Height / 3}
	if hidden := f.Snapshot.Sessions.Hidden; hidden != "" {
		list.Above = ui.Wrap(themes.Dim, "The list may be incomplete: "+hidden+".", f.Width-ui.Border-2*ui.Indent)
	}
	return list.Draw(f)
}

// about shows when a silent session ends, and its znodes.
func (s *Screen) about(d *panes.Detail) {
	one, ok := s.selected()
	if !ok {
		return
	}
	head := ui.Line{}.Strong(one.ID.String())
	if one.Owner != "" {
		head = head.Dim("  of ").Text(wording.OwnerName(one))
	}
	if one.Client != "" {
		head = head.Dim("  from " + one.Client)
	}
	d.Text(ui.Pane{Title: head}, panes.WidePane, func(p *panes.Sheet) { s.addFacts(p, one) })
	if one.Owner != "" {
		d.Latest(func(e admin.Event) bool { return e.Subject == one.Owner })
	}
}

func (s *Screen) addFacts(p *panes.Sheet, one zkstate.Session) {
	if left := one.Left(p.Now); s.isSilent(one) && one.Timeout > 0 && !one.HeardAt.IsZero() {
		bar := ui.Line{}.Gap(2).Dim("ends within  ")
		bar = append(bar, ui.Bar(max(10, min(p.Width-40, 48)), 1-left.Seconds()/one.Timeout.Seconds())...)
		p.Lines(bar.Strong("  " + human.Tenths(left)))
	}
	if len(one.Ephemerals) == 0 {
		p.Note(themes.Faint, "No ephemeral znode of it is known.")
	}
	for _, path := range one.Ephemerals {
		line := ui.Line{}.Gap(2).Text(path)
		if what := znodes.Meaning(s.data.Snapshot.Chroot, path); what != "" {
			line = line.Dim("  " + what)
		}
		p.Lines(line)
	}
}
