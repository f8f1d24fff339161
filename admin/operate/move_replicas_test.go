package operate

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/reassign"
)

// placed is a cluster of brokers, "4!" is down and "1@a" is in rack a, with topics: "orders 1,2 2,3" has two partitions. Each replica
// has 10 MB and is in sync, unless its broker is down.
func placed(brokers string, topics ...string) *admin.Snapshot {
	s := &admin.Snapshot{}
	var down []int32
	for word := range strings.FieldsSeq(brokers) {
		name, rack, _ := strings.Cut(word, "@")
		name, dead := strings.CutSuffix(name, "!")
		ids, _ := reassign.ReadBrokers(name)
		dirs := []admin.LogDir{{Total: 100e9, Usable: 90e9}}
		s.Brokers = append(s.Brokers, admin.Broker{ID: ids[0], Rack: rack, Registered: !dead, Dirs: dirs})
		if dead {
			down = append(down, ids[0])
		}
	}
	for _, text := range topics {
		words := strings.Fields(text)
		t := &admin.Topic{Name: words[0]}
		for i, list := range words[1:] {
			p := admin.Partition{ID: int32(i), Leader: -1, Size: 10e6}
			p.Replicas, _ = reassign.ReadBrokers(list)
			for _, id := range p.Replicas {
				if !slices.Contains(down, id) {
					p.ISR = append(p.ISR, id)
				}
			}
			if len(p.ISR) > 0 {
				p.Leader = p.ISR[0]
			}
			t.Partitions = append(t.Partitions, p)
		}
		s.Topics = append(s.Topics, t)
	}
	return s
}

