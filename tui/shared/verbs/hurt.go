package verbs

import (
	"cmp"
	"slices"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

const moreFaultsLabel = "other faults"

// describeMoreFaults offers faults of the network only where they are possible.
func describeMoreFaults(d contract.Data) string {
	if d.Status != nil && !hasLinks(d) {
		return "add or remove a fault of the CPU or disk; network needs links"
	}
	return "add or remove a fault of the network, CPU or disk"
}

// moreFaults opens a menu of the faults that do not end the process. They have no keys of their own.
func moreFaults(d contract.Data, status cluster.NodeStatus, why func(string) string) ui.Key {
	return ui.Key{Does: describeMoreFaults(d), Label: moreFaultsLabel, Task: ui.Rehearsing, Not: why(""), Act: func() []ui.Request {
		return []ui.Request{ui.Ask{Overlay: &ui.Menu{Title: status.Name, Items: faultMenu(d, status)}}}
	}}
}

// menuEntry offers a fault that has no key of its own.
type menuEntry struct{ key, object, does string }

var menuEntries = map[cluster.Verb]menuEntry{
	cluster.Cut:      {"c", "its connections", "cut its connection to others"},
	cluster.Slow:     {"s", "its traffic", "delay its traffic with others"},
	cluster.Throttle: {"t", "its traffic", "limit its traffic with others"},
	cluster.Reset:    {"r", "its connections", "reset its connections to others"},
	cluster.Starve:   {"v", "it of CPU", "slow it down to a share of the CPU"},
	cluster.Hang:     {"g", "it", "let it hang: it accepts no new connections either"},
	cluster.Fill:     {"f", "its disk", "make its disk look full"},
	cluster.Start:    {"a", "it again", "start it again"},
}

// faultMenu offers each fault without a key, by the name of its command. The possible ones come first.
func faultMenu(d contract.Data, n cluster.NodeStatus) (items []ui.Key) {
	var refused []ui.Key
	for _, f := range fault.Commands() {
		if f.Key != "" {
			continue
		}
		entry := menuEntries[f.Verb]
		act := func() []ui.Request {
			if f.Takes == "" {
				return []ui.Request{cluster.Order{Verb: f.Verb, Nodes: []string{n.Name}}}
			}
			return []ui.Request{contract.AskExtent{Node: n.Name, Verb: f.Verb}}
		}
		item := ui.Key{Keys: entry.key, Label: string(f.Verb) + " " + entry.object, Does: entry.does, Act: act}
		if item.Not = cmp.Or(forbidden(d, n, f.Verb), impossible(d, n, f)); item.Not == "" {
			items = append(items, item)
		} else {
			refused = append(refused, item)
		}
	}
	heal := func() []ui.Request { return []ui.Request{contract.Heal{Nodes: []string{n.Name}}} }
	items = append(items, ui.Key{Keys: "h", Does: "heal it", Act: heal})
	if !hasLinks(d) {
		start := func() []ui.Request { return []ui.Request{contract.AskCluster{Links: true}} }
		const does = "start another cluster, with links for network faults"
		items = append(items, ui.Key{Keys: "n", Label: "start a cluster with links", Does: does, Act: start})
	}
	return append(items, refused...)
}

func hasLinks(d contract.Data) bool {
	return slices.ContainsFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Role == cluster.Relaying })
}

// impossible returns why a node cannot get a fault now, empty if it can.
func impossible(d contract.Data, n cluster.NodeStatus, f fault.Kind) string {
	switch {
	case f.Links() && !n.Role.Member():
		return "it is not a member of the cluster"
	case f.Links() && !hasLinks(d):
		return "the cluster was not started with kdrill up --links; :up starts one"
	case f.Verb == cluster.Start && n.PID != 0:
		return "it is running"
	case f.Links(), f.Verb == cluster.Start:
		return ""
	case n.PID == 0:
		return "it is not running"
	case n.State == cluster.Paused:
		return ui.Keyed("it is paused: {P} resumes it")
	}
	return ""
}
