package records

import (
	"bytes"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/widgets/ui"
)

// list has the rows of the screen, the cursor and the marks.
type list struct {
	listState
	table  table.Table
	marks  marks
	events events

	page      int    // the rows of a page
	chosenKey []byte // is selected when the latest values have been read again
}

// listState is what a list has for one session. A restart replaces it, too.
type listState struct {
	rows         []*records.Record
	hiddenProbes int  // in the window
	onlyLost     bool // the rows are the lost records

	follow       bool          // the latest record is selected, and new ones move the others up
	chosen       entry.ID      // the selected record while follow is off
	tracksCommit bool          // the cursor moves with the commits of the group
	waiting      int           // new rows since follow was switched off
	pausedAt     records.Place // the end of the window when follow was switched off
}

func newList() list { return list{listState: listState{follow: true}, page: 20} }

// restart empties the list for another session. Unless it follows, the first record that arrives is selected.
func (l *list) restart(follow bool) {
	l.listState = listState{follow: follow, chosen: entry.ID{Partition: -1}}
	l.table.Problem = ""
}

// show lists the loaded records that match the typed filter. jq expressions may be slow, so they apply only when the user starts a search.
func (l *list) show(ses *session.Session, bar *filterBar) {
	l.rows = l.rows[:0:0]
	l.hiddenProbes = 0
	for i := 0; i < len(ses.Window.Records) && !l.onlyLost; i++ {
		r := &ses.Window.Records[i]
		if bar.hides(r) {
			l.hiddenProbes++
		} else if bar.text == ses.Filter || bar.matchesQuickly(r) {
			l.rows = append(l.rows, r)
		}
	}
	l.rows = l.withLost(ses, bar)
}

// cursor returns the index of the selected row, -1 if there are none.
func (l *list) cursor() int {
	if l.follow {
		return len(l.rows) - 1
	}
	i := slices.IndexFunc(l.rows, func(r *records.Record) bool { return r.Offset == l.chosen.Offset && entry.IDOf(r) == l.chosen })
	return max(i, min(0, len(l.rows)-1))
}

func (l *list) selected() *records.Record {
	if i := l.cursor(); i >= 0 {
		return l.rows[i]
	}
	return nil
}

// frozen returns the selected record, or nil while the list follows.
func (l *list) frozen() *records.Record {
	if l.follow {
		return nil
	}
	return l.selected()
}

// freezeAt selects the nearest row to an index, and stops following. end is the end of the window.
func (l *list) freezeAt(row int, end records.Place) {
	if l.follow {
		l.pausedAt = maps.Clone(end)
	}
	row = min(max(row, 0), len(l.rows)-1)
	l.follow, l.chosen = false, entry.IDOf(l.rows[row])
}

// selectFirst selects the first row of a paused list without a selection. It stays selected when older records arrive.
func (l *list) selectFirst() {
	if !l.follow && l.chosen.Partition < 0 && len(l.rows) > 0 {
		l.chosen = entry.IDOf(l.rows[0])
	}
}

// selectChosenKey selects the key that was selected before its value has changed.
func (l *list) selectChosenKey() {
	hasChosenKey := func(r *records.Record) bool { return l.chosenKey != nil && bytes.Equal(r.Key, l.chosenKey) }
	if i := slices.IndexFunc(l.rows, hasChosenKey); i >= 0 {
		l.chosen = entry.IDOf(l.rows[i])
	}
	l.chosenKey = nil
}

// place returns the position of the selected record in the window.
func (l *list) place(ses *session.Session) int {
	if !l.follow && !l.onlyLost {
		for i := range ses.Window.Records {
			if entry.IDOf(&ses.Window.Records[i]) == l.chosen {
				return i
			}
		}
		return min(max(l.cursor(), 0), max(len(ses.Window.Records)-1, 0)) // near a lost record
	}
	return len(ses.Window.Records) - 1
}

// newRecords returns the number of records since the pause. Without a filter, that includes those which no tail has read.
func (l *list) newRecords(ses *session.Session, snapshot *admin.Snapshot) (n int64) {
	topic := ses.Described(snapshot)
	if topic == nil || ses.Filter != "" {
		return int64(l.waiting)
	}
	for _, p := range topic.Partitions {
		if before, ok := l.pausedAt[p.ID]; ok {
			n += max(p.End-before, 0)
		}
	}
	return max(n, int64(l.waiting))
}

// isExceeded reports whether the user has chosen a start from which more records may match than are loaded.
func (l *list) isExceeded(ses *session.Session) bool {
	hasStart := ses.Start.Kind != records.StartLast && ses.Start.Kind != records.StartEnd
	return hasStart && (ses.Latest || !ses.Progress.Live || ses.Found > int64(len(l.rows)))
}

func (l *list) toggleSizes() []ui.Request {
	l.table.ShowsSizes = !l.table.ShowsSizes
	return nil
}

// isShortOfRows reports whether the last records were mostly probes, so that more of them are needed to fill the list.
func (l *list) isShortOfRows(ses *session.Session) bool {
	mayReadMore := ses.Start.Kind == records.StartLast && ses.Start.Last < session.Pageful && !ses.Window.Begins
	return mayReadMore && l.hiddenProbes > 0 && len(l.rows) < l.page
}

func (l *list) describeHiddenProbes() string {
	if l.hiddenProbes == 1 {
		return "1 probe hidden"
	}
	return human.Count(int64(l.hiddenProbes)) + " probes hidden"
}

// probesNote follows a number that is computed from offsets.
func (l *list) probesNote() string {
	if l.hiddenProbes == 0 {
		return ""
	}
	return " with probes"
}
