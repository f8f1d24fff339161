package survey

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
)

func TestOnlyAStoppedCleanerLeavesAnOversizedReplica(t *testing.T) {
	const mb = 1_000_000
	for name, c := range map[string]struct {
		policy, ratio string
		bytes         int64
		want          bool
	}{
		"the cleaner has died":                 {"compact", "0.5", 5000 * mb, true},
		"the active segment is full":           {"compact", "0.5", 150 * mb, false},
		"the cleaner waits for more records":   {"compact", "0.99", 2000 * mb, false},
		"retention deletes at different times": {"delete", "0.5", 5000 * mb, false},
	} {
		at := admin.TopicPartition{Topic: "state"}
		sizes := replicaSizes{1: {at: 20 * mb}, 2: {at: c.bytes}, 3: {at: 0}}
		large := sizes.largeReplicas(at.Topic, &admin.Partition{Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}})
		if len(large) != 1 || large[0].Broker != 2 || large[0].Smallest != 20*mb {
			t.Fatalf("%s: large replicas are %v", name, large)
		}
		configs := map[string]string{cleanupPolicy: c.policy, dirtyRatio: c.ratio, segmentBytes: "100000000"}
		if got := exceedsCompaction(large[0], configs); got != c.want {
			t.Errorf("%s: oversized is %t", name, got)
		}
	}
}

func TestMovesThatWillNotEnd(t *testing.T) {
	const step = 10 * time.Second
	for name, c := range map[string]struct {
		copied, written, copiedOfOther int64 // in each step
		after                          time.Duration
		want                           string
	}{
		"nothing is copied":          {after: 80 * time.Second, want: "its move to broker-2 has copied nothing for 1 min 20 s"},
		"a throttled move advances":  {copied: 10, written: 9, after: time.Hour},
		"it waits for another topic": {copiedOfOther: 10, after: time.Hour},
		"the producers are too quick": {
			copied: 10, written: 11, after: 5 * time.Minute, want: "its move to broker-2 copies less than the producers write",
		},
	} {
		begun := time.Now()
		moving := []admin.Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, Adding: 1}}
		s := &admin.Snapshot{TopicsAt: begun, Topics: []*admin.Topic{{Name: "videos", Partitions: moving}}}
		s.Survey.Copies = make([]admin.Copy, 2)
		for i := range int64(c.after/step) + 1 {
			r := &reader{now: begun.Add(time.Duration(i) * step)}
			own := admin.Copy{Topic: "videos", Broker: 2, Partitions: 1, Bytes: i * c.copied, Wanted: 100_000 + i*c.written}
			other := admin.Copy{Topic: "other", Broker: 2, Partitions: 1, Bytes: i * c.copiedOfOther, Wanted: 100_000}
			s.Survey.Copies = []admin.Copy{r.continueCopy(own, s.Survey.Copies[0]), r.continueCopy(other, s.Survey.Copies[1])}
			s.Survey.At = r.now
			s.At = r.now
		}
		judgement := findings.Judge(s, admin.Judgement{})
		got := ""
		if f := judgement.Find(admin.Unmoved, "videos"); f != nil {
			got = f.Summary
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
