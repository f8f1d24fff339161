package traffic

import (
	"math"
	"slices"
	"time"

	"kdrill/admin"
)

// One reading of a writer with 5 records a second finds 4, 5 or 6 of them, and the keys spread those unevenly over the partitions. So the
// rates of a topic are averaged over a run: its latest readings whose counts differ only by chance. All partitions of the topic share the
// run, so their rates add up to the topic's. A fault, another leader or a real change of the rate begins a new run.
const (
	maxRun        = 15 * time.Second
	minRunRecords = 8 // the average of fewer would look like a writer that is not there
	maxRunAge     = 5 * time.Second
)

// Averages has the rates of the topics that are written steadily. Its zero value has none.
type Averages struct{ runs map[string]run }

// run has the readings of a topic, the oldest first.
type run []reading

type reading struct {
	at    time.Time
	topic *admin.Topic
	end   int64 // the sum over all partitions
}

func readingOf(t *admin.Topic, at time.Time) reading {
	r := reading{at: at, topic: t}
	for n := range t.Partitions {
		r.end += t.Partitions[n].End
	}
	return r
}

// Add returns the interval with the averages of steady topics. No average reaches back beyond lastFault.
func (a *Averages) Add(i Interval, lastFault time.Time) Interval {
	before := a.runs
	a.runs = map[string]run{}
	if i.From.Before(lastFault) {
		return i
	}

	for _, t := range i.after.Topics {
		earlier := i.earlier(t)
		if earlier == nil || t.PerSecond <= 0 || !i.isCounted(earlier, t) || !continues(i.before, earlier, t) || !continues(i.after, t, t) {
			continue
		}
		r := before[t.Name]
		if len(r) == 0 || !r.last().at.Equal(i.From) {
			r = run{readingOf(earlier, i.From)}
		}
		r = slices.Concat(r, run{readingOf(t, i.To)})
		for len(r) > 2 && (r[0].at.Before(lastFault) || i.To.Sub(r[0].at) > maxRun) {
			r = r[1:]
		}
		a.runs[t.Name] = r.sinceChange()
	}
	i.runs = a.runs
	return i
}

func (i Interval) isCounted(earlier, t *admin.Topic) bool {
	for n := range t.Partitions {
		if i.count(earlier, &t.Partitions[n]) < 0 {
			return false
		}
	}
	return true
}

// continues reports whether all partitions of a topic work in its snapshot, and have the same leaders and no lower ends later.
func continues(s *admin.Snapshot, t, later *admin.Topic) bool {
	if t.ID != later.ID || len(t.Partitions) != len(later.Partitions) {
		return false
	}
	for n := range t.Partitions {
		p, next := &t.Partitions[n], &later.Partitions[n]
		if p.Leader != next.Leader || next.End < p.End || s.StateOf(t, p).Condition.Fails() {
			return false
		}
	}
	return true
}

func (r run) last() reading { return r[len(r)-1] }

func (r run) records() float64 { return float64(r.last().end - r[0].end) }

func (r run) seconds() float64 { return r.last().at.Sub(r[0].at).Seconds() }

// sinceChange returns the readings since the latest change of the rate.
//
// It splits the run at each reading, and compares the records after it with those that the rate before it predicts. Random arrivals have
// a variance equal to their mean, which grows if the earlier part is short. Three standard deviations count as a change. Fast writers send
// batches, so they may also differ by a fifth. A silence is noticed sooner, because a steady writer has none.
func (r run) sinceChange() run {
	const deviations, jitter, minMissing = 3, 0.2, 3
	for split := len(r) - 2; split > 0; split-- {
		earlier, later := r[:split+1], r[split:]
		expected := earlier.records() / earlier.seconds() * later.seconds()
		chance := deviations * math.Sqrt(max(expected, 1)*(1+later.seconds()/earlier.seconds()))
		if math.Abs(later.records()-expected) > max(chance, jitter*expected) || later.records() == 0 && expected >= minMissing {
			return later
		}
	}
	return r
}

func (r run) isSteady() bool { return len(r) > 2 && r.records() >= minRunRecords }

func (r run) rateOf(partition int32) float64 {
	return float64(r.last().topic.Partitions[partition].End-r[0].topic.Partitions[partition].End) / r.seconds()
}

// holdsFor reports whether a snapshot between two readings fits the run. Its ends may be older than it, so only a burst shows in them.
func (r run) holdsFor(s *admin.Snapshot, t *admin.Topic) bool {
	age := s.At.Sub(r.last().at)
	if age > maxRunAge || t.PerSecond <= 0 || !continues(s, t, t) || !continues(s, r.last().topic, t) {
		return false
	}
	usual := r.records() / r.seconds() * max(age.Seconds(), 1)
	return float64(readingOf(t, s.At).end-r.last().end) <= 2*usual+minRunRecords
}

// Apply returns a snapshot in which the steady topics have their averages, so that figures agree with the charts.
func (a *Averages) Apply(s *admin.Snapshot) *admin.Snapshot {
	if len(a.runs) == 0 || s.Problem != "" {
		return s
	}

	next := *s
	next.Topics = slices.Clone(s.Topics)
	var old, now []*admin.Topic
	for n, t := range s.Topics {
		r := a.runs[t.Name]
		if !r.isSteady() || !r.holdsFor(s, t) {
			continue
		}
		t.Seal()
		averaged := t.Open()
		for i := range averaged.Partitions {
			if p := &averaged.Partitions[i]; p.PerSecond >= 0 {
				p.PerSecond = r.rateOf(p.ID)
			}
		}
		averaged.Seal()
		next.Topics[n], old, now = averaged, append(old, t), append(now, averaged)
	}
	if len(old) == 0 {
		return s
	}
	next.Sum = s.Counted().Replaced(old, now)
	return &next
}
