// Package outage records which partitions were in which condition, from when to when.
//
// [History.With] takes the snapshots of a cluster in their order. Every count and duration of an outage is a query: give the spans to
// their faults with [History.Divided], and sum up a fault's share with [History.Answer]. All values are immutable.
//
// An outage is a span of time in which partitions did not work. A history forgets its oldest outages beyond 16,384 changes, or 400,000
// affected partitions.
//
// An answer is the cost of one command's fault: how many partitions took no writes, for how long, and why.
package outage

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
)

// History has the times in which partitions were not known to work. Its zero value has observed nothing.
type History struct {
	// Spans are in the order of time for each partition. A partition is in at most one span at a time.
	Spans []Span
	// From and To limit the time for which the history is complete.
	From, To time.Time
	// Gaps are the times in between in which nothing was observed, the oldest first.
	Gaps []admin.Gap

	whole    []Span // all spans, if Spans has only those of one fault
	sizes    []Step // the number of partitions outside of internal topics
	last     *admin.Snapshot
	troubles health.Troubles // of last

	compared  admin.ReplicaComparisons // the latest of each partition, also after its leader has failed
	elections []riskyElection
}

// Span has partitions that entered a condition together, and left it together.
type Span struct {
	Condition  admin.Condition        `json:"state"`
	From       time.Time              `json:"from"`
	To         time.Time              `json:"to,omitzero"` // zero while it lasts
	Partitions []admin.TopicPartition `json:"-"`
	Fault      string                 `json:"fault,omitempty"`  // that has caused it; see [History.Divided]
	Node       string                 `json:"node,omitempty"`   // that caused the condition, if the state names one
	Causes     []string               `json:"causes,omitempty"` // all brokers that it lacks or waits for; see [admin.States.Causes]

	// These are those of [admin.PartitionState].
	IsPassing bool            `json:"passing,omitempty"`
	IsOfCut   bool            `json:"of_cut,omitempty"`
	IsOfPause bool            `json:"of_pause,omitempty"`
	IfDead    admin.Condition `json:"if_dead,omitempty"`

	// IsOfElection reports that no reading has shown it, but only the event of the election that ended it.
	IsOfElection bool `json:"of_election,omitempty"`

	isBusy bool // the partitions were written when that pause began
}

// IsOpen reports whether the span lasts.
func (s *Span) IsOpen() bool { return s.To.IsZero() }

// Polled is the longest time until kdrill notices a new leader or ISR on a cluster that it did not start.
const Polled = 2 * time.Second

// The limits of a history. Beyond them, it forgets the oldest spans that have ended.
const (
	maxSpans      = 16_384  // a dead rack has some for each of its brokers and each wave of elections
	maxPartitions = 400_000 // in all spans, with 24 bytes each
)

// With returns the history after a snapshot. troubles are those of the snapshot, or of a part of it.
func (h History) With(s *admin.Snapshot, troubles health.Troubles, now time.Time) History {
	if now.Before(h.To) {
		now = h.To
	}
	if h.last != nil && s.Gap.To.After(h.last.At) {
		h = h.WithGap(s.Gap)
	}
	h.noteElections(s, now)
	if h.last == nil || !slices.EqualFunc(h.troubles, troubles, isSameTrouble) || h.lacksOtherReplicas(s, troubles) {
		h.Spans = newTransition(h, s, troubles, now).apply()
		h.trim()
	}
	h.confirmWaits(s)
	h.confirmSilences(s)
	h.noteSize(s, now)
	h.From = cmp.Or(h.From, now)
	h.To = now
	h.last = s
	h.troubles = troubles
	return h
}

// Size returns the number of partitions outside of internal topics.
func Size(s *admin.Snapshot) int {
	size := s.PartitionCount()
	for _, t := range health.InternalTopics(s) {
		size -= len(t.Partitions)
	}
	return size
}