func TestWhereReplicasGo(t *testing.T) {
	orders, three := []string{"orders"}, "orders 1,2,3 2,3,1 3,1,2"
	for _, c := range []struct {
		name string
		s    *admin.Snapshot
		o    reassign.Request
		want string // the changes, or the error
	}{
		{
			"as told", placed("1 2 3 4", three),
			reassign.Request{Topics: orders, Partitions: []int32{1}, To: []int32{4, 3, 1}},
			"orders/1 2,3,1 -> 4,3,1 copies 10 MB",
		},
		{
			"only the order", placed("1 2 3", three),
			reassign.Request{Topics: orders, Partitions: []int32{0}, To: []int32{3, 1, 2}},
			"orders/0 1,2,3 -> 3,1,2 copies nothing",
		},
		{"as it is", placed("1 2 3", three), reassign.Request{Topics: orders, Partitions: []int32{0}, To: []int32{1, 2, 3}}, ""},
		{
			"to one that is down", placed("1 2 3 4!", three),
			reassign.Request{Topics: orders, To: []int32{4, 2, 3}},
			"broker-4 is currently not a member of the cluster: start it, or name another broker",
		},
		{
			"to one that is not known", placed("1 2 3", three),
			reassign.Request{Topics: orders, To: []int32{9}},
			"broker-9 is currently not a member of the cluster: start it, or name another broker",
		},
		{
			"one that is down stays", placed("1 2 3!", "orders 1,2,3"),
			reassign.Request{Topics: orders, To: []int32{2, 1, 3}},
			"orders/0 1,2,3 -> 2,1,3 broker-3 is down",
		},
		// Replicas and leaders only move if they must. The leaders of the removed broker are spread.
		{
			"off a broker", placed("1 2 3 4 5", "bills 3 3", "orders 1,2,3 2,3,1 3,1,2"),
			reassign.Request{Off: []int32{3}},
			"bills/0 3 -> 4 copies 10 MB; bills/1 3 -> 5 copies 10 MB; orders/0 1,2,3 -> 1,2,4 copies 10 MB; orders/1 2,3,1 -> 2,1,5 copies 10 MB; orders/2 3,1,2 -> 4,1,2 copies 10 MB",
		},
		{
			"off one that is down", placed("1 2 3! 4", "orders 3,1 1,2"),
			reassign.Request{Off: []int32{3}},
			"orders/0 3,1 -> 4,1 copies 10 MB",
		},
		{
			"off the only one that has it", placed("1 2 3!", "orders 3"),
			reassign.Request{Off: []int32{3}},
			"orders/0 3 -> 1 has no leader: copying starts when it has one",
		},
		{
			"off one of as many as are needed", placed("1 2 3", three),
			reassign.Request{Off: []int32{3}},
			"orders/0 needs 3 replicas, but only broker-1 and broker-2 can have one: " +
				"use a lower --replication-factor",
		},
		{
			"and fewer replicas", placed("1 2 3", "orders 1,2,3 3,1,2"),
			reassign.Request{Topics: orders, Off: []int32{3}, Factor: 2},
			"orders/0 1,2,3 -> 1,2 ; orders/1 3,1,2 -> 2,1 ",
		},
		{
			"in the rack that has none", placed("1@a 2@b 3@a 4@b", "orders 1,2"),
			reassign.Request{Off: []int32{2}},
			"orders/0 1,2 -> 1,4 copies 10 MB",
		},
		{
			"onto a new broker", placed("1 2 3 4", "orders 1,2 2,3 3,1 1,2"),
			reassign.Request{Topics: orders, Brokers: []int32{1, 2, 3, 4}},
			"orders/1 2,3 -> 4,3 copies 10 MB; orders/3 1,2 -> 2,4 copies 10 MB",
		},
		{"evenly spread", placed("1 2 3", three), reassign.Request{Topics: orders, Brokers: []int32{1, 2, 3}}, ""},
		{
			"leaders, too", placed("1 2 3", "orders 1,2,3 1,2,3 1,2,3"),
			reassign.Request{Topics: orders, Brokers: []int32{1, 2, 3}},
			"orders/0 1,2,3 -> 3,1,2 copies nothing; orders/1 1,2,3 -> 2,1,3 copies nothing",
		},
		{
			"over one that is down", placed("1 2 3!", three),
			reassign.Request{Topics: orders, Brokers: []int32{1, 3}},
			"broker-3 is currently not a member of the cluster: start it, or name another broker",
		},
		{
			"more replicas", placed("1 2 3", "orders 1 2 3"),
			reassign.Request{Topics: orders, Factor: 2},
			"orders/0 1 -> 1,2 copies 10 MB; orders/1 2 -> 2,3 copies 10 MB; orders/2 3 -> 3,1 copies 10 MB",
		},
		{
			"fewer, first those that are out of sync", placed("1 2! 3", "orders 1,2,3 3,1,2"),
			reassign.Request{Topics: orders, Factor: 2},
			"orders/0 1,2,3 -> 1,3 ; orders/1 3,1,2 -> 3,1 ",
		},
		{
			"nowhere", placed("1"),
			reassign.Request{Topics: orders},
			"the destination is missing: name the brokers that get the replicas, share them, or lose them",
		},
		{
			"two ways at once", placed("1"),
			reassign.Request{Topics: orders, To: []int32{1}, Factor: 2},
			"give either an exact list of brokers for the replicas, or the options that spread them",
		},
		{
			"a partition of no topic", placed("1"),
			reassign.Request{Off: []int32{1}, Partitions: []int32{1}},
			"partitions need one topic: name it",
		},
		{"no topic", placed("1"), reassign.Request{Factor: 1}, "the topic is missing: name it, or write '*' for all topics"},
		{
			"a topic that is not there", placed("1"),
			reassign.Request{Topics: []string{"nope"}, Factor: 1},
			"there is no topic nope: list all topics with kdrill topics",
		},
	} {
		plan, err := Mover{c.o}.Plan(c.s)
		var all []string
		for _, ch := range plan.Changes {
			all = append(all, fmt.Sprintf("%s %s -> %s %s", strings.TrimPrefix(ch.What, "replicas of "), ch.Before, ch.After, ch.Effect))
		}
		got := strings.Join(all, "; ")
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s:\n%s, want\n%s", c.name, got, c.want)
		}
	}
}

// Whatever is spread, no broker has two replicas more than another, or three leaders, and nothing moves that need not.
func TestReplicasAreSpreadEvenly(t *testing.T) {
	s := placed("1 2 3 4 5", "orders"+strings.Repeat(" 1,2,3 1,2,4", 15), "payments"+strings.Repeat(" 1,2", 10))
	plan, err := Mover{reassign.Request{Topics: []string{"orders", "payments"}, Brokers: []int32{1, 2, 3, 4, 5}}}.Plan(s)
	if err != nil {
		t.Fatal(err)
	}
	copies := 0
	for _, r := range plan.Move.Moves {
		p, _ := s.Partition(r.TopicPartition)
		p.Replicas = r.To
		copies += len(r.Adding())
	}
	for _, topic := range s.Topics {
		replicas := make([]int, 5)
		leaders := make([]int, 5)
		for _, p := range topic.Partitions {
			leaders[p.Replicas[0]-1]++
			for _, id := range p.Replicas {
				replicas[id-1]++
			}
		}
		if slices.Max(replicas)-slices.Min(replicas) > 1 || slices.Max(leaders)-slices.Min(leaders) > 2 {
			t.Errorf("%s: replicas %v, leaders %v", topic.Name, replicas, leaders)
		}
	}
	if copies != 2*(30-18)+2*(10-4) { // the surplus of brokers 1 and 2
		t.Errorf("%d replicas are copied", copies)
	}
}

