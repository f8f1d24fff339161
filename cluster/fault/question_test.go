package fault

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/cluster"
)

// asked returns the title and the facts of a question in lines.
func (s *stage) asked(verb cluster.Verb, nodes ...string) string {
	status := s.status
	status.Nodes = slices.Clone(status.Nodes)
	for i, name := range nodes {
		n := &status.Nodes[slices.IndexFunc(status.Nodes, func(n cluster.NodeStatus) bool { return n.Name == name })]
		if n.State != cluster.Exited {
			n.PID = 11 + i
		}
	}
	now := s.now
	question, err := Ask(cluster.Order{Verb: verb, Nodes: nodes}, &status, now.Without(Missing(&s.status)...))
	if err != nil {
		return err.Error()
	}
	lines := []string{question.Title}
	for _, f := range question.Facts {
		lines = append(lines, strings.TrimLeft(f.Name+": "+f.Value, ": "))
	}
	return strings.Join(lines, "\n")
}

func TestAQuestionSaysWhatClientsPay(t *testing.T) {
	s := newStage()
	s.withGroup()
	s.now.Topics = append([]*admin.Topic{{Name: "__consumer_offsets", MinISR: 1, Partitions: s.now.Topics[0].Partitions}}, s.now.Topics...)
	tests := []struct {
		name  string
		verb  cluster.Verb
		nodes []string
		down  []string
		want  string
	}{
		{"a leader, and a follower elsewhere", cluster.Kill, []string{"broker-1"}, nil, `Kill broker-1 (SIGKILL, pid 11)
leader changes: 1 partition (+1 internal): orders/0
next leader: broker-2 (1 partition)
below min ISR: none
offline: none
the cluster: blocks acks=all writes for about 2.0 s in 3 partitions (+3 internal)
clients: may need another 1 s (Java, librdkafka) or 5 s (franz-go) to find the new leader
also moves: the controller`},
		{"a pause refuses nobody", cluster.Pause, []string{"broker-3"}, nil, `Pause broker-3 (SIGSTOP, pid 11)
leader changes: 1 partition (+1 internal): orders/2
next leader: broker-1 (1 partition)
below min ISR: none
offline: none
the cluster: blocks acks=all writes for about 2.0 s in 3 partitions (+3 internal)
clients: open requests hang for 30 s with Java (request.timeout.ms), 60 s with librdkafka (socket.timeout.ms), 50 s with franz-go`},
		{"no quorum, no failover", cluster.Kill, []string{"broker-3"}, []string{"coordinator-1", "coordinator-2"}, `Kill broker-3 (SIGKILL, pid 11)
failover: impossible: 1 of 3 ZooKeeper nodes serve
A broker that is stopped now cannot come back before ZooKeeper does, and its partitions get no new leaders.
leader changes: none
offline: 1 partition (+1 internal): orders/2
the cluster: blocks acks=all writes in 2 other partitions (+2 internal) until a quorum returns
quorum: lost: only 1 of 3 ZooKeeper nodes would run; a failover needs 2`},
		{"a coordinator that follows", cluster.Kill, []string{"coordinator-1"}, nil, `Kill coordinator-1 (SIGKILL, pid 11), a ZooKeeper node
quorum: remains: 2 of 3 ZooKeeper nodes serve, 2 needed
election: none: the quorum keeps its leader`},
		{"a consumer does not leave its group", cluster.Kill, []string{"reader-1"}, nil, `Kill reader-1 (SIGKILL, pid 11)
its partitions: stay unread for up to 45.0 s (session timeout); then billing rebalances
The brokers are not affected.`},
		{"several are restarted one by one", cluster.Restart, []string{"broker-1", "broker-2"}, nil, `Restart broker-1 and broker-2 (SIGTERM, then start)
One node at a time. The next one stops when the cluster can do without it.
clients: find the new leader within 1 s (Java, librdkafka) or 5 s (franz-go), each time a broker stops`},
		{"a dead node is only started", cluster.Restart, []string{"broker-1"}, []string{"broker-1"}, `Start broker-1
Starts the node, which joins the cluster again.`},
		{"a controlled shutdown moves leaders first", cluster.Stop, []string{"broker-3"}, nil, `Stop broker-3 (SIGTERM, pid 11)
leader changes: 1 partition (+1 internal): orders/2
next leader: broker-1 (1 partition)
below min ISR: none
offline: none
the cluster: controlled shutdown: leaders move before it exits
clients: find the new leader within 1 s (Java, librdkafka) or 5 s (franz-go)`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, name := range tt.down {
				s.node(name, cluster.Exited, -1)
				defer s.node(name, cluster.Serving, -1)
			}
			if got := s.asked(tt.verb, tt.nodes...); got != tt.want {
				t.Errorf("%s\nwant\n%s", got, tt.want)
			}
		})
	}
}

