package records

import (
	"fmt"

	"kdrill/tui/contract"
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

// selectNamed puts the cursor on the record in the screen's name, also if the user has left it before.
func (s *Screen) selectNamed(chosen contract.Selection) []ui.Request {
	if s.named.isInList = chosen.IsInList; !s.named.isInList || s.named.offset == nil || s.named.wanted != nil {
		return nil
	}
	s.SetFilter("")
	s.filter.since, s.filter.until, s.filter.stored = "", "", ""
	s.named.wanted = s.named.offset

	source, start := parseName(s.session.Name)
	source.Schema = s.session.Schema
	return s.restartOn(source, start)
}
