package diff

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"kdrill/admin"
	"kdrill/admin/internal/sample"
	"kdrill/admin/phrases"
)

func TestDiffTellsWhatHappened(t *testing.T) {
	end := sample.At(1000)
	tests := []struct {
		name   string
		prev   func(*admin.Snapshot)
		change func(*admin.Snapshot)
		want   []admin.Event
	}{
		{name: "nothing", change: func(*admin.Snapshot) {}},
		{
			name: "a leader dies and another takes over, at the time the cluster recorded",
			change: func(s *admin.Snapshot) {
				p := sample.Partition(s, 0)
				p.Leader, p.LeaderEpoch, p.ISR, p.ChangedAt = 2, 4, []int32{2, 3}, sample.At(700)
			},
			want: []admin.Event{
				{
					At: sample.At(700), Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2, OldEpoch: 3, NewEpoch: 4},
				},
				{
					At: sample.At(700), Subject: "orders/0",
					Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{2, 3}, Why: "broker-1 is out of sync"},
				},
			},
		},
		{
			name: "a replica is removed, and another one is out of sync",
			change: func(s *admin.Snapshot) {
				p := sample.Partition(s, 0)
				p.Replicas, p.ISR, p.ChangedAt = []int32{1, 2}, []int32{1}, sample.At(700)
			},
			want: []admin.Event{
				{
					At: sample.At(700), Subject: "orders/0",
					Detail: admin.ISRChanged{
						Before: []int32{1, 2, 3}, After: []int32{1}, Removed: []int32{3},
						Why: "broker-3 is no longer a replica, broker-2 is out of sync",
					},
				},
				{At: sample.At(700), Subject: "orders/0", Detail: admin.BelowMinISR{InSync: 1, Needed: 2}},
			},
		},
		{
			name:   "replicas come back",
			prev:   func(s *admin.Snapshot) { sample.Partition(s, 0).ISR = []int32{1} },
			change: func(*admin.Snapshot) {},
			want: []admin.Event{
				{
					At: end, Subject: "orders/0",
					Detail: admin.ISRChanged{Before: []int32{1}, After: []int32{1, 2, 3}, Why: "broker-2, broker-3 are back in sync"},
				},
			},
		},
		{
			name:   "the order of the replicas in sync is no news",
			change: func(s *admin.Snapshot) { sample.Partition(s, 0).ISR = []int32{3, 2, 1} },
		},
		{
			name:   "too few in sync",
			prev:   func(s *admin.Snapshot) { sample.Partition(s, 0).ISR = []int32{1, 2} },
			change: func(s *admin.Snapshot) { sample.Partition(s, 0).ISR = []int32{1} },
			want: []admin.Event{
				{
					At: end, Subject: "orders/0",
					Detail: admin.ISRChanged{Before: []int32{1, 2}, After: []int32{1}, Why: "broker-2 is out of sync"},
				},
				{At: end, Subject: "orders/0", Detail: admin.BelowMinISR{InSync: 1, Needed: 2}},
			},
		},
		{
			name: "offline",
			prev: func(s *admin.Snapshot) { p := sample.Partition(s, 0); p.ISR = []int32{1}; s.Topics[0].MinISR = 1 },
			change: func(s *admin.Snapshot) {
				p := sample.Partition(s, 0)
				p.ISR, p.Leader, p.LeaderEpoch = []int32{1}, -1, 4
				s.Topics[0].MinISR = 1
			},
			want: []admin.Event{
				{
					At: end, Subject: "orders/0",
					Detail: admin.LeaderChanged{From: 1, To: -1, OldEpoch: 3, NewEpoch: 4, Why: "no in-sync replica is available"},
				},
			},
		},
		{
			name:   "led again after it was offline",
			prev:   func(s *admin.Snapshot) { sample.Partition(s, 0).Leader = -1 },
			change: func(s *admin.Snapshot) { sample.Partition(s, 0).LeaderEpoch = 4 },
			want: []admin.Event{
				{At: end, Subject: "orders/0", Detail: admin.LeaderChanged{From: -1, To: 1, OldEpoch: 3, NewEpoch: 4}},
			},
		},
		{
			name:   "a state that is read for the first time is no news",
			prev:   func(s *admin.Snapshot) { *sample.Partition(s, 0) = admin.Partition{Leader: -1, LeaderEpoch: -1} },
			change: func(*admin.Snapshot) {},
		},
		{
			name:   "another controller",
			change: func(s *admin.Snapshot) { s.Controller, s.ControllerEpoch, s.ControllerAt = 3, 5, sample.At(400) },
			want: []admin.Event{
				{
					At: sample.At(400), Subject: "controller",
					Detail: admin.ControllerChanged{From: "broker-1", To: "broker-3", OldEpoch: 4, NewEpoch: 5},
				},
			},
		},
		{
			name:   "the same controller is elected again",
			change: func(s *admin.Snapshot) { s.ControllerEpoch, s.ControllerAt = 5, sample.At(400) },
			want: []admin.Event{
				{
					At: sample.At(400), Subject: "controller",
					Detail: admin.ControllerChanged{From: "broker-1", To: "broker-1", OldEpoch: 4, NewEpoch: 5},
				},
			},
		},
		{
			name: "the epoch of the controller is read for the first time",
			prev: func(s *admin.Snapshot) { s.ControllerEpoch = -1 }, change: func(*admin.Snapshot) {},
		},
		{
			name:   "another controller after there was none for a while",
			prev:   func(s *admin.Snapshot) { one := int32(1); s.Controller, s.FormerController = -1, &one },
			change: func(s *admin.Snapshot) { s.Controller, s.ControllerEpoch = 3, 5 },
			want: []admin.Event{
				{
					At: end, Subject: "controller",
					Detail: admin.ControllerChanged{From: "broker-1", To: "broker-3", OldEpoch: 4, NewEpoch: 5},
				},
			},
		},
		{name: "no controller yet", change: func(s *admin.Snapshot) { s.Controller = -1 }},
		{
			name: "another coordinator leads",
			change: func(s *admin.Snapshot) {
				s.Coordinators[1].Role, s.Coordinators[2].Role = "", "leader"
			},
			want: []admin.Event{
				{At: end, Subject: "coordinators", Detail: admin.ControllerChanged{From: "z2", To: "z3", IsOfZooKeeper: true}},
			},
		},
		{
			name:   "a session ends",
			change: func(s *admin.Snapshot) { s.Brokers[1].Registered = false },
			want: []admin.Event{
				{At: end, Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession, Note: "its registration is gone"}},
			},
		},
		{
			name:   "a broker registers again",
			prev:   func(s *admin.Snapshot) { s.Brokers[1].Registered, s.Brokers[1].GoneAt = false, sample.At(-9000) },
			change: func(s *admin.Snapshot) { s.Brokers[1].RegisteredAt, s.Brokers[1].Epoch = sample.At(400), 99 },
			want: []admin.Event{
				{
					At: sample.At(400), Subject: "broker-2",
					Detail: admin.Noted{Kind: admin.KindJoined, Note: "after 9.4 s outside the cluster"},
				},
			},
		},
		{
			name:   "a broker bounces between two looks",
			change: func(s *admin.Snapshot) { s.Brokers[1].RegisteredAt, s.Brokers[1].Epoch = sample.At(400), 99 },
			want: []admin.Event{
				{At: sample.At(400), Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession, Note: "a new session took over"}},
				{At: sample.At(400), Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindJoined}},
			},
		},
		{
			name:   "a broker is added",
			change: func(s *admin.Snapshot) { s.Brokers = append(s.Brokers, admin.Broker{ID: 4, Registered: true}) },
			want:   []admin.Event{{At: end, Subject: "broker-4", Detail: admin.Noted{Kind: admin.KindJoined}}},
		},
		{
			name:   "a broker hangs",
			change: func(s *admin.Snapshot) { s.Brokers[1].Error = "did not answer within 900 ms" },
			want:   []admin.Event{{At: end, Subject: "broker-2", Detail: admin.ReachChanged{Text: "did not answer within 900 ms"}}},
		},
		{
			name: "topics are created, deleted and get partitions",
			prev: func(s *admin.Snapshot) { s.Topics = append(s.Topics, &admin.Topic{Name: "payments"}) },
			change: func(s *admin.Snapshot) {
				s.Topics[0].Partitions = append(s.Topics[0].Partitions, admin.Partition{ID: 3})
				s.Topics = append(s.Topics, &admin.Topic{Name: "refunds", CreatedAt: sample.At(5), Partitions: make([]admin.Partition, 2)})
			},
			want: []admin.Event{
				{At: sample.At(5), Subject: "refunds", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "2 partitions"}},
				{At: end, Subject: "payments", Detail: admin.Noted{Kind: admin.KindTopicDeleted}},
				{At: end, Subject: "orders", Detail: admin.Noted{Kind: admin.KindPartitions, Old: "3", New: "4"}},
			},
		},
		{
			name:   "a topic is deleted and made again",
			change: func(s *admin.Snapshot) { s.Topics[0].ID = "B" },
			want: []admin.Event{
				{At: end, Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicDeleted}},
				{At: end, Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "3 partitions"}},
			},
		},
		{
			name:   "a group rebalances",
			change: func(s *admin.Snapshot) { s.Groups[0].State, s.Groups[0].At = "PreparingRebalance", sample.At(900) },
			want: []admin.Event{
				{
					At: sample.At(900), Subject: "billing",
					Detail: admin.GroupChanged{From: "Stable", To: "PreparingRebalance", Why: "2 members"},
				},
			},
		},
		{
			name:   "a member leaves and the coordinator moves",
			change: func(s *admin.Snapshot) { s.Groups[0].Members, s.Groups[0].Coordinator = s.Groups[0].Members[:1], 3 },
			want: []admin.Event{
				{
					At: sample.Base, Subject: "billing", Detail: admin.CoordinatorMoved{From: 2, To: 3},
				},
				{
					At: sample.Base, Subject: "billing",
					Detail: admin.GroupChanged{From: "2 members", To: "1 member", Rebalance: "m2 left", Why: "rebalanced: m2 left"},
				},
			},
		},
		{
			name:   "a group appears, another is gone",
			prev:   func(s *admin.Snapshot) { s.Groups[0].ID = "audit" },
			change: func(*admin.Snapshot) {},
			want: []admin.Event{
				{At: sample.Base, Subject: "billing", Detail: admin.GroupChanged{To: "Stable", Why: "2 members"}},
				{At: end, Subject: "audit", Detail: admin.GroupChanged{From: "Stable", To: "gone"}},
			},
		},
		{
			name:   "the cluster cannot be reached",
			change: func(s *admin.Snapshot) { s.Problem, s.Watching = "no broker answers", false },
			want: []admin.Event{
				{At: end, Subject: "cluster", Detail: admin.ReachChanged{Text: "no broker answers"}},
				{
					At: end, Subject: "coordinators",
					Detail: admin.ReachChanged{Text: "do not serve requests: kdrill polls the brokers for changes instead"},
				},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			prev, next := sample.Three(), sample.Later(tt.change)
			if tt.prev != nil {
				tt.prev(prev)
			}
			if diff := cmp.Diff(tt.want, Between(prev, next)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestInKRaftABrokerIsFenced(t *testing.T) {
	before := sample.Three()
	before.Mode = admin.ModeKRaft
	events := Between(before, sample.Later(func(s *admin.Snapshot) { s.Mode, s.Brokers[1].Registered = admin.ModeKRaft, false }))
	if len(events) == 0 || events[0].Kind() != admin.KindSession || events[0].Words().New != "fenced" {
		t.Errorf("%+v", events)
	}
	if tag, subject, change, _ := phrases.EventColumns(events[0]); tag+subject+change != "downbroker-2fenced" {
		t.Errorf("%s %s %s", tag, subject, change)
	}
}

func TestTheFirstSnapshotIsNoNews(t *testing.T) {
	if events := Between(nil, sample.Three()); len(events) != 0 {
		t.Errorf("%+v", events)
	}
}

func TestEventsReadAsATimeline(t *testing.T) {
	for want, e := range map[string]admin.Event{
		"lead|orders/0|broker-2 -> broker-3|epoch 3 -> 4": {
			Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: 3, OldEpoch: 3, NewEpoch: 4},
		},
		"isr|orders/1|1,3,2 -> 1,3|broker-2 is out of sync": {
			Subject: "orders/1", Detail: admin.ISRChanged{Before: []int32{1, 3, 2}, After: []int32{1, 3}, Why: "broker-2 is out of sync"},
		},
		"exit|broker-2|ended, signal 9|": {Subject: "broker-2", Detail: admin.Exited{How: "signal 9"}},
		"down|broker-2|session ended|its registration is gone": {
			Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession, Note: "its registration is gone"},
		},
		"isr|orders/0|below min ISR, 1 of 2|": {Subject: "orders/0", Detail: admin.BelowMinISR{InSync: 1, Needed: 2}},
		"lead|orders/0|offline, broker-1 led it|nobody, epoch 3 -> 4": {
			Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: -1, OldEpoch: 3, NewEpoch: 4, Why: "nobody"},
		},
		"join|broker-2|registered|after 9.4 s outside the cluster": {
			Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindJoined, Note: "after 9.4 s outside the cluster"},
		},
		"topic|orders|created, 3 partitions|": {
			Subject: "orders", Detail: admin.Noted{Kind: admin.KindTopicCreated, New: "3 partitions"},
		},
		"done|broker-2|the fault lasted 11.8 s|": {Subject: "broker-2", Detail: admin.Recovered{Took: "11.8 s"}},
	} {
		tag, subject, change, note := phrases.EventColumns(e)
		if got := tag + "|" + subject + "|" + change + "|" + note; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// BenchmarkDiff compares two snapshots of 1,000 topics of 3 partitions.
func BenchmarkDiff(b *testing.B) {
	s := sample.Three()
	for i := range 1000 {
		s.Topics = append(s.Topics, &admin.Topic{Name: fmt.Sprintf("topic-%04d", i), MinISR: 2, Partitions: s.Topics[0].Partitions})
	}
	for b.Loop() {
		if events := Between(s, s); len(events) != 0 {
			b.Fatal(events)
		}
	}
}

func TestNamesOfBrokers(t *testing.T) {
	if none, list := admin.NodeName(-1), admin.IDs([]int32{1, 3, 2}); none != "none" || list != "1,3,2" {
		t.Errorf("%q, %q", none, list)
	}
}

func TestAStandstillOfAnotherKindIsNoEnd(t *testing.T) {
	now := time.Now()
	judge := func(at time.Time, kinds ...admin.FindingKind) *admin.Judgement {
		j := &admin.Judgement{At: at}
		for _, kind := range kinds {
			j.Findings = append(j.Findings, admin.Finding{Kind: kind, Subject: "mailer", Since: now.Add(-time.Minute), Stopped: true})
		}
		return j
	}
	for ends, next := range []*admin.Judgement{judge(now.Add(time.Second), admin.Unconsumed), judge(now.Add(time.Second))} {
		got := 0
		diffFindings(judge(now, admin.Stuck), next, func(e admin.Event) {
			if e.Words().Old != "" {
				got++
			}
		})
		if got != ends {
			t.Errorf("with %v afterwards, %d findings have ended", next.Findings, got)
		}
	}
}

func TestAnEmptyISRIsNamed(t *testing.T) {
	for want, d := range map[string]admin.ISRChanged{"2 -> none": {Before: []int32{2}}, "none -> 2": {After: []int32{2}}} {
		e := admin.Event{Detail: d}
		if _, _, got, _ := phrases.EventColumns(e); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
