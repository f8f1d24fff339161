package replica

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const perTopic = 100

// BenchmarkFailover kills one of three brokers and measures how long the others take to answer the LeaderAndIsr that
// gives them its partitions. The time for each partition is to stay the same, however many there are.
//
//	go test ./node/broker/replica -run '^$' -bench Failover -benchtime 1x
func BenchmarkFailover(b *testing.B) {
	for _, partitions := range []int{1000, 10_000, 50_000} {
		b.Run(fmt.Sprintf("partitions=%d", partitions), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				c := newCluster(b, 3)
				keys := c.createMany(partitions)
				c.brokers[3].kill()
				for _, k := range keys {
					s := c.states[k]
					s.isr = slices.DeleteFunc(slices.Clone(s.isr), func(id int32) bool { return id == 3 })
					s.leader, s.epoch, s.version = s.isr[0], s.epoch+1, s.version+1
				}
				b.StartTimer()
				c.publishAll(keys)
				b.StopTimer()
				c.brokers[1].kill()
				c.brokers[2].kill()
				b.StartTimer()
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N)/float64(partitions), "µs/partition")
		})
	}
}

// createMany makes partitions that three brokers lead in turn, and waits until all of them were fetched.
func (c *cluster) createMany(partitions int) (keys []key) {
	for i := range partitions {
		k := key{Topic: fmt.Sprintf("t%04d", i/perTopic), Partition: int32(i % perTopic)}
		first := int32(i % 3)
		replicas := []int32{first + 1, (first+1)%3 + 1, (first+2)%3 + 1}
		id := [16]byte{1}
		copy(id[1:], k.Topic)
		c.states[k] = &state{topicID: id, replicas: replicas, isr: slices.Clone(replicas), leader: replicas[0]}
		keys = append(keys, k)
	}
	for _, b := range c.brokers {
		go func() {
			for { // more than it has room for
				select {
				case <-b.led:
				case <-c.t.Context().Done():
					return
				}
			}
		}()
	}
	c.publishAll(keys)
	for _, b := range c.brokers {
		for !b.everyoneFetched() {
			time.Sleep(10 * time.Millisecond)
		}
	}
	return keys
}

func (b *broker) everyoneFetched() bool {
	return !slices.ContainsFunc(b.partitions(), func(p *partition) bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.lead == nil {
			return false
		}
		for _, r := range p.lead.followers {
			if r.end < 0 {
				return true
			}
		}
		return false
	})
}

// publishAll sends every broker the states of all partitions in one request, as a controller does.
func (c *cluster) publishAll(keys []key) {
	var work sync.WaitGroup
	for _, b := range c.brokers {
		if !b.up {
			continue
		}
		req := kmsg.NewPtrLeaderAndISRRequest()
		req.Version, req.ControllerEpoch, req.BrokerEpoch = 7, 1, b.epoch
		for _, k := range keys {
			one := c.leaderAndISR(k, *c.states[k], b).TopicStates[0]
			if n := len(req.TopicStates); n == 0 || req.TopicStates[n-1].Topic != k.Topic {
				req.TopicStates = append(req.TopicStates, one)
				continue
			}
			t := &req.TopicStates[len(req.TopicStates)-1]
			t.PartitionStates = append(t.PartitionStates, one.PartitionStates...)
		}
		work.Go(func() {
			resp := b.LeaderAndISR(c.t.Context(), req)
			for _, t := range resp.Topics {
				for _, p := range t.Partitions {
					if p.ErrorCode != 0 {
						c.t.Errorf("partition %d refused: %d", p.Partition, p.ErrorCode)
					}
				}
			}
		})
	}
	work.Wait()
}

// BenchmarkAcksAllBesideIdle writes to one partition with acks=all, one record at a time, while brokers replicate many
// others that nobody writes to. These are to cost nothing.
//
//	go test ./node/broker/replica -run '^$' -bench BesideIdle -benchtime 2000x
func BenchmarkAcksAllBesideIdle(b *testing.B) {
	for _, partitions := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprintf("partitions=%d", partitions), func(b *testing.B) {
			c := newCluster(b, 3)
			k := c.createMany(partitions)[0]
			for _, broker := range c.brokers {
				for broker.looksAtAll() {
					time.Sleep(10 * time.Millisecond)
				}
			}
			b.ReportAllocs()
			b.ResetTimer()
			for range b.N {
				c.mustProduce(1, k, -1, "x")
			}
		})
	}
}

// looksAtAll reports whether a follower's session still has much to look at.
func (b *broker) looksAtAll() bool {
	b.sessions.mu.Lock()
	defer b.sessions.mu.Unlock()
	for _, s := range b.sessions.byID {
		s.feed.mu.Lock()
		many := len(s.feed.items) > 10
		s.feed.mu.Unlock()
		if many {
			return true
		}
	}
	return false
}
