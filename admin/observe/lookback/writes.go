package lookback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// searchAges are the seconds before the present at which logs are searched. Each costs a request to each leader.
var searchAges = []time.Duration{
	10800, 7200, 5400, 3600, 2700, 2100, 1800, 1500, 1200,
	900, 750, 600, 480, 390, 300, 240, 195, 150, 120, 105, 90, 75, 60, 45, 30, 15,
}

const (
	// finestStep is the least distance of two searches.
	finestStep = 15 * time.Second
	// mostAhead is how far the clocks of producers and brokers may be ahead.
	mostAhead = 5 * time.Second
	// confirmStopFor is how long the ends must stand still before timestamps count as a stop.
	confirmStopFor = 2 * time.Second
)

var (
	errTiered   = errors.New("a search by time would read the object store")
	errFuture   = errors.New("a timestamp lies in the future")
	errLate     = errors.New("the timestamps differ from the time at which records arrive")
	errNoLeader = errors.New("a leader does not answer")
	errTooMany  = fmt.Errorf("one call searches %s partitions", human.Count(MostPartitions))
)

// reach is how far back the writes of a topic are needed.
type reach struct {
	topic string
	back  time.Duration
}

// exceedsWindow reports whether a reach needs more searches than the usual window.
func (w reach) exceedsWindow() bool {
	isFurther := func(age time.Duration) bool { return admin.PastWindow < age*time.Second && age*time.Second <= w.back }
	return slices.ContainsFunc(searchAges, isFurther)
}

// search builds the curve of one partition.
type search struct {
	admin.TopicPartition
	known       *admin.Partition
	back        time.Duration
	mayBeTiered bool

	end   int64
	curve Curve
	next  time.Time // of the first record after the last searched time; no search before it has another result
	err   error
}

func (r *reader) readWrites(ctx context.Context, wanted []reach) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	r.At = time.Now()
	eachBroker(r.planSearches(wanted), func(broker int32, all []*search) {
		r.searchAt(ctx, broker, all)
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, s := range all {
			if s.err != nil {
				r.unknownWrites[s.Topic] = s.err
			} else if len(s.curve) > 0 {
				r.Writes[s.TopicPartition] = s.curve.with(r.At, s.end)
			}
		}
	})
	for at := range r.Writes {
		if r.unknownWrites[at.Topic] != nil {
			delete(r.Writes, at)
		}
	}
}

// planSearches returns the searches by leader.
func (r *reader) planSearches(wanted []reach) map[int32][]*search {
	backs := map[string]time.Duration{}
	for _, w := range wanted {
		backs[w.topic] = max(backs[w.topic], w.back)
	}
	led := map[int32][]*search{}
	left := MostPartitions
	for _, w := range wanted {
		back, isOpen := backs[w.topic]
		delete(backs, w.topic)
		t, exists := r.cluster.Topic(w.topic)
		if !isOpen || !exists {
			continue
		}
		if err := r.checkSearchable(t, left); err != nil {
			r.unknownWrites[t.Name] = err
			continue
		}
		left -= len(t.Partitions)
		for i := range t.Partitions {
			p := &t.Partitions[i]
			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			led[p.Leader] = append(led[p.Leader], &search{TopicPartition: at, known: p, back: back, mayBeTiered: t.MinISR == 0})
		}
	}
	return led
}

func (r *reader) checkSearchable(t *admin.Topic, budget int) error {
	isUnread := func(p admin.Partition) bool { return !r.cluster.Serves(p.Leader) || p.Start < 0 || p.End < 0 }
	switch {
	case t.Storage.Remote:
		return errTiered
	case slices.ContainsFunc(t.Partitions, isUnread):
		return errNoLeader
	case len(t.Partitions) > budget:
		return errTooMany
	}
	return nil
}

// searchAt completes the searches of one leader.
func (r *reader) searchAt(ctx context.Context, broker int32, all []*search) {
	r.excludeTiered(ctx, broker, all)
	r.searchAges(ctx, broker, all)
	r.dropDeletedStarts(ctx, broker, all)
	r.confirmStops(ctx, broker, all)
	r.refine(ctx, broker, all)
}

// searchAges reads the ends, and searches the logs from the oldest time to the newest. An answer can make later searches needless, as in
// a topic that has fallen silent. So the rounds begin with one search, and grow only while all their searches are needed.
func (r *reader) searchAges(ctx context.Context, broker int32, all []*search) {
	steps := []func(context.Context) error{func(ctx context.Context) error {
		r.ask(ctx, broker, all, listoffsets.Latest, func(s *search, found listoffsets.Result) { s.end = found.Offset })
		return nil // each search has its own error
	}}
	sent, needed := 0, 0
	for ages := searchAges; len(ages) > 0; steps = nil {
		width := (needed + 1) * (needed + 1)
		if needed < sent {
			width, sent, needed = 1, 0, 0
		}
		for ; len(ages) > 0 && width > 0; ages = ages[1:] {
			age := ages[0] * time.Second
			at := r.At.Add(-age)
			isDue := func(s *search) bool { return s.err == nil && age <= s.back && s.next.Before(at) }
			if !slices.ContainsFunc(all, isDue) {
				continue
			}
			width, sent = width-1, sent+1
			steps = append(steps, func(ctx context.Context) error {
				isNeeded := false
				r.ask(ctx, broker, those(all, isDue), at.UnixMilli(), func(s *search, found listoffsets.Result) {
					if isDue(s) {
						isNeeded = true
						s.add(at, found, r.At)
					}
				})
				if isNeeded {
					needed++
				}
				return nil
			})
		}
		_ = kclient.InOrder(ctx, steps...) // no step fails
	}
}

