package records

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// Keys is the screen that counts the newest records by key.
type Keys struct {
	newest
	table  ui.Table
	counts map[string]*keyCount // by the ID of their row
}

var _ interface {
	contract.Screen
	contract.Filterable
	contract.Refreshable
	contract.Selector
	contract.Visited
} = (*Keys)(nil)

// keyCount is a key, or the value of a field, with its records in the sample.
type keyCount struct {
	id             string
	oldest, newest *records.Record
	records        int
	bytes          int64
	places         []admin.TopicPartition
}

// sampleSize is the number of records that are counted.
const sampleSize = 5000

// NewKeys returns the screen for the text of a [contract.Scope].
func NewKeys(scope string) *Keys {
	sample := newest{name: string(contract.KeysScreen) + " " + scope, scope: contract.ParseScope(scope)}
	return &Keys{newest: sample, table: ui.NewTable(
		ui.Column{Title: "key", Kind: tabular.Name, Min: 14, Max: 48},
		ui.Column{Title: "records", Kind: tabular.Figure},
		ui.Column{Title: "share", Kind: tabular.Figure, Unit: tabular.Share},
		ui.Column{Title: "", Priority: 3},
		ui.Column{Title: "bytes", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 2},
		ui.Column{Title: "in", Kind: tabular.Text, Min: 12, Fill: true},
	)}
}

// Enter implements contract.Visited. It takes a new sample.
func (s *Keys) Enter() []ui.Request {
	if s.running {
		return nil
	}
	return s.Refresh()
}

// Refresh implements contract.Refreshable.
func (s *Keys) Refresh() []ui.Request { return s.start(sampleSize) }

// Update implements contract.Screen.
func (s *Keys) Update(msg any) []ui.Request {
	s.update(msg)
	if b, ok := msg.(contract.Batch); ok && b.Name == s.name && b.Live {
		// A part of the sample would favour the partitions that answered first.
		s.fill()
	}
	return nil
}

// shareWidth is the length of the bar of a key that all records have.
const shareWidth = 16

// countBy groups records, the largest group first.
func countBy(list []*records.Record, idOf func(*records.Record) string) (all []*keyCount) {
	byID := map[string]*keyCount{}
	for _, r := range list {
		id := idOf(r)
		c := byID[id]
		if c == nil {
			c = &keyCount{id: id, oldest: r}
			byID[id] = c
			all = append(all, c)
		}
		c.newest, c.records, c.bytes = r, c.records+1, c.bytes+r.Size()
		at := admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}
		if len(c.places) <= mostPlaces && !slices.Contains(c.places, at) {
			c.places = append(c.places, at)
		}
	}
	slices.SortStableFunc(all, func(a, b *keyCount) int { return b.records - a.records })
	return all
}

// shareCells returns the number of records, their share, and a bar.
func (c *keyCount) shareCells(total int) []ui.Cell {
	share := float64(c.records) / float64(total)
	return []ui.Cell{
		{Text: human.Count(int64(c.records)), Order: float64(c.records)},
		{Text: fmt.Sprintf("%.1f %%", 100*share), Order: share},
		{Text: strings.Repeat(themes.Filled, int(share*shareWidth+0.5)), Role: themes.Dim, Order: share},
	}
}

func keyID(r *records.Record) string {
	if r.Key == nil {
		return "none"
	}
	return "=" + string(r.Key)
}

func (s *Keys) fill() {
	sample := make([]*records.Record, len(s.found))
	for i := range sample {
		sample[i] = &s.found[i]
	}
	all := countBy(sample, keyID)
	s.counts = map[string]*keyCount{}
	rows := make([]ui.Row, len(all))
	for i, c := range all {
		s.counts[c.id] = c
		name := ui.Cell{Text: entry.Key(c.newest), Role: themes.Text}
		if len(c.newest.Key) == 0 {
			name = ui.Cell{Text: map[bool]string{true: "no key", false: "empty key"}[c.newest.Key == nil], Role: themes.Faint}
		}
		rows[i] = ui.Row{ID: c.id, Cells: slices.Concat([]ui.Cell{name}, c.shareCells(len(sample)), []ui.Cell{
			{Text: human.Bytes(c.bytes), Role: themes.Dim, Order: float64(c.bytes)},
			{Text: c.where(), Role: themes.Dim},
		})}
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

// mostPlaces is the number of partitions that a row names.
const mostPlaces = 3

func (c *keyCount) where() string {
	var names []string
	for _, at := range c.places[:min(len(c.places), mostPlaces)] {
		names = append(names, at.String())
	}
	if len(c.places) > mostPlaces {
		names = append(names, "more")
	}
	return human.And(names)
}

func (s *Keys) selected() *records.Record {
	if c := s.counts[s.table.Selection()]; c != nil {
		return c.newest
	}
	return nil
}

// Selection implements contract.Selector. It returns the key.
func (s *Keys) Selection() string {
	if r := s.selected(); r != nil {
		return r.KeyAs.Text(r.Key)
	}
	return ""
}

// Filter implements contract.Filterable.
func (s *Keys) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Keys) SetFilter(text string) { s.table.SetFilter(text) }

// Keys implements contract.Screen.
func (s *Keys) Keys() []ui.Key {
	r := s.selected()
	follow := followKey(r)
	follow.Does = "search all topics for the key"
	keys := []ui.Key{{Keys: "enter", Does: "show the records with this key", Hint: "records", Not: follow.Not, Act: func() []ui.Request {
		return contract.Scope{Topics: s.scope.Topics, Filter: filter.ForKey(r)}.Search()
	}}, follow}
	if s.searching() {
		keys = append(keys, s.stopKey())
	}
	return s.table.With(keys)
}

// Title implements contract.Screen.
func (s *Keys) Title(f contract.Frame) (left, right ui.Line) {
	right = s.state()
	if _, keys := s.table.Counts(); s.progress.Live && len(s.found) > 0 {
		right = ui.Line{}.Text(human.Plural(keys, "key")).Dim(" in the last " + human.Count(int64(len(s.found))) + " records")
		if first, last := &s.found[0], &s.found[len(s.found)-1]; first.Dated() && f.Wide() {
			right = right.Dim(", written in " + human.Seconds(last.Time.Sub(first.Time)))
		}
	}
	return s.heading(f.Names, "Keys > ", s.scope.Filter, f.Width-right.Width()), right
}

// View implements contract.Screen.
func (s *Keys) View(f contract.Frame) string {
	p := &panes.Sheet{Frame: f}
	p.Note(themes.Warn, cmp.Or(s.problem, s.progress.Problem))
	switch f.Height = p.Left(); {
	case f.Height < 2:
	case s.running && !s.progress.Live:
		p.Draw(ui.Note(f.Area(), themes.Dim, "Reading the last "+human.Count(sampleSize)+" records."))
	case !s.progress.Live:
		p.Draw(ui.Note(f.Area(), themes.Dim, ui.Keyed("The sample is incomplete. Press {r} to take a new one.")))
	case len(s.found) == 0:
		p.Draw(ui.Note(f.Area(), themes.Dim, "There are no records to count."))
	default:
		p.Draw(s.table.View(f.Area()))
	}
	return p.String()
}
