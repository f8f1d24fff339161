package records

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/security"
	"kdrill/internal/background"
)

// located has the beginning and end of a partition, and its first offsets at or after the times at which a tail starts and ends.
// Without such a record, that is the end.
type located struct{ start, end, since, until int64 }

// timesToLocate returns the times to ask for, in the order that [located.note] needs. since and until are negative if they are not needed.
func timesToLocate(since, until int64) []int64 {
	times := []int64{earliest, latest}
	for _, at := range []int64{since, until} {
		if at >= 0 && !slices.Contains(times, at) {
			times = append(times, at)
		}
	}
	return times
}

// note takes the answer for one of [timesToLocate].
func (l *located) note(at, offset, since, until int64) {
	switch {
	case at == earliest:
		l.start = offset
	case at == latest:
		l.end, l.since, l.until = offset, offset, offset
	case offset >= 0:
		if at == since {
			l.since = min(offset, l.end)
		}
		if at == until {
			l.until = min(offset, l.end)
		}
	}
}

// look is the current state of a topic: its leaders, and the beginning and end of newly found partitions.
type look struct {
	topic   kadm.TopicDetail
	found   map[int32]located
	missing map[int32]error // partitions that could not be located, with the reason
	err     error
}

// look requests the leaders of the topic, and the ends of partitions that are not known yet. since is in milliseconds,
// or -1 if it is not needed.
func (r *reading) look(ctx context.Context, known map[int32]bool, since int64) look {
	topics, err := r.client.DescribeTopic(ctx, r.spec.Topic)
	// A broker that has just started does not know the topics yet.
	for tries := 0; tries < 5 && err == nil && errors.Is(topics[r.spec.Topic].Err, kerr.UnknownTopicOrPartition); tries++ {
		select {
		case <-ctx.Done():
		case <-time.After(betweenAsks):
		}
		topics, err = r.client.DescribeTopic(ctx, r.spec.Topic)
	}
	detail := topics[r.spec.Topic]
	switch {
	case err != nil:
		return look{err: fmt.Errorf("tail %s: %w", r.spec.Topic, err)}
	case errors.Is(detail.Err, kerr.UnknownTopicOrPartition), detail.Err == nil && len(detail.Partitions) == 0:
		return look{err: admin.NoSuchTopic(r.spec.Topic)}
	case detail.Err != nil:
		return look{err: fmt.Errorf("tail %s: %w", r.spec.Topic, detail.Err)}
	}
	leaders := map[int32]int32{}
	for p, is := range detail.Partitions {
		if !known[p] && (len(r.spec.Partitions) == 0 || slices.Contains(r.spec.Partitions, p)) {
			leaders[p] = is.Leader
		}
	}
	l := r.locate(ctx, leaders, since)
	l.topic = detail
	return l
}

// locate requests the beginning and end of partitions from their leaders. A leader that does not answer only affects
// its own partitions.
func (r *reading) locate(ctx context.Context, leaders map[int32]int32, since int64) look {
	l := look{found: map[int32]located{}, missing: map[int32]error{}}
	led := map[int32][]int32{}
	for p, leader := range leaders {
		if leader < 0 {
			l.missing[p] = kerr.LeaderNotAvailable
			continue
		}
		led[leader] = append(led[leader], p)
	}
	var mu sync.Mutex
	var asking background.Group
	for leader, partitions := range led {
		asking.Go(func() {
			found, missing := r.offsets(ctx, leader, partitions, since)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(l.found, found)
			maps.Copy(l.missing, missing)
		})
	}
	asking.Wait()
	for p, err := range l.missing {
		_, isRemote := errors.AsType[remoteGap](err)
		if known, ok := errors.AsType[*kerr.Error](err); isRemote || ok && !known.Retriable {
			l.err = fmt.Errorf("tail %s/%d: %w", r.spec.Topic, p, err)
		}
	}
	return l
}

// The timestamps for the ends of a log.
const (
	latest   = listoffsets.Latest
	earliest = listoffsets.Earliest
)

func (r *reading) listOffsets(ctx context.Context, leader int32, partitions []int32, at int64) (listoffsets.Results, error) {
	query := listoffsets.Query{Partitions: listoffsets.InTopic(r.spec.Topic, partitions), Time: at, Committed: r.spec.Committed}
	return query.Read(ctx, r.client.Broker(int(leader)).Request)
}

// offsets queries one leader for some partitions.
func (r *reading) offsets(ctx context.Context, leader int32, partitions []int32, since int64) (found map[int32]located, missing map[int32]error) {
	found, missing = map[int32]located{}, map[int32]error{}
	until := r.spec.until()
	for _, at := range timesToLocate(since, until) {
		response, err := r.listOffsets(ctx, leader, partitions, at)
		if err != nil {
			for _, p := range partitions {
				missing[p] = err
			}
			return nil, missing
		}
		for p := range response.All {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				missing[p.Partition] = r.explainSearch(ctx, leader, p.Partition, found[p.Partition].start, at, err)
				continue
			}
			is := found[p.Partition]
			is.note(at, p.Offset, since, until)
			found[p.Partition] = is
		}
	}
	for _, p := range partitions {
		if _, ok := found[p]; !ok && missing[p] == nil {
			missing[p] = errors.New("its leader returned no offset")
		}
		if missing[p] != nil {
			delete(found, p)
		}
	}
	return found, missing
}

