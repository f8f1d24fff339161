package api

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/state"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// newTopic is a topic to be created.
type newTopic struct {
	name     string
	id       [16]byte
	replicas [][]int32 // for each partition
	configs  map[string]string
}

// createTopics serves CreateTopics, versions 0 to 7, on the controller. It answers when this broker knows a leader for
// every partition of the new topics, or the time is over.
func (b *Broker) createTopics(ctx context.Context, req *kmsg.CreateTopicsRequest) *kmsg.CreateTopicsResponse {
	response := kmsg.NewPtrCreateTopicsResponse()
	response.Topics = make([]kmsg.CreateTopicsResponseTopic, 0, len(req.Topics))
	topics, errs := b.createEach(ctx, req)
	made := map[int]newTopic{} // by position in the response
	seen := map[string]bool{}
	for i, t := range req.Topics {
		if seen[t.Topic] { // already answered
			continue
		}
		seen[t.Topic] = true
		if errs[i] == nil && !req.ValidateOnly {
			made[len(response.Topics)] = topics[i]
		}
		response.Topics = append(response.Topics, b.created(t.Topic, topics[i], errs[i]))
	}
	b.awaitTopics(ctx, req.TimeoutMillis, made, response)
	return response
}

// createEach creates the topics of a request in parallel, and returns the result of each.
func (b *Broker) createEach(ctx context.Context, req *kmsg.CreateTopicsRequest) ([]newTopic, []error) {
	count := map[string]int{}
	for _, t := range req.Topics {
		count[t.Topic]++
	}
	topics, errs := make([]newTopic, len(req.Topics)), make([]error, len(req.Topics))
	respond.InParallel(len(req.Topics), func(i int) {
		t := req.Topics[i]
		switch n := count[t.Topic]; {
		case n > 1:
			errs[i] = refusal.New(kerr.InvalidRequest, "topic %s occurs %d times", t.Topic, n)
		case !b.Controller.Active():
			errs[i] = kerr.NotController
		default:
			topics[i], errs[i] = b.createTopic(ctx, t, req.ValidateOnly)
		}
	})
	return topics, errs
}

// created returns the answer for one topic.
func (b *Broker) created(name string, topic newTopic, err error) kmsg.CreateTopicsResponseTopic {
	answer := kmsg.NewCreateTopicsResponseTopic()
	answer.Topic, answer.ErrorCode, answer.ErrorMessage = name, refusal.Code(err), refusal.Text(err)
	answer.NumPartitions, answer.ReplicationFactor = -1, -1
	if err != nil {
		return answer
	}
	answer.TopicID, answer.NumPartitions, answer.ReplicationFactor = topic.id, int32(len(topic.replicas)), int16(len(topic.replicas[0]))
	for _, e := range b.Values().DescribeTopic(topic.configs) {
		c := kmsg.NewCreateTopicsResponseTopicConfig()
		c.Name, c.Value, c.Source = e.Name, e.Value, int8(e.Source)
		answer.Configs = append(answer.Configs, c)
	}
	return answer
}

func (b *Broker) awaitTopics(ctx context.Context, timeoutMillis int32, made map[int]newTopic, response *kmsg.CreateTopicsResponse) {
	limit, cancel := context.WithTimeout(ctx, time.Duration(timeoutMillis)*time.Millisecond)
	defer cancel()
	for i, topic := range made {
		if b.waitForLeaders(limit, topic.name, len(topic.replicas)) != nil {
			err := refusal.New(kerr.RequestTimedOut, "topic %s was created, but not every partition has a leader yet", topic.name)
			response.Topics[i] = b.created(topic.name, newTopic{}, err)
		}
	}
}

// createTopic checks one topic and writes it, unless the request is only a check.
func (b *Broker) createTopic(ctx context.Context, t kmsg.CreateTopicsRequestTopic, validateOnly bool) (newTopic, error) {
	topic := newTopic{name: t.Topic, id: state.NewID(), configs: map[string]string{}}
	if err := b.checkNewName(ctx, t.Topic); err != nil {
		return topic, err
	}
	for _, c := range t.Configs {
		if c.Value == nil {
			return topic, refusal.New(kerr.InvalidConfig, "config %s has no value", c.Name)
		}
		topic.configs[c.Name] = *c.Value
	}
	if err := check.TopicConfigs(b.Settings.Topics(), topic.configs); err != nil {
		return topic, err
	}
	live, err := b.State.Brokers(ctx)
	if err != nil {
		return topic, err
	}
	if topic.replicas, err = b.placeTopic(t, live); err != nil {
		return topic, err
	}
	if validateOnly {
		topic.id = [16]byte{}
		return topic, nil
	}
	if err := quota.Change(ctx, len(topic.replicas)); err != nil {
		return topic, err
	}
	return topic, b.writeTopic(ctx, topic)
}

