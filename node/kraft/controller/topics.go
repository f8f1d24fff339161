package controller

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// newID returns a random id that is not reserved.
func newID() (id record.UUID) {
	for reserved(id) {
		_, _ = rand.Read(id[:])
	}
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80 // version 4, as Java's
	return id
}

var errOnlyChecked = errors.New("only checked")

// tryUnless is try, but keeps nothing if the client only wants to know whether a change is valid.
func (t *term) tryUnless(validateOnly bool, change func() error) error {
	err := t.try(func() error {
		if err := change(); err != nil || !validateOnly {
			return err
		}
		return errOnlyChecked
	})
	if errors.Is(err, errOnlyChecked) {
		return nil
	}
	return err
}

// deleteTopics serves DeleteTopics, versions 1 to 6.
func (t *term) deleteTopics(ctx context.Context, req *kmsg.DeleteTopicsRequest) (*kmsg.DeleteTopicsResponse, error) {
	resp := req.ResponseKind().(*kmsg.DeleteTopicsResponse)
	for _, a := range respond.TopicsToDelete(req) {
		answer := kmsg.NewDeleteTopicsResponseTopic()
		answer.Topic, answer.TopicID = a.Topic, a.TopicID
		topic, err := t.findTopic(a)
		if err == nil {
			err = quota.Change(ctx, topic.Partitions.Len())
		}
		if err == nil {
			t.write(&record.RemoveTopic{TopicID: topic.ID})
			answer.Topic, answer.TopicID = &topic.Name, topic.ID
		}
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

func (t *term) findTopic(asked kmsg.DeleteTopicsRequestTopic) (*image.Topic, error) {
	switch {
	case asked.Topic != nil && asked.TopicID != record.UUID{}:
		return nil, refusal.New(kerr.InvalidRequest, "give either the name or the id of a topic, not both")
	case t.settings.Values.Text("delete.topic.enable") == "false":
		return nil, refusal.New(kerr.TopicDeletionDisabled, "delete.topic.enable is false")
	case asked.Topic != nil:
		if topic := t.ahead.Topic(*asked.Topic); topic != nil {
			return topic, nil
		}
		return nil, refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", *asked.Topic)
	}
	if topic := t.ahead.Topics.Get(asked.TopicID); topic != nil {
		return topic, nil
	}
	return nil, refusal.New(kerr.UnknownTopicID, "no topic has the id %x", asked.TopicID)
}

// createPartitions serves CreatePartitions, versions 0 to 3.
func (t *term) createPartitions(ctx context.Context, req *kmsg.CreatePartitionsRequest) (*kmsg.CreatePartitionsResponse, error) {
	resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
	seen := map[string]bool{}
	for _, asked := range req.Topics {
		err := refusal.New(kerr.InvalidRequest, "topic %s occurs more than once", asked.Topic)
		if !seen[asked.Topic] {
			err = t.tryUnless(req.ValidateOnly, func() error { return t.addPartitions(ctx, asked) })
		}
		seen[asked.Topic] = true
		answer := kmsg.NewCreatePartitionsResponseTopic()
		answer.Topic, answer.ErrorCode, answer.ErrorMessage = asked.Topic, refusal.Code(err), refusal.Text(err)
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

func (t *term) addPartitions(ctx context.Context, asked kmsg.CreatePartitionsRequestTopic) error {
	topic := t.ahead.Topic(asked.Topic)
	if topic == nil {
		return refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", asked.Topic)
	}
	have, like := int32(topic.Partitions.Len()), topic.Partitions.Get(0)
	replicas := placement.Replicas{All: like.Replicas, Adding: like.AddingReplicas, Removing: like.RemovingReplicas}.Target()
	added, err := placement.Added(have, replicas, asked, t.candidates(int16(len(replicas))), t.racks())
	if err != nil {
		return err
	}
	if err := quota.Change(ctx, len(added)); err != nil {
		return err
	}
	return t.writePartitions(topic.ID, have, added)
}
