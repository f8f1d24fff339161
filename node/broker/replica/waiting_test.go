package replica

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

// A leader whose followers are silent has requests of every kind waiting. Whatever changes its role answers them at once.
func TestALeaderThatStepsDownAnswersAllWhoWait(t *testing.T) {
	requests := map[string]func(c *cluster, k key) int16{
		"produce acks=all": func(c *cluster, k key) int16 {
			return c.produce(1, k, -1, time.Minute, records("not replicated")).ErrorCode
		},
		"delete records": func(c *cluster, k key) int16 {
			got := c.deleteRecords(1, k, -1, time.Minute)
			if got.LowWatermark != -1 {
				c.t.Errorf("low watermark %d of a broker that does not lead", got.LowWatermark)
			}
			return got.ErrorCode
		},
		"fetch of a consumer": func(c *cluster, k key) int16 { return c.longPoll(k, -1) },
		"fetch of a follower": func(c *cluster, k key) int16 { return c.longPoll(k, 3) },
	}
	changes := map[string]struct {
		carryOut func(c *cluster, k key)
		want     int16
	}{
		"another leads": {func(c *cluster, k key) { c.elect(k, 2, 2) }, notLeader.Code},
		"stopped":       {func(c *cluster, k key) { c.halt(1, k) }, notLeader.Code},
		"shutdown":      {func(c *cluster, _ key) { c.brokers[1].shutDown() }, notLeader.Code},
	}
	for name, ask := range requests {
		for how, change := range changes {
			t.Run(name+"/"+how, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newCluster(t, 3)
					k := c.create("orders", 0, 1, 2, 3)
					c.mustProduce(1, k, -1, "replicated")
					c.settle()
					c.hang(1, true)
					answer, began := make(chan int16, 1), time.Now()
					go func() { answer <- ask(c, k) }()
					synctest.Wait()
					if len(answer) > 0 {
						t.Fatalf("answered %v before anything changed", kerr.ErrorForCode(<-answer))
					}
					change.carryOut(c, k)
					if got := <-answer; got != change.want {
						t.Errorf("answered %v, want %v", kerr.ErrorForCode(got), kerr.ErrorForCode(change.want))
					}
					if took := time.Since(began); took > 0 {
						t.Errorf("answered after %v", took)
					}
				})
			})
		}
	}
}

// A reader that knows the leader's epoch learns at once that another one has begun, even with the same leader.
func TestANewEpochEndsTheFetchesOfTheOneBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		k := c.create("orders", 0, 1, 2)
		c.settle()
		answer, began := make(chan int16, 1), time.Now()
		go func() {
			req := consumerFetch(k, 0)
			req.MaxWaitMillis, req.Topics[0].Partitions[0].CurrentLeaderEpoch = 60_000, 0
			answer <- c.brokers[1].Fetch(t.Context(), recode(req).(*kmsg.FetchRequest)).Topics[0].Partitions[0].ErrorCode
		}()
		synctest.Wait()
		c.elect(k, 1, 1, 2)
		if got := <-answer; got != kerr.FencedLeaderEpoch.Code || time.Since(began) > 0 {
			t.Errorf("answered %v after %v", kerr.ErrorForCode(got), time.Since(began))
		}
	})
}

func TestDeletionsDoNotWaitForABrokerThatLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		k := c.create("orders", 0, 1, 2, 3)
		c.mustProduce(1, k, -1, "first", "second")
		c.settle()
		c.brokers[3].kill()
		c.brokers[3].register(true) // its session has not ended yet
		answer := make(chan kmsg.DeleteRecordsResponseTopicPartition, 1)
		go func() { answer <- c.deleteRecords(1, k, -1, time.Minute) }()
		time.Sleep(5 * time.Second)
		if len(answer) > 0 {
			t.Fatalf("answered %+v while a replica has not deleted the records", <-answer)
		}
		ended := time.Now()
		c.brokers[3].register(false)
		c.brokers[1].MembersChanged()
		if got := <-answer; got.ErrorCode != 0 || got.LowWatermark != 2 || time.Since(ended) > 0 {
			t.Errorf("answered %+v after %v", got, time.Since(ended))
		}
	})
}

// shutDown ends a broker as SIGTERM does.
func (b *broker) shutDown() {
	b.mu.Lock()
	b.up, b.registered = false, false
	b.mu.Unlock()
	if err := b.Shutdown(b.c.t.Context()); err != nil {
		b.c.t.Error(err)
	}
	b.cancel()
	<-b.done
}

// register has the others see a broker as alive, or not.
func (b *broker) register(is bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.registered = is
}

func (c *cluster) deleteRecords(at int32, k key, offset int64, timeout time.Duration) kmsg.DeleteRecordsResponseTopicPartition {
	req := kmsg.NewPtrDeleteRecordsRequest()
	req.Version, req.TimeoutMillis = 2, int32(timeout.Milliseconds())
	req.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: k.Topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: k.Partition, Offset: offset}}}}
	return c.brokers[at].DeleteRecords(c.t.Context(), recode(req).(*kmsg.DeleteRecordsRequest)).Topics[0].Partitions[0]
}

// longPoll fetches from broker 1 after the only record, for a minute, as a follower or as a consumer (-1) of leaders only.
func (c *cluster) longPoll(k key, replica int32) int16 {
	req := consumerFetch(k, 1)
	req.Version = 10
	req.MaxWaitMillis, req.ReplicaID = 60_000, replica
	return c.brokers[1].Fetch(c.t.Context(), recode(req).(*kmsg.FetchRequest)).Topics[0].Partitions[0].ErrorCode
}
