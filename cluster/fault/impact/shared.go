package impact

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault/source"
	"kdrill/internal/human"
)

// isShared reports whether another fault had a part in an outage.
func (i *Impact) isShared(o *failure.Outage) bool {
	return o.HasCause(func(key string) bool { return !i.Fault.HasKey(key) })
}

// sharedWaits returns the waits of clients that other faults have caused in the outages of this one. A wait has only one cause, but the
// client has waited for all of these faults.
func (i *Impact) sharedWaits() failure.Spans {
	waits := i.whole.Spans.In(failure.Waiting...).Where(func(s *failure.Span) bool { return !i.Fault.HasKey(s.Cause) })
	if len(waits) == 0 {
		return nil
	}

	byPartition := map[admin.TopicPartition][]failure.Outage{}
	shared := i.Outages.Where(i.isShared)
	for _, o := range shared {
		byPartition[o.Partition] = append(byPartition[o.Partition], o)
	}
	return waits.Where(func(s *failure.Span) bool {
		candidates := shared
		if len(s.Partitions) > 0 {
			candidates = byPartition[s.Partitions[0]]
		}
		return slices.ContainsFunc(candidates, func(o failure.Outage) bool {
			return o.Overlaps(s) && o.HasCause(func(key string) bool { return key == s.Cause })
		})
	})
}

// Together returns the failure with only this fault, and the others that had a part in its longest outage.
func (i *Impact) Together() failure.Failure {
	return i.whole.Where(func(f *failure.Fault) bool {
		return f.HasKey(i.Fault.Main().Key()) || i.Outage.Worst.Longest.HasCause(f.HasKey)
	})
}

// OwnShare returns for how long the fault itself has kept its longest outage going. isPart is false if that is the whole outage.
func (i *Impact) OwnShare() (share time.Duration, isPart bool) {
	o := &i.Outage.Worst.Longest
	for _, s := range o.Spans {
		if i.Fault.HasKey(s.Cause) {
			share += s.Length(i.AsOf).Likely
		} else if lost := o.NoQuorum; lost != nil && i.Fault.HasKey(lost.Cause) {
			share += max(s.Overlap(lost, i.AsOf), 0)
		}
	}
	return share, i.isShared(o) && o.Length().Likely-share > failure.BetweenReadings
}

// OtherFaults returns the faults that had a part in the longest outage, or whose nodes were missing in it.
func (i *Impact) OtherFaults() (others []*failure.Fault) {
	o := &i.Outage.Worst.Longest
	wasMissing := func(t failure.Target) bool { return wasMissingIn(o, &t) }
	for n := range i.whole.Faults {
		f := &i.whole.Faults[n]
		isOther := !f.HasKey(i.Fault.Main().Key()) && !IsRestated(f)
		if isOther && (o.HasCause(f.HasKey) || slices.ContainsFunc(f.Targets, wasMissing)) {
			others = append(others, f)
		}
	}
	return others
}

// wasMissingIn reports whether an outage has lacked the node of a fault.
func wasMissingIn(o *failure.Outage, t *failure.Target) bool {
	isOpenDuring := func(s *failure.Span) bool { return s.Overlaps(t.Event.At, t.End.At) }
	if t.Event.Broker() < 0 { // the first of two controllers has not cost the quorum, but was needed for it
		return o.NoQuorum != nil && source.IsMember(t.Node()) && isOpenDuring(o.NoQuorum) && !KindOf(t).KeepsRunning
	}
	isLacked := func(s *failure.Span) bool {
		return slices.Contains(s.Nodes, t.Node()) && isOpenDuring(s) && s.IsNotable()
	}
	return t.MayAffect(o.Partition) && slices.ContainsFunc(o.Spans, isLacked)
}

// OutagesOf returns the outages of a command in which some of its nodes had a part. A span has only one cause, but may lack several nodes.
//
// The span of an offline partition names only its last leader, and not the replicas that could not take over. So it counts for each broker
// that the command had taken away.
func (i *Impact) OutagesOf(part *failure.Fault) failure.Outages {
	return i.Outages.Where(func(o *failure.Outage) bool {
		return o.HasCause(part.HasKey) || slices.ContainsFunc(part.Targets, func(t failure.Target) bool {
			isOffline := func(s *failure.Span) bool { return s.State == failure.Offline && s.Overlaps(t.Event.At, t.End.At) }
			isSimultaneous := t.Event.Broker() >= 0 && t.Event.Faulted().Turn == 0 && !t.IsOfFollower
			return wasMissingIn(o, &t) || (isSimultaneous && slices.ContainsFunc(o.Spans, isOffline))
		})
	})
}

// NameOthers returns a sentence that names [Impact.OtherFaults], or "".
func (i *Impact) NameOthers() string {
	const maxNames = 3
	others := i.OtherFaults()
	var nodes, names []string
	areAllDown := true
	for _, f := range others {
		nodes, names = append(nodes, f.Nodes()...), append(names, What(f))
		areAllDown = areAllDown && takesDown(f.Main()) && !slices.Contains(i.Fault.Nodes(), f.Main().Node())
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)

	switch {
	case len(others) == 0:
		return ""
	case areAllDown && len(nodes) == 1:
		return fmt.Sprintf(wasAlsoDown, nodes[0])
	case areAllDown:
		return fmt.Sprintf(wereAlsoDown, human.Some(nodes, maxNames))
	case len(others) == 1:
		return fmt.Sprintf(otherFault, names[0])
	}
	return fmt.Sprintf(otherFaults, human.Some(names, maxNames))
}

// takesDown reports whether a fault ends the process of its node, or removes the node from the cluster.
func takesDown(t *failure.Target) bool {
	verbs := []cluster.Verb{cluster.Kill, cluster.Stop, cluster.Restart, cluster.OwnExit}
	return slices.Contains(verbs, cluster.VerbOf(t.Event)) || (source.IsSymptom(&t.Event) && t.Event.Faulted().Text == source.Left)
}
