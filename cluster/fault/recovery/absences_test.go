package recovery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
)

// lateCluster has five brokers, of which broker-5 has no replicas. Some are down, and the observer first looked at 300 s.
func lateCluster(down ...int32) *admin.Snapshot {
	s := &admin.Snapshot{At: after(310), Controller: 1, Looks: admin.Looks{after(300)}}
	isUp := map[int32]bool{1: true, 2: true, 3: true, 4: true, 5: true}
	for _, id := range down {
		isUp[id] = false
	}
	for id := int32(1); id <= 5; id++ {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: isUp[id]})
	}

	t := &admin.Topic{Name: "orders", MinISR: 1}
	for id, replicas := range [][]int32{{2, 1}, {1, 2}, {3}, {4, 1}, {4}, {4}} {
		p := admin.Partition{ID: int32(id), Leader: -1, Replicas: replicas}
		for _, replica := range replicas {
			if isUp[replica] {
				p.ISR = append(p.ISR, replica)
				p.Leader = p.ISR[0]
			}
		}
		t.Partitions = append(t.Partitions, p)
	}
	s.Topics = []*admin.Topic{t}
	return s
}

func TestBrokersThatLeftUnseenGetAnAnswer(t *testing.T) {
	clock := func(seconds float64) string { return after(seconds).Format(time.TimeOnly) }
	failed := func(broker int32, from, to float64) admin.Absence {
		return admin.Absence{Broker: broker, Began: admin.InferredBetween(after(from), after(to))}
	}
	paused := failed(2, 10, 11)
	paused.Pauses = []admin.GroupPause{{Group: "billing", From: after(10), To: after(24)}}
	const ofTwo = ": 1 partition has a substitute leader; 2 replicas are out of sync"
	for name, test := range map[string]struct {
		down     []int32
		failures []admin.Absence
		want     []string
	}{
		"none":             {},
		"without replicas": {down: []int32{5}},
		"undated":          {[]int32{2}, nil, []string{"broker-2 went down before " + clock(300) + ofTwo}},
		"a range": {
			[]int32{2},
			[]admin.Absence{failed(2, 10, 40)},
			[]string{"broker-2 went down between " + clock(10) + " and " + clock(40) + ofTwo},
		},
		"a paused group": {
			[]int32{2},
			[]admin.Absence{paused},
			[]string{"broker-2 down since about " + clock(10) + ofTwo + "; group billing did not commit for 14.0 s"},
		},
		"together": {
			[]int32{2, 3},
			[]admin.Absence{failed(2, 10, 11), failed(3, 10.5, 11)},
			[]string{"broker-2 and broker-3 down since about " + clock(10) + ": orders/2 offline; 1 partition has a substitute leader"},
		},
		"the oldest first, each with its own partitions": {
			[]int32{3, 4},
			[]admin.Absence{failed(3, 90, 91), failed(4, 10, 11)},
			[]string{
				"broker-4 down since about " + clock(10) + ": 2 partitions offline",
				"broker-3 down since about " + clock(90) + ": orders/2 offline",
			},
		},
		"a time and a range": {
			[]int32{2, 3},
			[]admin.Absence{failed(2, 40, 41), failed(3, 10, 40.5)},
			[]string{"broker-2 down since about " + clock(40) + ofTwo, "broker-3 went down between"},
		},
	} {
		s := lateCluster(test.down...)
		s.Failures = test.failures
		got := Conclude(View{Now: s.At, Snapshot: s, Troubles: health.TroublesOf(s)}).Unseen
		if len(got) != len(test.want) {
			t.Errorf("%s: got %+v", name, got)
			continue
		}
		for i, d := range got {
			if text := d.What + ": " + d.Answer.String(); !strings.HasPrefix(text, test.want[i]) {
				t.Errorf("%s:\n got %s\nwant %s", name, text, test.want[i])
			}
		}
	}
}

func TestADepartureLeavesOutTheTroubleOfADeletedTopic(t *testing.T) {
	deleted := health.Troubles{{Condition: admin.Leaderless, Partitions: []admin.TopicPartition{{Topic: "deleted"}}}}
	got := Conclude(View{Now: after(310), Snapshot: lateCluster(2), Troubles: deleted}).Unseen
	if len(got) != 1 || strings.Contains(got[0].Answer.String(), "offline") {
		t.Errorf("got %+v", got)
	}
}

func TestAnObservedDepartureIsOnlyInAReport(t *testing.T) {
	s := lateCluster(2, 5)
	s.Brokers[1].GoneAt = after(305)
	e := View{Now: s.At, Snapshot: s}
	if got := Conclude(e).Unseen; len(got) > 0 {
		t.Errorf("got %+v", got)
	}
	if got := e.Departures(); len(got) != 1 || got[0].What != "broker-2 down since "+after(305).Format(time.TimeOnly) {
		t.Errorf("got %+v", got)
	}

	s.Problem = "no broker answers"
	if got := e.Departures(); len(got) > 0 {
		t.Errorf("an old reading has the departures %+v", got)
	}
}

func TestDeparturesAreThoseOfMissingBrokersWithReplicas(t *testing.T) {
	e := View{Now: after(310), Snapshot: lateCluster(2, 5)}
	if got := e.Departures(); len(got) != 1 || !slices.Equal(got[0].Brokers, []int32{2}) {
		t.Errorf("got %+v, want only broker-2", got)
	}
}

func TestAnUnknownStateIsNoFailureOfADeparture(t *testing.T) {
	unknown := health.Trouble{Condition: admin.ConditionUnknown, Partitions: []admin.TopicPartition{{Topic: "orders"}}}
	e := View{Now: after(310), Snapshot: lateCluster(2), Troubles: health.Troubles{unknown}}
	if got := e.Departures()[0].Answer.String(); strings.Contains(got, "unknown") {
		t.Error(got)
	}
}

