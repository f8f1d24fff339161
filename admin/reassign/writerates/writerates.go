// Package writerates estimates the recent writes to each partition, so that a balance can weigh leaders by their work.
//
// A few seconds of writes are noise: producers flush in turns, and jobs write in bursts. So [Read] counts the records of the last
// [Window], by a search for its start in each log, and multiplies them by the mean size of the log's records. It fetches no records. The
// size is too small for a compacted log, whose offsets have gaps.
//
// Each leader gets at most four ListOffsets requests, from a goroutine of its own. The package has no state.
package writerates

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/background"
)

// Window is the time over which writes are counted.
const Window = 15 * time.Minute

const (
	// maxSearches limits the logs of one leader that are searched, because each search may read the disk. The largest come first.
	maxSearches = admin.OffsetsAtOnce
	// maxClockSkew is how far the clocks of producers and brokers may be ahead.
	maxClockSkew = time.Minute
)

// Rates has the bytes per second that partitions receive. A partition is missing if its rate is unknown.
type Rates = map[admin.TopicPartition]float64

// Read returns the rates of the partitions in a snapshot with sizes. The result is not nil.
func Read(ctx context.Context, c *kclient.Client, s *admin.Snapshot) Rates {
	if c.Config().WithDefaults().WithoutPast {
		return Rates{}
	}
	return read(ctx, s, time.Now(), func(leader int32) kclient.Sender { return c.To(c.Addr(leader)) })
}

// partitionLog is the log of a leader.
type partitionLog struct {
	admin.TopicPartition
	size        int64
	mayBeTiered bool
	start, end  int64
}

func read(ctx context.Context, s *admin.Snapshot, now time.Time, senderTo func(leader int32) kclient.Sender) Rates {
	rates, led := findLogs(s)
	var mu sync.Mutex
	var asking background.Group
	for leader, logs := range led {
		asking.Go(func() {
			found := readLeader(ctx, senderTo(leader), largest(logs), now)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(rates, found)
		})
	}
	asking.Wait()
	return rates
}

// findLogs returns the rates of the empty logs, and the other logs by leader. It leaves out tiered topics: their sizes cover only a part
// of their offsets, and a search may read the object store.
func findLogs(s *admin.Snapshot) (empty Rates, led map[int32][]*partitionLog) {
	empty = Rates{}
	led = map[int32][]*partitionLog{}
	for _, t := range s.Topics {
		hasConfigs := t.MinISR > 0
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			switch {
			case t.Storage.Remote, p.Size < 0, !s.Serves(p.Leader):
			case p.Size == 0:
				empty[at] = 0
			default:
				led[p.Leader] = append(led[p.Leader], &partitionLog{TopicPartition: at, size: p.Size, mayBeTiered: !hasConfigs})
			}
		}
	}
	return empty, led
}

// largest returns the logs to search, in the order that a request needs.
func largest(logs []*partitionLog) []*partitionLog {
	slices.SortStableFunc(logs, func(a, b *partitionLog) int { return cmp.Compare(b.size, a.size) })
	logs = logs[:min(len(logs), maxSearches)]
	slices.SortStableFunc(logs, func(a, b *partitionLog) int { return cmp.Compare(a.Topic, b.Topic) })
	return logs
}

func readLeader(ctx context.Context, send kclient.Sender, logs []*partitionLog, now time.Time) Rates {
	logs = list(ctx, send, logs, listoffsets.Earliest, func(l *partitionLog, found listoffsets.Result) { l.start = found.Offset })
	logs = withoutTiered(ctx, send, logs)
	logs = list(ctx, send, logs, listoffsets.Latest, func(l *partitionLog, found listoffsets.Result) { l.end = found.Offset })
	rates := Rates{}
	list(ctx, send, logs, now.Add(-Window).UnixMilli(), func(l *partitionLog, first listoffsets.Result) {
		if first.Time().Sub(now) <= maxClockSkew { // a record from the future hides the times of all later ones
			rates[l.TopicPartition] = l.rate(first, now)
		}
	})
	return rates
}

// withoutTiered asks whether the logs of topics with unknown configs begin in an object store.
func withoutTiered(ctx context.Context, send kclient.Sender, logs []*partitionLog) []*partitionLog {
	unknown := slices.DeleteFunc(slices.Clone(logs), func(l *partitionLog) bool { return !l.mayBeTiered })
	list(ctx, send, unknown, listoffsets.EarliestLocal, func(l *partitionLog, found listoffsets.Result) {
		l.mayBeTiered = found.Timestamp < 0 && found.Offset > l.start // a broker without tiers may answer with its oldest record
	})
	return slices.DeleteFunc(logs, func(l *partitionLog) bool { return l.mayBeTiered })
}

// list sends one request, and returns the logs that got an answer.
func list(
	ctx context.Context, send kclient.Sender, logs []*partitionLog, at int64, apply func(*partitionLog, listoffsets.Result),
) []*partitionLog {
	partitions := make([]admin.TopicPartition, len(logs))
	for i, l := range logs {
		partitions[i] = l.TopicPartition
	}
	results, _ := listoffsets.Query{Partitions: slices.Values(partitions), Time: at}.Read(ctx, send) // an error leaves them unknown
	answers := map[admin.TopicPartition]listoffsets.Result{}
	for r := range results.All {
		answers[r.TopicPartition] = r
	}
	var answered []*partitionLog
	for _, l := range logs {
		if r, ok := answers[l.TopicPartition]; ok && r.ErrorCode == 0 {
			apply(l, r)
			answered = append(answered, l)
		}
	}
	return answered
}

// rate returns the bytes per second, given the first record in the window.
//
// A log that is younger than the window counts as idle before its first record, or a single import would look like heavy traffic. Only
// if retention has deleted a part of the window, the remaining part stands for all of it.
func (l *partitionLog) rate(first listoffsets.Result, now time.Time) float64 {
	const minSpan = time.Minute
	records := l.end - max(first.Offset, l.start)
	if first.Offset < 0 || records <= 0 {
		return 0
	}
	span := Window
	if isCutOff := l.start > 0 && first.Offset <= l.start; isCutOff && !first.Time().IsZero() {
		span = min(max(now.Sub(first.Time()), minSpan), Window)
	}
	recordSize := float64(l.size) / float64(l.end-l.start)
	return float64(records) * recordSize / span.Seconds()
}
