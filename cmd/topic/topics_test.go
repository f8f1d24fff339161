package topic

import (
	"encoding/json"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/values/zkstate"
)

func TestAStoppedReplicaStaysInTheISRWithoutAQuorum(t *testing.T) {
	t.Parallel()
	s := &admin.Snapshot{
		Mode:    admin.ModeKRaft,
		Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}},
		Topics:  []*admin.Topic{{Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}}}}},
	}
	s = s.Without(admin.Missing{ID: 2, Broker: true, Halted: true}, admin.Missing{ID: 100, Voters: 1})
	if got := describeOut(s, &s.Topics[0].Partitions[0]); got != "2,3 (2 still in the ISR)" {
		t.Error(got)
	}
}

func TestUnknownTimesAreNull(t *testing.T) {
	t.Parallel()
	topic := &admin.Topic{Partitions: make([]admin.Partition, 1)}
	for _, value := range []any{
		newTopicJSON(&admin.Snapshot{}, topic),
		admin.Coordinator{},
		admin.Group{},
		zkstate.Sessions{},
	} {
		if out, err := json.Marshal(value); err != nil || strings.Contains(string(out), "0001-01-01") {
			t.Errorf("%T: %s, %v", value, out, err)
		}
	}
}
