package admin

import (
	"slices"
	"testing"
	"time"
)

func TestWhichMomentStandsForABeginning(t *testing.T) {
	first := beforeJudged(time.Second)
	for name, test := range map[string]struct {
		beginning Beginning
		want      time.Time
	}{
		"a narrow range": {Beginning{Kind: Inferred, Earliest: first, Latest: judgedAt}, first},
		"a wide range":   {Beginning{Kind: Inferred, Earliest: beforeJudged(time.Minute), Latest: judgedAt}, judgedAt},
		"a bound":        {Beginning{Kind: Before, Earliest: first, Latest: judgedAt}, judgedAt},
	} {
		if got := test.beginning.At(); !got.Equal(test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

func TestATimeIsObservedOnlyAfterTheFirstReading(t *testing.T) {
	for after, want := range map[time.Duration]BeginningKind{-time.Minute: Inferred, 0: Before, time.Minute: Observed} {
		if got := (Looks{judgedAt}).KindOf(judgedAt.Add(after)); got != want {
			t.Errorf("after %v: got %s, want %s", after, got, want)
		}
	}
	if got := Looks(nil).KindOf(judgedAt); got != Observed {
		t.Errorf("in an older recording: got %s", got)
	}
}

func TestWhatIsKnownOfTheDepartureOfABroker(t *testing.T) {
	orders := &Topic{Name: "orders", Partitions: []Partition{{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}}}
	for name, test := range map[string]struct {
		broker   Broker
		failures []Absence
		want     BeginningKind
	}{
		"it was seen to leave": {Broker{ID: 2, GoneAt: judgedAt}, nil, Observed},
		"it was gone at once":  {Broker{ID: 2}, nil, Before},
		"it left during a gap": {Broker{ID: 2, GoneAt: judgedAt, IsGoneAtBound: true}, nil, Before},
		"the logs date it":     {Broker{ID: 2}, []Absence{{Broker: 2, Began: Beginning{Kind: Inferred}}}, Inferred},
		"it has no replica":    {Broker{ID: 3}, nil, Observed},
		"it is still a member": {Broker{ID: 2, Registered: true}, nil, Observed},
	} {
		s := &Snapshot{Topics: []*Topic{orders}, Brokers: []Broker{test.broker}, Failures: test.failures}
		if got := s.DepartureOf(&s.Brokers[0]).Kind; got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestABrokerCedesOnlyWhatAnotherOneLeads(t *testing.T) {
	s := &Snapshot{Topics: []*Topic{{Name: "orders", Partitions: []Partition{
		{ID: 0, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}},
		{ID: 1, Leader: 2, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
		{ID: 2, Leader: -1, Replicas: []int32{1}, ISR: []int32{1}},
		{ID: 3, Leader: 3, Replicas: []int32{3, 2}, ISR: []int32{3}, Adding: 1},
	}}}}
	if loads := s.Loads(); loads[1].Ceded != 1 || loads[2].Behind != 1 {
		t.Errorf("got %+v", loads)
	}
}

func TestSmallWordsAboutBrokers(t *testing.T) {
	got := []string{IDs([]int32{1, 3}), IsAre([]int32{1}), IsAre([]int32{1, 3}), new(Broker{}).Address(), new(Broker{Port: 9092}).Address()}
	if want := []string{"1,3", " is ", " are ", "unknown", ":9092"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhichEndsAreIncludedInEachRefresh(t *testing.T) {
	some := EndsRead{Topics: []string{"orders"}}
	if !some.Includes("orders") || some.Includes("pay") || !(EndsRead{All: true}).Includes("pay") {
		t.Error("a topic is included wrongly")
	}
}
