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
)

func accountOf(verb cluster.Verb, node, extent string, spans ...outage.Span) (a Record) {
	a.Fault = admin.Event{At: start, Kind: admin.KindFault, Subject: node, New: string(verb), Extent: extent}
	a.Broker, a.Nodes = admin.ParseBroker(node), []string{node}
	a.Outages.Spans, a.AsOf = spans, after(60)
	return a
}

func concludeFrom(faults ...Record) *Conclusions {
	return new(Conclude(evidenceOf(3, faults...)))
}

var firstPartition = &admin.Partition{Replicas: []int32{1, 2}}

func TestATopicShowsThePartitionThatWasHitHardest(t *testing.T) {
	span := func(condition admin.Condition, topic string, partition int32, to time.Time) outage.Span {
		at := admin.TopicPartition{Topic: topic, Partition: partition}
		return outage.Span{Condition: condition, From: start, To: to, Partitions: []admin.TopicPartition{at}}
	}
	type spans = []outage.Span
	var open time.Time
	ended := after(2)
	partitions := []admin.Partition{
		{ID: 0, Replicas: []int32{1, 2}},
		{ID: 1, Replicas: []int32{2, 3}},
		{ID: 2, Replicas: []int32{3, 2}},
		{ID: 3, Replicas: []int32{1, 3}},
	}
	for name, test := range map[string]struct {
		spans           spans
		preferred, want int32
	}{
		"no outage":               {nil, 1, 1},
		"a spared preference":     {nil, 3, 0},
		"one outage":              {spans{span(admin.TooFewInSync, "orders", 2, ended)}, 1, 2},
		"a partition that works":  {spans{span(admin.Works, "orders", 2, open)}, 1, 1},
		"another topic":           {spans{span(admin.Leaderless, "pay", 2, open)}, 1, 1},
		"equal outages":           {spans{span(admin.Leaderless, "orders", 0, ended), span(admin.Leaderless, "orders", 1, ended)}, 1, 1},
		"reads before writes":     {spans{span(admin.TooFewInSync, "orders", 1, ended), span(admin.Leaderless, "orders", 2, ended)}, 1, 2},
		"an open outage is worst": {spans{span(admin.Leaderless, "orders", 1, ended), span(admin.TooFewInSync, "orders", 2, open)}, 1, 2},
	} {
		facts := concludeFrom(accountOf(cluster.Kill, "broker-2", "", test.spans...))
		if got := facts.OfWorst("orders", partitions, test.preferred).At.Partition; got != test.want {
			t.Errorf("%s: got partition %d, want %d", name, got, test.want)
		}
	}
}

