package kclient

import (
	"context"
	"iter"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// ActiveProducer is the state of an idempotent or transactional producer in a partition.
type ActiveProducer = kmsg.DescribeProducersResponseTopicPartitionActiveProducer

// PartitionProducers are the producers of a partition, or why they are unknown.
type PartitionProducers struct {
	admin.TopicPartition
	Active []ActiveProducer
	Err    error
}

// ReadProducers returns the producers of some replicas of a broker. It sends one request, or none without partitions.
func ReadProducers(ctx context.Context, send Sender, partitions iter.Seq[admin.TopicPartition]) ([]PartitionProducers, error) {
	req := kmsg.NewPtrDescribeProducersRequest()
	for topic, ids := range idsByTopic(partitions) {
		req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: topic, Partitions: ids})
	}
	if len(req.Topics) == 0 {
		return nil, nil
	}
	resp, err := send(ctx, req)
	if err != nil {
		return nil, err
	}
	var all []PartitionProducers
	for _, t := range resp.(*kmsg.DescribeProducersResponse).Topics {
		for _, p := range t.Partitions {
			all = append(all, PartitionProducers{
				TopicPartition: admin.TopicPartition{Topic: t.Topic, Partition: p.Partition},
				Active:         p.ActiveProducers,
				Err:            Permission(ProtocolError(p.ErrorCode, p.ErrorMessage), resp.Key(), t.Topic),
			})
		}
	}
	return all, nil
}
