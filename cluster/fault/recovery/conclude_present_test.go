package recovery

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/health"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/testkit/three"
)

// seeing returns the evidence about the cluster of package three, as a console has it. change may be nil.
func seeing(change func(*admin.Snapshot) *admin.Snapshot, faults ...Record) View {
	_, whole := three.Cluster(after(10))
	whole.Controller = 3
	s := &whole
	if change != nil {
		s = change(s)
	}

	e := evidenceOf(10, faults...)
	e.Snapshot, e.Counted = s, outage.Counted(s)
	e.Health, e.Troubles = health.Check(e.Counted), health.TroublesOf(e.Counted)
	e.Outages = outage.History{}.With(e.Counted, e.Troubles, e.Now)
	return e
}

// leaving removes the first brokers from the cluster, as its controller would.
func leaving(brokers int32) func(*admin.Snapshot) *admin.Snapshot {
	return func(s *admin.Snapshot) *admin.Snapshot {
		for i := range brokers {
			s.Brokers[i].Registered, s.Brokers[i].Error = false, "refuses connections"
		}
		for _, t := range s.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				p.ISR, p.Leader = []int32{3, 2, 1}[:3-brokers], 3
			}
		}
		return s
	}
}

func withTopic(name string, partitions int, leader int32) func(*admin.Snapshot) *admin.Snapshot {
	return func(s *admin.Snapshot) *admin.Snapshot {
		t := &admin.Topic{Name: name, Internal: admin.IsInternalTopic(name), MinISR: 1}
		for id := range int32(partitions) {
			t.Partitions = append(t.Partitions, admin.Partition{ID: id, Leader: leader, Replicas: []int32{1}, ISR: []int32{1}})
		}
		s.Topics = append([]*admin.Topic{t}, s.Topics...)
		return s
	}
}

func both(changes ...func(*admin.Snapshot) *admin.Snapshot) func(*admin.Snapshot) *admin.Snapshot {
	return func(s *admin.Snapshot) *admin.Snapshot {
		for _, change := range changes {
			s = change(s)
		}
		return s
	}
}

func missing(nodes ...admin.Missing) func(*admin.Snapshot) *admin.Snapshot {
	return func(s *admin.Snapshot) *admin.Snapshot { return s.Without(nodes...) }
}

var (
	deadBroker     = admin.Missing{ID: 1, Broker: true}
	pausedFollower = fault.PausedFollowers(cluster.NodeStatus{ID: 3, PausedFollowers: []cluster.ReplicationPause{{Since: start}}})[0]
	deadVoters     = []admin.Missing{{ID: -1, Address: "z1"}, {ID: -1, Address: "z3"}}
)

