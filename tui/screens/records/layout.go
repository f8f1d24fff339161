package records

import (
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// sizesView is the list with a column for sizes, in a stored layout.
const sizesView = "sizes"

// Layout implements contract.Arranged.
func (s *Screen) Layout() contract.Layout {
	l := contract.Layout{Filter: s.filter.text}
	if s.session.IsSearch() || s.session.Group != "" {
		l.Filter = s.filter.stored
	}
	if s.list.table.ShowsSizes {
		l.View = sizesView
	}
	for _, c := range s.list.table.Chosen {
		l.Columns = append(l.Columns, c.String())
	}
	return l
}

// Arrange implements contract.Arranged. It ignores what this release cannot parse.
func (s *Screen) Arrange(l contract.Layout) {
	if s.named.wanted != nil { // a filter could hide that record
		return
	}
	s.list.table.ShowsSizes, s.filter.stored = l.View == sizesView, l.Filter
	_, err := filter.Parse(l.Filter)
	if err == nil && ui.Clean(l.Filter) == l.Filter && !s.session.IsSearch() && s.session.Group == "" {
		s.SetFilter(l.Filter)
		s.filter.restored = l.Filter
	}
	for _, text := range l.Columns {
		if e, err := filter.ParseColumn(text); err == nil && ui.Clean(text) == text {
			s.list.table.Chosen = append(s.list.table.Chosen, e)
		}
	}
}
