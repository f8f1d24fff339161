package inspect

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"kdrill/admin"
)

func TestBrokersNameThePartitionsThatLackThem(t *testing.T) {
	serves := func(id int32) admin.Broker { return admin.Broker{ID: id, Registered: true} }
	partition := func(id, leader int32, replicas, isr []int32) admin.Partition {
		return admin.Partition{ID: id, Leader: leader, Replicas: replicas, ISR: isr}
	}
	s := &admin.Snapshot{
		Brokers: []admin.Broker{serves(1), serves(2), serves(3)},
		Topics: []*admin.Topic{{Name: "orders", MinISR: 1, Partitions: []admin.Partition{
			partition(0, 1, []int32{1, 4}, []int32{1}),       // 4 is gone
			partition(1, 2, []int32{2, 3}, []int32{2}),       // 3 is behind
			partition(2, 1, []int32{1, 2, 3}, []int32{1, 2}), // 3 is behind, and either of the others can go
			partition(3, 3, []int32{3, 1}, []int32{3, 1}),
		}}},
	}
	type effect struct{ lacking, needed []string }
	got := map[int32]effect{}
	for _, b := range brokersOf(s) {
		got[b.ID] = effect{b.Lacking, b.Needed}
	}
	want := map[int32]effect{
		1: {[]string{}, []string{"orders/0"}}, 2: {[]string{}, []string{"orders/1"}}, 3: {[]string{"orders/1", "orders/2"}, []string{}}, 4: {[]string{"orders/0"}, []string{}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestRestartNowAgreesWithTheQuestionOfAFault(t *testing.T) {
	s := &admin.Snapshot{Mode: admin.ModeKRaft, Topics: []*admin.Topic{
		{Name: "audit", MinISR: 1, Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}}},
		{Name: "ledger", MinISR: 2, Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}}}},
		{Name: "orders", MinISR: 1, Partitions: []admin.Partition{{Leader: 3, Replicas: []int32{3, 2}, ISR: []int32{3, 2}}}},
		{Name: "secret", Partitions: []admin.Partition{{Leader: 4, Replicas: []int32{4, 2}, ISR: []int32{4, 2}}}},
	}}
	for id := range int32(4) {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id + 1, Registered: true})
	}
	var got []string
	for _, b := range brokersOf(s) {
		cells := b.row().Cells
		got = append(got, cells[len(cells)-1].Text)
	}
	want := []string{"no: 1 partition goes offline, 1 refuses writes; 1 replica: audit", "no: 1 partition refuses writes", "yes", "?"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAMuteAcceptsOnlyTheOutageOfATopicWithOneReplica(t *testing.T) {
	alone := admin.Partition{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}
	s := &admin.Snapshot{Mode: admin.ModeKRaft, Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}}
	s.Topics = []*admin.Topic{
		{Name: "old-a", MinISR: 1, Partitions: []admin.Partition{alone, alone}},
		{Name: "old-b", MinISR: 1, Partitions: []admin.Partition{alone}},
		{Name: "orders", MinISR: 1, Partitions: []admin.Partition{{Leader: 2, Replicas: []int32{2, 1}, ISR: []int32{2}}}},
	}
	for mute, want := range map[string]string{
		"unread:*":      "no: 3 partitions go offline; 1 replica: old-a and old-b",
		"fragile:old-a": "no: 1 partition goes offline; 1 replica: old-b",
		"fragile:*":     "yes",
	} {
		got := RestartVerdicts(s, []string{mute})
		if got[1].Text != want || got[2].Text != "no: 1 partition goes offline" {
			t.Errorf("with %s: got %v, want %q for broker-1", mute, got, want)
		}
	}
}

func TestRestartNowNeedsAWorkingQuorum(t *testing.T) {
	voters := []admin.Coordinator{{ID: 1, Role: "follower"}, {ID: 2, Role: "leader"}, {ID: 3, Error: "has not fetched for 9 s"}}
	for want, s := range map[string]*admin.Snapshot{
		"yes":                                   {Mode: admin.ModeZooKeeper, Watching: true},
		"?":                                     {Mode: admin.ModeZooKeeper},
		"no: check ZooKeeper first":             {Mode: admin.ModeZooKeeper, ZooKeeperSuspected: true},
		"no: check the controller quorum first": {Mode: admin.ModeKRaft, Controller: -1},
		"no: the quorum needs it":               {Mode: admin.ModeKRaft, Controller: 2, Coordinators: voters},
	} {
		s.Brokers = []admin.Broker{{ID: 1, Registered: true}}
		cells := brokersOf(s)[0].row().Cells
		if got := cells[len(cells)-1].Text; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyABrokerThatHasLeftIsToBeStarted(t *testing.T) {
	s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true, Error: "did not answer within 4 s"}, {ID: 2}}}
	s.Brokers = append(s.Brokers, admin.Broker{ID: 3, Error: admin.CutOff})
	for i, want := range []string{"check it: it may still run", "start it", "no: heal its connection first"} {
		b := brokersOf(s)[i]
		if cells := b.row().Cells; b.Serves || cells[len(cells)-1].Text != want {
			t.Errorf("%+v, want %q", cells, want)
		}
	}
}

func TestARestartIsUnknownWhileTopicsMayBeHidden(t *testing.T) {
	b := brokersOf(&admin.Snapshot{Mode: admin.ModeKRaft, Brokers: []admin.Broker{{ID: 1, Registered: true}}})[0]
	for isHidden, want := range map[bool]string{false: "yes", true: "?"} {
		b.MayHaveHidden = isHidden
		row := b.row()
		isExplained := strings.Contains(fmt.Sprint(row.Facts), "not allowed to see")
		if got := row.Cells[len(row.Cells)-1].Text; got != want || isExplained != isHidden {
			t.Errorf("got %q with the facts %v, want %q", got, row.Facts, want)
		}
	}
}
