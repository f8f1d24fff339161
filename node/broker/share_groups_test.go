package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/need"
)

// shareLock is how long a member may keep a record.
const shareLock = 3 * time.Second

// withShareGroups are the properties of a broker whose share groups are quick.
var withShareGroups = fmt.Sprintf(`group.share.heartbeat.interval.ms=100
group.share.record.lock.duration.ms=%d
share.coordinator.state.topic.num.partitions=6
share.coordinator.snapshot.update.records.per.snapshot=5
`, shareLock.Milliseconds())

// A workforce is a share group that remembers what it has acknowledged.
type workforce struct {
	*testCluster
	t     *testing.T
	group string

	mu   sync.Mutex
	done map[string]time.Time // accepted records, and when a broker first confirmed that
}

// work processes records until the context ends. It returns every fifth record once.
func (w *workforce) work(ctx context.Context) {
	var mu sync.Mutex
	failed := map[int32]error{}
	member := w.client(w.t, kgo.ShareGroup(w.group), kgo.ConsumeTopics("jobs"), kgo.ShareAckCallback(func(_ *kgo.Client, all kgo.ShareAckResults) {
		mu.Lock()
		defer mu.Unlock()
		for _, r := range all {
			if r.Err != nil {
				failed[r.Partition] = r.Err
			}
		}
	}))
	defer member.Close()
	for ctx.Err() == nil {
		var accepted []*kgo.Record
		for _, r := range member.PollRecords(ctx, 20).Records() {
			if r.Offset%5 == 0 && r.DeliveryCount() == 1 {
				r.Ack(kgo.AckRelease)
				continue
			}
			if r.AcquisitionDeadline().IsZero() {
				w.t.Errorf("the arrival of %s is unknown", r.Value)
			}
			// A member can poll records from its buffer after it has lost them to another member, so their arrival counts.
			arrived := r.AcquisitionDeadline().Add(-shareLock)
			if confirmed := w.accept(r, time.Time{}); !confirmed.IsZero() && arrived.After(confirmed) {
				w.t.Errorf("%s is delivered after it was acknowledged", r.Value)
			}
			r.Ack(kgo.AckAccept)
			accepted = append(accepted, r)
		}
		if member.FlushAcks(ctx) != nil {
			return
		}
		mu.Lock()
		for _, r := range accepted {
			if failed[r.Partition] == nil {
				w.accept(r, time.Now())
			}
		}
		clear(failed)
		mu.Unlock()
	}
}

// accept notes an accepted record, and returns the time of an earlier confirmation. A zero time means unconfirmed.
func (w *workforce) accept(r *kgo.Record, confirmed time.Time) (before time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	before = w.done[string(r.Value)]
	w.done[string(r.Value)] = cmp.Or(before, confirmed)
	return before
}

func (w *workforce) finished(n int) {
	w.t.Helper()
	w.eventually(fmt.Sprintf("%d records are processed", n), func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		return len(w.done) >= n
	})
}

// coordinator returns the broker with the state of the group for the partition of a topic.
func (w *workforce) coordinator(topic kadm.TopicID, partition int32) int32 {
	w.t.Helper()
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorType, req.CoordinatorKeys = 2, []string{fmt.Sprintf("%s:%s:%d", w.group, topic, partition)}
	resp, err := req.RequestWith(w.t.Context(), w.client(w.t))
	if err != nil || resp.Coordinators[0].ErrorCode != 0 {
		w.t.Fatalf("no share coordinator: %v, %+v", err, resp)
	}
	return resp.Coordinators[0].NodeID
}

