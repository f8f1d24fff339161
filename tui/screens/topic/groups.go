package topic

import (
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

func newGroups() ui.Table { return ui.NewTable(wording.ReaderColumns()...) }

func (s *Screen) groupKeys() []ui.Key {
	group, none := s.groups.Selection(), ""
	if group == "" {
		none = "no group is selected"
	}
	var chosen contract.Selection
	if p := s.selected(); p != nil && s.partitions.WasMoved() {
		chosen.Partition = s.at(p)
	}
	writes := s.data.Access.NoWrites
	if writes == "" {
		writes = none
	}
	return []ui.Key{
		{
			Keys: "enter", Does: "open the group", Hint: "open", Not: none,
			Act: func() []ui.Request { return chosen.Open(contract.GroupScreen, group) },
		},
		{
			Keys: "e", Does: "change the committed offsets of the group", Task: ui.Changing, Hint: "reset offsets",
			Not: writes, Act: func() []ui.Request { return ask.ResetGroups(s.data, []string{group}) },
		},
	}
}
