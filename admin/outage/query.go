package outage

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Where returns the history with only some of its spans.
func (h History) Where(matches func(*Span) bool) History {
	var spans []Span
	for i := range h.Spans {
		if matches(&h.Spans[i]) {
			spans = append(spans, h.Spans[i])
		}
	}
	return History{Spans: spans, From: h.From, To: h.To, Gaps: h.Gaps, whole: h.whole, sizes: h.sizes, elections: h.elections}
}

// In returns the spans with one of some conditions.
func (h History) In(conditions ...admin.Condition) History {
	return h.Where(func(s *Span) bool { return slices.Contains(conditions, s.Condition) })
}

// Since returns the spans that had not ended at a time.
func (h History) Since(at time.Time) History {
	return h.Where(func(s *Span) bool { return s.IsOpen() || s.To.After(at) })
}

// After returns the history from a time on, with the whole of the spans that had not ended then.
func (h History) After(at time.Time) History {
	h = h.Since(at)
	h.Gaps = slices.DeleteFunc(slices.Clone(h.Gaps), func(g admin.Gap) bool { return g.To.Add(backlogTime).Before(at) })
	if !h.From.IsZero() && at.After(h.From) {
		h.From = at
	}
	return h
}

// Keeping returns the history with only some of its spans. Unlike the result of [History.Where], it can take further snapshots.
func (h History) Keeping(matches func(*Span) bool) History {
	h.Spans = h.Where(matches).Spans
	return h
}

// Open returns the spans that last.
func (h History) Open() History { return h.Where((*Span).IsOpen) }

// OfUsers leaves out the partitions of internal topics.
func (h History) OfUsers() History { return h.without(admin.TopicPartition.IsInternal) }

// OfTopics returns the history of some topics, which have a number of partitions.
func (h History) OfTopics(topics map[string]bool, partitions int) History {
	return h.OfSome(func(at admin.TopicPartition) bool { return topics[at.Topic] }, partitions)
}

// OfSome returns the history of a number of partitions.
func (h History) OfSome(includes func(admin.TopicPartition) bool, partitions int) History {
	isOther := func(at admin.TopicPartition) bool { return !includes(at) }
	own := h.without(isOther)
	own.whole = History{Spans: h.whole}.without(isOther).Spans
	own.sizes = []Step{{Partitions: partitions}}
	return own
}

func (h History) without(isLeftOut func(admin.TopicPartition) bool) History {
	isOwn := func(at admin.TopicPartition) bool { return !isLeftOut(at) }
	own := h.Where(func(s *Span) bool { return slices.ContainsFunc(s.Partitions, isOwn) })
	for i, s := range own.Spans {
		if slices.ContainsFunc(s.Partitions, isLeftOut) {
			own.Spans[i].Partitions = slices.DeleteFunc(slices.Clone(s.Partitions), isLeftOut)
		}
	}
	return own
}

// Of returns the history of one partition.
func (h History) Of(at admin.TopicPartition) History {
	own := h.Where(func(s *Span) bool { return slices.Contains(s.Partitions, at) })
	for i := range own.Spans {
		own.Spans[i].Partitions = []admin.TopicPartition{at}
	}
	if h.whole != nil {
		own.whole = History{Spans: h.whole}.Of(at).Spans
	}
	return own
}

// betweenReadings is the length up to which a state may only be a step between two readings.
const betweenReadings = 100 * time.Millisecond

// Notable leaves out the spans that were only a step between two readings, and the moments in which a partition was unknown because its
// leader was new or its broker started.
func (h History) Notable() History {
	return h.Where(func(s *Span) bool {
		switch length := s.To.Sub(s.From); {
		case s.IsOpen():
			return true
		case s.Condition.Fails():
			return s.IsPassing || length >= betweenReadings
		default:
			return length >= s.notableAfter()
		}
	})
}

// WithoutHandovers leaves out the states that were too short to count as an outage, so that a chart agrees with its answer.
func (h History) WithoutHandovers() History {
	return h.Where(func(s *Span) bool { return s.IsOpen() || s.To.Sub(s.From) >= betweenReadings })
}

