package records

import (
	"cmp"
	"slices"

	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

const noRecord = "no record is selected"

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key { return limitToScope(s.allKeys(), s.session) }

func (s *Screen) allKeys() []ui.Key {
	if s.focus == onValues {
		return s.valueKeys()
	}
	if s.focus == onStrip {
		return s.stripKeys()
	}
	const most = 1 << 24 // more than any number of rows or lines
	keys := []ui.Key{
		{Keys: "down j", Does: "next record", Task: ui.Navigating, Act: func() []ui.Request { return s.move(1) }},
		{Keys: "up k", Does: "previous record", Task: ui.Navigating, Act: func() []ui.Request { return s.move(-1) }},
		{Keys: "pgdown ctrl+d", Does: "a page down", Task: ui.Navigating, Act: func() []ui.Request { return s.move(s.list.page) }},
		{Keys: "pgup ctrl+u", Does: "a page up", Task: ui.Navigating, Act: func() []ui.Request { return s.move(-s.list.page) }},
		{Keys: "home g", Does: "first record; loads older ones", Task: ui.Navigating, Act: func() []ui.Request { return s.move(-most) }},
	}
	if r := s.list.selected(); s.detail.IsOpen() && r != nil { // the list is empty while Refresh reads it again
		step := func(by int) func() []ui.Request { return func() []ui.Request { return s.choose(s.list.cursor() + by) } }
		keys = append(keys,
			ui.Key{Keys: "right", Does: "next record", Hint: "next", Act: step(1)},
			ui.Key{Keys: "left", Does: "previous record", Hint: "previous", Act: step(-1)},
			ui.Key{Keys: "end G", Does: "last line", Task: ui.Navigating, Act: func() []ui.Request { return s.move(most) }},
			ui.Key{Keys: "esc q backspace", Does: "back to the list", Hint: "back", Act: s.closeRecord},
		)
		keys = append(keys, s.detail.Keys()...)
		keys = append(keys, ui.Key{Keys: "w", Does: "save the value to a file, however large", Hint: "save", Act: s.saveValue})
		keys = append(keys, s.deadLetters.keys(r, s.list.marks, s.session, &s.data)...)
		keys = append(keys, ui.WithoutHints(s.target.faultKeys(s.session, &s.list, s.data))...)
		return append(append(keys, followKey(r), topicKey(r, s.session), s.writerKey()), s.actions()...)
	}
	return slices.Concat(keys, s.escapeKeys(), s.listKeys())
}

// escapeKeys returns nothing while esc has its usual meaning.
func (s *Screen) escapeKeys() []ui.Key {
	switch {
	case s.session.IsSearching() && s.filter.restored == "":
		return []ui.Key{{Keys: "esc", Does: "stop the search", Hint: "stop", Act: s.stop}}
	case s.session.IsSearch() && s.filter.text != "" && len(s.list.marks) == 0:
		return []ui.Key{{Keys: "esc", Does: "go back", Task: ui.Navigating, Act: func() []ui.Request { return ui.InOrder(ui.Back{}) }}}
	case s.session.IsSearch():
	case s.filter.text != "" || s.filter.hasRange():
		const does = "show all records around the selected one"
		return []ui.Key{{Keys: "esc", Does: does, Label: "clear the search", Hint: "clear search", Act: s.unfilter}}
	}
	return nil
}

func (s *Screen) listKeys() []ui.Key {
	r := s.list.selected()
	open := ui.Key{
		Keys: "enter d", Label: "open the record", Hint: "open", Act: s.enter,
		Does: `open the record; "read by" only means that a group has committed it`,
	}
	mark := ui.Key{Keys: "space", Does: "mark the record, to compare, copy, save or send back several", Hint: "mark", Act: s.mark}
	produce := ui.Key{
		Keys: "p", Does: "produce one record", Task: ui.Changing, Hint: "produce", Not: s.data.Access.NoWrites,
		Act: s.produce,
	}
	if r != nil && traceKey(r).Keys != "" {
		open.Keys = "enter"
	}
	if r == nil {
		mark.Not = noRecord
	}
	if r == nil && s.session.Topic == "" {
		produce.Not = cmp.Or(produce.Not, noRecord)
	}

	keys := []ui.Key{
		s.pauseKey(), s.lostKey(),
		{Keys: "end G", Does: "newest record, and follow", Task: ui.Navigating, Act: s.newest},
		open,
	}
	keys = append(append(keys, s.viewKeys()...), mark, s.markAllKey(), s.list.marks.compareKey(s.session, &s.data))
	return append(slices.Concat(keys, s.actions(), s.target.faultKeys(s.session, &s.list, s.data)),
		s.writerKey(),
		verbs.MeasureKey(s.data, s.session.Topic, ""),
		ui.Key{
			Keys: "w", Does: "save the marked records, or all that match, as JSON or CSV", Label: "save records", Hint: "save",
			Act: s.save,
		},
		s.copyToTopicKey(),
		ui.Key{Keys: "J", Does: "jump to a time, an offset or one partition", Hint: "jump", Act: s.askStart},
		topicKey(r, s.session),
		produce,
		ui.Key{
			Keys: "n", Does: "create a topic", Task: ui.Changing, Not: s.data.Access.NoWrites,
			Act: func() []ui.Request { return ask.NewTopic(s.data) },
		},
		ui.Key{Does: "choose columns", Act: s.askColumns},
		ui.Key{Does: "show or hide sizes", Act: s.list.toggleSizes},
		ui.Key{
			Does: "choose a schema file for the values", Label: "choose a schema file", Not: s.session.NotWholeTopic(),
			Act: s.askSchema,
		},
		followKey(r),
		s.session.SearchedScope().CountKey(""),
	)
}

// copyToTopicKey copies the marked records, or else those that match. The copy reads them again, by their offsets.
func (s *Screen) copyToTopicKey() ui.Key {
	k := ui.Key{Does: "copy the records to another topic, or those that match", Label: "copy to another topic", Task: ui.Changing}
	k.Not = cmp.Or(s.data.Access.NoWrites, s.session.NotWholeTopic())
	k.Act = func() []ui.Request { return ask.CopyRecords(s.data, s.session.Topic, s.filter.text) }
	if len(s.list.marks) == 0 {
		return k
	}

	k.Does = "copy the records that are marked to another topic"
	k.Act = func() []ui.Request { return ask.CopyRecords(s.data, s.session.Topic, s.list.marks.positionFilter()) }
	for _, r := range s.list.marks {
		if s.session.Lost.Has(&r) {
			k.Not = cmp.Or(k.Not, ui.Keyed("a marked record is lost, so no broker has it: {w} saves it"))
		}
	}
	return k
}

// pauseKey returns the key that pauses the list, or follows again.
func (s *Screen) pauseKey() ui.Key {
	k := ui.Key{Keys: "f", Does: "follow new records, or freeze the list", Label: "freeze or follow", Hint: "follow", Act: s.toggleFollow}
	if s.list.follow {
		k.Hint = "freeze"
	}
	return k
}

func chooseTopic() []ui.Request { return []ui.Request{ui.Open{Screen: contract.TopicChoiceScreen}} }

func (s *Screen) fieldKeys() []ui.Key {
	return []ui.Key{
		{Keys: "right", Does: "next field", Hint: "next field", Act: func() []ui.Request { return s.moveField(1) }},
		{Keys: "left", Does: "previous field", Act: func() []ui.Request { return s.moveField(-1) }},
	}
}

// viewKeys returns the keys that show the records in another way.
func (s *Screen) viewKeys() []ui.Key {
	count := ui.Key{Keys: "%", Does: "count the values of the selected field", Label: "count values", Hint: "count", Act: s.openValues}
	var keys []ui.Key
	if r := s.list.selected(); r != nil {
		keys = s.deadLetters.keys(r, s.list.marks, s.session, &s.data)
	} else {
		count.Not = "no record is listed"
	}
	return slices.Concat(keys, s.fieldKeys(), []ui.Key{
		count,
		{Keys: "T", Does: "choose a time in the chart", Label: "choose a time", Hint: "time", Act: s.openStrip},
		{Keys: "V", Does: "raw values or fields", Hint: "raw", Act: func() []ui.Request {
			s.list.table.IsRaw = !s.list.table.IsRaw
			return nil
		}},
		{
			Keys: "L", Does: "only the latest value of each key, or all records", Label: "latest of each key", Hint: "latest",
			Act: s.toggleLatest,
		},
	})
}

// actions returns the keys for the selected record.
func (s *Screen) actions() []ui.Key {
	if s.list.selected() == nil {
		return s.copyResultKeys("c")
	}
	keys := []ui.Key{
		{Keys: "a", Does: "send the record again, edited", Task: ui.Changing, Hint: "send again", Not: s.notEdited(), Act: s.again},
		{Keys: "c", Does: "copy the value, the key, the headers, all", Label: "copy the record", Hint: "copy", Act: s.copy},
		{Keys: "e", Does: "edit it in $EDITOR, and send it again", Task: ui.Changing, Not: s.notEdited(), Act: s.edit},
		{Keys: "D", Does: "write a tombstone, which deletes its key", Task: ui.Changing, Not: s.notTombstone(), Act: s.tombstone},
	}
	for i := range keys {
		if keys[i].Task == ui.Changing {
			keys[i].Not = cmp.Or(s.notMarked(), keys[i].Not)
		}
	}
	return keys
}

// notMarked returns why an action is not possible while records are marked.
func (s *Screen) notMarked() string {
	switch {
	case len(s.list.marks) == 0 || s.detail.IsOpen():
		return ""
	case s.list.table.HasDeadLetters:
		return ui.Keyed("records are marked: press {O} to send them back, {w} to save them, esc to clear the marks")
	}
	return ui.Keyed("marked records can only be saved, copied or compared: press {w}, {c} or {=}, esc to clear the marks")
}
