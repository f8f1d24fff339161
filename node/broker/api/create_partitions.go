package api

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// createPartitions serves CreatePartitions, versions 0 to 3, on the controller. It answers when the new partitions have
// leaders or the time is over.
func (b *Broker) createPartitions(ctx context.Context, req *kmsg.CreatePartitionsRequest) *kmsg.CreatePartitionsResponse {
	response := kmsg.NewPtrCreatePartitionsResponse()
	limit, cancel := context.WithTimeout(ctx, time.Duration(req.TimeoutMillis)*time.Millisecond)
	defer cancel()
	count := map[string]int{}
	for _, t := range req.Topics {
		count[t.Topic]++
	}
	response.Topics = make([]kmsg.CreatePartitionsResponseTopic, len(req.Topics))
	respond.InParallel(len(req.Topics), func(i int) {
		t, answer := req.Topics[i], &response.Topics[i]
		answer.Topic = t.Topic
		var err error
		switch {
		case !b.Controller.Active():
			err = kerr.NotController
		case count[t.Topic] > 1:
			err = refusal.New(kerr.InvalidRequest, "topic %s occurs %d times", t.Topic, count[t.Topic])
		default:
			err = b.addPartitions(ctx, t, req.ValidateOnly)
		}
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
	})
	for i := range response.Topics {
		t := &response.Topics[i]
		if t.ErrorCode != 0 || req.ValidateOnly {
			continue
		}
		if b.waitForLeaders(limit, t.Topic, int(req.Topics[i].Count)) != nil {
			err := refusal.New(kerr.RequestTimedOut, "partitions were added to %s, but not all have a leader yet", t.Topic)
			t.ErrorCode, t.ErrorMessage = refusal.Code(err), refusal.Text(err)
		}
	}
	return response
}

func (b *Broker) addPartitions(ctx context.Context, t kmsg.CreatePartitionsRequestTopic, validateOnly bool) error {
	if err := check.TopicName(t.Topic); err != nil { // an invalid name could be the path of another znode
		return err
	}
	assignment, version, err := b.State.Assignment(ctx, t.Topic)
	if errors.Is(err, state.ErrMissing) {
		return refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", t.Topic)
	} else if err != nil {
		return err
	}
	if len(assignment.Adding) > 0 || len(assignment.Removing) > 0 {
		return refusal.New(kerr.ReassignmentInProgress, "topic %s is being reassigned", t.Topic)
	}
	live, err := b.State.Brokers(ctx)
	if err != nil {
		return err
	}
	added, err := placement.Added(int32(len(assignment.Partitions)), assignment.Replicas(0), t, live, b.racks())
	if err != nil || validateOnly {
		return err
	}
	if err := quota.Change(ctx, len(added)); err != nil {
		return err
	}
	assignment.Partitions = maps.Clone(assignment.Partitions)
	have := len(assignment.Partitions)
	for i, replicas := range added {
		assignment.Partitions[strconv.Itoa(have+i)] = replicas
	}
	if err := b.State.Assign(ctx, t.Topic, assignment, version); err != nil {
		return fmt.Errorf("add partitions to %s: %w", t.Topic, err)
	}
	b.Log.Info("partitions added", "topic", t.Topic, "partitions", t.Count)
	return nil
}
