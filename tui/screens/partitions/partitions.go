// Package partitions lists the partitions of all topics with their states, the worst first, or those behind one row of the Overview.
// The page of a broker is the same list for its replicas.
//
// Like all screens, it runs on the root model's goroutine.
package partitions

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen is the list.
type Screen struct {
	data  contract.Data
	only  string // conditions with commas between them, or "" for all partitions
	table ui.Table

	broker string // whose replicas are listed, or ""

	internal int // rows; the Overview counts without them
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
	contract.Rawer
	contract.Interested
	contract.Carrier
} = (*Screen)(nil)

// New returns the screen for the partitions in a condition, or for all if only is empty.
func New(only string) *Screen {
	s := &Screen{only: only, table: ui.NewTable(
		ui.Column{Title: "partition", Kind: tabular.Name, Min: 12},
		ui.Column{Title: "state", Kind: tabular.Verdict},
		ui.Column{Title: "since", Priority: 3},
		ui.Column{Title: "leader", Priority: 2},
		ui.Column{Title: "replicas", Priority: 4},
		ui.Column{Title: "ISR", Priority: 1},
		ui.Column{Title: "writes", Kind: tabular.Figure, Priority: 5},
		ui.Column{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 6},
		ui.Column{Title: "why", Kind: tabular.Text, Min: 20, Fill: true},
	)}
	s.table.Empty = "The partitions are not known yet."
	return s
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	d, isData := msg.(contract.Data)
	if !isData {
		return nil
	}
	isNew := d.Snapshot != nil && d.Snapshot != s.data.Snapshot
	s.data = d
	switch {
	case isNew && s.broker != "":
		s.fillBroker()
	case isNew:
		s.fill()
	}
	return nil
}

func (s *Screen) fill() {
	states := s.data.Snapshot.States()
	wanted := strings.Split(s.only, ",")
	byRank := make([][]ui.Row, len(admin.Conditions))
	var whole []ui.Row // they work, and lack no replica
	topics := slices.Clone(s.data.Snapshot.Topics)
	topics = append(slices.DeleteFunc(topics, func(t *admin.Topic) bool { return t.Internal }), health.InternalTopics(s.data.Snapshot)...)
	s.internal = 0
	for _, t := range topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			state := states.Of(t, p)
			if s.only != "" && !slices.Contains(wanted, sumOf(p, state)) {
				continue
			}
			if t.Internal {
				s.internal++
			}
			switch {
			case state.Condition == admin.Works && !p.UnderReplicated():
				whole = append(whole, s.row(t, p, state))
			default:
				byRank[state.Condition.Rank()] = append(byRank[state.Condition.Rank()], s.row(t, p, state))
			}
		}
	}
	s.table.Empty = cmp.Or(s.data.Snapshot.Problem, "There is no such partition now.")
	s.table.SetRows(slices.Concat(append(byRank, whole)...), s.data.Now, s.data.Page)
}

func sumOf(p *admin.Partition, state admin.PartitionState) string {
	if state.Condition == admin.Works && p.UnderReplicated() {
		return contract.UnderReplicated
	}
	return string(state.Condition)
}

func (s *Screen) row(t *admin.Topic, p *admin.Partition, state admin.PartitionState) ui.Row {
	name := admin.TopicPartition{Topic: t.Name, Partition: p.ID}.String()
	since := ""
	switch {
	case !state.Since.IsZero():
		since = s.data.Local(state.Since).Format(time.TimeOnly)
	case state.Condition != admin.Works:
		since = human.Unknown
	}
	isr := ui.Cell{Text: wording.ISR(p)}
	why := state.Why()
	if p.UnderReplicated() {
		isr.Role = themes.Warn
		why = cmp.Or(why, "under-replicated: "+health.NameBrokers(s.data.Snapshot, p.Out())+" not in sync")
	}
	return ui.Row{ID: name, Cells: []ui.Cell{
		{Text: name},
		{
			Text:  state.Condition.Predicate(1),
			Role:  failover.ConditionRole(state.Condition),
			Order: float64(state.Condition.Rank()),
		},
		{Text: since, Role: themes.Dim},
		{Text: admin.NodeName(p.Leader)},
		{Text: admin.IDs(p.Replicas), Role: themes.Dim},
		isr,
		wording.Rate(p.PerSecond, false),
		sizeCell(p.Size),
		{Text: why, Role: themes.Dim},
	}}
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Selected implements contract.Carrier.
func (s *Screen) Selected() contract.Selection {
	chosen := contract.SelectPartition(s.Selection())
	chosen.Node = s.broker
	return chosen
}

// Interest implements contract.Interested. It needs the rates and the sizes of all partitions.
func (*Screen) Interest() interests.Interest {
	return interests.Interest{AllOffsets: true, LogDirs: true}
}

// selected returns nil without a row.
func (s *Screen) selected() (*admin.Topic, *admin.Partition) {
	at, isRow := admin.ParsePartition(s.Selection())
	if !isRow || s.data.Snapshot == nil {
		return nil, nil
	}
	t, _ := s.data.Snapshot.Topic(at.Topic)
	p, _ := s.data.Snapshot.Partition(at)
	return t, p
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if _, p := s.selected(); p != nil {
		return p
	}
	return nil
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	t, p := s.selected()
	none := ""
	if p == nil {
		none = "no partition is selected"
	}
	noTail := none
	if p != nil && p.Offline() {
		noTail = s.Selection() + " has no leader"
	}

	keys := []ui.Key{
		{Keys: "enter", Does: "open the topic of the partition", Hint: "open topic", Not: none, Act: func() []ui.Request {
			return s.Selected().Open(contract.TopicScreen, t.Name)
		}},
		{Keys: "t", Does: "tail the partition", Hint: "tail", Not: noTail, Act: func() []ui.Request {
			return s.Selected().Open(contract.RecordsScreen, s.Selection())
		}},
	}
	if s.broker != "" {
		keys = append(keys, s.brokerKeys()...)
	} else if pause, exists := verbs.FollowerKey(s.data, s.Selected().Partition, ""); exists {
		keys = append(keys, pause)
	}
	return s.table.With(keys)
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	if s.broker != "" {
		left, right = s.brokerTitle()
		return verbs.WithBrokerViews(f, s.broker, contract.ReplicasScreen, left, right)
	}
	left = s.table.Heading("Partitions")
	if s.internal > 0 && s.Filter() == "" {
		left = left.Dim(" incl. " + human.Count(int64(s.internal)) + " internal")
	}
	return left, ui.Styled(themes.Dim, cmp.Or(admin.Condition(s.only).Predicate(0), s.only, "worst first"))
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	list := panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.addSelected, Reserved: f.Height / 3}
	if s.broker != "" && f.Snapshot != nil {
		list.Above, list.Reserved = wording.PartialList(f.Snapshot, admin.HiddenTopics), 0
	}
	return list.Draw(f)
}

func (s *Screen) addSelected(d *panes.Detail) {
	t, p := s.selected()
	if p == nil {
		return
	}
	name := s.Selection()
	state := s.data.Snapshot.StateOf(t, p)
	d.Text(panes.Named(name, state.Condition.Predicate(1)), panes.WidePane, func(sheet *panes.Sheet) {
		sheet.Note(failover.ConditionRole(state.Condition), state.Why())
		for _, id := range p.Replicas {
			replica := d.Replica(t, p, id)
			sheet.Fact(admin.NodeName(id), replica.Glyph().Text+" "+replica.String(), replica.Glyph().Role)
		}
	})
	d.Latest(func(e admin.Event) bool { return e.Subject == name })
}
