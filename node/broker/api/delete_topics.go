package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/metadata"
	"kdrill/node/broker/state"
	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
	"kdrill/node/kafka/wire"
)

// deleteTopics serves DeleteTopics, versions 0 to 6, on the controller. It answers when this broker no longer sees the
// topics or the time is over.
func (b *Broker) deleteTopics(ctx context.Context, r *wire.Request, req *kmsg.DeleteTopicsRequest) *kmsg.DeleteTopicsResponse {
	response := kmsg.NewPtrDeleteTopicsResponse()
	asked := respond.TopicsToDelete(req)
	a := b.requester(r)
	limit, cancel := context.WithTimeout(ctx, time.Duration(req.TimeoutMillis)*time.Millisecond)
	defer cancel()
	ambiguous := namedTwice(asked)
	response.Topics = make([]kmsg.DeleteTopicsResponseTopic, len(asked))
	respond.InParallel(len(asked), func(i int) {
		t, answer := asked[i], &response.Topics[i]
		if ambiguous {
			err := refusal.New(kerr.InvalidRequest, "give either the name or the id of a topic, not both")
			answer.Topic, answer.TopicID, answer.ErrorCode, answer.ErrorMessage = t.Topic, t.TopicID, refusal.Code(err), refusal.Text(err)
			return
		}
		name, err := b.topicToDelete(req.Version, t)
		denied, nameless := mayDelete(a, name)
		if denied != nil && !errors.Is(err, kerr.NotController) && !errors.Is(err, kerr.UnknownTopicID) {
			err = denied
		}
		if topic := b.Cache.Current().Topics[name]; err == nil && topic != nil {
			err = quota.Change(ctx, len(topic.Partitions))
		}
		if err == nil {
			err = b.markDeleted(ctx, name)
		}
		if t.Topic != nil || name != "" && !nameless {
			answer.Topic = &name
		}
		answer.TopicID = t.TopicID
		if topic := b.Cache.Current().Topics[name]; topic != nil {
			answer.TopicID = topic.ID
		}
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
	})
	for i := range response.Topics {
		t := &response.Topics[i]
		if t.ErrorCode != 0 {
			continue
		}
		gone := func(c *metadata.Cluster) bool { return c.Topics[*t.Topic] == nil }
		if b.Cache.Wait(limit, gone) != nil {
			err := refusal.New(kerr.RequestTimedOut, "topic %s is marked for deletion; it is deleted when all its brokers are alive", *t.Topic)
			t.ErrorCode, t.ErrorMessage = refusal.Code(err), refusal.Text(err)
		}
	}
	return response
}

// namedTwice reports whether any topic has both a name and an id. They may belong to different topics, so nothing is
// deleted.
func namedTwice(asked []kmsg.DeleteTopicsRequestTopic) bool {
	return slices.ContainsFunc(asked, func(t kmsg.DeleteTopicsRequestTopic) bool { return t.Topic != nil && t.TopicID != [16]byte{} })
}

// topicToDelete returns the requested topic, given by name or id.
func (b *Broker) topicToDelete(version int16, t kmsg.DeleteTopicsRequestTopic) (name string, err error) {
	if t.Topic != nil {
		name = *t.Topic
	}
	switch {
	case !b.Controller.Active():
		return name, kerr.NotController
	case !b.Settings.Bool("delete.topic.enable"):
		if version < 3 {
			return name, kerr.InvalidRequest
		}
		return name, refusal.New(kerr.TopicDeletionDisabled, "delete.topic.enable is false")
	case t.Topic == nil:
		name, ok := b.Cache.Current().TopicName(t.TopicID)
		if !ok {
			return "", refusal.New(kerr.UnknownTopicID, "no topic has the id %s", state.EncodeID(t.TopicID))
		}
		return name, nil
	case b.Cache.Current().Topics[name] == nil:
		return name, refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", name)
	}
	return name, nil
}

func (b *Broker) markDeleted(ctx context.Context, name string) error {
	if err := b.State.DeleteTopic(ctx, name); err != nil {
		return fmt.Errorf("mark topic %s for deletion: %w", name, err)
	}
	b.Log.Info("topic marked for deletion", "topic", name)
	return nil
}

// mayDelete returns an error if the sender may not delete a topic. Only senders that may describe a topic learn the
// name that belongs to its id.
func mayDelete(a guard.Requester, name string) (err error, nameless bool) {
	switch {
	case a.MayTopic(toDelete, name):
		return nil, false
	case !a.WithoutLog().MayTopic(toDescribe, name):
		return kerr.TopicAuthorizationFailed, true
	}
	return kerr.TopicAuthorizationFailed, false
}