// excludeTiered ends the searches in logs that begin in an object store, for topics whose configs are unknown.
func (r *reader) excludeTiered(ctx context.Context, broker int32, all []*search) {
	unknown := those(all, func(s *search) bool { return s.mayBeTiered })
	starts := map[*search]int64{}
	withoutStart := those(unknown, func(s *search) bool { return s.known.Start < 0 })
	r.ask(ctx, broker, withoutStart, listoffsets.Earliest, func(s *search, found listoffsets.Result) { starts[s] = found.Offset })
	r.ask(ctx, broker, unknown, listoffsets.EarliestLocal, func(s *search, found listoffsets.Result) {
		// A broker without tiers may answer with its oldest record.
		if found.Timestamp < 0 && found.Offset > max(s.known.Start, starts[s]) {
			s.err = errTiered
		}
	})
}

// dropDeletedStarts removes the silence at the beginning of a curve if retention has caused it. A search finds the first record that
// remains, and the start of the log may have moved since it was read.
func (r *reader) dropDeletedStarts(ctx context.Context, broker int32, all []*search) {
	beginsSilent := func(s *search) bool {
		c := s.curve
		return len(c) > 2 && c[0].End > 0 && c[0].End == c[1].End && c[1].At.Sub(c[0].At) > finestStep
	}
	r.ask(ctx, broker, those(all, beginsSilent), listoffsets.Earliest, func(s *search, start listoffsets.Result) {
		for len(s.curve) > 1 && s.curve[1].End <= start.Offset {
			s.curve = s.curve[1:]
		}
	})
}

// confirmStops rejects the curves that end in a silence although their partition grows.
func (r *reader) confirmStops(ctx context.Context, broker int32, all []*search) {
	quiet := those(all, func(s *search) bool { return s.next.Equal(r.At) })
	if slices.ContainsFunc(quiet, (*search).needsWatching) && sleep.For(ctx, confirmStopFor-time.Since(r.cluster.TopicsAt)) == nil {
		r.ask(ctx, broker, quiet, listoffsets.Latest, func(s *search, found listoffsets.Result) { s.end = found.Offset })
	}
	grown := those(quiet, func(s *search) bool { return s.end > s.known.End || s.known.PerSecond >= 1 })
	lately := r.At.Add(-admin.TrendOver).UnixMilli()
	r.ask(ctx, broker, grown, lately, func(s *search, found listoffsets.Result) {
		if found.Offset < 0 {
			s.err = errLate
		}
	})
}

// needsWatching reports whether a partition was written at several of the searched times, and its end was read only once.
func (s *search) needsWatching() bool {
	const points = 6
	return len(s.curve) >= points && s.known.PerSecond < 0
}

// ask sends one request for the searches that have not failed.
func (r *reader) ask(ctx context.Context, broker int32, all []*search, at int64, apply func(*search, listoffsets.Result)) {
	all = those(all, func(s *search) bool { return s.err == nil })
	answers, err := r.list(ctx, broker, listoffsets.Query{Partitions: slices.Values(partitionsOf(all)), Time: at})
	for _, s := range all {
		if found, isAnswered := answers[s.TopicPartition]; isAnswered && s.err == nil {
			apply(s, found)
		} else {
			s.err = cmp.Or(s.err, err, errNoLeader)
		}
	}
}

func partitionsOf(all []*search) []admin.TopicPartition {
	partitions := make([]admin.TopicPartition, len(all))
	for i, s := range all {
		partitions[i] = s.TopicPartition
	}
	return partitions
}

// add processes the first record after a time.
func (s *search) add(at time.Time, found listoffsets.Result, now time.Time) {
	if time.Until(found.Time()) > mostAhead {
		s.err = errFuture
		return
	}
	hasRecord := found.Offset >= 0 && found.Offset < s.end
	first := s.end
	s.next = now
	if hasRecord {
		first = found.Offset
		s.next = now.Add(min(found.Time().Sub(now), -time.Millisecond))
	}
	if mayLackDeleted := first > 0 && first <= s.known.Start; !mayLackDeleted {
		s.curve = s.curve.with(at, first)
	}
	if hasRecord {
		s.curve = s.curve.with(s.next, first).with(s.next, first+1)
	}
}

// those returns the elements that match.
func those[T any](all []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !matches(one) })
}

// Waiting returns the groups whose unread records are older than a time. It takes one search, and needs no permission to read them.
func Waiting(ctx context.Context, c *kclient.Client, s *admin.Snapshot, groups []*admin.Group, age time.Duration) []*admin.Group {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	r := newReader(c, s)
	var wanted []reach
	for _, g := range groups {
		for rows := range g.ByTopic {
			wanted = append(wanted, reach{topic: rows[0].Topic})
		}
	}
	firsts := offsets{}
	eachBroker(r.planSearches(wanted), func(broker int32, all []*search) {
		r.excludeTiered(ctx, broker, all)
		r.ask(ctx, broker, all, r.At.Add(-age).UnixMilli(), func(s *search, found listoffsets.Result) {
			r.mu.Lock()
			defer r.mu.Unlock()
			firsts[s.TopicPartition] = found
		})
	})
	const markers = 2
	isOld := func(p admin.GroupLag) bool {
		return p.Waits() && !p.GivenUp && firsts[p.At()].Offset > p.Committed+markers
	}
	return those(groups, func(g *admin.Group) bool { return slices.ContainsFunc(g.Partitions, isOld) })
}
