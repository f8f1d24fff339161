package registry

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/security"
	"kdrill/internal/sleep"
)

// store keeps the records of a registry in order.
type store interface {
	// write appends records, and returns the offset of the first one. After an error, they may still be appended, but not after later ones.
	write(ctx context.Context, records []*kgo.Record) (int64, error)
	// read passes the records up to an offset to apply. A record with this offset must exist.
	read(ctx context.Context, last int64, apply func(*kgo.Record)) error
}

// topic is the store in Kafka.
type topic struct {
	settings
	log    *slog.Logger
	client *kgo.Client
}

// retryEvery is short, because tests wait for the start of the registry, and the registry waits for the start of the brokers.
const retryEvery = 10 * time.Millisecond

func (s settings) connect(more ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(more,
		kgo.SeedBrokers(s.bootstrap...), kgo.ClientID("schema-registry"), kgo.DisableClientMetrics(), kgo.MetadataMinAge(retryEvery),
		kgo.RetryBackoffFn(func(fails int) time.Duration { return min(time.Duration(fails)*retryEvery, time.Second) }),
		kgo.RequestTimeoutOverhead(3*time.Second), // then it leaves a paused broker
		security.PinnedDialer(s.cluster),
	)...)
}

func openTopic(s settings, log *slog.Logger) (*topic, error) {
	client, err := s.connect(kgo.DefaultProduceTopic(s.topic), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0),
		kgo.ProduceRequestTimeout(5*time.Second), kgo.UnknownTopicRetries(-1), kgo.MaxBufferedRecords(2*mostVersions))
	return &topic{s, log, client}, err
}

func (t *topic) close() { t.client.Close() }

// create creates the topic unless it exists. It waits until enough brokers run.
func (t *topic) create(ctx context.Context) error {
	for fails := 1; ; fails++ {
		_, err := kadm.NewClient(t.client).CreateTopic(ctx, 1, t.replicas, map[string]*string{"cleanup.policy": new("compact")}, t.topic)
		if err == nil || errors.Is(err, kerr.TopicAlreadyExists) {
			return nil
		}
		if _, refused := errors.AsType[*kerr.Error](err); ctx.Err() != nil || refused && !kerr.IsRetriable(err) && !errors.Is(err, kerr.InvalidReplicationFactor) {
			return err
		}
		if fails%50 == 0 {
			t.log.Error("cannot create the topic yet", "topic", t.topic, "replicas", t.replicas, "err", err)
		}
		sleep.For(ctx, time.Duration(min(1+fails/10, 100))*retryEvery)
	}
}

func (t *topic) write(ctx context.Context, records []*kgo.Record) (int64, error) {
	results := make(chan error, len(records))
	for _, r := range records {
		t.client.Produce(ctx, r, func(_ *kgo.Record, err error) { results <- err })
	}
	for range records {
		select {
		case err := <-results:
			if errors.Is(err, kerr.UnknownTopicID) { // the topic was created again
				t.client.PurgeTopicsFromProducing(t.topic)
			}
			if err != nil {
				return 0, err
			}
		case <-ctx.Done(): // the client keeps waiting for a batch that it has sent
			return 0, ctx.Err()
		}
	}
	return records[0].Offset, nil
}

func (t *topic) read(ctx context.Context, last int64, apply func(*kgo.Record)) error {
	client, err := t.connect(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{t.topic: {0: kgo.NewOffset().AtStart()}}), kgo.FetchMaxWait(100*time.Millisecond))
	if err != nil {
		return err
	}
	defer client.Close()
	for ctx.Err() == nil {
		fetches := client.PollFetches(ctx)
		for r := range fetches.RecordsAll() {
			if r.Offset <= last {
				apply(r)
			}
			if r.Offset >= last {
				return nil
			}
		}
		if err := fetches.Err(); err != nil && !kerr.IsRetriable(err) {
			return err
		}
	}
	return ctx.Err()
}
