package server

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/node/testkit/apache"
)

// Apache's brokers live on this controller, through the death of a broker and a restart of the controller.
func TestApachesBrokers(t *testing.T) {
	controller := format(t, 1)[0]
	controller.start()
	c := apache.Join(t, controller.address, []int32{2, 3}, "offsets.topic.replication.factor=2")
	admin, ctx := c.Admin(), t.Context()
	if resp, err := admin.CreateTopics(ctx, 3, 2, map[string]*string{"retention.ms": new("3600000")}, "orders"); err != nil || resp["orders"].Err != nil {
		t.Fatalf("%v %v", err, resp)
	}
	produce(t, c, "before")
	consume(t, c, 1)

	c.Stop(2, syscall.SIGKILL)
	c.Await("broker 3 leads everything", func() bool { return led(admin, func(p kadm.PartitionDetail) bool { return p.Leader == 3 }) })
	produce(t, c, "without broker 2")

	controller.stop()
	controller.start()
	produce(t, c, "after a restart of the controller")
	if resp, err := admin.CreateTopics(ctx, 1, 1, nil, "payments"); err != nil || resp["payments"].Err != nil {
		t.Fatalf("%v %v", err, resp)
	}
	c.Run(2)
	c.Await("broker 2 is in sync", func() bool { return led(admin, func(p kadm.PartitionDetail) bool { return len(p.ISR) == 2 }) })
	consume(t, c, 3)
	c.Stop(2, syscall.SIGTERM)
	if !strings.Contains(controller.text(), "may end") {
		t.Error("broker 2 stopped without asking the controller")
	}
}

// led reports whether all partitions of a topic are as wanted.
func led(a apache.Admin, wanted func(kadm.PartitionDetail) bool) bool {
	topics, err := a.ListTopics(context.Background(), "orders")
	for _, p := range topics["orders"].Partitions {
		if p.Err != nil || !wanted(p) {
			return false
		}
	}
	return err == nil && len(topics["orders"].Partitions) == 3
}

func produce(t *testing.T, c *apache.Cluster, value string) {
	t.Helper()
	client := c.Client(kgo.DefaultProduceTopic("orders"), kgo.RecordDeliveryTimeout(time.Minute), kgo.UnknownTopicRetries(-1))
	if err := client.ProduceSync(t.Context(), kgo.StringRecord(value)).FirstErr(); err != nil {
		t.Fatalf("produce %q: %v", value, err)
	}
}

// consume reads n records with a new group.
func consume(t *testing.T, c *apache.Cluster, n int) {
	t.Helper()
	client := c.Client(kgo.ConsumeTopics("orders"), kgo.ConsumerGroup(fmt.Sprint("group-", n)), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for n > 0 {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			t.Fatalf("%d records are missing", n)
		}
		n -= fetches.NumRecords()
	}
	if err := client.CommitUncommittedOffsets(ctx); err != nil {
		t.Errorf("commit: %v", err)
	}
}
