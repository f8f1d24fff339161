package operate

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestOnlyKRaftPlacesANewTopicOnABrokerThatIsDown(t *testing.T) {
	now := time.Unix(1e9, 0)
	for mode, want := range map[admin.Mode]int16{admin.ModeZooKeeper: 2, admin.ModeKRaft: 3} {
		s := &admin.Snapshot{At: now, Mode: mode, Controller: 1, Brokers: []admin.Broker{
			{ID: 1, Registered: true}, {ID: 2, Registered: true}, {ID: 3, GoneAt: now}, {ID: 4, GoneAt: now.AddDate(0, -1, 0)},
		}}
		for _, factor := range []int16{want, want + 1} {
			if _, err := (CreateTopic{Topic: "pay", Partitions: 1, ReplicationFactor: factor}).Plan(s); (err == nil) != (factor == want) {
				t.Errorf("%s with the replication factor %d: got the error %v", mode, factor, err)
			}
		}
	}
}

func TestAnElectionMovesALeaderOnlyToAPreferredReplicaInSync(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "pay", Partitions: []admin.Partition{
		{ID: 0, Leader: -1},
		{ID: 1, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
		{ID: 2, Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1}},
		{ID: 3, Leader: 1, Replicas: []int32{3, 2, 1}, ISR: []int32{1, 2, 3}},
	}}}}
	for broker, want := range map[int32]bool{1: false, 2: false, 3: true} {
		if got := MovesLeader(s, []int32{9, broker}); got != want {
			t.Errorf("broker %d: got %v", broker, got)
		}
	}
}
