package failure

import (
	"slices"
	"time"

	"kdrill/admin"
)

// BeforeLeaving is how long a broker may harm partitions before it leaves the cluster, as in a controlled shutdown.
const BeforeLeaving = 30 * time.Second

// Attribute gives each span its cause. The targets are sorted by time. The result lacks the spans of nodes, groups and clients that
// have no cause.
//
// The spans of partitions are decided first, because they explain why clients and groups have waited. One span of partitions may become
// several, since its partitions, or the parts of its time, can have different causes.
func Attribute(targets []*Target, spans Spans, asOf time.Time) Spans {
	a := attribution{targets: targets, asOf: asOf, latest: map[admin.TopicPartition]outageEnd{}}
	for _, s := range spans.In(Conditions...) {
		a.addPartitions(s, nil)
	}
	a.failing = a.spans.Where(func(s *Span) bool { return s.State.Fails() && s.Cause != "" })

	for _, s := range spans.Where(func(s *Span) bool { return !slices.Contains(Conditions, s.State) }) {
		t := a.causeOf(&s)
		if t != nil || s.State == NotWatching || s.State == NoQuorum {
			a.add(s, t)
		}
	}
	return a.spans
}

type attribution struct {
	targets []*Target
	asOf    time.Time
	spans   Spans // the result so far
	failing Spans // its spans of failing partitions with a cause, once they are complete
	latest  map[admin.TopicPartition]outageEnd
}

// outageEnd is the end of a partition's latest outage, with the cause of that.
type outageEnd struct {
	at    time.Time
	cause *Target
}

// add appends a span with its cause, which may be nil. The cause also limits the beginning, because no effect precedes it.
func (a *attribution) add(s Span, cause *Target) {
	s.Cause = ""
	if cause == nil {
		a.spans = append(a.spans, s)
		return
	}

	s.Cause = cause.Key()
	switch began := cause.Event.At; {
	case s.Wait != nil:
	case !cause.IsLate && s.From.Earliest.Before(began) && s.Begin().After(began):
		s.From = Between(began, s.Begin())
	case !cause.IsLate && s.State == NoRecords:
		s.From = At(Later(began, s.Begin()))
	case !cause.IsLate || !s.State.Fails() || s.Begin().After(began):
	case cause.IsOfFollower: // its leader waits for seconds before the wait is certain
		s.From = Before(s.Begin())
	case !s.From.Earliest.IsZero(): // a broker that hangs counts as answering until a request has missed its deadline
		s.From.Earliest = s.From.Earliest.Add(-silenceShowsAfter)
	}
	a.spans = append(a.spans, s)
}

// causeOf returns the cause of any span but those of [Conditions], or nil.
func (a *attribution) causeOf(s *Span) *Target {
	switch s.State {
	case NotWatching:
		return nil
	case NoQuorum, Electing:
		return a.last(func(t *Target) bool { return t.Event.Broker() < 0 && t.Group == "" && t.isOpenAt(s.Begin()) })
	case NoReader:
		return a.ofNodes(s)
	case NoCommit, NoRecords:
		return a.ofSilence(s)
	case CannotWrite, CannotRead:
		return a.ofWait(s)
	}
	return a.ofNode(s)
}

// last returns the latest target that matches, or nil.
func (a *attribution) last(matches func(*Target) bool) *Target {
	for _, t := range slices.Backward(a.targets) {
		if matches(t) {
			return t
		}
	}
	return nil
}

// ofNode returns the fault of the same part of the node. Its process and its registration can also suffer from a fault of another
// part, such as a full disk, or from a link that was cut at the other end.
func (a *attribution) ofNode(s *Span) *Target {
	isOwn := func(t *Target) bool { return t.Node() == s.Name && t.Event.Scope == s.Scope }
	for _, matches := range []func(*Target) bool{
		func(t *Target) bool { return isOwn(t) && t.isOpenAt(s.Begin()) },
		func(t *Target) bool {
			return s.Scope == "" && !t.IsOfFollower && t.hits(s.Name) && t.isOpenAt(s.Begin())
		},
		func(t *Target) bool { return isOwn(t) && t.IsLate && s.Overlaps(t.Event.At, t.End.At) },
	} {
		if t := a.last(matches); t != nil {
			return t
		}
	}
	return nil
}

