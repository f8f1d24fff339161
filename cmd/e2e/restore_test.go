package e2e

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/seed"
)

// backedUp is a cluster with an independent client.
type backedUp struct {
	*stage.Cluster
	t       *testing.T
	servers kgo.Opt
	client  *kgo.Client
	admin   *kadm.Client
}

func startBackedUp(t *testing.T) *backedUp { return startWithClient(t, prepare(t), "--brokers", "1") }

func startWithClient(t *testing.T, cluster *stage.Cluster, flags ...string) *backedUp {
	c := &backedUp{Cluster: cluster, t: t}
	c.Run(append(strings.Fields("up --wait --mode kraft --coordinators 1 --set broker.offsets.topic.num.partitions=2"), flags...)...)
	c.servers = kgo.SeedBrokers(c.Status().Bootstrap...)
	c.client = c.connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0), kgo.MetadataMinAge(10*time.Millisecond))
	c.admin = kadm.NewClient(c.client)
	return c
}

func (c *backedUp) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *backedUp) connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, c.servers)...)
	c.must(err)
	c.t.Cleanup(client.Close)
	return client
}

// savedTopic has the number of records in each partition.
type savedTopic struct {
	name, policy string
	ends         []int64
}

func (c *backedUp) create(topic savedTopic) {
	c.Run("topic", "create", topic.name, "-p", strconv.Itoa(len(topic.ends)), "--config", "cleanup.policy="+topic.policy)
}

func (c *backedUp) fill(random *rand.Rand, topic savedTopic) {
	values := [][]byte{nil, {}, []byte("two\nlines"), []byte("{\n  \"id\": 1.0\n}"), {0xff, 0, 0x1b}, []byte("größe")}
	var records []*kgo.Record
	for partition, end := range topic.ends {
		for i := range end {
			r := &kgo.Record{Topic: topic.name, Partition: int32(partition), Value: values[random.IntN(len(values))]}
			r.Key, r.Timestamp = fmt.Appendf(nil, "key %d/%d", partition, i), time.Now().Add(-time.Duration(random.IntN(1000))*time.Second)
			for range random.IntN(3) {
				r.Headers = append(r.Headers, kgo.RecordHeader{Key: "trace", Value: values[random.IntN(len(values))]})
			}
			records = append(records, r)
		}
	}
	c.must(c.client.ProduceSync(c.t.Context(), records...).FirstErr())
}

func (c *backedUp) records(topic savedTopic) (all []string) {
	ends, err := c.admin.ListEndOffsets(c.t.Context(), topic.name)
	c.must(err)
	total := 0
	ends.Each(func(end kadm.ListedOffset) { total += int(end.Offset) })

	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	reader := c.connect(kgo.ConsumeTopics(topic.name))
	defer reader.Close()
	for len(all) < total {
		fetches := reader.PollFetches(ctx)
		c.must(fetches.Err())
		for r := range fetches.RecordsAll() {
			all = append(all,
				fmt.Sprintf("%d@%d %d %#v %#v %#v", r.Partition, r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers))
		}
	}
	slices.Sort(all)
	return all
}

// commit gives a group random offsets in a share of the partitions, and always in the first one.
func (c *backedUp) commit(random *rand.Rand, group string, isShare bool, topics []savedTopic, share float64) {
	var offsets kadm.Offsets
	for _, topic := range topics {
		for partition, end := range topic.ends {
			if partition == 0 || random.Float64() < share {
				offsets.AddOffset(topic.name, int32(partition), random.Int64N(end+1), -1)
			}
		}
	}
	if !isShare {
		c.must(c.admin.CommitAllOffsets(c.t.Context(), group, offsets))
		return
	}
	altered, err := c.admin.AlterShareGroupOffsets(c.t.Context(), group, offsets)
	c.must(err)
	c.must(altered.Error())
}

// join lets one member of a group come and go, which gives the group its type.
func (c *backedUp) join(group, topic string, options ...kgo.Opt) {
	joined := make(chan bool, 1)
	member := c.connect(append(options, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) {
			select {
			case joined <- true:
			default:
			}
		}))...)
	<-joined
	member.Close()
}