// begin determines where to begin. It waits while partitions elect a leader; after that, partitions without one are
// left out.
func (r *reading) begin(ctx context.Context) error {
	limited, cancel := security.WithTimeout(ctx, patience)
	defer cancel()
	r.opened = time.Now()
	again := time.NewTicker(betweenAsks)
	defer again.Stop()
	for {
		l := r.look(limited, r.known(), r.since())
		if l.err == nil {
			l.err = r.take(l)
		}
		switch over := limited.Err() != nil; {
		case ctx.Err() != nil:
			return ctx.Err()
		case l.err != nil && !over && !kerr.IsRetriable(l.err):
			return l.err
		case l.err == nil && len(l.missing) == 0:
			return nil
		case over && len(r.next) == 0:
			return r.silence()
		case over, len(r.next) > 0 && r.leaderless() && time.Since(r.opened) > election:
			r.leave()
			return nil
		}
		select {
		case <-limited.Done():
		case <-again.C:
		}
	}
}

// known returns the partitions that are being read.
func (r *reading) known() map[int32]bool {
	known := map[int32]bool{}
	for p := range r.next {
		known[p] = true
	}
	return known
}

// since returns the time to begin at. If a partition had no leader, it is read from the time when the tail began.
func (r *reading) since() int64 {
	switch {
	case r.spec.Start.Kind == StartTime:
		return searchedTime(r.spec.Start.Time)
	case r.live:
		return r.opened.UnixMilli()
	}
	return latest
}

// namedPartitions returns the partitions that the topic must have.
func (s *Spec) namedPartitions() []int32 {
	if !s.Start.Strict {
		return s.Partitions
	}
	return slices.Concat(s.Partitions, slices.Sorted(maps.Keys(s.Start.Place)))
}

// take begins to read newly found partitions.
func (r *reading) take(l look) error {
	for _, p := range r.spec.namedPartitions() {
		if _, ok := l.topic.Partitions[p]; !ok {
			return fmt.Errorf("topic %s has no partition %d, only 0 to %d", r.spec.Topic, p, len(l.topic.Partitions)-1)
		}
	}
	r.topic = l.topic
	for p, why := range l.missing {
		r.left[p] = reason(why, l.topic.Partitions[p].Leader)
	}
	if !r.live {
		r.partitions = len(l.topic.Partitions)
	}
	for p, is := range l.found {
		first, err := r.first(p, is)
		if err != nil {
			return err
		}
		r.from = maps.Clone(r.from) // the map may be shared
		r.starts[p], r.next[p], r.from[p], r.leaders[p] = is.start, first, first, l.topic.Partitions[p].Leader
		delete(r.left, p)
		if !r.live {
			r.firstEnds[p] = max(first, is.until)
		}
		switch {
		case r.live:
		case r.spec.Start.Kind == StartLast:
			r.of += first - is.start
		case first < is.until:
			r.ends[p] = is.until
			r.of += is.until - first
		}
	}
	return nil
}

// first returns the first offset to read in a partition. To find the last records, it is the offset from which the
// search goes backwards.
func (r *reading) first(p int32, is located) (int64, error) {
	start := r.spec.Start
	switch {
	case start.Kind == StartBeginning, int(p) >= r.partitions: // all records of an added partition are new
		return is.start, nil
	case start.Kind == StartTime, r.live && start.Place == nil:
		return is.since, nil
	case start.Kind == StartOffset:
		return r.offset(p, is)
	case start.Place == nil:
		return is.until, nil
	}
	place, known := start.Place[p] // a partition that is missing there is new
	if start.Strict && place > is.end {
		const text = "%s/%d ends at offset %d, so reading cannot continue at %d: check that the position is from this topic"
		return 0, fmt.Errorf(text, r.spec.Topic, p, is.end, place)
	}
	if history := start.Epochs.partitions[p].upTo(place); len(history) > 0 && start.Epochs.topicID == r.topic.ID {
		r.epochs[p] = history
		r.checksLeft[p] = maxFailedChecks
		return place, nil
	}
	at := min(max(place, is.start), is.end)
	if known && at != place && start.Kind == StartPlace {
		r.moved(p, place, at)
	}
	return at, nil
}

// offset returns the first offset to read in a partition. If that does not exist, it returns the nearest one or an
// error with the existing range.
func (r *reading) offset(p int32, is located) (int64, error) {
	wanted := r.spec.Start.Offset
	switch {
	case wanted >= is.start && (wanted < is.end || wanted == is.end && r.spec.Follow):
		return wanted, nil
	case r.spec.Partial:
		return min(max(wanted, is.start), max(is.end-1, is.start)), nil
	case is.start == is.end:
		return 0, fmt.Errorf("%s/%d has no offset %d: it is empty, and its next offset is %d", r.spec.Topic, p, wanted, is.end)
	}
	return 0, fmt.Errorf("%s/%d has no offset %d, only %d to %d", r.spec.Topic, p, wanted, is.start, is.end-1)
}
