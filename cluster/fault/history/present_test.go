package history

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/report"
)

// withDeadBroker is a cluster whose broker-2 died at the start, five minutes before the first look.
func withDeadBroker() *admin.Snapshot {
	end := admin.EpochEnd{TopicPartition: admin.TopicPartition{Topic: "orders"}, Epoch: 3, NextEpoch: 4, Last: start, First: at(1)}
	return &admin.Snapshot{
		At: at(300), Controller: 1, Looks: admin.Looks{at(300)},
		Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Host: "kafka-2", Port: 9092, Rack: "b"}},
		Topics: []*admin.Topic{{Name: "__own", Internal: true, MinISR: 1, Partitions: []admin.Partition{
			{ID: 0, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}},
		}}, {Name: "orders", MinISR: 1, Partitions: []admin.Partition{
			{ID: 0, Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1}},
			{ID: 1, Leader: 1, Replicas: []int32{1}, ISR: []int32{1}},
			{ID: 2, Leader: -1, Replicas: []int32{2}, ISR: []int32{2}},
		}}},
		Groups: []admin.Group{
			{
				ID:         "billing",
				State:      "Empty",
				Lag:        7,
				Partitions: []admin.GroupLag{{Topic: "orders"}, {Topic: "orders", Partition: 1}, {Topic: "gone"}},
			},
			{ID: "spared", Partitions: []admin.GroupLag{{Topic: "orders", Partition: 1}}},
		},
		Failures: []admin.Absence{{
			Broker: 2, Began: admin.InferredBetween(start, at(1)), LastFetch: start, Ends: []admin.EpochEnd{end},
		}},
		Judgement: admin.Judgement{Findings: []admin.Finding{
			{
				Kind:      admin.Down,
				Subject:   "broker-2",
				Urgent:    true,
				Summary:   "it has left",
				Since:     start,
				SinceKind: admin.Inferred,
				Advice:    "Start it.",
			},
			{Kind: admin.Slow, Subject: "broker-1", Summary: "it is late", Since: at(300), SinceKind: admin.Before},
		}},
	}
}

func presentOf(s *admin.Snapshot, now time.Time, hasDetails bool) report.Report {
	return Present("shop", s, now, failure.Failure{}, nil).Report(nil, hasDetails)
}

