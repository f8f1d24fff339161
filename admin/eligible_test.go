package admin_test

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/health"
)

func TestWhichBrokerHasToComeBackFirst(t *testing.T) {
	eligible := &admin.Eligible{Replicas: []int32{2}, LastLeader: -1}
	for name, c := range map[string]struct {
		p    admin.Partition
		want int32
	}{
		"it is led":                         {admin.Partition{Leader: 1, ISR: []int32{1}, Eligible: &admin.Eligible{[]int32{2}, -1}}, -1},
		"only the last leader is in sync":   {admin.Partition{Leader: -1, ISR: []int32{3}}, 3},
		"several are in sync":               {admin.Partition{Leader: -1, ISR: []int32{3, 1}}, -1},
		"after a crash of all":              {admin.Partition{Leader: -1, Eligible: &admin.Eligible{[]int32{1, 3}, 1}}, 1},
		"another came back from the crash":  {admin.Partition{Leader: -1, Eligible: &admin.Eligible{nil, 1}}, 1},
		"the last leader is not known, one": {admin.Partition{Leader: -1, Eligible: &admin.Eligible{[]int32{2}, -1}}, 2},
		"the last leader is not known, two": {admin.Partition{Leader: -1, Eligible: &admin.Eligible{[]int32{2, 3}, -1}}, -1},
		"several in sync, one eligible":     {admin.Partition{Leader: -1, ISR: []int32{3, 1}, Eligible: eligible}, -1},
		"nothing is known":                  {admin.Partition{Leader: -1}, -1},
	} {
		if got := new(admin.Snapshot).Awaits(&c.p); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
		topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{c.p}}
		h := health.Check(&admin.Snapshot{
			Mode: admin.ModeKRaft, Controller: 1, Topics: []*admin.Topic{topic}, Brokers: []admin.Broker{{ID: 4, Registered: true}},
		})
		if want := map[bool]string{
			true: "1 partition offline: " + admin.NodeName(c.want) + " must return first",
		}[c.want >= 0]; want != "" && h.Why != want {
			t.Errorf("%s: %s, want %s", name, h.Why, want)
		}
	}
}

func TestANeededBrokerIsNotBlamedForOtherPartitions(t *testing.T) {
	topic := &admin.Topic{Name: "orders", Partitions: []admin.Partition{
		{ID: 0, Leader: -1, ISR: []int32{2}},
		{ID: 1, Leader: -1, ISR: []int32{1, 2}},
		{ID: 2, Leader: -1, ISR: []int32{1, 2}},
	}}
	h := health.Check(&admin.Snapshot{
		Mode: admin.ModeKRaft, Controller: 1, Topics: []*admin.Topic{topic}, Brokers: []admin.Broker{{ID: 4, Registered: true}},
	})
	if want := "3 partitions offline: broker-2 must return first for 1 of them"; h.Why != want {
		t.Errorf("%s, want %s", h.Why, want)
	}
}
