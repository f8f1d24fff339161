package placement

import (
	"cmp"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	none := ""
	if len(s.rows) == 0 {
		none = "no partition is selected"
	}
	toggle := func(option *bool) func() []ui.Request {
		return func() []ui.Request {
			*option, s.selected = !*option, admin.TopicPartition{}
			s.fill()
			return nil
		}
	}
	move := func(by int) func() []ui.Request { return func() []ui.Request { return s.move(by) } }
	page := max(s.data.Page-framing, 1)
	keys := []ui.Key{
		{
			Keys: "right", Does: "what if the next rack, broker or host dies? Nothing is changed", Label: "next loss",
			Hint: "preview failure",
			Act:  func() []ui.Request { return s.turn(1) },
		},
		{Keys: "left", Does: "what if the previous one dies?", Label: "previous loss", Act: func() []ui.Request { return s.turn(-1) }},
	}
	return append(append(keys, s.faultKeys()...),
		ui.Key{Keys: "enter", Does: "open the topic", Hint: "open", Not: none, Act: func() []ui.Request {
			s.returns = true
			return s.selection().Open(contract.TopicScreen, s.topic(s.rows[s.at]).Name)
		}},
		ui.Key{
			Keys: "v", Does: "switch between a row for each topic and for each partition",
			Label: "by topic or partition", Hint: "by topic", Act: toggle(&s.byTopic),
		},
		ui.Key{
			Keys: "i", Does: "show all internal topics, or only those with a problem",
			Label: "show or hide internal topics", Act: toggle(&s.internal),
		},
		ui.Key{
			Keys: "E", Does: "elect the preferred leaders of all partitions", Task: ui.Rehearsing, Not: s.data.Access.NoWrites,
			Act: func() []ui.Request { return verbs.AskElect(nil) },
		},
		ui.Key{Keys: "j down", Does: "next row", Task: ui.Navigating, Act: move(1)},
		ui.Key{Keys: "k up", Does: "previous row", Task: ui.Navigating, Act: move(-1)},
		ui.Key{Keys: "g home", Does: "first row", Task: ui.Navigating, Act: move(-len(s.rows))},
		ui.Key{Keys: "G end", Does: "last row", Task: ui.Navigating, Act: move(len(s.rows))},
		ui.Key{Keys: "pgdown ctrl+d", Does: "a page down", Task: ui.Navigating, Act: move(page)},
		ui.Key{Keys: "pgup ctrl+u", Does: "a page up", Task: ui.Navigating, Act: move(-page)},
	)
}

// selection returns the selected partition, and the broker whose loss is shown.
func (s *Screen) selection() (chosen contract.Selection) {
	if r := s.rows[s.at]; r.partition != wholeTopic {
		chosen.Partition = admin.TopicPartition{Topic: s.topic(r).Name, Partition: s.topic(r).Partitions[r.partition].ID}
	}
	if names := s.chosen.Names(); len(names) == 1 {
		chosen.Node = names[0]
	}
	return chosen
}

// faultKeys returns the keys that cause the chosen loss, or undo it. The map then shows the present, so that the user
// sees the leaders move.
func (s *Screen) faultKeys() (keys []ui.Key) {
	unchosen := ""
	if !s.supposes() {
		unchosen = "no rack or broker is chosen: press right"
	}
	for _, k := range verbs.FaultsKeys(s.data, s.chosen.Names()) {
		if k.Keys == "" {
			continue
		}
		verb := k.Act()[0].(cluster.Order).Verb
		if unchosen != "" && verb == cluster.Resume {
			verb = cluster.Pause
		}
		k.Does, k.Hint = string(verb)+" the chosen rack, broker or host", ""
		if k.Not != "" {
			k.Not = ui.Keyed("none of the chosen nodes is running: {R} starts them")
		}
		k.Not = cmp.Or(s.data.Access.NoFaults, unchosen, k.Not)
		if verb == cluster.Kill && k.Not == "" {
			k.Hint = "kill " + s.chosen.String()
		}
		k.Act = func() []ui.Request {
			return []ui.Request{fault.OrderFor(verb, s.chosen, s.data.Status, s.data.Snapshot)}
		}
		keys = append(keys, k)
	}
	return keys
}
