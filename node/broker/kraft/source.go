package kraft

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/node/broker/state"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/token"
)

// Source is the state of a KRaft cluster. It reads the newest image. Of the changes, a broker itself asks the controllers
// only for internal topics and for producer IDs; those of clients are forwarded instead, see [Forwarder].
type Source struct {
	Images *image.Images
	Ask    func(context.Context, kmsg.Request) (kmsg.Response, error) // asks the active controller
	Epoch  func() int64                                               // of the broker's registration
	Hurry  func()                                                     // sends a heartbeat at once

	index index
}

var _ state.Source = (*Source)(nil)

// errForwarded reports a change that a broker must not make.
var errForwarded = errors.New("only the controllers change this")

// CreateTopic implements [state.Source]. The controllers choose the topic's ID.
func (s *Source) CreateTopic(ctx context.Context, name string, a layout.TopicAssignment, overrides map[string]string) error {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, -1, -1
	for _, id := range a.IDs() {
		p := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		p.Partition, p.Replicas = id, a.Replicas(id)
		t.ReplicaAssignment = append(t.ReplicaAssignment, p)
	}
	for key, value := range overrides {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = key, &value
		t.Configs = append(t.Configs, c)
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis, req.Topics = 7, 10_000, []kmsg.CreateTopicsRequestTopic{t}
	answer, err := s.Ask(ctx, req)
	if err != nil {
		return err
	}
	for _, t := range answer.(*kmsg.CreateTopicsResponse).Topics {
		if t.ErrorCode == kerr.TopicAlreadyExists.Code {
			return state.ErrExists
		}
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			if t.ErrorMessage != nil {
				err = fmt.Errorf("%w: %s", err, *t.ErrorMessage)
			}
			return err
		}
	}
	return nil
}

// Assignment implements [state.Source]. The version is always 0.
func (s *Source) Assignment(_ context.Context, topic string) (a layout.TopicAssignment, version int32, err error) {
	t := s.Images.Newest().Topic(topic)
	if t == nil {
		return a, 0, state.ErrMissing
	}
	a = layout.NewTopicAssignment(state.EncodeID(t.ID), nil)
	for id, p := range t.Partitions.All() {
		name := strconv.Itoa(int(id))
		a.Partitions[name] = p.Replicas
		if len(p.AddingReplicas) > 0 {
			a.Adding[name] = p.AddingReplicas
		}
		if len(p.RemovingReplicas) > 0 {
			a.Removing[name] = p.RemovingReplicas
		}
	}
	return a, 0, nil
}

// BeingDeleted implements [state.Source]. A topic of a KRaft cluster is deleted at once.
func (*Source) BeingDeleted(context.Context, string) (bool, error) { return false, nil }

// Assign and DeleteTopic implement [state.Source].
func (*Source) Assign(context.Context, string, layout.TopicAssignment, int32) error {
	return errForwarded
}
func (*Source) DeleteTopic(context.Context, string) error { return errForwarded }

// Overrides implements [state.Source].
func (s *Source) Overrides(_ context.Context, entity string) (map[string]string, error) {
	return maps.Clone(s.overrides(s.Images.Newest(), entity)), nil
}

// Override implements [state.Source]. Only a change that turns out to be unnecessary succeeds.
func (s *Source) Override(ctx context.Context, entity string, change func(map[string]string) (map[string]string, error)) error {
	now, err := s.Overrides(ctx, entity)
	if err != nil {
		return err
	}
	if _, err = change(now); errors.Is(err, state.ErrKeep) {
		return nil
	}
	if err == nil {
		err = errForwarded
	}
	return err
}

// OverridesChange implements [state.Source].
func (s *Source) OverridesChange(context.Context) (func(context.Context, func(string)) error, error) {
	from := s.Images.Newest()
	return func(ctx context.Context, take func(entity string)) error {
		return s.Images.Follow(ctx, from, func(old, now *image.Image) {
			for entity := range changedEntities(old, now) {
				take(entity)
			}
		})
	}, nil
}

// Brokers implements [state.Source].
func (s *Source) Brokers(context.Context) (ids []int32, err error) {
	for id, b := range s.Images.Newest().Brokers.All() {
		if !b.Fenced {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// BrokerEpoch implements [state.Source].
func (s *Source) BrokerEpoch(_ context.Context, id int32) (int64, error) {
	if b := s.Images.Newest().Brokers.Get(id); b != nil {
		return b.BrokerEpoch, nil
	}
	return 0, state.ErrMissing
}

// TakeProducerIDs implements [state.Source].
func (s *Source) TakeProducerIDs(ctx context.Context, broker int32) (first int64, err error) {
	req := kmsg.NewPtrAllocateProducerIDsRequest()
	req.BrokerID, req.BrokerEpoch = broker, s.Epoch()
	answer, err := s.Ask(ctx, req)
	if err != nil {
		return 0, err
	}
	block := answer.(*kmsg.AllocateProducerIDsResponse)
	if err := kerr.ErrorForCode(block.ErrorCode); err != nil {
		return 0, err
	}
	if block.ProducerIDLen != state.ProducerIDBlock {
		return 0, fmt.Errorf("the controller allocated %d producer IDs, not %d", block.ProducerIDLen, state.ProducerIDBlock)
	}
	return block.ProducerIDStart, nil
}

// LogDirFailed implements [state.Source]. Heartbeats contain the failed directories.
func (s *Source) LogDirFailed(context.Context, int32) error {
	s.Hurry()
	return nil
}

// Tokens implements [state.Source].
func (s *Source) Tokens(context.Context) (ids []string, err error) {
	for id := range s.Images.Newest().Tokens.All() {
		ids = append(ids, id)
	}
	return ids, nil
}

// Token implements [state.Source].
func (s *Source) Token(_ context.Context, id string) (token.Token, error) {
	if r := s.Images.Newest().Tokens.Get(id); r != nil {
		return token.FromRecord(r)
	}
	return token.Token{}, state.ErrMissing
}

// PutToken and RemoveToken implement [state.Source].
func (*Source) PutToken(context.Context, token.Token) error { return errForwarded }
func (*Source) RemoveToken(context.Context, string) error   { return errForwarded }

// FollowTokens implements [state.Source]. It begins with all tokens.
func (s *Source) FollowTokens(ctx context.Context, take func(id string)) error {
	return s.Images.Follow(ctx, image.New(), func(old, now *image.Image) {
		for c := range persistent.Diff(old.Tokens, now.Tokens) {
			take(c.Key)
		}
	})
}

// broker returns the name of a broker's configuration in the metadata log; that of all brokers is empty.
func brokerConfig(name string) string {
	if name == state.AllBrokers {
		return ""
	}
	return name
}

// resource returns the entity of a configuration, such as topics/orders, or "" if brokers do not need it.
func resource(kind int8, name string) string {
	switch {
	case kind == record.ResourceTopic:
		return "topics/" + name
	case kind == record.ResourceBroker && name == "":
		return "brokers/" + state.AllBrokers
	case kind == record.ResourceBroker:
		return "brokers/" + name
	}
	return ""
}
