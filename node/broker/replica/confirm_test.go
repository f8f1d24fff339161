package replica

import (
	"errors"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// An isr that the controller shrinks without a new leader epoch commits the records that waited for the lost follower.
func TestConfirmedISRCommitsRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		k := c.create("orders", 0, 1, 2)
		c.settle()
		c.brokers[2].kill()
		c.mustProduce(1, k, 1, "a")
		confirm := func(leaderEpoch, partitionEpoch int32) int64 {
			c.brokers[1].Confirm(Confirmation{
				Topic: k.Topic, Partition: k.Partition, LeaderEpoch: leaderEpoch, PartitionEpoch: partitionEpoch, Replicas: []int32{1, 2, 3}, ISR: []int32{1},
			})
			_, hw := c.marks(1, k)
			return hw
		}
		if hw := confirm(7, 100); hw != 0 {
			t.Errorf("high watermark %d after a state of another leader epoch", hw)
		}
		if hw := confirm(0, 0); hw != 0 {
			t.Errorf("high watermark %d after an old state", hw)
		}
		if hw := confirm(0, 100); hw != 1 {
			t.Errorf("high watermark %d after the isr has shrunk", hw)
		}
		p := c.brokers[1].lookup(k)
		p.mu.Lock()
		defer p.mu.Unlock()
		if _, known := p.lead.followers[3]; !known || len(p.lead.followers) != 2 {
			t.Errorf("the leader knows the followers %v", p.lead.followers)
		}
	})
}

// A fetch that waits since before the controller removed its sender from the isr does not bring it back. A follower that
// has lost a log directory has such a fetch, and no longer follows.
func TestAnOldFetchDoesNotJoinTheISR(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		lost, kept := c.create("orders", 0, 1, 2), c.create("payments", 0, 1, 2)
		c.settle()
		follower := c.brokers[2].lookup(lost)
		follower.writer.Lock()
		follower.fail(errors.New("the disk is gone"))
		follower.writer.Unlock()
		c.brokers[2].fetchers.remove(follower)
		time.Sleep(time.Millisecond) // a fetch waits
		for _, k := range []key{lost, kept} {
			c.brokers[1].Confirm(Confirmation{Topic: k.Topic, Partition: k.Partition, PartitionEpoch: 100, Replicas: []int32{1, 2}, ISR: []int32{1}})
		}
		time.Sleep(2 * c.brokers[1].cfg.Settings.FetchWaitMax)
		for k, want := range map[key]int{lost: 1, kept: 2} {
			p := c.brokers[1].lookup(k)
			p.mu.Lock()
			if got := p.lead.maximal(); len(got) != want {
				t.Errorf("%s: isr %v, want %d members", k, got, want)
			}
			p.mu.Unlock()
		}
	})
}
