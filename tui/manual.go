package tui

import (
	"cmp"
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/manage"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// everyScreen has a place for each screen of the console.
var everyScreen = append([]place{
	{"overview", ""},
	{"nodes", ""},
	{"log", "broker-1"},
	{"placement", ""},
	{"topics", ""},
	{"topic", "orders"},
	{"groups", ""},
	{"group", "billing"},
	{"records", ""},
	{"records", "orders"},
	{parts.SearchScreen, "*"},
	{parts.KeysScreen, "orders"},
	{"timeline", ""},
	{"coordinators", ""},
	{"znodes", ""},
	{"sessions", ""},
	{"faults", ""},
	{"fault", "f1"},
	{"drills", ""},
	{"drill", "tutorial"},
	{"clients", ""},
	{"client", "checkout-1"},
	{"actions", ""},
	{"manage", ""},
}, lists()...)

// lists returns the places of the lists for administration.
func lists() (all []place) {
	for _, k := range manage.Kinds {
		all = append(all, place{k.Name, k.Example})
	}
	return all
}

// titles are the names of screens without a tab.
var titles = map[place]string{
	{"log", "broker-1"}:          "Log of a node",
	{"placement", ""}:            "Placement",
	{"topic", "orders"}:          "A topic",
	{"group", "billing"}:         "A group",
	{"records", ""}:              "Records: choose a topic",
	{"records", "orders"}:        "Records of a topic",
	{parts.ZnodesScreen, ""}:     "Znodes",
	{parts.SessionsScreen, ""}:   "Sessions",
	{parts.SearchScreen, "*"}:    "Records of several topics",
	{parts.KeysScreen, "orders"}: "Records by key",
	{"faults", ""}:               "Faults",
	{"fault", "f1"}:              "A fault",
	{"drill", "tutorial"}:        "A drill",
	{"client", "checkout-1"}:     "Waits of a client",
	{"actions", ""}:              "Actions",
}

// KeyTable has the keys of one screen and its parts.
type KeyTable struct {
	Title string
	Keys  []ui.Key
}

// Keys returns the keys of the console and of every screen, for a cluster with this data.
func Keys(d parts.Data) (console []ui.Key, screens []KeyTable) {
	m := New(Config{})
	for _, p := range everyScreen {
		title := titles[p]
		if k, ok := manage.Find(p.screen); ok {
			title = k.Title
		}
		if i := slices.IndexFunc(tabs, func(s tab) bool { return s.name == p.screen }); title == "" {
			title = tabs[i].title
		}
		s := m.newScreen(p)
		s.Update(d)
		s.Update(parts.Batch{Name: p.arg, Batch: records.Batch{Progress: records.Progress{To: records.Place{}}, Records: []records.Record{{Value: []byte("{}")}}}})
		table := KeyTable{Title: title}
		for _, press := range []string{"", "right", "right", "enter"} { // the parts of a topic, then an open record
			k, _ := ui.Find(s.Keys(), press)
			k.Press()
			for _, k := range s.Keys() {
				if !slices.ContainsFunc(table.Keys, func(have ui.Key) bool { return have.Keys == k.Keys && have.Does == k.Does }) {
					table.Keys = append(table.Keys, k)
				}
			}
		}
		slices.SortStableFunc(table.Keys, func(a, b ui.Key) int { return cmp.Compare(a.Task, b.Task) })
		screens = append(screens, table)
	}
	return m.keys(), screens
}

// Words returns the commands that the console takes after a colon, each with its description.
func Words() (words [][2]string) {
	for _, o := range commands() {
		words = append(words, [2]string{o.names, o.does})
	}
	return words
}
