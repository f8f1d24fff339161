package fault

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/host"
)

// Other people use these clusters: a fault is only allowed if the cluster is healthy and can cope with it.
func TestWhatSpeaksAgainstAFaultOnOtherHosts(t *testing.T) {
	hideTopics := func(s *stage) { s.now.Hidden = []string{admin.HiddenTopics} }
	for _, tt := range []struct {
		name   string
		verb   cluster.Verb
		nodes  []string
		change func(*stage)
		want   string // all reasons, empty for none
	}{
		{"nothing", cluster.Kill, []string{"broker-1"}, nil, ""},
		{"more than may be down", cluster.Kill, []string{"broker-1", "broker-2"}, nil, "max_down is 1"},
		{
			"one is down", cluster.Pause,
			[]string{"broker-1"},
			func(s *stage) { s.node("broker-3", cluster.Exited, -1) },
			"broker-3 has exited, max_down is 1",
		},
		{
			"one cannot be seen", cluster.Stop,
			[]string{"broker-1"},
			func(s *stage) { s.node("coordinator-1", cluster.Unseen, -1) },
			"coordinator-1 is in an unknown state, max_down is 1",
		},
		{"a replica is behind", cluster.Kill, []string{"broker-1"}, func(s *stage) { s.now.Topics[0].Partitions[1].ISR = []int32{2} }, "the cluster is not healthy"},
		{"below min ISR", cluster.Kill, []string{"broker-1"}, func(s *stage) { s.now.Topics[0].MinISR = 3 }, "would be below min ISR"},
		{"no broker answers", cluster.Kill, []string{"broker-1"}, func(s *stage) { s.now.Problem = "no broker answers" }, "no broker answers"},
		{"a coordinator of which no ensemble is seen", cluster.Kill, []string{"coordinator-1"}, func(s *stage) { s.now.Coordinators = nil }, "it is unknown if a quorum would remain"},
		{"the only controller, whose id is 0", cluster.Kill, []string{"controller-0"}, func(s *stage) {
			s.now.Mode, s.now.Controller, s.now.Coordinators = admin.ModeKRaft, 0, []admin.Coordinator{{Role: "leader", Answered: after(-1)}}
			s.status.Nodes = append(s.status.Nodes, cluster.NodeStatus{Name: "controller-0", Role: cluster.Controller, Address: "c0", State: cluster.Serving, Place: host.Place{SSH: "host"}, PID: 9})
		}, "the controllers would lose their quorum"},
		{"hidden topics", cluster.Kill, []string{"broker-1"}, hideTopics, "topics that you may not see could go offline"},
		{"hidden topics in a roll", cluster.Restart, []string{"broker-1", "broker-2"}, hideTopics, "topics that you may not see"},
		{"hidden topics and a start", cluster.Start, []string{"broker-1"}, hideTopics, ""},
		{"a stale broker is revived first", cluster.Kill, []string{"broker-1"}, func(s *stage) {
			s.status.Attached.ReviveAfter, s.now.Topics[0].AllowsUnclean = time.Minute, true
			s.now.Topics[0].Partitions[0].ISR = []int32{1}
		}, "would lose records, unless you heal before"},
		{"one after the other", cluster.Restart, []string{"broker-1", "broker-2", "broker-3"}, nil, ""},
		{"a roll beside a single replica", cluster.Restart, []string{"broker-1", "broker-2"}, func(s *stage) {
			p := &s.now.Topics[0].Partitions[0]
			s.now.Topics[0].MinISR, p.Leader, p.Replicas, p.ISR = 1, 2, []int32{2}, []int32{2}
		}, "while broker-2 restarts, 1 partition: orders/0 would be offline"},
		{"what undoes a fault", cluster.Start, []string{"broker-1"}, func(s *stage) { s.node("broker-3", cluster.Exited, -1) }, ""},
		{"a cluster of our own", cluster.Kill, []string{"broker-1", "broker-2"}, func(s *stage) { s.status.Attached = nil }, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newStage()
			s.status.Attached = &cluster.Attached{MaxDown: 1}
			for i := range s.status.Nodes {
				s.status.Nodes[i].SSH, s.status.Nodes[i].PID = "host", 10+i
			}
			if tt.change != nil {
				tt.change(s)
			}
			nodes, err := nodesOf(&s.status, tt.nodes)
			if err != nil {
				t.Fatal(err)
			}
			now := s.now.Without(Missing(&s.status)...)
			got := strings.Join(warnings(Of(tt.verb), nodes, &s.status, now), "; ")
			if (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
				t.Errorf("%q, want %q", got, tt.want)
			}
		})
	}
}
