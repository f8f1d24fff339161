package contract

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func TestAGroupDoesNotKeepUpWithAPartitionBelowMinISR(t *testing.T) {
	short := []admin.Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}}
	d := Data{Health: health.Health{Level: health.Broken}, Snapshot: &admin.Snapshot{
		Brokers: []admin.Broker{{ID: 1, Registered: true}},
		Topics:  []*admin.Topic{{Name: "logs", MinISR: 1, Partitions: short}, {Name: "orders", MinISR: 2, Partitions: short}},
	}}
	for topic, want := range map[string]string{"logs": "keeps up", "orders": "lag unknown"} {
		g := &admin.Group{ID: "billing", Partitions: []admin.GroupLag{{Topic: topic, Member: "m"}}}
		if got := d.Progress(g, ui.Cell{Text: "keeps up", Role: themes.Dim}).Text; got != want {
			t.Errorf("%s: %s", topic, got)
		}
	}
}
