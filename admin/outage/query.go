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
	return History{Spans: spans, From: h.From, To: h.To}
}

// In returns the spans with one of some conditions.
func (h History) In(conditions ...admin.Condition) History {
	return h.Where(func(s *Span) bool { return slices.Contains(conditions, s.Condition) })
}

// Since returns the spans that had not ended at a time.
func (h History) Since(at time.Time) History {
	return h.Where(func(s *Span) bool { return s.IsOpen() || s.To.After(at) })
}

// Open returns the spans that last.
func (h History) Open() History { return h.Where((*Span).IsOpen) }

// Notable leaves out the spans that were only a step between two readings, and the moments in which a partition was unknown because its
// leader was new or its broker started.
func (h History) Notable() History {
	const betweenReadings = 100 * time.Millisecond
	return h.Where(func(s *Span) bool {
		switch length := s.To.Sub(s.From); {
		case s.IsOpen():
			return true
		case s.Condition.Fails():
			return s.IsPassing || length >= betweenReadings
		default:
			return length >= NotablyUnknown
		}
	})
}

// AtRecovery leaves out what is open only because a node has just returned: leaders that move back, and states that have not been read
// again.
func (h History) AtRecovery() History {
	return h.Where(func(s *Span) bool {
		isUnread := s.Condition == admin.ConditionUnknown && h.lengthOf(s) < NotablyUnknown
		return !s.IsOpen() || !s.IsPassing && !isUnread
	})
}

// NotablyUnknown is the time after which an unknown state is no step of an ordinary failover.
const NotablyUnknown = 2 * time.Second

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
	At         time.Time
	Partitions int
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

// Fault is a possible cause of spans.
type Fault struct {
	Nodes    []string
	From, To time.Time // To is zero until the cluster has recovered
}

// Of returns the spans that one of some faults has caused. The faults are sorted by their beginning.
func (h History) Of(fault int, all []Fault) History {
	return h.Where(func(s *Span) bool { return s.Cause(all) == fault })
}

// Cause returns the index of the fault behind a span, or -1. Of the faults that were open at its beginning, it prefers one that lasted as
// long as the span, then one of the node that the state names, and then the latest one.
func (s *Span) Cause(faults []Fault) (best int) {
	const clockError, afterRecovery = 100 * time.Millisecond, 2 * time.Second
	best = -1
	bestScore := 0
	for i, f := range faults {
		if f.From.After(s.From.Add(clockError)) || !f.To.IsZero() && f.To.Before(s.From) {
			continue
		}
		score := 0
		if f.To.IsZero() || !s.IsOpen() && s.To.Before(f.To.Add(afterRecovery)) {
			score += 2
		}
		if slices.Contains(f.Nodes, s.Node) {
			score++
		}
		if score >= bestScore {
			best = i
			bestScore = score
		}
	}
	return best
}

// Equal reports whether two faults are the same, and have reached the same step.
func (f Fault) Equal(other Fault) bool {
	return f.From.Equal(other.From) && f.To.Equal(other.To) && slices.Equal(f.Nodes, other.Nodes)
}

func (h History) lengthOf(s *Span) time.Duration { return max(cmp.Or(s.To, h.To).Sub(s.From), 0) }
