package failure

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

const (
	// BetweenReadings is the time that a handover of a leader may take. A shorter outage is not reported, and a shorter break ends none.
	BetweenReadings = 100 * time.Millisecond
	// NotablyUnknown is the longest time for which the state of a partition is unknown in an ordinary failover.
	NotablyUnknown = 2 * time.Second
	// hidesChange is the length from which an unknown state can hide the beginning or the end of an outage. For example, a broker with
	// a full disk fails writes before it exits, and a starting one leads before it answers.
	hidesChange = 400 * time.Millisecond
	// pollDeadline is how long a broker that hangs still counts as answering.
	pollDeadline = time.Second
)

// notableAfter returns the minimum length for which the state of partitions is reported.
func (s *Span) notableAfter() time.Duration {
	if s.State == Unknown && !s.IsSuspect {
		return NotablyUnknown
	}
	return BetweenReadings
}

// IsNotable reports whether the state of some partitions may be more than a step between two readings.
func (s *Span) IsNotable() bool {
	return s.IsOpen() || s.State.Fails() && s.To.Latest.IsZero() || s.Length(time.Time{}).Likely >= s.notableAfter()
}

// Outage is an uninterrupted time in which one partition took no writes with acks=all. Its spans may have different causes.
type Outage struct {
	Partition admin.TopicPartition
	From, To  Time // for an open outage, To is its last reading
	IsOpen    bool
	// Reason is the current state of an open outage, or the longest state of an ended one. It is empty for an ordinary failover.
	Reason State

	// Spans are its failing spans, the oldest first. They may have further partitions.
	Spans []*Span
	// NoQuorum is the loss of the quorum that has prolonged it, or nil.
	NoQuorum *Span

	reasonLasted time.Duration
}

// Length returns how long the outage has lasted.
func (o *Outage) Length() Length { return o.From.Until(o.To) }

// IsNotable reports whether the outage may be more than a step between two readings.
func (o *Outage) IsNotable() bool {
	return o.IsOpen || o.To.Latest.IsZero() || o.Length().Likely >= BetweenReadings
}

// HasCause reports whether a matching key is the cause of one of the spans, or of the loss of the quorum that has prolonged the outage.
func (o *Outage) HasCause(matches func(key string) bool) bool {
	isCause := func(s *Span) bool { return s != nil && s.Cause != "" && matches(s.Cause) }
	return isCause(o.NoQuorum) || slices.ContainsFunc(o.Spans, isCause)
}

// Overlaps reports whether a span shares a time with the outage.
func (o *Outage) Overlaps(s *Span) bool { return s.Overlaps(o.From.Moment(), o.To.Moment()) }

// Outages is a list of outages, sorted by partition and then by time. Filters return a new list.
type Outages []Outage

// Where returns some of the outages.
func (all Outages) Where(matches func(*Outage) bool) (some Outages) {
	for i := range all {
		if matches(&all[i]) {
			some = append(some, all[i])
		}
	}
	return some
}

// Of returns the outages in which a fault had a part. Each of them keeps its whole length.
func (all Outages) Of(one *Fault) Outages {
	isOwn := map[string]bool{}
	for i := range one.Targets {
		isOwn[one.Targets[i].Key()] = true
	}
	return all.Where(func(o *Outage) bool { return o.HasCause(func(key string) bool { return isOwn[key] }) })
}

// WithoutInternal leaves out the outages of internal topics.
func (all Outages) WithoutInternal() Outages {
	return all.Where(func(o *Outage) bool { return !o.Partition.IsInternal() })
}

// Worst returns one outage of each partition: the open one, or else the longest one.
func (all Outages) Worst() (worst Outages) {
	for _, o := range all {
		n := len(worst) - 1
		switch {
		case n < 0 || worst[n].Partition != o.Partition:
			worst = append(worst, o)
		case o.IsOpen || o.Length().Likely > worst[n].Length().Likely:
			worst[n] = o
		}
	}
	return worst
}

// Spans returns the spans of the outages, each with only the partitions of these outages.
func (all Outages) Spans() (spans Spans) {
	places := map[*Span]int{}
	for i := range all {
		for _, s := range all[i].Spans {
			n, isListed := places[s]
			if !isListed {
				n, places[s] = len(spans), len(spans)
				spans = append(spans, *s)
				spans[n].Partitions = nil
			}
			spans[n].Partitions = append(spans[n].Partitions, all[i].Partition)
		}
	}
	return spans.sorted()
}

// Outages returns all outages of all partitions, whatever has caused them.
//
// The failing spans of a partition are one outage if they touch, or if only a short unknown state lies between them. After or before a
// longer unknown state, or a gap in the readings, only the minimum length of an outage is known. The spans of nodes may prove that it has
// lasted through such a time, so pass the spans of all subjects.
func (all Spans) Outages(asOf time.Time) (found Outages) {
	sorted := all.In(Conditions...).sorted()
	down, starts, noQuorum := all.In(Dead, Paused), all.In(CatchingUp), all.In(NoQuorum)
	joiners := map[admin.TopicPartition]*joiner{}
	for i := range sorted {
		s := &sorted[i]
		awaited := awaitedQuorum(s, noQuorum, starts, asOf)
		for _, at := range s.Partitions {
			j := joiners[at]
			if j == nil {
				j = &joiner{partition: at, down: down}
				joiners[at] = j
			}
			j.add(s, awaited, asOf)
		}
	}

	for _, at := range slices.SortedFunc(maps.Keys(joiners), admin.TopicPartition.Compare) {
		found = append(found, joiners[at].outages...)
	}
	return found
}