func TestTheReportOfABrokerThatIsStillDown(t *testing.T) {
	const want = `broker-2 down since about 13:00:00

broker-2 down since about 13:00:00: orders/2 offline.

Under-replicated, but writable: 2 partitions, counting internal topics.

Impact
AFFECTED      IMPACT
topic orders  1 of 3 partitions offline

State, and what to do
- The cluster is broken: 1 partition offline: broker-2 must return first.
- broker-2: address kafka-2:9092, rack b, 3 replicas, down for 5 min
- broker-2 (down, urgent; since about 13:00:00): it has left. Start it.
- broker-1 (slow; began before 13:05:00): it is late.

Evidence and limits
- broker-2: The time of its failure is inferred from its last fetch from the controller and the ends of leader epochs in 1 partition.
- ` + logsShowNoWaits + `

Cluster shop, 1 March 2026, 13:05 CET.
`
	if got := presentOf(withDeadBroker(), at(300).In(time.FixedZone("CET", 3600)), false).Document.Text(0); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestAReportClaimsNoEvidenceThatItLacks(t *testing.T) {
	for name, test := range map[string]struct {
		change      func(*admin.Snapshot)
		has, hasNot string
	}{
		"logs that were not read": {func(s *admin.Snapshot) { s.Failures = nil }, "broker-2 went down before 12:05:00", "Evidence"},
		"no address": {
			func(s *admin.Snapshot) { s.Brokers[1] = admin.Broker{ID: 2} }, "broker-2: address unknown, 3 replicas", "rack",
		},
		"unread groups": {func(s *admin.Snapshot) { s.Groups = nil }, "the groups were not read", "billing"},
		"no groups":     {func(s *admin.Snapshot) { s.Groups, s.GroupsAt = nil, s.At }, "Affected partitions", "Groups that"},
		"KRaft":         {func(*admin.Snapshot) {}, "last fetch from the controller at 12:00:00.0", "do not date"},
		"logs without a time": {
			func(s *admin.Snapshot) {
				s.Failures = []admin.Absence{{Broker: 2, Began: admin.BeganBefore(at(300)), Unknown: "nothing was written"}}
			},
			"do not date its failure: nothing was written", "down for",
		},
		"no time at all": {func(s *admin.Snapshot) { s.Failures = nil }, "URGENT, broker-2", "down for"},
		"an older bound": {
			func(s *admin.Snapshot) { s.Failures[0].Began = admin.BeganBefore(at(240)) }, "down for at least 1 min", "about 12:04",
		},
		"it has just left":  {func(s *admin.Snapshot) { s.Failures, s.Brokers[1].GoneAt = nil, s.At }, "down for 0 s", "at least"},
		"offline otherwise": {func(s *admin.Snapshot) { s.Brokers[1].Registered = true }, "orders/2 offline: leader", "orders/0 works"},
		"ZooKeeper":         {func(s *admin.Snapshot) { s.Failures[0].LastFetch = time.Time{} }, "leader epoch 3", "last fetch"},
		"all brokers up": {
			func(s *admin.Snapshot) { s.Brokers[1].Registered = true }, "Status of shop", "Brokers that are down",
		},
	} {
		s := withDeadBroker()
		test.change(s)
		if got, _ := presentOf(s, s.At, false).JSON(); !strings.Contains(got, test.has) || strings.Contains(got, test.hasNot) {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestTheTimelineWinsOverTheLogs(t *testing.T) {
	absence := admin.Absence{Broker: 2, Began: admin.InferredBetween(start, at(1)), End: admin.EndUnknown}
	found := &admin.Absences{Sampled: 4, From: at(-600), All: []admin.Absence{absence}}
	left := admin.Event{At: at(600), Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession}}
	for name, test := range map[string]struct {
		events []admin.Event
		rows   int
	}{
		"an election":              {[]admin.Event{{At: at(18), Detail: admin.LeaderChanged{From: -1, To: 1}}}, 0},
		"an earlier one":           {[]admin.Event{{At: at(-5), Detail: admin.LeaderChanged{From: -1, To: 1}}}, 1},
		"a later one":              {[]admin.Event{{At: at(60), Detail: admin.LeaderChanged{From: -1, To: 1}}}, 1},
		"one after a gap":          {[]admin.Event{{At: at(18), AtKind: admin.Before, Detail: admin.LeaderChanged{From: -1, To: 1}}}, 1},
		"a rebalance":              {[]admin.Event{{At: at(18), Detail: admin.GroupChanged{}}}, 1},
		"the writer lagged":        {[]admin.Event{left, {At: at(600), Detail: admin.LeaderChanged{From: 2, To: 1}}}, 0},
		"it failed while it idled": {[]admin.Event{left}, 1},
	} {
		if got := Of(Source{Now: at(900), Events: test.events, Absences: found}); len(got) != test.rows {
			t.Errorf("%s: got %d rows, want %d", name, len(got), test.rows)
		}
	}
}

func TestAnAbsenceEndsOnlyByEventsAfterTheLogsWereRead(t *testing.T) {
	leads := func(seconds float64, node string) admin.Event {
		return admin.Event{At: at(seconds), Detail: admin.LeaderChanged{From: -1, To: admin.ParseBroker(node)}}
	}
	joins := func(node string) admin.Event {
		return admin.Event{At: at(400), Subject: node, Detail: admin.Noted{Kind: admin.KindJoined}}
	}
	afterGap := leads(500, "broker-2")
	afterGap.AtKind = admin.Before
	down := admin.Absence{End: admin.StillDown}
	back := admin.Absence{End: admin.LedAgain, Ended: admin.Beginning{Kind: admin.Observed, Earliest: at(500), Latest: at(500)}}
	for name, test := range map[string]struct {
		events []admin.Event
		want   admin.Absence
	}{
		"it led before":  {[]admin.Event{leads(-60, "broker-2")}, down},
		"another broker": {[]admin.Event{joins("broker-3"), leads(500, "broker-3")}, down},
		"it has joined":  {[]admin.Event{joins("broker-2")}, admin.Absence{End: admin.LeadsNothing}},
		"it leads again": {[]admin.Event{joins("broker-2"), leads(500, "broker-2"), leads(600, "broker-2")}, back},
		"after a gap":    {[]admin.Event{afterGap}, admin.Absence{End: admin.LedAgain, Ended: admin.BeganBefore(at(500))}},
	} {
		absence := admin.Absence{Broker: 2, Began: admin.InferredBetween(start, at(1)), End: admin.StillDown}
		s := Source{Now: at(900), Events: test.events, Absences: &admin.Absences{To: at(300), All: []admin.Absence{absence}}}
		if got := s.Inferred()[0].Inferred; got.End != test.want.End || got.Ended != test.want.Ended {
			t.Errorf("%s: got %v %v, want %v %v", name, got.End, got.Ended, test.want.End, test.want.Ended)
		}
	}
}

func TestTheReportOfAnAbsenceNamesWhatMustHaveFailed(t *testing.T) {
	offline := []admin.TopicPartition{{Topic: "clicks", Partition: 1}, {Topic: "clicks", Partition: 4}, {Topic: "logs"}}
	found := &admin.Absences{Sampled: 4, To: at(300), All: []admin.Absence{{
		Broker: 2, Began: admin.InferredBetween(start, at(1)), Unexamined: []string{"the commits of audit were not examined"},
		Failed: []admin.FailedPartitions{{Condition: admin.Leaderless, Partitions: offline}},
	}}}
	returned := admin.Event{At: at(360), Detail: admin.LeaderChanged{From: -1, To: 2}}
	f := Of(Source{Now: at(400), Absences: found, Events: []admin.Event{returned}})[0]
	for _, want := range []string{
		"- clicks/1, clicks/4 must have been offline\n- logs/0 must", "led again 12:06:00", "no replica has moved since",
		"audit were not examined", "producers' timestamps", "can fail unseen",
	} {
		if got := f.Report(nil, false).Document.Text(0); !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

func TestAnAbsenceKeepsTheReleasedNamesInJSON(t *testing.T) {
	a := admin.Absence{Broker: 2, Began: admin.InferredBetween(start, at(1)), End: admin.LedAgain, Ends: make([]admin.EpochEnd, 1)}
	got, err := json.Marshal(Of(Source{Now: at(400), Absences: &admin.Absences{All: []admin.Absence{a}}}))
	const cause = `"inferred":{"kind":"broker_failure","brokers":[2]`
	for _, want := range []string{cause, `"began":{`, `"epoch_ends":[`, `"unchanged_partitions"`} {
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("want %s, got %s, %v", want, got, err)
		}
	}
}

func TestOnlyDetailsListThePartitionsThatWork(t *testing.T) {
	for _, hasDetails := range []bool{false, true} {
		text := presentOf(withDeadBroker(), at(300), hasDetails).Document.Text(0)
		if strings.Contains(text, "orders/0 works") != hasDetails {
			t.Errorf("with details %v:\n%s", hasDetails, text)
		}
	}
}

func TestAReportStatesSharedEvidenceOnceAndNamesNoKeyOfACause(t *testing.T) {
	const method = "The logs were searched."
	s := withDeadBroker()
	for i := range s.Judgement.Findings {
		s.Judgement.Findings[i].Evidence = []string{method}
	}
	effect := admin.Finding{Kind: admin.Stuck, Subject: "billing", Summary: "it waits", CausedBy: "down:broker-2", Advice: "See the cause."}
	s.Judgement.Findings = append(s.Judgement.Findings, effect)

	text := presentOf(s, s.At, false).Document.Text(0)
	if strings.Count(text, method) != 1 || !strings.Contains(text, "Effect on billing") || strings.Contains(text, effect.Advice) {
		t.Error(text)
	}
}

func TestWhichLaterSessionShowsThatTheLogsHaveDatedAFailureTooEarly(t *testing.T) {
	type scene struct {
		absence, other *admin.Absence
		left, elected  *admin.Event
	}
	then := admin.InferredBetween(at(600), at(601))
	for name, test := range map[string]struct {
		change     func(scene)
		isObserved bool
	}{
		"it lost its leaders then":   {func(scene) {}, true},
		"another broker failed then": {func(s scene) { s.other.Broker, s.other.Began = 3, then }, true},
		"the logs have that, too":    {func(s scene) { s.other.Began = then }, false},
		"a broker's clock dates it":  {func(s scene) { s.absence.HasBrokerTime = true }, false},
		"another broker's session":   {func(s scene) { s.left.Subject = "broker-3" }, false},
		"only a fault":               {func(s scene) { s.left.Detail = admin.Faulted{} }, false},
		"an earlier session":         {func(s scene) { s.left.At, s.elected.At = at(-600), at(-600) }, false},
		"another broker's leader":    {func(s scene) { s.elected.Detail = admin.LeaderChanged{From: 3, To: 1} }, false},
		"only the controller moved": {
			func(s scene) { s.elected.Detail = admin.ControllerChanged{From: s.elected.Former(), To: "broker-1"} }, false,
		},
		"a much later election": {func(s scene) { s.elected.At = at(800) }, false},
		"an undated absence": {func(s scene) {
			s.absence.Began, s.elected.Detail = admin.BeganBefore(at(900)), admin.LeaderChanged{From: -1, To: 1}
		}, true},
		"an undated one, another's": {func(s scene) { s.absence.Began, s.left.Subject = admin.BeganBefore(at(900)), "broker-3" }, false},
	} {
		absences := []admin.Absence{
			{Broker: 2, Began: admin.InferredBetween(start, at(1))}, {Broker: 2, Began: admin.InferredBetween(at(-9000), at(-9000))},
		}
		events := []admin.Event{
			{At: at(600), Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession}},
			{At: at(600), Detail: admin.LeaderChanged{From: 2, To: 1}},
		}
		test.change(scene{&absences[0], &absences[1], &events[0], &events[1]})
		s := Source{Events: events, Absences: &admin.Absences{All: absences}}
		if got := s.hasObserved(&absences[0]); got != test.isObserved {
			t.Errorf("%s: the timeline has it: %v", name, got)
		}
	}
}

func TestOnlyAnElectionEndsTheAbsenceOfABrokerThatIsBack(t *testing.T) {
	for kind, want := range map[admin.Kind]admin.AbsenceEnd{admin.KindLeader: admin.LedAgain, admin.KindController: admin.LeadsNothing} {
		s := Source{
			Events:   []admin.Event{admin.EventJSON{At: at(500), Kind: kind, New: "broker-2"}.Event()},
			Absences: &admin.Absences{To: at(300)},
		}
		if got := s.withLaterEnd(admin.Absence{Broker: 2, End: admin.LeadsNothing}).End; got != want {
			t.Errorf("after a new %s: got %q, want %q", kind, got, want)
		}
	}

	s := Source{
		Events:   []admin.Event{{At: at(500), Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindStarted}}},
		Absences: &admin.Absences{},
	}
	if got := s.withLaterEnd(admin.Absence{Broker: 2}).End; got != admin.StillDown {
		t.Errorf("a broker that has not registered yet is %q", got)
	}
}

func TestAStatusReportHasOnlyTheEventsOfItsFaults(t *testing.T) {
	events := []admin.Event{
		{At: at(-5), Subject: "before", Detail: admin.ISRChanged{}},
		{At: at(2), Subject: "elected", Detail: admin.LeaderChanged{From: -1, To: 1}},
		{At: at(3), Subject: "shrunk", Detail: admin.ISRChanged{}},
		{At: at(40), Subject: "later", Detail: admin.ISRChanged{}},
	}
	for want, change := range map[string]func(*failure.Target){
		"elected shrunk later ": nil,
		"elected shrunk ":       overAt(9),
		"shrunk later ":         func(t *failure.Target) { t.IsOfFollower = true },
	} {
		got := ""
		for _, e := range Present("shop", withDeadBroker(), at(300), killed(change), events).events {
			got += e.Subject + " "
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyAnOpenFaultExplainsABrokerThatIsDown(t *testing.T) {
	for end, want := range map[time.Time]int{{}: 0, at(9): 1} {
		story := killed(func(t *failure.Target) { t.End.At = end })
		if got := Present("shop", withDeadBroker(), at(300), story, nil).departures; len(got) != want {
			t.Errorf("recovered at %v: got %d departures, want %d", end, len(got), want)
		}
	}
}

func TestTheSameAdviceIsGivenOnce(t *testing.T) {
	s := withDeadBroker()
	s.Judgement.Findings[1].Advice = s.Judgement.Findings[0].Advice
	if got := presentOf(s, s.At, false).Document.Text(0); strings.Count(got, "Start it.") != 1 {
		t.Error(got)
	}
}
