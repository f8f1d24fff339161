package verbs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// FaultKeys are the fault keys for a node. none is the reason if there is no node here. role is set if the user chose a role, not a node.
func FaultKeys(d contract.Data, node, role, none string) []ui.Key {
	return FaultKeysFor(d, "the node", node, role, none)
}

// FaultKeysFor is [FaultKeys] with other words for the node in the help, such as "the replica's broker".
func FaultKeysFor(d contract.Data, what, node, role, none string) []ui.Key {
	status, known := d.Node(node)
	why := func(not string) string {
		switch {
		case d.Access.NoFaults != "":
			return d.Access.NoFaults
		case node == "":
			return none
		case !known:
			return node + " was not started by kdrill"
		}
		return not
	}
	running := ""
	if known && status.PID == 0 {
		running = node + ui.Keyed(" is not running: {R} starts it")
	}
	order := cluster.Order{Nodes: []string{node}}
	if role != "" {
		order.Words = []string{role}
	}
	const room = 16 // for these keys, and for those that a screen appends
	keys := make([]ui.Key, 0, room)
	for _, f := range offered(status.State == cluster.Paused || len(status.PausedFollowers) > 0) {
		k := nodeFaultKey(f, what, order, status)
		if k.Not = why(cmp.Or(running, forbidden(d, status, f.Verb))); f.Verb == cluster.Restart {
			k.Not = why(forbidden(d, status, f.Verb))
		}
		keys = append(keys, k)
	}
	nameTarget(keys, node)
	keys = append(keys, moreFaults(d, status, why))
	return d.Access.HintFaults(append(keys, domainKeys(d, node, why(""))...))
}

// nodeFaultKey is [faultKey] for one node, whose name may be empty.
func nodeFaultKey(f fault.Kind, what string, o cluster.Order, status cluster.NodeStatus) ui.Key {
	k := faultKey(f, what, o)
	k.Label = string(f.Verb) + " " + cmp.Or(o.Nodes[0], "the node")
	if f.Verb == cluster.Resume && status.State != cluster.Paused {
		k.Does = "resume the replication of " + what
	}
	if f.Verb == cluster.Restart && status.PID != 0 { // the footer needs its room for the three faults
		k.Hint = ""
	}
	return k
}

// nameTarget adds the target of the fault keys to the first hint that a footer shows.
func nameTarget(keys []ui.Key, target string) {
	if i := slices.IndexFunc(keys, ui.Key.HasHint); i >= 0 {
		keys[i].Hint += " " + target
	}
}

// PauseReplica changes the keys of a broker for one of its replicas: the key that pauses then prefers the replication of a follower.
func PauseReplica(d contract.Data, keys []ui.Key, node string, at admin.TopicPartition, isFollower bool) {
	status, _ := d.Node(node)
	i := slices.IndexFunc(keys, func(k ui.Key) bool { return k.Keys == fault.Of(cluster.Pause).Key })
	if !isFollower || status.State == cluster.Paused || status.PausesFollower("") {
		return
	}

	o := cluster.Order{Verb: cluster.PauseReplication, Nodes: []string{node}, Extent: cluster.Extent{Partitions: []string{at.String()}}}
	keys[i].Act = func() []ui.Request { return []ui.Request{o} }
	if status.PausesFollower(at.String()) {
		o.Verb = cluster.Resume
		keys[i].Does = "resume the follower"
		keys[i].Label = ""
		if keys[i].Hint != "" {
			keys[i].Hint = "resume follower"
		}
		return
	}

	keys[i].Does = "pause the follower, or its whole broker"
	keys[i].Label = "pause a follower"
	if keys[i].Hint != "" {
		keys[i].Hint = "pause follower"
	}
}

// FollowerKey returns the key that pauses a follower of a partition, or resumes its paused replica. Unless the user has chosen a
// follower, it prefers one in the ISR, and avoids the preferred leader, which Kafka may elect at any moment.
func FollowerKey(d contract.Data, at admin.TopicPartition, chosen string) (_ ui.Key, exists bool) {
	var p *admin.Partition
	if d.Snapshot != nil {
		p, _ = d.Snapshot.Partition(at)
	}
	follows := func(n cluster.NodeStatus) bool { return n.PID > 0 && int32(n.ID) != p.LastLeader() }
	isInSync := func(n cluster.NodeStatus) bool { return follows(n) && slices.Contains(p.ISR, int32(n.ID)) }
	for _, matches := range []func(cluster.NodeStatus) bool{
		func(n cluster.NodeStatus) bool { return n.State == cluster.Paused || n.PausesFollower(at.String()) },
		func(n cluster.NodeStatus) bool { return follows(n) && n.Name == chosen },
		func(n cluster.NodeStatus) bool { return isInSync(n) && int32(n.ID) != p.Replicas[0] },
		isInSync,
		follows,
	} {
		if name := FindReplica(d, p, matches); name != "" {
			keys := FaultKeysFor(d, "the replica's broker", name, "", "")
			PauseReplica(d, keys, name, at, true)
			return ui.Find(keys, "P")
		}
	}
	return ui.Key{}, false
}

