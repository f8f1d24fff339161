package contract

import (
	"testing"

	"kdrill/admin"
	"kdrill/themes"
)

func TestAPausedFollowerIsDrawnAsOutOnlyAfterItHasLeftTheISR(t *testing.T) {
	for want, isr := range map[string][]int32{themes.InSync: {1, 2}, themes.Out: {1}} {
		topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: isr}}}
		s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}, Topics: []*admin.Topic{topic}}
		d := Data{Snapshot: s.Without(admin.Missing{ID: 2, Broker: true, IsNotFetching: true})}
		if got := d.Replica(topic, &topic.Partitions[0], 2); got.Glyph().Text != want || got.String() != "paused" {
			t.Errorf("ISR %v: got %s %s, want %s paused", isr, got.Glyph().Text, got, want)
		}
	}
}