func TestTheCostOfAMove(t *testing.T) {
	s := placed("1 2 3 4", "orders 1,2 1,3")
	o := reassign.Request{Off: []int32{1}, Throttle: 1e6}
	if plan, err := (Mover{o}).Plan(s); err != nil ||
		plan.Cost() != "Copies 20 MB. This takes at least 20 s. Clients are not interrupted." {
		t.Errorf("%+v, %v", plan, err)
	}
	s.Topics[0].Partitions[0].Size = -1
	const unknown = "Copies at least 10 MB; the size of some replicas is unknown."
	if plan, err := (Mover{o}).Plan(s); err != nil || !strings.HasPrefix(plan.Cost(), unknown) || plan.Changes[0].Effect != "copies ?" {
		t.Errorf("%+v, %v", plan, err)
	}
	o = reassign.Request{Topics: []string{"a b"}, Partitions: []int32{1, 2}, Brokers: []int32{1, 4}, Factor: 2, Throttle: 5e7}
	const command = "kdrill topic move 'a b' --partition 1,2 --brokers 1,4 --replication-factor 2 --throttle 50000000"
	if line := o.Command().String(); line != command {
		t.Error(line)
	}
	for text, want := range map[string]string{"2, broker-3 1": "2,3,1", "1,1": "listed twice", "x": "is not a broker", "-1": "is not a broker"} {
		ids, err := reassign.ReadBrokers(text)
		if err == nil && admin.IDs(ids) != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v", text, ids, err)
		}
	}
	for text, want := range map[string]int64{"": 0, "50MB": 5e7, "1000": 1000, "0": -1, "fast": -1, "3h": -1} {
		if n, err := reassign.ReadThrottle(text); (err == nil) != (want >= 0) || err == nil && n != want {
			t.Errorf("%q: %d, %v", text, n, err)
		}
	}
}

func TestDiskLimits(t *testing.T) {
	for text, want := range map[string]int{"": 0, "90": 90, "100%": 100, "0": -1, "101": -1, "0.9": -1, "%": -1} {
		if n, err := reassign.ReadDiskLimit(text); (err == nil) != (want >= 0) || err == nil && n != want {
			t.Errorf("%q: %d, %v", text, n, err)
		}
	}
	if line := (reassign.Request{Balance: true, DiskLimit: 90}).Command().String(); line != "kdrill topic move --balance --disk-limit 90" {
		t.Error(line)
	}
}

func TestAConfirmedBalanceSurvivesGrowthButNotAFullDisk(t *testing.T) {
	s := placed("1 2 3", "orders"+strings.Repeat(" 1 2", 9))
	preview := func(o Mover) (Plan, error) { return o.Plan(s) }
	o := Mover{reassign.Request{Balance: true}}
	plan, err := preview(o)
	if err != nil || len(plan.Changes) != 6 || len(plan.Brokers) != 3 {
		t.Fatal(plan, err)
	}
	for i := range s.Topics[0].Partitions {
		s.Topics[0].Partitions[i].Size += int64(i) * 50e3
	}
	bound, err := verify(o, plan, preview)
	if again, _ := preview(bound); err != nil || len(again.Changes) != 6 {
		t.Error(again.Changes, err)
	}
	s.Brokers[2].Dirs[0].Usable = 15e9 + 30e6
	if _, err := verify(o, plan, preview); err == nil || !strings.Contains(err.Error(), "broker-3 has no room") {
		t.Error(err)
	}
}

func TestTheEstimateNamesTheFirstFetchOfSmallPartitions(t *testing.T) {
	for size, want := range map[int64]bool{600e3: true, 60e6: false, 100: false} {
		s := placed("1 2", "orders"+strings.Repeat(" 1", 12))
		for i := range s.Topics[0].Partitions {
			s.Topics[0].Partitions[i].Size = size
		}
		plan, err := Mover{reassign.Request{Balance: true, Throttle: 100e3}}.Plan(s)
		if err != nil || plan.Move.MayEndSooner != want || strings.Contains(plan.Cost(), "36 s. It may end much sooner") != want {
			t.Errorf("%d bytes: %s, %v", size, plan.Cost(), err)
		}
	}
}

