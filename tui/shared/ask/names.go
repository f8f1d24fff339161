// Package ask has the forms that several screens open, and the keys that lead to them. A form for one screen stays in its package.
//
// A function takes the console's data and returns a form, or the requests that open it. The form turns its values into an
// operation, whose command line it shows. What a form needs beyond the data arrives as the answer to a request.
//
// Like screens, forms run on the root model's goroutine, and neither block nor read a clock.
package ask

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// TopicNames returns the user's topics, for completion.
func TopicNames(d contract.Data) (names []string) {
	for _, t := range cmp.Or(d.Snapshot, &admin.Snapshot{}).Topics {
		if !t.Internal {
			names = append(names, t.Name)
		}
	}
	return names
}

// GroupNames returns the groups, for completion.
func GroupNames(d contract.Data) (names []string) {
	groups := cmp.Or(d.Snapshot, &admin.Snapshot{}).Groups
	for i := range groups {
		names = append(names, groups[i].ID)
	}
	return names
}

func brokerNames(d contract.Data) (names []string) {
	for _, b := range cmp.Or(d.Snapshot, &admin.Snapshot{}).Brokers {
		if b.Registered {
			names = append(names, admin.NodeName(b.ID))
		}
	}
	return names
}

// nodeNames returns the members of a local cluster, and their roles.
func nodeNames(d contract.Data) (names []string) {
	for _, n := range cmp.Or(d.Status, &cluster.Status{}).Nodes {
		if n.Role.Member() {
			names = append(names, n.Name, string(n.Role)+"s")
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
