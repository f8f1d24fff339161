package outage

import (
	"slices"
	"time"

	"kdrill/admin"
)

// Continued is an uninterrupted outage of a partition that several faults share. It ends with the last part of the fault that
// reports it, so that later faults do not change the answer.
type Continued struct {
	Partition string        `json:"partition"`
	Length    time.Duration `json:"length"`
	IsAtLeast bool          `json:"at_least,omitempty"`
	// Own is the fault's share of Length, if that has several parts. The rest of the answer has only the longest part.
	Own time.Duration `json:"own,omitempty"`
}

// longestContinued joins the latest outage of each failed partition with the spans of all faults before it. It ignores shorter
// results than minLength.
func (h History) longestContinued(failed []stoppage, minLength time.Duration) (longest Continued) {
	own := h.records()
	joined := map[admin.TopicPartition]record{}
	for _, s := range slices.SortedStableFunc(slices.Values(h.whole), func(a, b Span) int { return a.From.Compare(b.From) }) {
		for _, at := range s.Partitions {
			last := own[at].latest
			if left := last.from.Add(last.length).Sub(s.From); left > 0 {
				r := joined[at]
				r.add(&s, min(h.lengthOf(&s), left))
				joined[at] = r
			}
		}
	}

	for _, s := range failed {
		whole := joined[s.partition].latest
		if whole.length < max(minLength, longest.Length) {
			continue
		}
		if name := s.partition.String(); whole.length > longest.Length || name < longest.Partition {
			longest = Continued{Partition: name, Length: whole.length, IsAtLeast: whole.isAtLeast || s.isAtLeast}
			longest.Own = h.sumOfParts(s, whole.from)
		}
	}
	return longest
}

// sumOfParts returns for how long the fault's spans have stopped a partition since a time, or 0 if its longest outage is about all.
func (h History) sumOfParts(longest stoppage, from time.Time) (sum time.Duration) {
	for i := range h.Spans {
		if s := &h.Spans[i]; s.Condition.Fails() && !s.From.Before(from) && slices.Contains(s.Partitions, longest.partition) {
			sum += h.lengthOf(s)
		}
	}
	if sum < longest.length+betweenReadings {
		return 0
	}
	return sum
}
