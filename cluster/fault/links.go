package fault

import (
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/internal/human"
)

// Links describes the faults between nodes, in one line for all links of a node with the same fault: "broker-3 and coordinator-1: cut". If node is
// not empty, it describes only the links of this node.
func Links(links []cluster.Link, node string) (lines []string) {
	type group struct{ one, joint, how string }
	var groups []group
	others := map[group][]string{}
	for i, l := range links {
		if node != "" && node != l.From && node != l.To {
			continue
		}
		back := slices.IndexFunc(links, func(b cluster.Link) bool { return b == reverse(l) })
		if back >= 0 && back < i {
			continue // the line of the other direction includes it
		}
		g, other := group{l.From, " to ", linkFault(l)}, l.To
		if back >= 0 {
			g.joint = " and "
		}
		if l.To == node {
			g.one, other = l.To, l.From
			if back < 0 {
				g.joint = " from "
			}
		}
		if others[g] == nil {
			groups = append(groups, g)
		}
		others[g] = append(others[g], other)
	}
	for _, g := range groups {
		lines = append(lines, g.one+g.joint+strings.Join(others[g], ", ")+": "+g.how)
	}
	return lines
}

// reverse returns the other direction of a link.
func reverse(l cluster.Link) cluster.Link {
	l.From, l.To = l.To, l.From
	return l
}

func linkFault(l cluster.Link) string {
	if l.Cut {
		return "cut"
	}
	var all []string
	if l.Delay > 0 {
		all = append(all, human.Seconds(l.Delay)+" late")
	}
	if l.Rate > 0 {
		all = append(all, human.Bytes(l.Rate)+"/s at most")
	}
	return strings.Join(all, ", ")
}

const cutOffWord = "cut off"

// Impairment describes the fault of a running node in a word or two, such as cut off or disk full. It is empty for a healthy node.
func Impairment(status *cluster.Status, n cluster.NodeStatus) string {
	isOwn := func(l cluster.Link) bool { return l.From == n.Name || l.To == n.Name }
	switch {
	case n.Full:
		return "disk full"
	case n.Share > 0:
		return "starved"
	case isCutOffBroker(status, n):
		return cutOffWord
	case n.PausesFollower(""): // of every partition
		return "replication paused"
	case len(n.PausedFollowers) > 0:
		return human.Plural(len(n.PausedFollowers), "follower") + " paused"
	case !n.Hurt, showsOnBrokers(status, n):
		return ""
	case !slices.ContainsFunc(status.Links, func(l cluster.Link) bool { return l.Cut && isOwn(l) }):
		return "slow links"
	case n.Role == cluster.Broker:
		return "link cut"
	}
	return cutOffWord
}

// isCutOffBroker reports whether a cut isolates a broker. A cut from some ZooKeeper nodes does not, because the broker uses another one.
func isCutOffBroker(status *cluster.Status, n cluster.NodeStatus) bool {
	if n.Role != cluster.Broker || len(impairments(status, n)) == 0 {
		return false
	}

	reachesZooKeeper := false
	for _, other := range status.Nodes {
		isCut := areCut(status, n.Name, other.Name)
		if isCut && other.Role != cluster.Coordinator {
			return true
		}
		reachesZooKeeper = reachesZooKeeper || !isCut && other.Role == cluster.Coordinator && other.State == cluster.Serving
	}
	return !reachesZooKeeper
}

func areCut(status *cluster.Status, a, b string) bool {
	return slices.ContainsFunc(status.Links, func(l cluster.Link) bool {
		return l.Cut && (l.From == a && l.To == b || l.From == b && l.To == a)
	})
}

// showsOnBrokers reports whether a voter has no other link fault than cuts that isolate brokers. These are cut off then, and it is not.
func showsOnBrokers(status *cluster.Status, n cluster.NodeStatus) bool {
	return Votes(n) && !slices.ContainsFunc(status.Links, func(l cluster.Link) bool {
		if l.From != n.Name && l.To != n.Name {
			return false
		}
		other, _ := status.Node(l.From)
		if l.From == n.Name {
			other, _ = status.Node(l.To)
		}
		return !l.Cut || Votes(other) || n.Role == cluster.Coordinator && !isCutOffBroker(status, other)
	})
}
