package records

import (
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// choose selects a row, and reads more records near the ends of the window.
func (s *Screen) choose(to int) []ui.Request {
	s.list.tracksCommit = false
	if len(s.list.rows) == 0 {
		switch {
		case s.session.Stream != session.Still || !s.session.IsUnfinished():
			return nil
		case s.session.Window.To == nil, s.session.ReadsNewest():
			return s.restart(s.session.Start)
		}
		return s.readNewer() // the search was stopped before it found anything
	}
	past := to >= len(s.list.rows)
	if past && s.session.Stream == session.Newer && s.session.Progress.Live && !s.list.onlyLost {
		s.list.follow, s.list.waiting = true, 0
		return nil
	}
	s.list.freezeAt(to, s.session.Window.To)
	s.detail.ScrollToTop()
	s.target.partition = s.list.chosen.Partition
	return s.more()
}

// move moves the cursor by rows, or scrolls an open record by lines.
func (s *Screen) move(by int) []ui.Request {
	if s.detail.IsOpen() {
		s.detail.Scroll(by)
		return nil
	}
	if s.list.follow && by >= 0 {
		return nil
	}
	return s.choose(s.list.cursor() + by)
}

// newest selects the latest record and follows new ones.
func (s *Screen) newest() []ui.Request {
	if s.session.Latest {
		return s.choose(len(s.list.rows) - 1)
	}
	s.list.waiting, s.list.tracksCommit = 0, false
	isComplete := s.session.ReadsNewest() && !s.session.Follows
	if (s.session.Stream == session.Newer || isComplete) && s.session.Progress.Live {
		s.list.follow = true
		s.list.onlyLost = false
		s.list.show(s.session, &s.filter)
		return nil
	}
	return s.restart(session.LastOnes(100))
}

func (s *Screen) toggleFollow() []ui.Request {
	if s.session.Latest {
		return s.toggleLatest()
	}
	if !s.list.follow {
		return s.newest()
	}
	return s.choose(len(s.list.rows) - 1)
}

func (s *Screen) enter() []ui.Request {
	if s.list.selected() == nil && s.filter.correction != "" {
		return s.searchFor(s.filter.correction)
	}
	if s.list.selected() == nil {
		return nil
	}
	s.detail.Open()
	return s.choose(s.list.cursor()) // it stays selected when others arrive
}

// closeRecord returns to the list, or from an original to its dead letter.
func (s *Screen) closeRecord() []ui.Request {
	if s.named.wasOpenedAt(s.list.chosen.Offset) {
		return []ui.Request{ui.Back{}}
	}
	s.detail.Close()
	return nil
}

func (s *Screen) toggleOnlyLost() []ui.Request {
	s.list.onlyLost = !s.list.onlyLost
	s.list.show(s.session, &s.filter)
	if s.list.onlyLost {
		return s.choose(0)
	}
	return s.choose(s.list.cursor())
}

func (s *Screen) moveField(by int) []ui.Request {
	s.list.table.MoveField(by)
	if s.focus == onValues {
		s.countValues(s.list.table.SelectedPath())
	}
	return nil
}

// mark marks or unmarks the selected record. It pauses the list, in which the record would otherwise scroll away.
func (s *Screen) mark() []ui.Request {
	r := s.list.selected()
	s.list.marks.set(r, !s.list.marks.has(r))
	return s.choose(min(s.list.cursor()+1, len(s.list.rows)-1))
}

// markAllKey marks or unmarks the listed records, and pauses the list like [Screen.mark].
func (s *Screen) markAllKey() ui.Key {
	return ui.Key{Keys: "ctrl+a", Does: "mark all listed records and pause, or unmark them", Task: ui.Navigating, Act: func() []ui.Request {
		if len(s.list.rows) == 0 {
			return nil
		}
		s.list.marks.toggleAll(s.list.rows)
		return s.choose(s.list.cursor())
	}}
}

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool {
	marked := len(s.list.marks) > 0
	s.list.marks = nil
	return marked
}

// selectClicked selects a row, also while another pane has the focus.
func (s *Screen) selectClicked(row int) []ui.Request {
	s.focusList()
	return s.choose(row)
}

func (s *Screen) focusList() []ui.Request {
	s.focus = onList
	s.recount(false)
	return nil
}
