package records

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// progress returns the progress of the tail. Waiting records count as not yet delivered.
func (r *reading) progress() Progress {
	p := r.counts
	p.Live = r.phase == following
	p.Problem = r.problem()
	p.Skipped = r.selector.skipped
	p.Waits = r.waits()
	if r.spec.Assigned != nil && r.counts.damagedBatches == 0 {
		p.Advanced = r.advanced()
	}
	if !r.spec.several() {
		r.addPlaces(&p)
		return p
	}

	p.Topics = countTopics(r.cursors)
	p.TopicsRead = p.Topics
	if !p.Live {
		p.TopicsRead -= countTopics(r.open)
	}
	return p
}

func (r *reading) addPlaces(p *Progress) {
	p.From, p.To = make(Place, len(r.cursors)), make(Place, len(r.cursors))
	p.Starts = make(Place, len(r.cursors))
	p.Epochs.partitions = make(map[int32]epochHistory, len(r.cursors))
	p.Begins = true
	for _, c := range r.cursors {
		if !c.isLocated {
			continue
		}
		p.From[c.partition] = c.first
		p.Starts[c.partition] = c.logStart
		p.Begins = p.Begins && c.first <= c.start
		p.Epochs.topicID = c.topicID
		p.Epochs.partitions[c.partition] = c.epochs

		p.To[c.partition] = c.undelivered()
		if r.phase == backwards {
			p.To[c.partition] = c.end
		}
	}
}

func (r *reading) advanced() map[admin.TopicPartition]int64 {
	next := map[admin.TopicPartition]int64{}
	for _, c := range r.cursors {
		if c.isLocated && c.undelivered() != c.first {
			next[admin.TopicPartition{Topic: c.topic, Partition: c.partition}] = c.undelivered()
		}
	}
	return next
}

// undelivered returns the first offset that a forward tail has not delivered.
func (c *cursor) undelivered() int64 {
	if !c.waiting.isEmpty() {
		return c.waiting.first().offset
	}
	return c.next
}

// waits reports whether none of the unfinished partitions can be read now.
func (r *reading) waits() bool {
	isReadable := func(c *cursor) bool { return !c.isMissing() && (r.phase == following || !c.isDone()) }
	return slices.ContainsFunc(r.open, (*cursor).isMissing) && !slices.ContainsFunc(r.open, isReadable)
}

func countTopics(sorted []*cursor) (n int) {
	for i, c := range sorted {
		if i == 0 || c.topic != sorted[i-1].topic {
			n++
		}
	}
	return n
}

// Unexamined returns a sentence for each kind of records that the tail has passed without examining them. They make its result incomplete.
func (p *Progress) Unexamined() (all []string) {
	if text := p.Skipped.Unexamined(); text != "" {
		all = append(all, text)
	}
	if n := p.Skipped.KeptUnread; n > 0 {
		all = append(all, "included "+human.Plural(int(n), "record")+" that the filter could not examine")
	}
	if p.damagedBatches > 0 {
		all = append(all, "left out the records of damaged batches")
	}
	return all
}
