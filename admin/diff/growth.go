package diff

import (
	"time"

	"kdrill/admin"
)

// Growth has, by topic, the latest period in which an end was seen to move. It dates writes whose timestamps are old, as in a restore.
type Growth map[string]period

type period struct{ after, until time.Time }

// Note adds the topics whose ends are greater in one snapshot than in an earlier one. until is a time by which they had moved.
func (g Growth) Note(before, after *admin.Snapshot, until time.Time) {
	if before == nil || before.TopicsAt.IsZero() {
		return
	}
	for _, t := range after.Topics {
		if was, _ := before.Topic(t.Name); was != t && hasGrown(was, t) {
			g[t.Name] = period{before.At, until}
		}
	}
}

// hasGrown takes a topic or a partition that did not exist for an empty one.
func hasGrown(was, is *admin.Topic) bool {
	isNew := was == nil || (was.ID != is.ID && was.ID != "" && is.ID != "")
	for i := range is.Partitions {
		var end int64
		if !isNew && i < len(was.Partitions) {
			end = was.Partitions[i].End
		}
		if end >= 0 && is.Partitions[i].End > end {
			return true
		}
	}
	return false
}

// Has reports whether the end of a topic has moved.
func (g Growth) Has(topic string) bool {
	_, hasGrown := g[topic]
	return hasGrown
}

// stampDelay is how long before its arrival a record may get its timestamp, in a producer that buffers or retries it.
const stampDelay = time.Minute

// LastWrite returns the time of the last write to a topic, given its newest timestamp. That is zero for a topic without records.
func (g Growth) LastWrite(topic string, newest time.Time) time.Time {
	if seen, hasGrown := g[topic]; hasGrown && !newest.IsZero() && newest.Before(seen.after.Add(-stampDelay)) {
		return seen.until
	}
	return newest
}
