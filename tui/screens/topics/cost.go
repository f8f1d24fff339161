package topics

import (
	"slices"

	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// costLines returns the line with the cost of the shown fault for the selected branch, or for the topics that pass the filter. It keeps
// its place without a fault, so that no row moves.
func (s *Screen) costLines(f contract.Frame) []ui.Line {
	if s.tree == nil && s.Filter() == "" {
		return nil
	}
	if !f.Facts.HasFaults() {
		return []ui.Line{nil}
	}

	var names []string
	if s.tree != nil {
		names = s.tree.topicsOf(s.Selection())
	} else {
		names = slices.Collect(s.table.Shown())
	}
	fault := f.Facts.OfTopics(names)
	if fault == nil {
		return []ui.Line{nil}
	}
	return []ui.Line{failover.Headline(f.Names, *fault, f.Facts.IsOfStep(), f.Width-ui.Margin-ui.Indent)}
}
