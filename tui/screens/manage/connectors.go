package manage

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

var connectors = Kind{
	Name: contract.ConnectorsScreen, Also: "connect", Title: "Connectors", Does: "connectors of Kafka Connect and their tasks",
	Empty: "Kafka Connect has no connectors. Press {n} to create one from a file.",
	Page:  func(string) inspect.Page { return inspect.Connectors{IsBrief: true} },
	Joined: func(s *admin.Snapshot) inspect.Page {
		if s.GroupsAt.IsZero() {
			s = nil
		}
		return inspect.Connectors{IsBrief: true, Cluster: s}
	},
	Interest: interests.Interest{Groups: true, Connectors: true},
	More:     func(name string) inspect.Page { return inspect.ConnectorProgress{Name: name} },
	Detail:   connectorDetail,
	Marks:    true,
	Keys:     connectorKeys,
}

func connectorKeys(s Selection) []ui.Key {
	c, _ := rowOf[inspect.Connector](s)
	var names []string
	for _, r := range s.All {
		names = append(names, r.ID)
	}
	writes := cmp.Or(s.Data.Access.NoWrites, s.None)
	change := func(key ui.Key, p contract.Preview) ui.Key {
		p.Title = cmp.Or(p.Title, p.Verb) + " " + named(names)
		key.Task, key.Not = ui.Changing, cmp.Or(writes, key.Not)
		key.Act = func() []ui.Request { return []ui.Request{p} }
		return key
	}
	turn := contract.Preview{Verb: "Pause", Of: operate.TurnConnectors{Names: names, To: connect.Paused}}
	if state := c.Connector.State; state == connect.Paused || state == connect.Stopped {
		turn = contract.Preview{Verb: "Resume", Of: operate.TurnConnectors{Names: names, To: connect.Running}}
	}
	only, several := ui.Only(names, "connector")
	restart, stop := "restart", ""
	if isOrphan := len(c.In(verdict.ConnectorNotReading,
		verdict.ConnectorWorkerSilent)) > 0; isOrphan { // only a stop moves its tasks at once
		restart, stop = "", "stop, then resume"
	}

	keys := []ui.Key{
		change(
			ui.Key{Keys: "R", Does: "restart the connector, or the marked ones, with their tasks", Hint: restart},
			contract.Preview{Verb: "Restart", Of: operate.RestartConnectors{Names: names, Tasks: true}},
		),
		change(ui.Key{Keys: "P", Does: "pause or resume the connector, or the marked ones", Hint: strings.ToLower(turn.Verb)}, turn),
		{
			Keys: "e", Does: "edit the configuration of the connector", Task: ui.Changing, Hint: "edit", Not: writes,
			Act: func() []ui.Request { return editConnector(s.Data, c.Connector) },
		},
	}
	return append(append(keys, connectorViewKeys(s, &c)...),
		change(
			ui.Key{Keys: "X", Does: "stop the connector, or the marked ones, and end their tasks", Hint: stop},
			contract.Preview{Verb: "Stop", Of: operate.TurnConnectors{Names: names, To: connect.Stopped}},
		),
		change(ui.Key{Does: "restart only what has failed"}, contract.Preview{
			Title: "Restart what has failed of",
			Verb:  "Restart",
			Of:    operate.RestartConnectors{Names: names, Tasks: true, OnlyFailed: true},
		}),
		change(ui.Key{Does: "reset the offsets of a stopped connector", Destroys: true, Not: several}, contract.Preview{
			Title: "Reset the offsets of", Verb: "Reset", Of: operate.ResetConnector{Name: only}, Type: only,
			Needless: "Connector " + only + " has no offsets.",
		}),
		ui.Key{
			Keys: "n", Does: "create or change a connector from a file", Task: ui.Changing, Hint: "new", Not: s.Data.Access.NoWrites,
			Act: func() []ui.Request { return applyConnector(s.Data) },
		},
		change(
			ui.Key{Keys: "D", Does: "delete the connector, or the marked ones", Hint: "delete"},
			contract.Preview{Verb: "Delete", Of: operate.DeleteConnectors{Names: names}, Type: named(names)},
		),
	)
}

// connectorViewKeys returns the keys that change nothing.
func connectorViewKeys(s Selection, c *inspect.Connector) []ui.Key {
	topics := c.Topics
	if progress, isRead := progressOf(s); isRead && len(topics) == 0 {
		topics = progress.Topics
	}
	var pages, tails []ui.Key
	if c.Group != "" {
		pages = append(pages, openItem("group "+c.Group, contract.GroupScreen, c.Group))
	}
	for _, topic := range topics {
		pages = append(pages, openItem("topic "+topic, contract.TopicScreen, topic))
		tails = append(tails, openItem(topic, contract.RecordsScreen, topic))
	}

	traces := ui.Key{Keys: "d", Does: "show the stack traces", Hint: "stack trace", Not: s.None}
	traces.Act = func() []ui.Request { return []ui.Request{ui.Ask{Overlay: document(c.Name, c.Traces())}} }
	if c.Trace == "" && !slices.ContainsFunc(c.Connector.Tasks, func(t connect.Task) bool { return t.Trace != "" }) {
		traces.Hint, traces.Not = "", cmp.Or(s.None, "the connector has no stack trace")
	}
	whole := ui.Key{Keys: "enter", Does: "read the configuration, the stack traces and the offsets", Hint: "read", Not: s.None}
	whole.Act = func() []ui.Request { return []ui.Request{ui.Ask{Overlay: document(c.Name, s.Row.Text+offsetsText(s))}} }

	unknown := cmp.Or(s.None, "its topics are unknown")
	return []ui.Key{
		traces,
		choose(ui.Key{
			Keys: "v", Does: "switch to its group or to one of its topics",
			Label: "open its group or topic", Hint: "group, topics",
		}, "Open", pages, unknown),
		choose(ui.Key{Keys: "t", Does: "tail one of its topics", Hint: "tail"}, "Tail", tails, unknown),
		whole,
	}
}

func openItem(text string, screen ui.ScreenName, subject string) ui.Key {
	return ui.Key{Does: text, Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: screen, Arg: subject}} }}
}

// choose completes a key that acts on its only item, or opens a menu of several.
func choose(key ui.Key, title string, items []ui.Key, none string) ui.Key {
	key.Act = func() []ui.Request { return []ui.Request{ui.Ask{Overlay: ui.NewMenu(title, items)}} }
	switch len(items) {
	case 0:
		key.Not = none
	case 1:
		key.Act = items[0].Act
	}
	return key
}

// named returns the name of one connector, or the number of them.
func named(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return human.Plural(len(names), "connector")
}
