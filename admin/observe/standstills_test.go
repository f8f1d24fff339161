package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// ReplicaReading has the offsets of a partition at one second. Broker 3 has all records of the leader.
type ReplicaReading struct {
	Watermark, Leader, Follower int64
	IsDropped                   bool // broker 2, in the metadata
}

// PlayReadings returns the snapshots of a partition with 10 records a second. It is exported because the source of spans imports this
// package.
func PlayReadings(start time.Time, minISR int, readings []ReplicaReading) (all []*admin.Snapshot) {
	at := admin.TopicPartition{Topic: "orders"}
	w := newWorld(kclient.Config{})
	for _, id := range []int32{1, 2, 3} {
		w.Broker(id).Registered, w.Broker(id).Answered = true, start
	}
	w.Topic(at.Topic).MinISR = minISR
	w.change(at.Topic, 0, func(p *admin.Partition) {
		*p = admin.Partition{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, End: 5}
	})

	for second, r := range readings {
		now := start.Add(time.Duration(second) * time.Second)
		w.TopicsAt = now
		if r.IsDropped {
			w.change(at.Topic, 0, func(p *admin.Partition) { p.ISR = []int32{1, 3} })
		}
		w.noteWatermark(at, r.Watermark, now)
		w.applyOffset(at.Topic, 0, latest, r.Watermark, now)
		if second == 0 {
			w.change(at.Topic, 0, func(p *admin.Partition) { p.PerSecond = 10 })
		}
		w.noteComparisons(w.findSuspects(nil), logEnds{1: {at: r.Leader}, 2: {at: r.Follower}, 3: {at: r.Leader}}, now)
		all = append(all, w.snapshot(now))
	}
	return all
}

func TestAComparisonMayPrecedeTheSecondReadingOfAStandstill(t *testing.T) {
	start := time.Now()
	at := admin.TopicPartition{Topic: "orders"}
	w := newWorld(kclient.Config{})
	w.change(at.Topic, 0, func(p *admin.Partition) {
		*p = admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, End: 5, PerSecond: 10}
	})
	w.reread(at.Topic, 0, start)
	for second := range time.Duration(3) {
		now := start.Add((second + 1) * time.Second)
		w.noteLogEnds(1, map[admin.TopicPartition]int64{at: 6}, now.Add(-time.Millisecond))
		w.noteWatermark(at, 5, now)
		w.applyOffset(at.Topic, 0, latest, 5, now)
		if got := w.partitionHistory.Standstills[at]; !got.IsBlocked() || got.To.Sub(got.From) != now.Sub(start)-100*time.Millisecond {
			t.Fatalf("after %s: %+v", now.Sub(start), got)
		}
	}
}
