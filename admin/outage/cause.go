package outage

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
)

// Cause is a fault as a possible cause of spans.
type Cause struct {
	Nodes    []string
	Peers    []string  // at the other ends of the links that it has cut
	From, To time.Time // To is zero until the cluster has recovered
	IsLate   bool      // From is only the time at which it was noticed
	// IsReplaced reports that another fault of its nodes has begun at To, and continues its outages.
	IsReplaced bool
	// IsOfFollower reports that the nodes only stop fetching, so that they cost no partition its leader. Partitions is empty for all.
	IsOfFollower bool
	Partitions   []string
}

// name tells a fault from all others, also before a timeline has given it an id.
func (f Cause) name() string {
	return strings.Join(f.Nodes, ",") + "@" + strconv.FormatInt(f.From.UnixMicro(), 10)
}

// reaches reports whether the fault can put a partition into a condition.
func (f Cause) reaches(at admin.TopicPartition, c admin.Condition) bool {
	isNamed := len(f.Partitions) == 0 || at.Topic == "" || slices.Contains(f.Partitions, at.String())
	return !f.IsOfFollower || (isNamed && !c.StopsReads())
}

// BeforeLeaving is how long a broker may harm partitions before it leaves the cluster, as in a controlled shutdown.
const BeforeLeaving = 30 * time.Second

// mayHaveBegun reports whether a span belongs to the time before a fault was noticed.
func (f Cause) mayHaveBegun(s *Span) bool {
	lasts := s.From.Before(f.From) && (s.IsOpen() || s.To.After(f.earliestEnd()))
	return f.IsLate && lasts && f.From.Sub(s.From) < BeforeLeaving
}

// earliestEnd returns when an outage may have ended, although the fault was not noticed yet.
func (f Cause) earliestEnd() time.Time {
	if f.IsOfFollower {
		return f.From.Add(-Polled - 2*admin.StalledAfter) // followers outside of the ISR are compared less often
	}
	return f.From.Add(-Polled)
}

// silenceShowsAfter is the deadline of a poll. A broker counts as answering until a request has missed it.
const silenceShowsAfter = time.Second

// mayBeSilentSince reports whether the span is an unknown state that may have begun at an earlier time.
func (s *Span) mayBeSilentSince(at time.Time) bool {
	return !s.Condition.Fails() && !s.IsPassing && !s.From.Before(at) && s.From.Sub(at) <= silenceShowsAfter
}

// mayHaveLasted reports whether a span shows that a node did not answer at the moment of its recovery.
func (f Cause) mayHaveLasted(s *Span) bool {
	return slices.Contains(f.Nodes, s.Node) && s.mayBeSilentSince(f.To)
}

// Equal reports whether two faults are the same, and have reached the same step.
func (f Cause) Equal(other Cause) bool {
	return f.From.Equal(other.From) && f.To.Equal(other.To) && slices.Equal(f.Nodes, other.Nodes)
}

func (f Cause) isOpenAt(at time.Time) bool {
	const clockError = 100 * time.Millisecond
	return !f.From.After(at.Add(clockError)) && (f.To.IsZero() || f.To.After(at))
}

// outlasts reports whether the cluster had not recovered from the fault long before a span ended.
func (f Cause) outlasts(s *Span) bool {
	afterRecovery := 2 * time.Second
	if f.IsReplaced {
		afterRecovery = betweenReadings
	}
	return f.To.IsZero() || !s.IsOpen() && s.To.Before(f.To.Add(afterRecovery))
}

// Divided gives the time of each partition in each span to one of some faults, which are sorted by their beginning. If a span outlasts
// the recovery from its fault, the rest belongs to a fault that is open then.
func (h History) Divided(faults []Cause) History {
	d := division{faults: faults, latest: map[admin.TopicPartition]ownership{}}
	for _, s := range h.Spans {
		s.Fault = ""
		if s.IsOfElection {
			continue // the events give it again
		}
		if len(faults) > 0 && (s.IsOpen() || !s.To.Before(faults[0].earliestEnd())) {
			d.add(s, -1)
		} else {
			d.spans = append(d.spans, s)
		}
	}
	h.Spans = d.spans
	return h
}

// WithElections adds to the result of [History.Divided] the times in which a fault has left partitions without a leader.
func (h History) WithElections(f Cause, periods []Period) History {
	slices.SortFunc(periods, func(a, b Period) int { return cmp.Or(a.To.Compare(b.To), a.Partition.Compare(b.Partition)) })
	h.Spans = slices.Clip(h.Spans)
	for _, p := range periods {
		h.Spans = append(h.Spans, Span{
			Condition: admin.AwaitsElection, From: p.From, To: p.To, Partitions: []admin.TopicPartition{p.Partition},
			Fault: f.name(), IsPassing: true, IsOfElection: true,
		})
	}
	return h
}

// OfFault returns a fault's share of the result of [History.Divided].
func (h History) OfFault(f Cause) History {
	name := f.name()
	own := h.Where(func(s *Span) bool { return s.Fault == name })
	own.whole = h.Spans
	return own
}

type division struct {
	faults []Cause
	spans  []Span
	latest map[admin.TopicPartition]ownership
}

// ownership is the fault of a partition's latest outage, with the end of that.
type ownership struct {
	fault int
	until time.Time
}

