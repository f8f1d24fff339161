package internaltopic

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"kdrill/internal/sleep"
	"kdrill/node/broker/metadata"
)

// The internal topics.
const (
	Offsets      = "__consumer_offsets"
	Transactions = "__transaction_state"
	ShareGroups  = "__share_group_state"
)

// Is reports whether a topic is an internal one.
func Is(topic string) bool {
	return topic == Offsets || topic == Transactions || topic == ShareGroups
}

// Sizes knows the numbers of partitions of the internal topics, which determine the partition of each id. It reads them
// from the topics' assignments: the metadata omits partitions that never had a leader, so its numbers could change. The
// number is read once in the life of a topic. Partitions added later do not count, because ids would then be separated
// from their records.
type Sizes struct {
	cache *metadata.Cache
	read  func(ctx context.Context, topic string) (partitions int32, err error)
	log   *slog.Logger

	mu     sync.Mutex
	counts map[string]count
}

// count is the number of partitions of the topic with an id.
type count struct {
	id         [16]byte
	partitions int32
}

// NewSizes returns Sizes without any numbers. read returns the number of partitions assigned to a topic.
func NewSizes(cache *metadata.Cache, read func(context.Context, string) (int32, error), log *slog.Logger) *Sizes {
	return &Sizes{cache: cache, read: read, log: log, counts: map[string]count{}}
}

// Partitions returns the number of partitions of an internal topic, or 0 while the topic does not exist or the number
// is unknown.
func (t *Sizes) Partitions(topic string) int32 {
	return t.of(t.cache.Current(), topic)
}

func (t *Sizes) of(cluster *metadata.Cluster, topic string) int32 {
	known := cluster.Topics[topic]
	if known == nil {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if c := t.counts[topic]; c.id == known.ID {
		return c.partitions
	}
	return 0
}

// PartitionFor returns the partition of an internal topic for an id, or -1 while it is unknown.
func (t *Sizes) PartitionFor(topic, id string) int32 {
	n := t.Partitions(topic)
	if n <= 0 {
		return -1
	}
	return PartitionOf(id, n)
}

// retryCount is the pause after a failed attempt to read a number.
const retryCount = 100 * time.Millisecond

// Run reads the numbers of partitions of new internal topics, until ctx ends.
func (t *Sizes) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		var fresh *metadata.Topic
		err := t.cache.Wait(ctx, func(c *metadata.Cluster) bool {
			fresh = t.uncounted(c)
			return fresh != nil
		})
		if err != nil {
			return err
		}
		n, err := t.read(ctx, fresh.Name)
		if err != nil {
			t.log.Debug("cannot read the number of partitions, trying again", "topic", fresh.Name, "err", err)
			_ = sleep.For(ctx, retryCount)
			continue
		}
		t.mu.Lock()
		t.counts[fresh.Name] = count{fresh.ID, n}
		t.mu.Unlock()
	}
	return ctx.Err()
}

func (t *Sizes) uncounted(c *metadata.Cluster) *metadata.Topic {
	for _, name := range []string{Offsets, Transactions, ShareGroups} {
		if c.Topics[name] != nil && t.of(c, name) == 0 {
			return c.Topics[name]
		}
	}
	return nil
}