func (h *History) noteSize(s *admin.Snapshot, now time.Time) {
	const maxSizes = 256
	size := Size(s)
	if n := len(h.sizes); n == 0 || h.sizes[n-1].Partitions != size {
		h.sizes = append(slices.Clip(h.sizes[max(n-maxSizes, 0):]), Step{now, size})
	}
}

// sizeIn returns the greatest number of partitions between two times. to may be zero.
func (h History) sizeIn(from, to time.Time) (size int) {
	for i, step := range h.sizes {
		if i == 0 || !step.At.After(from) {
			size = step.Partitions
		} else if to.IsZero() || step.At.Before(to) {
			size = max(size, step.Partitions)
		}
	}
	return size
}

// lastFailure returns when the last failing span has ended, or zero while one is open.
func (h History) lastFailure() (end time.Time) {
	for i := range h.Spans {
		switch s := &h.Spans[i]; {
		case !s.Condition.Fails():
		case s.IsOpen():
			return time.Time{}
		case s.To.After(end):
			end = s.To
		}
	}
	return end
}

// confirmSilences turns the unknown states beside a silent broker into failures, once the cluster has given that broker up. After a
// longer silence, it is more likely that only kdrill could not reach it.
func (h *History) confirmSilences(s *admin.Snapshot) {
	for i := 0; h.last != nil && i < len(s.Brokers); i++ {
		b := &s.Brokers[i]
		if b.Registered || b.IsStopped() || !h.last.IsSilent(b.ID) || s.At.Sub(b.History.FailingSince) > BeforeLeaving {
			continue
		}

		h.Spans = slices.Clone(h.Spans)
		for n := range h.Spans {
			span := &h.Spans[n]
			if span.IfDead != "" && span.Node == admin.NodeName(b.ID) && span.To.After(b.History.FailingSince) {
				span.Condition, span.IsPassing, span.IfDead = span.IfDead, true, ""
			}
		}
	}
}

// confirmWaits adds the waits for stuck followers that their leaders have dropped before a state showed them.
func (h *History) confirmWaits(s *admin.Snapshot) {
	for i := 0; h.last != nil && i < len(s.Comparisons); i++ {
		c := s.Comparisons[i]
		at := c.TopicPartition
		for _, f := range c.Followers {
			dropped := s.DroppedAt(at, f.Broker)
			wasKnown := h.last.Comparisons.Of(at, c.Leader).IsStuck(f.Broker) && !h.last.DroppedAt(at, f.Broker).IsZero()
			if c.IsStuck(f.Broker) && !dropped.IsZero() && !wasKnown {
				wait := c.WaitFor(f.Broker)
				h.insertWait(at, f.Broker, wait.From, cmp.Or(wait.To, dropped))
			}
		}
	}
}

// insertWait adds a wait that no span has. If the drop has left too few replicas in sync, the wait lasts until that span.
func (h *History) insertWait(at admin.TopicPartition, follower int32, from, to time.Time) {
	next := slices.IndexFunc(h.Spans, func(s Span) bool { return (s.IsOpen() || s.To.After(from)) && slices.Contains(s.Partitions, at) })
	switch {
	case next < 0:
		next = len(h.Spans)
	case h.Spans[next].Condition == admin.TooFewInSync && h.Spans[next].From.Sub(to) <= Polled:
		to = h.Spans[next].From
	case h.Spans[next].From.Before(to):
		return
	}
	if to.Sub(from) > resolution {
		wait := Span{Condition: admin.AwaitsFollower, From: from, To: to, Node: admin.NodeName(follower)}
		wait.Partitions = []admin.TopicPartition{at}
		h.Spans = slices.Insert(slices.Clip(h.Spans), next, wait)
	}
}

func isSameTrouble(a, b health.Trouble) bool {
	return a.Condition == b.Condition && a.IsPassing == b.IsPassing && a.Why == b.Why && slices.Equal(a.Partitions, b.Partitions)
}