// offsets returns the offsets of all groups. The keys show whether a group is a share group.
func (c *backedUp) offsets() map[string]int64 {
	all := map[string]int64{}
	listed, err := c.admin.ListGroups(c.t.Context())
	c.must(err)
	for group, g := range listed {
		if g.ProtocolType != "share" {
			fetched, err := c.admin.FetchOffsets(c.t.Context(), group)
			c.must(err)
			fetched.Each(func(o kadm.OffsetResponse) { all[fmt.Sprintf("%q %s/%d", group, o.Topic, o.Partition)] = o.At })
			continue
		}
		described, err := c.admin.DescribeShareGroupOffsets(c.t.Context(), group)
		c.must(err)
		described[group].Offsets.Each(func(o kadm.ShareOffset) {
			all[fmt.Sprintf("share %q %s/%d", group, o.Topic, o.Partition)] = o.StartOffset
		})
	}
	maps.DeleteFunc(all, func(_ string, offset int64) bool { return offset < 0 })
	return all
}

func (c *backedUp) save(dir, name string, args ...string) {
	c.must(os.WriteFile(filepath.Join(dir, name), []byte(c.Run(args...)), 0o600))
}

func (c *backedUp) restoreOffsets(dir string, want map[string]int64) {
	c.t.Helper()
	c.Run("group", "reset", "?*", "--from-file", filepath.Join(dir, "offsets.csv"), "--yes")
	if difference := cmp.Diff(want, c.offsets()); difference != "" {
		c.t.Errorf("the offsets differ after the restore (-saved +restored):\n%s", difference)
	}
}

// Random topics and groups are saved, damaged and restored, on their own cluster and on a new one.
func TestARestoreBringsBackWhatWasSaved(t *testing.T) {
	t.Parallel()
	random, dir := rand.New(rand.NewPCG(seed.New(t), 0)), t.TempDir()
	old := startBackedUp(t)
	var topics []savedTopic
	for i, policy := range []string{"delete", "compact", "compact,delete"} {
		topic := savedTopic{name: "topic-" + strconv.Itoa(i), policy: policy}
		for range 2 + random.IntN(3) {
			topic.ends = append(topic.ends, random.Int64N(12))
		}
		old.create(topic)
		old.fill(random, topic)
		topics = append(topics, topic)
	}

	old.join("classic", topics[0].name)
	old.join("consumer", topics[0].name, kgo.ServerSideBalancer())
	isShare := map[string]bool{"classic": false, "consumer": false, "a, \"b\" ": false, " spaced": false, "jobs": true, "more jobs": true}
	groups, read := slices.Sorted(maps.Keys(isShare)), map[string][]savedTopic{}
	for _, group := range groups {
		read[group] = topics[:1+random.IntN(len(topics))]
		old.commit(random, group, isShare[group], read[group], 0.5)
	}
	saved := old.offsets()
	old.save(dir, "offsets.csv", "group", "reset", "?*", "--export")

	for _, group := range groups {
		old.commit(random, group, isShare[group], read[group], 1)
	}
	old.Run("group", "delete", "more jobs", groups[random.IntN(4)])
	old.restoreOffsets(dir, saved)

	fresh := startBackedUp(t)
	for _, topic := range topics {
		old.save(dir, topic.name, "consume", topic.name, "-o", "json")
		fresh.create(topic)
		fresh.Wrap = []string{"sh", "-c", `exec "$@" <"$0"`, filepath.Join(dir, topic.name)}
		fresh.Run("produce", topic.name, "--input", "json", "--keep-partitions")
		fresh.Wrap = nil
		if difference := cmp.Diff(old.records(topic), fresh.records(topic)); difference != "" {
			t.Errorf("%s differs after the restore (-saved +restored):\n%s", topic.name, difference)
		}
	}
	fresh.restoreOffsets(dir, saved)
}
