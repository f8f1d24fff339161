package check

import (
	"slices"
	"time"

	"kdrill/admin/waits"
)

// state is how far a record has come on its way to the program.
type state int

const (
	queued   state = iota
	accepted       // the program must deliver it
	excused        // the program has rejected it, or it was deleted before the program could read it
)

// entry is a marked record, with its copies in the output.
type entry struct {
	serial int
	lane   int // the records of a lane have one key and one partition, and are sent in order
	place  place
	state  state
	at     waits.Partition // zero for a source
	offset int64

	printed int // how often the results command has last printed its mark
	copies  []arrival
}

// arrival is a record in a topic that contains a mark.
type arrival struct {
	route
	offset int64
}

// route has the records whose order a consumer can rely on.
type route struct {
	waits.Partition
	key   string
	keyed bool
}

// output is a place in which each record must arrive.
type output struct {
	topics  []string // several if each gets a part of the records; none for the results command
	copies  int      // of each record without a fault, 0 if this varies
	ordered bool
}

// count returns the number of copies of a record.
func (o output) count(e *entry) (n int) {
	if o.topics == nil {
		return e.printed
	}
	for _, c := range e.copies {
		if slices.Contains(o.topics, c.Topic) {
			n++
		}
	}
	return n
}

// expectation is the output of a program without a fault.
type expectation struct {
	outputs []output
	usual   []string // all topics that got marks
}

// missing reports whether a record has not arrived everywhere yet.
func (x *expectation) missing(e *entry) bool {
	return e.state != excused && !x.diverted(e) && x.incomplete(e)
}

func (x *expectation) incomplete(e *entry) bool {
	return slices.ContainsFunc(x.outputs, func(o output) bool { return o.count(e) < max(1, o.copies) })
}

// diverted reports whether the program has kept a record in another topic, because it could not deliver it.
func (x *expectation) diverted(e *entry) bool {
	return x.incomplete(e) && slices.ContainsFunc(e.copies, func(c arrival) bool { return !slices.Contains(x.usual, c.Topic) })
}

func (x *expectation) duplicated(e *entry) bool {
	return slices.ContainsFunc(x.outputs, func(o output) bool { return o.copies > 0 && o.count(e) > o.copies })
}

// reordered returns the records that have arrived only before an earlier record of their key.
func (x *expectation) reordered(all []*entry) (early []*entry) {
	for _, o := range x.outputs {
		if o.ordered {
			found, _ := o.order(all)
			early = append(early, found...)
		}
	}
	slices.SortFunc(early, func(a, b *entry) int { return a.serial - b.serial })
	return slices.Compact(early)
}

// order returns the records that are out of order, and how many were compared with an earlier one. The input must be a subsequence of the output, so
// that 2, 1, 2 is in order: a repetition after a failure has restored it.
func (o output) order(all []*entry) (early []*entry, compared int) {
	type stream struct {
		lane int
		route
	}
	last := map[stream]int64{}
	for _, e := range all {
		next := map[stream]int64{} // the first copy after the last record, or -1
		for _, c := range e.copies {
			if e.state != accepted || !c.keyed || !slices.Contains(o.topics, c.Topic) {
				continue
			}
			s := stream{e.lane, c.route}
			if found, ok := next[s]; ok && found >= 0 {
				continue
			}
			if before, ok := last[s]; ok && c.offset < before {
				next[s] = -1
			} else {
				next[s] = c.offset
			}
		}
		for s, offset := range next {
			if _, ok := last[s]; ok {
				compared++
			}
			if offset >= 0 {
				last[s] = offset
			} else if len(early) == 0 || early[len(early)-1] != e {
				early = append(early, e)
			}
		}
	}
	return early, compared
}

// expect returns what the records of a run without a fault have shown. It has no outputs unless all records have arrived. named are the topics that
// the user has chosen.
func expect(all []*entry, sink bool, named []string) (x expectation) {
	for _, e := range all {
		for _, c := range e.copies {
			if !slices.Contains(x.usual, c.Topic) {
				x.usual = append(x.usual, c.Topic)
			}
		}
	}
	slices.Sort(x.usual)
	add := func(topics ...string) bool {
		o := output{topics: topics}
		if len(all) == 0 || slices.ContainsFunc(all, func(e *entry) bool { return o.count(e) == 0 }) {
			return false
		}
		if o.copies = o.count(all[0]); slices.ContainsFunc(all, func(e *entry) bool { return o.count(e) != o.copies }) {
			o.copies = 0
		}
		early, compared := o.order(all)
		o.ordered = len(early) == 0 && compared > 0
		x.outputs = append(x.outputs, o)
		return true
	}
	if sink {
		add()
		return x
	}
	candidates := x.usual
	if len(named) > 0 {
		candidates = named
	}
	var partial []string
	for _, topic := range candidates {
		if !add(topic) {
			partial = append(partial, topic)
		}
	}
	if len(partial) > 0 && !add(partial...) && len(named) > 0 {
		x.outputs = nil
	}
	return x
}

// filter returns the records for which a function is true.
func filter(all []*entry, is func(*entry) bool) (some []*entry) {
	for _, e := range all {
		if is(e) {
			some = append(some, e)
		}
	}
	return some
}

// progress notices when a number stops growing.
type progress struct {
	most  int64
	since time.Time
}

// note records the current number, and reports whether it has grown.
func (p *progress) note(n int64, now time.Time) bool {
	if n <= p.most && !p.since.IsZero() {
		return false
	}
	p.most, p.since = n, now
	return true
}