// Members of a share group process records while the leader of a partition is killed, and then the coordinator of a state.
// No acknowledged record comes again, and none is left out.
func TestShareGroups(t *testing.T) {
	t.Parallel()
	c, _ := startKRaftWith(t, 1, 3, func(_ *testCluster, _ int32, properties string) string { return properties + withShareGroups })
	answer, err := c.admin(t).CreateTopic(t.Context(), 3, 3, map[string]*string{"min.insync.replicas": new("2")}, "jobs")
	if err != nil {
		t.Fatal(err, answer.ErrMessage)
	}
	c.awaitISR(t, "jobs", 3)
	w := &workforce{testCluster: c, t: t, group: "workers", done: map[string]time.Time{}}
	c.beginEarly(t, w.group)
	c.beginEarly(t, "java")

	producer := c.client(t)
	produce(t, producer, "jobs", 0, 200)
	ctx, stop := context.WithCancel(t.Context())
	var members sync.WaitGroup
	for range 4 { // more than partitions
		members.Go(func() { w.work(ctx) })
	}
	defer members.Wait()
	defer stop()
	w.finished(200)

	leader := c.partition(t, "jobs", 0).Leader
	c.kill(c.brokers[leader])
	produce(t, producer, "jobs", 200, 400)
	w.finished(400)
	c.start(c.brokers[leader])
	c.awaitBrokers(3)
	c.awaitISR(t, "jobs", 3)
	c.awaitISR(t, "__share_group_state", 3)

	c.kill(c.brokers[w.coordinator(answer.ID, 1)])
	produce(t, producer, "jobs", 400, 600)
	w.finished(600)
	c.awaitNoLag(t, w.group, 3)

	deletion := func() error {
		deleted, err := c.admin(t).DeleteGroups(t.Context(), w.group)
		return cmp.Or(err, deleted[w.group].Err)
	}
	c.eventually("the group is not deleted while it has members", func() bool { return errors.Is(deletion(), kerr.NonEmptyGroup) })
	stop()
	members.Wait()
	c.eventually("the group is deleted", func() bool { return deletion() == nil })

	java := append(need.Tool(t, "org.apache.kafka.tools.consumer.ConsoleShareConsumer"), "--bootstrap-server", strings.Join(c.seeds(), ","),
		"--topic", "jobs", "--group", "java", "--max-messages", "600", "--timeout-ms", fmt.Sprint(ample.Milliseconds()))
	out, err := exec.CommandContext(t.Context(), java[0], java[1:]...).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "Processed a total of 600 messages") {
		t.Errorf("Java's consumer: %v\n%s", err, out)
	}
}

// awaitNoLag waits until a share group has processed all records of n partitions.
func (c *testCluster) awaitNoLag(t *testing.T, group string, n int) {
	t.Helper()
	client := c.client(t)
	c.eventually(group+" has no lag", func() bool {
		req := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
		req.Groups = []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group}}
		lag, partitions := int64(0), 0
		for _, shard := range client.RequestSharded(t.Context(), req) {
			resp, ok := shard.Resp.(*kmsg.DescribeShareGroupOffsetsResponse)
			if !ok || len(resp.Groups) != 1 || len(resp.Groups[0].Topics) != 1 {
				return false
			}
			for _, p := range resp.Groups[0].Topics[0].Partitions {
				lag, partitions = lag+max(p.Lag, -p.Lag), partitions+1
			}
		}
		return lag == 0 && partitions == n
	})
}

// shareEverywhere reads the n records of a topic with 4 partitions in share groups that have any broker as coordinator.
func shareEverywhere(t *testing.T, c *testCluster, topic string, n int) {
	t.Helper()
	var groups sync.WaitGroup
	defer groups.Wait()
	for _, group := range []string{"shared-1", "shared-2", "shared-3", "shared-4"} {
		c.beginEarly(t, group)
		member := c.client(t, kgo.ShareGroup(group), kgo.ConsumeTopics(topic))
		groups.Go(func() {
			defer member.Close()
			poll(t, member, n)
			member.MarkAcks(kgo.AckAccept)
			if err := member.FlushAcks(t.Context()); err != nil {
				t.Errorf("%s: %v", group, err)
			}
			c.awaitNoLag(t, group, 4)
		})
	}
}

// beginEarly makes a share group begin with the first records.
func (c *testCluster) beginEarly(t *testing.T, group string) {
	t.Helper()
	c.configureGroup(t, group, "share.auto.offset.reset", "earliest")
}

// configureGroup changes one configuration of a group, and waits until a broker describes it.
func (c *testCluster) configureGroup(t *testing.T, group, name, value string) {
	t.Helper()
	if refused := c.tryToConfigure(t, group, name, value); refused != nil {
		t.Fatalf("%s of group %s: %s", name, group, *refused)
	}
	describe := kmsg.NewPtrDescribeConfigsRequest()
	describe.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group, ConfigNames: []string{name}}}
	c.eventually("the group's configuration is described", func() bool {
		resp, err := describe.RequestWith(t.Context(), c.client(t))
		return err == nil && len(resp.Resources[0].Configs) == 1 && *resp.Resources[0].Configs[0].Value == value
	})
}

// tryToConfigure returns why a group's configuration cannot be changed, or nil.
func (c *testCluster) tryToConfigure(t *testing.T, group, name, value string) (refused *string) {
	t.Helper()
	alter := kmsg.NewPtrIncrementalAlterConfigsRequest()
	alter.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}},
	}}
	resp, err := alter.RequestWith(t.Context(), c.client(t))
	if err != nil {
		t.Fatal(err)
	}
	return resp.Resources[0].ErrorMessage
}
