package share

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/settings"
)

// readBytes is how much of a partition is read at once. A larger first batch is read whole.
const readBytes = 1 << 20

// A taking is what a member gets of a partition.
type taking struct {
	records  []byte // batches, which may contain more than was acquired
	acquired []delivery.Batch
}

// take acquires records for a member. most limits their number. Unless strict is set, all records of a producer's batch
// are acquired together if the group's limits allow it.
func (p *partition) take(ctx context.Context, member string, most int64, maxBytes int32, strict bool) (got taking, err error) {
	with := p.cfg.Settings(p.key.Group)
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.state != nil && !p.closed {
		at, ok := p.state.Next(with.Limits)
		if !ok {
			return got, nil
		}
		records, aborted, err := p.read(ctx, at, maxBytes, with.Committed)
		if err != nil || len(records) == 0 {
			return got, err
		}
		last := p.skip(records, at, aborted)
		if first, ok := p.state.Next(with.Limits); !ok || first > last {
			continue // there were no records for the group
		} else if !strict {
			last, most = endOf(records, first+most-1, last), math.MaxInt64
		}
		got.acquired = p.state.Acquire(member, at, last, most, with.Limits, time.Now().Add(with.Lock))
		p.arm()
		if n := len(got.acquired); n > 0 {
			got.records = cut(records, got.acquired[0].First, got.acquired[n-1].Last)
		}
		return got, nil
	}
	return got, p.err
}

// read returns the batches from an offset on, and the aborted transactions among them if the group reads only committed
// ones. The caller holds mu.
func (p *partition) read(ctx context.Context, at int64, maxBytes int32, committed bool) ([]byte, []kmsg.FetchResponseTopicPartitionAbortedTransaction, error) {
	want := kmsg.NewFetchRequestTopicPartition()
	want.Partition, want.CurrentLeaderEpoch, want.FetchOffset, want.PartitionMaxBytes = p.key.Partition, p.epoch, at, min(maxBytes, readBytes)
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes = 10, min(maxBytes, readBytes) // the newest version without followers that serve consumers
	if committed {
		req.IsolationLevel = 1
	}
	req.Topics = []kmsg.FetchRequestTopic{{Topic: p.topic, Partitions: []kmsg.FetchRequestTopicPartition{want}}}
	resp := p.cfg.Records.Fetch(ctx, req)
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return nil, nil, kerr.UnknownServerError
	}
	got := &resp.Topics[0].Partitions[0]
	if got.ErrorCode == kerr.OffsetOutOfRange.Code { // the records were deleted
		start, err := p.offsetAt(ctx, earliest)
		if err == nil && start > p.state.Start() {
			p.state.Trim(start)
			p.changed()
		}
		return nil, nil, err
	}
	return got.RecordBatches, got.AbortedTransactions, kerr.ErrorForCode(got.ErrorCode)
}

// skip archives the offsets from at on that contain no records for the group, and returns the last offset of the batches. The caller
// holds mu.
func (p *partition) skip(records []byte, at int64, aborted []kmsg.FetchResponseTopicPartitionAbortedTransaction) (last int64) {
	last = at - 1
	slices.SortFunc(aborted, func(a, b kmsg.FetchResponseTopicPartitionAbortedTransaction) int {
		return cmp.Compare(a.FirstOffset, b.FirstOffset)
	})
	open := map[int64]bool{} // producers with an aborted transaction
	for b, err := range log.Batches(records) {
		if err != nil {
			break
		}
		p.state.Skip(last+1, b.BaseOffset()-1)
		for ; len(aborted) > 0 && aborted[0].FirstOffset <= b.LastOffset(); aborted = aborted[1:] {
			open[aborted[0].ProducerID] = true
		}
		if b.Control() || b.Transactional() && open[b.ProducerID()] {
			p.state.Skip(max(at, b.BaseOffset()), b.LastOffset())
		}
		if b.Control() {
			delete(open, b.ProducerID())
		}
		last = b.LastOffset()
	}
	return last
}

// endOf returns the last offset of the batch with an offset, or last if that is less.
func endOf(records []byte, at, last int64) int64 {
	for b, err := range log.Batches(records) {
		if err == nil && at <= b.LastOffset() {
			return min(b.LastOffset(), last)
		}
	}
	return last
}

// cut returns the batches that contain offsets from first to last.
func cut(records []byte, first, last int64) []byte {
	from, to := 0, 0
	for b, err := range log.Batches(records) {
		if err != nil || b.BaseOffset() > last {
			break
		}
		if to += len(b); b.LastOffset() < first {
			from = to
		}
	}
	return records[from:to]
}

// Special timestamps of ListOffsets.
const (
	latest   = -1
	earliest = -2
)

// reset returns the offset at which a new group begins.
func (p *partition) reset(ctx context.Context) (int64, error) {
	switch how := strings.ToLower(p.cfg.Settings(p.key.Group).Reset); {
	case how == "earliest":
		return p.offsetAt(ctx, earliest)
	case strings.HasPrefix(how, settings.ByDuration):
		if ago, err := settings.ParseDuration(how[len(settings.ByDuration):]); err == nil {
			at, err := p.offsetAt(ctx, time.Now().Add(-ago).UnixMilli())
			if err != nil || at >= 0 {
				return at, err
			}
		}
	}
	return p.offsetAt(ctx, latest)
}

func (p *partition) offsetAt(ctx context.Context, timestamp int64) (int64, error) {
	want := kmsg.NewListOffsetsRequestTopicPartition()
	want.Partition, want.CurrentLeaderEpoch, want.Timestamp = p.key.Partition, p.epoch, timestamp
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = 7, -1
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: p.topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{want}}}
	got := p.cfg.Records.ListOffsets(ctx, req).Topics[0].Partitions[0]
	return got.Offset, kerr.ErrorForCode(got.ErrorCode)
}
