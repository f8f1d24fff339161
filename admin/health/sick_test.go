package health

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/internal/sample"
)

func TestASickBrokerTroublesPartitionsThatLookWell(t *testing.T) {
	silent := sample.Later(func(s *admin.Snapshot) { s.Brokers[0].Error = "did not answer" })
	for name, s := range map[string]*admin.Snapshot{
		"silent": silent,
		"full":   sample.Three().Without(admin.Missing{ID: 1, IsFull: true}),
		"cut":    sample.Three().Without(admin.Missing{ID: 1, Apart: true, Peer: 2, HasPeer: true}),
		"paused": sample.Three().Without(admin.Missing{ID: 1, IsNotFetching: true}),
	} {
		troubles := TroublesOf(s)
		if len(troubles) == 0 {
			t.Fatalf("%s: no trouble", name)
		}
		isUnderReplicated := func(at admin.TopicPartition) bool {
			p, _ := s.Partition(at)
			return p.UnderReplicated() && !p.IsUnread()
		}
		if slices.ContainsFunc(troubles[0].Partitions, isUnderReplicated) {
			t.Errorf("%s: got %+v, want a trouble with all replicas in the ISR", name, troubles)
		}
	}
}

func TestWritesAreRefusedOnlyOnceTheISRHasShrunk(t *testing.T) {
	strict := sample.Later(func(s *admin.Snapshot) {
		s.Topics[0].MinISR = 3
		s.Topics[0].Partitions = s.Topics[0].Partitions[:1]
	})
	dead := admin.Missing{ID: 2, Broker: true}
	if got := Check(strict.Without(dead)).Why; !strings.Contains(got, "wait") {
		t.Errorf("before the cluster notices: got %q", got)
	}
	sample.Partition(strict, 0).ISR = []int32{1, 3}
	if got := Check(strict.Without(dead)).Why; got != "1 partition below min ISR: acks=all is refused" {
		t.Errorf("afterwards: got %q", got)
	}
}

func TestOnlyMembersShareAnAddress(t *testing.T) {
	at := func(id int32, host string, port int32) admin.Broker {
		return admin.Broker{ID: id, Host: host, Port: port, Registered: id < 5}
	}
	shared := SharedAddresses([]admin.Broker{at(1, "a", 1), at(2, "a", 2), at(3, "b", 1), at(4, "a", 1), at(5, "a", 1)})
	if len(shared) != 1 || fmt.Sprint(shared[0].Brokers) != "[1 4]" {
		t.Errorf("got %+v, want brokers 1 and 4", shared)
	}
}

func TestInternalTopicsCanBeLeftOutOfTheCounts(t *testing.T) {
	s := sample.Three()
	s.Topics = append([]*admin.Topic{{Name: admin.OffsetsTopic, Partitions: []admin.Partition{{Leader: -1}}}}, s.Topics...)
	s.Sum = s.Counted()
	if own := WithoutInternal(s); len(own.Topics) != 1 || own.Counted().Offline != 0 || own.PartitionCount() != 3 {
		t.Errorf("got %d topics with %+v", len(own.Topics), own.Counted())
	}
}
