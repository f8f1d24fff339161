package failure

import (
	"slices"
	"time"

	"kdrill/admin"
)

// addPartitions divides the partitions of a span among their causes. Those without one get a fallback, which may be nil.
func (a *attribution) addPartitions(s Span, fallback *Target) {
	byCause := map[*Target][]admin.TopicPartition{}
	for _, at := range s.Partitions {
		cause := a.ofPartition(&s, at)
		if cause == nil {
			cause = fallback
		}
		byCause[cause] = append(byCause[cause], at)

		isNeeded := len(a.targets) > 1 // a single fault gets the spans anyway
		if cause != nil && isNeeded && (s.State.Fails() || a.ofOutageBefore(&s, at) != nil) {
			a.latest[at] = outageEnd{s.End(a.asOf), cause}
		}
	}

	for _, cause := range append([]*Target{nil}, a.targets...) {
		if len(byCause[cause]) > 0 {
			s.Partitions = byCause[cause]
			a.addUntilRecovery(s, cause)
		}
	}
}

// addUntilRecovery appends a span with its cause. If the span outlasts that fault while another one is open, its rest gets a new cause.
func (a *attribution) addUntilRecovery(s Span, cause *Target) {
	if cause == nil || cause.lastsThrough(&s) || !cause.End.At.After(s.Begin()) {
		a.add(s, cause)
		return
	}
	if a.last(func(t *Target) bool { return t != cause && t.isOpenAt(cause.End.At) }) == nil {
		a.add(s, cause)
		return
	}

	rest := s
	s.To, rest.From = At(cause.End.At), At(cause.End.At)
	a.add(s, cause)
	a.addPartitions(rest, cause)
}

// ofPartition returns the fault that has put a partition into the state of a span, or nil.
//
// It blames the latest fault among the brokers in s.Nodes. Such a broker may have no fault, as when it has left because the quorum was
// lost. It then counts with the cause of the preceding outage, or else with the latest open fault.
func (a *attribution) ofPartition(s *Span, at admin.TopicPartition) (cause *Target) {
	indirect := a.ofOutageBefore(s, at)
	if indirect != nil && s.State == Unknown {
		return indirect
	}
	if indirect == nil {
		indirect = a.anyOpen(s, at)
	}
	if len(s.Nodes) == 0 && indirect != nil {
		return indirect
	}

	for _, node := range s.Nodes {
		own := a.ofBroker(s, at, node)
		if own == nil {
			own = indirect
		}
		if own != nil && (cause == nil || own.Event.At.After(cause.Event.At)) {
			cause = own
		}
	}
	if cause != nil {
		return cause
	}
	return a.last(func(t *Target) bool { return len(s.Nodes) == 0 && t.mayExplainEarlier(s) || t.mayStillBeSilent(s) })
}

// ofOutageBefore returns the cause of the outage that a span continues, or nil.
func (a *attribution) ofOutageBefore(s *Span, at admin.TopicPartition) *Target {
	before, hasFailed := a.latest[at]
	if hasFailed && s.Begin().Sub(before.at) <= BetweenReadings && before.cause.mayCause(s, at) {
		return before.cause
	}
	return nil
}

// ofBroker returns the latest open fault of a broker, or else one that was only noticed later, or nil.
func (a *attribution) ofBroker(s *Span, at admin.TopicPartition, node string) *Target {
	if t := a.last(func(t *Target) bool { return t.hits(node) && t.mayCause(s, at) }); t != nil {
		return t
	}
	return a.last(func(t *Target) bool { return t.hits(node) && t.mayExplainEarlier(s) && t.reaches(s, at) })
}

// anyOpen returns the latest fault that was open when a span began, or nil. It prefers one that has lasted as long as the span.
func (a *attribution) anyOpen(s *Span, at admin.TopicPartition) *Target {
	if t := a.last(func(t *Target) bool { return t.mayCause(s, at) && t.lastsThrough(s) }); t != nil {
		return t
	}
	return a.last(func(t *Target) bool { return t.mayCause(s, at) })
}

// mayCause reports whether the fault was open when a span began, and can reach the partition.
func (t *Target) mayCause(s *Span, at admin.TopicPartition) bool {
	return t.isOpenAt(s.Begin()) && !s.Begin().Equal(t.End.At) && t.reaches(s, at)
}

// reaches reports whether the target can put a partition into the state of a span. A paused follower cannot make a partition
// leaderless, and a fault of clients affects no partition.
func (t *Target) reaches(s *Span, at admin.TopicPartition) bool {
	if !t.IsOfFollower {
		return t.Group == "" && t.Node() != admin.Applications
	}
	return !s.State.LacksLeader() && t.MayAffect(at)
}

// MayAffect is false for the pause of a follower that is limited to other partitions.
func (t *Target) MayAffect(at admin.TopicPartition) bool {
	return !t.IsOfFollower || len(t.Followed) == 0 || slices.Contains(t.Followed, at.String())
}

// lastsThrough reports whether the fault was still open at about the end of a span. Readings show that end a little after a recovery.
func (t *Target) lastsThrough(s *Span) bool {
	delay := 2 * time.Second
	if t.End.Next != nil {
		delay = BetweenReadings
	}
	return t.IsOpen() || !s.IsOpen() && s.To.Moment().Before(t.End.At.Add(delay))
}

// mayStillBeSilent reports whether a span shows that the broker did not answer yet at the moment of its recovery.
func (t *Target) mayStillBeSilent(s *Span) bool {
	since := s.Begin().Sub(t.End.At)
	return s.State == Unknown && !s.IsTransient && slices.Contains(s.Nodes, t.Node()) && since >= 0 && since <= pollDeadline
}
