package admin_test

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/values/logs"
)

// offline returns a cluster whose only partition has its replicas on the brokers 1 to 3. Those without an ending run.
func offline(p admin.Partition, allowsUnclean bool, endings map[int32]admin.Ending) (*admin.Snapshot, *admin.Topic) {
	p.Leader, p.LeaderEpoch, p.Replicas = -1, 4, []int32{1, 2, 3}
	s := &admin.Snapshot{Mode: admin.ModeKRaft, Controller: 4}
	s.Topics = []*admin.Topic{{Name: "orders", MinISR: 2, AllowsUnclean: allowsUnclean, Partitions: []admin.Partition{p}}}
	var missing []admin.Missing
	for id := int32(1); id <= 4; id++ {
		ending, isDown := endings[id]
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: !isDown})
		if isDown {
			missing = append(missing, admin.Missing{ID: id, Broker: true, Ending: ending})
		}
	}
	s = s.Without(missing...)
	return s, s.Topics[0]
}

func eligible(lastLeader int32, replicas ...int32) admin.Partition {
	return admin.Partition{Eligible: &admin.Eligible{Replicas: replicas, LastLeader: lastLeader}}
}

type endings = map[int32]admin.Ending

func TestWhichBrokerHasToComeBackFirst(t *testing.T) {
	const clean, killed, unknown = admin.StoppedCleanly, admin.Killed, admin.EndingUnknown
	const leads, ifClean, needsOthers = admin.LeadsAtOnce, admin.LeadsIfClean, admin.NeedsOthers
	const behind, loses = admin.StaysBehind, admin.LeadsWithLoss
	type prospects = map[int32]admin.Prospect
	for name, c := range map[string]struct {
		partition     admin.Partition
		allowsUnclean bool
		endings       endings
		awaited       string
		prospects     prospects
	}{
		"only the last leader is in sync": {
			admin.Partition{ISR: []int32{3}}, false, endings{1: killed, 3: killed}, "broker-3", prospects{1: behind, 3: leads},
		},
		"a stale replica may lead": {
			admin.Partition{ISR: []int32{3}}, true, endings{1: killed, 2: killed, 3: killed}, "broker-3", prospects{1: loses, 3: leads},
		},
		"any of several in sync": {
			admin.Partition{ISR: []int32{3, 1}}, false, endings{1: killed, 3: killed}, "", prospects{1: leads, 3: leads},
		},
		"a follower stopped cleanly, and then the leader crashed": {
			eligible(2, 2, 3), false, endings{2: killed, 3: clean}, "broker-3", prospects{2: needsOthers, 3: leads},
		},
		"a paused follower stays eligible": {
			eligible(2, 2, 3), false, endings{2: killed, 3: admin.StillRuns}, "broker-3", prospects{2: needsOthers, 3: leads},
		},
		"both crashed": {
			eligible(2, 2, 3), false, endings{2: killed, 3: killed}, "broker-2, broker-3", prospects{2: needsOthers, 3: needsOthers},
		},
		"both crashed, and the last leader is back": {eligible(2, 3), false, endings{3: killed}, "broker-3", prospects{3: leads}},
		"both crashed, and the follower is back":    {eligible(2, 2), false, endings{2: killed}, "broker-2", prospects{2: leads}},
		"no replica is eligible":                    {eligible(2), false, endings{2: killed}, "broker-2", prospects{2: leads}},
		"nobody knows how they ended": {
			eligible(2, 2, 3), false, endings{2: unknown, 3: unknown}, "broker-2, broker-3", prospects{2: ifClean, 3: ifClean},
		},
		"a clean election is better than an unclean one": {
			eligible(2, 2, 3), true, endings{1: killed, 2: killed, 3: clean}, "broker-3", prospects{1: loses, 2: leads, 3: leads},
		},
		"the eligible replicas were not read": {admin.Partition{}, false, endings{2: killed}, "", prospects{2: behind}},
		"Kafka has erased them":               {eligible(-1), false, endings{2: killed}, "", prospects{2: behind}},
	} {
		s, topic := offline(c.partition, c.allowsUnclean, c.endings)
		u := s.SuccessionOf(topic, &topic.Partitions[0])
		if got := admin.NodeNames(u.Awaited); got != c.awaited {
			t.Errorf("%s: it awaits %q, want %q", name, got, c.awaited)
		}
		for broker, want := range c.prospects {
			if got := u.ProspectOf(broker); got != want {
				t.Errorf("%s: broker-%d has the prospect %d, want %d", name, broker, got, want)
			}
		}
		if want := name == "Kafka has erased them"; u.IsStranded != want {
			t.Errorf("%s: stranded is %t", name, u.IsStranded)
		}
		if got, want := health.Check(s).Why, "1 partition offline: "+c.awaited+" must return first"; c.awaited != "" && got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func TestTheEligibleReplicaIsAwaitedBeforeTheControllerNoticesTheCrash(t *testing.T) {
	p := eligible(-1, 3)
	p.Leader, p.Replicas, p.ISR = 2, []int32{2, 3}, []int32{2}
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{p}}}}
	s.Brokers = []admin.Broker{{ID: 2, Registered: true}, {ID: 3}}
	if got := s.Awaits(s.Topics[0], &p); got != nil {
		t.Errorf("with a leader, it awaits %v", got)
	}

	s = s.Without(admin.Missing{ID: 2, Ending: admin.Killed}, admin.Missing{ID: 3, Ending: admin.StoppedCleanly})
	if got := admin.NodeNames(s.Awaits(s.Topics[0], &s.Topics[0].Partitions[0])); got != "broker-3" {
		t.Errorf("it awaits %q, want broker-3", got)
	}
}

