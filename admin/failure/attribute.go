package failure

import (
	"slices"
	"time"

	"kdrill/admin"
)

// BeforeLeaving is how long a broker may harm partitions before it leaves the cluster, as in a controlled shutdown.
const BeforeLeaving = 30 * time.Second

// Attribute gives each span its cause. The targets are sorted by time. It drops the spans without a cause, except those of [Conditions],
// [NoQuorum], [NewLeader] and [NotWatching].
//
// The spans of partitions are decided first, because they explain why clients and groups have waited. One span of partitions may become
// several, since its partitions, or the parts of its time, can have different causes.
func Attribute(targets []*Target, spans Spans, asOf time.Time) Spans {
	a := attribution{targets: targets, asOf: asOf, latest: map[admin.TopicPartition]outageEnd{}}
	for _, s := range spans.In(Conditions...).sorted() {
		a.addPartitions(s, nil)
	}
	a.failing = a.spans.Where(func(s *Span) bool { return s.State.Fails() && s.Cause != "" })

	for _, s := range spans.Where(func(s *Span) bool { return !slices.Contains(Conditions, s.State) }) {
		t := a.causeOf(&s)
		if t != nil || s.State == NotWatching || s.State == NoQuorum || s.State == NewLeader {
			a.add(s, t)
		}
	}
	return a.spans
}

type attribution struct {
	targets []*Target
	asOf    time.Time
	spans   Spans // the result so far
	failing Spans // the failing spans with a cause, set after all partitions are attributed
	latest  map[admin.TopicPartition]outageEnd
}

// outageEnd is the end of a partition's latest outage, and its cause.
type outageEnd struct {
	at    time.Time
	cause *Target
}

// add appends a span with its cause, which may be nil.
func (a *attribution) add(s Span, cause *Target) {
	s.Cause = ""
	switch {
	case cause == nil:
	case cause.IsLate:
		s.Cause, s.From = cause.Key(), widenStart(&s, cause)
	default:
		s.Cause, s.From = cause.Key(), narrowStart(&s, cause.Event.At)
	}
	if isUndated := cause == nil || cause.IsLate; isUndated && isFoundLate(&s) {
		s.From = Before(s.Begin())
	}
	a.spans = append(a.spans, s)
}

// isFoundLate reports whether writes may have stopped several polls before the one that began a span. Only a known fault limits that time.
//
// A high watermark must stand still for seconds to prove a wait for a follower. And before too few replicas are in sync, the leader has
// waited for the follower that it has dropped, or min ISR was raised, which is read rarely.
func isFoundLate(s *Span) bool {
	isPolled := s.From.Earliest.Before(s.From.Latest)
	return isPolled && (s.State == TooFewInSync || (s.State == AwaitsFollower && !s.IsTransient))
}

// narrowStart returns the start of a span whose cause has an exact time. No effect precedes its cause.
func narrowStart(s *Span, caused time.Time) Time {
	switch {
	case s.State == NoRecords: // its source dates it by the last record
		return At(Later(caused, s.From.Earliest))
	case s.From.Earliest.Before(caused):
		return Between(caused, s.Begin())
	}
	return s.From
}

// widenStart returns the start of a span whose cause was noticed late. Partitions may have failed before a reading showed it.
func widenStart(s *Span, cause *Target) Time {
	switch {
	case !s.State.Fails() || s.Begin().After(cause.Event.At):
		return s.From
	case cause.IsOfFollower: // its leader waits for seconds before the wait is certain
		return Before(s.Begin())
	case s.From.Earliest.IsZero():
		return s.From
	}
	return Between(s.From.Earliest.Add(-pollDeadline), s.From.Latest)
}

