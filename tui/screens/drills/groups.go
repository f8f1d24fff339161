package drills

import (
	"slices"

	"kdrill/cluster/drill/script"
)

// group is a heading in the list of drills.
type group struct {
	title   string
	shipped []string
}

// groups begins with the one for the user's files.
var groups = []group{
	{"Your drills", nil},
	{"Start here", []string{"tutorial"}},
	{"Brokers fail", []string{"full-disk", "hung-host", "lost-controller", "stalled-broker", "survive-loss", "two-brokers"}},
	{"Followers fall behind", []string{"acks", "slow-follower", "unclean-election"}},
	{"The network fails", []string{"cut-link", "cut-off-leader"}},
	{"Clients fail", []string{"client-errors", "consumers"}},
	{"Planned work", []string{"retire-broker", "rolling-restart", "upgrade"}},
}

// groupOf returns an index of groups.
func groupOf(d script.Drill) int {
	return max(0, slices.IndexFunc(groups, func(g group) bool { return d.File == "" && slices.Contains(g.shipped, d.Name) }))
}
