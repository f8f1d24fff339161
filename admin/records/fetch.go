package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security"
)

const (
	atOnce      = 8                      // concurrent requests to leaders: each answer stays in memory until it is read
	longestWait = 500 * time.Millisecond // for a leader without new records
	bytesWanted = 4 << 20                // per request; a larger batch is still returned whole
	ofPartition = 1 << 20
	betweenAsks = 100 * time.Millisecond // between requests for leaders while one is missing
)

// lookEvery returns how often a following tail checks for new partitions and new leaders.
func (r *reading) lookEvery() time.Duration {
	if len(r.left) > 0 {
		return time.Second
	}
	return 5 * time.Second
}

// source is the broker to read from. A leader returns committed and aborted records, but no records after the beginning
// of an open transaction.
type source struct {
	leader  int32
	pending bool
}

// unknown is the leader of a partition without a known leader.
const unknown int32 = -1

// answer is a leader's answer with records, or, from unknown, a new list of leaders.
type answer struct {
	from    source
	fetched *kmsg.FetchResponse
	checks  map[int32]*epochCheck
	look    look
	err     error
}

// ask sends a request for the next records to each leader without a pending one. A partition is never part of two
// requests at the same time.
func (r *reading) ask(ctx context.Context) {
	led := map[source][]int32{}
	if r.live && time.Since(r.looked) > r.lookEvery() {
		led[source{leader: unknown}] = nil
	}
	for p := range r.next {
		if _, before := r.ends[p]; (before || r.live) && !r.waiting.far(p) {
			from := source{r.leaders[p], r.pending[p] && r.leaders[p] != unknown}
			led[from] = append(led[from], p)
		}
	}
	wait := longestWait * atOnce / time.Duration(max(atOnce, len(led))) // so that each leader is asked soon
	for from, partitions := range led {
		if r.asked[from] || len(r.asked) >= atOnce && from.leader != unknown {
			continue
		}
		r.asked[from] = true
		var question func() answer
		if from.leader == unknown {
			wait, known, since := betweenAsks, r.known(), r.since()
			r.looked = time.Now()
			question = func() answer { return r.findLeaders(ctx, wait, known, since) }
		} else {
			request := r.request(partitions, from.pending, wait)
			checks := r.epochChecks(partitions)
			question = func() answer { return r.fetch(ctx, from, request, checks) }
		}
		r.underWay.Go(func() {
			a := question()
			select {
			case r.answers <- a:
			case <-ctx.Done():
			}
		})
	}
}

func (r *reading) request(partitions []int32, pending bool, wait time.Duration) *kmsg.FetchRequest {
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = r.spec.Topic, r.topic.ID
	for _, p := range partitions {
		wanted := kmsg.NewFetchRequestTopicPartition()
		wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = p, r.next[p], ofPartition
		topic.Partitions = append(topic.Partitions, wanted)
	}
	request := kmsg.NewPtrFetchRequest()
	if !pending {
		request.IsolationLevel = 1 // brokers list aborted transactions only at this level
	}
	request.MaxWaitMillis, request.MinBytes, request.MaxBytes = int32(wait.Milliseconds()), 1, bytesWanted
	request.Topics = append(request.Topics, topic)
	return request
}

func (r *reading) findLeaders(ctx context.Context, wait time.Duration, known map[int32]bool, since int64) answer {
	select {
	case <-time.After(wait):
	case <-ctx.Done():
	}
	limited, cancel := security.WithTimeout(ctx, patience)
	defer cancel()
	return answer{from: source{leader: unknown}, look: r.look(limited, known, since)}
}

// read processes an answer.
func (r *reading) read(ctx context.Context, a answer, take func(*Record) error) error {
	delete(r.asked, a.from)
	if a.from.leader == unknown {
		r.learn(a.look)
		return nil
	}
	if a.err == nil {
		a.err = kerr.ErrorForCode(a.fetched.ErrorCode)
	}
	if a.err != nil {
		for p, leader := range r.leaders {
			if leader == a.from.leader {
				r.lose(p, a.err)
			}
		}
		return nil
	}
	for _, topic := range a.fetched.Topics {
		for _, p := range topic.Partitions {
			if _, wanted := r.next[p.Partition]; !wanted || !r.continues(a.checks[p.Partition]) {
				continue
			}
			if err := r.partition(ctx, p, a.from.pending, take); err != nil {
				return err
			}
		}
	}
	return nil
}

// learn stores newly found leaders, and begins to read partitions that were added.
func (r *reading) learn(l look) {
	if l.err == nil && l.topic.ID != r.topic.ID {
		clear(r.epochs)
	}
	for p, leader := range r.leaders {
		if leader != unknown {
			continue
		}
		detail, there := l.topic.Partitions[p]
		switch {
		case l.err != nil:
			r.lose(p, l.err)
		case !there || detail.Leader < 0:
			r.lose(p, kerr.LeaderNotAvailable)
		default:
			r.leaders[p] = detail.Leader
		}
	}
	if !r.live || l.err != nil {
		return
	}
	reported := ""
	if len(r.left) > 0 {
		reported = r.without()
	}
	if r.take(l) == nil && len(r.left) == 0 && r.gone == reported {
		r.gone = ""
	}
}

