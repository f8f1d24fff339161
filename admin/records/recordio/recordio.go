// Package recordio reads, writes and decodes records with the settings of a [kclient.Client]. All readers and writers of a client share
// one decoder, so each schema is requested once.
package recordio

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/optional"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// Decoder returns the decoder for the cluster's records. The client closes it.
func Decoder(c *kclient.Client) *schemas.Decoder {
	return c.SharedDecoder(newDecoder).(*schemas.Decoder)
}

func newDecoder(cfg kclient.Config, registry security.Server) kclient.Decoder {
	d, _ := schemas.New(registry) // it only fails for a URL that kclient.Open rejects
	d.Warn = cfg.Warn
	d.Use(cfg.Formats...)
	return d
}

// Tail returns a reader of one topic.
func Tail(c *kclient.Client, spec records.Spec) (*records.Tail, error) {
	spec.Decoder = Decoder(c)
	return RawTail(c, spec)
}

// RawTail is [Tail] without the decoder of the cluster.
func RawTail(c *kclient.Client, spec records.Spec) (*records.Tail, error) {
	opts, err := kclient.ClientOptions(c.Config())
	if err != nil {
		return nil, err
	}
	secure, err := c.Config().Security()
	if err != nil {
		return nil, err
	}
	spec.Committed, spec.Cluster = spec.Committed || secure.Committed, c
	spec.DescribeThrottle = func(ctx context.Context, delay time.Duration) string {
		return c.DescribeFetchThrottle(ctx, secure.User, delay)
	}
	return records.NewTail(spec, append(opts, kgo.SeedBrokers(c.Config().Bootstrap...))...), nil
}

// Producer returns a writer to one topic, which must exist. Without a topic, each record names its own. Keys get the partitioner of
// their topic.
func Producer(ctx context.Context, c *kclient.Client, spec records.Produce) (*records.Producer, error) {
	if err := c.Config().Allowed(); err != nil {
		return nil, err
	}
	if spec.Topic != "" {
		var denial error
		var asking background.Group
		asking.Go(func() { denial = c.MaySendForTopics(ctx, kmsg.Produce, spec.Topic) })
		err := checkTarget(ctx, c, spec)
		asking.Wait()
		if err = cmp.Or(err, denial); err != nil {
			return nil, err
		}
	}
	opts, err := kclient.ClientOptions(c.Config())
	if err != nil {
		return nil, err
	}
	spec.Cluster = c
	if spec.PartitionerOf == nil {
		spec.PartitionerOf = func(ctx context.Context, topic string) records.Partitioner {
			return NewSample(c, topic, SampleTimeout).Partitioner(ctx)
		}
	}
	return records.NewProducer(spec, append(opts, kgo.SeedBrokers(c.Config().Bootstrap...))...)
}

// CheckTopic returns an error if a topic to write to does not exist.
func CheckTopic(ctx context.Context, c *kclient.Client, topic string) error {
	return checkTarget(ctx, c, records.Produce{Topic: topic})
}

// checkTarget returns an error if the topic or partition to write to does not exist.
func checkTarget(ctx context.Context, c *kclient.Client, spec records.Produce) error {
	m, err := c.Metadata(ctx, spec.Topic)
	if err != nil {
		return err
	}
	lacksTarget := func(t kmsg.MetadataResponseTopic) bool { return len(t.Partitions) <= max(0, int(spec.Partition)) }
	if slices.ContainsFunc(m.Topics, lacksTarget) { // the producer confirms the opposite
		m = c.Confirmed(ctx, m)
	}
	for _, t := range m.Topics {
		if t.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			create := shell.Command("kdrill topic create", spec.Topic)
			if meant := c.SimilarTopic(ctx, spec.Topic); meant != "" {
				return fmt.Errorf("there is no topic %s: did you mean %s? Otherwise create it with %s", spec.Topic, meant, create)
			}
			return fmt.Errorf("there is no topic %s: create it with %s", spec.Topic, create)
		}
		if int(spec.Partition) >= len(t.Partitions) && len(t.Partitions) > 0 {
			return fmt.Errorf("topic %s has no partition %d, only 0 to %d", spec.Topic, spec.Partition, len(t.Partitions)-1)
		}
	}
	return nil
}

// Registry returns the cluster's schema registry.
func Registry(c *kclient.Client) (*schemas.Registry, error) {
	if r := Decoder(c).Registry(); r != nil {
		return r, nil
	}
	return nil, optional.UnsetError("no schema registry is known: " +
		"name it with --registry URL, or with schema.registry.url in the file of --command-config")
}
