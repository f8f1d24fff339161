package records

import (
	"fmt"
	"slices"

	"kdrill/tui/widgets/ui"
)

// namedRecord is the record that the name of the screen selects, as in "orders/0@12".
type namedRecord struct {
	offset   *int64 // nil if the name has none
	wanted   *int64 // the offset to open as soon as it is read
	isInList bool   // the record is only selected
}

// wasOpenedAt reports whether the screen was opened only to show the record at an offset.
func (n *namedRecord) wasOpenedAt(offset int64) bool {
	return n.offset != nil && *n.offset == offset && !n.isInList
}

// openWanted opens the record that the name of the screen selects. It never opens another one instead.
func (s *Screen) openWanted() {
	wanted, rows := s.named.wanted, s.list.rows
	if wanted == nil || (len(rows) == 0 && !s.session.Progress.Live) {
		return
	}
	s.named.wanted = nil

	exists := len(rows) > 0 && rows[0].Offset == *wanted
	if exists && !s.named.isInList {
		s.detail.Open()
	} else {
		s.detail.Close()
	}
	if !exists {
		const text = "%s/%d has no record at offset %d: it may have been deleted or compacted."
		s.session.Note = fmt.Sprintf(text, s.session.Topic, s.session.Partitions[0], *wanted)
	}
}

// reopen returns to what the name of the screen selects: a record, or the newest records. A search keeps its results, and the tail of a
// group returns to its commit in [Screen.takeSelection].
func (s *Screen) reopen() []ui.Request {
	source, start := parseName(s.session.Name)
	source.Schema = s.session.Schema
	switch {
	case s.named.wanted != nil: // it is still being read
		s.named.isInList = false
		return nil
	case s.named.offset != nil:
		s.SetFilter("")
		s.filter.since, s.filter.until, s.filter.stored = "", "", ""
		s.named.wanted, s.named.isInList = s.named.offset, false
	case s.session.IsSearch(), s.session.Group != "":
		return nil
	case s.list.follow && !s.session.Latest && slices.Equal(source.Partitions, s.session.Partitions):
		s.detail.Close()
		return s.focusList()
	}
	return s.restartOn(source, start)
}
