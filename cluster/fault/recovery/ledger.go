package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault/source"
)

// Evidence is one thing that a ledger learns: an event, a snapshot, or only that time has passed.
type Evidence struct {
	Event    *admin.Event
	Snapshot *admin.Snapshot
	Status   *cluster.Status // nil without a supervisor
	// Now lets a recovery settle, and dates nothing. It is zero for a recording, whose events have the recoveries.
	Now time.Time
}

// Ledger writes the record of a failure. Its zero value has seen nothing.
type Ledger struct {
	sources source.All
	faults  faults        // of the present failure
	reasons waits.History // for the waits in it

	latest  failure.Failure // the result of [Ledger.Failure]
	isStale bool            // the faults or the spans have changed since
	// isFinal reports that the latest failure is no longer updated.
	isFinal bool
	ended   []failure.Failure // see [Ledger.Ended]

	recoveries recoveries
	symptomAt  time.Time // when the ledger last reported a symptom
	tidiedAt   time.Time
}

const (
	// followedFor is how long after a recovery clients and groups may still show its effects.
	followedFor = time.Minute
	// maxFaults limits a failure in which one fault stays open while many others end.
	maxFaults = 32
)

// unsupervised is the status of a cluster whose nodes kdrill does not know.
var unsupervised = &cluster.Status{Attached: &cluster.Attached{}}

// Update takes the next evidence. It returns the events that follow from it, such as a recovery. The caller adds them to the timeline,
// and passes them back like all others.
func (l *Ledger) Update(e Evidence) (news []admin.Event) {
	status := cmp.Or(e.Status, unsupervised)
	if e.Event != nil {
		news = l.addEvent(e.Event, status)
	}
	if e.Snapshot != nil {
		news = append(news, l.addSnapshot(e.Snapshot, status)...)
	}
	if l.sources.HasChanged() {
		l.isStale, l.recoveries.isStale = true, true
	}
	if !e.Now.IsZero() {
		news = append(news, l.settle(e.Now, status)...)
	}
	return news
}

// Observe is [Ledger.Update] for an observer without a timeline: the events that follow from the evidence come back at once.
func (l *Ledger) Observe(e Evidence) {
	var pending []admin.Event
	if e.Event != nil {
		pending = l.Explain(*e.Event, e.Status)
	} else {
		pending = l.Update(e)
	}
	for ; len(pending) > 0; pending = pending[1:] {
		pending = append(pending, l.Update(Evidence{Event: &pending[0], Status: e.Status, Now: e.Now})...)
	}
}

func (l *Ledger) addEvent(e *admin.Event, status *cluster.Status) []admin.Event {
	if e.Kind() == admin.KindFault && !l.faults.has(e) {
		l.addFault(e, status)
	}
	if len(l.faults) > 0 && !l.isFinal {
		l.reasons.Add(e)
	}
	news := l.sources.AddEvent(e, status)
	if l.faults.addEvent(e) {
		l.isStale, l.recoveries.isStale = true, true
	}

	if e.Kind() == admin.KindDown {
		l.endFailure(e.At)
		l.sources = source.All{}
	}
	return news
}

// addFault begins a new failure, unless the fault overlaps with the present one.
func (l *Ledger) addFault(e *admin.Event, status *cluster.Status) {
	t := newTarget(e, l.sources.Last(), status)
	isSameCommand := l.faults.isContinuedBy(&t, l.sources.OfOthers())
	switch {
	case len(l.faults) == 0 || isSameCommand:
	case !l.lastsUntil(e.At):
		l.endFailure(e.At)
	case len(l.faults) >= maxFaults:
		l.endRecovered()
	}

	l.faults.add(t, isSameCommand)
	if last := l.sources.Last(); last != nil && !isSameCommand {
		l.faults[len(l.faults)-1].Partitions = health.UserPartitions(last)
	}
	l.isStale, l.recoveries.isStale, l.isFinal = true, true, false
}

// lastsUntil reports whether the faults, or their effects on clients, last until a time.
func (l *Ledger) lastsUntil(at time.Time) bool {
	present := failure.Failure{Faults: l.faults}
	return present.IsOpen() || present.End().After(at) || at.Sub(present.End()) < followedFor && l.hasWaitingClient()
}

func (l *Ledger) hasWaitingClient() bool {
	return slices.ContainsFunc(l.sources.OfOthers(), func(s failure.Span) bool { return s.Wait != nil && s.IsOpen() })
}

func (l *Ledger) addSnapshot(s *admin.Snapshot, status *cluster.Status) []admin.Event {
	news := l.sources.AddSnapshot(s, status)
	if l.faults.addSnapshot(l.sources.Running(), status, l.sources.HasTrouble()) {
		l.isStale = true
	}
	if isIdle := len(l.faults) == 0 || l.isFinal; isIdle && s.At.Sub(l.tidiedAt) > followedFor && !l.sources.HasTrouble() {
		l.forget(s.At)
	}
	return slices.Concat(news, l.abandonMissed(s, status), l.reportSymptoms(s, status))
}

// Failure returns the open faults with those that overlap, or else the latest ones. If partitions fail without a fault, it has only
// their spans. While nothing but the time has changed, it returns the same slices.
func (l *Ledger) Failure() failure.Failure {
	if len(l.faults) == 0 || l.isFinal {
		return l.withoutFault()
	}
	if l.isStale {
		l.latest, l.isStale = l.compose(), false
	}

	l.latest.AsOf = l.sources.AsOf()
	isOver := !l.latest.IsOpen() && l.latest.AsOf.Sub(l.latest.End()) > followedFor
	if isOver && !l.sources.HasTrouble() && !l.hasWaitingClient() {
		l.latest.Spans, l.isFinal = l.latest.Spans.CutShort(l.latest.AsOf), true
	}
	return l.latest
}

