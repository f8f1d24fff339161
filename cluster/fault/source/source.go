// Package source turns events and snapshots into the spans of package admin/failure.
//
// Each source has a file with its name: nodes, partitions, their leaders, flows (partitions without records), the quorum, groups, their
// coordinators, clients, losses, and the watch of kdrill itself. Most of them write to one shared list. A source reports states, and names
// the nodes that a subject lacks. [failure.Attribute] then maps those nodes to faults.
//
// Events and snapshots take different ways, so either may show a change first. A source therefore ignores what it knows already, and
// takes the better time. For the same reason, events can be given again after [All.Restore].
//
// A source has no clock, does no I/O, and belongs to one goroutine.
package source

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// All has all sources. Its zero value has seen nothing.
type All struct {
	list       list // of all sources but partitions and losses
	partitions partitions
	nodes      nodes
	quorum     quorum
	groups     groups
	flows      flows
	losses     losses

	coordinators coordinators

	last, running *admin.Snapshot
	asOf          time.Time
}

// reading is a snapshot, with what the supervisor knows at the same time.
type reading struct {
	seen    *admin.Snapshot // as the brokers describe the cluster
	running *admin.Snapshot // without the nodes that are known not to run
	counted *admin.Snapshot // the topics of running that count; see [health.Counted]
	before  *admin.Snapshot // the last one that was seen, or nil
	status  *cluster.Status

	troubles   health.Troubles // of counted
	readBefore time.Time       // of the previous reading, which may be that of another process
}

// AddEvent takes the next event of the timeline. It returns the events that follow from it.
func (a *All) AddEvent(e *admin.Event, status *cluster.Status) []admin.Event {
	if a.last == nil {
		a.asOf = failure.Later(a.asOf, e.At)
	}

	a.nodes.addEvent(&a.list, e, a.last)
	a.partitions.addEvent(e)
	a.quorum.addEvent(&a.list, e, a.last, status)
	a.losses.addEvent(e, status)
	addWait(&a.list, e)
	addInterruption(&a.list, e, a.partitions.readAt)
	return a.groups.addEvent(&a.list, e, a.last, status)
}

// AddSnapshot takes the next snapshot. It returns the events that follow from it.
func (a *All) AddSnapshot(s *admin.Snapshot, status *cluster.Status) []admin.Event {
	r := reading{seen: s, running: s.Without(fault.MissingIn(s, status)...), before: a.last, status: status}
	r.counted = health.Counted(r.running)
	r.troubles, r.readBefore = health.TroublesOf(r.counted), a.partitions.readAt

	addGap(&a.list, r, a.partitions.readAt)
	a.nodes.addReading(&a.list, r)
	addNewLeaders(&a.list, r, a.partitions.runs)
	a.partitions.addReading(r)
	a.coordinators.addReading(&a.list, r)
	a.quorum.addReading(&a.list, r)
	a.flows.addReading(&a.list, r)
	news := slices.Concat(a.groups.addReading(&a.list, r), a.losses.addReading(r))
	a.last, a.running, a.asOf = s, r.running, failure.Later(a.asOf, s.At)
	return news
}

// AsOf returns the time of the latest reading. Before the first one, it returns that of the latest event.
func (a *All) AsOf() time.Time { return a.asOf }

// HoldUntil advances [All.AsOf] without a new reading.
func (a *All) HoldUntil(at time.Time) { a.asOf = failure.Later(a.asOf, at) }

// Last returns the latest snapshot, or nil.
func (a *All) Last() *admin.Snapshot { return a.last }

// Running returns the latest snapshot without the nodes that are known not to run, or nil.
func (a *All) Running() *admin.Snapshot { return a.running }

// Spans returns the spans of all sources.
func (a *All) Spans() failure.Spans {
	all := a.partitions.spans()
	blur(all, a.list.spans.In(failure.NotWatching))
	all = append(all, a.list.spans...)
	if a.partitions.readAt.IsZero() {
		all = append(all, failure.Span{State: failure.NotWatching})
	}
	return all
}

// OfOthers returns the spans of all subjects but partitions. It returns the internal slice, which the caller must not keep or change.
func (a *All) OfOthers() failure.Spans { return a.list.spans }

// HasTrouble reports whether the latest reading has a partition that is not known to work.
func (a *All) HasTrouble() bool { return len(a.partitions.troubles) > 0 }

// LeaderlessSince returns since when the partition of an election has had no leader, or zero if its leader has served until then.
func (a *All) LeaderlessSince(election *admin.Event) time.Time {
	return a.partitions.leaderlessSince(election)
}

// Losses returns the records that partitions have lost.
func (a *All) Losses() []failure.Loss { return a.losses.all() }

// HasChanged reports whether the spans or the losses have changed since the last call.
func (a *All) HasChanged() bool {
	hasChanged := a.list.hasChanged || a.partitions.hasChanged || a.losses.hasChanged
	a.list.hasChanged, a.partitions.hasChanged, a.losses.hasChanged = false, false, false
	return hasChanged
}

// Forget drops the spans that are not needed any more, and the losses before a time. Open spans of partitions always stay.
func (a *All) Forget(isNeeded func(*failure.Span) bool, lossesBefore time.Time) {
	a.list.spans = a.list.spans.Where(isNeeded)
	a.partitions.forget(isNeeded)
	a.nodes.forget(&a.list)
	a.losses.forget(lossesBefore)
}

// Restore continues what another process has found. The caller then adds the events since the first fault.
func (a *All) Restore(f failure.Failure) {
	a.asOf = f.AsOf
	isUnread := func(s *failure.Span) bool { return s.State == failure.NotWatching && s.IsOpen() }
	a.list.spans = f.Spans.Where(func(s *failure.Span) bool { return !slices.Contains(failure.Conditions, s.State) && !isUnread(s) })
	a.list.hasChanged = true
	if len(f.Spans.Where(isUnread)) == 0 {
		a.partitions.restore(f.Spans.In(failure.Conditions...), f.AsOf)
	}
	for _, t := range failure.TargetsOf(f.Faults) {
		a.losses.restore(t.Losses)
	}
}
