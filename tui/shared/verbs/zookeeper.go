package verbs

import (
	"slices"

	"kdrill/tui/parts"
	"kdrill/tui/widgets/ui"
)

// ZooKeeperKeys open the other screens of the ZooKeeper tab. The next one has a key.
func ZooKeeperKeys(d parts.Data, here ui.ScreenName) []ui.Key {
	type view struct {
		screen     ui.ScreenName
		what, hint string
		not        string
	}
	views := []view{
		{parts.CoordinatorsScreen, "the ZooKeeper nodes, with their roles and progress", "members", ""},
		{parts.ZnodesScreen, "the znodes", "znodes", parts.NoZooKeeper(d)},
		{parts.SessionsScreen, "the sessions and their owners", "sessions", parts.NoZooKeeper(d)},
	}
	at := slices.IndexFunc(views, func(v view) bool { return v.screen == here })
	var keys []ui.Key
	for _, v := range slices.Concat(views[at+1:], views[:at]) {
		keys = append(keys, ui.Key{
			Does: "switch to " + v.what, Hint: v.hint, Not: v.not,
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: v.screen}} },
		})
	}
	keys[0].Keys = "v"
	return keys
}
