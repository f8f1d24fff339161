package tui_test

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/tui/failover"
)

func TestTheMarginNamesItsTopicIfOthersDiffer(t *testing.T) {
	short := []admin.Partition{{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}}}
	for minISR, want := range map[int]string{1: "In orders, they need 2 replicas", 2: "They need 2 replicas"} {
		topics := []*admin.Topic{{Name: "clicks", MinISR: minISR, Partitions: short}, {Name: "orders", MinISR: 2, Partitions: short}}
		got := new(failover.Story).Meaning(&admin.Snapshot{Topics: topics}, admin.Health{UnderReplicated: 2}, nil).Value
		if !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
