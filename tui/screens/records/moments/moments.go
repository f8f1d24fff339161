// Package moments sums up the events of one topic, for the lines between its records.
//
// [Of] turns events into changes, and joins those that happen together. Its results are immutable.
package moments

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/shared/failover"
)

// Moment has the changes that share a line.
type Moment struct {
	At      time.Time
	changes []change // one for each kind and verb, the most important first
}

type kind int

// The kinds of changes, by importance.
const (
	recordsLost kind = iota
	nodeFailed
	nodeRepaired
	leaderLost
	leaderElected
	belowMinISR
	controllerElected
	isrLeft
	isrJoined
)

// change is something that has happened to nodes or partitions.
type change struct {
	kind       kind
	at         time.Time
	verb       string // of a node: killed
	nodes      []string
	partitions []int32  // for a node, those that it led
	followed   []int32  // by a node
	offsets    [2]int64 // the first and the last lost one, of the first partition
}

// The limits of [Of].
const (
	// together is the time within which changes share a line. A controller elects the leaders of many partitions in several steps.
	together   = 500 * time.Millisecond
	maxMoments = 500
)

// Of returns the latest moments of some partitions of a topic, the oldest first.
func Of(topic string, partitions []admin.Partition, events []admin.Event, losses []records.Loss) (all []Moment) {
	changes := changesOf(topic, partitions, events)
	slices.Reverse(changes) // those of the same time keep the order of their events
	for _, l := range losses {
		offsets := [2]int64{l.From, l.To - 1}
		changes = append(changes, change{kind: recordsLost, at: l.At, partitions: []int32{l.Partition}, offsets: offsets})
	}
	slices.SortStableFunc(changes, func(a, b change) int { return a.at.Compare(b.at) })

	latest := map[kind]int{} // the index of the latest moment of each family
	for _, c := range changes {
		family := min(c.kind, leaderLost) // a fault and a loss have their own lines
		i, exists := latest[family]
		if !exists || c.at.Sub(all[i].At) > together || all[i].isUndoneBy(c) {
			i = len(all)
			latest[family] = i
			all = append(all, Moment{At: c.at})
		}
		all[i].add(c)
	}
	return all[max(len(all)-maxMoments, 0):]
}

// isUndoneBy reports whether a change would contradict the line.
func (m *Moment) isUndoneBy(c change) bool {
	return c.kind == leaderElected && slices.ContainsFunc(m.changes, func(earlier change) bool {
		return (earlier.kind == leaderLost || earlier.kind == leaderElected) && slices.Contains(earlier.partitions, c.partitions[0])
	})
}

func (m *Moment) add(c change) {
	i := slices.IndexFunc(m.changes, func(other change) bool { return other.kind == c.kind && other.verb == c.verb })
	if i < 0 {
		m.changes = append(m.changes, c)
		slices.SortStableFunc(m.changes, func(a, b change) int { return int(a.kind - b.kind) })
		return
	}

	joined := &m.changes[i]
	joined.partitions = append(joined.partitions, c.partitions...)
	joined.followed = append(joined.followed, c.followed...)
	joined.nodes = append(joined.nodes, c.nodes...)
	slices.Sort(joined.nodes)
	joined.nodes = slices.Compact(joined.nodes)
}

// past is a topic at the time of an event.
type past struct {
	topic      string
	partitions []admin.Partition
	leaders    map[int32]int32
}

// changesOf goes back through the events and undoes each election, so that it knows the leaders at the time of a fault.
func changesOf(topic string, partitions []admin.Partition, events []admin.Event) (all []change) {
	then := past{topic, partitions, make(map[int32]int32, len(partitions))}
	for i := range partitions {
		then.leaders[partitions[i].ID] = partitions[i].LastLeader()
	}

	prefix := topic + "/"
	for i := len(events) - 1; i >= 0; i-- {
		switch e := &events[i]; {
		case e.Kind() == admin.KindTopicCreated && e.Subject == topic:
			return append(all, recreation(e, events[:i])...)
		case strings.HasPrefix(e.Subject, prefix):
			all = append(all, then.undo(e)...)
		case e.Kind() == admin.KindFault:
			all = append(all, then.faultOf(e, fault.Of(cluster.VerbOf(*e)).Past)...)
		case e.Kind() == admin.KindController && e.Fault != "":
			if _, next := e.Leaders(); next >= 0 {
				all = append(all, change{kind: controllerElected, at: e.At, nodes: []string{e.Next()}})
			}
		case e.Kind() == admin.KindSession && e.Fault == "": // the only sign of a fault that kdrill did not cause
			all = append(all, then.faultOf(e, "went down")...)
		}
	}
	return all
}

// undo returns the changes in the event of a partition.
func (p *past) undo(e *admin.Event) (all []change) {
	at, isPartition := admin.ParsePartition(e.Subject)
	if _, isShown := p.leaders[at.Partition]; !isPartition || !isShown {
		return nil
	}
	add := func(k kind, brokers ...int32) {
		for _, id := range brokers {
			all = append(all, change{kind: k, at: e.At, nodes: []string{admin.NodeName(id)}, partitions: []int32{at.Partition}})
		}
	}

	switch former, next := e.Leaders(); e.Kind() {
	case admin.KindLeader:
		p.leaders[at.Partition] = former
		add(leaderElected, next)
	case admin.KindOffline:
		p.leaders[at.Partition] = former
		add(leaderLost, former)
	case admin.KindBelowMinISR:
		add(belowMinISR, p.leaders[at.Partition])
	case admin.KindISR:
		left, joined := failover.ISRChange(*e)
		add(isrLeft, left...)
		add(isrJoined, joined...)
	}
	return all
}

// faultOf returns the change for the fault or repair of a node, unless it cannot affect the topic.
func (p *past) faultOf(e *admin.Event, verb string) []change {
	c := change{kind: nodeFailed, at: e.At, verb: verb, nodes: []string{e.Subject}}
	broker := admin.ParseBroker(e.Subject)
	named := fault.ExtentOf(*e).Partitions
	keepsLeading := cluster.VerbOf(*e) == cluster.PauseReplication
	for i := range p.partitions {
		id := p.partitions[i].ID
		isSpared := len(named) > 0 && !slices.Contains(named, admin.TopicPartition{Topic: p.topic, Partition: id}.String())
		switch {
		case isSpared || !slices.Contains(p.partitions[i].Replicas, broker):
		case p.leaders[id] != broker:
			c.followed = append(c.followed, id)
		case !keepsLeading:
			c.partitions = append(c.partitions, id)
		}
	}

	role, _, _ := strings.Cut(e.Subject, "-")
	isVoter := role == string(cluster.Coordinator) || role == string(cluster.Controller)
	if len(c.partitions)+len(c.followed) == 0 && !isVoter {
		return nil
	}
	switch cluster.VerbOf(*e) {
	case cluster.PauseReplication:
		c.verb = "paused"
	case cluster.Resume, cluster.Start, cluster.Restart:
		c.kind = nodeRepaired
	}
	return []change{c}
}

// recreation returns the creation of a topic if it replaces a deleted one. The first creation may be seen after its first records.
func recreation(created *admin.Event, before []admin.Event) []change {
	isDeletion := func(e admin.Event) bool { return e.Kind() == admin.KindTopicDeleted && e.Subject == created.Subject }
	if !slices.ContainsFunc(before, isDeletion) {
		return nil
	}
	return []change{{kind: nodeRepaired, at: created.At, nodes: []string{"topic " + created.Subject}, verb: "created"}}
}
