package verbs

import (
	"slices"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// ZooKeeperKeys open the other screens of the ZooKeeper tab. The next one has a key.
func ZooKeeperKeys(d contract.Data, here ui.ScreenName) []ui.Key {
	type view struct {
		screen     ui.ScreenName
		what, hint string
		not        string
	}
	views := []view{
		{contract.CoordinatorsScreen, "the ZooKeeper nodes, with their roles and progress", "members", ""},
		{contract.ZnodesScreen, "the znodes", "znodes", contract.NoZooKeeper(d)},
		{contract.SessionsScreen, "the sessions and their owners", "sessions", contract.NoZooKeeper(d)},
	}
	at := slices.IndexFunc(views, func(v view) bool { return v.screen == here })
	var keys []ui.Key
	for _, v := range slices.Concat(views[at+1:], views[:at]) {
		keys = append(keys, ui.Key{
			Does: "switch to " + v.what, Label: "show the " + v.hint, Hint: v.hint, Not: v.not,
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: v.screen}} },
		})
	}
	keys[0].Keys = "v"
	return keys
}
