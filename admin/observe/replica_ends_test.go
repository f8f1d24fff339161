package observe

import (
	"reflect"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/observe/history"
)

func TestOnlyAnsweringBrokersAreAskedForTheShownReplicas(t *testing.T) {
	w := newShift().w
	w.Topics["bills"] = &admin.Topic{Name: "bills", Partitions: []admin.Partition{
		{ID: 0, Leader: 3, Replicas: []int32{3, 1}},
		{ID: 1, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
	}}
	for _, id := range []int32{1, 2} {
		w.Broker(id).Registered = true
		w.Broker(id).Answered = time.Now()
	}
	w.Broker(2).Error = "does not answer"
	got := w.reachableReplicas([]admin.TopicPartition{{Topic: "bills", Partition: 1}, {Topic: "deleted"}})
	if want := (map[int32]history.PartitionList{1: {{Topic: "bills", Partitions: []int32{1}}}}); !reflect.DeepEqual(got, want) {
		t.Errorf("asked %v, want %v", got, want)
	}
}
