package observe

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/background"
)

// The budget of a single reading for the probes of one broker. Small responses allow more requests.
const (
	leastFetches     = 6
	mostFetches      = 32
	mostFetchedBytes = leastFetches * mostProbeBytes
)

// probeBudget has what a single reading has spent at one broker.
type probeBudget struct {
	fetches, bytes int
	open           int  // searches before the last request
	wasEmpty       bool // the last response had no records
}

// readBacklog reads the greatest timestamps, and sends probes until all have a result, or the budget is spent.
func (l *look) readBacklog(ctx context.Context, c *kclient.Client, fetches int) {
	var asking background.Group
	l.post(func(w *world) {
		for leader, partitions := range w.groupHistory.newestDue(time.Now(), time.Second) {
			if w.answers(leader) {
				asking.Go(func() { readNewest(ctx, c, leader, partitions, l.post) })
			}
		}
	})
	defer asking.Wait()
	budgets := map[int32]*probeBudget{}
	for round := range fetches {
		if round == 1 {
			l.classifyAges(ctx, c)
		}
		isDone := true
		for leader, open := range l.openSearches() {
			budget := cmp.Or(budgets[leader], &probeBudget{})
			budgets[leader] = budget
			if searches := budget.choose(open); len(searches) > 0 {
				isDone = false
				asking.Go(func() { budget.charge(readProbes(ctx, c, leader, searches, l.post)) })
			}
		}
		if isDone {
			return
		}
		asking.Wait()
	}
}

// openSearches returns the searches for the leaders that answer.
func (l *look) openSearches() (open map[int32][]search) {
	l.post(func(w *world) {
		open = w.groupHistory.openSearches(time.Now())
		maps.DeleteFunc(open, func(leader int32, _ []search) bool { return !w.answers(leader) })
	})
	return open
}

// choose returns the searches of the next request, or none.
func (b *probeBudget) choose(open []search) []search {
	hasStalled := b.wasEmpty && len(open) >= b.open
	b.open = len(open)
	if b.fetches >= leastFetches {
		if hasStalled || b.bytes >= mostFetchedBytes {
			return nil
		}
		open = slices.DeleteFunc(open, func(s search) bool { return s.rank == isKnown || s.isRemote })
	}
	return affordable(open, mostProbeBytes)
}

func (b *probeBudget) charge(bytes int) {
	b.fetches++
	b.bytes += bytes
	b.wasEmpty = bytes == 0
}

// ageClass is the rough age of a record. A search by time finds it for all groups of a partition, without fetching records.
type ageClass int

const (
	ageUnknown ageClass = iota
	secondsOld
	minutesOld
	hoursOld
	daysOld
)

// ageLimits has the greatest age of each class but the last.
var ageLimits = [...]time.Duration{secondsOld: admin.TrendOver, minutesOld: time.Hour, hoursOld: 24 * time.Hour}

// classifyAges finds the rough ages of the next records where the budget may not suffice, so that it is spent on recent trouble.
func (l *look) classifyAges(ctx context.Context, c *kclient.Client) {
	var asking background.Group
	for leader, open := range l.openSearches() {
		l.post(func(w *world) { open = w.backlog.unclassified(open) })
		if len(open) < leastFetches {
			continue
		}
		asking.Go(func() {
			for class := secondsOld; class < daysOld && len(open) > 0; class++ {
				firsts := searchByTime(ctx, c.To(c.Addr(leader)), open, time.Now().Add(-ageLimits[class]))
				l.post(func(w *world) { open = w.backlog.applyAgeClass(open, class, firsts, time.Now()) })
			}
		})
	}
	asking.Wait()
}

// firstRecords has the first record of each partition after a time.
type firstRecords map[admin.TopicPartition]listoffsets.Result

// searchByTime searches the partitions of some probes. It returns nothing after a failed request, which ends the searches.
func searchByTime(ctx context.Context, send kclient.Sender, searches []search, after time.Time) firstRecords {
	partitions := make([]admin.TopicPartition, len(searches))
	for i, s := range searches {
		partitions[i] = s.TopicPartition
	}
	slices.SortFunc(partitions, func(a, b admin.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	firsts := firstRecords{}
	for some := range slices.Chunk(slices.Compact(partitions), admin.OffsetsAtOnce) {
		results, err := listoffsets.Query{Partitions: slices.Values(some), Time: after.UnixMilli()}.Read(ctx, send)
		if err != nil {
			return nil
		}
		for r := range results.All {
			if r.ErrorCode == 0 {
				firsts[r.TopicPartition] = r
			}
		}
	}
	return firsts
}

// applyAgeClass marks the probes of a class, and returns the searches for older records.
func (h *backlogHistory) applyAgeClass(searches []search, class ageClass, firsts firstRecords, now time.Time) (older []search) {
	for _, s := range searches {
		first, isAnswered := firsts[s.TopicPartition]
		known := h.probes[s.Position]
		switch {
		case !isAnswered, first.Time().Sub(now) > mostAhead: // a record from the future says nothing about those after it
		case first.Offset < 0 || s.from < first.Offset:
			known.age = class + 1
			older = append(older, s)
		case first.Timestamp > 0:
			known.age = class
			if class == secondsOld { // close enough for the delay of a group that keeps up
				h.samples[sampled{s.group, s.TopicPartition}] = sample{offset: first.Offset, dated: first.Time(), at: now}
			}
		}
	}
	return older
}

// unclassified filters searches in place, and returns those that need an age class.
func (h *backlogHistory) unclassified(searches []search) []search {
	return slices.DeleteFunc(searches, func(s search) bool {
		known := h.probes[s.Position]
		return s.isRemote || known.state == admin.NextFound || known.age != ageUnknown
	})
}