func TestATopicCountsTheLostRecordsOfAllShownPartitions(t *testing.T) {
	type losses = map[string]admin.LostRecords
	all := []admin.Partition{{ID: 0, Replicas: []int32{1, 2}}, {ID: 1, Replicas: []int32{2, 3}}, {ID: 2, Replicas: []int32{2, 1}}}
	leaderless := outage.Span{Condition: admin.Leaderless, From: start, Partitions: []admin.TopicPartition{{Topic: "orders"}}}
	two := losses{"orders/1": {Records: 2}, "orders/2": {Records: 5}, "pay/0": {Records: 30}}
	for name, test := range map[string]struct {
		lost  losses
		shown []admin.Partition
		want  string
	}{
		"a loss before an outage": {losses{"orders/2": {Records: 5}}, all, "truncated 5 records in orders/2 ("},
		"two partitions":          {two, all, "truncated 7 records in orders ("},
		"a tail of one of them":   {two, all[1:2], "truncated 2 records in orders/1 ("},
		"another topic":           {losses{"pay/0": {Records: 30}}, all, "orders/0 has taken no writes"},
	} {
		kill := accountOf(cluster.Kill, "broker-2", "", leaderless)
		kill.Losses, kill.Outages.To = test.lost, after(3)
		if got := concludeFrom(kill).OfWorst("orders", test.shown, 0).Answer.String(); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestATopicShowsTheLatestFaultOfItsOwnReplicas(t *testing.T) {
	partitions := []admin.Partition{{ID: 0, Replicas: []int32{1, 2}}, {ID: 1, Replicas: []int32{2, 3}}}
	kill := func(node string) Record { return accountOf(cluster.Kill, node, "") }
	pause := func(partition string) Record {
		return accountOf(cluster.PauseReplication, "broker-2", partition)
	}
	for name, test := range map[string]struct {
		faults []Record
		want   string
	}{
		"two replicas":             {[]Record{kill("broker-1"), kill("broker-3")}, "broker-3 orders/1"},
		"no replica":               {[]Record{kill("broker-4")}, ""},
		"a later unrelated broker": {[]Record{kill("broker-3"), kill("broker-4")}, "broker-3 orders/1"},
		"one paused follower":      {[]Record{pause("orders/1")}, "broker-2 orders/1"},
		"another topic's follower": {[]Record{kill("broker-1"), pause("pay/0")}, "broker-1 orders/0"},
	} {
		got := ""
		if p := concludeFrom(test.faults...).OfWorst("orders", partitions, 0); p != nil {
			got = admin.NodeName(p.Broker) + " " + p.At.String()
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestOnlyALaterCreationOfItsTopicHidesAFault(t *testing.T) {
	for name, created := range map[string]map[string]time.Time{
		"": {"orders": after(1)}, "earlier": {"orders": after(-1)}, "another topic": {"pay": after(1)},
	} {
		seen := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{*firstPartition}}}}
		facts := Conclude(View{Faults: []Record{accountOf(cluster.Kill, "broker-1", "")}, NewTopics: created, Snapshot: seen})
		if isHidden := facts.OfTopics([]string{"orders"}) == nil; isHidden != (name == "") {
			t.Errorf("%q: hides the fault from a branch: %v", name, isHidden)
		}
		if isHidden := facts.OfPartition("orders", firstPartition) == nil; isHidden != (name == "") {
			t.Errorf("%q: hides the fault: %v", name, isHidden)
		}
	}
}

func TestABranchCountsAYoungerTopicThatTheFaultStops(t *testing.T) {
	offline := outage.Span{Condition: admin.Leaderless, From: after(2), To: after(5), Partitions: []admin.TopicPartition{{Topic: "orders"}}}
	facts := Conclude(View{
		Faults:    []Record{accountOf(cluster.Kill, "broker-1", "", offline)},
		NewTopics: map[string]time.Time{"orders": after(1)},
		Snapshot:  &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{*firstPartition}}}},
	})
	if f := facts.OfTopics([]string{"orders"}); f == nil || f.Answer.LongestOutage() != 3*time.Second {
		t.Errorf("got %+v, want an outage of 3 s", f)
	}
}

