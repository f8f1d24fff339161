package observe

import (
	"testing"

	"kdrill/admin"
)

func TestTheRoleOfAFollowerPrefersOneThatIsNotPaused(t *testing.T) {
	pause := func(broker, partition int32) admin.Missing {
		return admin.Missing{ID: broker, Broker: true, IsNotFetching: true, Partition: ordersPartition(partition)}
	}
	s := &admin.Snapshot{Controller: 1, Brokers: []admin.Broker{{ID: 1}, {ID: 2}, {ID: 3}}}
	s.Topics = []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{inSyncOn(1, 2, 3)}}}
	for name, tt := range map[string]struct {
		pauses []admin.Missing
		want   int32
	}{
		"no pause":          {nil, 2},
		"a paused follower": {[]admin.Missing{pause(2, 0)}, 3},
		"another partition": {[]admin.Missing{pause(2, 1)}, 2},
		"both are paused":   {[]admin.Missing{pause(2, 0), pause(3, 0)}, 2},
	} {
		if got, err := seenReplica(s.Without(tt.pauses...), "follower", "orders/0"); err != nil || got.Broker != tt.want {
			t.Errorf("%s: got %+v and the error %v, want broker %d", name, got, err, tt.want)
		}
	}
}
