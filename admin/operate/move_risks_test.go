package operate

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/admin"
	"kdrill/admin/reassign"
)

func TestAMoveJudgesItsResult(t *testing.T) {
	const harmless = "Clients are not interrupted."
	two := reassign.Request{Factor: 2}
	to := func(ids ...int32) reassign.Request { return reassign.Request{To: ids} }
	for _, c := range []struct {
		brokers, replicas string
		minISR            int
		move              reassign.Request
		after, want       string
	}{
		{"1@x 2@x 3@y", "1,2,3", 1, two, "1,3", harmless},
		{"1@x 2@x 3@y 4@y 5@z", "1,2,3,4,5", 2, reassign.Request{Factor: 3}, "1,3,5", harmless},
		{"1! 2 3", "1,2,3", 1, two, "2,3", harmless},
		{"1@x 2@x 3!@y", "1,2,3", 1, two, "1,2", "will be in rack x"},
		{"1@x 2@y 3@x", "1,2", 1, reassign.Request{Off: []int32{2}}, "1,3", "will be in rack x"},
		{"1@x 2@y 3@z 4@x", "1,2,3", 1, to(1, 2, 4), "1,2,4", "in only 2 racks"},
		{"1@x 2@x 3@x", "1,2", 1, to(1, 3), "1,3", harmless},
		{"1 2 3!", "1,2,3", 1, to(1, 3), "1,3", "loses a replica that is in sync"},
		{"1 2 3!", "1,2,3", 2, to(1, 3), "1,3", "1 replica in sync, but writes with acks=all need 2"},
		{"1! 2!", "1,2", 1, to(2), "2", "keeps no replica that is in sync"},
		{"1 2", "1,2", 1, to(2), "2", "offline whenever broker-2 stops"},
		{"1 2 3", "1,2,3", 2, two, "1,2", "will fail if one of its brokers stops"},
		{"1 2 3", "1,2,3", 0, two, "1,2", "It is unknown"},
	} {
		s := placed(c.brokers, "orders "+c.replicas)
		s.Topics[0].MinISR = c.minISR
		c.move.Topics = justOrders
		plan, err := Mover{c.move}.Plan(s)
		if err != nil {
			t.Fatal(err)
		}
		isRight := strings.Contains(plan.Cost(), c.want) && strings.Contains(plan.Cost(), harmless) == (c.want == harmless)
		if plan.Changes[0].After != c.after || !isRight {
			t.Errorf("%s on %s: %s, %s", c.move.Command(), c.brokers, plan.Changes[0].After, plan.Cost())
		}
	}
}

func TestAnOfflinePartitionKeepsItsLastReplicaInSync(t *testing.T) {
	s := placed("1 2 3!", "orders 1,2,3")
	s.Topics[0].Partitions[0].Leader = -1
	s.Topics[0].Partitions[0].ISR = []int32{3}
	if plan, err := (Mover{reassign.Request{Topics: justOrders, Factor: 1}}).Plan(s); err != nil || plan.Changes[0].After != "3" {
		t.Error(plan.Changes, err)
	}
}

func TestAChangeOfConfigsJudgesItsResult(t *testing.T) {
	s := placed("1 2 3!", "orders 1,2,3")
	s.Topics[0].Configs = map[string]string{cleanupPolicy: "compact"}
	for _, c := range []struct{ name, value, want string }{
		{minInSync, "3", "at once"},
		{minInSync, "2", "while fewer replicas are in sync"},
		{cleanupPolicy, "compact,delete", "are deleted"},
	} {
		plan, err := AlterConfigs{Topic: "orders", Set: map[string]string{c.name: c.value}}.Plan(s)
		if err != nil || !strings.Contains(plan.Cost(), c.want) {
			t.Errorf("%s=%s: %s, %v", c.name, c.value, plan.Cost(), err)
		}
	}
}

func TestNoPlanReliesOnASilentBroker(t *testing.T) {
	to := func(ids ...int32) Mover { return Mover{reassign.Request{Topics: justOrders, To: ids}} }
	const refused = "broker-2 refuses connections"
	for _, c := range []struct {
		replicas string
		leader   int32
		o        Operation
		want     string
	}{
		{"1,2,3", 1, Mover{reassign.Request{Topics: justOrders, Factor: 2}}, "1,2,3 1,3"},
		{"1", 1, Mover{reassign.Request{Topics: justOrders, Factor: 2}}, "1 1,3"},
		{"1,2", 1, to(1, 2, 3), "1,2 1,2,3"},
		{"1,2", 1, to(2), refused},
		{"1,2", 1, to(2, 1), refused},
		{"1,2,3", 1, to(1, 2), refused},
		{"1", 1, to(1, 2), refused},
		{"1,4", 1, to(4), "broker-4 is currently not a member"},
		{"1,2,3", 1, ElectAway{Broker: 1}, "broker-1 broker-3"},
		{"1,2", 1, ElectAway{Broker: 1}, "no leader can move"},
		{"2,1", 1, Elect{}, "[] <nil>"},
		{"4,2,1", -1, ElectUnclean{}, "broker-2 would lead orders/0"},
	} {
		s := placed("1 2 3 4!", "orders "+c.replicas)
		s.Brokers[1].Error = "refuses connections"
		s.Topics[0].Partitions[0].Leader = c.leader
		plan, err := planFor(c.o, s)
		if got := fmt.Sprint(plan.Changes, err); !strings.Contains(got, c.want) {
			t.Errorf("%s on %s: %s", c.o.Line(), c.replicas, got)
		}
	}
}

func TestASilentBrokerGetsNoElection(t *testing.T) {
	needed := kadm.TopicsSet{}
	needed.Add("orders", 0)
	failed := withdrawSilent(needed, map[admin.TopicPartition]int32{{Topic: "orders"}: 2}, map[int32]error{2: errors.New("hangs")})
	if len(needed) > 0 || len(failed) != 1 || failed[0].Error != "broker-2 hangs" {
		t.Error(needed, failed)
	}
}

func TestAnElectionWarnsOfACutFromTheController(t *testing.T) {
	s := placed("1 2 3", "orders 1,2")
	s.Mode = admin.ModeZooKeeper
	s.Controller = 3
	s.Topics[0].Partitions[0].Leader = 2
	for peer, want := range map[int32]bool{1: true, 2: false} {
		plan, err := Elect{}.Plan(s.Without(admin.Missing{ID: 3, Broker: true, Apart: true, Peer: peer, HasPeer: true}))
		if warns := strings.Contains(plan.Cost(), "so 1 partition may take no writes"); err != nil || warns != want {
			t.Errorf("cut from broker-%d: %s, %v", peer, plan.Cost(), err)
		}
	}
}

func TestPlansNameAnOutageOfTheQuorum(t *testing.T) {
	s := placed("1 2", "orders 1,2")
	s.ZooKeeperSuspected = true
	reorder := Mover{reassign.Request{Topics: justOrders, To: []int32{2, 1}}}
	for _, o := range []Operation{reorder, Elect{}, ElectAway{Broker: 1}, ElectUnclean{}} {
		plan, err := planFor(o, s)
		if err != nil || !strings.Contains(plan.Cost(), "without ZooKeeper") || strings.Contains(plan.Cost(), "not interrupted") {
			t.Errorf("%s: %s, %v", o.Line(), plan.Cost(), err)
		}
	}
}
