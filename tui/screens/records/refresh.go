package records

import (
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/widgets/ui"
)

// Refresh implements parts.Refreshable. It reads the listed records again, which may have been deleted or compacted, or could not be
// decoded before. A search that is under way continues.
func (s *Screen) Refresh() []ui.Request {
	switch {
	case s.session.Latest:
		return s.readLatestAgain()
	case s.session.IsSearching() && !slices.ContainsFunc(s.session.Window.Records, isUndecoded):
		return nil
	case s.session.Window.To == nil, s.session.ReadsNewest(), s.list.follow && s.session.Start.Kind == records.StartLast:
		return s.restart(s.session.Start)
	}

	// The selection stays, so that its record is selected again when it has been read.
	s.session.Rewind(s.list.place(s.session))
	s.list.rows, s.list.waiting = nil, 0
	s.list.table.ForgetCells()
	s.detail.Forget()
	return s.readNewer()
}

func isUndecoded(r records.Record) bool { return r.KeyAs.Problem != "" || r.ValueAs.Problem != "" }
