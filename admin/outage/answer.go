package outage

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
)

// Answer is the cost of a fault: how many partitions took no writes with acks=all, for how long, and why. Adjacent states of a
// partition are one outage, and its longest outage counts. Only Internal counts partitions of internal topics.
type Answer struct {
	Total int `json:"total"` // the partitions of the cluster
	// Worst has the partitions that still fail, or else those with about the longest outage. Others has the rest that have failed.
	Worst  Share `json:"worst,omitzero"`
	Others Share `json:"others,omitzero"`
	// Since is the beginning of the longest outage that lasts, or zero if all have ended.
	Since time.Time `json:"since,omitzero"`
	// Reason is the state in which the worst partitions were longest, or "" for an ordinary failover.
	Reason admin.Condition `json:"reason,omitempty"`
	// WithReason is the number of the worst partitions that have this reason, or 0 if all have it.
	WithReason int `json:"with_reason,omitempty"`
	// LostLeader and AwaitedFollower divide the worst partitions of an ordinary failover by its cause.
	LostLeader      int `json:"lost_leader,omitempty"`
	AwaitedFollower int `json:"awaited_follower,omitempty"`
	// Partition names the worst partition if there is only one.
	Partition string `json:"partition,omitempty"`
	// Continued is the longest outage that the fault has taken over from earlier ones. It is zero while partitions still fail.
	Continued Continued `json:"continued,omitzero"`

	Stale    int `json:"stale,omitempty"`    // had only a cut-off leader, which may have accepted writes
	Unknown  int `json:"unknown,omitempty"`  // could not be judged for longer than a failover, and were not seen to fail
	Internal int `json:"internal,omitempty"` // failed beyond a failover

	// Already and ByOthers have failed for another reason: since before the fault, or later.
	Already  int `json:"already,omitempty"`
	ByOthers int `json:"by_others,omitempty"`

	// IsPartial reports that a part of the fault was not observed, so that the durations may be too short.
	IsPartial bool `json:"partial,omitempty"`
	// IsEndUnseen reports that an outage has ended during a gap, so that the durations may be too long.
	IsEndUnseen bool `json:"end_unseen,omitempty"`
	HasGap      bool `json:"gap,omitempty"`
	// IsOfElections reports that no state has shown the outage. Worst then has only the partitions that got another leader.
	IsOfElections bool `json:"of_elections,omitempty"`
	// IsBesideOutage reports that the fault has stopped no partition, while others have failed. Older answers do not count those.
	IsBesideOutage bool `json:"beside_outage,omitempty"`

	PossibleLoss PossibleLoss `json:"possible_loss,omitempty"`
}

// IsOpen reports whether partitions still fail.
func (a Answer) IsOpen() bool { return !a.Since.IsZero() }

// Stopped returns the number of partitions that the fault was seen to stop.
func (a Answer) Stopped() int { return a.Worst.Partitions + a.Others.Partitions + a.Stale }

// HasOutage reports whether a partition of the user was seen to fail.
func (a Answer) HasOutage() bool { return a.Stopped() > 0 }

// Unaccounted returns the partitions that no reading has shown in trouble. Only if the readings cover the whole fault have they worked.
func (a Answer) Unaccounted() (worked, unobserved int) {
	rest := a.Total - a.Stopped() - a.Already - a.ByOthers - a.Unknown
	if a.IsPartial || a.HasGap || a.IsOfElections {
		return 0, rest
	}
	return rest, 0
}

