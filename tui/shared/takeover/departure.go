package takeover

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
)

// Departure is a member that has failed or left, and the fate of its partitions.
type Departure struct {
	Member admin.Member // with its last assignment
	Name   string

	// Fault is the event with which kdrill ended or paused the member. It is zero for other people's consumers.
	Fault admin.Event
	// LastSeen and LeftAt are the readings around its departure. LeftAt is zero while the group still counts on it.
	LastSeen, LeftAt time.Time
	// TakenAt is when all its partitions had a member again, or zero.
	TakenAt    time.Time
	Successors []string
	then       cluster.Verb // has ended its process during a pause
	Dropped    []string     // the topics of its partitions that no member subscribes to now, if all others have a member
	IsLast     bool         // the group has no members now
	HasGap     bool         // readings are missing, so the durations are unknown

	recoveredAt time.Time // by the span of its partitions
	joinedAfter time.Time // the last reading without it
	lastPhase   int
	commits     commits
	hasClosed   bool // a client commits when it closes
}

// maxDepartures limits the work for a group that restarts hundreds of members.
const maxDepartures = 20

// Departures returns the latest members that have left, or that a fault has hit, the oldest first. The targets of the failure
// and the events name kdrill's own nodes, whose names are their client ids.
func (h History) Departures(f failure.Failure, events []admin.Event) (all []Departure) {
	for _, d := range h.members() {
		if next := d.lastPhase + 1; next < len(h) {
			d.LeftAt = h[next].From
			d.hasClosed = h[next].closed[d.Member.ID]
		}
		d.findStop(events)
		d.findFault(f)
		if !d.LeftAt.IsZero() || d.IsOwn() {
			all = append(all, *d)
		}
	}
	slices.SortFunc(all, func(a, b Departure) int { return cmp.Or(a.At().Compare(b.At()), cmp.Compare(a.Member.ID, b.Member.ID)) })
	all = all[max(len(all)-maxDepartures, 0):]

	names := h.Names()
	for i := range all {
		all[i].Name = names[all[i].Member.ID]
		all[i].findSuccessors(h, names)
		if d := &all[i]; !d.recoveredAt.IsZero() && !d.TakenAt.IsZero() { // the supervisor reads the group more often
			d.TakenAt, d.HasGap = d.recoveredAt, false
		}
	}
	return all
}

// members returns the last state of each member that the group has had.
func (h History) members() map[string]*Departure {
	all := map[string]*Departure{}
	var before time.Time
	for i, p := range h {
		for _, m := range p.Members {
			d := all[m.ID]
			if d == nil {
				d = &Departure{Member: m, joinedAfter: cmp.Or(before, p.From)}
				all[m.ID] = d
			}
			if !p.IsRebalancing { // a member gives up its partitions before it leaves
				d.Member = m
			}
			d.lastPhase, d.LastSeen, d.commits = i, p.To, p.commits[m.ID]
		}
		before = p.To
	}
	return all
}

func (d *Departure) wasMemberAt(at time.Time) bool {
	return at.After(d.joinedAfter) && (d.LeftAt.IsZero() || at.Before(d.LeftAt))
}

// findStop finds the clean stop of a client, which is no fault and has no record.
func (d *Departure) findStop(events []admin.Event) {
	for _, e := range events {
		if e.Subject == d.Member.ClientID && e.Kind() == admin.KindExit && e.Exited().IsClean() && d.wasMemberAt(e.At) {
			d.Fault = admin.Event{At: e.At, Subject: e.Subject, Detail: admin.Faulted{Verb: string(cluster.Stop)}}
		}
	}
}

// findFault takes the first fault that has silenced the member for good.
func (d *Departure) findFault(f failure.Failure) {
	for _, t := range failure.TargetsOf(f.Faults) {
		if t.Node() != d.Member.ClientID || !cluster.VerbOf(t.Event).Silences() || !d.wasMemberAt(t.Event.At) {
			continue
		}
		own := f.Spans.Of(t.Node()).During(t.Event.At, time.Time{})
		pause, hasExited := own.In(failure.Paused), len(own.In(failure.Dead)) > 0
		if t.IsUndone && len(pause) > 0 && d.wasMemberAt(pause[0].To.Moment()) && !hasExited {
			continue
		}

		d.Fault = t.Event
		switch isPause := cluster.VerbOf(t.Event) == cluster.Pause; {
		case isPause && t.End.Next != nil && cluster.VerbOf(*t.End.Next) == cluster.Kill:
			d.then = cluster.Kill
		case isPause && hasExited:
			d.then = cluster.Stop
		}
		if t.End.IsRecovery() {
			d.recoveredAt = t.End.At
		}
		return
	}
}

func (d *Departure) findSuccessors(h History, names map[string]string) {
	had := d.Member.Partitions()
	for _, p := range h[d.lastPhase+1:] {
		d.HasGap = d.HasGap || p.FollowsGap
		d.IsLast = len(p.Members) == 0

		owners := p.Owners()
		var successors, dropped []string
		for _, at := range had {
			if m := owners[at]; m != nil {
				successors = append(successors, names[m.ID])
			} else if p.hasDropped(at.Topic) {
				dropped = append(dropped, at.Topic)
			}
		}
		d.Dropped = nil
		if len(successors)+len(dropped) == len(had) {
			d.Dropped = slices.Compact(slices.Sorted(slices.Values(dropped)))
		}
		if len(successors) == len(had) {
			d.TakenAt = p.From
			d.Successors = slices.Compact(slices.Sorted(slices.Values(successors)))
			return
		}
	}
}

// IsOwn reports whether kdrill has caused the departure.
func (d *Departure) IsOwn() bool { return !d.Fault.At.IsZero() }

// At returns the time of the fault, or else of the reading that lacked the member.
func (d *Departure) At() time.Time { return cmp.Or(d.Fault.At, d.LeftAt) }

// SilentSince returns the time from which the member read nothing although the group counted on it, or zero.
//
// A broker does not report why a member has left. But a crashed one stays until its session ends, and commits nothing meanwhile.
func (d *Departure) SilentSince() time.Time {
	if d.IsOwn() {
		return d.Fault.At
	}
	if d.commits.haveStopped(d.LastSeen) {
		return d.commits.last
	}
	return time.Time{}
}
