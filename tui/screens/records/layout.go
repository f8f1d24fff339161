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
	l := contract.Layout{Filter: s.text}
	if s.isSearch() || s.group != "" {
		l.Filter = s.several.storedFilter
	}
	if s.showsSizes {
		l.View = sizesView
	}
	for _, c := range s.columns {
		l.Columns = append(l.Columns, c.String())
	}
	return l
}

// Arrange implements contract.Arranged. It ignores what this release cannot parse.
func (s *Screen) Arrange(l contract.Layout) {
	if s.wanted != nil { // a filter could hide that record
		return
	}
	s.showsSizes, s.several.storedFilter = l.View == sizesView, l.Filter
	if _, err := filter.Parse(l.Filter); err == nil && ui.Clean(l.Filter) == l.Filter && !s.isSearch() && s.group == "" {
		s.SetFilter(l.Filter)
		s.restored = l.Filter
	}
	for _, text := range l.Columns {
		if e, err := filter.ParseColumn(text); err == nil && ui.Clean(text) == text {
			s.columns = append(s.columns, e)
		}
	}
}

// reminder explains a restored filter until the user changes it. Otherwise, a topic could seem to be empty.
func (s *Screen) reminder() string {
	if s.restored == "" {
		return ""
	}
	return "This filter is from last time. Press esc to show all records."
}
