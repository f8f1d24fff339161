package coordinator

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/refusal"
)

// InitializeShareGroupState (key 83, version 0) serves [Coordinator.Initialize].
func (c *Coordinator) InitializeShareGroupState(_ context.Context, req *kmsg.InitializeShareGroupStateRequest) *kmsg.InitializeShareGroupStateResponse {
	resp := req.ResponseKind().(*kmsg.InitializeShareGroupStateResponse)
	for _, t := range req.Topics {
		out := kmsg.NewInitializeShareGroupStateResponseTopic()
		out.TopicID = t.TopicID
		for _, p := range t.Partitions {
			op := kmsg.NewInitializeShareGroupStateResponseTopicPartition()
			op.Partition, op.ErrorCode = p.Partition, refusal.Code(c.Initialize(Key{req.GroupID, t.TopicID, p.Partition}, p.StateEpoch, p.StartOffset))
			out.Partitions = append(out.Partitions, op)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// ReadShareGroupState (key 84, version 0) serves [Coordinator.Read].
func (c *Coordinator) ReadShareGroupState(_ context.Context, req *kmsg.ReadShareGroupStateRequest) *kmsg.ReadShareGroupStateResponse {
	resp := req.ResponseKind().(*kmsg.ReadShareGroupStateResponse)
	for _, t := range req.Topics {
		out := kmsg.NewReadShareGroupStateResponseTopic()
		out.TopicID = t.TopicID
		for _, p := range t.Partitions {
			op := kmsg.NewReadShareGroupStateResponseTopicPartition()
			s, batches, err := c.Read(Key{req.GroupID, t.TopicID, p.Partition}, p.LeaderEpoch)
			op.Partition, op.ErrorCode, op.StateEpoch, op.StartOffset = p.Partition, refusal.Code(err), s.StateEpoch, s.Start
			for _, b := range batches {
				op.StateBatches = append(op.StateBatches, kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch{
					FirstOffset: b.First, LastOffset: b.Last, DeliveryState: int8(b.State), DeliveryCount: b.Count,
				})
			}
			out.Partitions = append(out.Partitions, op)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// WriteShareGroupState (key 85, versions 0-1) serves [Coordinator.Write].
func (c *Coordinator) WriteShareGroupState(_ context.Context, req *kmsg.WriteShareGroupStateRequest) *kmsg.WriteShareGroupStateResponse {
	resp := req.ResponseKind().(*kmsg.WriteShareGroupStateResponse)
	for _, t := range req.Topics {
		out := kmsg.NewWriteShareGroupStateResponseTopic()
		out.TopicID = t.TopicID
		for _, p := range t.Partitions {
			by := Summary{StateEpoch: p.StateEpoch, LeaderEpoch: p.LeaderEpoch, Start: p.StartOffset, Done: p.DeliveryCompleteCount}
			if req.Version == 0 {
				by.Done = -1
			}
			var changed []delivery.Batch
			valid := true
			for _, b := range p.StateBatches {
				changed = append(changed, delivery.Batch{First: b.FirstOffset, Last: b.LastOffset, State: delivery.State(b.DeliveryState), Count: b.DeliveryCount})
				valid = valid && 0 <= b.FirstOffset && b.FirstOffset <= b.LastOffset
			}
			op := kmsg.NewWriteShareGroupStateResponseTopicPartition()
			if op.Partition, op.ErrorCode = p.Partition, kerr.InvalidRequest.Code; valid {
				op.ErrorCode = refusal.Code(c.Write(Key{req.GroupID, t.TopicID, p.Partition}, by, changed))
			}
			out.Partitions = append(out.Partitions, op)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// DeleteShareGroupState (key 86, version 0) serves [Coordinator.Delete].
func (c *Coordinator) DeleteShareGroupState(_ context.Context, req *kmsg.DeleteShareGroupStateRequest) *kmsg.DeleteShareGroupStateResponse {
	resp := req.ResponseKind().(*kmsg.DeleteShareGroupStateResponse)
	for _, t := range req.Topics {
		out := kmsg.NewDeleteShareGroupStateResponseTopic()
		out.TopicID = t.TopicID
		for _, p := range t.Partitions {
			op := kmsg.NewDeleteShareGroupStateResponseTopicPartition()
			op.Partition, op.ErrorCode = p.Partition, refusal.Code(c.Delete(Key{req.GroupID, t.TopicID, p.Partition}))
			out.Partitions = append(out.Partitions, op)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// ReadShareGroupStateSummary (key 87, versions 0-1) serves [Coordinator.Summarize].
func (c *Coordinator) ReadShareGroupStateSummary(_ context.Context, req *kmsg.ReadShareGroupStateSummaryRequest) *kmsg.ReadShareGroupStateSummaryResponse {
	resp := req.ResponseKind().(*kmsg.ReadShareGroupStateSummaryResponse)
	for _, t := range req.Topics {
		out := kmsg.NewReadShareGroupStateSummaryResponseTopic()
		out.TopicID = t.TopicID
		for _, p := range t.Partitions {
			op := kmsg.NewReadShareGroupStateSummaryResponseTopicPartition()
			s, err := c.Summarize(Key{req.GroupID, t.TopicID, p.Partition})
			op.Partition, op.ErrorCode = p.Partition, refusal.Code(err)
			op.StateEpoch, op.LeaderEpoch, op.StartOffset, op.DeliveryCompleteCount = s.StateEpoch, s.LeaderEpoch, s.Start, s.Done
			out.Partitions = append(out.Partitions, op)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// A Client asks the coordinators of states. Ask sends a request to the coordinator of a key. The errors of coordinators are
// those of package kerr.
type Client struct {
	Ask func(ctx context.Context, k Key, req kmsg.Request) (kmsg.Response, error)
}

// retryPause is the pause between attempts.
const retryPause = 100 * time.Millisecond

// Retry calls f until it succeeds, fails for good, or the context ends. A coordinator may be replaced meanwhile.
func Retry(ctx context.Context, f func(context.Context) error) error {
	for {
		err := f(ctx)
		if err == nil || !temporary(err) {
			return err
		}
		if sleep.For(ctx, retryPause) != nil {
			return err
		}
	}
}

func temporary(err error) bool {
	known := (*kerr.Error)(nil)
	return !errors.As(err, &known) || // the coordinator did not answer
		is(err, kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress, kerr.NotCoordinator, kerr.OffsetNotAvailable, kerr.RequestTimedOut)
}

var errAnswer = errors.New("the share coordinator has not answered for the partition")

// Initialize asks for [Coordinator.Initialize].
func (c Client) Initialize(ctx context.Context, k Key, stateEpoch int32, start int64) error {
	req := kmsg.NewPtrInitializeShareGroupStateRequest()
	req.GroupID, req.Topics = k.Group, []kmsg.InitializeShareGroupStateRequestTopic{{
		TopicID: k.Topic, Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{{Partition: k.Partition, StateEpoch: stateEpoch, StartOffset: start}},
	}}
	answer, err := c.Ask(ctx, k, req)
	if err != nil {
		return err
	}
	if t := answer.(*kmsg.InitializeShareGroupStateResponse).Topics; len(t) == 1 && len(t[0].Partitions) == 1 {
		return kerr.ErrorForCode(t[0].Partitions[0].ErrorCode)
	}
	return errAnswer
}

// Read asks for [Coordinator.Read].
func (c Client) Read(ctx context.Context, k Key, leaderEpoch int32) (s Summary, batches []delivery.Batch, err error) {
	req := kmsg.NewPtrReadShareGroupStateRequest()
	req.GroupID, req.Topics = k.Group, []kmsg.ReadShareGroupStateRequestTopic{{
		TopicID: k.Topic, Partitions: []kmsg.ReadShareGroupStateRequestTopicPartition{{Partition: k.Partition, LeaderEpoch: leaderEpoch}},
	}}
	answer, err := c.Ask(ctx, k, req)
	if err != nil {
		return s, nil, err
	}
	t := answer.(*kmsg.ReadShareGroupStateResponse).Topics
	if len(t) != 1 || len(t[0].Partitions) != 1 {
		return s, nil, errAnswer
	}
	p := t[0].Partitions[0]
	for _, b := range p.StateBatches {
		batches = append(batches, delivery.Batch{First: b.FirstOffset, Last: b.LastOffset, State: delivery.State(b.DeliveryState), Count: b.DeliveryCount})
	}
	return Summary{StateEpoch: p.StateEpoch, LeaderEpoch: leaderEpoch, Start: p.StartOffset, Done: -1}, batches, kerr.ErrorForCode(p.ErrorCode)
}

// Write asks for [Coordinator.Write].
func (c Client) Write(ctx context.Context, k Key, by Summary, changed []delivery.Batch) error {
	p := kmsg.NewWriteShareGroupStateRequestTopicPartition()
	p.Partition, p.StateEpoch, p.LeaderEpoch, p.StartOffset, p.DeliveryCompleteCount = k.Partition, by.StateEpoch, by.LeaderEpoch, by.Start, by.Done
	for _, b := range changed {
		p.StateBatches = append(p.StateBatches, kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{
			FirstOffset: b.First, LastOffset: b.Last, DeliveryState: int8(b.State), DeliveryCount: b.Count,
		})
	}
	req := kmsg.NewPtrWriteShareGroupStateRequest()
	req.Version, req.GroupID = 1, k.Group
	req.Topics = []kmsg.WriteShareGroupStateRequestTopic{{TopicID: k.Topic, Partitions: []kmsg.WriteShareGroupStateRequestTopicPartition{p}}}
	answer, err := c.Ask(ctx, k, req)
	if err != nil {
		return err
	}
	if t := answer.(*kmsg.WriteShareGroupStateResponse).Topics; len(t) == 1 && len(t[0].Partitions) == 1 {
		return kerr.ErrorForCode(t[0].Partitions[0].ErrorCode)
	}
	return errAnswer
}

// Delete asks for [Coordinator.Delete].
func (c Client) Delete(ctx context.Context, k Key) error {
	req := kmsg.NewPtrDeleteShareGroupStateRequest()
	req.GroupID, req.Topics = k.Group, []kmsg.DeleteShareGroupStateRequestTopic{{
		TopicID: k.Topic, Partitions: []kmsg.DeleteShareGroupStateRequestTopicPartition{{Partition: k.Partition}},
	}}
	answer, err := c.Ask(ctx, k, req)
	if err != nil {
		return err
	}
	if t := answer.(*kmsg.DeleteShareGroupStateResponse).Topics; len(t) == 1 && len(t[0].Partitions) == 1 {
		return kerr.ErrorForCode(t[0].Partitions[0].ErrorCode)
	}
	return errAnswer
}

// Summarize asks for [Coordinator.Summarize].
func (c Client) Summarize(ctx context.Context, k Key) (s Summary, err error) {
	req := kmsg.NewPtrReadShareGroupStateSummaryRequest()
	req.Version, req.GroupID, req.Topics = 1, k.Group, []kmsg.ReadShareGroupStateSummaryRequestTopic{{
		TopicID: k.Topic, Partitions: []kmsg.ReadShareGroupStateSummaryRequestTopicPartition{{Partition: k.Partition, LeaderEpoch: -1}},
	}}
	answer, err := c.Ask(ctx, k, req)
	if err != nil {
		return s, err
	}
	t := answer.(*kmsg.ReadShareGroupStateSummaryResponse).Topics
	if len(t) != 1 || len(t[0].Partitions) != 1 {
		return s, errAnswer
	}
	p := t[0].Partitions[0]
	return Summary{StateEpoch: p.StateEpoch, LeaderEpoch: p.LeaderEpoch, Start: p.StartOffset, Done: p.DeliveryCompleteCount}, kerr.ErrorForCode(p.ErrorCode)
}