func TestAnEmptyDiskLosesRecordsOnlyIfNoCompleteReplicaLeads(t *testing.T) {
	const clean, killed = admin.StoppedCleanly, admin.Killed
	for name, c := range map[string]struct {
		partition     admin.Partition
		allowsUnclean bool
		endings       endings
		loses         bool
	}{
		"the only one in sync":               {admin.Partition{ISR: []int32{2}}, false, endings{2: killed}, true},
		"another one is in sync":             {admin.Partition{ISR: []int32{3}}, false, endings{2: killed, 3: killed}, false},
		"it wins an unclean election":        {admin.Partition{ISR: []int32{3}}, true, endings{1: killed, 2: killed, 3: killed}, true},
		"an eligible one stopped cleanly":    {eligible(2, 2, 3), false, endings{2: killed, 3: clean}, false},
		"it led last, and both crashed":      {eligible(2, 2, 3), false, endings{2: killed, 3: killed}, true},
		"another led last, and both crashed": {eligible(3, 2, 3), false, endings{2: killed, 3: killed}, false},
	} {
		s, topic := offline(c.partition, c.allowsUnclean, c.endings)
		if got := s.SuccessionOf(topic, &topic.Partitions[0]).LosesWithDisks([]int32{2}); got != c.loses {
			t.Errorf("%s: loses is %t, want %t", name, got, c.loses)
		}
	}
}

func TestANeededBrokerIsNotBlamedForOtherPartitions(t *testing.T) {
	topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{
		{ID: 0, Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{2}},
		{ID: 1, Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
		{ID: 2, Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
	}}
	h := health.Check(&admin.Snapshot{
		Mode: admin.ModeKRaft, Controller: 1, Topics: []*admin.Topic{topic}, Brokers: []admin.Broker{{ID: 4, Registered: true}},
	})
	if want := "3 partitions offline: broker-2 must return first for 1 of them"; h.Why != want {
		t.Errorf("%s, want %s", h.Why, want)
	}
}

func TestABrokerThatWouldEraseRecordsIsNotAskedToReturnFirst(t *testing.T) {
	topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{
		{ID: 0, Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{2}},
		{ID: 1, Leader: -1, Replicas: []int32{1, 2}, ISR: []int32{2}},
	}}
	s := &admin.Snapshot{Mode: admin.ModeKRaft, Controller: 1, Topics: []*admin.Topic{topic}}
	s.Brokers = []admin.Broker{{ID: 1, Registered: true}}
	s = s.WithDisks(admin.Disks{{Topic: "orders"}: {1: {Log: logs.UpTo(logs.Position{Offset: 5})}, 2: {IsDamaged: true}}})
	if got, want := health.Check(s).Why, "2 partitions offline"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