// FindReplica returns the first matching broker of a partition, which may be nil, or "".
func FindReplica(d contract.Data, p *admin.Partition, matches func(cluster.NodeStatus) bool) string {
	for i := 0; p != nil && i < len(p.Replicas); i++ {
		if n, isKnown := d.Node(admin.NodeName(p.Replicas[i])); isKnown && matches(n) {
			return n.Name
		}
	}
	return ""
}

// forbidden returns why the targets file does not allow a fault, empty if it does.
func forbidden(d contract.Data, n cluster.NodeStatus, verb cluster.Verb) string {
	if !n.IsRemote() {
		return ""
	}
	return cmp.Or(d.Status.Attached.Forbids(verb), n.Managed().Terms().Cannot[string(verb)])
}

// offered returns the faults with a key: to pause a node, or to resume a paused one.
func offered(paused bool) (faults []fault.Kind) {
	for _, f := range fault.Commands() {
		if f.Key != "" && (f.Verb != cluster.Pause || !paused) && (f.Verb != cluster.Resume || paused) {
			faults = append(faults, f)
		}
	}
	return faults
}

func faultKey(f fault.Kind, what string, o cluster.Order) ui.Key {
	o.Verb = f.Verb
	does := string(f.Verb) + " " + what + " (" + f.Signal + ")"
	return ui.Key{Keys: f.Key, Does: does, Task: ui.Rehearsing, Hint: string(f.Verb), Act: func() []ui.Request { return []ui.Request{o} }}
}

// FaultsKeys are the fault keys for several nodes.
func FaultsKeys(d contract.Data, nodes []string) []ui.Key {
	running, paused, down := 0, 0, "" // nodes that need no change are left alone
	for _, name := range nodes {
		switch n, _ := d.Node(name); {
		case n.State == cluster.Paused:
			paused++
			running++
		case n.PID > 0:
			running++
		}
	}
	if running == 0 {
		down = ui.Keyed("none of the marked nodes is running: {R} starts them")
	}
	marked := fmt.Sprintf("%d marked nodes", len(nodes))
	if len(nodes) == 1 {
		marked = "marked node"
	}
	var keys []ui.Key
	for _, f := range offered(paused == len(nodes)) {
		k := faultKey(f, "the "+marked, cluster.Order{Nodes: nodes})
		if k.Not = d.Access.NoFaults; k.Not == "" && f.Verb != cluster.Restart {
			k.Not = down
		}
		keys = append(keys, k)
	}
	nameTarget(keys, human.Plural(len(nodes), "node"))
	_, not := ui.Only(nodes, "node")
	not = cmp.Or(d.Access.NoFaults, not, "the node is marked: esc removes the mark")
	keys = append(keys, ui.Key{Does: describeMoreFaults(d), Label: moreFaultsLabel, Task: ui.Rehearsing, Not: not})
	return d.Access.HintFaults(append(keys, domainKeys(d, "", not)...))
}

// CoordinatorKeys are the fault keys for the coordinator of a consumer group. none is the reason if there is no group here.
func CoordinatorKeys(d contract.Data, group, none string) []ui.Key {
	coordinator := ""
	if group != "" && d.Snapshot != nil {
		none = "the coordinator of " + group + " is unknown"
		if g, ok := d.Snapshot.Group(group); ok && g.Coordinator >= 0 {
			coordinator = admin.NodeName(g.Coordinator)
		}
	}
	keys := FaultKeysFor(d, "the broker that coordinates the group", coordinator, "group-coordinator:"+group, none)
	for i := range keys {
		if keys[i].Keys != "" && coordinator != "" {
			keys[i].Label = strings.Replace(keys[i].Label, " ", " group coordinator ", 1)
		}
	}
	return ui.WithoutHints(keys) // a footer offers the keys of the selection, and that is the group
}
