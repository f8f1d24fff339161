package lookback

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
)

// OffsetsTopic stores the commits and the members of groups.
const OffsetsTopic = admin.OffsetsTopic

// ErrClock is the reason why a log contradicts the present.
var ErrClock = errors.New("the clock of the coordinator differs from this computer's")

var (
	errNoTopic     = errors.New("the brokers do not list " + OffsetsTopic + "; kdrill needs Read on that topic")
	errNoRecords   = errors.New("reading records for findings is turned off")
	errShareGroup  = errors.New("a share group stores no commits")
	errCompacted   = errors.New(OffsetsTopic + " was compacted")
	errBudget      = errors.New(OffsetsTopic + " has more records than one call reads")
	errTransaction = errors.New("an open transaction hides the end of " + OffsetsTopic)
)

// walk reads one partition of the offsets topic from its end backwards, so that the budget is spent on the latest records.
type walk struct {
	admin.TopicPartition
	topicID string
	logs    map[string]*Log
	budget  int // bytes that are left

	first          int64     // all records from this offset on were read
	from           time.Time // the same as a time
	bytesPerOffset int
	hasFailed      bool
}

func (r *reader) readLogs(ctx context.Context, groups []*admin.Group) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	eachBroker(r.planWalks(ctx, groups), func(broker int32, all []*walk) { r.walkAt(ctx, broker, all) })
	for _, log := range r.Logs {
		log.Entries = slices.DeleteFunc(log.Entries, func(e Entry) bool {
			return e.At.Before(log.From.Add(-time.Second)) || r.At.Sub(e.At) > admin.PastAtMost
		})
	}
}

// planWalks creates the empty logs of groups, and returns their walks by coordinator.
func (r *reader) planWalks(ctx context.Context, groups []*admin.Group) map[int32][]*walk {
	t, refusal := r.offsetsTopic(ctx)
	walks := map[int32]*walk{}
	for _, g := range groups {
		log := &Log{Err: refusal, neededFrom: r.At.Add(-handoverAge(g, groups))}
		r.Logs[g.ID] = log
		if g.Type == admin.Share {
			log.Err = errShareGroup
		}
		if log.Err != nil {
			continue
		}
		at := admin.TopicPartition{Topic: OffsetsTopic, Partition: admin.OffsetsPartition(g.ID, len(t.Partitions))}
		if walks[at.Partition] == nil {
			walks[at.Partition] = &walk{TopicPartition: at, topicID: t.ID, logs: map[string]*Log{}}
		}
		walks[at.Partition].logs[g.ID] = log
	}
	led := map[int32][]*walk{}
	for _, id := range slices.Sorted(maps.Keys(walks)) {
		walks[id].budget = min(mostLogBytes, mostBytes/len(walks))
		led[t.Partitions[id].Leader] = append(led[t.Partitions[id].Leader], walks[id])
	}
	return led
}

// handoverAge returns how long ago a group with members may have begun to replace one of the others, or 0.
func handoverAge(g *admin.Group, all []*admin.Group) (age time.Duration) {
	for _, ended := range all {
		if len(g.Members) > 0 && len(ended.Members) == 0 && len(ended.Partitions) > 0 && len(g.Of(ended.Partitions[0].Topic)) > 0 {
			age = max(age, ended.LongestWait()+admin.HandoverWithin+time.Minute)
		}
	}
	return age
}

// offsetsTopic returns the topic if it may be read. Asking for the permission causes no denial in the broker's log.
func (r *reader) offsetsTopic(ctx context.Context) (*admin.Topic, error) {
	t, isListed := r.cluster.Topic(OffsetsTopic)
	switch {
	case r.client.Config().WithoutRecords:
		return nil, errNoRecords
	case !isListed || len(t.Partitions) == 0:
		return nil, errNoTopic
	case t.Storage.Remote:
		return nil, errTiered
	}
	return t, r.client.MayFetchCommits(ctx)
}