// causeOf returns the cause of any span but those of [Conditions], or nil.
func (a *attribution) causeOf(s *Span) *Target {
	switch s.State {
	case NotWatching, NewLeader:
		return nil
	case NoQuorum, Electing:
		return a.last(func(t *Target) bool { return t.Event.Broker() < 0 && t.Group == "" && t.isOpenAt(s.Begin()) })
	case NoReader, NoCoordinator:
		return a.ofMissingNode(s)
	case NoCommit, NoRecords:
		return a.ofSilence(s)
	case CannotWrite, CannotRead:
		return a.ofWait(s)
	default: // the states of a node
		return a.ofNode(s)
	}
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

// withKey returns the target with a key, or nil.
func (a *attribution) withKey(key string) *Target {
	return a.last(func(t *Target) bool { return t.Key() == key })
}

// ofNode returns the fault with the same node and scope. The process and the registration of a node can also suffer from a fault with
// another scope, such as a full disk, or from a link that was cut at the other end.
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

// ofMissingNode returns the latest fault of the member or the coordinator that a group lacks.
func (a *attribution) ofMissingNode(s *Span) *Target {
	return a.last(func(t *Target) bool {
		return slices.ContainsFunc(s.Nodes, t.hits) && !t.IsOfFollower && (t.isOpenAt(s.Begin()) || t.mayExplainEarlier(s))
	})
}

// ofSilence returns the fault that has stopped the commits of a group, or the records of a partition. Traffic also ceases without a
// fault. So the span must name a failed node, or overlap with failing spans of its partitions. The earliest one has the cause.
func (a *attribution) ofSilence(s *Span) *Target {
	const maxNormalSilence = 3 * time.Second // two polls and a commit
	if t := a.ofMissingNode(s); t != nil {
		return t
	}
	if s.State == NoRecords { // its last record may have come at any time until the election
		s = &Span{Subject: s.Subject, From: At(s.From.Earliest), To: s.To}
	}

	var first *Span
	for i := range a.failing {
		failing := &a.failing[i]
		if s.Overlap(failing, a.asOf) > 0 && failing.hasAny(s.Partitions) && (first == nil || failing.Begin().Before(first.Begin())) {
			first = failing
		}
	}
	if first == nil {
		return nil
	}
	if t := a.withKey(first.Cause); t.IsLate || t.Event.At.Sub(s.Begin()) <= maxNormalSilence {
		return t
	}
	return nil // it was silent before the fault
}

// ofWait returns the fault whose failing span overlaps longest with a wait. Another partition can hold up the client's connection, so
// the spans of all partitions come next, and then any fault during the wait.
func (a *attribution) ofWait(s *Span) *Target {
	const inFlight = 200 * time.Millisecond // a request may be older than the fault that stops it
	if t := a.ofLongestOverlap(s, s.Partitions); t != nil {
		return t
	}
	if t := a.ofLongestOverlap(s, nil); t != nil {
		return t
	}
	if t := a.last(func(t *Target) bool { return t.isOpenAt(s.Begin().Add(inFlight)) }); t != nil {
		return t
	}
	return a.last(func(t *Target) bool { return s.Overlaps(t.Event.At, t.End.At) })
}

// ofLongestOverlap returns the cause of the failing span that shares the most time with s. Without partitions, all of them count.
func (a *attribution) ofLongestOverlap(s *Span, partitions []admin.TopicPartition) *Target {
	var longest time.Duration
	var key string
	for i := range a.failing {
		failing := &a.failing[i]
		shared := s.Overlap(failing, a.asOf)
		if shared > longest && failing.hasAny(partitions) {
			longest, key = shared, failing.Cause
		}
	}
	return a.withKey(key)
}

// hasAny reports whether the span has one of some partitions, or any if none is given.
func (s *Span) hasAny(partitions []admin.TopicPartition) bool {
	isMeant := func(at admin.TopicPartition) bool { return slices.Contains(partitions, at) }
	return len(partitions) == 0 || slices.ContainsFunc(s.Partitions, isMeant)
}

// hits reports whether the target is a node, or has cut a link to it.
func (t *Target) hits(node string) bool { return t.Node() == node || slices.Contains(t.Peers, node) }

// isOpenAt reports whether the fault had begun and not ended at a time. The clocks of kdrill and of the cluster may differ a little.
func (t *Target) isOpenAt(at time.Time) bool {
	const clockError = 100 * time.Millisecond
	isOver := !t.IsOpen() && (at.After(t.End.At) || at.Equal(t.End.At) && t.End.Next != nil)
	return !t.Event.At.After(at.Add(clockError)) && !isOver
}

// mayExplainEarlier reports whether a fault that was noticed late can have caused a span before that.
func (t *Target) mayExplainEarlier(s *Span) bool {
	noticedWithin := admin.Polled
	if t.IsOfFollower {
		noticedWithin += 2 * admin.StalledAfter // followers outside of the ISR are compared less often
	}
	noticed := t.Event.At
	return t.IsLate && s.Overlaps(noticed.Add(-noticedWithin), noticed) && noticed.Sub(s.Begin()) < BeforeLeaving
}
