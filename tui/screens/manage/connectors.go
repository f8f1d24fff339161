package manage

import (
	"cmp"
	"strings"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/internal/userfile"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var connectors = Kind{
	Name: contract.ConnectorsScreen, Also: "connect", Title: "Connectors", Does: "connectors of Kafka Connect and their tasks",
	Empty: "Kafka Connect has no connectors. Press {n} to create one from a file.",
	Page:  func(string) inspect.Page { return inspect.Connectors{} },
	Marks: true,
	Keys: func(s Selection) []ui.Key {
		var names []string
		for _, r := range s.All {
			names = append(names, r.ID)
		}
		row, _ := rowOf[connect.Connector](s)
		writes := cmp.Or(s.Data.Access.NoWrites, s.None)
		change := func(title, verb string, o operate.Operation, confirm string) func() []ui.Request {
			return func() []ui.Request {
				return []ui.Request{contract.Preview{Title: title + " " + named(names), Verb: verb, Of: o, Type: confirm}}
			}
		}
		turn := operate.TurnConnectors{Names: names, To: connect.Paused}
		verb, does := "Pause", "pause or resume the connector, or the marked ones"
		if row.State == connect.Paused || row.State == connect.Stopped {
			verb, turn.To = "Resume", connect.Running
		}
		return []ui.Key{
			{Keys: "P", Does: does, Task: ui.Changing, Hint: strings.ToLower(verb), Not: writes, Act: change(verb, verb, turn, "")},
			{Keys: "X", Does: "stop the connector, or the marked ones, and end their tasks", Task: ui.Changing, Hint: "stop", Not: writes, Act: change("Stop", "Stop", operate.TurnConnectors{Names: names, To: connect.Stopped}, "")},
			{Keys: "R", Does: "restart the connector, or the marked ones, with their tasks", Task: ui.Changing, Hint: "restart", Not: writes, Act: change("Restart", "Restart", operate.RestartConnectors{Names: names, Tasks: true}, "")},
			{
				Does: "restart only what has failed", Task: ui.Changing, Not: writes,
				Act: change("Restart what has failed of", "Restart",
					operate.RestartConnectors{Names: names, Tasks: true, OnlyFailed: true}, ""),
			},
			{Keys: "n", Does: "create or change a connector from a file", Task: ui.Changing, Hint: "new", Not: s.Data.Access.NoWrites, Act: func() []ui.Request { return applyConnector(s.Data) }},
			{Keys: "D", Does: "delete the connector, or the marked ones", Task: ui.Changing, Hint: "delete", Not: writes, Act: change("Delete", "Delete", operate.DeleteConnectors{Names: names}, named(names))},
		}
	},
}

// named returns the name of one connector, or the number of them.
func named(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return human.Plural(len(names), "connector")
}

func applyConnector(d contract.Data) []ui.Request {
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title:  "Create or change a connector",
		Verb:   "preview",
		Fields: []form.Field{{Name: "file", Help: "JSON or properties with the name and settings of the connector"}},
		Line: func(v form.Values) string {
			return d.Line(operate.ConfigureConnector{File: cmp.Or(v.Raw("file"), "FILE")})
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			path := v.Get("file")
			text, err := userfile.Bytes(path)
			if err != nil {
				return nil, err
			}
			o, err := operate.ParseConnector(path, text, "")
			return []ui.Request{contract.Preview{Title: "Configure " + o.Name, Verb: "Apply", Of: o, Form: dialog}}, err
		},
	})
	return []ui.Request{ui.Ask{Overlay: dialog}}
}
