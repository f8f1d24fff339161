package records

import (
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// Filter implements parts.Filterable.
func (s *Screen) Filter() string { return s.filter.text }

// SetFilter implements parts.Filterable. It applies the filter to the loaded records.
func (s *Screen) SetFilter(text string) {
	if !s.filter.set(text) {
		return
	}
	s.list.table.ForgetMatches()
	s.list.onlyLost = false
	s.list.show(s.session, &s.filter)
}

// Search implements parts.Searcher. It applies the filter to the whole topic.
func (s *Screen) Search() ([]ui.Request, bool) {
	if s.filter.problem != "" {
		return nil, false
	}
	if s.filter.text == s.session.Filter && !s.session.ReadsNewest() && !s.filter.hasRange() {
		return nil, true
	}
	return s.restart(s.filter.chosenStart(s.session.Start)), true
}

func (s *Screen) searchFor(filter string) []ui.Request {
	s.focus = onList
	s.SetFilter(filter)
	requests, _ := s.Search() // the list shows the error of a filter
	return requests
}

// unfilter shows all records again. If the user had selected a record, it shows the ones around it.
func (s *Screen) unfilter() []ui.Request {
	r, follow, start := s.list.selected(), s.list.follow, s.filter.chosenStart(s.session.Start)
	s.SetFilter("")
	s.filter.since, s.filter.until = "", ""
	if r == nil || follow || s.session.Latest || s.session.Topic == "" {
		return s.restart(start)
	}
	requests := s.restart(records.Start{Kind: records.StartTime, Time: r.Time})
	s.list.chosen = entry.IDOf(r)
	s.filter.detour = detour{to: r.Time, from: start}
	return requests
}

// explainMiss looks for a better filter after a search without a match.
func (s *Screen) explainMiss() {
	if len(s.list.rows) == 0 && s.session.Skipped.Count == 0 {
		s.session.Skipped = s.session.Progress.Skipped
		s.filter.correction = filter.Misses(s.session.Skipped).Correct(s.session.Filter)
	}
}

// describeMiss describes a search without a match.
func describeMiss(skipped records.Skipped, correction string) string {
	text := "No record matches, of " + human.Count(skipped.Count) + " read."
	if correction != "" {
		return text + " Press enter to search for: " + correction
	}
	return text
}
