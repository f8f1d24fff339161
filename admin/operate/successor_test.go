package operate

import (
	"testing"

	"kdrill/admin"
)

func TestABrokerThatCannotHearOfItsElectionIsNoSuccessor(t *testing.T) {
	s := &admin.Snapshot{Mode: admin.ModeZooKeeper, Controller: 1, Brokers: []admin.Broker{
		{ID: 1, Registered: true}, {ID: 2, Registered: true}, {ID: 3, Registered: true},
	}}
	cut := s.Without(admin.Missing{ID: 2, Broker: true, Apart: true, Peer: 1, HasPeer: true})
	p := &admin.Partition{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}}
	for want, s := range map[int32]*admin.Snapshot{2: s, 3: cut} {
		if next, _ := chooseSuccessor(s, p, 1, map[int32]int{}); next != want {
			t.Errorf("broker %d would lead, want %d", next, want)
		}
	}
}
