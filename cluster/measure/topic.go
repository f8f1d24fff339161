package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/internal/sleep"
)

// Twin returns the name of the topic that clients use instead of the original one. It has the same partitions on the same brokers, and the same
// settings except for retention. It is deleted with its clients.
func Twin(topic string) string { return topic + twin }

const twin = ".kdrill"

// readTopic returns an error if a topic does not exist.
func readTopic(ctx context.Context, client *brokers, topic string) (kadm.TopicDetail, error) {
	topics, err := kadm.NewClient(client.Client).ListTopics(ctx, topic)
	if err == nil {
		err = topics[topic].Err
	}
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return kadm.TopicDetail{}, kclient.NoSuchTopic(topic)
	}
	if err != nil {
		return kadm.TopicDetail{}, fmt.Errorf("read topic %s: %w", topic, err)
	}
	return topics[topic], nil
}

// createTwins creates topics with the settings of another one. Unless they include its twin, test records go to the topic itself.
func createTwins(ctx context.Context, client *brokers, like kadm.TopicDetail, names []string, m mark) error {
	topic := like.Topic
	configs, err := client.configsOf(ctx, topic)
	if err != nil {
		return err
	}
	if !slices.Contains(names, Twin(topic)) && compacts(configs) {
		const text = "topic %s is compacted, so missing records would say nothing: measure on its twin, or write a sample with a key"
		return fmt.Errorf(text, topic)
	}
	for i, name := range names {
		if err := create(ctx, client, name, like, configs, m); err != nil {
			return cmp.Or(err, removeTopics(ctx, client, names[:i]))
		}
	}
	return nil
}

// checkTopic returns a topic if a client can work on the topic itself.
func checkTopic(ctx context.Context, client *brokers, topic string, c Client) (kadm.TopicDetail, error) {
	detail, err := readTopic(ctx, client, topic)
	if err != nil || !c.writesTestRecords() {
		return detail, err
	}
	return detail, createTwins(ctx, client, detail, nil, mark{})
}

func compacts(configs []kclient.ConfigEntry) bool {
	return slices.ContainsFunc(configs, func(c kclient.ConfigEntry) bool {
		return c.Name == "cleanup.policy" && strings.Contains(c.Value, "compact")
	})
}

// compacted returns which topics are compacted: missing records may have been deleted.
func compacted(ctx context.Context, client *brokers, topics []string) (map[string]bool, error) {
	found := map[string]bool{}
	for _, topic := range topics {
		configs, err := client.configsOf(ctx, topic)
		if err != nil {
			return nil, err
		}
		found[topic] = compacts(configs)
	}
	return found, nil
}

func create(ctx context.Context, client *brokers, name string, like kadm.TopicDetail, configs []kclient.ConfigEntry, m mark) error {
	remain := map[string]string{"cleanup.policy": "delete", "retention.ms": "-1", m.key: m.value} // a twin keeps all records
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, -1, -1
	for _, p := range like.Partitions.Sorted() {
		a := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		a.Partition, a.Replicas = p.Partition, p.Replicas
		t.ReplicaAssignment = append(t.ReplicaAssignment, a)
	}
	set := func(name, value string) {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = name, kmsg.StringPtr(value)
		t.Configs = append(t.Configs, c)
	}
	for _, c := range configs {
		if _, ours := remain[c.Name]; c.Source == kclient.SourceTopic && !c.Sensitive && !ours {
			set(c.Name, c.Value)
		}
	}
	for name, value := range remain {
		set(name, value)
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Topics = append(req.Topics, t)
	err := operate.OnceGone(ctx, func() error {
		resp, err := req.RequestWith(ctx, client)
		if err == nil && len(resp.Topics) == 1 {
			err = kerr.ErrorForCode(resp.Topics[0].ErrorCode)
			if message := resp.Topics[0].ErrorMessage; err != nil && message != nil {
				err = fmt.Errorf("%w: %s", err, *message)
			}
		}
		return err
	})
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("topic %s already exists: delete it if it is from an earlier measurement", t.Topic)
	}
	if err != nil {
		return fmt.Errorf("create topic %s: %w", t.Topic, err)
	}
	return nil
}

