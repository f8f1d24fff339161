package recovery

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/source"
	"kdrill/internal/human"
	"kdrill/internal/majority"
)

// faults is the list of a ledger, the oldest first. The timeline has an event for each node, which the list joins into commands.
type faults []failure.Fault

const (
	// nextNodeWithin is the longest time between the effect of an order on one node and the order for the next one.
	nextNodeWithin = 5 * time.Second
	// togetherWithin is the longest time between brokers that leave together, as those of a rack do.
	togetherWithin = 3 * time.Second
	// nextTurnWithin is the longest time between the end of one restart and the next one of the same rolling restart.
	nextTurnWithin = 5 * time.Minute
)

// newTarget returns the target of a fault's event. last is the latest snapshot, or nil.
func newTarget(e *admin.Event, last *admin.Snapshot, status *cluster.Status) failure.Target {
	node, _ := status.Node(e.Subject)
	extent := fault.ExtentOf(*e)
	t := failure.Target{
		Event: *e, Group: node.Group, Session: node.Session, IsLate: source.IsSymptom(e), IsUndone: cluster.VerbOf(*e) == cluster.Reset,
		IsOfFollower: cluster.VerbOf(*e) == cluster.PauseReplication || e.Scope == source.StuckScope, Followed: extent.Partitions,
	}
	if cluster.VerbOf(*e) == cluster.Cut {
		t.Peers = extent.Peers
	}
	if !cluster.VerbOf(*e).Silences() {
		t.Group = ""
	}
	if impact.IsMarked(&t) && e.Broker() >= 0 && last != nil {
		b, isListed := last.Broker(e.Broker())
		t.IsLate = t.IsLate || !isListed || !b.Registered
	}
	return t
}

func (all faults) clone() []failure.Fault {
	copied := slices.Clone(all)
	for i := range copied {
		copied[i].Targets = slices.Clone(copied[i].Targets)
	}
	return copied
}

// open returns the targets whose fault is open.
func (all faults) open() []*failure.Target {
	return slices.DeleteFunc(failure.TargetsOf(all), func(t *failure.Target) bool { return !t.IsOpen() })
}

// has reports whether the list has the event of a fault.
func (all faults) has(e *admin.Event) bool {
	hasID := func(t *failure.Target) bool { return slices.Contains(t.IDs(), e.Fault) }
	return e.Fault != "" && slices.ContainsFunc(failure.TargetsOf(all), hasID)
}

// isContinuedBy reports whether a target is the next node of the latest command. No command hits a node twice.
func (all faults) isContinuedBy(next *failure.Target, spans failure.Spans) bool {
	if len(all) == 0 {
		return false
	}

	command := &all[len(all)-1]
	last := &command.Targets[len(command.Targets)-1]
	a, b := &last.Event, &next.Event
	hasLeft := func(e *admin.Event) bool { return source.IsSymptom(e) && e.Faulted().Text == source.Left }
	switch {
	case last.Group != "", next.Group != "", a.Faulted().AllNodes != b.Faulted().AllNodes:
		return false
	case b.Faulted().Turn > 0:
		return a.Faulted().Turn > 0 && b.Faulted().Turn > a.Faulted().Turn && (last.IsOpen() || b.At.Sub(last.End.At) < nextTurnWithin)
	case a.Faulted().Turn > 0, slices.Contains(command.Nodes(), b.Subject):
		return false
	case hasLeft(a) && hasLeft(b):
		return b.At.Sub(a.At) < togetherWithin && len(spans.Of(a.Subject).In(failure.Unregistered).During(b.At, time.Time{})) > 0
	}

	effect := a.At
	if dead := spans.Of(a.Subject).In(failure.Dead).Last(); dead != nil {
		effect = failure.Later(effect, dead.Begin())
	}
	return a.Faulted().AllNodes != "" && a.Faulted().Verb == b.Faulted().Verb && b.At.Sub(effect) < nextNodeWithin
}

