package outage

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Total sums up the spans of a history. The times of a partition add up, because an election interrupts a refusal without ending it.
// Open spans count until the end of the history.
type Total struct {
	Partitions int
	// Shares has one entry, or two if the times differ: the partitions with about the longest time, and the others.
	Shares []Share
}

// Share is a number of partitions, and the times that they were in the spans.
type Share struct {
	Partitions int           `json:"partitions"`
	Shortest   time.Duration `json:"shortest"`
	Longest    time.Duration `json:"longest"`
	// IsAtLeast reports that a partition may have failed for longer, while its state was unknown.
	IsAtLeast bool `json:"at_least,omitempty"`
}

// Total returns the sum of all spans.
func (h History) Total() Total {
	times := map[admin.TopicPartition]time.Duration{}
	for i := range h.Spans {
		length := h.lengthOf(&h.Spans[i])
		for _, at := range h.Spans[i].Partitions {
			times[at] += length
		}
	}
	if len(times) == 0 {
		return Total{}
	}
	return Total{Partitions: len(times), Shares: divide(slices.Sorted(maps.Values(times)))}
}

// Longest returns the longest time of a partition.
func (t Total) Longest() time.Duration {
	if len(t.Shares) == 0 {
		return 0
	}
	return t.Shares[0].Longest
}

// IsUniform reports whether all partitions failed for about the same time.
func (s Share) IsUniform() bool { return areAlike(s.Longest, s.Shortest) }

func areAlike(longer, shorter time.Duration) bool {
	return longer-shorter <= max(400*time.Millisecond, longer/50)
}

func divide(sorted []time.Duration) []Share {
	longest := sorted[len(sorted)-1]
	shorter := slices.IndexFunc(sorted, func(d time.Duration) bool { return areAlike(longest, d) })
	shares := []Share{{Partitions: len(sorted) - shorter, Shortest: sorted[shorter], Longest: longest}}
	if shorter > 0 {
		shares = append(shares, Share{Partitions: shorter, Shortest: sorted[0], Longest: sorted[shorter-1]})
	}
	return shares
}

// WithoutLeader has the conditions in which no broker serves a partition.
var WithoutLeader = slices.DeleteFunc(slices.Clone(admin.Conditions), func(c admin.Condition) bool { return !c.StopsReads() })
