package observe

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

func TestAHighWatermarkThatStandsStill(t *testing.T) {
	for name, tt := range map[string]struct {
		logEnd     int64
		watermarks []int64 // one in each second
		isrShrinks bool
		want       admin.Condition
	}{
		"idle":                      {logEnd: 5, watermarks: []int64{5, 5, 5, 5}, want: admin.Works},
		"below the leader's end":    {logEnd: 9, watermarks: []int64{5, 5, 5}, want: admin.AwaitsFollower},
		"for a moment":              {logEnd: 9, watermarks: []int64{5, 5}, want: admin.Works},
		"idle after it has risen":   {logEnd: 9, watermarks: []int64{5, 5, 5, 9, 9, 9, 9}, want: admin.Works},
		"until the follower leaves": {logEnd: 9, watermarks: []int64{5, 5, 5}, isrShrinks: true, want: admin.Works},
	} {
		now := time.Now()
		at := admin.TopicPartition{Topic: "orders"}
		w := newWorld(kclient.Config{})
		w.Broker(1).Registered = true
		w.Broker(2).Registered = true
		w.Topic(at.Topic).MinISR = 1
		w.change(at.Topic, 0, func(p *admin.Partition) {
			*p = admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, End: 5}
		})
		w.noteLogEnds(1, map[admin.TopicPartition]int64{at: tt.logEnd}, now)
		for _, watermark := range tt.watermarks {
			now = now.Add(time.Second)
			w.noteWatermark(at, watermark, now)
			w.applyOffset(at.Topic, 0, latest, watermark, now)
		}
		if tt.isrShrinks {
			w.change(at.Topic, 0, func(p *admin.Partition) { p.ISR = []int32{1} })
		}
		s := w.snapshot(now)
		got := s.StateOf(s.Topics[0], &s.Topics[0].Partitions[0]).Condition
		if got != tt.want || got.Fails() != (admin.Check(s).Why == "1 partition waits for a follower") {
			t.Errorf("%s: %s, with the health %+v", name, got, admin.Check(s))
		}
	}
}