// Answer sums up the history of one fault, from [History.OfFault]. The total is the greatest number of partitions in a period, which
// overlapping faults share. Each partition is counted once.
func (h History) Answer(f Cause, from, to time.Time) Answer {
	const moment = time.Second
	a := Answer{Total: h.sizeIn(from, to), IsPartial: f.IsLate || h.From.IsZero() || h.From.Sub(f.From) > moment}
	var failed []stoppage
	others := h.othersDuring(f)
	for at, r := range h.records() {
		worst := r.worst()
		switch {
		case at.IsInternal():
			a.Internal += count(worst.reason != "")
		case others[at] == failingAlready && worst.length == 0:
			continue
		case r.isStale:
			a.Stale++
		case worst.length > 0:
			worst.partition = at
			failed = append(failed, worst)
		case r.isUnknown:
			a.Unknown++
		default:
			continue
		}
		delete(others, at)
	}
	a.divide(failed)
	if from.Before(f.From) && !a.IsOpen() {
		a.Continued = h.longestContinued(failed, a.Worst.Longest+moment)
	}

	for _, state := range others {
		a.Unknown += count(state == unknownMeanwhile)
		a.ByOthers += count(state == failingLater)
		a.Already += count(state == failingAlready)
	}
	if a.HasOutage() && !a.IsOpen() { // a topic that was created after the outage has not survived it
		a.Total = h.sizeIn(from, h.lastFailure())
	}
	a.IsBesideOutage = !a.HasOutage() && a.Already+a.ByOthers > 0
	a.Total = max(a.Total, a.Stopped()+a.Already+a.ByOthers+a.Unknown)
	a.PossibleLoss = h.possibleLoss(f)
	a.IsOfElections = slices.ContainsFunc(h.Spans, func(s Span) bool { return s.IsOfElection })
	h.doubtGaps(&a, f)
	return a
}

// otherTrouble is a state that a fault has not caused. A greater one counts first.
type otherTrouble int

const (
	unknownMeanwhile otherTrouble = iota + 1
	failingLater
	failingAlready
)

// othersDuring returns the user's partitions that any span has in trouble during a fault.
func (h History) othersDuring(f Cause) map[admin.TopicPartition]otherTrouble {
	all := map[admin.TopicPartition]otherTrouble{}
	for i := range h.whole {
		s := &h.whole[i]
		end := cmp.Or(s.To, h.To)
		shared := min(end.Sub(s.From), end.Sub(f.From)) // negative for a span that has ended before the fault
		if !f.To.IsZero() {
			shared = min(shared, f.To.Sub(s.From), f.To.Sub(f.From))
		}

		var state otherTrouble
		switch lasts := s.IsOpen() && f.To.IsZero(); {
		case !s.Condition.Fails() && shared >= NotablyUnknown:
			state = unknownMeanwhile
		case !s.Condition.Fails():
			continue
		case shared >= 0 && s.From.Before(f.From.Add(-betweenReadings)):
			state = failingAlready
		case shared < betweenReadings && !lasts:
			continue
		default:
			state = failingLater
		}
		for _, at := range s.Partitions {
			if !at.IsInternal() {
				all[at] = max(all[at], state)
			}
		}
	}
	return all
}

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

// stoppage is one outage of a partition.
type stoppage struct {
	partition     admin.TopicPartition
	hasLostLeader bool // at some time in it; otherwise it has only waited for followers
	from          time.Time
	length        time.Duration
	unsure        time.Duration // the end of its length, in which a cut-off leader may have accepted writes
	isOpen        bool
	isAtLeast     bool            // the state was unknown right before or after it
	reason        admin.Condition // of its longest span that is no step of a failover
	reasonFor     time.Duration
}

func (s *Share) add(one stoppage) {
	s.IsAtLeast = s.IsAtLeast || one.isAtLeast
	if certain := one.length - one.unsure; s.Partitions == 0 || certain < s.Shortest {
		s.Shortest = certain
	}
	s.Longest = max(s.Longest, one.length)
	s.Partitions++
}

// record has the outages of one partition.
type record struct {
	longest, latest    stoppage
	continuesUntil     time.Time // a failure that begins until then continues the latest outage
	unknownUntil       time.Time // the same for a failure that may have begun earlier
	isStale, isUnknown bool
}

func (h History) records() map[admin.TopicPartition]record {
	all := map[admin.TopicPartition]record{}
	spans := slices.SortedStableFunc(slices.Values(h.Spans), func(a, b Span) int { return a.From.Compare(b.From) })
	for i := range spans {
		for _, at := range spans[i].Partitions {
			r := all[at]
			r.add(&spans[i], h.lengthOf(&spans[i]))
			all[at] = r
		}
	}
	return all
}

// hidesChange is the length from which an unknown state makes the outage beside it a lower limit. For example, a broker with a full
// disk fails writes before it exits, and a starting one leads before it answers.
const hidesChange = 400 * time.Millisecond

