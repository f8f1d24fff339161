package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/testkit/synctest"
)

func idleObservation(cfg kclient.Config) *observation {
	return &observation{Observer: New(cfg), world: newWorld(cfg), busy: map[string]bool{askMetadata: true}}
}

func TestDuringAFaultOnlyALargeClusterRestsAfterASlowAnswer(t *testing.T) {
	for partitions, want := range map[int]bool{16: true, 400: true, 401: false} {
		now := time.Now()
		o := idleObservation(kclient.Config{Local: true, Mode: admin.ModeKRaft})
		o.world.Sum.Partitions = partitions
		o.topics = rare{asked: now.Add(-repairEvery), every: time.Second, took: 100 * time.Millisecond}
		o.metadataForRepair(t.Context(), now)
		if got := o.topics.due(now, time.Second, 0); got != want {
			t.Errorf("%d partitions are read: %v", partitions, got)
		}
	}
}

func TestOnlyALocalClusterGetsRequestsBetweenPollsAndNotForLong(t *testing.T) {
	for name, c := range map[string]struct {
		isLocal              bool
		age                  time.Duration
		readsMetadata, pings bool
	}{
		"local":         {true, 0, true, true},
		"attached":      {false, 0, false, false},
		"after seconds": {true, 6 * time.Second, true, false},
		"after minutes": {true, 11 * time.Minute, false, false},
	} {
		since := time.Now().Add(-c.age)
		o := idleObservation(kclient.Config{Local: c.isLocal, Mode: admin.ModeKRaft})
		o.SetFaults([]admin.OrderedFault{{From: since}})
		*o.world.Broker(1) = admin.Broker{ID: 1, Registered: true, RegisteredAt: since, Error: "refuses connections"}
		if reads, pings := o.awaitRepair() != nil, o.awaitReturned() != nil; reads != c.readsMetadata || pings != c.pings {
			t.Errorf("%s: reads the metadata %v, pings %v", name, reads, pings)
		}
	}
}

func TestTheRequestsBetweenPollsOutlastAFaultForAMoment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for ago, want := range map[time.Duration]bool{time.Second: true, 3 * time.Second: false} {
			o := idleObservation(kclient.Config{Local: true, Mode: admin.ModeKRaft})
			o.SetFaults([]admin.OrderedFault{{From: time.Now().Add(-time.Minute), To: time.Now().Add(-ago)}})
			if got := o.awaitRepair() != nil; got != want {
				t.Errorf("%s after the end, it reads the metadata: %v", ago, got)
			}
		}
	})
}
