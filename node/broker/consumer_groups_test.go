package broker

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// withConsumerGroups are the properties of a broker with the groups of Kafka 4, whose members are quick.
const withConsumerGroups = `group.coordinator.rebalance.protocols=classic,consumer
group.consumer.heartbeat.interval.ms=100
group.consumer.migration.policy=bidirectional
`

// describeConsumers returns a consumer group, or nil while it has no coordinator.
func (c *testCluster) describeConsumers(t *testing.T, client *kgo.Client, group string) *kmsg.ConsumerGroupDescribeResponseGroup {
	t.Helper()
	req := kmsg.NewPtrConsumerGroupDescribeRequest()
	req.Groups = []string{group}
	ctx, cancel := context.WithTimeout(t.Context(), ample)
	defer cancel()
	resp, err := req.RequestWith(ctx, client)
	if err != nil || len(resp.Groups) != 1 || resp.Groups[0].ErrorCode != 0 {
		return nil
	}
	return &resp.Groups[0]
}

// A readership is a group whose members commit what they read, with a record of who has which partition.
type readership struct {
	*testCluster
	t            *testing.T
	topic, group string
	owners       *owners
	read         []*kgo.Record
}

func newReadership(t *testing.T, c *testCluster, topic string) *readership {
	c.create(t, topic, 6, nil)
	return &readership{testCluster: c, t: t, topic: topic, group: topic + "-readers", owners: &owners{of: map[int32]string{}, taken: map[string]int{}}}
}

func (r *readership) member(name string, opts ...kgo.Opt) *kgo.Client {
	told := func(tell func(string, []int32)) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, moved map[string][]int32) { tell(name, moved[r.topic]) }
	}
	return r.client(r.t, append(opts, kgo.ConsumerGroup(r.group), kgo.ConsumeTopics(r.topic), kgo.DisableAutoCommit(),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.HeartbeatInterval(100*time.Millisecond),
		kgo.OnPartitionsAssigned(told(r.owners.gain)), kgo.OnPartitionsRevoked(told(r.owners.lose)), kgo.OnPartitionsLost(told(r.owners.lose)))...)
}

func (r *readership) settled(want map[string]int) {
	r.t.Helper()
	r.eventually(fmt.Sprintf("partitions are shared as %v", want), func() bool { return fmt.Sprint(r.owners.counts()) == fmt.Sprint(want) })
}

// consume reads and commits until there are n records in all, each once.
func (r *readership) consume(n int, members ...*kgo.Client) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), ample)
	defer cancel()
	for len(r.read) < n && ctx.Err() == nil {
		for _, m := range members {
			turn, end := context.WithTimeout(ctx, 50*time.Millisecond)
			got := m.PollFetches(turn).Records()
			end()
			if err := m.CommitRecords(ctx, got...); err != nil {
				r.t.Fatal(err)
			}
			r.read = append(r.read, got...)
		}
	}
	checkOnce(r.t, r.read, n)
}

func (r *readership) untroubled() {
	r.t.Helper()
	r.owners.mu.Lock()
	defer r.owners.mu.Unlock()
	if len(r.owners.trouble) > 0 {
		r.t.Errorf("%q", r.owners.trouble)
	}
}

func TestConsumerGroups(t *testing.T) {
	t.Parallel()
	c := startClusterWith(t, 1, 3, func(_ *testCluster, _ int32, properties string) string { return properties + withConsumerGroups })
	t.Run("RollingUpgrade", c.testRollingUpgrade)
	t.Run("KilledCoordinator", c.testConsumersLoseCoordinator) // last: a broker is gone then
}

// Members of a consumer group come and go, and their coordinator is killed. No record is lost, and none is read twice.
func (c *testCluster) testConsumersLoseCoordinator(t *testing.T) {
	r, producer := newReadership(t, c, "orders"), c.client(t)
	first := r.member("first", kgo.ServerSideBalancer())
	r.settled(map[string]int{"first": 6})
	produce(t, producer, r.topic, 0, 100)
	r.consume(100, first)
	second, third := r.member("second", kgo.ServerSideBalancer()), r.member("third", kgo.ServerSideBalancer())
	r.settled(map[string]int{"first": 2, "second": 2, "third": 2})
	produce(t, producer, r.topic, 100, 200)
	r.consume(200, first, second, third)

	g := c.describeConsumers(t, producer, r.group)
	if g == nil || g.State != "Stable" || len(g.Members) != 3 || g.AssignorName != "uniform" {
		t.Errorf("described as %+v", g)
	}
	found := c.admin(t).FindGroupCoordinators(t.Context(), r.group)[r.group]
	if found.Err != nil {
		t.Fatal(found.Err)
	}
	c.kill(c.brokers[found.NodeID])
	produce(t, producer, r.topic, 200, 300)
	r.consume(300, first, second, third)
	c.eventually("another broker coordinates the group", func() bool {
		g := c.describeConsumers(t, producer, r.group)
		return g != nil && g.State == "Stable" && len(g.Members) == 3
	})
	if lost := r.owners.given("first") + r.owners.given("second") + r.owners.given("third"); lost > 5 {
		t.Errorf("%d partitions moved, though the members stayed", lost)
	}
	second.Close()
	r.settled(map[string]int{"first": 3, "third": 3})
	produce(t, producer, r.topic, 300, 400)
	r.consume(400, first, third)
	r.untroubled()
}

// An application with two instances moves to the new protocol and back, one instance after the other.
func (c *testCluster) testRollingUpgrade(t *testing.T) {
	r, producer := newReadership(t, c, "upgraded"), c.client(t)
	kind := func(want string) {
		t.Helper()
		c.eventually("the group is "+want, func() bool {
			groups, err := c.admin(t).ListGroups(t.Context())
			return err == nil && groups[r.group].GroupType+" "+groups[r.group].State == want
		})
	}
	sent := 0
	records := func(members ...*kgo.Client) {
		t.Helper()
		produce(t, producer, r.topic, sent, sent+50)
		sent += 50
		r.consume(sent, members...)
	}
	classic, modern := kgo.Balancers(kgo.CooperativeStickyBalancer()), kgo.ServerSideBalancer()
	a, b := r.member("a", classic), r.member("b", classic)
	r.settled(map[string]int{"a": 3, "b": 3})
	kind("classic Stable")
	records(a, b)
	a.Close()
	a = r.member("a2", modern)
	r.settled(map[string]int{"a2": 3, "b": 3})
	kind("consumer Stable")
	records(a, b)
	b.Close()
	b = r.member("b2", modern)
	r.settled(map[string]int{"a2": 3, "b2": 3})
	records(a, b)
	a.Close()
	a = r.member("a3", classic)
	r.settled(map[string]int{"a3": 3, "b2": 3})
	records(a, b)
	b.Close()
	r.settled(map[string]int{"a3": 6})
	kind("classic Stable")
	records(a)
	r.untroubled()
}