func TestAPartitionHasOneFateAndItsOwnFigure(t *testing.T) {
	at := func(topic string) admin.TopicPartition { return admin.TopicPartition{Topic: topic} }
	b := predict.Blast{
		Loses: []predict.LeaderMove{
			{TopicPartition: at("audit"), Leader: 1, Next: -1}, {TopicPartition: at("ledger"), Leader: 1, Next: 2},
		},
		Offline: []admin.TopicPartition{at("audit")},
		BelowMinISR: []predict.ShortISR{
			{TopicPartition: at("__consumer_offsets"), ISR: 1, MinISR: 2}, {TopicPartition: at("ledger"), ISR: 2, MinISR: 3},
		},
	}
	want := []Fact{
		{"leader changes", "1 partition: ledger/0", Plain},
		{"next leader", "broker-2 (1 partition)", Plain},
		{"below min ISR", "1 partition (+1 internal): ledger/0 (2 in sync, min ISR 3): writes with acks=all fail", Warn},
		{"offline", "1 partition: audit/0", Bad},
	}
	if got := append(leaders(b), shortages(b)...); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAQuestionShowsTheSessionsOfAllItsBrokers(t *testing.T) {
	coordinator := cluster.NodeStatus{Role: cluster.Coordinator}
	broker := func(seconds time.Duration) cluster.NodeStatus {
		return cluster.NodeStatus{Role: cluster.Broker, Session: seconds * time.Second}
	}
	holds := predict.Quorum{Size: 3, Serving: 2, Needed: 2}
	elects := holds
	elects.Leader = true
	tests := []struct {
		nodes  []cluster.NodeStatus
		quorum predict.Quorum
		want   string
	}{
		{[]cluster.NodeStatus{coordinator, broker(2), broker(7)}, holds, "for about 7.0 s in"},
		{[]cluster.NodeStatus{broker(2), broker(0)}, holds, "for the session timeout (unknown) in"},
		{[]cluster.NodeStatus{broker(9)}, elects, "for an election, and then about 9.0 s in"},
	}
	for _, test := range tests {
		blast := predict.Blast{Followers: []admin.TopicPartition{{Topic: "orders"}}, Quorum: &test.quorum}
		if got := clients(Of(cluster.Kill), test.nodes, blast)[0].Value; !strings.HasPrefix(got, "blocks acks=all writes "+test.want) {
			t.Errorf("%q, want %q", got, test.want)
		}
	}
}

func TestAQuestionPromisesNothingWithoutAKnownQuorum(t *testing.T) {
	for want, change := range map[string]func(*admin.Snapshot){
		"failover: impossible":  func(s *admin.Snapshot) { s.ZooKeeperSuspected = true },
		"failover: not certain": func(s *admin.Snapshot) { s.Coordinators, s.Watching = nil, false },
		"failover: doubtful":    func(s *admin.Snapshot) { s.Mode, s.Controller = admin.ModeKRaft, -1 },
	} {
		s := newStage()
		change(&s.now)
		for _, verb := range []cluster.Verb{cluster.Kill, cluster.Restart} {
			got := s.asked(verb, "broker-2")
			isMade := func(promise string) bool { return strings.Contains(got, promise) }
			if !isMade(want) || slices.ContainsFunc([]string{"next leader", "offline: none", "moves its partitions"}, isMade) {
				t.Errorf("want %s, and no promise:\n%s", want, got)
			}
		}
	}
}

func TestTheCoordinatorOfAGroupOnlyMovesIfItsOffsetsStayOnline(t *testing.T) {
	s := newStage()
	offsets := &admin.Topic{Name: admin.OffsetsTopic, MinISR: 1, Partitions: []admin.Partition{
		{ID: 0, Leader: 3, Replicas: []int32{3}, ISR: []int32{3}},
		{ID: 1, Leader: 3, Replicas: []int32{3, 1}, ISR: []int32{3, 1}},
	}}
	s.now.Topics = append([]*admin.Topic{offsets}, s.now.Topics...)
	s.now.Groups = []admin.Group{{ID: "a", Coordinator: 3}, {ID: "b", Coordinator: 3}} // their hash codes are 97 and 98
	got := s.asked(cluster.Kill, "broker-3") + "\n"
	for _, want := range []string{`no coordinator: 1 group: "b"`, `also moves: the coordinator of 1 group: "a"`} {
		if !strings.Contains(got, want+"\n") {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

func TestAQuestionDoesNotCountOnAPausedFollower(t *testing.T) {
	s := newStage()
	expect := func(node, want string) {
		t.Helper()
		if got := s.asked(cluster.Kill, node); !strings.Contains(got, want) {
			t.Errorf("%q is missing in:\n%s", want, got)
		}
	}

	s.status.Nodes[2].PausedFollowers = []cluster.ReplicationPause{{Partition: "orders/0"}}
	expect("broker-3", "below min ISR: 1 partition: orders/0 (1 in sync, min ISR 2)")
	expect("broker-1", "data loss: with acks=1: the next leader lacks records of 1 partition: orders/0")

	s.now.Topics[0].Partitions[0].ISR = []int32{1}
	expect("broker-1", "only copy: no other replica is in sync in 1 partition: orders/0")
	s.now.Topics[0].AllowsUnclean = true
	expect("broker-1", "data loss: an unclean election follows in 1 partition: orders/0")
}

func TestAQuestionPromisesNoEndBelowMinISR(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	blast := predict.Blast{Followers: []admin.TopicPartition{at}, BelowMinISR: []predict.ShortISR{{TopicPartition: at, ISR: 1, MinISR: 2}}}
	blast.Failover.State = admin.FailoverWorks
	for _, verb := range []cluster.Verb{cluster.Kill, cluster.Stop} {
		if facts := clients(Of(verb), []cluster.NodeStatus{{Role: cluster.Broker}}, blast); len(facts) > 0 {
			t.Errorf("%s of a follower promises a short wait, or new leaders: %q", verb, facts)
		}
	}
}

func TestTheLastMemberOfAGroupHasNoSuccessor(t *testing.T) {
	reader := cluster.NodeStatus{Name: "reader-1", Group: "billing"}
	for members, want := range map[int]string{
		0: "stay unread: billing has no other member",
		1: "stay unread: billing has no other member",
		2: "stay unread until the session timeout; then billing rebalances",
	} {
		s := &admin.Snapshot{Groups: []admin.Group{{ID: "billing", Members: make([]admin.Member, members)}}}
		if got := silenced(Of(cluster.Kill), []cluster.NodeStatus{reader}, s); len(got) != 1 || got[0].Value != want {
			t.Errorf("with %d members: got %v, want %q", members, got, want)
		}
	}
}

func TestAQuestionPredictsAnUncleanElectionOnlyIfTheQuorumStays(t *testing.T) {
	s := newStage()
	s.now.Topics[0].AllowsUnclean = true
	s.now.Topics[0].Partitions[0].ISR = []int32{1}
	for nodes, want := range map[string]bool{"broker-1 coordinator-1": true, "broker-1 coordinator-1 coordinator-3": false} {
		got := s.asked(cluster.Kill, strings.Fields(nodes)...)
		if strings.Contains(got, "an unclean election follows") != want {
			t.Errorf("%s: want an unclean election: %v, got:\n%s", nodes, want, got)
		}
	}
}

func TestLastingHarmComesBeforeTheWait(t *testing.T) {
	wait := Fact{"the cluster", "blocks acks=all writes for about 2.0 s in 1 partition", Plain}
	for _, want := range [][]Fact{
		{{"data loss", "pay/0", Bad}, {"offline", "pay/1", Bad}, {"below min ISR", "pay/2", Warn}, wait, {"failover", "doubtful", Bad}},
		{wait, {"below min ISR", "none", Plain}},
	} {
		facts := slices.Clone(want)
		slices.Reverse(facts)
		if got := CostFirst(facts); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestAPauseNamesThePartitionsThatShareTheLeadersConnection(t *testing.T) {
	led := func(id, leader int32) admin.Partition { return admin.Partition{ID: id, Leader: leader} }
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{led(0, 1), led(1, 2), led(2, 1)}}}}
	for paused, want := range [][]Fact{{{"clients", "also wait on the same connection for 1 partition: orders/2", Plain}}, nil} {
		b := predict.Blast{Followers: []admin.TopicPartition{{Topic: "orders", Partition: int32(paused)}}}
		if got := describeNeighbours(b, s); !slices.Equal(got, want) {
			t.Errorf("orders/%d: got %v, want %v", paused, got, want)
		}
	}
}

func TestAPauseMentionsAnElectionThatIsDue(t *testing.T) {
	for name, test := range map[string]struct {
		leader int32
		isBack bool
		want   string
	}{
		"the preferred broker leads": {1, true, "none"},
		"it is away":                 {2, false, "none"},
		"it is back":                 {2, true, "the preferred leader may take over 1 partition: orders/0, and wait again"},
	} {
		p := admin.Partition{Leader: test.leader, Replicas: []int32{1, 2, 3}}
		s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: test.isBack}}}
		s.Topics = []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{p}}}
		if got := describeDueElections(predict.Blast{Followers: []admin.TopicPartition{{Topic: "orders"}}}, s); got[0].Value != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestAQuestionCountsTheZooKeeperNodesThatRunInAMinority(t *testing.T) {
	s := newStage()
	s.node("coordinator-1", cluster.Exited, -1)
	s.node("coordinator-2", cluster.Paused, -1)
	s.now.Coordinators[2].Role, s.now.Coordinators[2].Error = "", "does not serve"
	for node, want := range map[string]string{"broker-1": "only 1 of 3", "coordinator-3": "only 0 of 3"} {
		if got := s.asked(cluster.Kill, node); !strings.Contains(got, want+" ZooKeeper nodes would run") {
			t.Errorf("no %q in\n%s", want, got)
		}
	}

	s.node("coordinator-2", cluster.Serving, -1)
	s.now.Coordinators[1] = admin.Coordinator{Address: "z2", Error: "does not serve"}
	if got := s.asked(cluster.Kill, "broker-1"); !strings.Contains(got, "only 0 of 3 ZooKeeper nodes would serve") {
		t.Errorf("two nodes run, but cannot reach each other:\n%s", got)
	}
}

func TestAQuestionShowsOnlyWhatHappens(t *testing.T) {
	offline := Fact{"offline", "2 partitions", Plain}
	q := Question{Facts: []Fact{noLeaderChanges, noneOffline, offline, noneBelowMinISR}}
	if got := q.Effects(); !slices.Equal(got, []Fact{offline}) {
		t.Errorf("got %v", got)
	}
}