// checkNewName returns an error if a new topic cannot have this name.
func (b *Broker) checkNewName(ctx context.Context, name string) error {
	if err := check.TopicName(name); err != nil {
		return err
	}
	if name == check.MetadataTopic {
		return refusal.New(kerr.InvalidRequest, "%s is reserved for the log of the controllers", name)
	}
	cluster := b.Cache.Current()
	if cluster.Topics[name] != nil {
		return refusal.New(kerr.TopicAlreadyExists, "Topic '%s' already exists.", name)
	}
	if err := check.Collision(name, maps.Keys(cluster.Topics)); err != nil {
		return err
	}
	deleting, err := b.State.BeingDeleted(ctx, name)
	if err != nil {
		return err
	}
	if deleting {
		return refusal.New(kerr.TopicAlreadyExists, "Topic '%s' is marked for deletion.", name) // Apache's words: clients wait when they read them
	}
	return nil
}

// autoCreate creates a topic that a client asked for. It returns the error for the current answer: either the leaders
// are not known yet, or the topic cannot be created.
func (b *Broker) autoCreate(ctx context.Context, name string) error {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, -1, -1
	switch name {
	case internaltopic.Offsets:
		t.NumPartitions = int32(b.Settings.Int("offsets.topic.num.partitions"))
		t.ReplicationFactor = int16(b.Settings.Int("offsets.topic.replication.factor"))
		t.Configs = configured(map[string]string{
			"cleanup.policy": "compact", "compression.type": "producer", "segment.bytes": b.Settings.Text("offsets.topic.segment.bytes"),
		})
	case internaltopic.Transactions:
		t.NumPartitions = int32(b.Settings.Int("transaction.state.log.num.partitions"))
		t.ReplicationFactor = int16(b.Settings.Int("transaction.state.log.replication.factor"))
		t.Configs = configured(map[string]string{
			"cleanup.policy": "compact", "compression.type": "uncompressed", "segment.bytes": b.Settings.Text("transaction.state.log.segment.bytes"),
			"unclean.leader.election.enable": "false", "min.insync.replicas": b.Settings.Text("transaction.state.log.min.isr"),
		})
	case internaltopic.ShareGroups:
		t.NumPartitions = int32(b.Settings.Int("share.coordinator.state.topic.num.partitions"))
		t.ReplicationFactor = int16(b.Settings.Int("share.coordinator.state.topic.replication.factor"))
		t.Configs = configured(map[string]string{
			"cleanup.policy": "delete", "compression.type": "producer", "segment.bytes": b.Settings.Text("share.coordinator.state.topic.segment.bytes"),
			"retention.ms": "-1", "min.insync.replicas": b.Settings.Text("share.coordinator.state.topic.min.isr"),
		})
	}
	_, err := b.createTopic(ctx, t, false)
	switch {
	case err == nil, errors.Is(err, kerr.TopicAlreadyExists):
		return kerr.LeaderNotAvailable
	case errors.Is(err, kerr.InvalidTopicException), errors.Is(err, kerr.InvalidReplicationFactor):
		b.Log.Warn("topic not created", "topic", name, "err", err)
		return err
	}
	b.Log.Error("topic not created", "topic", name, "err", err)
	return kerr.UnknownTopicOrPartition
}

func configured(configs map[string]string) (list []kmsg.CreateTopicsRequestTopicConfig) {
	for key, value := range configs {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = key, &value
		list = append(list, c)
	}
	return list
}

func (b *Broker) writeTopic(ctx context.Context, t newTopic) error {
	err := b.State.CreateTopic(ctx, t.name, layout.NewTopicAssignment(state.EncodeID(t.id), t.replicas), t.configs)
	switch {
	case errors.Is(err, state.ErrExists):
		return refusal.New(kerr.TopicAlreadyExists, "Topic '%s' already exists.", t.name)
	case err != nil:
		return fmt.Errorf("create topic %s: %w", t.name, err)
	}
	b.Log.Info("topic created", "topic", t.name, "partitions", len(t.replicas), "replication_factor", len(t.replicas[0]))
	return nil
}
