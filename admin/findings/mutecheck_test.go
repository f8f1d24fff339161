package findings_test

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/findings/mutecheck"
)

func TestUselessMutesAreRecognised(t *testing.T) {
	s := &admin.Snapshot{
		Brokers: []admin.Broker{{ID: 12}},
		Topics:  []*admin.Topic{{Name: "orders", Partitions: make([]admin.Partition, 2)}},
		Groups:  []admin.Group{{ID: "billing"}},
	}
	for want, patterns := range map[string][]string{
		"never": {
			"skewed:broker-12", "down:12", "down:broker12", "hanging:orders", "hot:orders/0", "fragile: orders",
			"unavailable:zookeeper", "hot:a?",
		},
		"not now": {"down:broker-3", "stuck:orders", "stuck: billing", "stuck:bil.*", "hot:billing", "hanging:orders/2"},
		"": {
			"*:*", "*:billing", "down:*", "down:b*-1*2", "hanging:ord*", "hanging:*/1", "truncated:orders", "expiring:login",
			"fragile:cluster", "full:broker-12", "skewed:disk", "throttled:broker-12", "failed:sink", admin.AbandonedGroups,
		},
	} {
		for _, pattern := range patterns {
			got := ""
			if mutecheck.WhyNeverMatched(pattern) != "" {
				got += "never"
			}
			if len(mutecheck.FindIdle([]string{pattern}, s)) > 0 {
				got += "not now"
			}
			if got != want {
				t.Errorf("%s: %q, want %q", pattern, got, want)
			}
		}
	}
}
