package rules

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestTheSilenceOfATopicForFailuresIsNoFinding(t *testing.T) {
	now := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	for name, want := range map[string]bool{
		"orders": true, "mirrors": true, "terrors": true, "retrying-users": true,
		"orders-retry-5000": false, "orders.DLT": false, "dlq-archive": false, "orders_dead_letter": false, "orders.retry2": false,
		"__remote_log_metadata": false, "shop-totals-changelog": false, "shop-by-user-repartition": false, "docker-connect-offsets": false,
	} {
		topic := &admin.Topic{Name: name, Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}, End: 9000}}}
		out := &Report{}
		findSilent(out, &admin.Snapshot{At: now}, topic, &admin.Writes{
			Topic: name, End: 9000, Timestamp: now.Add(-5 * time.Minute),
			Before: admin.Activity{Known: true, For: 15 * time.Minute, Records: 9000},
		})
		if got := len(out.Signals) > 0; got != want {
			t.Errorf("%s: silent is %v, want %v", name, got, want)
		}
	}
}
