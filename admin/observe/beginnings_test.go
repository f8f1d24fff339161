package observe

import (
	"testing"
	"time"

	"kdrill/admin"
)

// earlierReading is a saved reading in which broker-2 has been down for an hour, and the present, in which it is down, too.
type earlierReading struct {
	saved *admin.Snapshot
	world *world
}

func newEarlierReading(now time.Time) earlierReading {
	at, began := now.Add(-30*time.Second), now.Add(-time.Hour)
	orders := func() *admin.Topic {
		return &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}}}
	}
	saved := &admin.Snapshot{
		At: at, Gap: admin.Gap{From: at, To: now}, Mode: admin.ModeKRaft, ControllerEpoch: 4, Topics: []*admin.Topic{orders()},
		Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, GoneAt: began}}, Failures: []admin.Absence{{Broker: 2}},
	}
	saved.Judgement = admin.Judgement{At: at, Findings: []admin.Finding{
		{Kind: admin.Down, Subject: "broker-2", Since: began, SinceKind: admin.Observed},
		{Kind: admin.Offline, Subject: "orders", Since: began, SinceKind: admin.Observed},
		{Kind: admin.Stuck, Subject: "billing", Since: began, SinceKind: admin.Observed},
	}}

	w := worldWith(admin.Broker{ID: 1, Registered: true}, admin.Broker{ID: 2})
	w.recorded, w.TopicsAt, w.Topics["orders"] = saved, now, orders()
	w.quorum.controller, w.quorum.controllerEpoch = 101, 4
	return earlierReading{saved, w}
}

func (r earlierReading) lastFetched(broker int32, at time.Time) {
	r.world.quorum.observers = []admin.Coordinator{{ID: broker, Answered: at, HasStoppedFetching: true}}
}

// makeOffline leaves the partition only the replica of broker-2, in the epoch 0 then.
func (r earlierReading) makeOffline(epochNow int32) {
	r.saved.Topics[0].Partitions[0] = admin.Partition{Leader: -1, Replicas: []int32{2}}
	r.world.Topics["orders"].Partitions[0] = admin.Partition{Leader: -1, Replicas: []int32{2}, LeaderEpoch: epochNow}
}

func TestASavedBeginningHoldsOnlyIfItsStateHasLasted(t *testing.T) {
	now := time.Now()
	for name, test := range map[string]struct {
		change            func(earlierReading)
		isDown, isOffline bool // they keep their beginnings
	}{
		"nothing shows it":         {func(earlierReading) {}, false, false},
		"a recording has watched":  {func(r earlierReading) { r.saved.Gap = admin.Gap{} }, true, true},
		"it has fetched since":     {func(r earlierReading) { r.lastFetched(2, now.Add(-9*time.Second)) }, false, false},
		"it has not fetched since": {func(r earlierReading) { r.lastFetched(2, now.Add(-time.Minute)) }, true, false},
		"it is forgotten":          {func(r earlierReading) { r.lastFetched(1, now) }, true, false},
		"a new controller has never known it": {func(r earlierReading) {
			r.lastFetched(1, now)
			r.world.quorum.controllerEpoch++
		}, false, false},
		"ZooKeeper has the same epochs": {func(r earlierReading) { r.saved.Mode = admin.ModeZooKeeper }, true, false},
		"ZooKeeper has a new epoch": {func(r earlierReading) {
			r.saved.Mode, r.world.Topics["orders"].Partitions[0].LeaderEpoch = admin.ModeZooKeeper, 1
		}, false, false},
		"its partition has stayed offline": {func(r earlierReading) { r.makeOffline(0) }, true, true},
		"its partition is offline again":   {func(r earlierReading) { r.makeOffline(2) }, false, false},
	} {
		r := newEarlierReading(now)
		test.change(r)
		r.world.resume(now)

		for i, want := range []bool{test.isDown, test.isOffline, true} {
			if f := r.world.judgement.Findings[i]; f.Since.Before(now) != want {
				t.Errorf("%s: %s began %+v, want its saved beginning: %v", name, f.Subject, f.Beginning(), want)
			}
		}
		goneAt, failures := r.world.Brokers[2].GoneAt, r.world.currentFailures()
		if goneAt.IsZero() == test.isDown || (len(failures) == 0) == test.isDown {
			t.Errorf("%s: broker-2 left at %v with %+v, want the saved departure: %v", name, goneAt, failures, test.isDown)
		}
	}
}
