package fault

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
)

// Open returns the faults whose recovery the supervisor has not seen, and that nothing has resumed or healed. The newest is last.
func Open(status *cluster.Status) (all []admin.Event) {
	for i := 0; status != nil && i < len(status.LatestFaults); i++ {
		for _, t := range status.LatestFaults[i].Targets {
			if t.IsOpen() && !t.IsUndone {
				all = append(all, t.Event)
			}
		}
	}
	return all
}

// AreIDs reports whether there are words, and all are ids of faults, such as f3.
func AreIDs(words []string) bool {
	return len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool {
		number, hasPrefix := strings.CutPrefix(word, "f")
		_, err := strconv.ParseUint(number, 10, 32)
		return !hasPrefix || err != nil
	})
}

// undoByID ends some faults of a local cluster, and leaves all others, also those of the same nodes. It waits for a node to start only
// where the order of [Starts] needs that, because another fault may prevent the start.
func undoByID(ctx context.Context, supervisor Nodes, by string, report func(Step), ids ...string) error {
	status, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}

	chosen := openOf(&status, ids)
	for _, id := range ids {
		if !slices.ContainsFunc(chosen, func(e admin.Event) bool { return e.Fault == id }) {
			return Misnamed(id + " is no open fault of a local node: name the node instead, or see kdrill faults")
		}
	}

	nodes := subjectsOf(chosen)
	return PlanStarts(ctx, status, nodes...).Follow(ctx, supervisor, nodes, report, func(turn []string) error {
		isLater := func(e admin.Event) bool { return !slices.Contains(turn, e.Subject) }
		return undoEach(ctx, supervisor, by, report, slices.DeleteFunc(slices.Clone(chosen), isLater))
	})
}

// openOf returns the open faults of local nodes that have some ids.
func openOf(status *cluster.Status, ids []string) []admin.Event {
	return slices.DeleteFunc(Open(status), func(e admin.Event) bool {
		n, isNode := status.Node(e.Subject)
		return !slices.Contains(ids, e.Fault) || !isNode || n.IsRemote() || cluster.VerbOf(e) == cluster.Mark
	})
}

func subjectsOf(faults []admin.Event) (nodes []string) {
	for _, e := range faults {
		if !slices.Contains(nodes, e.Subject) {
			nodes = append(nodes, e.Subject)
		}
	}
	return nodes
}

func undoEach(ctx context.Context, supervisor Nodes, by string, report func(Step), faults []admin.Event) error {
	for _, e := range faults {
		if err := supervisor.Do(ctx, e.Subject, cluster.Order{Verb: cluster.Undo, Fault: e.Fault, By: by}); err != nil {
			return err
		}
		status, err := supervisor.Status(ctx)
		if err != nil {
			return err
		}
		n, _ := status.Node(e.Subject)
		report(Step{Text: e.Fault + " healed: " + e.Subject + " " + Of(cluster.VerbOf(e)).Became(ExtentOf(e)), Done: &n})
	}
	return nil
}

// Recall replaces the roles in an order to resume by the targets of their pauses. A paused node soon loses its role.
func Recall(o cluster.Order, status *cluster.Status) cluster.Order {
	if o.Verb != cluster.Resume {
		return o
	}

	open := Open(status)
	slices.Reverse(open)
	typed := o.Words
	o.Words = slices.Clone(typed)
	byNode := map[string][]string{}
	var partitions, whole []string // whole has the words that end all pauses of their nodes
	for n, word := range typed {
		var named []string
		if i := slices.IndexFunc(open, func(e admin.Event) bool { return isPauseOf(e, word) }); i >= 0 {
			o.Words[n], named = open[i].Subject, ExtentOf(open[i]).Partitions
		}
		if len(named) == 0 {
			whole = append(whole, o.Words[n])
			continue
		}
		partitions = append(partitions, named...)
		byNode[o.Words[n]] = slices.Compact(slices.Sorted(slices.Values(append(byNode[o.Words[n]], named...))))
	}
	if len(byNode) == 0 || len(o.Extent.Partitions) > 0 {
		return o
	}

	o.PausesByNode = byNode
	if len(whole) == 0 {
		o.Extent.Partitions = slices.Compact(slices.Sorted(slices.Values(partitions)))
		return o
	}
	o.Typed = typed
	for _, word := range whole {
		targets, _ := ResolveSeen(*status, nil, []string{word}) // the caller reports a wrong word
		for _, t := range targets {
			delete(byNode, t.Name)
		}
	}
	return o
}

func isPauseOf(e admin.Event, role string) bool {
	if cluster.VerbOf(e) != cluster.PauseReplication {
		return e.Faulted().Role == role && Of(cluster.VerbOf(e)).Undo == cluster.Resume
	}
	partition, isFollower := strings.CutPrefix(role, followerRole)
	return e.Faulted().Role == role || (isFollower && slices.Contains(ExtentOf(e).Partitions, partition))
}

// CheckRecalled refuses to resume the role of a follower that [Recall] has not replaced, unless a pause of the role's present node covers
// its partition. Otherwise the order would end the node's pauses of other partitions.
func CheckRecalled(o cluster.Order, status *cluster.Status) error {
	if o.Verb != cluster.Resume {
		return nil
	}

	for _, word := range o.Words {
		partition, isFollower := strings.CutPrefix(word, followerRole)
		paused := nodesWhere(*status, func(n cluster.NodeStatus) bool {
			return n.Role == cluster.Broker && (n.State == cluster.Paused || n.PausesFollower(partition))
		})
		switch {
		case !isFollower, slices.ContainsFunc(paused, func(name string) bool { return slices.Contains(o.Nodes, name) }):
		case len(paused) > 0: // the status does not show whether they follow the partition
			return Misnamed("no pause names " + partition + ": to end the pause of a whole broker, use kdrill resume " + paused[0])
		default:
			return Misnamed("no follower of " + partition + " is paused: kdrill faults lists the pauses")
		}
	}
	return nil
}

// ownPauses limits an order to resume several nodes to the partitions that one of them has paused.
func ownPauses(o cluster.Order, n cluster.NodeStatus) cluster.Order {
	if named, isLimited := o.PausesByNode[n.Name]; isLimited {
		o.Extent.Partitions = named
	}
	own := slices.DeleteFunc(slices.Clone(o.Extent.Partitions), func(name string) bool { return !n.PausesFollower(name) })
	if o.Verb == cluster.Resume && len(own) > 0 {
		o.Extent.Partitions = own
	}
	return o
}
