package broker

import (
	"context"
	"iter"
	"maps"

	"kdrill/node/broker/group"
	"kdrill/node/broker/group/consumer"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/metadata"
	"kdrill/node/broker/replica"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/loggers"
)

// Groups are stored in the partitions of the offsets topic that this broker leads.

func (b *Broker) newGroups() *group.Coordinator {
	return group.New(group.Config{
		Shares:     b.groupShares,
		Partitions: func() int32 { return b.internals.Partitions(internaltopic.Offsets) },
		Store:      offsetsStore{b.replicas},
		Known: func(topic string, partition int32) bool {
			_, known := b.cache.Current().Partition(topic, partition)
			return known
		},
		Topics:   func() consumer.Topics { return groupTopics{b.cache.Current()} },
		Settings: groupSettings(b.settings.Values, b.member.groupConfig),
		Log:      b.loggers.Named(loggers.Group),
	})
}

// groupTopics are the topics that consumer groups can read: those with an id.
type groupTopics struct{ *metadata.Cluster }

func (t groupTopics) Version() int64 { return t.Cluster.Version }

func (t groupTopics) Topic(name string) (id [16]byte, partitions int32, ok bool) {
	topic := t.Topics[name]
	if topic == nil || topic.ID == [16]byte{} {
		return id, 0, false
	}
	return topic.ID, int32(len(topic.Partitions)), true
}

func (t groupTopics) Name(id [16]byte) (string, bool) { return t.TopicName(id) }

func (t groupTopics) Names() iter.Seq[string] { return maps.Keys(t.Topics) }

// offsetsStore stores the records of group coordinators.
type offsetsStore struct{ replicas *replica.Replicas }

func (s offsetsStore) Append(ctx context.Context, partition, epoch int32, batch []byte) (int64, error) {
	return s.replicas.AppendInternal(ctx, internaltopic.Offsets, partition, epoch, batch, nil)
}

func (s offsetsStore) Verify(ctx context.Context, partition int32, by group.Producer) (group.Append, error) {
	verified, err := s.replicas.Verify(ctx, replica.Verification{
		TransactionalID: by.TransactionalID, ProducerID: by.ID, ProducerEpoch: by.Epoch, Add: by.Add,
		Partitions: []log.TopicPartition{{Topic: internaltopic.Offsets, Partition: partition}},
	})
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, partition, epoch int32, batch []byte) (int64, error) {
		return s.replicas.AppendInternal(ctx, internaltopic.Offsets, partition, epoch, batch, verified)
	}, nil
}

func (s offsetsStore) Read(partition int32) iter.Seq2[[]byte, error] {
	return s.replicas.ReadInternal(internaltopic.Offsets, partition)
}

// lead informs the coordinators of a partition that this broker now leads.
func (b *Broker) lead(topic string, partition, leaderEpoch int32) {
	switch topic {
	case internaltopic.Offsets:
		b.groups.Lead(partition, leaderEpoch)
	case internaltopic.Transactions:
		b.transactions.Lead(partition, leaderEpoch)
	case internaltopic.ShareGroups:
		if b.shareStates != nil {
			b.shareStates.Lead(partition, leaderEpoch)
		}
	}
}

// resign informs the coordinators of a partition that this broker no longer leads.
func (b *Broker) resign(topic string, partition int32) {
	switch topic {
	case internaltopic.Offsets:
		b.groups.Resign(partition)
	case internaltopic.Transactions:
		b.transactions.Resign(partition)
	case internaltopic.ShareGroups:
		if b.shareStates != nil {
			b.shareStates.Resign(partition)
		}
	}
}
