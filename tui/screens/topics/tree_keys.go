package topics

import (
	"slices"
	"strings"

	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) viewKey() ui.Key {
	hint := "tree"
	if s.tree != nil {
		hint = "list"
	}
	return ui.Key{
		Keys: "v", Does: "switch between the list and a tree of the names' parts",
		Label: "list or tree", Hint: hint, Act: func() []ui.Request {
			s.switchView()
			return nil
		},
	}
}

// switchView keeps the order, and a topic that the user has selected.
func (s *Screen) switchView() {
	order, wasMoved := s.shown().Order(), s.shown().WasMoved()
	selected := s.Selection()
	if s.tree == nil {
		s.tree = newTree()
		s.fillTree()
	} else {
		if topics := s.tree.below(selected); len(topics) > 0 {
			selected = topics[0].topic.Name
		}
		s.tree = nil
	}

	s.shown().SortBy(-1, false)
	s.shown().SortAs(order)
	if wasMoved {
		s.reveal(selected)
	}
}

// withTreeKeys adds the keys of the tree. On a branch, enter folds it.
func (s *Screen) withTreeKeys(keys []ui.Key) []ui.Key {
	id := s.Selection()
	act := func(change func()) func() []ui.Request {
		return func() []ui.Request {
			change()
			return nil
		}
	}

	mark := ui.Key{Keys: "space", Does: "mark or unmark the topic, or all topics of the branch", Task: ui.Navigating, Act: act(s.markRow)}
	if isBranch(id) {
		isOpen := s.tree.showsChildren(id)
		fold := ui.Key{Keys: "enter d", Does: "open or fold the branch", Hint: "unfold", Act: act(func() { s.setOpen(id, !isOpen) })}
		if isOpen {
			fold.Hint = "fold"
		}
		keys = slices.DeleteFunc(keys, func(k ui.Key) bool { return k.Keys == "enter" || k.Keys == "d" })
		keys = slices.Insert(keys, 0, fold)
		mark.Hint = "mark " + human.Counted(len(s.tree.below(id)), "topic")
		if s.tree.table.IsMarked(id) {
			mark.Hint = "unmark"
		}
	}

	return s.tree.table.With(append(keys, mark, ui.MarkAllKey(s.markAll),
		ui.Key{Keys: "right", Does: "open the branch", Task: ui.Navigating, Act: act(func() { s.setOpen(id, true) })},
		ui.Key{Keys: "left", Does: "fold the branch, or go to the one above", Task: ui.Navigating, Act: act(s.goUp)},
	))
}

func (s *Screen) setOpen(id string, isOpen bool) {
	if isBranch(id) {
		s.tree.setOpen(id, isOpen)
		s.tree.table.Select(id) // from now on, the cursor follows its row
		s.fillTree()
	}
}

func (s *Screen) goUp() {
	id := s.Selection()
	if isBranch(id) && s.tree.showsChildren(id) {
		s.setOpen(id, false)
		return
	}
	for _, row := range slices.Backward(s.tree.table.Rows()) {
		if prefix, hasChildren := strings.CutSuffix(row.ID, branchSign); hasChildren && row.ID != id && strings.HasPrefix(id, prefix) {
			s.tree.table.Select(row.ID)
			return
		}
	}
}

// markRow marks or unmarks the topics of the selected row. After a topic, the cursor moves on, as in the list.
func (s *Screen) markRow() {
	id := s.Selection()
	isMarked := s.isMarked(id)
	for _, name := range s.tree.topicsOf(id) {
		s.table.SetMark(name, !isMarked)
	}
	s.showMarks()

	if !isBranch(id) {
		s.tree.table.Move(1)
		s.tree.table.Select(s.Selection())
	}
}

// markAll includes the topics of folded branches.
func (s *Screen) markAll() {
	s.table.MarkAll()
	s.showMarks()
}