func (r *record) add(s *Span, length time.Duration) {
	end := s.From.Add(length)
	continues := !s.From.After(r.continuesUntil)
	switch {
	case s.Condition == admin.StaleLeader && continues && !s.IsOpen() && length < r.latest.length:
		r.latest.length = end.Sub(r.latest.from)
		r.latest.unsure += length
		r.continuesUntil = end.Add(betweenReadings)
		return
	case s.Condition == admin.StaleLeader:
		r.isStale = r.isStale || length >= NotablyUnknown || s.IsOpen()
		if continues {
			r.continuesUntil = end.Add(betweenReadings)
		}
		return
	case !s.Condition.Fails():
		r.addUnknown(s, length)
		return
	case !continues:
		r.longest = r.worst()
		r.latest = stoppage{from: s.From, isAtLeast: !s.From.After(r.unknownUntil)}
	}
	r.continuesUntil = end.Add(betweenReadings)
	r.latest.length = max(end.Sub(r.latest.from), 1)
	r.latest.isOpen = s.IsOpen()
	if isHandover := continues && length < betweenReadings; s.Condition.StopsReads() && !isHandover {
		r.latest.hasLostLeader = true
	}
	if !s.IsPassing && (s.IsOpen() || length >= max(r.latest.reasonFor, betweenReadings)) {
		r.latest.reason = s.Condition
		r.latest.reasonFor = length
	}
}

// addUnknown bridges a short unknown state, such as that of a new leader before it was read. Longer ones make the outage before them a
// lower limit, also if they are only long together: a starting broker first does not answer, and then has not heard of its election.
func (r *record) addUnknown(s *Span, length time.Duration) {
	end := s.From.Add(length)
	continues := !s.From.After(r.continuesUntil)
	ended := r.latest.from.Add(r.latest.length)
	if continues && end.Sub(ended) >= s.notableAfter() || s.mayBeSilentSince(ended) && length >= hidesChange {
		r.latest.isAtLeast = true
	}
	switch {
	case length >= s.notableAfter():
		r.isUnknown = true
	case continues:
		r.continuesUntil = end.Add(betweenReadings)
	}
	if length >= s.notableAfter() || !s.IsPassing && length >= hidesChange {
		r.unknownUntil = end.Add(betweenReadings)
	}
}

// worst returns the outage that lasts, or else the longest one. It ignores an outage that may be a step between two readings.
func (r *record) worst() stoppage {
	if r.latest.isOpen || r.latest.length > r.longest.length && r.latest.length >= betweenReadings {
		return r.latest
	}
	return r.longest
}

func (a *Answer) divide(all []stoppage) {
	if len(all) == 0 {
		return
	}
	first := slices.MaxFunc(all, func(a, b stoppage) int {
		return cmp.Or(count(a.isOpen)-count(b.isOpen), cmp.Compare(a.length, b.length))
	})
	if first.isOpen {
		a.Since = first.from
	}
	reasons := map[admin.Condition]int{}
	for _, s := range all {
		isNearLongest := first.length-s.length <= max(time.Second, first.length/5) // thousands recover one after another
		if isWorst := s.isOpen || !first.isOpen && isNearLongest; !isWorst {
			a.Others.add(s)
			continue
		}
		a.Worst.add(s)
		reasons[s.reason]++
		a.LostLeader += count(s.hasLostLeader)
		a.AwaitedFollower += count(!s.hasLostLeader)
	}
	if a.Worst.Partitions == 1 {
		a.Partition = first.partition.String()
	}
	a.chooseReason(reasons)
}

// chooseReason takes the most frequent reason of the worst partitions.
func (a *Answer) chooseReason(reasons map[admin.Condition]int) {
	for _, c := range admin.Conditions {
		if reasons[c] > 0 && (a.Reason == "" || reasons[c] > reasons[a.Reason]) {
			a.Reason = c
		}
	}
	if a.Reason == "" {
		return
	}

	a.LostLeader, a.AwaitedFollower = 0, 0
	if reasons[a.Reason] < a.Worst.Partitions {
		a.WithReason = reasons[a.Reason]
	}
}
