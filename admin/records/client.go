package records

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// kafkaClient is the part of [kgo.Client] that tails and producers use. A field of that type itself would make each importing
// package compile its generic queues again.
type kafkaClient interface {
	kmsg.Requestor
	Broker(id int) kmsg.Requestor
	Produce(ctx context.Context, r *kgo.Record, done func(*kgo.Record, error))
	OptValues(opt any) []any
	Close()
}

type franzClient struct{ *kgo.Client }

func newKafkaClient(opts []kgo.Opt, more ...kgo.Opt) (kafkaClient, error) {
	client, err := kgo.NewClient(slices.Concat(opts, more)...)
	if err != nil {
		return nil, err
	}
	return franzClient{client}, nil
}

func (c franzClient) Broker(id int) kmsg.Requestor { return c.Client.Broker(id) }