// awaitedQuorum returns the loss of the quorum that has kept partitions in a failing span for more than a moment, or nil.
//
// Without a quorum, no leader is elected and no broker can register. But a partition that had lacked a dead broker before, and still lacks
// that dead broker, would have failed with a quorum, too.
func awaitedQuorum(s *Span, noQuorum, starts Spans, asOf time.Time) *Span {
	for i := range noQuorum {
		lost := &noQuorum[i]
		coincides := func(other *Span) bool {
			return other.Overlap(lost, asOf) > time.Second
		}
		isKeptOut := func(start Span) bool { return slices.Contains(s.Nodes, start.Name) && coincides(&start) }
		needsFailover := s.IsTransient || lost.Begin().Sub(s.Begin()) <= BetweenReadings
		if coincides(s) && (needsFailover || slices.ContainsFunc(starts, isKeptOut)) {
			return lost
		}
	}
	return nil
}

// joiner joins the spans of one partition into outages. It takes them in the order of time.
type joiner struct {
	partition admin.TopicPartition
	down      Spans // of the nodes that did not run
	outages   Outages

	continuesUntil time.Time // a failing span that begins by this time continues the latest outage
	hiddenUntil    time.Time // a failing span that begins by this time may have begun during an unknown state
	unknownUntil   time.Time // a failing span that begins by this time follows an unknown state of any length
}

// latest returns the latest outage, or nil.
func (j *joiner) latest() *Outage {
	if len(j.outages) == 0 {
		return nil
	}
	return &j.outages[len(j.outages)-1]
}

func (j *joiner) add(s, noQuorum *Span, asOf time.Time) {
	continues := !s.Begin().After(j.continuesUntil)
	if s.State == Unknown {
		j.addUnknown(s, asOf, continues)
		return
	}

	if !continues && !j.hasLastedUnseen(s) {
		j.outages = append(j.outages, Outage{Partition: j.partition, From: s.From})
		if !s.Begin().After(j.hiddenUntil) {
			j.latest().From = Before(s.Begin())
		}
	}
	o, end, lasted := j.latest(), s.End(asOf), s.Length(asOf).Likely
	o.Spans, o.NoQuorum = append(o.Spans, s), cmp.Or(noQuorum, o.NoQuorum)
	j.continuesUntil = end.Add(BetweenReadings)
	// A short time with a cut-off leader after a longer outage only widens the end: that leader may have accepted writes.
	if s.State == StaleLeader && !s.IsOpen() && continues && lasted < o.Length().Likely {
		o.To = Between(o.To.Earliest, end)
		return
	}

	o.To, o.IsOpen = cmp.Or(s.To, At(end)), s.IsOpen()
	if !s.IsTransient && (s.IsOpen() || lasted >= max(o.reasonLasted, BetweenReadings)) {
		o.Reason, o.reasonLasted = s.State, lasted
	}
}

// hasLastedUnseen reports whether the latest outage must have lasted until the next span, although no reading has shown the time between
// them. For example, a new release takes the cluster over while a partition is below min ISR. If the brokers that it lacks were dead all
// that time, no write can have succeeded. A failover proves nothing, because it ends without its broker.
func (j *joiner) hasLastedUnseen(next *Span) bool {
	o := j.latest()
	if o == nil || !o.To.Latest.IsZero() {
		return false
	}
	if wasSeenWorking := next.From.Earliest.After(o.To.Earliest) && next.Begin().After(j.unknownUntil); wasSeenWorking {
		return false
	}

	mayHaveRun := func(node string) bool {
		return !slices.ContainsFunc(j.down, func(s Span) bool {
			return s.Name == node && !s.Begin().After(o.To.Earliest) && (s.IsOpen() || !s.To.Earliest.Before(next.Begin()))
		})
	}
	needsDeadNodes := func(s *Span) bool {
		return !s.IsTransient && len(s.Nodes) > 0 && !slices.ContainsFunc(s.Nodes, mayHaveRun)
	}
	return needsDeadNodes(o.Spans[len(o.Spans)-1]) || needsDeadNodes(next)
}

// addUnknown takes an unknown state. A short one bridges two failing spans. A long one, or the silence of a broker, may hide that the
// outage before it went on, and that the outage after it had already begun.
func (j *joiner) addUnknown(s *Span, asOf time.Time, continues bool) {
	end, lasted := s.End(asOf), s.Length(asOf).Likely
	isSilence := !s.IsTransient && lasted >= hidesChange // of a broker that does not answer
	if o := j.latest(); o != nil {
		outageEnd := o.To.Moment()
		followsSoon := s.Begin().Sub(outageEnd) <= pollDeadline
		if (continues && end.Sub(outageEnd) >= s.notableAfter()) || (isSilence && followsSoon) {
			o.To = After(outageEnd)
		}
	}

	j.unknownUntil = end.Add(BetweenReadings)
	isNotable := lasted >= s.notableAfter()
	if continues && !isNotable {
		j.continuesUntil = end.Add(BetweenReadings)
	}
	if isNotable || isSilence {
		j.hiddenUntil = end.Add(BetweenReadings)
	}
}

// Unjudged returns the partitions whose state was unknown for longer than in an ordinary failover.
func (all Spans) Unjudged(asOf time.Time) map[admin.TopicPartition]bool {
	found := map[admin.TopicPartition]bool{}
	for i := range all {
		if s := &all[i]; s.State == Unknown && s.Length(asOf).Likely >= s.notableAfter() {
			for _, at := range s.Partitions {
				found[at] = true
			}
		}
	}
	return found
}
