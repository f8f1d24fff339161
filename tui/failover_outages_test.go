package tui_test

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/failover"
)

func TestAnOutageEndsWhenTheClusterChanged(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	changedAt := func(at time.Time) *admin.Snapshot {
		return &admin.Snapshot{Topics: []*admin.Topic{{Name: "bills", Partitions: []admin.Partition{{ChangedAt: at}}}}}
	}
	waiting := admin.Troubles{
		{Condition: admin.AwaitsFollower, Partitions: []admin.TopicPartition{{Topic: "bills"}}, Since: start, IsPassing: true},
	}
	open := failover.Outages{}.With(changedAt(time.Time{}), waiting, start.Add(25*time.Second))
	for name, c := range map[string]struct {
		changed   time.Time
		took      time.Duration
		isNotable bool
	}{
		"the console has learnt of it late": {start.Add(3 * time.Second), 3 * time.Second, false},
		"the cluster has recorded no time":  {time.Time{}, 30 * time.Second, true},
	} {
		got := open.With(changedAt(c.changed), nil, start.Add(30*time.Second))[0]
		if got.To.Sub(got.From) != c.took || got.IsNotable != c.isNotable {
			t.Errorf("%s: from %s to %s, notable: %v", name, got.From, got.To, got.IsNotable)
		}
	}
	if !open[0].IsNotable || !open[0].To.IsZero() {
		t.Errorf("after 25 s: %#v", open[0])
	}
}
