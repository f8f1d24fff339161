package traffic

import (
	"time"

	"kdrill/admin"
)

// Interval is the time between two readings. Its methods take the topics of the later one, and return records per second or [Unknown].
type Interval struct {
	From, To time.Time

	before, after *admin.Snapshot // before is nil for the first reading
	hasAllEnds    bool            // in both readings
	runs          map[string]run  // see [Averages.Add]
}

// Sample returns a rate of the interval with its times.
func (i Interval) Sample(perSecond float64) Sample {
	return Sample{From: i.From, At: i.To, PerSecond: perSecond, IsCounted: i.hasAllEnds}
}

// sum adds rates. It is zero only if all of them are known.
type sum struct {
	known      float64
	hasUnknown bool
}

func (s *sum) add(rate float64) {
	s.known += max(rate, 0)
	s.hasUnknown = s.hasUnknown || rate < 0
}

func (s sum) rate() float64 {
	if s.known == 0 && s.hasUnknown {
		return Unknown
	}
	return s.known
}

// Total returns the rate of all topics except internal ones.
func (i Interval) Total() float64 {
	if (i.after.EndsRead.Only && !i.hasAllEnds) || i.after.Problem != "" {
		return Unknown
	}

	var total sum
	for _, t := range i.after.Topics {
		if !t.Internal {
			total.add(i.OfTopic(t))
		}
	}
	return total.rate()
}

// OfTopic returns the rate of a topic.
func (i Interval) OfTopic(t *admin.Topic) float64 {
	earlier := i.earlier(t)
	if earlier == nil {
		return i.smoothed(t, t.PerSecond)
	}

	var total sum
	for n := range t.Partitions {
		total.add(i.count(earlier, &t.Partitions[n]))
	}
	return total.rate()
}

// OfPartition returns the rate of a partition of t.
func (i Interval) OfPartition(t *admin.Topic, p *admin.Partition) float64 {
	if earlier := i.earlier(t); earlier != nil {
		return i.count(earlier, p)
	}
	return i.smoothed(t, p.PerSecond)
}

// ByLeader returns the rate of each broker without internal topics. It is nil unless both readings have all topics.
func (i Interval) ByLeader() map[int32]float64 {
	if !i.hasAllEnds {
		return nil
	}

	sums := map[int32]sum{}
	for _, t := range i.after.Topics {
		earlier := i.earlier(t)
		for n := 0; earlier != nil && !t.Internal && n < len(t.Partitions); n++ {
			p := &t.Partitions[n]
			own := sums[p.Leader]
			own.add(i.count(earlier, p))
			sums[p.Leader] = own
		}
	}

	rates := make(map[int32]float64, len(sums))
	for id, own := range sums {
		rates[id] = own.rate()
	}
	return rates
}

// earlier returns a topic in the first reading, or nil unless both readings have its ends.
func (i Interval) earlier(t *admin.Topic) *admin.Topic {
	if i.before == nil || !i.To.After(i.From) {
		return nil
	}
	isCompared := i.hasAllEnds || i.before.EndsRead.Includes(t.Name) && i.after.EndsRead.Includes(t.Name)
	if !isCompared || i.after.Problem != "" || i.before.Problem != "" {
		return nil
	}
	if earlier, existed := i.before.Topic(t.Name); existed && earlier.ID == t.ID {
		return earlier
	}
	return nil
}

func (i Interval) smoothed(t *admin.Topic, rate float64) float64 {
	if isUnread := i.after.EndsRead.Only && !i.after.EndsRead.Includes(t.Name); isUnread || i.after.Problem != "" {
		return Unknown
	}
	return rate
}

// count returns the growth of a high watermark. Without a leader, nothing is confirmed. A leader that does not answer may confirm records
// unseen, so they belong to no interval.
func (i Interval) count(earlier *admin.Topic, p *admin.Partition) float64 {
	if int(p.ID) >= len(earlier.Partitions) {
		return Unknown
	}
	if r := i.runs[earlier.Name]; r.isSteady() {
		return r.rateOf(p.ID)
	}

	was := &earlier.Partitions[p.ID]
	grown := max(p.End-was.End, 0)
	wasUnread := was.End < 0 || !was.Offline() && !i.before.Serves(was.Leader)
	isUnread := p.End < 0 || !i.after.Serves(p.Leader) || grown == 0 && p.PerSecond < 0
	switch {
	case p.Offline() && (grown == 0 || wasUnread):
		return 0
	case p.IsEndHidden && was.IsEndHidden && p.Leader == was.Leader && i.after.Serves(p.Leader):
		return 0 // the leader would report its end after the first confirmed record
	case wasUnread, isUnread && !p.Offline():
		return Unknown
	}
	return float64(grown) / i.To.Sub(i.From).Seconds()
}