func TestOnlyAnOutageOfTheSamePartitionIsProlonged(t *testing.T) {
	own, other := []admin.TopicPartition{{Topic: "orders"}}, []admin.TopicPartition{{Topic: "orders", Partition: 1}}
	election := outage.Span{Condition: admin.AwaitsElection, From: start, To: after(1), Partitions: own}
	first := accountOf(cluster.Kill, "broker-1", "", election)
	first.Answer = outage.Answer{Total: 2, Worst: outage.Share{Partitions: 1, Shortest: time.Second, Longest: time.Second}, LostLeader: 1}

	for name, next := range map[string]outage.Span{
		"":                  {Condition: admin.Leaderless, From: after(1), Partitions: own},
		"after a gap":       {Condition: admin.Leaderless, From: after(2), Partitions: own},
		"another partition": {Condition: admin.Leaderless, From: after(1), Partitions: other},
		"no failure":        {Condition: admin.Works, From: after(1), Partitions: own},
		"an earlier outage": {Condition: admin.Leaderless, From: start, Partitions: own},
		"failing already":   {Condition: admin.Leaderless, From: after(1), Partitions: own},
		"not in its answer": {Condition: admin.Leaderless, From: after(1), Partitions: own},
	} {
		want := "1 of 2 partitions took no writes for 1.0 s: it lost its leader"
		if name == "" {
			want = "1 of 2 partitions took no writes for 1.0 s: the next fault prolonged the outage; it lost its leader"
		}
		second := accountOf(cluster.Kill, "broker-2", "", next)
		if name != "not in its answer" {
			second.Answer = first.Answer
		}
		if name == "failing already" {
			second.Answer.Already = 1
		}
		if got := concludeFrom(first, second).Faults[0].Answer.String(); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestAnIdlePauseCountsAfterALaterFault(t *testing.T) {
	pause, kill := accountOf(cluster.PauseReplication, "broker-2", ""), accountOf(cluster.Kill, "broker-3", "")
	pause.IsIdle = true
	facts := Conclude(View{
		Faults:  evidenceOf(3, pause, kill).Faults,
		Counted: &admin.Snapshot{}, Health: health.Health{UnderReplicated: 1},
	})
	if got := facts.Meaning.String(); got != "The next write will wait for the follower." {
		t.Error(got)
	}
}

func TestAWaitNamesThePartitionsThatItIsFor(t *testing.T) {
	for want, stalled := range map[string][]string{
		"writer-1 cannot write": nil, "writer-1 cannot write to a/1": {"a/1"}, "writer-1 cannot write to 2 partitions": {"a/1", "a/2"},
	} {
		kill := accountOf(cluster.Kill, "broker-1", "")
		kill.Waits = []waits.Wait{{Client: "writer-1", Does: waits.Write, Open: true}}
		for _, at := range stalled {
			own := waits.Wait{Client: "writer-1", Does: waits.Write, Partition: waits.PartitionNamed(at), Open: true}
			kill.Waits = append(kill.Waits, own,
				waits.Wait{Client: "writer-2", Does: waits.Write, Partition: waits.PartitionNamed("b/0"), Open: true})
		}
		facts := concludeFrom(kill)
		if got := facts.Waiting[0].Long(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAPartitionGetsNoVerdictThatWasNotObserved(t *testing.T) {
	for want, span := range map[string]outage.Span{
		"its effect on orders/0 is not known yet": {Condition: admin.ConditionUnknown, From: start},
		"orders/0 was failing already":            {Condition: admin.Leaderless, From: start.Add(-time.Minute)},
	} {
		span.Partitions = []admin.TopicPartition{{Topic: "orders"}}
		seen := outage.History{From: start.Add(-time.Hour), To: after(5), Spans: []outage.Span{span}}
		faults := recordsOf([]Clock{accountOf(cluster.PauseReplication, "broker-2", "").Clock}, seen)
		facts := Conclude(View{Now: after(5), Faults: faults, Outages: seen})
		if got := facts.OfPartition("orders", firstPartition).Answer.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnIdlePauseNamesThePartitionThatGetsNoWrite(t *testing.T) {
	pause := accountOf(cluster.PauseReplication, "broker-2", "")
	pause.Idleness = Idleness{IsIdle: true, WasIdle: true}
	facts := Conclude(View{Now: after(60), Faults: []Record{pause}})
	if got := facts.OfPartition("orders", firstPartition).Answer.String(); got != "nothing happens until the next write to orders/0" {
		t.Error(got)
	}
}

func TestABrokerThatOnlyReachesZooKeeperAgainCanStillLoseRecords(t *testing.T) {
	cut := accountOf(cluster.Cut, "broker-2", "")
	cut.Returned = time.Minute
	brokers := []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}
	whole := &admin.Snapshot{Mode: admin.ModeZooKeeper, Controller: 1, Brokers: brokers}
	describe := func(s *admin.Snapshot) string {
		former := map[admin.TopicPartition]int32{{Topic: "bills", Partition: 1}: 2}
		facts := Conclude(View{Faults: []Record{cut}, FormerLeaders: former, Snapshot: s})
		return facts.Danger.Verdict().Long() + facts.Shown().Course.Long()
	}

	apart := whole.Without(admin.Missing{ID: 2, Broker: true, Apart: true, Peer: 1, HasPeer: true})
	if got := describe(apart); got != "Records can be lost:still faulty: 0 of 0 in sync" {
		t.Errorf("during the cut: %q", got)
	}
	cut.Resumed = 2 * time.Minute
	if got := describe(whole); got != "catching up: 0 of 0 in sync" {
		t.Errorf("after the repair: %q", got)
	}
}

func withWriter(topic string, isWeak bool) *cluster.Status {
	return &cluster.Status{Nodes: []cluster.NodeStatus{{Writes: []string{topic}, Traffic: cluster.Traffic{HasWeakAcks: isWeak}}}}
}

func TestAPossibleLossLeadsOnlyBesideAWriterWithWeakAcks(t *testing.T) {
	for name, test := range map[string]struct {
		status             *cluster.Status
		isCommitted, leads bool
	}{
		"no known writer":         {nil, false, false},
		"acks=all":                {withWriter("orders", false), false, false},
		"acks=1 in another topic": {withWriter("pay", true), false, false},
		"acks=1":                  {withWriter("orders", true), false, true},
		"committed records":       {nil, true, true},
	} {
		kill := accountOf(cluster.Kill, "broker-2", "")
		kill.Losses = map[string]admin.LostRecords{"orders/0": {Records: 5, IsCommitted: test.isCommitted}}
		facts := Conclude(View{Now: after(3), Faults: []Record{kill}, Status: test.status})

		answer := facts.Faults[0].Answer
		if answer.IsOfLoss() != test.leads || facts.Loss.IsZero() == test.leads || !strings.Contains(answer.String(), "5 records") {
			t.Errorf("%s: the answer is %q, and the badge %q", name, answer, facts.Loss.Label())
		}
	}
}

func TestAPausedConsumerThatEndsIsCalledStopped(t *testing.T) {
	pause := accountOf(cluster.Pause, "consumer-1", "")
	pause.onEvent(admin.Event{At: after(2), Kind: admin.KindExit, Subject: "consumer-1"})
	if got := concludeFrom(pause).Faults[0].What; got != "consumer-1 paused, then stopped" {
		t.Errorf("got %q", got)
	}
}

func TestALeaderThatResumesInTimeWasNotLost(t *testing.T) {
	for want, isUnnoticed := range map[string]bool{"1 partition lost its leader": false, "1 partition waited for its leader": true} {
		pause := accountOf(cluster.Pause, "broker-1", "")
		worst := outage.Share{Partitions: 3, Shortest: time.Second, Longest: time.Second}
		pause.Answer = outage.Answer{Total: 3, Worst: worst, LostLeader: 1, AwaitedFollower: 2}
		pause.Unnoticed = isUnnoticed
		if got := concludeFrom(pause).Faults[0].Answer.Reason(); got != want+", 2 waited for a follower's ack" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWhatTheStateOfOnePartitionMeans(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	paused := admin.Missing{ID: 3, Broker: true, IsNotFetching: true, Since: after(1).UnixMilli()}
	compared := func(s *admin.Snapshot, follower admin.FollowerEnd) {
		s.Comparisons = admin.ReplicaComparisons{{TopicPartition: at, At: s.At, Leader: 1, Followers: []admin.FollowerEnd{follower}}}
	}
	type change = func(*admin.Snapshot, *admin.Partition)
	for name, test := range map[string]struct {
		change  change
		missing []admin.Missing
		want    string
	}{
		"no broker answers": {
			func(s *admin.Snapshot, p *admin.Partition) { s.Problem, p.Leader = "no broker answers", -1 }, nil,
			"Whether writes work is unknown: no broker answers.",
		},
		"a silent leader without an end": {
			func(s *admin.Snapshot, p *admin.Partition) { s.Brokers[0].Error, p.End = "timeout", -1 }, nil,
			"Whether writes work is unknown: the leader, broker-1, does not answer kdrill.",
		},
		"an idle pause": {
			func(s *admin.Snapshot, _ *admin.Partition) { compared(s, admin.FollowerEnd{Broker: 3}) },
			[]admin.Missing{paused},
			"The next write will wait for the follower.",
		},
		"a paused follower has died": {
			func(s *admin.Snapshot, p *admin.Partition) { s.Brokers[2].Registered, p.ISR = false, []int32{1, 2} },
			[]admin.Missing{paused},
			"broker-3 has left the ISR.",
		},
		"a follower has died while it caught up": {
			func(s *admin.Snapshot, p *admin.Partition) {
				s.Brokers[2].Registered, p.ISR = false, []int32{1, 2}
				compared(s, admin.FollowerEnd{Broker: 3, MovedAt: s.At})
			}, nil,
			"broker-3 has left the ISR.",
		},
	} {
		e := seeing(func(s *admin.Snapshot) *admin.Snapshot {
			test.change(s, &s.Topics[0].Partitions[0])
			return s.Without(test.missing...)
		})
		topic := e.Snapshot.Topics[0]
		if got := new(Conclude(e)).MeaningFor(topic, &topic.Partitions[0]).String(); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAPartitionOfAnUnrelatedBrokerHasNoFault(t *testing.T) {
	if got := concludeFrom(accountOf(cluster.Kill, "broker-3", "")).OfPartition("orders", firstPartition); got != nil {
		t.Errorf("got %q", got.Answer)
	}
}

func TestAPartitionNamesAFailureThatTheFaultHasNotCaused(t *testing.T) {
	own := []admin.TopicPartition{{Topic: "orders"}}
	for want, span := range map[string]outage.Span{
		"orders/0 failed for another reason": {Condition: admin.Leaderless, From: after(20), Partitions: own, Causes: []string{"broker-1"}},
		"orders/0 could not be judged":       {Condition: admin.ConditionUnknown, From: start, To: after(20), Partitions: own},
	} {
		seen := outage.History{From: start.Add(-time.Hour), To: after(30), Spans: []outage.Span{span}}
		faults := recordsOf([]Clock{accountOf(cluster.PauseReplication, "broker-2", "").Clock}, seen)
		facts := Conclude(View{Now: after(30), Faults: faults, Outages: seen})
		if got := facts.OfPartition("orders", firstPartition).Answer.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnEarlierStepHasTheWaitsOfItsTime(t *testing.T) {
	kill := accountOf(cluster.Kill, "broker-1", "")
	kill.Waits = []waits.Wait{waitFor(1, 2), changed(waitFor(2, 1), func(w *waits.Wait) { w.From, w.Open = after(5), true })}
	facts := Conclude(View{Step: after(1), Faults: []Record{kill}})
	if got := facts.Waiting; len(got) != 1 || got[0].Long() != "writer-1 cannot write to orders/1" ||
		got[0].Duration.Length != time.Second {
		t.Errorf("got %+v", got)
	}
}

func TestOnlyAFailureIsProlongedByTheNextFault(t *testing.T) {
	own := []admin.TopicPartition{{Topic: "orders"}}
	worst := outage.Answer{Total: 2, Worst: outage.Share{Partitions: 1, Shortest: time.Second, Longest: time.Second}}
	for condition, want := range map[admin.Condition]bool{admin.AwaitsElection: true, admin.ConditionUnknown: false} {
		first := accountOf(cluster.Kill, "broker-1", "", outage.Span{Condition: condition, From: start, To: after(1), Partitions: own})
		second := accountOf(cluster.Kill, "broker-2", "", outage.Span{Condition: admin.Leaderless, From: after(1), Partitions: own})
		first.Answer, second.Answer = worst, worst
		second.Answer.Already, second.Answer.Continued.Length = 1, 5*time.Second
		if got := concludeFrom(first, second).Faults[0].Answer.String(); strings.Contains(got, "prolonged") != want {
			t.Errorf("after %s: got %q", condition, got)
		}
	}
}