// partition processes the records of one partition.
func (r *reading) partition(ctx context.Context, sent kmsg.FetchResponseTopicPartition, pending bool, take func(*Record) error) error {
	p := sent.Partition
	switch err := kerr.ErrorForCode(sent.ErrorCode); {
	case errors.Is(err, kerr.OffsetOutOfRange):
		return r.moveOn(ctx, p)
	case kerr.IsRetriable(err):
		r.lose(p, err)
		return nil
	case err != nil:
		return r.skipRemote(ctx, p, err)
	}
	delete(r.missing, p)
	if r.live {
		delete(r.left, p)
	}
	r.batches.aborted, r.batches.pending = newAborted(sent.AbortedTransactions), pending
	r.batches.fetchedAt = time.Now()
	next, err := r.deliver(ctx, p, sent.RecordBatches, take)
	if errors.Is(err, errNoBatch) {
		err = fmt.Errorf("tail %s/%d: from offset %d on: %w", r.spec.Topic, p, next, err)
	}
	if err == errEnough {
		next++
	}
	r.advance(p, next)
	r.epochs[p] = r.epochs[p].withBatches(sent.RecordBatches, r.next[p])
	stable := sent.LastStableOffset // -1 from brokers without transactions
	r.pending[p] = !r.spec.Committed && stable >= 0 && stable <= r.next[p] && r.next[p] < sent.HighWatermark
	return err
}

// deliver passes the matches in the batches of a partition to take. It returns the next offset, or the one at which take has failed.
func (r *reading) deliver(ctx context.Context, p int32, batches []byte, take func(*Record) error) (next int64, err error) {
	end, before := r.ends[p]
	source := func(add func(*Record) error) (int64, error) {
		return r.batches.eachInPlace(batches, p, r.next[p], func(record *Record) error {
			if before && record.Offset >= end {
				return nil // the partition is new, and is read again from its beginning
			}
			return add(record)
		})
	}
	reached := r.reached[p]
	next, err = r.pipeline.run(ctx, source, func(record *Record, isMatch bool) error {
		if reached = record.Time; !isMatch {
			return nil
		}
		return take(record)
	})
	r.reached[p] = reached
	return next, err
}

// advance continues at an offset, or at the end of the requested part.
func (r *reading) advance(p int32, next int64) {
	if end, before := r.ends[p]; before && next >= end {
		next = end
		delete(r.ends, p)
	}
	r.searched += next - r.next[p]
	r.next[p] = next
}

// moveOn continues at the current beginning or end of a partition, after records were deleted or lost.
func (r *reading) moveOn(ctx context.Context, p int32) error {
	limited, cancel := security.WithTimeout(ctx, patience)
	defer cancel()
	l := r.locate(limited, map[int32]int32{p: r.leaders[p]}, latest)
	is, found := l.found[p]
	if !found {
		r.lose(p, l.missing[p])
		return ctx.Err()
	}
	was := r.next[p]
	next := min(max(was, is.start), is.end)
	if next == was {
		r.lose(p, kerr.OffsetOutOfRange) // a temporary difference between replicas
		return nil
	}
	delete(r.epochs, p)
	r.moved(p, was, next)
	if end, before := r.ends[p]; before {
		r.ends[p] = min(end, is.end) // the last records may be lost as well
	}
	r.advance(p, next)
	return nil
}

func (r *reading) moved(p int32, from, to int64) {
	r.lost(fmt.Sprintf("%s/%d no longer has offset %d: reading continues at %d", r.spec.Topic, p, from, to))
}

// problem explains why records are missing, temporarily or permanently.
func (r *reading) problem() string {
	for _, p := range slices.Sorted(maps.Keys(r.missing)) {
		return fmt.Sprintf("partition %d: %s", p, r.missing[p].why)
	}
	return cmp.Or(r.gone, r.blind)
}

func (r *reading) epochChecks(partitions []int32) map[int32]*epochCheck {
	if r.until != nil {
		return nil
	}
	checks := make(map[int32]*epochCheck, len(partitions))
	for _, p := range partitions {
		name := partitionName{r.spec.Topic, p}
		checks[p] = &epochCheck{partitionName: name, history: r.epochs[p], next: r.next[p], wasAbsent: r.checksLeft[p] > 0}
	}
	return checks
}

func (r *reading) fetch(ctx context.Context, from source, request *kmsg.FetchRequest, checks map[int32]*epochCheck) answer {
	leader := r.client.Broker(int(from.leader))
	response, err := request.RequestWith(ctx, leader)
	if err != nil {
		return answer{from: from, err: err}
	}

	var due []*epochCheck
	for _, topic := range response.Topics {
		for i := range topic.Partitions {
			if c := checks[topic.Partitions[i].Partition]; c != nil && c.isDue(&topic.Partitions[i]) {
				due = append(due, c)
			}
		}
	}
	checkEpochs(ctx, leader, due)
	return answer{from: from, fetched: response, checks: checks}
}

// continues applies a check, and reports whether the fetched records follow those that were read.
func (r *reading) continues(c *epochCheck) bool {
	if c == nil || !c.isDone {
		return true
	}
	p := c.partition
	if c.err != nil {
		r.checksLeft[p] = cmp.Or(r.checksLeft[p], maxFailedChecks) - 1
		return r.checksLeft[p] == 0
	}
	delete(r.checksLeft, p)
	if c.next >= r.next[p] {
		return true
	}

	loss := Loss{Topic: c.topic, Partition: p, From: c.next, To: r.next[p], Epoch: r.epochs[p].last(), At: time.Now()}
	r.losses = appendLoss(r.losses, loss)
	if r.tell != nil {
		r.tell(loss.String())
	}
	r.next[p] = c.next
	r.epochs[p] = c.history
	delete(r.ends, p)
	delete(r.missing, p)
	return false
}
