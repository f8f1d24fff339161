package observe

import (
	"reflect"
	"testing"
	"time"

	"kdrill/admin"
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
	if want := (map[int32]PartitionList{1: {{Topic: "bills", Partitions: []int32{1}}}}); !reflect.DeepEqual(got, want) {
		t.Errorf("asked %v, want %v", got, want)
	}
}

func TestANewEndChangesNeitherSnapshotsNorOtherBrokers(t *testing.T) {
	var h Brokers
	at := admin.TopicPartition{Topic: "bills"}
	h.NoteReplicaEnds(1, map[admin.TopicPartition]int64{at: 5}, time.Time{})
	h.NoteReplicaEnds(2, map[admin.TopicPartition]int64{at: 5}, time.Time{})
	published := h.ReplicaEnds
	h.NoteReplicaEnds(2, map[admin.TopicPartition]int64{at: 9}, time.Time{})
	if published[2][at].Offset != 5 || h.ReplicaEnds[1][at].Offset != 5 || h.ReplicaEnds[2][at].Offset != 9 {
		t.Errorf("published %v, now %v", published, h.ReplicaEnds)
	}
}
