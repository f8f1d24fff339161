package records

import (
	"maps"
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/widgets/ui"
)

// Refresh implements parts.Refreshable. It reads the listed records again, which may have been deleted or compacted, or could not be
// decoded before. A search that is under way continues.
func (s *Screen) Refresh() []ui.Request {
	switch {
	case s.latest:
		return s.readLatestAgain()
	case s.searching() && !slices.ContainsFunc(s.window.records, isUndecoded):
		return nil
	case s.window.to == nil, s.readsNewest(), s.follow && s.start.Kind == records.StartLast:
		return s.restart(s.start)
	}
	s.rewind()
	return s.readNewer()
}

func isUndecoded(r records.Record) bool { return r.KeyAs.Problem != "" || r.ValueAs.Problem != "" }

// rewind empties the window, so that reading continues shortly before the selected record. The selection stays.
func (s *Screen) rewind() {
	const recordsBefore = 100
	from := maps.Clone(s.window.to)
	for _, r := range s.window.records[max(s.place()-recordsBefore, 0):] {
		from[r.Partition] = min(from[r.Partition], r.Offset)
	}
	s.window = window{from: from, to: maps.Clone(from)}
	s.rows = nil
	s.waiting = 0
	s.progress.Live = false
	s.cachedLayout = layout{}
	clear(s.cells)
}
