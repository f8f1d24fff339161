package records

import (
	"time"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// Filter implements parts.Filterable.
func (s *Screen) Filter() string { return s.text }

// SetFilter implements parts.Filterable. It applies the filter to the loaded records.
func (s *Screen) SetFilter(text string) {
	if s.filterError = ""; text != s.text {
		s.text, s.restored = text, ""
	}
	f, err := filter.Parse(text)
	if err != nil {
		s.filterError = err.Error()
		return
	}
	s.filter, s.excerpts = f, nil
	s.lost.isOnly = false
	s.show()
}

// Search implements parts.Searcher. It applies the filter to the whole topic.
func (s *Screen) Search() ([]ui.Request, bool) {
	if s.filterError != "" {
		return nil, false
	}
	if s.text == s.searchedFilter && !s.readsNewest() && s.several.since+s.several.until == "" {
		return nil, true
	}
	return s.restart(s.chosenStart()), true
}

// detour is a start that the screen has chosen, to show the records around a match.
type detour struct {
	to   time.Time
	from records.Start // the user's choice
}

// chosenStart returns the start that the user has chosen.
func (s *Screen) chosenStart() records.Start {
	if s.start.Kind == records.StartTime && !s.detour.to.IsZero() && s.start.Time.Equal(s.detour.to) {
		return s.detour.from
	}
	if s.start.Kind == records.StartEnd { // the end has moved, so the records on the screen would be left out
		return lastOnes(100)
	}
	return s.start
}

// unfilter shows all records again. If the user had selected a record, it shows the ones around it.
func (s *Screen) unfilter() []ui.Request {
	r, follow, start := s.selected(), s.follow, s.chosenStart()
	s.SetFilter("")
	s.several.since, s.several.until = "", ""
	if r == nil || follow || s.latest || s.topic == "" {
		return s.restart(start)
	}
	requests := s.restart(records.Start{Kind: records.StartTime, Time: r.Time})
	s.chosen = identify(r)
	s.detour = detour{to: r.Time, from: start}
	return requests
}

// explainMiss looks for a better filter after a search without a match.
func (s *Screen) explainMiss() {
	if len(s.rows) == 0 && s.skipped.Count == 0 {
		s.skipped = s.progress.Skipped
		s.correction = filter.Misses(s.skipped).Correct(s.searchedFilter)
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
