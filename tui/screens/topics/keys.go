package topics

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Keys implements contract.Screen. The keys act on the marked topics, or on the selected one. A branch can be read as a whole, but
// it must be marked for a change.
func (s *Screen) Keys() []ui.Key {
	topic := s.selectedTopic()
	none, noRow := "", ""
	switch {
	case s.Selection() == "":
		noRow = "no topic is selected"
		none = noRow
	case topic == "" && s.table.Marked() == 0:
		none = ui.Keyed("this is a branch: press {space} to mark its topics")
	}
	writes := cmp.Or(s.data.Access.NoWrites, none)
	var chosen []string
	if none == "" {
		chosen = s.Chosen()
	}
	one, several := ui.Only(chosen, "topic")
	configs := writes
	if several == "" { // they can be read everywhere
		configs = none
	}
	open := func(screen ui.ScreenName) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{ui.Open{Screen: screen, Arg: topic}} }
	}
	tail := func() []ui.Request {
		topics := s.Chosen()
		if len(topics) > 1 {
			return contract.Scope{Topics: topics}.Search()
		}
		return []ui.Request{ui.Open{Screen: contract.RecordsScreen, Arg: topics[0]}}
	}
	keys := []ui.Key{
		{Keys: "enter", Does: "open the topic", Hint: "open", Not: noRow, Act: open(contract.TopicScreen)},
		{Keys: "d", Does: "show details of the topic", Not: noRow, Act: open(contract.TopicScreen)},
		{Keys: "t", Does: "tail its records, or those of the marked topics", Hint: "tail", Not: noRow, Act: tail},
		{Keys: "*", Does: "search the listed topics, or the marked ones, to find records", Hint: "search", Act: s.find},
		ask.ClientKey(s.data, ask.ClientFor{Topic: one, Not: cmp.Or(none, several)}),
		verbs.MeasureKey(s.data, one, cmp.Or(none, several)),
		{
			Keys: "p", Does: "produce one record", Task: ui.Changing, Hint: "produce",
			Not: cmp.Or(writes, several), Act: func() []ui.Request { return ask.NewRecord(s.data, one) },
		},
		{
			Keys: "n", Does: "create a topic", Task: ui.Changing, Hint: "new topic",
			Not: s.data.Access.NoWrites, Act: func() []ui.Request { return ask.NewTopic(s.data) },
		},
		{
			Keys: "e", Does: "show and change its configs, or change one of the marked topics",
			Label: "show and change configs", Task: ui.Changing, Not: configs,
			Act: func() []ui.Request { return ask.ConfigureTopics(s.data, chosen) },
		},
		{Does: "add partitions", Task: ui.Changing, Not: cmp.Or(writes, several), Act: func() []ui.Request {
			return ask.AddPartitions(s.data, one)
		}},
		{
			Keys: "D", Does: "delete the topic, or the marked topics", Task: ui.Changing, Hint: "delete", Not: writes,
			Act: func() []ui.Request { return verbs.DropTopics(chosen) },
		},
		{
			Keys: "E", Does: "elect the preferred leaders of the topic, or of the marked topics",
			Task: ui.Rehearsing, Not: writes, Act: s.elect,
		},
		{
			Keys: "m", Does: "move replicas, or change their number", Task: ui.Changing, Not: writes,
			Act: func() []ui.Request {
				return ask.MoveTopics(s.data, chosen, nil)
			},
		},
		{Keys: "i", Does: "show or hide internal topics", Hint: "internal", Act: func() []ui.Request {
			s.internal = !s.internal
			s.fill()
			return nil
		}},
	}
	keys = append(keys, contract.Scope{Topics: chosen}.CountKey(none))
	keys = append(keys, s.unusedKey(), s.cleanupKey(), s.compareKey(chosen))
	keys = append(keys, ui.Key{Keys: "F", Does: "show only topics with problems, or all", Act: func() []ui.Request {
		s.faults = !s.faults
		s.fill()
		return nil
	}})
	if s.pick {
		keys[0] = ui.Key{Keys: "enter", Does: "tail the records of the topic, or of the marked ones", Hint: "tail", Not: noRow, Act: tail}
		keys[2].Hint = ""
	}
	keys = append(keys, ask.TopicKeys(s.data, chosen)...)
	keys = append(keys, s.viewKey())
	if s.tree != nil {
		return s.withoutLetters(s.withTreeKeys(keys))
	}
	return s.withoutLetters(s.table.With(keys))
}

// find opens the search, and the line for its filter.
func (s *Screen) find() []ui.Request {
	var scope contract.Scope
	switch {
	case s.table.Marked() > 0 || isBranch(s.Selection()):
		scope.Topics = s.Chosen()
	case s.Filter() != "":
		if scope.Topics = slices.Sorted(s.table.Shown()); scope.Topics == nil {
			return ui.InOrder(ui.Warning("The filter shows no topic to search: press esc to see all."))
		}
	}
	return append(scope.Search(), contract.AskFilter{})
}

func (s *Screen) elect() []ui.Request {
	var all []admin.TopicPartition
	for _, name := range s.Chosen() {
		t, ok := s.data.Snapshot.Topic(name)
		for i := 0; ok && i < len(t.Partitions); i++ {
			all = append(all, admin.TopicPartition{Topic: t.Name, Partition: t.Partitions[i].ID})
		}
	}
	if len(all) == 0 { // an election without partitions would elect all leaders
		return nil
	}
	return verbs.AskElect(all)
}
