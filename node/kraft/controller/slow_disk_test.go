package controller

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

func (c *cluster) expectFenced(want map[int32]bool) {
	c.Helper()
	synctest.Wait()
	for id, fenced := range want {
		if got := c.Image().Brokers.Get(id).Fenced; got != fenced {
			c.Errorf("broker %d is fenced: %v, want %v", id, got, fenced)
		}
	}
}

func TestOnlySilentBrokersAreFencedWhileNothingIsCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		alive := c.start(1, 1, -1)
		c.start(2, 1, -1)
		c.memory.hold(true)
		c.live(time.Minute, alive) // it would block if a heartbeat waited for a commit
		c.memory.hold(false)
		c.expectFenced(map[int32]bool{1: false, 2: true})
	})
}

func TestSessionLastsWhileAHeartbeatWaitsForItsCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		b, _ := c.register(1, 1, -1)
		c.memory.hold(true)
		answered := make(chan *kmsg.BrokerHeartbeatResponse, 1)
		go func() { answered <- b.beat(nil) }()
		c.live(time.Minute)
		if len(answered) > 0 {
			t.Fatal("the broker was unfenced before the commit")
		}
		c.memory.hold(false)
		if (<-answered).IsFenced {
			t.Error("the response fences the broker")
		}
		c.expectFenced(map[int32]bool{1: false})
		c.live(time.Minute)
		c.expectFenced(map[int32]bool{1: true})
	})
}
