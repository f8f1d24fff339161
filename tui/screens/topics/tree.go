package topics

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// separators end the parts of a topic's name. Kafka allows no other signs.
const separators = ".-_"

// branchSign follows the prefix in the ID of a branch. No topic has it.
const branchSign = "*"

func isBranch(id string) bool { return strings.HasSuffix(id, branchSign) }

// tree shows the topics of the list by the parts of their names. The topics are sorted, so a branch is a range of them. Only open
// branches are divided.
type tree struct {
	table  ui.Table
	topics []*made // that pass the filter, by name

	isOpen        map[string]bool // by ID, for the branches that the user has opened or folded
	foldedMatches map[string]bool // the same during a filter, which opens all others
	isFiltered    bool
}

func newTree() *tree {
	return &tree{table: ui.NewTable(treeFields.Columns()...), isOpen: map[string]bool{}, foldedMatches: map[string]bool{}}
}

func (s *Screen) fillTree() {
	t := s.tree
	t.isFiltered = s.Filter() != ""
	matches := map[string]bool{}
	if t.isFiltered {
		for id := range s.table.Shown() {
			matches[id] = true
		}
	}

	t.topics = slices.Grow(t.topics[:0], len(s.rows))
	for i := range s.rows {
		if one := &s.rows[i]; one.isListed && (!t.isFiltered || matches[one.topic.Name]) {
			t.topics = append(t.topics, one)
		}
	}
	rows := make([]ui.Row, 0, cmp.Or(len(t.table.Rows()), len(t.topics)))
	t.table.SetRows(t.addRows(rows, t.topics, "", 0), s.data.Now, s.data.Page)
	s.showMarks()
}

// addRows adds the rows of some topics that share a prefix.
func (t *tree) addRows(rows []ui.Row, topics []*made, prefix string, depth int) []ui.Row {
	indent, leafIndent := ui.Spaces(2*depth), ui.Spaces(2*depth+2)
	for all := len(topics); len(topics) > 0; {
		branch, longer := firstBranch(topics, prefix)
		topics = topics[len(branch):]
		if longer == "" {
			one := branch[0]
			rows = append(rows, ui.Row{ID: one.topic.Name, Cells: one.leafCells(prefix), Depth: depth, Lead: leafIndent})
			continue
		}

		id := longer + branchSign
		if _, isChosen := t.isOpen[id]; !isChosen && len(branch) == all && !t.isFiltered { // a single row would be all that there is to see
			t.isOpen[id] = true
		}
		row := ui.Row{ID: id, Cells: branchCells(longer[len(prefix):], branch), Depth: depth, Lead: indent + themes.Folded + " "}
		if !t.showsChildren(id) {
			rows = append(rows, row)
			continue
		}
		row.Lead = indent + themes.Unfolded + " "
		rows = t.addRows(append(rows, row), branch, longer, depth+1)
	}
	return rows
}

// firstBranch returns the topics that share the next part with the first one, and all the parts that they share. A topic that shares
// nothing more has no longer prefix.
func firstBranch(topics []*made, prefix string) (branch []*made, longer string) {
	first := topics[0].topic.Name
	rest := first[len(prefix):]
	signs := len(rest) - len(strings.TrimLeft(rest, separators)) // they belong to the next word, as in _schemas
	end := strings.IndexAny(rest[signs:], separators)
	if end < 0 {
		return topics[:1], ""
	}
	branch = withPrefix(topics, first[:len(prefix)+signs+end+1])
	if len(branch) == 1 {
		return branch, ""
	}

	last := branch[len(branch)-1].topic.Name
	shared := 0
	for shared < min(len(first), len(last)) && first[shared] == last[shared] {
		shared++
	}
	return branch, first[:strings.LastIndexAny(first[:shared], separators)+1]
}

// withPrefix returns the range of sorted topics that begin with a text.
func withPrefix(topics []*made, prefix string) []*made {
	topics = topics[sort.Search(len(topics), func(i int) bool { return topics[i].topic.Name >= prefix }):]
	return topics[:sort.Search(len(topics), func(i int) bool { return !strings.HasPrefix(topics[i].topic.Name, prefix) })]
}

func (t *tree) showsChildren(id string) bool {
	if t.isFiltered {
		return !t.foldedMatches[id]
	}
	return t.isOpen[id]
}

func (t *tree) setOpen(id string, isOpen bool) {
	if t.isFiltered {
		t.foldedMatches[id] = !isOpen
		return
	}
	t.isOpen[id] = isOpen
}

// below returns the topics of a row.
func (t *tree) below(id string) []*made {
	prefix, hasChildren := strings.CutSuffix(id, branchSign)
	topics := withPrefix(t.topics, prefix)
	switch {
	case hasChildren:
		return topics
	case len(topics) > 0 && topics[0].topic.Name == id:
		return topics[:1]
	}
	return nil
}

func (t *tree) topicsOf(id string) (names []string) {
	for _, one := range t.below(id) {
		names = append(names, one.topic.Name)
	}
	return names
}

// noteSelection has the console show the whole name of the selected row, which has only its last parts.
func (t *tree) noteSelection(selected *ui.Selected) {
	if row, exists := t.table.SelectedRow(); exists && row.Depth > 0 {
		selected.Note(row.ID, row.Cells[0].Text)
	}
}

// reveal selects a topic, and opens the branches above it.
func (s *Screen) reveal(topic string) {
	s.table.Select(topic)
	if s.tree == nil || topic == "" {
		return
	}
	for i := range topic {
		if strings.ContainsRune(separators, rune(topic[i])) {
			s.tree.setOpen(topic[:i+1]+branchSign, true)
		}
	}
	s.fillTree()
	s.tree.table.Select(topic)
}

// showMarks marks the rows of the tree whose topics are all marked.
func (s *Screen) showMarks() {
	s.tree.table.Unmark()
	if s.table.Marked() == 0 {
		return
	}
	for _, row := range s.tree.table.Rows() {
		s.tree.table.SetMark(row.ID, s.isMarked(row.ID))
	}
}

func (s *Screen) isMarked(id string) bool {
	return !slices.ContainsFunc(s.tree.below(id), func(one *made) bool { return !s.table.IsMarked(one.topic.Name) })
}
