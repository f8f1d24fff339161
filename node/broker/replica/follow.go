package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
)

// apply processes the leader's answer for one partition.
func (f *fetcher) apply(ctx context.Context, q *pursuit, part *kmsg.FetchResponseTopicPartition) {
	var err error
	switch {
	case part.ErrorCode == kerr.OffsetOutOfRange.Code:
		err = f.reset(ctx, q)
	case part.ErrorCode == kerr.FencedLeaderEpoch.Code:
		f.drop(q, "the leader has a newer epoch, waiting for the controller")
		return
	case part.ErrorCode != 0:
		err = kerr.ErrorForCode(part.ErrorCode)
	case part.DivergingEpoch.EndOffset >= 0:
		err = q.diverge(part.DivergingEpoch.Epoch, part.DivergingEpoch.EndOffset)
	default:
		err = q.append(part)
	}
	switch {
	case err == nil:
		if q.logged != 0 {
			f.r.log.Info("follower fetches again", "partition", q.p.String(), "leader", f.leader)
		}
		q.logged, q.pause = 0, 0
	case errors.Is(err, errInterrupted):
	case errors.Is(err, errMoved), errors.Is(err, log.ErrClosed):
		f.drop(q, "")
	case errors.Is(err, log.ErrStorage):
		q.p.writer.Lock()
		q.p.fail(err)
		q.p.writer.Unlock()
		f.drop(q, "")
	default:
		f.rest(q, err)
	}
}

// errMoved means that a partition no longer follows in this epoch.
var errMoved = errors.New("partition has a new leader epoch")

// rest pauses a partition after an error, and logs the error if it is a new one.
func (f *fetcher) rest(q *pursuit, err error) {
	if q.pause == 0 {
		q.failedAt = time.Now()
	}
	q.pause = pause(q.pause, time.Since(q.failedAt), err, f.r.cfg.Settings.FetchBackoff)
	f.mu.Lock()
	q.rest, f.steady = time.Now().Add(q.pause), false
	f.mu.Unlock()
	if c := code(err); c != q.logged {
		q.logged = c
		f.r.log.Info("follower cannot fetch, trying again", "partition", q.p.String(), "leader", f.leader, "epoch", q.epoch, "err", err)
	}
}

// pause returns the next pause after err; last is the previous one. If the leader does not know this epoch or topic
// yet, it will soon, because the controller sent both LeaderAndIsr at the same time.
func pause(last, failing time.Duration, err error, longest time.Duration) time.Duration {
	switch code(err) {
	case kerr.UnknownLeaderEpoch.Code, kerr.UnknownTopicID.Code, kerr.UnknownTopicOrPartition.Code, notLeader.Code:
		if failing < longestRace {
			return min(last+racePause, fetchPause, longest)
		}
	}
	return min(max(2*last, fetchPause), longest)
}

// drop stops following a partition, unless it was added again.
func (f *fetcher) drop(q *pursuit, why string) {
	f.mu.Lock()
	if f.following[q.p] == q {
		delete(f.following, q.p)
		f.order = nil
	}
	f.mu.Unlock()
	if why != "" {
		f.r.log.Info("follower stops fetching: "+why, "partition", q.p.String(), "leader", f.leader, "epoch", q.epoch)
	}
}

// change calls do to modify a partition's log, if the partition still follows in the pursuit's epoch.
func (q *pursuit) change(do func(p *partition) error) error {
	p := q.p
	p.writer.Lock()
	defer p.writer.Unlock()
	p.mu.Lock()
	valid := p.following && p.leaderEpoch == q.epoch && p.failed == nil
	p.mu.Unlock()
	if !valid {
		return errMoved
	}
	err := do(p)
	end := p.log.End()
	p.mu.Lock()
	p.end, p.hw = end, min(p.hw, end)
	p.mu.Unlock()
	return err
}