// AtRecovery ends what is open only because a node has just returned. It leaves out leaders that move back. It keeps the time of states
// that have not been read again, because they may hide the end of an outage.
func (h History) AtRecovery() History {
	h = h.Where(func(s *Span) bool { return !s.IsOpen() || !s.IsPassing || !s.Condition.Fails() })
	for i := range h.Spans {
		s := &h.Spans[i]
		if s.IsOpen() && !s.Condition.Fails() && (s.IsPassing || h.lengthOf(s) < NotablyUnknown) {
			s.To = h.To
		}
	}
	return h
}

// EndedAt returns the history in which all partitions work again at a time.
func (h History) EndedAt(at time.Time) History {
	ended := h.Where(func(*Span) bool { return true })
	ended.To = at
	for i := range ended.Spans {
		if ended.Spans[i].IsOpen() {
			ended.Spans[i].To = at
		}
	}
	return ended
}

// NotablyUnknown is the time after which an unknown state is no step of an ordinary failover.
const NotablyUnknown = 2 * time.Second

// notableAfter returns the length from which a span with an unknown state counts.
func (s *Span) notableAfter() time.Duration {
	if s.IsOfCut || s.IsOfPause {
		return betweenReadings
	}
	return NotablyUnknown
}

// Until returns the history at an earlier time.
func (h History) Until(at time.Time) History {
	then := h.Where(func(s *Span) bool { return !s.From.After(at) })
	then.To = at
	for i := range then.Spans {
		if then.Spans[i].To.After(at) {
			then.Spans[i].To = time.Time{}
		}
	}
	return then
}

// Count returns the number of partitions that are in some conditions at the end of the history.
func (h History) Count(conditions ...admin.Condition) (partitions int) {
	for i := range h.Spans {
		if s := &h.Spans[i]; s.IsOpen() && slices.Contains(conditions, s.Condition) {
			partitions += len(s.Partitions)
		}
	}
	return partitions
}

// Step is a number of partitions from a time until the next step.
type Step struct {
	At         time.Time `json:"at"`
	Partitions int       `json:"partitions"`
}

// Steps returns the number of partitions in all spans over time, the oldest first.
func (h History) Steps() (steps []Step) {
	changes := map[int64]int{}
	for _, s := range h.Spans {
		changes[s.From.UnixNano()] += len(s.Partitions)
		if !s.IsOpen() {
			changes[s.To.UnixNano()] -= len(s.Partitions)
		}
	}
	count := 0
	for _, at := range slices.Sorted(maps.Keys(changes)) {
		count += changes[at]
		steps = append(steps, Step{time.Unix(0, at), count})
	}
	return steps
}

// Period is a time in which one partition was in one span after another.
type Period struct {
	Partition admin.TopicPartition
	From, To  time.Time // To is zero while it lasts
}

// Periods joins the spans of each partition that follow each other without a gap.
func (h History) Periods() (all []Period) {
	latest := map[admin.TopicPartition]int{}
	for _, s := range h.Spans {
		for _, at := range s.Partitions {
			if i, hasEarlier := latest[at]; hasEarlier && all[i].To.Equal(s.From) {
				all[i].To = s.To
				continue
			}
			latest[at] = len(all)
			all = append(all, Period{at, s.From, s.To})
		}
	}
	return all
}

func (h History) lengthOf(s *Span) time.Duration { return max(cmp.Or(s.To, h.To).Sub(s.From), 0) }

// WithWaitsEndedAt dates the end of the waits for a follower by its resumption, which the next reading shows up to a poll later. A
// wait that another span continues stays.
func (h History) WithWaitsEndedAt(node string, resumed time.Time) History {
	isSeenLate := func(s Span) bool {
		isContinued := slices.ContainsFunc(h.Spans, func(next Span) bool { return next.From.Equal(s.To) })
		return s.To.After(resumed) && s.To.Sub(resumed) <= Polled && !isContinued
	}

	spans := slices.Clone(h.Spans)
	for i, s := range spans {
		if s.Condition == admin.AwaitsFollower && s.Node == node && s.From.Before(resumed) && isSeenLate(s) {
			spans[i].To = resumed.Round(resolution)
		}
	}
	h.Spans = spans
	return h
}
