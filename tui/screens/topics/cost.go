package topics

import (
	"slices"

	"kdrill/admin"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// costLines returns the share of the shown fault for the selected branch, or for the topics that pass the filter. It keeps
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
	isSelected, partitions := map[string]bool{}, 0
	for _, name := range names {
		if t, exists := f.Snapshot.Topic(name); exists && !t.Internal {
			isSelected[name], partitions = true, partitions+len(t.Partitions)
		}
	}

	fault, width := f.Facts.Shown(), f.Width-ui.Margin-ui.Indent
	name := "these topics"
	if len(names) == 1 {
		name = "this topic"
	}
	share := fault.DescribeShare(name, partitions, func(at admin.TopicPartition) bool { return isSelected[at.Topic] })
	if share == "" || !impact.IsOfCluster(fault.Fault.Main()) {
		return []ui.Line{failover.Headline(f.Names, fault, f.Facts.IsOfStep(), width)}
	}

	sentence, earlier := ui.Plain(ui.Clean(share)), ""
	if !fault.Fault.IsOpen() && !f.Facts.IsOfStep() {
		earlier = "Earlier, "
	}
	named := append(ui.Styled(themes.Strong, earlier+ui.Clean(fault.Names[0])+". "), sentence...)
	return []ui.Line{f.Names.Shorten(f.Names.FirstFitting(width, named, sentence), width)}
}
