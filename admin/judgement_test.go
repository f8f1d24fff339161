package admin_test

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/internal/sample"
)

func TestWhichMemberOfTheEnsembleANodeIs(t *testing.T) {
	tests := []struct {
		name   string
		where  admin.Mode
		node   admin.Missing
		member admin.Coordinator
		want   bool
	}{
		{"by its address", admin.ModeZooKeeper, admin.Missing{ID: -1, Address: "z1"}, admin.Coordinator{Address: "z1"}, true},
		{"another address", admin.ModeZooKeeper, admin.Missing{ID: -1, Address: "z2"}, admin.Coordinator{Address: "z1"}, false},
		{"broker 0 is no coordinator, which has no id", admin.ModeZooKeeper, admin.Missing{ID: 0}, admin.Coordinator{Address: "z1"}, false},
		{"no address is none", admin.ModeZooKeeper, admin.Missing{ID: 2}, admin.Coordinator{}, false},
		{"by its id where there are some", admin.ModeKRaft, admin.Missing{ID: 3}, admin.Coordinator{ID: 3, Address: "c3"}, true},
		{
			"another id at the same address", admin.ModeKRaft,
			admin.Missing{ID: 3, Address: "c2"},
			admin.Coordinator{ID: 2, Address: "c2"},
			false,
		},
		{
			"controller 0 at an address of its own", admin.ModeKRaft,
			admin.Missing{ID: 0, Address: "b0"},
			admin.Coordinator{ID: 0, Address: "c0"},
			true,
		},
		{
			"another one than controller 0", admin.ModeKRaft,
			admin.Missing{ID: 1, Address: "c0"},
			admin.Coordinator{ID: 0, Address: "c0"},
			false,
		},
	}
	for _, tt := range tests {
		if got := tt.node.Matches(tt.member, tt.where); got != tt.want {
			t.Errorf("%s: %t", tt.name, got)
		}
	}
}

func TestTheControllerIsMissingWithItsBroker(t *testing.T) {
	s := sample.Three()
	if got := s.Without(admin.Missing{ID: 1}).Controller; got != -1 {
		t.Errorf("the controller is still %d", got)
	}
	if got := s.Without(admin.Missing{ID: 2}).Controller; got != 1 {
		t.Errorf("the controller is %d, though another broker is missing", got)
	}
	gone := sample.Later(func(s *admin.Snapshot) { s.Brokers[1].Registered = false }).Without(admin.Missing{ID: 2, Halted: true})
	if gone.Brokers[1].Registered {
		t.Error("a broker that stands still is a member again")
	}
}

func TestTheLastInSyncIsAwaited(t *testing.T) {
	s := sample.Later(func(s *admin.Snapshot) {
		sample.Partition(s, 0).ISR, sample.Partition(s, 1).ISR, sample.Partition(s, 2).ISR = []int32{1}, []int32{2, 1}, []int32{3}
	}).Without(admin.Missing{ID: 1}, admin.Missing{ID: 2}, admin.Missing{ID: 3})
	if got, _ := s.Awaited(); len(got) != 2 || got[1] != 1 || got[3] != 1 {
		t.Errorf("%v", got)
	}
	led := sample.Later(func(s *admin.Snapshot) {
		sample.Partition(s, 0).ISR, sample.Partition(s, 1).ISR = []int32{1}, []int32{2}
	}).Without(admin.Missing{ID: 1})
	if got, _ := led.Awaited(); len(got) != 1 || got[1] != 1 {
		t.Errorf("one of two is led: %v", got)
	}
	next := sample.Later(func(s *admin.Snapshot) { sample.Partition(s, 0).ISR = []int32{1, 2} }).Without(admin.Missing{ID: 1})
	if got, _ := next.Awaited(); len(got) != 0 || !sample.Partition(next, 0).Offline() {
		t.Errorf("broker-2 serves and will lead, nothing waits for its return: %v", got)
	}
}

func TestWhatIsOfflineHasNoRate(t *testing.T) {
	s := sample.Three()
	for i := range 3 {
		sample.Partition(s, i).PerSecond = 449
	}
	dead := s.Without(admin.Missing{ID: 1}, admin.Missing{ID: 2})
	if got := dead.Topics[0].PerSecond; got != 449 {
		t.Errorf("one partition is led, its topic has %v/s", got)
	}
	if got := s.Without(admin.Missing{ID: 1}, admin.Missing{ID: 2}, admin.Missing{ID: 3}).Topics[0].PerSecond; got != -1 {
		t.Errorf("none is led, the topic has %v/s", got)
	}
}

func TestCompactedTopicsHaveAnUpperLimitOfRecords(t *testing.T) {
	for _, tt := range []struct {
		own, inherited, want string
	}{
		{"", "", "9 records"},
		{"", "delete", "9 records"},
		{"compact,delete", "delete", "at most 9 records"},
		{"", "compact", "at most 9 records"},
		{"delete", "compact", "9 records"},
	} {
		topic := &admin.Topic{
			Partitions: []admin.Partition{{End: 9}},
			Configs:    map[string]string{"cleanup.policy": tt.own}, Inherited: map[string]string{"cleanup.policy": tt.inherited},
		}
		if got := topic.Holds(); got != tt.want {
			t.Errorf("%+v: %s", tt, got)
		}
	}
}
