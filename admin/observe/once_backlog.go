package observe

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/observe/history"
	"kdrill/internal/background"
)

// The budget of a single reading for the probes of one broker. Small responses allow more requests.
const (
	leastFetches     = 6
	mostFetches      = 32
	mostFetchedBytes = leastFetches * history.MaxProbeBytes
)

// probeBudget has what a single reading has spent at one broker.
type probeBudget struct {
	fetches, bytes int
	open           int  // searches before the last requests
	wasEmpty       bool // the last responses had no records
	mayBeRefused   bool // the first response has to show which topics the user may read, because each refusal is logged
}

// readBacklog reads the greatest timestamps, and sends probes until all have a result, or the budget is spent.
func (l *look) readBacklog(ctx context.Context, c *kclient.Client, fetches int) {
	var dating, asking background.Group
	var isRestricted bool
	l.post(func(w *world) {
		isRestricted = len(w.Hidden) > 0
		for leader, partitions := range w.groupHistory.NewestDue(time.Now(), time.Second) {
			if w.Answers(leader) {
				dating.Go(func() { readNewest(ctx, c, leader, partitions, l.post) })
			}
		}
	})
	defer dating.Wait()
	budgets := map[int32]*probeBudget{}
	for round := 0; ; round++ {
		if round == 1 {
			l.classifyAges(ctx, c, budgets)
		}
		isDone := true
		for leader, open := range l.openSearches() {
			budget := cmp.Or(budgets[leader], &probeBudget{mayBeRefused: isRestricted})
			budgets[leader] = budget
			if requests := budget.choose(open); len(requests) > 0 && budget.fetches < fetches {
				isDone = false
				asking.Go(func() { budget.send(ctx, c, leader, requests, l.post) })
			}
		}
		if isDone {
			return
		}
		asking.Wait()
	}
}

// openSearches returns the searches for the leaders that answer.
func (l *look) openSearches() (open map[int32][]history.Search) {
	l.post(func(w *world) {
		open = w.groupHistory.OpenSearches(time.Now())
		maps.DeleteFunc(open, func(leader int32, _ []history.Search) bool { return !w.Answers(leader) })
	})
	return open
}

// choose returns the searches of the next requests, or none. If the budget is tight, it chooses one request, whose answer may settle
// the searches of the others.
func (b *probeBudget) choose(open []history.Search) [][]history.Search {
	hasStalled := b.wasEmpty && len(open) >= b.open
	b.open = len(open)
	if b.fetches >= leastFetches {
		if hasStalled || b.bytes >= mostFetchedBytes {
			return nil
		}
		open = slices.DeleteFunc(open, func(s history.Search) bool { return s.Rank == history.RankIsKnown || s.IsRemote })
	}
	requests, areAll := b.pack(open)
	if !areAll || b.mayBeRefused && len(requests) > 1 {
		return requests[:1]
	}
	return requests
}

// pack puts searches into as many requests as the budget can spare, and reports whether all have fitted.
func (b *probeBudget) pack(open []history.Search) (requests [][]history.Search, areAll bool) {
	const reserve = 2 // for the searches that have to continue
	open = slices.Clone(open)
	for len(open) > 0 && len(requests) < max(1, leastFetches-reserve-b.fetches) {
		some := history.Affordable(open, history.MaxProbeBytes)
		isSent := make(map[admin.Position]bool, len(some))
		for _, s := range some {
			isSent[s.Position] = true
		}
		requests = append(requests, some)
		open = slices.DeleteFunc(open, func(s history.Search) bool { return isSent[s.Position] })
	}
	return requests, len(open) == 0
}

// send sends requests to a leader in one round trip, and charges them.
func (b *probeBudget) send(ctx context.Context, c *kclient.Client, leader int32, requests [][]history.Search, post func(func(*world))) {
	var bytes atomic.Int64
	kclient.Together(ctx, requests, func(ctx context.Context, searches []history.Search) {
		bytes.Add(int64(readProbes(ctx, c, leader, searches, post)))
	})
	b.fetches += len(requests)
	b.mayBeRefused = false
	b.bytes += int(bytes.Load())
	b.wasEmpty = bytes.Load() == 0
}

// ageLimits has the greatest age of each class but the last.
var ageLimits = [...]time.Duration{history.SecondsOld: admin.TrendOver, history.MinutesOld: time.Hour, history.HoursOld: 24 * time.Hour}

// classifyAges finds the rough ages of the next records where the budget may not suffice, so that it is spent on recent trouble.
func (l *look) classifyAges(ctx context.Context, c *kclient.Client, budgets map[int32]*probeBudget) {
	var asking background.Group
	for leader, open := range l.openSearches() {
		l.post(func(w *world) { open = w.backlog.Unclassified(open) })
		if _, fits := cmp.Or(budgets[leader], &probeBudget{}).pack(open); fits || len(open) < leastFetches {
			continue
		}
		asking.Go(func() {
			var steps []func(context.Context) error
			for class := history.SecondsOld; class < history.DaysOld; class++ {
				steps = append(steps, func(ctx context.Context) error {
					firsts := searchByTime(ctx, c.To(c.Addr(leader)), open, time.Now().Add(-ageLimits[class]))
					l.post(func(w *world) { open = w.backlog.ApplyAgeClass(open, class, firsts, time.Now()) })
					return nil
				})
			}
			_ = kclient.InOrder(ctx, steps...) // no step fails
		})
	}
	asking.Wait()
}

// searchByTime searches the partitions of some probes. It returns nothing after a failed request, which ends the searches.
func searchByTime(ctx context.Context, send kclient.Sender, searches []history.Search, after time.Time) history.FirstRecords {
	partitions := make([]admin.TopicPartition, len(searches))
	for i, s := range searches {
		partitions[i] = s.TopicPartition
	}
	slices.SortFunc(partitions, func(a, b admin.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	firsts := history.FirstRecords{}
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