func TestTheMeaningOfTheClustersState(t *testing.T) {
	kill, pause := faultAt(0, cluster.Kill, "broker-1", nil), faultAt(0, cluster.Pause, "broker-1", nil)
	ended := func(a Record) Record {
		return changed(a, func(a *Record) { a.Resumed, a.OverAt = 5*time.Second, after(6) })
	}
	voter, follower := faultAt(0, cluster.Kill, "coordinator-1", nil), faultAt(0, cluster.PauseReplication, "broker-1", nil)
	consumer := faultAt(0, cluster.Kill, "consumer-1", func(a *Record) { a.Group, a.Partitions = "billing", 2 })
	rebalanced := changed(consumer, func(a *Record) { a.Detected, a.Returned, a.OverAt = 6*time.Second, 7*time.Second, after(7) })
	waiting := func(e View, client, does string) View {
		e.Faults[0].Waits = []waits.Wait{{Client: client, Does: does, Open: true}}
		return e
	}
	atStep := func(e View, at float64) View { return changed(e, func(e *View) { e.Step = after(at) }) }
	tolerant := both(leaving(1), func(s *admin.Snapshot) *admin.Snapshot {
		s.Topics[0].MinISR = 1
		return s
	})
	unreachable := func(s *admin.Snapshot) *admin.Snapshot {
		return new(changed(*s, func(s *admin.Snapshot) { s.Problem = "no answer" }))
	}
	for name, test := range map[string]struct {
		view View
		want string // the beginning, or all that follows a space
	}{
		"no fault":           {seeing(nil), ""},
		"a failover":         {seeing(missing(deadBroker), kill), ""},
		"a recovery":         {seeing(nil, ended(kill)), "Writes work."},
		"a resumed follower": {seeing(nil, ended(follower)), "Writes work."},
		"a paused follower":  {seeing(nil, follower), "Writes work."},
		"no margin": {
			seeing(leaving(1), kill), "Writes work, with 2 of 3 replicas in sync and none to spare.",
		},
		"a margin": {
			seeing(tolerant, kill), "Writes work, with 2 of 3 replicas in sync.",
		},
		"a paused broker":   {seeing(tolerant, pause), "The other brokers take writes, with 2 of 3 replicas in sync."},
		"paused, no margin": {seeing(leaving(1), pause), "The other brokers take writes, with 2 of 3 replicas in sync and none to spare."},
		"a resumed broker":  {seeing(tolerant, ended(pause)), "Writes work, with"},
		"before it resumed": {atStep(seeing(tolerant, ended(pause)), 3), "The other brokers take writes,"},
		"a pause, then a kill": {
			seeing(tolerant, changed(pause, func(a *Record) { a.IsReplaced, a.OverAt = true, after(1) }), kill), "Writes work, with",
		},
		"below min ISR":        {seeing(leaving(2), kill), "Below min ISR: "},
		"without a fault":      {seeing(leaving(2)), "3 partitions below min ISR: "},
		"no answer":            {seeing(unreachable, kill), "No broker answers."},
		"no snapshot":          {evidenceOf(1, kill), "No broker answers."},
		"a dead voter":         {seeing(missing(deadVoters[0]), voter), "Writes work, and the quorum holds: "},
		"a voter's recovery":   {seeing(missing(deadVoters[0]), ended(voter)), "Every partition has a leader, but "},
		"a broker and a voter": {seeing(missing(deadVoters[0]), kill), "Every partition has a leader, but "},
		"a voter that serves":  {seeing(nil, voter), "Writes work."},
		"no quorum":            {seeing(missing(deadVoters...), voter), "Nothing can fail over: "},
		"a full disk": {
			seeing(nil, faultAt(0, cluster.Fill, "broker-1", nil)), "Every partition has a leader. Clients may still be delayed.",
		},
		"a freed disk":        {seeing(nil, ended(faultAt(0, cluster.Fill, "broker-1", nil))), "Writes work."},
		"a mark":              {seeing(nil, faultAt(0, cluster.Mark, "broker-1", nil)), "Writes work."},
		"an idle pause's end": {seeing(nil, changed(ended(follower), func(a *Record) { a.IsIdle = true })), "Writes work."},
		"a waiting writer": {
			waiting(seeing(nil, kill), "shop", waits.Write), "shop cannot write, although every partition has a leader.",
		},
		"a dead consumer": {seeing(nil, consumer), "Records wait: group billing waits for the session timeout of consumer-1."},
		"its last consumer": {
			seeing(nil, changed(consumer, func(a *Record) { a.Empty = true })), "Records wait: group billing has no members.",
		},
		"a rebalance":         {atStep(seeing(nil, rebalanced), 6.5), "Records wait: group billing is rebalancing."},
		"after the rebalance": {seeing(nil, rebalanced), "Reads work, and group billing is stable again."},
		"an earlier consumer": {
			waiting(seeing(nil, consumer, kill), "billing", waits.Read), "billing cannot read 2 partitions: their consumer has failed.",
		},
		"another group":     {waiting(seeing(nil, consumer, kill), "audit", waits.Read), "audit cannot read, although"},
		"a recovered group": {waiting(seeing(nil, rebalanced, kill), "billing", waits.Read), "billing cannot read, although"},
	} {
		got := Conclude(test.view).Meaning.String()
		if !strings.HasPrefix(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

func TestInternalPartitionsAreCountedApart(t *testing.T) {
	own, internal := withTopic("clicks", 2, -1), withTopic("__consumer_offsets", 3, -1)
	kill := faultAt(0, cluster.Kill, "broker-1", nil)
	for name, test := range map[string]struct {
		view                  View
		meaning, named, count string
	}{
		"both": {
			seeing(both(own, internal)), "2 partitions offline:", "", "2 partitions offline in clicks, ",
		},
		"only the own":  {seeing(own), "2 partitions offline:", "", "2 partitions offline in clicks, "},
		"only internal": {seeing(internal), "3 internal partitions offline:", "", ""},
		"an answer": {
			seeing(both(own, internal), kill), "Offline:", "(clicks/0, clicks/1).", "2 partitions offline in clicks, ",
		},
		"two states": {
			seeing(both(leaving(2), withTopic("clicks", 1, -1)), kill), "1 partition offline:", "(clicks/0).",
			"3 partitions below min ISR in , 1 partition offline in , ",
		},
		"a recovery": {seeing(nil), "", "", ""},
		"a failover": {
			seeing(missing(deadBroker), kill), "", "",
			"2 partitions wait for a follower's ack in orders, 1 partition waits for a new leader in orders, ",
		},
	} {
		facts, count := Conclude(test.view), ""
		for _, s := range facts.Failing {
			count += s.Long() + " in " + s.Cause.Name + ", "
		}

		verdict := facts.Meaning.Verdict()
		_, named, _ := strings.Cut(verdict.Reason(), " (clicks")
		if verdict.Long() != test.meaning || named != strings.TrimPrefix(test.named, "(clicks") || count != test.count {
			t.Errorf("%s: got %q beside %q, want %+v", name, facts.Meaning, count, []string{test.meaning, test.named, test.count})
		}
	}
}

func TestTheMeaningOfAPartitionsState(t *testing.T) {
	partition := func(change func(*admin.Partition)) func(*admin.Snapshot) *admin.Snapshot {
		return func(s *admin.Snapshot) *admin.Snapshot {
			change(&s.Topics[len(s.Topics)-1].Partitions[0])
			return s
		}
	}
	tolerant := func(s *admin.Snapshot) *admin.Snapshot {
		s.Topics[0].MinISR = 1
		return s
	}
	catchingUp := func(s *admin.Snapshot) *admin.Snapshot {
		s.Comparisons = admin.ReplicaComparisons{{TopicPartition: admin.TopicPartition{Topic: "orders"}, At: s.At, Leader: 1}}
		s.Comparisons[0].Followers = []admin.FollowerEnd{{Broker: 3, MovedAt: s.At}}
		return s
	}
	withWait := func(w waits.Wait) View {
		w.Client, w.Open = "shop", true
		return changed(seeing(nil), func(e *View) { e.Faults = []Record{{Waits: []waits.Wait{w}}} })
	}
	awaited, waiting := withWait(waitFor(0, 1)), withWait(waits.Wait{})
	elsewhere := partition(func(p *admin.Partition) { p.Replicas, p.ISR, p.Leader = []int32{2, 3}, []int32{2, 3}, 2 })
	offline := partition(func(p *admin.Partition) { p.Leader, p.ISR = -1, []int32{1} })
	for name, test := range map[string]struct {
		view View
		want string
	}{
		"healthy":         {seeing(nil), "Writes work. All replicas are in sync."},
		"another offline": {seeing(withTopic("clicks", 1, -1)), "Partition 0 takes writes now. All replicas are in sync."},
		"another's failover": {
			seeing(both(elsewhere, missing(deadBroker))),
			"Partition 0 takes writes now.",
		},
		"no quorum":                    {seeing(missing(deadVoters...)), "Partition 0 takes writes now."},
		"another client":               {waiting, "Partition 0 takes writes now."},
		"another partition's producer": {withWait(waitFor(1, 1)), "Partition 0 takes writes now. All"},
		"its consumer": {
			withWait(changed(waitFor(0, 1), func(w *waits.Wait) { w.Does = waits.Read })), "Partition 0 takes writes now. All",
		},
		"its producer": {awaited, "Partition 0 takes writes now, but shop still waits."},
		"a dead follower": {
			seeing(leaving(1)), "Writes work. broker-1 has left the ISR. If one more replica fails, acks=all is refused.",
		},
		"a running follower": {
			seeing(partition(func(p *admin.Partition) { p.ISR = []int32{1, 2} })), "Writes work. broker-3 has left the ISR.",
		},
		"two dead ones": {
			seeing(both(leaving(2), tolerant)), "Writes work. 2 replicas are out of sync. If the last replica in sync fails",
		},
		"below min ISR": {seeing(leaving(2)), "Below min ISR: writes with acks=all fail."},
		"no end offset": {
			seeing(both(leaving(2), partition(func(p *admin.Partition) { p.End = -1 }))), "Below min ISR: acks=all fails, and a new leader",
		},
		"no known replica": {seeing(partition(func(p *admin.Partition) { p.Leader, p.ISR = -1, nil })), "Offline: clients can neither"},
		"a paused follower": {
			seeing(both(partition(func(p *admin.Partition) { p.ISR = []int32{1, 2} }), missing(pausedFollower))),
			"Partition 0 takes writes now. The leader has dropped broker-3 from the ISR.",
		},
		"a follower that catches up": {
			seeing(both(partition(func(p *admin.Partition) { p.ISR = []int32{1, 2} }), catchingUp)),
			"Writes work. broker-3 is catching up",
		},
		"its last replica":      {seeing(both(leaving(1), offline)), "Offline: start broker-1 first."},
		"a follower in the ISR": {seeing(missing(admin.Missing{ID: 2, Broker: true})), "Awaits follower: "},
		"no answer": {
			seeing(both(leaving(2), func(s *admin.Snapshot) *admin.Snapshot { s.Problem = "no answer"; return s })),
			"Whether writes work is unknown: ",
		},
	} {
		orders, _ := test.view.Snapshot.Topic("orders")
		if got := new(Conclude(test.view)).MeaningFor(orders, &orders.Partitions[0]).String(); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

func TestEachTopicHasItsWorstFailure(t *testing.T) {
	mixed := both(leaving(2), func(s *admin.Snapshot) *admin.Snapshot {
		s.Topics[0].Partitions[0].Leader = -1
		return s
	}, withTopic("clicks", 2, -1))
	facts := Conclude(seeing(mixed))
	got := facts.FailingTopics()
	if len(got) != 2 || got["orders"] != (Failure{admin.Leaderless, 1}) || got["clicks"] != (Failure{admin.Leaderless, 2}) {
		t.Errorf("got %v", got)
	}
	if sum := facts.AllFailing().Long(); sum != "5 partitions take no writes" || facts.AllWork() || facts.IsFailingOver() {
		t.Errorf("got %q; all work: %v; a failover: %v", sum, facts.AllWork(), facts.IsFailingOver())
	}
}

func TestWhatHappensToAWrite(t *testing.T) {
	for state, want := range map[admin.Condition]string{
		admin.Works: "", admin.ConditionUnknown: "",
		admin.TooFewInSync: "refused", admin.AwaitsFollower: "blocked", admin.Leaderless: "no leader",
	} {
		if got := concludeFrom().WriteIn(state).Long(); got != want {
			t.Errorf("%s: got %q, want %q", state, got, want)
		}
	}
}

func TestACutOffBrokerMayStillBeAskedForItsFormerPartitions(t *testing.T) {
	cutOff := both(leaving(1), func(s *admin.Snapshot) *admin.Snapshot {
		s.Brokers[0].Error = ""
		return s
	})
	for want, former := range map[string]map[admin.TopicPartition]int32{
		"broker-1.":                             {{Topic: "orders"}: 2, {Topic: admin.OffsetsTopic}: 1},
		"broker-1, the old leader of orders/0.": {{Topic: "orders"}: 1},
	} {
		e := seeing(cutOff, faultAt(0, cluster.Cut, "broker-1", nil))
		e.FormerLeaders = former
		if facts := Conclude(e); !strings.HasSuffix(facts.Meaning.String(), "may still ask "+want) || facts.Danger == nil {
			t.Errorf("got %q and %q, want %q", facts.Meaning, facts.Danger, want)
		}
	}
}

func TestAnUnknownStateIsNoFailureAndNoGoodNews(t *testing.T) {
	e := seeing(nil, faultAt(0, cluster.Kill, "coordinator-1", nil))
	e.Troubles = health.Troubles{{Condition: admin.ConditionUnknown, Partitions: []admin.TopicPartition{{Topic: "orders"}}}}
	facts := Conclude(e)
	if !strings.HasSuffix(facts.Meaning.String(), "Whether all of them take writes is unknown.") || len(facts.FailingTopics()) > 0 {
		t.Errorf("got %q and %v", facts.Meaning, facts.FailingTopics())
	}
}

func TestWithoutEvidenceNothingIsConcluded(t *testing.T) {
	facts := Conclude(View{})
	if facts.HasFaults() || facts.Shown() != nil || !facts.Begin().IsZero() || facts.Meaning != nil || len(facts.Caveats().Clauses()) > 0 {
		t.Errorf("got %+v", facts)
	}
	if facts.MeaningFor(nil, nil) != nil || recordsOf(nil, outage.History{}) != nil {
		t.Error("a part of the cluster has statements")
	}
	if concludeFrom(stopping(cluster.Kill, 0)).OfTopics([]string{"orders"}) != nil ||
		new(Conclude(seeing(nil))).OfTopics([]string{"orders"}) != nil {
		t.Error("topics have an answer without a snapshot, or without a fault")
	}
}

func TestOnlyAReplacedLeaderThatStillRunsCanLoseRecords(t *testing.T) {
	apart := missing(admin.Missing{ID: 2, Broker: true, Apart: true, Peer: 3, HasPeer: true})
	for name, change := range map[string]func(*View){
		"":                      func(*View) {},
		"it has kept its leads": func(e *View) { e.FormerLeaders = nil },
		"another was replaced":  func(e *View) { e.FormerLeaders[admin.TopicPartition{Topic: "orders"}] = 1 },
		"a healed link":         func(e *View) { e.Snapshot = seeing(nil).Snapshot },
		"no broker answers":     func(e *View) { e.Snapshot.Problem = "no answer" },
		"no fault":              func(e *View) { e.Faults = nil },
	} {
		e := seeing(apart, faultAt(0, cluster.Cut, "broker-2", nil))
		e.FormerLeaders = map[admin.TopicPartition]int32{{Topic: "orders"}: 2}
		change(&e)
		if got := Conclude(e).Danger.String(); strings.Contains(got, "broker-2") != (name == "") {
			t.Errorf("%q: the warning is %q", name, got)
		}
	}
}

func TestTheMarginIsOfTheWeakestPartitionThatLacksAReplica(t *testing.T) {
	replicas := []int32{1, 2, 3, 4}
	single := admin.Partition{Leader: 1, Replicas: replicas[:1], ISR: replicas[:1]}
	weak := admin.Partition{Leader: 1, Replicas: replicas, ISR: replicas[:2]}
	strong := admin.Partition{Leader: 1, Replicas: replicas, ISR: replicas[:3]}
	for name, partitions := range map[string][]admin.Partition{
		"first": {weak, strong}, "last": {strong, weak}, "beside a single replica": {single, weak},
	} {
		topics := []*admin.Topic{{Name: "orders", MinISR: 1, Partitions: partitions}, {Name: admin.OffsetsTopic, Internal: true, MinISR: 2}}
		facts := Conclude(View{
			Faults: []Record{accountOf(cluster.Kill, "broker-4", "")}, Counted: &admin.Snapshot{Topics: topics},
			Health: health.Health{UnderReplicated: 2},
		})
		if got := facts.Meaning.Explanation(); got != "with 2 of 4 replicas in sync." {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
