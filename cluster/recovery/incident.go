package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
)

// Incident is a fault in a timeline, with its effects. Its clock knows only what the timeline has: [Clocks] returns the complete clocks of open faults.
type Incident struct {
	*Clock
	IDs       []string      // of the fault, and of further faults while the node was down
	Events    []admin.Event // with the faults
	Recovery  string        // what was recorded at the end, empty while the fault is open
	Course    string        // the part of that about the node; older releases have recorded none
	Abandoned string        // why nothing measured the recovery to its end, empty if it was measured
}

// Incidents returns the faults in the events of a timeline, the oldest first.
func Incidents(events []admin.Event) []*Incident {
	var h history
	for _, e := range events {
		h.add(e)
	}
	return h.all
}

// JoinIncidents returns one incident for the nodes of a command. Its course is that of the node that recovered last.
func JoinIncidents(all []*Incident) *Incident {
	if len(all) == 1 {
		return all[0]
	}
	clocks := make([]Clock, len(all))
	joined := &Incident{}
	lost := map[admin.TopicPartition]span{}
	for n, i := range all {
		clocks[n] = *i.Clock
		joined.IDs = append(joined.IDs, i.IDs...)
		joined.Events = append(joined.Events, i.Events...)
		joined.Abandoned = cmp.Or(joined.Abandoned, i.Abandoned)
		delay := i.Fault.At.Sub(all[0].Fault.At)
		for at, l := range i.before.lost {
			lost[at] = span{l.from + delay, l.to + min(l.to, 1)*delay}
		}
	}
	joined.Clock = &new(join(clocks)).Clock
	joined.before.lost = lost
	last := slices.MaxFunc(all, func(a, b *Incident) int { return a.OverAt.Compare(b.OverAt) })
	joined.Recovery = last.Fault.Subject + " last: " + last.Recovery
	if last.Course != "" {
		joined.Course = last.Fault.Subject + " last: " + last.Course
	}
	slices.SortStableFunc(joined.Events, func(a, b admin.Event) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Subject, b.Subject))
	})
	joined.Events = slices.CompactFunc(joined.Events, func(a, b admin.Event) bool {
		return a.At.Equal(b.At) && a.Kind == b.Kind && a.Subject == b.Subject && a.By == b.By && a.New == b.New
	})
	return joined
}

// ClocksOf returns the clocks of incidents. One that was not measured to its end lasts until its last event, or the node's next fault.
func ClocksOf(all []*Incident) []Clock {
	clocks := make([]Clock, len(all))
	for n, i := range all {
		clocks[n] = *i.Clock
		if i.Abandoned == "" || !i.Open() {
			continue
		}
		clocks[n].OverAt = i.Events[len(i.Events)-1].At
		isNext := func(next *Incident) bool {
			return next.Fault.Subject == i.Fault.Subject && next.Fault.At.Sub(i.Fault.At) < recording.MaxRebuilt
		}
		if next := slices.IndexFunc(all[n+1:], isNext); next >= 0 {
			clocks[n].OverAt = all[n+1+next].Fault.At.Add(1)
		}
	}
	return clocks
}

// history follows the faults like a [Tracker], but without snapshots.
type history struct {
	all     []*Incident
	current []*Incident // the open ones, and those whose effects on clients may last longer
}

func (h *history) add(e admin.Event) {
	switch e.Kind {
	case admin.KindFault:
		h.fault(e)
	case admin.KindDown:
		for _, i := range h.current {
			i.abandon("the cluster was taken down")
		}
		h.current = nil
	case admin.KindRecovered:
		for _, i := range h.current {
			if i.unfinished() && slices.Contains(i.IDs, e.Fault) {
				if e.Unmeasured() {
					i.abandon(e.Note)
				}
				i.Events, i.OverAt, i.Recovery = append(i.Events, e), e.At, e.Note
				i.Course = e.Course
			}
		}
	default:
		var clocks []*Clock
		for _, i := range h.current {
			clocks = append(clocks, i.Clock)
		}
		for _, i := range h.current {
			i.effect(e, clocks)
		}
	}
}

// fault adds a fault. If its node is already down, the earlier fault continues.
func (h *history) fault(e admin.Event) {
	h.current = slices.DeleteFunc(h.current, func(i *Incident) bool { return !i.unfinished() })
	for _, i := range h.current {
		if i.Fault.Subject != e.Subject {
			continue
		}
		if (i.down() || i.forApplications()) && e.New != string(cluster.Mark) {
			i.addFault(e)
			i.IDs, i.Events = append(i.IDs, e.Fault), append(i.Events, e)
			return
		}
		i.abandon(e.Subject + " had another fault before")
		if unordered(i.Fault) && e.New == string(cluster.Mark) { // now the user says what happened
			h.all = slices.DeleteFunc(h.all, func(o *Incident) bool { return o == i })
		}
	}
	i := &Incident{Clock: newClock(e, nil, cluster.NodeStatus{}), IDs: []string{e.Fault}, Events: []admin.Event{e}}
	h.all, h.current = append(h.all, i), append(h.current, i)
}

// unfinished reports whether the recovery may still be recorded.
func (i *Incident) unfinished() bool { return i.Open() && i.Abandoned == "" }

func (i *Incident) abandon(why string) {
	if i.unfinished() {
		i.Abandoned = why
	}
}

// effect adds an event that the timeline assigned to the fault, or a wait of a client that began before the recovery.
func (i *Incident) effect(e admin.Event, clocks []*Clock) {
	stall := e.Kind == admin.KindWriteStall || e.Kind == admin.KindReadStall
	if i.measured(e); stall && e.At.After(i.Fault.At) && (i.Open() || e.At.Add(-e.Stalled()).Before(i.OverAt)) || !stall && slices.Contains(i.IDs, e.Fault) {
		i.Events = append(i.Events, e)
	}
	if i.Open() {
		i.onEvent(withoutMissingLeader(e, i.Clock, clocks))
	}
}

// Gone reports whether the node has not returned, as far as the timeline shows.
func (i *Incident) Gone() bool { return i.Open() && i.away() && i.Exited > 0 && i.Started == 0 }

// Unobserved reports whether the timeline may lack effects of the fault.
func (i *Incident) Unobserved() bool {
	return i.Abandoned != "" || i.Open() && i.Detected == 0 && i.course() == fault.Crash || slices.ContainsFunc(i.Events, func(e admin.Event) bool {
		return e.Kind == admin.KindObserver && e.Note != admin.AnswersAgain && (e.Subject == admin.EventsMissed || e.Subject == "cluster")
	})
}

// Outage is the time in which a partition had no leader.
type Outage struct {
	Partition admin.TopicPartition
	From, To  time.Time
	Open      bool // it has no leader yet
}

// Outages returns the partitions that had no leader until a time. If the time of the failure is unknown, it leaves out those that got one at once.
func (i *Incident) Outages(until time.Time) (all []Outage) {
	least := time.Duration(0)
	if i.Late {
		least = time.Second
	}
	for at, lost := range i.before.lost {
		open := lost.to == 0
		if open && !i.Open() { // it was deleted
			continue
		}
		if open {
			lost.to = until.Sub(i.Fault.At)
		}
		if lost.to-lost.from > least {
			all = append(all, Outage{at, i.Fault.At.Add(lost.from), i.Fault.At.Add(lost.to), open})
		}
	}
	slices.SortFunc(all, func(a, b Outage) int {
		return cmp.Or(cmp.Compare(a.Partition.Topic, b.Partition.Topic), cmp.Compare(a.Partition.Partition, b.Partition.Partition))
	})
	return all
}
