package overview

import (
	"slices"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// cursorKeys returns the keys that move the cursor. The arrows follow the picture, and j and k visit everything in turn.
func (s *Screen) cursorKeys() []ui.Key {
	key := func(names, does, hint string, move func()) ui.Key {
		return ui.Key{Keys: names, Does: does, Hint: hint, Task: ui.Navigating, Act: func() []ui.Request {
			move()
			return nil
		}}
	}
	page := max(s.data.Page/2, 1)
	return []ui.Key{
		key("right", "next card or pane", "", func() { s.moveSideways(1) }),
		key("left", "previous card or pane", "", func() { s.moveSideways(-1) }),
		key("down", "the row below", "", func() { s.moveVertically(1) }),
		key("up", "the row above", "", func() { s.moveVertically(-1) }),
		key("j", "next card or row", "", func() { s.move(1) }),
		key("k", "previous card or row", "", func() { s.move(-1) }),
		key("pgdown ctrl+d ctrl+f", "further down", "", func() { s.moveWithin(page) }),
		key("pgup ctrl+u ctrl+b", "further up", "", func() { s.moveWithin(-page) }),
		key("g home", "first card or row of the pane", "", func() { s.moveWithin(-s.list(s.focus()).length()) }),
		key("G end", "last card or row of the pane", "", func() { s.moveWithin(s.list(s.focus()).length()) }),
	}
}

func (s *Screen) hasCards() bool { return s.cardsPerRow(s.data.Columns, s.data.Page+leastPane) > 0 }

// choose moves the focus. A new finding does not take the cursor from a chosen pane.
func (s *Screen) choose(p pane) {
	s.chosen = p
	s.hasChosen = true
}

func (s *Screen) isSelected(node string) bool {
	return s.focus() == nodesPane && s.nodes.table.Selection() == node && s.data.ShownDrill() == nil
}

func (s *Screen) selectNode(name string) func() []ui.Request {
	return func() []ui.Request {
		s.choose(nodesPane)
		s.nodes.table.Select(name)
		return nil
	}
}

func (s *Screen) moveWithin(rows int) {
	s.choose(s.focus())
	table := &s.list(s.focus()).table
	table.Move(rows)
	table.Select(table.Selection()) // from now on, the cursor follows its row
}

// move goes to the next or the previous row, also in another pane.
func (s *Screen) move(by int) {
	table := &s.list(s.focus()).table
	if isAtEnd := by > 0 && table.Last() || by < 0 && table.First(); !isAtEnd {
		s.moveWithin(by)
	} else if s.movePane(by) {
		s.moveWithin(-by * s.list(s.focus()).length())
	}
}

// movePane goes to the next or the previous pane with rows, and reports whether there is one.
func (s *Screen) movePane(by int) bool {
	order := []pane{nodesPane, partitionsPane, topicsPane, absencesPane, groupsPane, findingsPane}
	for i := slices.Index(order, s.focus()) + by; 0 <= i && i < len(order) && !s.attention.fillsScreen(); i += by {
		if s.canFocus(order[i]) {
			s.choose(order[i])
			return true
		}
	}
	return false
}

func (s *Screen) moveSideways(by int) {
	if s.focus() == nodesPane && s.hasCards() {
		s.move(by)
		return
	}
	s.movePane(by)
}

// moveVertically goes from the brokers to the quorum, the clients and the panes, or back.
func (s *Screen) moveVertically(by int) {
	if s.focus() != nodesPane || !s.hasCards() {
		s.move(by)
		return
	}
	rows := slices.DeleteFunc([][]contract.Node{s.brokers, s.voters, s.clients}, func(row []contract.Node) bool { return len(row) == 0 })
	next := by + slices.IndexFunc(rows, func(row []contract.Node) bool {
		return slices.ContainsFunc(row, func(n contract.Node) bool { return s.isSelected(n.Name) })
	})
	if next < 0 || next >= len(rows) {
		s.movePane(by)
		return
	}
	s.selectNode(rows[next][0].Name)()
}