func TestBrokersShareARecordOnlyIfTheyLeftAndReturnedTogether(t *testing.T) {
	first := admin.Absence{Broker: 1, Began: admin.InferredBetween(after(10), after(11)), End: admin.LedAgain, AlsoOut: []int32{2}}
	first.Ended = admin.InferredBetween(after(90), after(91))
	first.Failed = []admin.FailedPartitions{{Condition: admin.Leaderless, Partitions: []admin.TopicPartition{{Topic: "clicks"}}}}
	for want, change := range map[string]func(*admin.Absence){
		"broker-1 and broker-2 led nothing: clicks/0 must have been offline": func(*admin.Absence) {},
		"broker-1 led nothing: clicks/0 must have been offline":              func(a *admin.Absence) { a.End = admin.StillDown },
	} {
		second := first
		second.Broker = 2
		change(&second)
		got := new(View).Absent(RecordsOf([]admin.Absence{first, second}, after(300)))[0]
		if text := got.What + ": " + got.Answer.String(); text != want {
			t.Errorf("got %q, want %q", text, want)
		}
	}
}

func TestALaterAbsenceChangesNoID(t *testing.T) {
	absent := func(broker int32, at float64) admin.Absence {
		return admin.Absence{Broker: broker, Began: admin.InferredBetween(after(at), after(at+1)), End: admin.EndUnknown}
	}
	alone := RecordsOf([]admin.Absence{absent(2, 50)}, after(60))
	among := RecordsOf([]admin.Absence{absent(1, 10), absent(2, 50), absent(2, 90)}, after(300))
	if id := alone[0].ID(); among[1].ID() != id || among[0].ID() == id || among[2].ID() == id {
		t.Errorf("%s became %s, beside %s and %s", id, among[1].ID(), among[0].ID(), among[2].ID())
	}
}

func TestAnAnswerCountsTheGroupsThatItDoesNotName(t *testing.T) {
	a := admin.Absence{End: admin.LedAgain, Pauses: slices.Repeat([]admin.GroupPause{{Group: "g", From: after(1), To: after(9)}}, 5)}
	got := new(View).Absent(RecordsOf([]admin.Absence{a}, after(300)))[0].Answer.String()
	if strings.Count(got, "did not commit") != 3 || !strings.HasSuffix(got, "2 more groups paused") {
		t.Error(got)
	}
}

func TestAbsencesWithDifferentEvidenceKeepTheirOwnRecords(t *testing.T) {
	for name, change := range map[string]func(first, second *admin.Absence){
		"only one was observed": func(_, second *admin.Absence) { second.Began.Kind = admin.Observed },
		"a later return":        func(_, second *admin.Absence) { second.Ended = admin.InferredBetween(after(120), after(121)) },
		"suspects first":        func(first, _ *admin.Absence) { first.Broker, first.Suspects = -1, []int32{1, 3} },
		"suspects second":       func(_, second *admin.Absence) { second.Broker, second.Suspects = -1, []int32{2, 3} },
	} {
		first := admin.Absence{Broker: 1, Began: admin.InferredBetween(after(10), after(11)), End: admin.LedAgain}
		first.Ended = admin.InferredBetween(after(90), after(91))
		second := first
		second.Broker = 2
		change(&first, &second)
		if got := RecordsOf([]admin.Absence{first, second}, after(300)); len(got) != 2 {
			t.Errorf("%s: got %d records, want 2", name, len(got))
		}
	}
}

func TestTheAnswerToAnAbsenceClaimsOnlyWhatItsEvidenceShows(t *testing.T) {
	const unobserved = "its effect on partitions was not observed"
	type all = []admin.Absence
	absent := func(broker int32, at float64, end admin.AbsenceEnd, failed ...admin.FailedPartitions) admin.Absence {
		return admin.Absence{Broker: broker, Began: admin.InferredBetween(after(at), after(at+1)), End: end, Failed: failed}
	}
	offline := admin.FailedPartitions{Condition: admin.Leaderless, Partitions: []admin.TopicPartition{{Topic: "clicks"}}}
	refused := admin.FailedPartitions{
		Condition: admin.TooFewInSync, Partitions: []admin.TopicPartition{{Topic: admin.OffsetsTopic}, {Topic: "pay"}},
	}
	for name, test := range map[string]struct {
		absences all
		now      *admin.Snapshot
		want     string // of the first one
	}{
		"it is back":         {all{absent(2, 10, admin.LedAgain)}, lateCluster(2), "its partitions had other replicas"},
		"no present":         {all{absent(2, 10, admin.StillDown)}, nil, unobserved},
		"only suspects":      {all{absent(-1, 10, admin.EndUnknown)}, nil, unobserved},
		"another died later": {all{absent(2, 10, admin.StillDown), absent(1, 90, admin.StillDown)}, lateCluster(1, 2), "2 replicas"},
		"another has been out": {
			all{absent(2, 10, admin.StillDown), absent(1, 90, admin.LedAgain)}, lateCluster(1, 2), "2 partitions offline",
		},
		"two brokers, two states": {
			all{absent(1, 10, admin.LedAgain, refused), absent(2, 10, admin.LedAgain, offline)},
			nil,
			"clicks/0 must have been offline; pay/0 and __consumer_offsets/0 must have been below min ISR",
		},
	} {
		e := View{Now: after(310), Snapshot: test.now}
		if test.now != nil {
			e.Troubles = health.TroublesOf(test.now)
		}
		if got := e.Absent(RecordsOf(test.absences, e.Now))[0].Answer.String(); !strings.Contains(got, test.want) ||
			strings.Contains(got, "offline") != strings.Contains(test.want, "offline") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
