package check

import (
	"slices"
	"time"
)

// Expectation is the output of a program without a fault.
type Expectation struct {
	Outputs     []Output `json:"outputs,omitempty"`
	UsualTopics []string `json:"usual_topics,omitempty"` // all that got marks
	IsNamed     bool     `json:"named,omitempty"`        // the user has chosen the outputs
}

// Output is a place in which each record must arrive.
type Output struct {
	Topics  []string `json:"topics,omitempty"` // several if each gets a part of the records; none for printed records
	Copies  int      `json:"copies"`           // of each record without a fault, 0 if this varies
	Ordered bool     `json:"ordered"`
	// IsReordered is set if records have overtaken others without a fault. It and Ordered are false if no two records share a key.
	IsReordered bool `json:"reordered,omitempty"`
}

func (o Output) contains(c Copy) bool {
	if len(o.Topics) == 0 {
		return c.Topic == ""
	}
	return slices.Contains(o.Topics, c.Topic)
}

func (o Output) countCopies(r *SentRecord) (n int) {
	for _, c := range r.Copies {
		if o.contains(c) {
			n++
		}
	}
	return n
}

func (o Output) lacks(r *SentRecord) bool { return o.countCopies(r) < max(1, o.Copies) }

func (x *Expectation) isComplete(r *SentRecord) bool {
	return !slices.ContainsFunc(x.Outputs, func(o Output) bool { return o.lacks(r) })
}

// duplicatedAt returns the times at which an output got more copies of a record than usual, in their order.
func (x *Expectation) duplicatedAt(r *SentRecord) (seen []time.Time) {
	for _, o := range x.Outputs {
		count := 0
		for _, c := range r.Copies {
			if !o.contains(c) {
				continue
			}
			count++
			if o.Copies > 0 && count > o.Copies {
				seen = append(seen, c.Seen)
			}
		}
	}
	slices.SortFunc(seen, time.Time.Compare)
	return seen
}

// reordered returns the records that have arrived only before an earlier record of their key.
func (x *Expectation) reordered(all []*SentRecord) (early []*SentRecord) {
	for _, o := range x.Outputs {
		if o.Ordered {
			found, _ := o.checkOrder(all)
			early = append(early, found...)
		}
	}
	slices.SortFunc(early, func(a, b *SentRecord) int { return a.Serial - b.Serial })
	return slices.Compact(early)
}

// stream has the copies that must keep the order of their records.
type stream struct {
	lane int
	Route
}

// checkOrder returns the records that are out of order, and how many were compared with an earlier one. The input must be a
// subsequence of the output, so that 2, 1, 2 is in order: a repetition after a failure has restored it.
func (o Output) checkOrder(all []*SentRecord) (early []*SentRecord, compared int) {
	last := map[stream]int64{}
	for _, r := range filter(all, (*SentRecord).isAccepted) {
		isEarly := false
		for s, offset := range o.nextOffsets(r, last) {
			if _, follows := last[s]; follows {
				compared++
			}
			if offset == noOffset {
				isEarly = true
			} else {
				last[s] = offset
			}
		}
		if isEarly {
			early = append(early, r)
		}
	}
	return early, compared
}

const noOffset = -1

// nextOffsets returns the first copy of a record behind the last offset of each of its streams, or noOffset.
func (o Output) nextOffsets(r *SentRecord, last map[stream]int64) map[stream]int64 {
	next := map[stream]int64{}
	for _, c := range r.Copies {
		if c.Key == 0 || !o.contains(c) {
			continue
		}
		s := stream{r.Lane, c.Route}
		if found, ok := next[s]; ok && found != noOffset {
			continue
		}
		next[s] = c.Offset
		if c.Offset < last[s] {
			next[s] = noOffset
		}
	}
	return next
}

// learnOutput describes the copies of records in some topics. ok is false unless each record has one.
func learnOutput(all []*SentRecord, topics ...string) (o Output, ok bool) {
	o.Topics = topics
	if len(all) == 0 || slices.ContainsFunc(all, o.lacks) {
		return o, false
	}
	copies := o.countCopies(all[0])
	if every(all, func(r *SentRecord) bool { return o.countCopies(r) == copies }) {
		o.Copies = copies
	}
	early, compared := o.checkOrder(all)
	o.IsReordered = len(early) > 0
	o.Ordered = !o.IsReordered && compared > 0
	return o, true
}

// learnExpectation returns what the records of a run without a fault have shown. It has no outputs unless all records have arrived.
// named are the topics that the user has chosen.
func learnExpectation(all []*SentRecord, printed bool, named []string) Expectation {
	x := Expectation{UsualTopics: topicsOf(all), IsNamed: len(named) > 0}
	if printed {
		if o, ok := learnOutput(all); ok {
			x.Outputs = []Output{o}
		}
		return x
	}
	candidates := x.UsualTopics
	if len(named) > 0 {
		candidates = named
	}
	var partial []string
	for _, topic := range candidates {
		if o, ok := learnOutput(all, topic); ok {
			x.Outputs = append(x.Outputs, o)
		} else {
			partial = append(partial, topic)
		}
	}
	if len(partial) == 0 {
		return x
	}
	if o, ok := learnOutput(all, partial...); ok {
		x.Outputs = append(x.Outputs, o)
	} else if len(named) > 0 {
		x.Outputs = nil
	}
	return x
}

// topicsOf returns the sorted topics that have copies of the records.
func topicsOf(all []*SentRecord) (topics []string) {
	for _, r := range all {
		for _, c := range r.Copies {
			if c.Topic != "" && !slices.Contains(topics, c.Topic) {
				topics = append(topics, c.Topic)
			}
		}
	}
	slices.Sort(topics)
	return topics
}