// add appends a target. It replaces an open fault of the same part of its node, as a kill ends a pause. A further fault for
// applications continues the open one instead, because one action undoes them all.
func (all *faults) add(next failure.Target, isSameCommand bool) {
	for _, t := range all.open() {
		switch {
		case !t.Event.HasSameTarget(next.Event):
		case t.Node() == admin.Applications:
			t.EarlierIDs = t.IDs()
			widened := t.Event.Faulted()
			widened.Extent = next.Event.Faulted().Extent
			t.Event.Fault, t.Event.Detail, t.IsUndone = next.Event.Fault, widened, false
			return
		default:
			t.End = failure.End{At: failure.Later(t.Event.At, next.Event.At), Next: &next.Event}
		}
	}

	if !isSameCommand {
		*all = append(*all, failure.Fault{})
	}
	command := &(*all)[len(*all)-1]
	command.Targets = append(command.Targets, next)
}

// addEvent takes the undoing of a fault, or an end that another process has recorded. It reports whether a fault may have changed.
func (all faults) addEvent(e *admin.Event) bool {
	if !slices.Contains([]admin.Kind{admin.KindHealed, admin.KindResumed, admin.KindRecovered, admin.KindDown}, e.Kind()) {
		return false
	}

	for _, t := range all.open() {
		switch isOwn := t.Event.HasSameTarget(*e) && t.Event.Precedes(e.At); {
		case e.Kind() == admin.KindDown:
			t.End = failure.End{At: failure.Later(e.At, t.Event.At), Unmeasured: "the cluster was taken down"}
		case e.Kind() != admin.KindRecovered:
			t.IsUndone = t.IsUndone || isOwn
		case t.Event.Fault != e.Fault || t.Node() != e.Subject:
		case e.Unmeasured():
			t.End = failure.End{At: failure.Later(e.At, t.Event.At), Unmeasured: e.Recovered().Text}
		default:
			t.End = failure.End{At: e.At}
		}
	}
	return true
}

// addSnapshot updates the size of the cluster and the hindrances of the open faults, and reports whether one has changed. A topic that
// is created after an outage has not survived it, and does not count. The snapshot is without the nodes that do not run.
func (all faults) addSnapshot(s *admin.Snapshot, status *cluster.Status, hasTrouble bool) (hasChanged bool) {
	for i := range all {
		f := &all[i]
		if isCounting := hasTrouble || f.Partitions == 0 || s.At.Sub(f.Begin()) < time.Second; f.IsOpen() && isCounting {
			size := max(f.Partitions, health.UserPartitions(s))
			f.Partitions, hasChanged = size, hasChanged || size != f.Partitions
		}
	}
	for _, t := range all.open() {
		why := hindranceOf(t, s, status, hasTrouble)
		t.Hindrance, hasChanged = why, hasChanged || why != t.Hindrance
	}
	return hasChanged
}

// hindranceOf returns why the cluster cannot recover from the loss of a broker by itself: there is no quorum, or another broker has to
// return first.
func hindranceOf(t *failure.Target, s *admin.Snapshot, status *cluster.Status, hasTrouble bool) string {
	node, _ := status.Node(t.Node())
	if t.Event.Broker() < 0 || t.IsOfFollower || t.IsUndone || node.State == cluster.Serving && !impact.KindOf(t).KeepsRunning {
		return ""
	}
	isUnsure := slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return fault.Votes(n) && n.Unsure() })
	if serving, size := fault.CountVoters(status); !majority.Holds(serving, size) && !isUnsure {
		return fmt.Sprintf("no quorum, so no failover: only %d of %d %s run", serving, size, s.Ensemble())
	}
	if !hasTrouble {
		return ""
	}

	awaited, _ := s.Awaited()
	if awaited[t.Event.Broker()] > 0 || len(awaited) == 0 {
		return ""
	}
	first := slices.MaxFunc(slices.Sorted(maps.Keys(awaited)), func(a, b int32) int { return awaited[a] - awaited[b] })
	return fmt.Sprintf("restart %s first: it has all records of %s", admin.NodeName(first), human.Plural(awaited[first], "partition"))
}

// OrderedFaults returns the open and the latest faults of nodes that the user has caused. Crashes and marked faults are none.
func OrderedFaults(status cluster.Status) (all []admin.OrderedFault) {
	for _, t := range failure.TargetsOf(status.LatestFaults) {
		if impact.IsOfCluster(t) && !impact.IsMarked(t) && t.Event.By != cluster.Itself && t.End.Unmeasured == "" {
			node, _ := status.Node(t.Node())
			all = append(all, admin.OrderedFault{
				Broker: t.Event.Broker(), From: t.Event.At, To: t.End.At,
				Pauses: fault.PausedFollowers(node), Losses: failure.ByPartition(t.Losses),
			})
		}
	}
	return all
}
