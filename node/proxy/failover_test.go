package proxy

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps"
	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/need"
)

// A broker that is gone for one application is replaced, as after a real death: first nothing can be written to its
// partitions, and then another broker seems to lead them. Other applications notice nothing.
func TestAnotherBrokerTakesOver(t *testing.T) {
	need.Long(t, "waiting for a timeout")
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(6, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	p, _ := begin(t, t.TempDir(), freeport.One(t), cluster.ListenAddrs()...)
	connect := func(name string) *kgo.Client {
		c, err := kgo.NewClient(kgo.SeedBrokers(p.entry.address()), kgo.ClientID(name), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProduceRequestTimeout(time.Second), kgo.RequestTimeoutOverhead(time.Second),
			kgo.MetadataMinAge(10*time.Millisecond), kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		return c
	}
	write := func(ctx context.Context, c *kgo.Client) error {
		var all []*kgo.Record
		for partition := range int32(6) {
			all = append(all, &kgo.Record{Topic: "orders", Partition: partition})
		}
		return c.ProduceSync(ctx, all...).FirstErr()
	}
	leaders := func(c *kgo.Client) map[int32]int {
		topics, err := kadm.NewClient(c).ListTopics(t.Context(), "orders")
		if err != nil {
			t.Fatal(err)
		}
		count := map[int32]int{}
		topics.EachPartition(func(d kadm.PartitionDetail) { count[d.Leader]++ })
		return count
	}
	billing, shop := connect("billing"), connect("shop")
	for _, c := range []*kgo.Client{billing, shop} {
		if err := write(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	const failover = 700 * time.Millisecond
	var gone int32
	for gone = range leaders(billing) { // kfake chooses the leaders at random
		break
	}
	began := time.Now()
	for _, silent := range []bool{false, true} {
		f, err := p.faults.add(t.Context(), apps.Injection{
			Broker: &gone, Client: "billing", Silent: silent,
			Failover: int(failover.Milliseconds()),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := write(t.Context(), shop); err != nil {
			t.Errorf("%s: another client: %v", f, err)
		}
		if err := write(t.Context(), billing); err != nil {
			t.Errorf("%s: %v", f, err)
		}
		if took := time.Since(began); took < failover {
			t.Errorf("%s: everything was written after %v, before another broker took over", f, took)
		}
		if now := leaders(billing); now[gone] != 0 || now[gone+standIn] == 0 {
			t.Errorf("%s: leaders for the client: %v", f, now)
		}
		if now := leaders(shop); now[gone] == 0 || now[gone+standIn] != 0 {
			t.Errorf("%s: leaders for another client: %v", f, now)
		}
		p.faults.heal()
		if err := write(t.Context(), billing); err != nil { // the client has to look for the leaders again
			t.Errorf("%s: after the fault: %v", f, err)
		}
		if now := leaders(billing); now[gone] == 0 || now[gone+standIn] != 0 {
			t.Errorf("%s: leaders after the fault: %v", f, now)
		}
		began = time.Now()
	}
}
