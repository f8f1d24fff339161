package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/cluster/drill/script"
	"kdrill/internal/sleep"
)

// testCluster is kdrill's own connection to the cluster of a check, which does not pass the proxy.
type testCluster struct {
	client *kgo.Client
	admin  *kadm.Client

	creating sync.Mutex
	created  map[string]bool
}

func dialCluster(bootstrap []string, pin *identity.Pin) (*testCluster, error) {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(bootstrap...), kgo.ClientID("kdrill-check"), kgo.MetadataMinAge(poll), security.PinnedDialer(pin),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ManualFlushing(), kgo.MaxBufferedRecords(2*script.MostSent),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(-1),
		kgo.RetryBackoffFn(func(int) time.Duration { return 5 * poll }),
	)
	if err != nil {
		return nil, err
	}
	return &testCluster{client: client, admin: kadm.NewClient(client), created: map[string]bool{}}, nil
}

// createTopics creates the topics that do not exist yet. Several libraries never read a topic that was missing when they subscribed.
func (c *testCluster) createTopics(ctx context.Context, topics ...string) {
	const partitions, mostTopics = 3, 100
	if len(topics) == 0 {
		return
	}
	c.creating.Lock()
	defer c.creating.Unlock()
	topics = slices.DeleteFunc(slices.Clone(topics), func(t string) bool { return c.created[t] })
	if len(topics) == 0 || len(c.created)+len(topics) > mostTopics {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	results, err := c.admin.CreateTopics(ctx, partitions, -1, nil, topics...)
	if err != nil {
		return // the next request tries again
	}
	for _, topic := range topics {
		c.created[topic] = true
		if results[topic].Err == nil {
			_ = c.awaitPartitions(ctx, topic, partitions) // the program asks again
		}
	}
}

// addPartition returns when all brokers and kdrill's own client know the new partition.
func (c *testCluster) addPartition(ctx context.Context, topic string, number int32) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	results, err := c.admin.UpdatePartitions(ctx, int(number)+1, topic)
	if err := cmp.Or(err, results.Error()); err != nil {
		return err
	}
	if err := c.awaitPartitions(ctx, topic, int(number)+1); err != nil {
		return err
	}
	for {
		c.client.ForceMetadataRefresh()
		if leader, _, err := c.client.PartitionLeader(topic, number); leader >= 0 && err == nil {
			return nil
		}
		if err := sleep.For(ctx, poll); err != nil {
			return err
		}
	}
}

// deleteRecords deletes all records of a topic, as retention does.
func (c *testCluster) deleteRecords(ctx context.Context, topic string) error {
	ends, err := c.admin.ListEndOffsets(ctx, topic)
	if err := cmp.Or(err, ends.Error()); err != nil {
		return err
	}
	results, err := c.admin.DeleteRecords(ctx, ends.Offsets())
	return cmp.Or(err, results.Error())
}

// skipRecords lets a group, or a program without one, continue behind all records of a topic.
func (c *testCluster) skipRecords(ctx context.Context, topic, group string) error {
	if group == "" {
		return c.deleteRecords(ctx, topic)
	}
	ends, err := c.admin.ListEndOffsets(ctx, topic)
	if err := cmp.Or(err, ends.Error()); err != nil {
		return err
	}
	return c.admin.CommitAllOffsets(ctx, group, ends.Offsets())
}

// replicasOf returns the names of the brokers of a partition.
func (c *testCluster) replicasOf(ctx context.Context, at waits.Partition) (leader string, followers []string, err error) {
	topics, err := c.admin.ListTopics(ctx, at.Topic)
	if err != nil {
		return "", nil, err
	}
	p := topics[at.Topic].Partitions[at.Number]
	for _, id := range p.Replicas {
		if name := fmt.Sprintf("broker-%d", id); id == p.Leader {
			leader = name
		} else {
			followers = append(followers, name)
		}
	}
	return leader, followers, nil
}

// restoreLeaders returns the leadership to brokers that have restarted. The controller would do this during a later case, whose result
// would then include the move of a leader or of the group's coordinator.
func (c *testCluster) restoreLeaders(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	elected, err := c.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil)
	for err != nil && sleep.For(ctx, 5*poll) == nil { // the killed broker may have been the controller
		c.client.ForceMetadataRefresh()
		elected, err = c.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil)
	}
	for topic, partitions := range elected {
		err = cmp.Or(err, c.awaitLeaders(ctx, topic, 0, func(p kmsg.MetadataResponseTopicPartition) bool {
			result, asked := partitions[p.Partition]
			return !asked || result.Err != nil || slices.Index(p.Replicas, p.Leader) == 0
		}))
	}
	if err != nil {
		return fmt.Errorf("kdrill could not elect the preferred leaders: %w", err)
	}
	return nil
}

// awaitPartitions waits until all brokers know the leaders of at least count partitions of a topic.
func (c *testCluster) awaitPartitions(ctx context.Context, topic string, count int) error {
	return c.awaitLeaders(ctx, topic, count, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader >= 0 })
}

type partitionTest func(kmsg.MetadataResponseTopicPartition) bool

// awaitLeaders waits until all brokers know at least count partitions of a topic, and the right leader of each.
func (c *testCluster) awaitLeaders(ctx context.Context, topic string, count int, isRight partitionTest) error {
	isWrong := func(p kmsg.MetadataResponseTopicPartition) bool { return !isRight(p) }
	knows := func(broker *kgo.Broker) bool {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
		m, err := request.RequestWith(ctx, broker)
		if err != nil {
			return true // a broker that is down learns it when it starts
		}
		return len(m.Topics) == 1 && len(m.Topics[0].Partitions) >= count && !slices.ContainsFunc(m.Topics[0].Partitions, isWrong)
	}
	for _, broker := range c.client.SeedBrokers() {
		for !knows(broker) {
			if err := sleep.For(ctx, poll); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