// walkAt completes the walks of one coordinator. Groups whose window shows no rhythm get a longer one.
func (r *reader) walkAt(ctx context.Context, broker int32, all []*walk) {
	readEnds := func(ctx context.Context) error {
		r.advance(ctx, broker, all, listoffsets.Latest, func(_ context.Context, w *walk, end int64) error {
			w.first = end
			return nil
		})
		return nil // each log has its own error
	}
	_ = kclient.InOrder(ctx, readEnds, func(ctx context.Context) error {
		for _, back := range []time.Duration{admin.PastWindow, 2 * admin.PastWindow, admin.PastAtMost} {
			from := r.At.Add(-back)
			r.advance(ctx, broker, all, from.UnixMilli(), func(ctx context.Context, w *walk, first int64) error {
				return r.walkTo(ctx, broker, w, first, from)
			})
			all = those(all, func(w *walk) bool { return !w.hasFailed && w.needsMore() })
		}
		return nil
	})
}

// advance looks up an offset for each walk, and calls step with it, for all walks at the same time.
func (r *reader) advance(ctx context.Context, broker int32, all []*walk, at int64, step func(context.Context, *walk, int64) error) {
	var partitions []admin.TopicPartition
	for _, w := range all {
		if r.cluster.Serves(broker) && !w.hasFailed {
			partitions = append(partitions, w.TopicPartition)
		}
	}
	listed, isKnown := r.head.lists[listKey{broker, at}]
	if !isKnown {
		listed.value, listed.err = r.list(ctx, broker, listoffsets.Query{Partitions: slices.Values(partitions), Time: at, Committed: true})
	}
	kclient.Together(ctx, those(all, func(w *walk) bool { return !w.hasFailed }), func(ctx context.Context, w *walk) {
		err := cmp.Or(listed.err, errNoLeader)
		if found, isAnswered := listed.value[w.TopicPartition]; isAnswered {
			err = step(ctx, w, found.Offset)
		}
		for _, log := range w.logs {
			log.From = w.from
			if w.from.IsZero() || r.At.Sub(w.from) < admin.PastWindow {
				log.Err = err
			}
		}
		w.hasFailed = err != nil
	})
}

func (w *walk) needsMore() bool {
	maps.DeleteFunc(w.logs, func(_ string, log *Log) bool {
		return (w.first == 0 || log.showsRhythm()) && !log.neededFrom.Before(log.From)
	})
	return len(w.logs) > 0
}

// walkTo reads back to the first offset after a time, which is -1 if there is none.
func (r *reader) walkTo(ctx context.Context, broker int32, w *walk, first int64, from time.Time) error {
	if first >= 0 {
		first = max(0, first-1) // compaction may have removed the records between that time and the offset
	}
	for first >= 0 && w.first > first {
		count := w.affordable()
		if count == 0 {
			return errBudget
		}
		c, err := r.fetchChunk(ctx, broker, w, max(first, w.first-count))
		if err != nil {
			return err
		}
		w.prepend(c)
		if c.hasGap {
			return errCompacted
		}
	}
	w.from = from
	return nil
}

// affordable returns the number of offsets for the next chunk. The first one is small, and shows the size of the records.
func (w *walk) affordable() int64 {
	const firstOffsets, leastBytes = 300, 32 << 10
	switch {
	case w.budget < leastBytes:
		return 0
	case w.bytesPerOffset == 0:
		return firstOffsets
	}
	return int64(w.budget * 3 / 4 / w.bytesPerOffset)
}

// expectedBytes returns the size of a fetch for some offsets. A response that ends too early costs a round trip, so it adds a margin.
func (w *walk) expectedBytes(count int64) int {
	const usualBytes, minMargin = 200, 4 << 10
	return min(int(count)*cmp.Or(w.bytesPerOffset, usualBytes)*11/10+max(minMargin, w.budget/32), w.budget)
}

func (w *walk) prepend(c *chunk) {
	for group, entries := range c.entries {
		log := w.logs[group]
		log.Entries = append(entries, log.Entries...)
		slices.SortStableFunc(log.Entries, func(a, b Entry) int { return a.At.Compare(b.At) })
	}
	for group, times := range c.aborted {
		w.logs[group].Aborted = append(w.logs[group].Aborted, times...)
	}
	w.first = c.first
	w.from = cmp.Or(c.from, w.from)
}