// ofNodes returns the latest fault of the nodes that a group lacks.
func (a *attribution) ofNodes(s *Span) *Target {
	return a.last(func(t *Target) bool {
		return slices.ContainsFunc(s.Nodes, t.hits) && !t.IsOfFollower && (t.isOpenAt(s.Begin()) || t.mayHaveBegun(s))
	})
}

// ofSilence returns the fault that has stopped the commits of a group, or the records of a partition. Traffic also ceases without a
// fault. So the span must name a failed node, or overlap with an outage of its partitions. The first such outage has begun it.
func (a *attribution) ofSilence(s *Span) *Target {
	const pollsAndCommit = 3 * time.Second
	if t := a.ofNodes(s); t != nil {
		return t
	}

	var first *Span
	for i := range a.failing {
		failing := &a.failing[i]
		if s.overlap(failing, a.asOf) > 0 && failing.hasAny(s.Partitions) && (first == nil || failing.Begin().Before(first.Begin())) {
			first = failing
		}
	}
	return a.last(func(t *Target) bool {
		wasSilentBefore := !t.IsLate && t.Event.At.Sub(s.Begin()) > pollsAndCommit
		return first != nil && t.Key() == first.Cause && !wasSilentBefore
	})
}

// ofWait returns the fault whose outage overlaps longest with a wait. Another partition can hold up the client's connection, so the
// outages of all partitions come next, and then any fault during the wait.
func (a *attribution) ofWait(s *Span) *Target {
	const inFlight = 200 * time.Millisecond // a request may be older than the fault that stops it
	if t := a.ofLongestOutage(s, s.Partitions); t != nil {
		return t
	}
	if t := a.ofLongestOutage(s, nil); t != nil {
		return t
	}
	if t := a.last(func(t *Target) bool { return t.isOpenAt(s.Begin().Add(inFlight)) }); t != nil {
		return t
	}
	return a.last(func(t *Target) bool { return s.Overlaps(t.Event.At, t.End.At) })
}

// ofLongestOutage returns the cause of the outage that shares the most time with a span. Without partitions, all of them count.
func (a *attribution) ofLongestOutage(s *Span, partitions []admin.TopicPartition) *Target {
	var longest time.Duration
	var key string
	for i := range a.failing {
		failing := &a.failing[i]
		shared := s.overlap(failing, a.asOf)
		if shared > longest && failing.hasAny(partitions) {
			longest, key = shared, failing.Cause
		}
	}
	return a.last(func(t *Target) bool { return t.Key() == key })
}

// hasAny reports whether the span has one of some partitions, or any if none is given.
func (s *Span) hasAny(partitions []admin.TopicPartition) bool {
	isMeant := func(at admin.TopicPartition) bool { return slices.Contains(partitions, at) }
	return len(partitions) == 0 || slices.ContainsFunc(s.Partitions, isMeant)
}

// hits reports whether the target is a node, or has cut a link to it.
func (t *Target) hits(node string) bool { return t.Node() == node || slices.Contains(t.Peers, node) }

// isOpenAt tolerates that the clocks of kdrill and of the cluster differ.
func (t *Target) isOpenAt(at time.Time) bool {
	const clockError = 100 * time.Millisecond
	isOver := !t.IsOpen() && (at.After(t.End.At) || at.Equal(t.End.At) && t.End.Next != nil)
	return !t.Event.At.After(at.Add(clockError)) && !isOver
}

// mayHaveBegun reports whether a span can be an effect of a failure that was only noticed later.
func (t *Target) mayHaveBegun(s *Span) bool {
	noticedWithin := admin.Polled
	if t.IsOfFollower {
		noticedWithin += 2 * admin.StalledAfter // followers outside of the ISR are compared less often
	}
	noticed := t.Event.At
	return t.IsLate && s.Overlaps(noticed.Add(-noticedWithin), noticed) && noticed.Sub(s.Begin()) < BeforeLeaving
}