func TestMovesAreSentAndCancelledOverTheWire(t *testing.T) {
	f, c := dial(t, kfake.SeedTopics(2, "orders"))
	var asked []string
	f.ControlKey(int16(kmsg.AlterPartitionAssignments), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		resp := r.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
		for _, topic := range r.(*kmsg.AlterPartitionAssignmentsRequest).Topics {
			answer := kmsg.AlterPartitionAssignmentsResponseTopic{Topic: topic.Topic}
			for _, p := range topic.Partitions {
				asked = append(asked, fmt.Sprintf("%s/%d %v", topic.Topic, p.Partition, p.Replicas))
				one := kmsg.AlterPartitionAssignmentsResponseTopicPartition{Partition: p.Partition}
				if p.Partition == 1 && len(p.Replicas) == 1 {
					one.ErrorCode = kerr.PolicyViolation.Code
					one.ErrorMessage = kmsg.StringPtr("the policy says no.")
				}
				answer.Partitions = append(answer.Partitions, one)
			}
			resp.Topics = append(resp.Topics, answer)
		}
		return resp, nil, true
	})
	second := admin.TopicPartition{Topic: "orders", Partition: 1}
	cluster := Executor(c).Cluster
	refused, err := cluster.Reassign(t.Context(), map[admin.TopicPartition][]int32{firstOfOrder: nil, second: {2}})
	slices.Sort(asked)
	if got := fmt.Sprint(asked, refused, err); got != "[orders/0 [] orders/1 [2]] map[orders/1:the policy says no] <nil>" {
		t.Error(got)
	}
	moving := reassign.Ongoing{TopicPartition: second, Replicas: []int32{1, 2, 0}, Adding: []int32{0}, Removing: []int32{1}}
	plan := CancelMoves{}.planOf(&reassign.CancellationPreview{Moves: []reassign.Ongoing{moving}})
	if want := (Change{What: "replicas of orders/1", Before: "moving to 2,0", After: "1,2"}); !slices.Equal(plan.Changes, []Change{want}) {
		t.Errorf("%+v", plan)
	}
}

// storePlan is the event after which a new plan is stored, and interrupted.
func storePlan(s *scene) {
	m, err := Executor(s.client).Cluster.Metadata(s.t.Context(), nil)
	s.must(err)
	dir := filepath.Join(s.client.Config().ThrottleNotes, "plans")
	const text = `{"format":5,"began":%q,"state":"running","moves":[{"topic":"orders","partition":0,"from":[0],"to":[1]}]}`
	plan := fmt.Appendf(nil, text, time.Now().Format(time.RFC3339Nano))
	name := fmt.Sprintf("%.16x.json", sha256.Sum256([]byte(m.ClusterID)))
	s.must(errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, name), plan, 0o600)))
}

func TestAPlanWarnsThatAnExactListHasOneLeader(t *testing.T) {
	s := placed("1 2 3", "orders 1 2 3")
	all := []int32{1, 2, 3}
	const note = "broker-1 becomes the leader of all these partitions. " +
		"To spread the leaders, use --brokers 1,2,3 --replication-factor 3 instead."
	for _, c := range []struct {
		o       reassign.Request
		leaders int
		hasNote bool
	}{
		{reassign.Request{To: all}, 1, true},
		{reassign.Request{To: all, Partitions: []int32{1}}, 1, false},
		{reassign.Request{To: []int32{1}}, 1, false},
		{reassign.Request{Brokers: all, Factor: 3}, 3, false},
	} {
		c.o.Topics = []string{"orders"}
		plan, err := Mover{c.o}.Plan(s)
		if err != nil {
			t.Fatal(err)
		}
		leaders := map[int32]bool{}
		for _, r := range plan.Move.Moves {
			leaders[r.To[0]] = true
		}
		if len(leaders) != c.leaders || strings.Contains(plan.Cost(), note) != c.hasNote {
			t.Errorf("%s: %d leaders, and %q", c.o.Command(), len(leaders), plan.Cost())
		}
	}
}

func TestTheLineOfACancellationNamesItsReach(t *testing.T) {
	for onlyPlan, want := range map[bool]string{true: "kdrill topic move --cancel", false: "kdrill topic move --cancel --all-moves"} {
		if got := (CancelMoves{OnlyPlan: onlyPlan}).Line().String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
