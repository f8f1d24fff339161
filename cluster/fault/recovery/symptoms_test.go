package recovery

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// withSymptoms returns second 20 of a cluster. Broker 1 has been silent since second 10, and broker 2 stuck since second 12.
func withSymptoms() *admin.Snapshot {
	silence := admin.BrokerHistory{AcceptsConnections: true, FailingSince: after(10)}
	return &admin.Snapshot{
		At: after(20), Brokers: []admin.Broker{{ID: 1, Registered: true, History: silence}, {ID: 2, Registered: true}},
		Comparisons: admin.ReplicaComparisons{{
			At: after(20), Leader: 3, Followers: []admin.FollowerEnd{{Broker: 2, BehindSince: after(12), WasInISR: true}},
		}},
	}
}

func TestOnlyAnUnexplainedSymptomOfAMemberIsAFault(t *testing.T) {
	unchanged := func(*admin.Snapshot) {}
	for name, tt := range map[string]struct {
		change func(*admin.Snapshot)
		clocks []*Clock
		want   []string
	}{
		"the older one is first": {unchanged, nil, []string{"broker-2", "broker-1"}},
		"a short silence":        {func(s *admin.Snapshot) { s.Brokers[0].History.FailingSince = after(16) }, nil, []string{"broker-2"}},
		"a refused connection":   {func(s *admin.Snapshot) { s.Brokers[0].History.AcceptsConnections = false }, nil, []string{"broker-2"}},
		"it has left":            {func(s *admin.Snapshot) { s.Brokers[1].Registered = false }, nil, []string{"broker-1"}},
		"an unreachable cluster": {func(s *admin.Snapshot) { s.Problem = "no broker answers" }, nil, nil},
		"an open fault":          {unchanged, []*Clock{killedAt(2, 5, 0)}, []string{"broker-1"}},
	} {
		s := withSymptoms()
		tt.change(s)
		var got []string
		for _, e := range findSymptoms(s, tt.clocks) {
			got = append(got, e.Subject)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got faults of %v, want %v", name, got, tt.want)
		}
	}
}

func TestTheFaultOfAStuckFollowerIsNotDatedIntoEarlierFaults(t *testing.T) {
	for name, tt := range map[string]struct {
		broker           int32
		at, overAt, want float64
	}{
		"its earlier fault":         {2, 1, 5, 12},
		"its fault that ended late": {2, 1, 15, 15},
		"another that ended late":   {3, 1, 15, 12},
		"another that began later":  {3, 14, 18, 14},
	} {
		earlier := killedAt(tt.broker, tt.at, 0)
		earlier.OverAt = after(tt.overAt)
		all := findSymptoms(withSymptoms(), []*Clock{earlier})
		if len(all) != 2 || all[0].At.Sub(after(tt.want)).Abs() > atOnce || !all[0].At.After(earlier.Fault.At) {
			t.Errorf("%s: got %+v, want a first fault at second %v", name, all, tt.want)
		}
	}
}

func TestASymptomIsRecordedOnceAndOnlyOnAnAttachedCluster(t *testing.T) {
	if news := new(Ledger).Update(Evidence{Snapshot: withSymptoms(), Status: &cluster.Status{}}); len(news) > 0 {
		t.Fatalf("on a local cluster: %+v", news)
	}

	var l Ledger
	soon := withSymptoms()
	soon.At = soon.At.Add(200 * time.Millisecond)
	if news := append(l.Update(Evidence{Snapshot: withSymptoms()}), l.Update(Evidence{Snapshot: soon})...); len(news) != 2 {
		t.Errorf("got %+v, want one fault for each broker", news)
	}
}

func TestOnlyAnOpenFaultOfTheWholeBrokerExplainsThatItLeaves(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*Clock, *admin.Event)
		want   bool
	}{
		"its open fault":     {func(*Clock, *admin.Event) {}, false},
		"a recovered fault":  {func(c *Clock, _ *admin.Event) { c.OverAt = after(5) }, true},
		"another broker":     {func(_ *Clock, e *admin.Event) { e.Subject = "broker-2" }, true},
		"its stuck follower": {func(c *Clock, _ *admin.Event) { c.Fault.Scope = stuckScope }, true},
		"another one joins":  {func(_ *Clock, e *admin.Event) { e.Kind, e.Subject = admin.KindJoined, "broker-2" }, false},
	} {
		s := newStage()
		s.status = cluster.Status{Attached: new(cluster.Attached)}
		s.clocks = []*Clock{killedAt(1, 0, 0)}
		e := admin.Event{At: after(10), Kind: admin.KindSession, Subject: "broker-1"}
		tt.change(s.clocks[0], &e)
		if _, got := s.leaves(e, &s.status); got != tt.want {
			t.Errorf("%s: a new fault: %v, want %v", name, got, tt.want)
		}
	}
}

func TestOnlyAnAnswerEndsASilenceThatKdrillHasFound(t *testing.T) {
	for name, change := range map[string]func(*Clock, *admin.Broker){
		"":                func(*Clock, *admin.Broker) {},
		"still silent":    func(_ *Clock, b *admin.Broker) { b.Error = "did not answer" },
		"the user's mark": func(c *Clock, _ *admin.Broker) { c.Fault.By = "console" },
		"it has left":     func(c *Clock, _ *admin.Broker) { c.Fault.Note = "left the cluster" },
		"it left later":   func(c *Clock, _ *admin.Broker) { c.Gone = time.Second },
	} {
		s := withSymptoms()
		c := newClock(unorderedFault(after(15), "broker-1", silentNote), s, cluster.NodeStatus{})
		change(c, &s.Brokers[0])
		if c.onSnapshot(s, cluster.NodeStatus{}); (c.Resumed == 5*time.Second) != (name == "") {
			t.Errorf("%q: ended after %v", name, c.Resumed)
		}
	}
}

func TestAnObserverKeepsOneClockForASymptomUntilTheBrokerIsBack(t *testing.T) {
	var l Ledger
	for i, step := range []struct {
		change func(*admin.Snapshot)
		want   []string
	}{
		{func(*admin.Snapshot) {}, []string{"broker-2", "broker-1"}},
		{func(*admin.Snapshot) {}, []string{"broker-2", "broker-1"}},
		{func(s *admin.Snapshot) { s.Brokers[0].Registered, s.Brokers[0].GoneAt = false, s.At }, []string{"broker-2", "broker-1"}},
	} {
		s := withSymptoms()
		s.At, s.Brokers[0].Error = after(float64(20+i)), "did not answer"
		step.change(s)
		l.Observe(Evidence{Snapshot: s})
		all := l.clocks

		var open []string
		for _, c := range all {
			if c.Open() {
				open = append(open, c.Fault.Subject)
			}
		}
		if !slices.Equal(open, step.want) || len(all) != len(open) {
			t.Errorf("step %d: %v of %d clocks are open, want %v", i, open, len(all), step.want)
		}
	}
}

func TestBrokersThatLeaveTogetherAreOneFault(t *testing.T) {
	for apart, want := range map[float64]string{
		1:  "2 brokers: left the cluster;",
		60: "broker-2: left the cluster;broker-1: left the cluster;",
	} {
		var l Ledger
		for i, node := range []string{"broker-2", "broker-1"} {
			l.Observe(Evidence{Event: &admin.Event{At: after(float64(i) * apart), Kind: admin.KindSession, Subject: node}})
		}

		got := ""
		for _, r := range l.Story().Records {
			got += r.What() + ";"
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
