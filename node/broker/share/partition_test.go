package share

import (
	"context"
	"testing"

	"kdrill/node/broker/share/coordinator"
	"kdrill/node/broker/share/delivery"
)

// ledPartition has a leader epoch, and a stored state that starts at offset 0.
type ledPartition struct {
	Records
	States
	epoch int32
}

func (p *ledPartition) LeaderEpoch(string, int32) (int32, error) { return p.epoch, nil }

func (p *ledPartition) Read(context.Context, coordinator.Key, int32) (coordinator.Summary, []delivery.Batch, error) {
	return coordinator.Summary{}, nil, nil
}

// A move that removes a replica raises the epoch, and keeps the leader.
func TestANewLeaderEpochClosesOnlyTheOldState(t *testing.T) {
	led := &ledPartition{}
	l := New(Config{Records: led, States: led, Topic: func([16]byte) (string, bool) { return "jobs", true }})
	defer l.stop()
	open := func() *partition {
		p, err := l.open(coordinator.Key{Group: "workers"})
		if err != nil {
			t.Fatal(err)
		}
		l.background.Wait()
		return p
	}
	old := open()
	led.epoch++
	if next := open(); !old.closed || next.closed || open() != next {
		t.Errorf("closed: the old state %v, the new one %v", old.closed, next.closed)
	}
}