// withoutFault returns the spans of partitions while some fail beyond a failover, and otherwise the last failure.
func (l *Ledger) withoutFault() failure.Failure {
	if !l.sources.HasTrouble() {
		return l.latest
	}
	spans := l.sources.Spans().In(append(slices.Clip(failure.Conditions), failure.NotWatching)...)
	if !slices.ContainsFunc(spans, func(s failure.Span) bool { return s.IsOpen() && s.State.Fails() && !s.IsTransient }) {
		return l.latest
	}
	return failure.Failure{Spans: spans, AsOf: l.sources.AsOf()}
}

// compose gives the spans and the losses since the first fault their causes.
func (l *Ledger) compose() failure.Failure {
	f := failure.Failure{Faults: l.faults.clone(), AsOf: l.sources.AsOf()}
	targets := failure.TargetsOf(f.Faults)
	for _, t := range targets {
		t.IsLate = t.IsLate || cluster.VerbOf(t.Event) == cluster.OwnExit && l.sources.FollowsGap(t.Event.At)
	}
	from := f.Begin().Add(-time.Second)
	if slices.ContainsFunc(targets, func(t *failure.Target) bool { return t.IsLate }) {
		from = from.Add(-failure.BeforeLeaving)
	}

	f.Spans = failure.Attribute(targets, l.sources.Spans().During(from, time.Time{}), f.AsOf)
	explainWaits(f.Spans, l.reasons)
	failure.AttributeLosses(targets, l.sources.Losses())
	return f
}

// explainWaits adds their causes to the waits that have ended.
func explainWaits(spans failure.Spans, reasons waits.History) {
	isEnded := func(s *failure.Span) bool { return s.Wait != nil && !s.IsOpen() }
	ended := spans.Where(isEnded).Waits(time.Time{})
	if len(ended) == 0 {
		return
	}

	ended = reasons.With(spans.ForWaits()).ExplainAll(ended)
	for i := range spans {
		if isEnded(&spans[i]) {
			spans[i].Wait, ended = &ended[0], ended[1:]
		}
	}
}

// Ended returns the failures that have ended since the last call, the oldest first. They are final.
func (l *Ledger) Ended() (all []failure.Failure) {
	all, l.ended = l.ended, nil
	return all
}

// endFailure makes room for the next one. What is still open in it has lasted at least until its last reading.
func (l *Ledger) endFailure(now time.Time) {
	if len(l.faults) > 0 && !l.isFinal {
		l.latest = l.compose()
		l.latest.Spans = l.latest.Spans.CutShort(l.latest.AsOf)
	}
	if len(l.faults) > 0 {
		l.ended = append(l.ended, l.latest)
	}

	end := l.latest.End()
	l.sources.Forget(func(s *failure.Span) bool { return isPresent(s) || s.Begin().After(end) }, now)
	l.faults, l.reasons, l.latest, l.recoveries = nil, waits.History{}, failure.Failure{}, recoveries{}
}

// isPresent reports whether a span describes the cluster as it is. Other open spans may never end, such as that of a removed client.
func isPresent(s *failure.Span) bool {
	return s.IsOpen() && s.Wait == nil && (s.Name == "" || source.IsMember(s.Name))
}

// forget drops the spans that no further fault can have caused.
func (l *Ledger) forget(now time.Time) {
	recent := now.Add(-2 * failure.BeforeLeaving)
	l.sources.Forget(func(s *failure.Span) bool { return isPresent(s) || s.End(s.Begin()).After(recent) }, recent)
	l.tidiedAt = now
}

// endRecovered moves the faults that are over into a failure of their own, with their spans and losses.
func (l *Ledger) endRecovered() {
	whole := l.compose()
	over := whole.Where(func(f *failure.Fault) bool { return !f.IsOpen() })
	if over.IsZero() {
		return
	}

	l.faults = slices.DeleteFunc(l.faults, func(f failure.Fault) bool { return !f.IsOpen() })
	var kept failure.Spans
	lossesFrom, outages := whole.AsOf, whole.Spans.Outages(whole.AsOf)
	for i := range whole.Faults {
		if f := &whole.Faults[i]; f.IsOpen() {
			kept = slices.Concat(kept, whole.CausedBy(f), outages.Of(f).Spans())
			for _, loss := range f.Losses() {
				lossesFrom = slices.MinFunc([]time.Time{lossesFrom, cmp.Or(loss.DeposedAt, loss.At)}, time.Time.Compare)
			}
		}
	}
	l.sources.Forget(func(s *failure.Span) bool {
		return s.IsOpen() || slices.ContainsFunc(kept, func(own failure.Span) bool { return own.State == s.State && own.To == s.To })
	}, lossesFrom)
	over.Spans = over.Spans.CutShort(over.AsOf) // these faults may have had a part in an outage that lasts
	l.ended = append(l.ended, over)
}

// Resume continues the failure of another process. The events since its first fault add what that process had not stored yet.
func (l *Ledger) Resume(f failure.Failure, events []admin.Event, status *cluster.Status) {
	if f.IsZero() {
		return
	}

	l.faults, l.isStale = faults(f.Faults).clone(), true
	l.sources.Restore(f)
	first := slices.IndexFunc(events, func(e admin.Event) bool { return e.Kind() == admin.KindFault && l.faults.has(&e) })
	last := failure.TargetsOf(l.faults)
	for i := max(first, 0); i < len(events); i++ {
		e := &events[i]
		isOfOtherFailure := e.Kind() == admin.KindFault && !l.faults.has(e) && e.At.Before(last[len(last)-1].Event.At)
		if !isOfOtherFailure {
			l.Update(Evidence{Event: e, Status: status})
		}
	}
	l.ended = nil
}
