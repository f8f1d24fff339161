package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/phrases"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen lists the groups.
type Screen struct {
	data  contract.Data
	table ui.Table
	read  bool // the groups have been read at least once
	// faulty shows only groups that lag or do not consume.
	faulty   bool
	totals   ui.Line
	inactive inactivity
	ranks    wording.SteadyRanks
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Marker
	contract.Chooser
	contract.Rawer
	contract.Tabular
	contract.Arranged
	contract.Visited
} = (*Screen)(nil)

var fields = tabular.Fields[columns.Group]{
	columns.GroupName, columns.GroupType, stateField(), columns.Members, columns.GroupPartitions, columns.GroupLag, columns.Behind,
	columns.Trend, columns.Inactive, columns.ReadRate, columns.Coordinator, columns.GroupNote,
}

// stateField shows the state in a short word, which a filter compares.
func stateField() *tabular.Field[columns.Group] {
	column := columns.GroupState.Column
	column.Min, column.Values = wording.StateWidth, strings.ReplaceAll(column.Values, "Rebalance", "")
	return tabular.NewField(column, func(g *columns.Group) ui.Cell {
		cell := columns.GroupState.Cell(g)
		cell.Text = wording.State(g.Group)
		return cell
	})
}

// New returns the screen.
func New() *Screen {
	s := &Screen{table: ui.NewTable(fields.Columns()...)}
	s.table.Marks, s.table.Ranked = true, true
	s.inactive = inactivity{tried: map[string]time.Time{}, found: map[string]inspect.LastEntry{}}
	return s
}

// IsLoading implements contract.Loader.
func (s *Screen) IsLoading(string) bool { return !s.read }

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	if d, ok := msg.(contract.Data); ok && d.Snapshot != nil {
		s.data = d
		s.read = s.read || !d.Snapshot.GroupsAt.IsZero() || len(d.Snapshot.WhyUnread("groups")) > 0
		s.totals = describeTotals(d.Snapshot)
		s.fill()
		return s.inactive.ask(d)
	}
	if answer, ok := msg.(contract.Inspected); ok && answer.Name == lastActivity {
		s.inactive.take(answer)
		s.fill()
	}
	return nil
}

