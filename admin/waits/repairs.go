package waits

import (
	"slices"
	"time"

	"kdrill/admin"
)

// absence is a time in which a broker cannot serve.
type absence struct {
	from   time.Time // zero if only the end of the session is known
	to     time.Time // zero while it lasts
	exited bool
}

// explains reports whether an effect at a time may belong to the absence. Effects can be reported shortly after its end.
func (a absence) explains(at time.Time) bool { return a.to.IsZero() || at.Sub(a.to) <= polled }

// absences has the latest absence of each broker.
type absences map[int32]absence

func (all absences) apply(e *admin.Event) {
	id := e.Broker()
	a, isKnown := all[id]
	switch e.Kind {
	case admin.KindSession:
		if !isKnown || !a.explains(e.At) {
			all[id] = absence{}
		}
	case admin.KindExit, admin.KindPaused:
		if !isKnown || !a.to.IsZero() {
			a = absence{from: e.At}
		}
		a.exited = e.Kind == admin.KindExit
		all[id] = a
	case admin.KindStarted, admin.KindResumed, admin.KindJoined:
		if isKnown && a.explains(e.At) {
			a.to = e.At
			all[id] = a
		}
	}
}

// at returns the absence of a broker that explains an effect at a time.
func (all absences) at(effect time.Time, broker int32) (absence, bool) {
	if a, isKnown := all[broker]; isKnown && a.explains(effect) {
		return a, true
	}
	return absence{}, false
}

// repairs collects the failures of one partition that the cluster has reacted to. A snapshot cannot show all of them: a partition seems
// to work until the controller replaces its silent leader, or until the leader drops its slow follower.
type repairs struct {
	topic    string
	away     absences
	offline  int // the index of the failure that lasts until an election, or -1
	failures []period
}

// repaired returns the failures that the elections and the ISR changes of a partition reveal.
func (h History) repaired(at Partition) []period {
	own := h.bySubject[at.String()]
	if len(own) == 0 || at == (Partition{}) {
		return nil
	}
	r := repairs{topic: at.Topic, away: absences{}, offline: -1}
	order := slices.Concat(own, h.bySubject[at.Topic], h.bySubject[allPartitions])
	order = slices.DeleteFunc(order, func(i int) bool { return h.premature[i] })
	slices.Sort(order)
	for _, i := range order {
		r.apply(&h.events[i])
	}
	return r.failures
}

func (r *repairs) apply(e *admin.Event) {
	switch e.Kind {
	case admin.KindOffline, admin.KindLeader:
		r.changeLeader(e)
	case admin.KindISR:
		r.changeISR(e)
	case admin.KindTopicDeleted, admin.KindDown, admin.KindObserver:
		r.endOffline(e.At)
	default:
		r.away.apply(e)
	}
}

func (r *repairs) changeLeader(e *admin.Event) {
	old, next := e.Leaders()
	failure, hadFailed := r.away.at(e.At, old)
	p := period{from: failure.from, seen: e.At, to: e.At, Part: partOf(NoLeader)}
	wasOffline := r.endOffline(e.At)
	switch {
	case next < 0:
		if wasOffline {
			p.from = e.At
		}
		if e.Note == admin.OnlyReplica {
			why := "the partition has only one replica, and " + e.Old + " was away"
			p.Part = Part{Cause: OneReplica, Why: why, Settings: "the replication factor of " + r.topic}
		}
		p.to = time.Time{}
		r.offline = len(r.failures)
	case wasOffline, !hadFailed && old >= 0: // a handover leaves no gap
		return
	}
	r.failures = append(r.failures, p)
}

func (r *repairs) endOffline(at time.Time) (wasOffline bool) {
	if r.offline < 0 {
		return false
	}
	r.failures[r.offline].to = at
	r.offline = -1
	return true
}

func (r *repairs) changeISR(e *admin.Event) {
	before, after := e.ISRs()
	for _, id := range after {
		if hasCaughtUp := !slices.Contains(before, id) && !r.away[id].to.IsZero(); hasCaughtUp {
			delete(r.away, id)
		}
	}
	if e.IsOfRemovedReplica() {
		return
	}
	for _, id := range before {
		if !slices.Contains(after, id) {
			failure, _ := r.away.at(e.At, id)
			r.failures = append(r.failures, period{from: failure.from, seen: e.At, to: e.At, Part: awaiting(failure)})
		}
	}
}

func awaiting(follower absence) Part {
	if follower.exited {
		return partOf(DeadReplica)
	}
	return partOf(SlowReplica)
}