// append adds fetched records, and copies the leader's high watermark and log start.
func (q *pursuit) append(part *kmsg.FetchResponseTopicPartition) error {
	return q.change(func(p *partition) error {
		if len(part.RecordBatches) > 0 {
			p.ledTail = false
			if _, err := p.log.AppendFollower(part.RecordBatches, q.epoch); err != nil {
				return fmt.Errorf("append to %s: %w", p, err)
			}
			p.traffic.replicatedIn.Add(int64(len(part.RecordBatches)))
			p.received(len(part.RecordBatches))
		}
		end := p.log.End()
		p.mu.Lock()
		if hw := max(min(part.HighWatermark, end), p.hw); hw != p.hw {
			p.hw = hw
			wake(p.committed)
		}
		p.behind = max(part.HighWatermark-end, 0)
		q.level = p.behind == 0
		p.mu.Unlock()
		if start := min(part.LogStartOffset, end); start > p.log.Start() {
			return p.log.SetStart(start)
		}
		return nil
	})
}

// diverge truncates the log where its history differs from the leader's, in which epoch ends at end. The next fetch
// shows whether that was enough.
func (q *pursuit) diverge(epoch int32, end int64) error {
	return q.change(func(p *partition) error {
		found, foundEnd := p.log.EndOfEpoch(epoch)
		to := truncation(epoch, end, found, foundEnd, p.log.End())
		p.truncating(to)
		return p.log.Truncate(to)
	})
}

// truncating logs that the end of a log is removed. Only a leader knows the high watermark exactly: that of a follower lags, and so
// does the one from a checkpoint. So records above it may be committed, unless this process wrote them as leader. The caller holds
// writer.
func (p *partition) truncating(to int64) {
	end := p.log.End()
	hw := p.highWatermark()
	details := []any{"partition", p.String(), "from", end, "to", to, "hw", hw}
	switch {
	case to >= end:
	case to < hw:
		p.r.log.Warn("follower diverged below its high watermark: committed records are lost", details...)
	case p.ledTail && to >= p.ledFrom:
		p.r.log.Info("follower diverged: its end is cut off, which it had not committed as leader", details...)
	default:
		p.r.log.Info("follower diverged: its end is cut off", details...)
	}
}

// reset finds a new position if the leader's log does not include this one's end. If the leader's log ends earlier,
// because the leader was elected without having all records, the new position is the end of the leader's log. If the
// leader's log starts later, the new position is its start.
func (f *fetcher) reset(ctx context.Context, q *pursuit) error {
	leaderEnd, err := f.listOffset(ctx, q, latest)
	if err != nil {
		return err
	}
	if leaderEnd < q.p.log.End() {
		return q.change(func(p *partition) error {
			p.truncating(leaderEnd)
			return p.log.Truncate(leaderEnd)
		})
	}
	start, err := f.listOffset(ctx, q, earliest)
	if err != nil {
		return err
	}
	if start <= q.p.log.End() {
		return fmt.Errorf("%w: leader has %d to %d", kerr.OffsetOutOfRange, start, leaderEnd) // it may have changed meanwhile
	}
	return q.change(func(p *partition) error {
		p.r.log.Info("follower's log is reset: the leader's log begins after its end", "partition", p.String(), "end", p.log.End(), "start", start)
		return p.log.Reset(start)
	})
}

// listOffset requests the start or end of the leader's log.
func (f *fetcher) listOffset(ctx context.Context, q *pursuit, which int64) (int64, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = 6, f.r.cfg.BrokerID
	t := kmsg.NewListOffsetsRequestTopic()
	t.Topic = q.p.Topic
	part := kmsg.NewListOffsetsRequestTopicPartition()
	part.Partition, part.Timestamp, part.CurrentLeaderEpoch = q.p.Partition, which, q.epoch
	t.Partitions = append(t.Partitions, part)
	req.Topics = append(req.Topics, t)
	answer, err := f.request(ctx, req)
	if err != nil {
		f.disconnect()
		return 0, err
	}
	resp, ok := answer.(*kmsg.ListOffsetsResponse)
	if !ok || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return 0, errors.New("leader returned no offsets")
	}
	got := resp.Topics[0].Partitions[0]
	return got.Offset, kerr.ErrorForCode(got.ErrorCode)
}