func (s *Screen) fill() {
	if s.data.Snapshot == nil {
		return
	}
	groups := s.data.Snapshot.Groups
	rows := make([]ui.Row, 0, len(groups))
	found := s.data.Findings().ByGroup
	s.ranks = s.ranks.Next(&s.data)
	for i := range groups {
		if g := &groups[i]; !s.faulty || g.Lag > 0 || found[g.ID] != nil || g.Error != "" || g.Rebalancing() || !g.HasReaders() {
			rows = append(rows, s.row(g, contract.Worst(found[g.ID])))
		}
	}
	slices.SortStableFunc(rows, func(a, b ui.Row) int { return cmp.Compare(s.ranks.Of(b.ID), s.ranks.Of(a.ID)) })
	s.table.Empty = cmp.Or(wording.NoneVisible(s.data.Snapshot, admin.HiddenGroups), noGroups)
	if s.table.Empty == noGroups && ask.ClientKey(s.data, ask.ClientFor{WantsConsumer: true}).Not == "" {
		s.table.Empty += ui.Keyed(" Press {+} to start a test consumer.")
	}
	if why := s.data.Snapshot.WhyUnread("groups"); len(why) > 0 {
		s.table.Empty = "Unknown: " + strings.Join(why, "; ")
	}
	if s.faulty {
		visible := wording.Visible(s.data.Snapshot, admin.HiddenGroups)
		s.table.Empty = ui.Keyed("No " + visible + "group lags or rebalances. Press {F} to see all.")
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

const noGroups = "There are no consumer groups. One appears here when a consumer with a group.id joins or commits."

func (s *Screen) row(g *admin.Group, f *admin.Finding) ui.Row {
	d := &s.data
	note := ui.Cell{}
	age := d.StaleGroup(g)
	switch {
	case g.Error != "":
		note = ui.Cell{Text: g.Error, Role: themes.Warn}
	case age > 0 && f != nil: // otherwise the trend has the age
		note = ui.Cell{Text: human.Old(age), Role: themes.Faint}
	}
	trend := wording.Trend(predict.OutlookOfGroup(g))
	if wording.IsCalm(g, f) {
		trend = d.Progress(g, trend)
	} else {
		trend = wording.WithFinding(trend, g.Trend, f)
	}
	row := s.inactive.row(g, d)
	row.Trend, row.Note = trend, note
	cells := fields.Cells(row)
	cells[0].Text = wording.GroupName(g.ID)
	wording.ColourSick(trend, &cells[0], &cells[slices.Index(fields, columns.GroupLag)], &cells[slices.Index(fields, columns.Behind)])
	return ui.Row{ID: g.ID, Old: age > 0, Cells: cells}
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if f.Snapshot != nil && f.Snapshot.Problem != "" && len(f.Snapshot.Groups) == 0 {
		return panes.Notice(f, s, themes.Bad, wording.Trouble(f.Snapshot))
	}
	if !s.read {
		return panes.Notice(f, s, themes.Dim, "Reading the groups of every broker.")
	}

	list := panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail}
	if len(f.Snapshot.Groups) > 0 {
		list.Above = wording.PartialList(f.Snapshot, admin.HiddenGroups)
	}
	return list.Draw(f)
}

// Title implements contract.Screen.
func (s *Screen) Title(contract.Frame) (left, right ui.Line) {
	if s.table.Filter() != "" { // the totals would seem to be those of the matches
		return s.table.Heading("Groups"), nil
	}
	return s.table.Heading("Groups"), s.totals
}

func describeTotals(s *admin.Snapshot) (line ui.Line) {
	rebalancing := 0
	for i := range s.Groups {
		if s.Groups[i].Rebalancing() {
			rebalancing++
		}
	}
	if rebalancing > 0 {
		line = line.Add(themes.Warn, fmt.Sprintf("%d rebalancing", rebalancing)).Gap(3)
	}
	return line.Dim("lag ").Text(phrases.TotalBehind(s))
}

// deleteHint is empty for groups with members, which Kafka does not delete.
func (s *Screen) deleteHint(chosen []string) string {
	for _, id := range chosen {
		if g, isKnown := s.data.Snapshot.Group(id); isKnown && len(g.Members) > 0 {
			return ""
		}
	}
	return "delete"
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	keys := []ui.Key{{
		Keys: "enter d", Does: "open the group", Hint: "open", Not: s.none(),
		Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: contract.GroupScreen, Arg: s.table.Selection()}}
		},
	}}
	writes := cmp.Or(s.data.Access.NoWrites, s.none())
	chosen := s.Chosen()
	one, several := ui.Only(chosen, "group")
	keys = append(keys,
		ui.Key{
			Keys: "e", Does: "change the committed offsets of the group, or of the marked groups", Task: ui.Changing, Hint: "reset offsets",
			Not: writes, Act: func() []ui.Request { return ask.ResetGroups(s.data, chosen) },
		},
		ui.Key{
			Keys: "D", Does: "delete the group, or the marked groups", Task: ui.Changing, Hint: s.deleteHint(chosen), Not: writes,
			Act: func() []ui.Request { return verbs.DropGroups(chosen) },
		},
		ui.Key{
			Keys: "F", Does: "show only groups with lag or without consumers, or all",
			Label: "show only groups with problems", Act: func() []ui.Request {
				s.faulty = !s.faulty
				s.fill()
				return nil
			},
		},
	)
	keys = append(keys, verbs.SkipKey(s.data, s.data.Findings().ByGroup[one]), ask.CopyOffsetsKey(s.data, one, several))
	keys = append(keys, verbs.CoordinatorKeys(s.data, one, several)...)
	selection := ask.ClientFor{Group: one, WantsConsumer: true}
	if len(chosen) > 1 {
		selection.Not = several
	}
	keys = append(keys, ask.ClientKey(s.data, selection), ask.MeasureKey(s.data, selection))
	return s.table.With(keys)
}

func (s *Screen) none() string {
	if _, exists := s.table.SelectedRow(); !exists {
		return "no group is selected"
	}
	return ""
}

// Enter implements contract.Visited.
func (s *Screen) Enter() []ui.Request { return nil }

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request {
	s.table.Unpin()
	return nil
}

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.table} }

// Layout implements contract.Arranged.
func (s *Screen) Layout() contract.Layout {
	return contract.Layout{Sort: []string{s.table.Order()}, Filter: s.Filter()}
}

// Arrange implements contract.Arranged.
func (s *Screen) Arrange(l contract.Layout) {
	if len(l.Sort) > 0 {
		s.table.SortAs(l.Sort[0])
	}
	s.SetFilter(l.Filter)
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool { return s.table.Unmark() }

// Chosen implements contract.Chooser.
func (s *Screen) Chosen() []string {
	if row, exists := s.table.SelectedRow(); exists && s.table.Marked() == 0 { // its id may be empty
		return []string{row.ID}
	}
	return s.table.Chosen()
}

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Interest implements contract.Interested.
func (s *Screen) Interest() interests.Interest { return interests.Interest{Groups: true} }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if s.data.Snapshot != nil && s.none() == "" {
		if g, ok := s.data.Snapshot.Group(s.table.Selection()); ok {
			return g
		}
	}
	return nil
}
