package contract

import (
	"slices"
	"testing"

	"kdrill/admin"
)

func twoTopics() *admin.Snapshot {
	partition := func(perSecond float64) []admin.Partition {
		return []admin.Partition{{Leader: 1, Replicas: []int32{1, 2, 3, 4}, ISR: []int32{1, 2, 3}, PerSecond: perSecond}}
	}
	s := &admin.Snapshot{Topics: []*admin.Topic{
		{Name: "__consumer_offsets", Internal: true, Partitions: partition(3)},
		{Name: "orders", Partitions: partition(10)},
	}}
	for id := int32(1); id <= 3; id++ {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: true})
	}
	return s
}

func TestAKilledBrokerStaysInTheISRUntilTheClusterRemovesIt(t *testing.T) {
	d := Data{Snapshot: twoTopics().Without(admin.Missing{ID: 2, Broker: true})}
	topic, _ := d.Snapshot.Topic("orders")
	p := &topic.Partitions[0]

	if got := p.ReportedISR(); !slices.Equal(got, []int32{1, 2, 3}) {
		t.Errorf("the ISR is %v, want 1, 2 and 3", got)
	}
	for broker, want := range map[int32]ReplicaState{2: DownInISR, 3: InSync, 4: Out} {
		if got := d.Replica(topic, p, broker); got != want {
			t.Errorf("broker-%d is %s, want %s", broker, got, want)
		}
	}
}

func TestTheRateOfABrokerCountsNoInternalTopic(t *testing.T) {
	if got := Nodes(Data{Snapshot: twoTopics()})[0].In; got != 10 {
		t.Errorf("broker-1 gets %v records a second, want 10", got)
	}
}

func TestAnInternalTopicDoesNotMakeAnUnknownRateZero(t *testing.T) {
	s := twoTopics()
	s.Topics[1].Partitions[0].PerSecond = -1
	if got := Nodes(Data{Snapshot: s})[0].In; got >= 0 {
		t.Errorf("broker-1 gets %v records a second, want an unknown rate", got)
	}
}
