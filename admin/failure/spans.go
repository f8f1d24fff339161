package failure

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
)

// Spans is a list of spans. The spans of one subject are in the order of time. Filters return a new list.
type Spans []Span

// Where returns some of the spans.
func (all Spans) Where(matches func(*Span) bool) (some Spans) {
	for i := range all {
		if matches(&all[i]) {
			some = append(some, all[i])
		}
	}
	return some
}

// In returns the spans with one of some states.
func (all Spans) In(states ...State) Spans {
	return all.Where(func(s *Span) bool { return slices.Contains(states, s.State) })
}

// Of returns the spans of a node, a group or a client.
func (all Spans) Of(name string) Spans {
	return all.Where(func(s *Span) bool { return s.Name == name })
}

// sorted sorts the list by the beginnings, and returns it.
func (all Spans) sorted() Spans {
	slices.SortStableFunc(all, func(a, b Span) int { return a.Begin().Compare(b.Begin()) })
	return all
}

// Open returns the spans that have not ended.
func (all Spans) Open() Spans { return all.Where((*Span).IsOpen) }

// During returns the spans that share a time with a period. A zero to means no limit.
func (all Spans) During(from, to time.Time) Spans {
	return all.Where(func(s *Span) bool { return s.Overlaps(from, to) })
}

// Last returns the last span, or nil.
func (all Spans) Last() *Span {
	if len(all) == 0 {
		return nil
	}
	return &all[len(all)-1]
}

// Longest returns the span with the greatest length, or nil.
func (all Spans) Longest(asOf time.Time) (longest *Span) {
	for i := range all {
		if longest == nil || all[i].Length(asOf).Likely > longest.Length(asOf).Likely {
			longest = &all[i]
		}
	}
	return longest
}

// OfPartitions returns the spans of some partitions, without their other partitions.
func (all Spans) OfPartitions(includes func(admin.TopicPartition) bool) Spans {
	excludes := func(at admin.TopicPartition) bool { return !includes(at) }
	some := all.Where(func(s *Span) bool { return slices.ContainsFunc(s.Partitions, includes) })
	for i := range some {
		if slices.ContainsFunc(some[i].Partitions, excludes) {
			some[i].Partitions = slices.DeleteFunc(slices.Clone(some[i].Partitions), excludes)
		}
	}
	return some
}

// WithoutInternal returns the spans of partitions, without those of internal topics.
func (all Spans) WithoutInternal() Spans {
	return all.OfPartitions(func(at admin.TopicPartition) bool { return !at.IsInternal() })
}

// Notable leaves out the states of partitions that were too short to count, so that a time axis agrees with [Spans.Outages].
func (all Spans) Notable() Spans {
	return all.Where((*Span).IsNotable)
}

// Rewind returns the spans as they were at an earlier time.
func (all Spans) Rewind(at time.Time) Spans {
	then := all.Where(func(s *Span) bool { return !s.Begin().After(at) })
	for i := range then {
		if then[i].To.Moment().After(at) {
			then[i].To = Time{}
		}
	}
	return then
}

// CutShort ends the open spans at an unknown time after their last reading.
func (all Spans) CutShort(asOf time.Time) Spans {
	ended := slices.Clone(all)
	for i := range ended {
		if s := &ended[i]; s.IsOpen() {
			s.To = After(s.End(asOf))
		}
	}
	return ended
}

// Step is a number of partitions from a time until the next step.
type Step struct {
	At         time.Time
	Partitions int
}

// Steps returns the number of partitions in all spans over time, the oldest first.
func (all Spans) Steps() (steps []Step) {
	changes := map[int64]int{}
	for i := range all {
		s := &all[i]
		changes[s.Begin().UnixNano()] += len(s.Partitions)
		if !s.IsOpen() {
			changes[s.To.Moment().UnixNano()] -= len(s.Partitions)
		}
	}

	count := 0
	for _, at := range slices.Sorted(maps.Keys(changes)) {
		count += changes[at]
		steps = append(steps, Step{time.Unix(0, at), count})
	}
	return steps
}

// OfWait returns the span of a client's wait.
func OfWait(w waits.Wait) Span {
	s := Span{Subject: Subject{Name: w.Client}, State: CannotWrite, From: At(w.From), To: At(w.End()), Wait: &w}
	if w.Does == waits.Read {
		s.State = CannotRead
	}
	if w.Topic != "" {
		s.Partitions = []admin.TopicPartition{{Topic: w.Topic, Partition: w.Number}}
	}

	switch {
	case w.Open:
		s.To = Time{}
	case w.Unfinished:
		s.To = After(w.End())
	}
	return s
}

// Waits returns the waits of the clients. An open one counts until asOf.
func (all Spans) Waits(asOf time.Time) (found []waits.Wait) {
	for i := range all {
		if s := &all[i]; s.Wait != nil {
			w := *s.Wait
			w.Seconds = s.Length(asOf).Likely.Seconds()
			w.Open, w.Unfinished = s.IsOpen(), !s.IsOpen() && s.To.Latest.IsZero()
			found = append(found, w)
		}
	}
	return found
}

// ForWaits returns the times in which partitions failed, with which package waits explains a wait.
func (all Spans) ForWaits() (found []waits.Outage) {
	for _, s := range all.In(Failing...) {
		found = append(found, waits.Outage{
			Condition: admin.Condition(s.State), From: s.Begin(), To: s.To.Moment(), Partitions: s.Partitions, Nodes: s.Nodes,
		})
	}
	return found
}

// storedSpans is the form of spans in JSON. It names each topic once, because a dead rack has thousands of partitions in many spans.
type storedSpans struct {
	Topics []string     `json:"topics,omitempty"`
	All    []storedSpan `json:"all,omitempty"`
}

type storedSpan struct {
	Span
	Members [][2]int32 `json:"partitions,omitempty"` // the index of the topic, and the number of the partition
}

// MarshalJSON implements json.Marshaler.
func (all Spans) MarshalJSON() ([]byte, error) {
	var out storedSpans
	indexes := map[string]int32{}
	for _, s := range all {
		members := make([][2]int32, len(s.Partitions))
		for i, at := range s.Partitions {
			index, isNamed := indexes[at.Topic]
			if !isNamed {
				index = int32(len(out.Topics))
				indexes[at.Topic], out.Topics = index, append(out.Topics, at.Topic)
			}
			members[i] = [2]int32{index, at.Partition}
		}
		out.All = append(out.All, storedSpan{s, members})
	}
	return json.Marshal(out)
}

// UnmarshalJSON implements json.Unmarshaler.
func (all *Spans) UnmarshalJSON(data []byte) (err error) {
	var in storedSpans
	if err = json.Unmarshal(data, &in); err != nil {
		return err
	}

	*all = nil
	for _, s := range in.All {
		if s.Partitions, err = PartitionsOf(s.Members, in.Topics); err != nil {
			return err
		}
		*all = append(*all, s.Span)
	}
	return nil
}

// PartitionsOf returns stored partitions, each of which has the index of its topic, and its number.
func PartitionsOf(members [][2]int32, topics []string) (all []admin.TopicPartition, err error) {
	for _, member := range members {
		if member[0] < 0 || int(member[0]) >= len(topics) {
			return nil, errors.New("a span has a partition of an unknown topic")
		}
		all = append(all, admin.TopicPartition{Topic: topics[member[0]], Partition: member[1]})
	}
	return all, nil
}
