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
	open           int  // searches before the last request
	wasEmpty       bool // the last response had no records
}

// readBacklog reads the greatest timestamps, and sends probes until all have a result, or the budget is spent.
func (l *look) readBacklog(ctx context.Context, c *kclient.Client, fetches int) {
	var asking background.Group
	l.post(func(w *world) {
		for leader, partitions := range w.groupHistory.NewestDue(time.Now(), time.Second) {
			if w.Answers(leader) {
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
func (l *look) openSearches() (open map[int32][]history.Search) {
	l.post(func(w *world) {
		open = w.groupHistory.OpenSearches(time.Now())
		maps.DeleteFunc(open, func(leader int32, _ []history.Search) bool { return !w.Answers(leader) })
	})
	return open
}

// choose returns the searches of the next request, or none.
func (b *probeBudget) choose(open []history.Search) []history.Search {
	hasStalled := b.wasEmpty && len(open) >= b.open
	b.open = len(open)
	if b.fetches >= leastFetches {
		if hasStalled || b.bytes >= mostFetchedBytes {
			return nil
		}
		open = slices.DeleteFunc(open, func(s history.Search) bool { return s.Rank == history.RankIsKnown || s.IsRemote })
	}
	return history.Affordable(open, history.MaxProbeBytes)
}

func (b *probeBudget) charge(bytes int) {
	b.fetches++
	b.bytes += bytes
	b.wasEmpty = bytes == 0
}

// ageLimits has the greatest age of each class but the last.
var ageLimits = [...]time.Duration{history.SecondsOld: admin.TrendOver, history.MinutesOld: time.Hour, history.HoursOld: 24 * time.Hour}

// classifyAges finds the rough ages of the next records where the budget may not suffice, so that it is spent on recent trouble.
func (l *look) classifyAges(ctx context.Context, c *kclient.Client) {
	var asking background.Group
	for leader, open := range l.openSearches() {
		l.post(func(w *world) { open = w.backlog.Unclassified(open) })
		if len(open) < leastFetches {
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
