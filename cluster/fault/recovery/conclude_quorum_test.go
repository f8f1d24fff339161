package recovery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// faultAt returns the account of a fault that began some seconds after the start. change may be nil.
func faultAt(at float64, verb cluster.Verb, node string, change func(*Record)) Record {
	a := accountOf(verb, node, "")
	a.Fault.At = after(at)
	if change != nil {
		change(&a)
	}
	return a
}

// evidenceOf returns a view of records that are known until a time, each with one node.
func evidenceOf(now float64, faults ...Record) View {
	faults = slices.Clone(faults)
	for i := range faults {
		faults[i].AsOf, faults[i].Clocks = after(now), []Clock{faults[i].Clock}
	}
	return View{Now: after(now), Faults: faults}
}

// loseQuorum kills two of three ZooKeeper nodes.
func (s *stage) loseQuorum(at float64) {
	s.fault(at, "coordinator-1", cluster.Kill)
	s.fault(at+0.01, "coordinator-2", cluster.Kill)
	s.look(at+0.5, nothing)
}

func (s *stage) namedAnswers() (all []string) {
	for _, f := range Conclude(View{Faults: s.Story().Records}).Faults {
		all = append(all, f.What+": "+f.Answer.String())
	}
	return all
}

func TestALostQuorumIsTheCauseOfALongFailover(t *testing.T) {
	s := newStage()
	s.loseQuorum(0)
	s.look(3, nothing)
	if got, want := s.namedAnswers()[1], "coordinator-2 killed: the cluster has had no quorum for 3.0 s"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	s.onEvent(admin.Event{At: after(4), Kind: admin.KindFault, Subject: "broker-1", New: "kill", Setup: shortSetup()})
	s.node("broker-1", cluster.Exited, 4)
	s.look(4.1, nothing)
	s.look(14, nothing)
	s.node("coordinator-1", cluster.Serving, 15)
	s.look(15, nothing)
	s.look(17, s.replaceBroker1)

	want := []string{
		"coordinator-1 killed: the cluster had no quorum for 15.0 s; this prevented the failover of broker-1",
		"coordinator-2 killed: the cluster had no quorum for 15.0 s; this prevented the failover of broker-1",
		"broker-1 killed: all 3 partitions took no writes for 13.0 s: ZooKeeper had no quorum, so nothing could fail over",
	}
	if got := s.namedAnswers(); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
	if timeout := s.Story().Records[2].Result().Timeout; !timeout.IsZero() {
		t.Errorf("the outage is blamed on the %s", timeout.Long())
	}
}

func TestAQuorumThatIsLostAfterAFailoverIsNotItsCause(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, nothing)
	s.look(2.2, s.replaceBroker1)
	s.loseQuorum(5)
	s.look(9, nothing)
	if got := s.namedAnswers(); strings.Contains(got[0], "quorum") || strings.Contains(got[1], "prevented") {
		t.Errorf("got %q", got)
	}
}

func TestAMarkedVoterReturnsWhenItAnswersAgain(t *testing.T) {
	s := newStage()
	s.status.Nodes = nil
	s.event(0, admin.KindFault, "coordinator-1", "", string(cluster.Mark))
	s.look(1, func() { s.now.Coordinators[0].Error = "refuses connections" })
	s.look(2, func() { s.now.Coordinators[1].Answered = after(2) })
	if c := s.clock(t, "coordinator-1"); c.Returned != 0 {
		t.Errorf("it has returned after %v without an answer", c.Returned)
	}

	s.look(5, func() { s.now.Coordinators[0].Error = "" })
	if c := s.clock(t, "coordinator-1"); c.Returned != 5*time.Second {
		t.Errorf("it has returned after %v, want 5 s", c.Returned)
	}
}

func TestOnlyTheFaultOfAVoterWaitsForTheLeaderOfTheQuorum(t *testing.T) {
	const calm = "all 3 partitions stayed writable"
	for name, test := range map[string]struct {
		node   string
		change func(*Record)
		want   string
	}{
		"no leader yet":       {"coordinator-1", func(*Record) {}, calm + "; the quorum has no leader yet"},
		"it has returned":     {"coordinator-1", func(a *Record) { a.Returned = time.Second }, calm},
		"its fault is over":   {"coordinator-1", func(a *Record) { a.OverAt = after(1) }, calm},
		"a broker":            {"broker-1", func(*Record) {}, calm},
		"a broker's election": {"broker-1", func(a *Record) { a.Quorum = time.Second }, calm},
	} {
		leader := faultAt(0, cluster.Kill, test.node, func(a *Record) { a.LedQuorum, a.Detected, a.Answer.Total = true, time.Second, 3 })
		if got := concludeFrom(changed(leader, test.change)).Faults[0].Answer.String(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestALostQuorumIsBlamedOnlyForPartitionsThatFailedMeanwhile(t *testing.T) {
	for name, change := range map[string]func(*Record){
		"":                       func(*Record) {},
		"an unknown state":       func(a *Record) { a.Outages.Spans[0].Condition = admin.ConditionUnknown },
		"a later outage":         func(a *Record) { a.Outages.Spans[0].From, a.Outages.Spans[0].To = after(5), time.Time{} },
		"only Kafka's own topic": func(a *Record) { a.Answer.Worst.Partitions = 0 },
		"a consumer":             func(a *Record) { *a = faultAt(0, cluster.Kill, "consumer-1", nil) },
	} {
		kill := changed(stopping(cluster.Kill, 0), change)
		kill.NoQuorum = []Period{{start, after(2)}}
		if got := Conclude(evidenceOf(20, kill)).Faults[0].Answer.String(); strings.Contains(got, "quorum") != (name == "") {
			t.Errorf("%q: got %q", name, got)
		}
	}
}

func TestALostQuorumBeginsWithTheRecentFaultOfAVoter(t *testing.T) {
	s := seeing(missing(deadVoters...)).Snapshot
	for name, test := range map[string]struct {
		clock *Clock
		want  time.Time
	}{
		"a voter":           {killedAt(-1, 8, 0), after(8)},
		"an old fault":      {killedAt(-1, 1, 0), s.At},
		"a broker":          {killedAt(1, 8, 0), s.At},
		"a recovered voter": {new(changed(*killedAt(-1, 8, 0), func(c *Clock) { c.OverAt = after(9) })), s.At},
	} {
		l := Ledger{clocks: []*Clock{test.clock}}
		if l.followQuorum(s); !slices.Equal(l.noQuorum, []Period{{From: test.want}}) {
			t.Errorf("%s: got %v, want a period from %v", name, l.noQuorum, test.want)
		}
	}
}
