package outage

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
)

// Share has the partitions of an outage that were in its condition for a similar time. The times of a partition add up, because an
// election interrupts a refusal without ending it.
type Share struct {
	Partitions, Topics int
	Topic              string // the first one by name
	Shortest, Longest  time.Duration
}

func areAlike(longer, shorter time.Duration) bool {
	return longer-shorter <= max(time.Second, longer/10)
}

type lasted struct {
	topic string
	took  time.Duration
}

// divide returns one share, or two if the durations differ: those of about the longest time, and the others.
func divide(periods map[admin.TopicPartition]period) []Share {
	all := make([]lasted, 0, len(periods))
	for at, p := range periods {
		all = append(all, lasted{at.Topic, p.total})
	}
	slices.SortFunc(all, func(a, b lasted) int { return cmp.Compare(b.took, a.took) })
	shorter := slices.IndexFunc(all, func(l lasted) bool { return !areAlike(all[0].took, l.took) })
	if shorter < 0 {
		return []Share{shareOf(all)}
	}
	return []Share{shareOf(all[:shorter]), shareOf(all[shorter:])}
}

func shareOf(all []lasted) Share {
	s := Share{Partitions: len(all), Topic: all[0].topic, Longest: all[0].took, Shortest: all[len(all)-1].took}
	topics := map[string]bool{}
	for _, l := range all {
		topics[l.topic] = true
		s.Topic = min(s.Topic, l.topic)
	}
	s.Topics = len(topics)
	return s
}
