package admin

import (
	"testing"
	"time"

	"kdrill/admin/values/zkstate"
)

func TestOnlyEvidenceShowsThatThereIsNoController(t *testing.T) {
	for name, test := range map[string]struct {
		snapshot  Snapshot
		isUnknown bool
	}{
		"none is elected":   {Snapshot{Mode: ModeKRaft, Controller: -1}, false},
		"an unknown mode":   {Snapshot{Controller: -1}, true},
		"not asked":         {Snapshot{Mode: ModeKRaft, Controller: -1, Unasked: true}, true},
		"a refused request": {Snapshot{Mode: ModeKRaft, Controller: -1, Unread: map[string]string{UnreadController: "denied"}}, true},
		"an earlier answer": {Snapshot{Mode: ModeKRaft, Controller: 1, Unasked: true}, false},
	} {
		if got := test.snapshot.ControllerUnknown(); got != test.isUnknown {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestAnEnsembleIsDescribedByItsAnswers(t *testing.T) {
	now := time.Unix(1e9, 0)
	hung := Coordinator{Role: "follower", Error: "hangs"}
	for want, test := range map[string]struct {
		mode   Mode
		nodes  []Coordinator
		leader string
	}{
		"1 of 1 ZooKeeper nodes serve": {nodes: []Coordinator{{Address: "a", Role: "standalone", Answered: now}}, leader: "a"},
		"1 of 2 ZooKeeper nodes serve": {nodes: []Coordinator{hung, {Address: "b", Role: "leader"}}, leader: "b"},
		"1 of 1 controllers serve":     {mode: ModeKRaft, nodes: []Coordinator{{Error: NoLeader}}},

		"1 of 2 ZooKeeper nodes failed, and not all have answered yet": {nodes: []Coordinator{{Error: "hangs"}, {}}},
	} {
		s := Snapshot{Mode: test.mode, Coordinators: test.nodes}
		if got := s.DescribeServing(); got != want || s.LeadingCoordinator() != test.leader || !s.HasAskedCoordinators() {
			t.Errorf("got %q and the leader %q, want %q and %q", got, s.LeadingCoordinator(), want, test.leader)
		}
	}
}

func TestABrokerCountsAsRemovedOnlyIfNothingNeedsIt(t *testing.T) {
	now := time.Unix(1e9, 0)
	long := Broker{ID: 2, GoneAt: now.Add(-time.Hour)}
	replica := []*Topic{{Name: "a", Partitions: []Partition{{Replicas: []int32{2}}}}}
	for name, test := range map[string]struct {
		snapshot  Snapshot
		broker    Broker
		isRemoved bool
	}{
		"it left long ago":     {broker: long, isRemoved: true},
		"it has just left":     {broker: Broker{ID: 2, GoneAt: now}},
		"it was just retired":  {broker: Broker{ID: 2, GoneAt: now, Retirement: "left"}, isRemoved: true},
		"it is back":           {broker: Broker{ID: 2, GoneAt: long.GoneAt, Registered: true}},
		"a supervisor has it":  {broker: Broker{ID: 2, GoneAt: long.GoneAt, expected: true}},
		"it has a replica":     {snapshot: Snapshot{Topics: replica}, broker: long},
		"no broker can report": {snapshot: Snapshot{Problem: "no broker answers"}, broker: long},
	} {
		test.snapshot.At = now
		if got := test.snapshot.Removed(&test.broker); got != test.isRemoved {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestTheTotalsOfAGroupLeaveOutWhatItDoesNotRead(t *testing.T) {
	read := GroupLag{Topic: "a", Committed: 5, Lag: 3, BehindMS: 1000, Trend: Trend{Least: 3}}
	old := GroupLag{Topic: "b", Committed: 5, Lag: 90, BehindMS: 60_000, Missed: 40, Trend: Trend{Least: 90, Blocked: true}}
	for name, change := range map[string]func(*GroupLag){
		"a deleted topic":  func(p *GroupLag) { p.Gone = true },
		"no commit":        func(p *GroupLag) { p.Committed = -1 },
		"a topic given up": func(p *GroupLag) { p.GivenUp, p.Lag = true, 0 },
	} {
		g := Group{Partitions: []GroupLag{read, old}}
		change(&g.Partitions[1])
		if g.Sum(); g.Lag != 3 || g.BehindMS != 1000 || g.Missed != 0 || g.Trend.Least != 3 {
			t.Errorf("%s: got %+v, want the totals of the other partition", name, g)
		}
	}
	if !read.Trend.Plus(old.Trend).Blocked || !old.Trend.Plus(read.Trend).Blocked {
		t.Error("one blocked partition does not block the group")
	}
}

func TestARestartReplacesStaticMembers(t *testing.T) {
	static, dynamic := []*Member{{ID: "1", InstanceID: "pod"}}, []*Member{{ID: "pod", ClientID: "pod"}}
	if !AreRestarts(static, static) || AreRestarts(nil, nil) || AreRestarts(dynamic, static) || AreRestarts(static, dynamic) {
		t.Error("only a member with the same instance id should count as a restart")
	}
	for want, r := range map[string]Rebalance{
		"rebalanced to 2 members":                       {LacksFormer: true, Members: 2},
		"a static member restarted without a rebalance": {LacksFormer: true, IsRestart: true},
		"pod restarted without a rebalance":             {Joined: []string{"pod"}, IsRestart: true},
		"pod joined":                                    {Joined: []string{"pod"}},
	} {
		if got := r.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestARateIsComparedOnlyWithAKnownOne(t *testing.T) {
	for want, r := range map[string]Rates{
		"unknown": {Before: 5, Now: -1}, "9.0/s": {Before: -1, Now: 9}, "5.0/s -> 9.0/s": {Before: 5, Now: 9, Direction: 1},
		"9.0/s, about as before": {Before: 8, Now: 9},
	} {
		if got := r.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAReplicaWasDroppedAtTheLaterOfTwoTimes(t *testing.T) {
	changed := time.Unix(1e9, 0)
	for _, seen := range []time.Time{{}, changed.Add(-time.Hour), changed.Add(time.Hour)} {
		s := &Snapshot{Brokers: []Broker{{ID: 2}}}
		s.Topics = []*Topic{{Name: "a", Partitions: []Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, ChangedAt: changed}}}}
		want := changed
		if !seen.IsZero() {
			s.Brokers[0].History.Drops = []Drop{{At: seen}}
		}
		if seen.After(changed) {
			want = seen
		}
		if got := s.DroppedAt(TopicPartition{Topic: "a"}, 2); !got.Equal(want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestAPartitionIsUnreadOnlyIfNothingIsKnownOfIt(t *testing.T) {
	s := &Snapshot{Brokers: []Broker{{ID: 1, Registered: true}}}
	for want, p := range map[Condition]Partition{
		ConditionUnknown: {Leader: -1, LeaderEpoch: -1, Replicas: []int32{1}},
		Leaderless:       {Leader: -1, LeaderEpoch: -1, Replicas: []int32{2}, ISR: []int32{2}},
	} {
		if got := s.StateOf(&Topic{MinISR: 1}, &p).Condition; got != want {
			t.Errorf("%+v: got %s, want %s", p, got, want)
		}
	}
}

func TestWhichBrokersTakeNewReplicas(t *testing.T) {
	for name, c := range map[string]struct {
		broker Broker
		want   bool
	}{
		"unknown directories": {Broker{Registered: true}, true},
		"one open directory":  {Broker{Registered: true, Dirs: []LogDir{{Cordoned: true}, {}}}, true},
		"only cordoned ones":  {Broker{Registered: true, Dirs: []LogDir{{Cordoned: true}}}, false},
		"it leaves":           {Broker{Registered: true, Retirement: Leaving}, false},
		"it is down":          {Broker{}, false},
	} {
		if got := c.broker.TakesReplicas(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestUnknownEligibleReplicasDifferFromKnownOnes(t *testing.T) {
	all := []*Eligible{nil, {LastLeader: 1}, {LastLeader: 2}, {LastLeader: 2, Replicas: []int32{1}}}
	for i, one := range all {
		for j, other := range all {
			if got := (&Partition{Eligible: one}).Same(&Partition{Eligible: other}); got != (i == j) {
				t.Errorf("%+v and %+v are the same: %t", one, other, got)
			}
		}
	}
}

func TestATransactionWithoutAKnownStartIsAsOldAsItWasObserved(t *testing.T) {
	now := time.Unix(1000, 0)
	open := OpenTransaction{Since: now.Add(-time.Minute), Seen: now, Owner: TransactionOwner{AskedAt: now}}
	if got := open.Age(); got != time.Minute {
		t.Errorf("got %v, want a minute", got)
	}
}

func TestASessionIsFoundByItsID(t *testing.T) {
	s := Snapshot{Sessions: zkstate.Sessions{List: []zkstate.Session{{ID: 1}, {ID: 2}}}}
	for id, want := range map[int64]bool{2: true, 3: false} {
		if got, exists := s.Session(id); exists != want || (exists && int64(got.ID) != id) {
			t.Errorf("%d: got %+v and %t, want %t", id, got, exists, want)
		}
	}
}