// removeTopics deletes the topics that exist.
func removeTopics(ctx context.Context, client *brokers, topics []string) error {
	for _, name := range topics {
		if _, err := client.configsOf(ctx, name); kclient.Withheld(err) { // the deletion needs ZooKeeper, too
			return err
		}
		deleted, err := kadm.NewClient(client.Client).DeleteTopic(ctx, name)
		if err == nil {
			err = deleted.Err
		}
		if err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition) {
			return fmt.Errorf("delete topic %s: %w", name, err)
		}
	}
	return nil
}

// readBack reads all partitions from a time to their current end, and returns their first offsets. If the client reads only committed records, no
// transaction may be open.
func readBack(ctx context.Context, client *kgo.Client, topics []string, since time.Time, found func(partition string, offset int64, value []byte)) (starts map[string]int64, err error) {
	admin := kadm.NewClient(client)
	var first, from, ends kadm.ListedOffsets
	err = settled(ctx, func() (err error) {
		var err2, err3 error
		first, err = admin.ListStartOffsets(ctx, topics...)
		from, err2 = admin.ListOffsetsAfterMilli(ctx, since.UnixMilli(), topics...)
		ends, err3 = admin.ListEndOffsets(ctx, topics...)
		return cmp.Or(err, err2, err3, first.Error(), from.Error(), ends.Error())
	})
	if err != nil {
		return nil, err
	}
	starts, left, all := map[string]int64{}, map[string]map[int32]kgo.Offset{}, 0
	ends.Each(func(end kadm.ListedOffset) {
		start, _ := first.Lookup(end.Topic, end.Partition)
		starts[nameOf(end.Topic, end.Partition)] = start.Offset
		if begin, _ := from.Lookup(end.Topic, end.Partition); begin.Offset < end.Offset {
			if left[end.Topic] == nil {
				left[end.Topic] = map[int32]kgo.Offset{}
			}
			left[end.Topic][end.Partition] = kgo.NewOffset().At(begin.Offset)
			all++
		}
	})
	if all == 0 {
		return starts, nil
	}
	client.AddConsumePartitions(left)
	for all > 0 {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil, fmt.Errorf("%s not read to the end", plural(all, "partition was", "partitions were"))
		}
		for _, e := range fetches.Errors() {
			if !kerr.IsRetriable(e.Err) {
				return nil, fmt.Errorf("%s: %w", nameOf(e.Topic, e.Partition), e.Err)
			}
		}
		fetches.EachRecord(func(r *kgo.Record) {
			end, _ := ends.Lookup(r.Topic, r.Partition)
			if r.Offset < end.Offset && !r.Attrs.IsControl() {
				found(nameOf(r.Topic, r.Partition), r.Offset, r.Value)
			}
			if r.Offset == end.Offset-1 {
				all--
			}
		})
	}
	return starts, nil
}

// spreading is how long brokers may not know a new topic.
const spreading = 5 * time.Second

// settled repeats a query while the error is temporary. A new leader, for example, does not know its offsets yet.
func settled(ctx context.Context, ask func() error) error {
	for begun := time.Now(); ; {
		err := ask()
		if !kerr.IsRetriable(err) || errors.Is(err, kerr.UnknownTopicOrPartition) && time.Since(begun) > spreading {
			return err
		}
		if sleep.For(ctx, 100*time.Millisecond) != nil {
			return err
		}
	}
}

// concluded waits until no transaction is open on the topics, because their records are not visible before.
func concluded(ctx context.Context, client *brokers, topics []string) error {
	admin := kadm.NewClient(client.Client)
	for {
		var stable, ends kadm.ListedOffsets
		err := settled(ctx, func() (err error) {
			var err2 error
			stable, err = admin.ListCommittedOffsets(ctx, topics...)
			ends, err2 = admin.ListEndOffsets(ctx, topics...)
			return cmp.Or(err, err2, stable.Error(), ends.Error())
		})
		if err != nil {
			return err
		}
		open := ""
		ends.Each(func(end kadm.ListedOffset) {
			if s, _ := stable.Lookup(end.Topic, end.Partition); s.Offset < end.Offset {
				open = nameOf(end.Topic, end.Partition)
			}
		})
		if open == "" {
			return nil
		}
		if sleep.For(ctx, 100*time.Millisecond) != nil {
			return fmt.Errorf("a transaction on %s is still open", open)
		}
	}
}

func plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

func nameOf(topic string, partition int32) string { return fmt.Sprintf("%s/%d", topic, partition) }

func topicOf(partition string) string {
	return partition[:max(0, strings.LastIndexByte(partition, '/'))]
}
