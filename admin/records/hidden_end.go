package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
)

// A new leader hides the end of its log until its high watermark has caught up (KIP-207), which never happens below min ISR.
// It still serves the records below that watermark, and each fetch returns the watermark. The former leader may have committed more.
// A tail that follows gets those records later, and a partial one may omit them. Any other tail waits as for an election,
// reads up to the watermark, and then fails. A copy only waits.

// acceptsWatermark reports whether the high watermark may replace a hidden end now.
func (r *reading) acceptsWatermark() bool {
	return r.spec.Follow || r.spec.Partial || !r.spec.needsAll && time.Since(r.opened) > election
}

// assumeEnds uses the high watermark as the end of the partitions whose leader hides it.
func (s surveyor) assumeEnds(ctx context.Context, leader int32, partitions []*surveyed) {
	if !s.acceptsWatermark {
		return
	}
	var hidden []fetched
	for _, p := range partitions {
		if errors.Is(p.err, kerr.OffsetNotAvailable) {
			check := epochCheck{partitionName: p.partitionName}
			hidden = append(hidden, fetched{topicID: p.topicID, offset: p.start, check: check, bounds: p})
		}
	}
	if len(hidden) == 0 {
		return
	}

	broker := s.client.Broker(int(leader))
	moveToLogEnds(ctx, broker, hidden)
	response, err := watermarkRequest(hidden).RequestWith(ctx, broker)
	if err != nil {
		return // the next survey tries again
	}
	for _, p := range assign(response, hidden) {
		end := p.sent.HighWatermark
		if s.spec.Committed && p.sent.LastStableOffset >= 0 {
			end = p.sent.LastStableOffset
		}
		if p.sent.ErrorCode == 0 && end >= 0 {
			s.assumeEnd(p.bounds, end)
		}
	}
}

// moveToLogEnds sets the offsets at which a fetch returns no records. The start of a log may be in a remote store, which is slow.
func moveToLogEnds(ctx context.Context, broker kmsg.Requestor, partitions []fetched) {
	names := make([]admin.TopicPartition, len(partitions))
	asked := make(map[admin.TopicPartition]*fetched, len(partitions))
	for i := range partitions {
		p := &partitions[i]
		names[i] = admin.TopicPartition{Topic: p.check.topic, Partition: p.check.partition}
		asked[names[i]] = p
	}

	query := listoffsets.Query{Partitions: slices.Values(names), Time: latest, OfReplica: true}
	results, _ := query.Read(ctx, broker.Request) // without a result, the fetch begins at the start
	for sent := range results.All {
		if p := asked[sent.TopicPartition]; p != nil && sent.ErrorCode == 0 {
			p.offset = max(p.offset, sent.Offset)
		}
	}
}

// watermarkRequest returns a fetch that does not wait, and asks for as few records as possible. The partitions are grouped by topic.
func watermarkRequest(partitions []fetched) *kmsg.FetchRequest {
	request := kmsg.NewPtrFetchRequest()
	request.IsolationLevel, request.MaxBytes = 1, 1
	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.PartitionMaxBytes = 1
	for i := range partitions {
		p := &partitions[i]
		if i == 0 || partitions[i-1].check.topic != p.check.topic {
			request.Topics = append(request.Topics, kmsg.FetchRequestTopic{Topic: p.check.topic, TopicID: p.topicID})
		}
		wanted.Partition, wanted.FetchOffset = p.check.partition, p.offset
		topic := &request.Topics[len(request.Topics)-1]
		topic.Partitions = append(topic.Partitions, wanted)
	}
	return request
}

// assumeEnd sets the end of a partition. A start above the watermark may exist, so the tail neither refuses it nor goes back.
func (s surveyor) assumeEnd(p *surveyed, watermark int64) {
	end := max(watermark, p.start)
	switch place := s.start.Place[p.partition]; {
	case s.start.Kind == StartOffset && s.start.Offset > end:
		return
	case s.start.Kind != StartPlace || place <= end:
	case s.start.Strict:
		return
	default:
		end = place
	}

	p.err, p.isEndAssumed = nil, true
	p.end, p.since, p.until = end, end, end
	p.endEpoch = -1
}

func (c *cursor) hasHiddenEnd() bool { return c.missing.why == hiddenEnd }

// reportHiddenEnd explains the wait for a leader that hides an end. It returns false if there is none.
func (r *reading) reportHiddenEnd() bool {
	i := slices.IndexFunc(r.cursors, (*cursor).hasHiddenEnd)
	if i >= 0 {
		r.tell(fmt.Sprintf("waiting for %s: %s", r.cursors[i], hiddenEnd))
	}
	return i >= 0
}

// uncertainEnd returns the error of a read that has stopped at a high watermark, or nil.
func (r *reading) uncertainEnd() error {
	if i := slices.IndexFunc(r.cursors, func(c *cursor) bool { return c.isEndAssumed }); i >= 0 {
		return fmt.Errorf("the newest records of %s may be missing: %s", r.cursors[i], hiddenEnd)
	}
	return nil
}
