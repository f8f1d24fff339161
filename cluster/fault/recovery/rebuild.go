package recovery

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// A failure without a file is written again when it is loaded: a ledger gets the events and the moments of the recording.

// lateEnd is how long after a recovery the recording is read. A recovery is dated back, and its effects may end later.
const lateEnd = 10 * time.Second

// FromEvents returns the failures that some events show without a recording.
func FromEvents(events []admin.Event) []failure.Failure {
	var l Ledger
	for _, e := range migrateEvents(events) {
		l.Update(Evidence{Event: &e})
	}
	return l.all()
}

func (l *Ledger) all() []failure.Failure {
	return slices.DeleteFunc(append(l.Ended(), l.Failure()), failure.Failure.IsZero)
}

// rebuild returns the failures with a wanted fault. The recording may be nil.
func rebuild(r recording.Source, events []admin.Event, isWanted func(failure.Fault) bool) (all []failure.Failure) {
	for _, draft := range FromEvents(events) {
		if !slices.ContainsFunc(draft.Faults, isWanted) {
			continue
		}
		if r != nil {
			draft = replay(r, draft, events)
		}
		all = append(all, draft)
	}
	return all
}

// replay adds the moments of a recording to a failure that has only events. After an error, it has those before the damage.
func replay(r recording.Source, draft failure.Failure, events []admin.Event) failure.Failure {
	from, to := draft.Begin(), draft.End().Add(lateEnd)
	if draft.Faults[0].Main().IsLate {
		from = from.Add(-failure.BeforeLeaving)
	}
	if draft.IsOpen() {
		to = time.Unix(1<<40, 0)
	}

	p := replayed{own: draft.Faults, events: migrateEvents(events)}
	var firstAt time.Time
	_ = r.Moments(from, to, func(m recording.Moment) { // the spans show what is unknown
		if firstAt.IsZero() {
			firstAt = m.At()
		}
		if m.At().Sub(from) < recording.MaxRebuilt || to.Sub(m.At()) < recording.MaxRebuilt {
			p.addMoment(m)
		}
	})
	if firstAt.IsZero() || firstAt.After(draft.End()) && !draft.IsOpen() {
		return draft
	}

	p.addEvents(to, nil)
	if !draft.IsOpen() {
		p.ledger.endFailure(to)
	}
	if all := p.ledger.all(); len(all) > 0 {
		return failure.Join(all, time.Time{}, time.Time{})
	}
	return draft
}

// replayed feeds a ledger with the faults of one failure.
type replayed struct {
	ledger Ledger
	own    faults
	events []admin.Event // that are still to come
}

func (p *replayed) addMoment(m recording.Moment) {
	seen := *m.Snapshot // the next moment overwrites these
	seen.Brokers, seen.Coordinators, seen.Groups = slices.Clone(seen.Brokers), slices.Clone(seen.Coordinators), slices.Clone(seen.Groups)
	p.addEvents(m.At(), m.Status)
	p.ledger.Update(Evidence{Snapshot: &seen, Status: m.Status})
}

// addEvents takes the events until a time, in the order of the timeline.
func (p *replayed) addEvents(until time.Time, status *cluster.Status) {
	for ; len(p.events) > 0 && !p.events[0].At.After(until); p.events = p.events[1:] {
		e := p.events[0]
		if e.Kind() == admin.KindFault && e.Faulted().Setup == nil && status != nil {
			e = e.WithSetup(status.SetupOf(e.Subject))
		}
		if e.Kind() == admin.KindDown {
			p.holdUntil(e.At)
		}
		if e.Kind() != admin.KindFault || p.own.has(&e) {
			p.ledger.Update(Evidence{Event: &e, Status: status})
		}
	}
}

// holdUntil lets the last moment last until the cluster was taken down. A recording leaves out the readings that show no change.
func (p *replayed) holdUntil(down time.Time) {
	if sources := &p.ledger.sources; sources.Last() != nil && down.Sub(sources.AsOf()) < lateEnd {
		sources.HoldUntil(down)
	}
}