// lacksOtherReplicas reports whether a short ISR has changed since the last snapshot. The words of its trouble only count the replicas.
func (h History) lacksOtherReplicas(s *admin.Snapshot, troubles health.Troubles) bool {
	hasChanged := func(at admin.TopicPartition) bool {
		before, existed := h.last.Partition(at)
		after, exists := s.Partition(at)
		return existed && exists && !slices.Equal(before.ISR, after.ISR)
	}
	return h.last != nil && slices.ContainsFunc(troubles, func(t health.Trouble) bool {
		return t.Condition == admin.TooFewInSync && slices.ContainsFunc(t.Partitions, hasChanged)
	})
}

func (h *History) trim() {
	spans, partitions := len(h.Spans), 0
	for _, s := range h.Spans {
		partitions += len(s.Partitions)
	}
	h.Spans = slices.DeleteFunc(h.Spans, func(s Span) bool {
		if s.IsOpen() || spans <= maxSpans && partitions <= maxPartitions {
			return false
		}
		spans--
		partitions -= len(s.Partitions)
		if s.To.After(h.From) {
			h.From = s.To
		}
		return true
	})
}

// ContinuedBy returns the history until the beginning of another one, which has the rest.
func (h History) ContinuedBy(later History) History {
	from := later.From
	if !h.From.Before(from) {
		return later
	}

	earlier := h.Where(func(s *Span) bool { return s.From.Before(from) })
	for i := range earlier.Spans {
		if s := &earlier.Spans[i]; s.IsOpen() || s.To.After(from) {
			s.To = from
		}
	}
	later.From, later.Spans = h.From, append(earlier.Spans, later.Spans...)
	later.Gaps = append(earlierThan(h.Gaps, from, func(g admin.Gap) time.Time { return g.To }), later.Gaps...)
	later.sizes = append(earlierThan(h.sizes, from, func(s Step) time.Time { return s.At }), later.sizes...)
	later.elections = append(earlierThan(h.elections, from, func(e riskyElection) time.Time { return e.At }), later.elections...)
	return later
}

func earlierThan[T any](all []T, limit time.Time, timeOf func(T) time.Time) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !timeOf(one).Before(limit) })
}

// HasSameSpans reports whether nothing has changed since an earlier history, so that the results of its queries still hold.
func (h History) HasSameSpans(earlier History) bool {
	isSame := len(h.Spans) == len(earlier.Spans) && (len(h.Spans) == 0 || &h.Spans[0] == &earlier.Spans[0])
	return isSame && len(h.sizes) == len(earlier.sizes) && len(h.Gaps) == len(earlier.Gaps) && slices.Equal(h.elections, earlier.elections)
}

// HasSameAnswers reports whether the answers of an earlier history still hold. While a state is unknown, they hold for a second, because
// that state begins to count after [NotablyUnknown].
func (h History) HasSameAnswers(earlier History) bool {
	isUnknown := func(s Span) bool { return s.IsOpen() && !s.Condition.Fails() }
	return h.HasSameSpans(earlier) && (h.To.Unix() == earlier.To.Unix() || !slices.ContainsFunc(h.Spans, isUnknown))
}

// Counted returns the snapshot with the topics that count for people: internal ones only if one of them fails beyond a failover.
// If every broker is known to have stopped, their silence hides nothing, and the result has no problem.
func Counted(s *admin.Snapshot) *admin.Snapshot {
	whole := *s
	mayRun := func(b admin.Broker) bool { return !b.IsStopped() }
	if len(s.Brokers) > 0 && !slices.ContainsFunc(s.Brokers, mayRun) {
		whole.Problem = ""
	}

	internal := whole
	internal.Topics = health.InternalTopics(s)
	internal.Sum = nil
	if health.TroublesOf(&internal).Lasting() != nil {
		return &whole
	}
	return health.WithoutInternal(&whole)
}