// add divides a span among its owners. Partitions without one go to a fallback, which may be -1.
func (d *division) add(s Span, fallback int) {
	byFault := make([][]admin.TopicPartition, len(d.faults))
	var unowned []admin.TopicPartition
	for _, at := range s.Partitions {
		fault := d.findOwner(&s, at)
		if fault < 0 {
			fault = fallback
		}
		if fault < 0 {
			unowned = append(unowned, at)
			continue
		}

		byFault[fault] = append(byFault[fault], at)
		if len(d.faults) > 1 && (s.Condition.Fails() || d.continued(&s, at) >= 0) {
			d.latest[at] = ownership{fault, s.To}
		}
	}

	if len(unowned) > 0 {
		s.Partitions = unowned
		d.spans = append(d.spans, s)
	}
	for fault, partitions := range byFault {
		if len(partitions) > 0 {
			s.Partitions = partitions
			d.give(fault, s)
		}
	}
}

func (d *division) give(fault int, s Span) {
	f := d.faults[fault]
	s.Fault = f.name()
	isOpenAfter := func(other Cause) bool { return other.isOpenAt(f.To) }
	if f.outlasts(&s) || !f.To.After(s.From) || !slices.ContainsFunc(d.faults, isOpenAfter) {
		d.spans = append(d.spans, s)
		return
	}

	rest := s
	s.To, rest.From = f.To, f.To
	d.spans = append(d.spans, s)
	d.add(rest, fault)
}

// findOwner returns the fault that has begun the span of a partition, or -1.
//
// Each broker among the causes has a fault, and the latest of these has stopped the partition: with min ISR 2, that of the second
// replica. A broker without a fault of its own suffers from another node's, such as a cut link or a lost quorum. The span then continues
// the outage before it, and so does an unknown state.
func (d *division) findOwner(s *Span, at admin.TopicPartition) int {
	indirect := d.continued(s, at)
	if indirect >= 0 && !s.Condition.Fails() {
		return indirect
	}
	if indirect < 0 {
		indirect = d.findOpen(s, at)
	}

	causes := s.Causes
	if len(causes) == 0 {
		causes = []string{s.Node}
	}
	owner := -1
	for _, node := range causes {
		own := d.findOfNode(s, at, node)
		if own < 0 {
			own = indirect
		}
		owner = max(owner, own)
	}
	if owner >= 0 {
		return owner
	}
	return slices.IndexFunc(d.faults, func(f Cause) bool { return (causes[0] == "" && f.mayHaveBegun(s)) || f.mayHaveLasted(s) })
}

// continued returns the fault of the outage that a span continues, or -1.
func (d *division) continued(s *Span, at admin.TopicPartition) int {
	was, hasFailed := d.latest[at]
	if hasFailed && s.From.Sub(was.until) <= betweenReadings && d.faults[was.fault].mayCause(s, at) {
		return was.fault
	}
	return -1
}

// findOfNode returns the latest open fault of a node, or else the first one that was only noticed later, or -1.
func (d *division) findOfNode(s *Span, at admin.TopicPartition, node string) int {
	late := -1
	for i, f := range slices.Backward(d.faults) {
		switch {
		case !slices.Contains(f.Nodes, node) && !slices.Contains(f.Peers, node):
		case f.mayCause(s, at):
			return i
		case f.mayHaveBegun(s) && f.reaches(at, s.Condition):
			late = i
		}
	}
	return late
}

// findOpen returns the latest open fault, or -1. It prefers one that has lasted as long as the span.
func (d *division) findOpen(s *Span, at admin.TopicPartition) int {
	shorter := -1
	for i, f := range slices.Backward(d.faults) {
		switch {
		case !f.mayCause(s, at):
		case f.outlasts(s):
			return i
		default:
			shorter = max(shorter, i)
		}
	}
	return shorter
}

func (f Cause) mayCause(s *Span, at admin.TopicPartition) bool {
	return f.isOpenAt(s.From) && f.reaches(at, s.Condition)
}

// CauseOfWait returns the index of the fault behind a client's wait, or -1. each has the share of each fault. The partition may be
// zero, and to is zero while the wait lasts.
//
// The cause is the fault whose outages overlap longest with the wait. Without any, it is the one that was open at the beginning.
func CauseOfWait(at admin.TopicPartition, from, to time.Time, faults []Cause, each []History) int {
	const inFlight = 200 * time.Millisecond // a request may be older than the fault that stops it
	d := division{faults: faults}
	best := d.findOwner(&Span{Condition: admin.AwaitsFollower, From: from.Add(inFlight), To: to}, at)
	var longest time.Duration
	for i, h := range each {
		if overlap := h.overlap(at, from, cmp.Or(to, h.To)); overlap > longest {
			best = i
			longest = overlap
		}
	}
	return best
}

// overlap returns the longest part of a time that one failing span shares.
func (h History) overlap(at admin.TopicPartition, from, to time.Time) (longest time.Duration) {
	for i := range h.Spans {
		s := &h.Spans[i]
		end := cmp.Or(s.To, h.To)
		shared := min(to.Sub(from), to.Sub(s.From), end.Sub(from), end.Sub(s.From))
		if shared > longest && s.Condition.Fails() && (at.Topic == "" || slices.Contains(s.Partitions, at)) {
			longest = shared
		}
	}
	return longest
}
